package io.ringmq.broker.retention;

import io.ringmq.store.commitlog.LogSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The contents of a ring's log, as input for retention.
 *
 * @param segments the segments on disk, lowest first
 * @param deletableBefore the physical offset below which neither Raft nor a copy in progress needs anything
 * @param oldestPendingOffset the physical offset from which messages are still waiting for delivery; only forced cleaning
 *     deletes them
 * @param changes the ring's overrides of the settings
 * @param backup the part of the log that has not been uploaded
 */
record LogContents(
        String ring,
        List<LogSegment> segments,
        long deletableBefore,
        long oldestPendingOffset,
        Map<String, String> changes,
        BackupHold backup) {
    /** Returns the segments that may be deleted, lowest first. The active segment is never among them. */
    List<LogSegment> deletable() {
        return segments.stream()
                .takeWhile(segment -> segment.endOffset() <= deletableBefore)
                .toList();
    }

    /**
     * Corrects modification times that lie in the future, which come from a fast clock. Such a segment gets the time of
     * the next one.
     */
    LogContents asOf(long nowMs) {
        List<LogSegment> dated = new ArrayList<>(segments);
        for (int i = dated.size() - 2; i >= 0; i--) {
            LogSegment segment = dated.get(i);
            if (segment.lastModifiedMs() > nowMs) {
                long nextMs = dated.get(i + 1).lastModifiedMs();
                dated.set(i, new LogSegment(segment.baseOffset(), segment.endOffset(), segment.sizeBytes(), nextMs));
            }
        }
        return new LogContents(ring, dated, deletableBefore, oldestPendingOffset, changes, backup);
    }

    /** Returns whether a full segment is kept only because Raft or a copy in progress may still need it. */
    boolean hasMoreInUse() {
        return segments.size() - deletable().size() > 1;
    }

    long sizeBytes() {
        return segments.stream().mapToLong(LogSegment::sizeBytes).sum();
    }
}
