package io.ringmq.backup.upload;

import io.ringmq.backup.format.RingMetadata;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The options of a ring's backup.
 *
 * @param intervalMs the time between two restore points
 * @param windowMs how far back restore points are kept
 * @param settings the node's settings that a restored node needs
 * @param maxLogBytes the node's setting, with which a restore compares that of the restored node
 */
public record BackupOptions(
        long intervalMs, long windowMs, Map<String, String> settings, long maxLogBytes, NodeRings rings) {
    static final int SNAPSHOTS_PER_WINDOW = 12;

    /** Creates the options of a ring that knows nothing of its node. */
    public BackupOptions(long intervalMs, long windowMs, Map<String, String> settings) {
        this(intervalMs, windowMs, settings, Long.MAX_VALUE, new NodeRings(List.of()));
    }

    RingMetadata metadata(boolean retired) {
        return new RingMetadata(retired, rings.names(), idleIntervalMs(), windowMs, maxLogBytes);
    }

    /** Returns the time between the snapshots that stay for the window. It bounds their number, and the log that a restore applies. */
    long snapshotIntervalMs() {
        return windowMs / SNAPSHOTS_PER_WINDOW;
    }

    /** Returns the time between two complete listings, after which the leader also sweeps. */
    long surveyIntervalMs() {
        return Math.min(TimeUnit.HOURS.toMillis(1), snapshotIntervalMs());
    }

    /** Returns the time between two listings of a follower, and before a failed snapshot or sweep is tried again. */
    long pollIntervalMs() {
        return 6 * intervalMs;
    }

    /** Returns the time between two objects of an idle ring, and the least between two snapshots of a ring that writes much. */
    long idleIntervalMs() {
        return 12 * intervalMs;
    }

    /** Returns how long a snapshot waits for the repair of a damaged pack, before it is uploaded without it. */
    long repairWaitMs() {
        return 4 * pollIntervalMs();
    }

    /** Returns the time without a new object after which a follower reports a problem. */
    long silenceMs() {
        return Math.max(TimeUnit.MINUTES.toMillis(5), 2 * idleIntervalMs());
    }
}
