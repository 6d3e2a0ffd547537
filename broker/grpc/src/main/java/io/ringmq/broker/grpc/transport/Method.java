package io.ringmq.broker.grpc.transport;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.util.function.Function;

/**
 * An RPC that the port serves.
 *
 * @param responsePrototype a prototype of its responses
 * @param maxRequestBytes the size limit for each message from the client
 * @param begin called on an event loop for each new call
 */
public record Method(
        MethodDescriptor<?, ?> descriptor,
        MessageLite responsePrototype,
        int maxRequestBytes,
        Function<Exchange, Listener> begin) {
    /** The reasons for which the port itself aborts a call. */
    public enum AbortReason {
        /** A message from the client exceeds the limit of its method. */
        TOO_LARGE,
        /** There is no memory for the call or for its response, or no time to read its request. */
        BUSY,
        /** The request did not arrive in time. */
        SILENT,
        /** The client has sent no request, or more than the method takes. */
        MALFORMED
    }

    /** Serves one call. Must not block or throw. */
    public interface Listener {
        /** Handles a message from the client, on the connection's event loop. */
        void received(byte[] message);

        /** Returns the last message for a call that the port aborts. May be called on any thread. */
        MessageLite refusal(AbortReason cause, String text);

        /** Called once, on the connection's event loop, when nothing more will be received or sent. */
        default void ended() {}
    }
}
