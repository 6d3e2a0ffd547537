package io.ringmq.broker.retention;

/**
 * The part of a log that retention keeps for the backup.
 *
 * @param fromOffset the physical offset from which the log has not been uploaded
 * @param allowsGaps whether forced cleaning may delete it all the same
 */
public record BackupHold(long fromOffset, boolean allowsGaps) {
    /** The hold of a ring without a backup. */
    public static final BackupHold NONE = new BackupHold(Long.MAX_VALUE, false);
}
