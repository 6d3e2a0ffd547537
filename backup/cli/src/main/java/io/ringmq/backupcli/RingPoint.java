package io.ringmq.backupcli;

import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.format.RestorePoints.Plan;
import io.ringmq.backup.restore.Download;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.OutputTable;
import io.ringmq.raft.snapshot.InstallDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The chosen restore point of a ring.
 *
 * @param plans the ways to restore it, best first; at least one
 */
record RingPoint(RestorePoints backup, List<Plan> plans) {
    String ring() {
        return backup.backup().ring();
    }

    LogObject point() {
        return plans.get(0).point();
    }

    private long sizeBytes() {
        return Download.sizeBytes(plans.get(0));
    }

    Plan download(Session session, BackupStore store, InstallDirectory directory) throws IOException {
        try (ByteProgress progress = new ByteProgress(session, "downloading " + ring(), sizeBytes())) {
            return new Download(store.reader(backup, progress)).into(directory, plans, session.output()::note);
        }
    }

    static OutputTable table(Session session, List<RingPoint> points) {
        OutputTable table = new OutputTable("ring", "incarnation", "point", "age", "lastEntry", "mebibytes");
        for (RingPoint each : points) {
            table.row(
                    each.ring(),
                    BackupCommand.incarnation(each.backup),
                    BackupCommand.time(each.point()),
                    Duration.ofMillis(
                            Math.max(0, session.clock().millis() - each.point().timeMs())),
                    each.point().lastIndex(),
                    ByteProgress.mebibytes(each.sizeBytes()));
        }
        return table;
    }

    /** Fails if the rings cannot fit into their directories below a root, counting what those already hold. */
    static void requireSpace(Path root, List<RingPoint> points) throws IOException {
        long neededBytes = 0;
        for (RingPoint each : points) {
            neededBytes += each.sizeBytes() - sizeOf(root.resolve(each.ring()));
        }
        long freeBytes = Files.getFileStore(root).getUsableSpace();
        if (neededBytes > freeBytes) {
            throw new CliException(String.format(
                    "the restore needs %,d MiB in %s, and %,d MiB are free",
                    ByteProgress.mebibytes(neededBytes), root, ByteProgress.mebibytes(freeBytes)));
        }
    }

    private static long sizeOf(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
