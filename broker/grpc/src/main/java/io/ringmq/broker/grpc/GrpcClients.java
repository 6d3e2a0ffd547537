package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Code;
import io.ringmq.broker.grpc.transport.GrpcConnection;
import io.ringmq.remoting.body.HeartbeatBodies;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The gRPC clients of this node, including those whose calls other nodes forward to it. Thread-safe. */
final class GrpcClients {
    /** The idle time after which a client expires. Clients send a heartbeat every 10 s. */
    static final long EXPIRY_MS = 120_000;

    /** The heap size of a client with the longest allowed id, including its entries in the tables of a ring's gate. */
    private static final int CLIENT_BYTES = 2 << 10;

    private final Map<Object, ConnectionClients> byConnection = new ConcurrentHashMap<>();
    private final AtomicLong serial = new AtomicLong();
    private final String idPrefix;
    private final ClientMemory memory;
    private final GrpcRuntime runtime;

    /**
     * The clients on one connection. There is usually one, but there are many behind another node or an HTTP/2 load
     * balancer.
     */
    private record ConnectionClients(Map<String, GrpcEndpoint> clients, AtomicLong heldBytes) {}

    GrpcClients(GrpcRuntime runtime) {
        this.runtime = runtime;
        idPrefix = "g" + Integer.toHexString(runtime.random().nextInt()) + "-";
        memory = new ClientMemory(Share.GRPC_CLIENTS.of(runtime.heapBytes()));
    }

    /**
     * Returns the client that a call's metadata name, creating it if needed.
     *
     * @throws CodedException if they name none, or there is no memory for another client
     */
    GrpcEndpoint getOrCreateLocal(GrpcConnection connection, String clientId, String language) {
        if (clientId.isBlank() || clientId.length() > HeartbeatBodies.HeartbeatBody.MAX_CLIENT_ID_CHARS) {
            throw new CodedException(
                    Code.CLIENT_ID_REQUIRED,
                    "the metadata need the entry x-mq-client-id, with at most "
                            + HeartbeatBodies.HeartbeatBody.MAX_CLIENT_ID_CHARS + " characters");
        }
        return find(
                connection,
                connection::isOpen,
                clientId,
                () -> new GrpcEndpoint.Identity(clientId, languageOf(language), connection.address()));
    }

    /** Parses a language name. The Node.js client reports itself as HTTP. */
    private static Language languageOf(String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "GOLANG" -> Language.GO;
            case "DOT_NET" -> Language.DOTNET;
            case "HTTP", "NODEJS" -> Language.NODE_JS;
            default -> Language.ofName(name.toUpperCase(Locale.ROOT));
        };
    }

    /**
     * Returns a client of another node, creating it if needed.
     *
     * @param key its {@link GrpcEndpoint#id} on that node
     * @throws CodedException if there is no memory for another client
     */
    GrpcEndpoint getOrCreateRelayed(Connection node, String key, Supplier<GrpcEndpoint.Identity> identity) {
        return find(node, node::isOpen, key, identity);
    }

    private GrpcEndpoint find(
            Object connection, BooleanSupplier isOpen, String key, Supplier<GrpcEndpoint.Identity> identity) {
        ConnectionClients entry = byConnection.computeIfAbsent(
                connection, any -> new ConnectionClients(new ConcurrentHashMap<>(2), new AtomicLong()));
        try {
            GrpcEndpoint client =
                    entry.clients.computeIfAbsent(key, any -> admit(connection, entry, key, identity.get()));
            client.recordActivity(runtime.nowMs());
            return client;
        } finally {
            if (!isOpen.getAsBoolean()) {
                byConnection.remove(connection);
                entry.clients.values().forEach(client -> close(entry, client));
            }
        }
    }

    private GrpcEndpoint admit(Object connection, ConnectionClients entry, String key, GrpcEndpoint.Identity identity) {
        ClientMemory.Account account = memory.open(entry.heldBytes, identity.address());
        if (!account.take(CLIENT_BYTES)) {
            throw new CodedException(
                    Code.TOO_MANY_REQUESTS,
                    "this node has no memory for more clients: use another node, or a larger heap");
        }
        GrpcEndpoint client = new GrpcEndpoint(
                idPrefix + serial.incrementAndGet(),
                key,
                identity,
                connection,
                new ClientProfile(account, runtime.clock().millis()));
        client.recordActivity(runtime.nowMs());
        return client;
    }

    /** Returns the client with this key on a connection, or null if there is none. */
    @Nullable
    GrpcEndpoint known(Object connection, String key) {
        ConnectionClients entry = byConnection.get(connection);
        return entry == null ? null : entry.clients.get(key);
    }

    Stream<GrpcEndpoint> all() {
        return byConnection.values().stream().flatMap(entry -> entry.clients.values().stream());
    }

    /** Closes a client. A later call with its id creates a new one. Idempotent. */
    void close(GrpcEndpoint client) {
        ConnectionClients entry = byConnection.get(client.connection());
        if (entry != null) {
            close(entry, client);
        }
    }

    private void close(ConnectionClients entry, GrpcEndpoint client) {
        if (entry.clients.remove(client.key(), client)) {
            client.close();
        }
    }

    /** Closes the clients of a closed connection. */
    void disconnected(Object connection) {
        ConnectionClients entry = byConnection.remove(connection);
        if (entry != null) {
            entry.clients.values().forEach(client -> close(entry, client));
        }
    }

    /** Closes the clients that have been idle for too long. Their streams stay open, or they would replace them and join again. */
    void expire() {
        long seenBeforeMs = runtime.nowMs() - EXPIRY_MS;
        all().filter(client -> client.lastSeenMs() < seenBeforeMs).forEach(client -> {
            if (client.commands() instanceof TelemetryStream stream) {
                stream.outlive(client);
            }
            close(client);
        });
    }
}
