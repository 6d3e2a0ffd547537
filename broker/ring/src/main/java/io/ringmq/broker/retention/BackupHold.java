package io.ringmq.broker.retention;

/**
 * The part of a log that retention keeps for the backup or the archive.
 *
 * @param fromOffset the physical offset from which the log has not been uploaded
 * @param allowsGaps whether a nearly full disk may delete it all the same
 */
public record BackupHold(long fromOffset, boolean allowsGaps) {
    /** The hold of a ring without a backup. */
    public static final BackupHold NONE = new BackupHold(Long.MAX_VALUE, false);

    /** The cause and the remedy for a disk that a hold has filled. */
    public static final String REMEDY =
            "old log is kept until it is in the backup and the archive; mend the backup or the archive"
                    + " (ringmq admin status tells why it fails), or set backupWhenDiskFull=gap";

    /** Returns the hold that satisfies this one and another. */
    public BackupHold and(BackupHold other) {
        if (fromOffset == NONE.fromOffset || other.fromOffset == NONE.fromOffset) {
            return fromOffset < other.fromOffset ? this : other;
        }
        return new BackupHold(Math.min(fromOffset, other.fromOffset), allowsGaps && other.allowsGaps);
    }
}
