package io.ringmq.remoting.transport;

import io.ringmq.remoting.protocol.Command;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;

/** One open or closed TCP connection to a peer. Thread-safe; one instance per connection, compared by identity. */
public interface Connection {
    /** Returns the peer's address as {@code ip:port}. */
    String remoteAddress();

    InetSocketAddress remote();

    /** Returns whether the peer came by the server's {@linkplain RemotingServer#listenExternallyOn external port}. */
    default boolean isExternal() {
        return false;
    }

    /** Returns a short name that is unique within the process. */
    String id();

    /**
     * Sends a request asynchronously, under an opaque that the connection assigns.
     *
     * @return a future that is completed on an event loop with the response, whatever its code, or exceptionally with a
     *     CommandTimeoutException, ConnectionClosedException or InFlightLimitException. Stages that do more than a
     *     little work must move to another executor
     */
    CompletableFuture<Command> invoke(Command request, long timeoutMs);

    /** Sends a request that gets no response. It is silently dropped if the connection is closed. */
    void sendOneway(Command request);

    /**
     * Runs a task after the event loop has dispatched everything that it read from any connection in its current pass,
     * or immediately if the caller is not on the connection's event loop. Use it to batch work across requests that
     * arrive together.
     */
    void afterReadPass(Runnable task);

    boolean isOpen();

    /** Starts closing; pending invocations fail. Idempotent. */
    void close();
}
