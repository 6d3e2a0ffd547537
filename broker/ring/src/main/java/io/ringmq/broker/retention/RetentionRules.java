package io.ringmq.broker.retention;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.retention.RetentionRules.Deletion.Reason;
import io.ringmq.store.commitlog.LogSegment;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Decides which segments to delete, as a pure function of its arguments. Segments are deleted only from the front of a
 * log:
 *
 * <pre>
 *  segment                        is deleted
 *  older than fileReservedTime    in an hour of deleteWhen, or if disk usage exceeds diskMaxUsedSpaceRatio
 *  any                            while the ring's log is larger than maxLogBytes
 *  the oldest of all rings        while disk usage exceeds diskSpaceCleanForciblyRatio
 * </pre>
 *
 * <p>The first segment with a message that is waiting for delivery, and all later ones, are deleted only by the last
 * rule and only after all others. Segments that a backup has not uploaded are kept. If gaps are allowed, the last rule
 * deletes them after those that are uploaded and before those with waiting messages.
 */
final class RetentionRules {
    private final RetentionSettings settings;

    /**
     * A segment to delete.
     *
     * @param ring the ring whose log it belongs to
     */
    record Deletion(String ring, LogSegment segment, Reason reason) {
        /** The reason for deleting a segment. */
        enum Reason {
            /** The segment is older than {@code fileReservedTime}, and the hour is in {@code deleteWhen}. */
            AGE,
            /** The segment is older than {@code fileReservedTime}, and disk usage exceeds {@code diskMaxUsedSpaceRatio}. */
            AGE_AND_DISK,
            /** The ring's log is larger than {@code maxLogBytes}. */
            LOG_SIZE,
            /** Disk usage exceeds {@code diskSpaceCleanForciblyRatio}. */
            DISK
        }
    }

    RetentionRules(RetentionSettings settings) {
        this.settings = settings;
    }

    /** Returns the segments to delete now, in order. Within a ring the lowest always comes first. */
    List<Deletion> decide(List<LogContents> logs, DiskUsage disk, ZonedDateTime now) {
        List<Deletion> deletions = new ArrayList<>();
        List<Remaining> remaining = new ArrayList<>();
        for (LogContents log : logs) {
            Remaining rest = new Remaining(log.asOf(now.toInstant().toEpochMilli()));
            RetentionSettings ringSettings = settings.changedBy(log.changes());
            expired(rest, ringSettings, disk, now, deletions);
            oversized(rest, ringSettings, deletions);
            remaining.add(rest);
        }
        forced(remaining, Remaining::hasUnneededSegment, missingBytes(disk, deletions), deletions);
        forced(remaining, Remaining::hasDeliveredSegment, missingBytes(disk, deletions), deletions);
        forced(remaining, Remaining::hasMore, missingBytes(disk, deletions), deletions);
        return deletions;
    }

    /**
     * Returns how many bytes must be deleted, in addition to these deletions, to bring disk usage down to {@code
     * diskSpaceCleanForciblyRatio}.
     */
    long missingBytes(DiskUsage disk, List<Deletion> deletions) {
        long freedBytes = deletions.stream()
                .mapToLong(deletion -> deletion.segment().sizeBytes())
                .sum();
        return disk.excessBytes(settings.ratios().cleanForciblyPercent()) - freedBytes;
    }

    private static void expired(
            Remaining log, RetentionSettings settings, DiskUsage disk, ZonedDateTime now, List<Deletion> deletions) {
        boolean overUsedRatio = disk.usedPercent() > settings.ratios().maxUsedPercent();
        if (!overUsedRatio && !settings.deleteHours().contains(now.getHour())) {
            return;
        }
        long keptFromMs = now.toInstant().toEpochMilli()
                - Duration.ofHours(settings.reservedHours()).toMillis();
        while (log.hasUnneededSegment() && log.first().lastModifiedMs() < keptFromMs) {
            deletions.add(log.take(overUsedRatio ? Reason.AGE_AND_DISK : Reason.AGE));
        }
    }

    private static void oversized(Remaining log, RetentionSettings settings, List<Deletion> deletions) {
        while (log.hasUnneededSegment() && log.sizeBytes > settings.maxLogBytes()) {
            deletions.add(log.take(Reason.LOG_SIZE));
        }
    }

    private static void forced(
            List<Remaining> logs, Predicate<Remaining> eligible, long bytes, List<Deletion> deletions) {
        long missingBytes = bytes;
        while (missingBytes > 0) {
            Remaining oldest = logs.stream()
                    .filter(eligible)
                    .min(Comparator.comparingLong(log -> log.first().lastModifiedMs()))
                    .orElse(null);
            if (oldest == null) {
                return;
            }
            missingBytes -= oldest.first().sizeBytes();
            deletions.add(oldest.take(Reason.DISK));
        }
    }

    /** The rest of a log while segments are removed from its front. */
    private static final class Remaining {
        private final String ring;
        private final Deque<LogSegment> deletable;
        private final long oldestPendingOffset;
        private final BackupHold backup;
        private long sizeBytes;

        Remaining(LogContents log) {
            ring = log.ring();
            deletable = new ArrayDeque<>(log.deletable());
            oldestPendingOffset = log.oldestPendingOffset();
            backup = log.backup();
            sizeBytes = log.sizeBytes();
        }

        boolean hasMore() {
            return !deletable.isEmpty() && (backup.allowsGaps() || isUploaded(first()));
        }

        private boolean isUploaded(LogSegment segment) {
            return segment.endOffset() <= backup.fromOffset();
        }

        /** Returns whether there is a deletable segment, and neither a waiting message nor the backup needs the first. */
        boolean hasUnneededSegment() {
            return hasDeliveredSegment() && isUploaded(first());
        }

        /**
         * Returns whether there is a deletable segment, and the first one has no message that is waiting for delivery.
         */
        boolean hasDeliveredSegment() {
            return hasMore() && first().endOffset() <= oldestPendingOffset;
        }

        LogSegment first() {
            return Objects.requireNonNull(deletable.peekFirst());
        }

        Deletion take(Reason reason) {
            LogSegment segment = deletable.removeFirst();
            sizeBytes -= segment.sizeBytes();
            return new Deletion(ring, segment, reason);
        }
    }
}
