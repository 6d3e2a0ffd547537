package io.ringmq.cli.migrate.step;

import org.jspecify.annotations.Nullable;

/** A server did not answer, or not for now. A change may have taken effect; the step can be repeated. */
final class UnavailableException extends RuntimeException {
    UnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
