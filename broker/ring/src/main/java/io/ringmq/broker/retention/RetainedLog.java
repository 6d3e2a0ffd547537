package io.ringmq.broker.retention;

import io.ringmq.store.commitlog.CommitLog;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Retention's view of a ring's log.
 *
 * @param oldestPendingOffset the physical offset from which messages in the log are still waiting for delivery
 * @param trimIndex removes the index entries that point into deleted segments, and returns their number
 * @param takeSnapshot asks Raft to take a snapshot so that it needs less of the log; does not wait for it
 * @param changes the ring's overrides of the node's settings
 * @param backup the part of the log that has not been uploaded
 */
public record RetainedLog(
        String ring,
        CommitLog log,
        LongSupplier oldestPendingOffset,
        LongSupplier trimIndex,
        Runnable takeSnapshot,
        Supplier<Map<String, String>> changes,
        Supplier<BackupHold> backup) {
    /** Returns whether a segment is kept, even on a full disk, only because it has not been uploaded. */
    public boolean waitsForBackup() {
        BackupHold hold = backup.get();
        return !hold.allowsGaps() && Math.max(hold.fromOffset(), log.startOffset()) < log.deletableBefore();
    }

    LogContents contents() {
        return new LogContents(
                ring,
                log.segments(),
                log.deletableBefore(),
                oldestPendingOffset.getAsLong(),
                changes.get(),
                backup.get());
    }
}
