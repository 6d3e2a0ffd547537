package io.ringmq.backup.format;

import java.io.IOException;

/** A backup is damaged, incomplete or not the expected one. The message names the cause. */
public final class BackupException extends IOException {
    public BackupException(String message) {
        super(message);
    }

    public BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
