package io.ringmq.broker.cluster;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.transport.ClientTransport;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The nameservers this ring registers with. Thread-safe. */
public interface Nameservers {
    /** Returns the {@code host:port} of each nameserver. */
    List<String> addresses();

    /**
     * Sends a request over a persistent connection, because a nameserver unregisters brokers whose connection closes.
     *
     * @return a future that completes or fails within the timeout
     */
    CompletableFuture<Command> invoke(String address, Command request, long timeoutMs);

    /** Closes the connection to a nameserver. The next request opens a new one. */
    default void disconnect(String address) {}

    /** Returns the nameservers at these addresses, each reached over one connection of the transport. */
    static Nameservers over(List<String> addresses, ClientTransport transport) {
        return new Nameservers() {
            @Override
            public List<String> addresses() {
                return addresses;
            }

            @Override
            public CompletableFuture<Command> invoke(String address, Command request, long timeoutMs) {
                return transport.invoke(address, request, timeoutMs);
            }

            @Override
            public void disconnect(String address) {
                transport.closeConnection(address);
            }
        };
    }
}
