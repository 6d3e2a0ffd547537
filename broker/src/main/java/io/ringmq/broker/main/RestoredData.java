package io.ringmq.broker.main;

import io.ringmq.broker.ring.RestoredFlag;
import io.ringmq.server.process.SpaceSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a data directory was restored from a backup, and maintains the {@link RestoredFlag}s of its rings.
 *
 * <p>No program that copies files can preserve their change time (ctime). Every start therefore writes to the file
 * {@code LOCK}, and records its change time in {@code LAST-START}. If the two differ at the next start, the directory
 * is a copy. A volume snapshot does preserve change times, so there the operator creates the file {@code RESTORED}
 * instead. In both cases each ring gets an empty file of that name in its own directory.
 *
 * <p>A crash between the two writes must not look like a copy. While {@code LOCK} changes, {@code LAST-START} therefore
 * holds the change time of the temporary file {@code LAST-START.guard}.
 */
final class RestoredData {

    static final String MARK = "RESTORED";
    static final String LAST_START = "LAST-START";

    private static final String LOCK = "LOCK";
    private static final String GUARD = LAST_START + ".guard";
    private static final Logger LOG = LoggerFactory.getLogger(RestoredData.class);

    private RestoredData() {}

    /** The open file {@code LOCK}. Opening it again would release the lock. */
    @FunctionalInterface
    interface LockFile {
        /** Writes to the file durably, which gives it a new change time. */
        void touch() throws IOException;
    }

    /**
     * Marks the rings if the directory was restored, and records this start.
     *
     * @param rings the directories of the rings
     */
    static void check(Path root, LockFile lock, List<Path> rings, SpaceSource space) throws IOException {
        Path lastStart = root.resolve(LAST_START);
        boolean marked = Files.exists(root.resolve(MARK));
        boolean copied = Files.exists(lastStart) && !isRecorded(root, LOCK) && !isRecorded(root, GUARD);
        if (marked || copied) {
            LOG.warn(
                    "dataDir {} {}; unless its rings are running on other nodes, they begin a new incarnation:"
                            + " docs/how-to/backup.md#what-clients-see",
                    root.toAbsolutePath(),
                    marked ? "is marked as restored" : "was copied, or has another owner or mode");
            for (Path ring : rings) {
                mark(ring);
            }
            DurableFile.delete(root, MARK);
        }
        try {
            space.write(() -> recordStart(root, lock));
        } catch (IOException e) {
            // A node with a full disk must be able to start, in order to free space.
            LOG.warn(
                    "this start could not be recorded in {}, so the next one may mistake the data for a copy",
                    lastStart,
                    e);
        }
    }

    private static void recordStart(Path root, LockFile lock) throws IOException {
        try {
            if (!isRecorded(root, GUARD)) {
                // No rename, which would give the file a change time that is not durable.
                Files.writeString(root.resolve(GUARD), "\n", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            }
            DurableFile.write(root, LAST_START, changeTime(root, GUARD));
            lock.touch();
            DurableFile.write(root, LAST_START, changeTime(root, LOCK));
        } catch (IOException e) {
            // The old record must match no file, or a restore that skips unchanged files would go unnoticed.
            Files.deleteIfExists(root.resolve(GUARD));
            lock.touch();
            throw e;
        }
        DurableFile.delete(root, GUARD);
    }

    /** Returns whether {@code LAST-START} holds the change time of a file. */
    private static boolean isRecorded(Path root, String name) throws IOException {
        Path lastStart = root.resolve(LAST_START);
        return Files.exists(lastStart)
                && Files.exists(root.resolve(name))
                && Arrays.equals(
                        Files.readAllBytes(lastStart), changeTime(root, name).getBytes(StandardCharsets.UTF_8));
    }

    private static String changeTime(Path root, String name) throws IOException {
        boolean known = root.getFileSystem().supportedFileAttributeViews().contains("unix");
        return (known ? Files.getAttribute(root.resolve(name), "unix:ctime") : "unknown") + "\n";
    }

    /** Marks the ring in a directory as restored. */
    static void mark(Path ring) throws IOException {
        DurableFile.write(ring, MARK, "");
    }

    /** Returns the restored flag of the ring in a directory. */
    static RestoredFlag markOf(Path ring) {
        AtomicBoolean set = new AtomicBoolean(Files.exists(ring.resolve(MARK)));
        return new RestoredFlag() {
            @Override
            public boolean isSet() {
                return set.get();
            }

            @Override
            public void clear() {
                try {
                    DurableFile.delete(ring, MARK);
                } catch (IOException e) {
                    LOG.warn(
                            "{} could not be deleted, so the next start treats the ring as restored again",
                            ring.resolve(MARK),
                            e);
                }
                set.set(false);
            }
        };
    }
}
