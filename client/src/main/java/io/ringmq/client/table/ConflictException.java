package io.ringmq.client.table;

import io.ringmq.client.route.ClientException;

/** A condition of a write or a step does not hold, and nothing was stored. The message names it. Read again, and decide anew. */
public final class ConflictException extends ClientException {
    private static final long serialVersionUID = 1L;

    ConflictException(String message) {
        super(message, null);
    }
}
