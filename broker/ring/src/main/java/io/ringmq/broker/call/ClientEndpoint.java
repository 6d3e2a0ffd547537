package io.ringmq.broker.call;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A connected client of any protocol, with one method for each kind of push from the broker. Two endpoints are {@code
 * equal} if they represent the same connection. Thread-safe; no method blocks.
 *
 * <p>The returned futures complete on an event loop, with the client's response. They fail on timeout, or if the
 * connection is closed or has too many requests in flight.
 */
public interface ClientEndpoint {
    /** Returns a short name that is unique within the process. */
    String id();

    InetSocketAddress address();

    /** Returns the address as {@code ip:port}. */
    String hostAndPort();

    boolean isOpen();

    /** Returns the id that the client names in every call, or null in a protocol where only heartbeats name it. */
    default @Nullable String clientId() {
        return null;
    }

    /** Notifies a consumer that it must rebalance. The notification is dropped if the connection is closed. */
    void membersChanged(String group);

    /** Tells a consumer that another has taken over one of its lite topics. Only gRPC clients have those. */
    default void evictedFrom(String liteTopic) {}

    /**
     * Asks a producer to end a transaction, which it does with a separate request. The check is dropped if the
     * connection is closed. Returns false if the check cannot be sent now. */
    boolean checkTransaction(String ring, TransactionCheck check);

    /**
     * Forwards a tool's query to a consumer.
     *
     * @param arguments the arguments, under the names that the tool used
     * @param message empty except for {@link Query#CONSUME}
     */
    CompletableFuture<Response> query(Query query, Map<String, String> arguments, ByteBuffer message, long timeoutMs);

    /** Pushes a reply message to the producer that waits for it. */
    CompletableFuture<Response> pushReply(Map<String, String> fields, ByteBuffer body, long timeoutMs);

    /**
     * A pending transaction.
     *
     * @param number the sequence number of the half message in the ring
     * @param message the half message in the stored layout
     */
    record TransactionCheck(
            @Nullable String topic,
            long number,
            long physicalOffset,
            @Nullable String messageId,
            @Nullable String transactionId,
            @Nullable String offsetMessageId,
            ByteBuffer message) {}

    /** The queries that tools can send to a consumer. */
    enum Query {
        /** The consumer's settings, subscriptions and threads. */
        RUNNING_INFO,
        /** The consumer's offsets in a topic. */
        PROGRESS,
        /** The result of consuming one message now. */
        CONSUME
    }

    /**
     * A client's response, which is returned to the requester uninterpreted.
     *
     * @param code 0 for success
     */
    record Response(int code, @Nullable String remark, Map<String, String> fields, ByteBuffer body) {
        public boolean isSuccess() {
            return code == 0;
        }
    }
}
