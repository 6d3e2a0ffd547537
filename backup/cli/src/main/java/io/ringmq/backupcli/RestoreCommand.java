package io.ringmq.backupcli;

import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.LogObjectList;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.restore.PointSelector;
import io.ringmq.backup.restore.PointSelector.TimeSource;
import io.ringmq.backup.store.ObjectStore;
import io.ringmq.backup.store.ObjectStoreException;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import io.ringmq.store.commitlog.LogFailedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Chooses the restore points of the rings, and restores either a node or a topic from them. */
@Command(
        name = "restore",
        description = {
            "Restore the rings of a stopped, empty node, or copy one topic into a running cluster.",
            "Repeat the command to resume it."
        })
final class RestoreCommand implements Callable<Integer> {
    /** More than the time between two restore points of an idle ring. */
    private static final long NOTED_DISTANCE_MS = 120_000;

    private final Session session;

    @Mixin
    private SourceOptions source = new SourceOptions();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "use the last restore point at or before this time, such as 15m or 2026-12-24T18:00"
                    + " (default: the last point, or the deletion of --topic)")
    private @Nullable Instant at;

    @Option(
            names = "--clock",
            paramLabel = "nodes|store",
            description = "the clock that --at refers to, if the two disagree")
    private TimeSource clock = TimeSource.BOTH;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "restore only the messages of this topic")
    private @Nullable String topic;

    @Option(names = "--as", paramLabel = "TOPIC", description = "the new topic that receives them")
    private @Nullable String newTopic;

    @Option(
            names = "--work-dir",
            paramLabel = "DIR",
            description = "where --topic keeps the downloaded rings until it is done (default: the current directory)")
    private @Nullable Path workDir;

    @Option(
            names = "--archive",
            paramLabel = "URL|none",
            description =
                    "the store of the archived messages of --topic, or none to leave them out (default: the node's archiveUrl, or else the backup's store)")
    private @Nullable String archive;

    @Option(
            names = "--skip",
            paramLabel = "LABEL",
            split = ",",
            description = "lost packs and damaged blocks of that archive to leave out")
    private List<String> skipped = List.of();

    @Option(
            names = "--drop-log-up-to",
            paramLabel = "ENTRY",
            description = "leave out the messages of one --ring up to this entry, to get past a lost object")
    private @Nullable Long dropUpTo;

    @Option(names = "--dry-run", description = "only print the restore points and sizes")
    private boolean dryRun;

    RestoreCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        checkOptions();
        Optional<BrokerConfig> config = source.config(session);
        if (topic == null && config.isEmpty()) {
            throw CliException.usage("name the settings of the new node with --config FILE, or a --topic");
        }
        try (BackupStore store = source.open(session, config, topic == null)) {
            List<RingPoint> points = choose(store);
            if (topic == null || newTopic == null) {
                new NodeRestore(session, store, config.orElseThrow()).run(points, dryRun);
            } else {
                restoreTopic(store, points, config, topic, newTopic);
            }
        } catch (ObjectStoreException e) {
            throw new CliException(e.getMessage() + "; a restore resumes when you repeat the command", e);
        } catch (LogFailedException e) {
            throw new CliException(
                    "cannot write the log: " + e.getCause() + "; free the disk and repeat the command", e);
        }
        return 0;
    }

    private void restoreTopic(
            BackupStore store, List<RingPoint> points, Optional<BrokerConfig> config, String from, String to)
            throws IOException {
        Path directory = workDir == null ? session.environment().directory() : workDir;
        boolean leavesOut = "none".equals(archive);
        try (ObjectStore separate = leavesOut
                ? null
                : SourceOptions.openArchive(session, archive, config).orElse(null)) {
            ObjectStore packs = leavesOut || separate != null ? separate : store.objects();
            new TopicRestore(session, store, new TopicRestore.Archive(packs, skipped), from, to, directory)
                    .run(points, at == null, dryRun);
        }
    }

    private void checkOptions() {
        if ((topic == null) != (newTopic == null)
                || (topic == null && (workDir != null || archive != null || !skipped.isEmpty()))) {
            throw CliException.usage("--topic and --as go together, and --work-dir, --archive and --skip need both");
        }
        if (dropUpTo != null && source.rings().size() != 1) {
            throw CliException.usage("--drop-log-up-to needs one --ring; restore the other rings separately");
        }
        if (at != null && at.isAfter(session.clock().instant())) {
            throw CliException.usage("--at " + at + " is in the future; check its time zone and this machine's clock");
        }
    }

    private List<RingPoint> choose(BackupStore store) throws IOException {
        long timeMs = at == null ? PointSelector.LATEST : at.toEpochMilli();
        List<RingPoint> chosen = new ArrayList<>();
        for (String ring : store.rings()) {
            RestorePoints all = PointSelector.backupAt(store.backups(ring), timeMs);
            RestorePoints points = dropUpTo == null ? all : all.withoutLogUpTo(dropUpTo);
            if (points.points().isEmpty() && !all.points().isEmpty()) {
                throw new CliException("ring " + ring + " has no snapshot after entry " + dropUpTo
                        + ", so a restore needs that entry; lower --drop-log-up-to");
            }
            LogObject point = PointSelector.pointAt(points, timeMs, clock);
            noteDistance(points, point);
            chosen.add(new RingPoint(points, points.plans(point).toList()));
            BackupStore.requireHeap(chosen.stream().map(RingPoint::backup).toList());
        }
        return chosen;
    }

    /** Tells the operator if the ring went on writing for long between the chosen point and the requested time. */
    private void noteDistance(RestorePoints points, LogObject point) {
        LogObjectList all = points.points();
        int next = all.firstAfter(point.lastIndex());
        if (at != null && next < all.size() && at.toEpochMilli() - point.timeMs() > NOTED_DISTANCE_MS) {
            session.output()
                    .note("ring " + points.backup().ring() + " has no restore point between "
                            + BackupCommand.time(point) + " and " + BackupCommand.time(all.get(next))
                            + "; the earlier one is used");
        }
    }
}
