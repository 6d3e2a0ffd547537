package io.ringmq.remoting.transport;

import io.ringmq.remoting.protocol.Command;

/** Rewrites the addresses in the responses of an external port. It is called on any thread, and must not block. */
@FunctionalInterface
public interface ResponseTranslator {
    /** The translator of a server whose handlers ask {@link Connection#isExternal} themselves. */
    ResponseTranslator NONE = (request, response) -> response;

    /** Returns the response to send. A direct body may be a {@link PooledBody}, and must be changed in place. */
    Command translate(Command request, Command response);
}
