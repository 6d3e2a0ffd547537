package io.ringmq.client.table;

import io.ringmq.client.route.ClientException;
import org.jspecify.annotations.Nullable;

/**
 * A write or a step was sent, and no answer says what became of it. It takes effect once or not at all, possibly after this
 * exception. A new attempt is safe if it has a condition that the first one would break, such as the version of a key.
 */
public final class UnknownOutcomeException extends ClientException {
    private static final long serialVersionUID = 1L;

    UnknownOutcomeException(String why, @Nullable Throwable cause) {
        super("the outcome is unknown, it is stored once or not at all: " + why, cause);
    }
}
