package io.ringmq.backup.restore;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** An object of a backup has vanished or does not have the expected content. */
final class DamagedObjectException extends IOException {
    DamagedObjectException(String name, String problem, @Nullable Throwable cause) {
        super(name + " " + problem, cause);
    }
}
