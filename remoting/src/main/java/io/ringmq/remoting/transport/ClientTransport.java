package io.ringmq.remoting.transport;

import io.ringmq.remoting.protocol.Command;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests to any number of peers, over one connection to each that is opened on first use. {@link
 * RemotingClient} implements it on TCP. Thread-safe; only {@link #resolvesTo} blocks.
 */
public interface ClientTransport extends AutoCloseable {
    /**
     * Sends a request to {@code host:port}. The timeouts include the time to connect.
     *
     * @return a future like that of {@link Connection#invoke}, which may also fail with a ConnectionFailedException
     *     that names the address
     */
    CompletableFuture<Command> invoke(String address, Command request, Timeouts timeouts);

    /** Sends a request with a timeout that no transfer extends. */
    default CompletableFuture<Command> invoke(String address, Command request, long timeoutMs) {
        return invoke(address, request, Timeouts.fixed(timeoutMs));
    }

    /** Like {@link #invoke}, but over a second connection, for large or slow requests that must not delay others. */
    CompletableFuture<Command> invokeApart(String address, Command request, Timeouts timeouts);

    /** Sends a request over the second connection, with a timeout that no transfer extends. */
    default CompletableFuture<Command> invokeApart(String address, Command request, long timeoutMs) {
        return invokeApart(address, request, Timeouts.fixed(timeoutMs));
    }

    /** Sends a request that gets no response. It is dropped if no connection can be established. */
    void sendOneway(String address, Command request);

    /** Returns whether a host name has this address. It blocks while the name is looked up. */
    boolean resolvesTo(String host, InetAddress address);

    /** Closes the connections to an address, if there are any. The next request opens a new one. */
    void closeConnection(String address);

    /** Closes every connection; pending requests fail. Idempotent. */
    @Override
    void close();
}
