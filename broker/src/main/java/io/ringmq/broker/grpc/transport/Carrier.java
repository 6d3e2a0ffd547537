package io.ringmq.broker.grpc.transport;

import java.util.function.Consumer;

/**
 * What has brought a call to this node, and holds its memory: a stream of the gRPC port, or a request of another node. The methods
 * are those of {@link io.ringmq.broker.feature.Call}; the defaults suit the node's own small calls. Thread-safe.
 */
public interface Carrier {
    /** Of a call that the node makes for a client by itself. */
    Carrier NONE = new Carrier() {};

    default void afterPass(Runnable task) {
        task.run();
    }

    default boolean reserve(int answerBytes) {
        return true;
    }

    /** Counts what compressed bodies are about to expand to as a part of the request; false if there is no room. */
    default boolean expands(int bytes) {
        return reserve(bytes);
    }

    default void awaitRoom(int answerBytes, Consumer<Boolean> then) {
        then.accept(true);
    }

    default void expectLargeAnswer(Consumer<Boolean> then) {
        then.accept(true);
    }

    default boolean mayWait() {
        return true;
    }

    /** Whether nobody waits for the answer any more. */
    default boolean isCancelled() {
        return false;
    }

    /** Whether the whole answer has been written to the client's own connection. */
    default boolean isDelivered() {
        return false;
    }

    /** Whether the call has ended before its whole answer was written, so that the client has none. */
    default boolean isLost() {
        return false;
    }

    /** A ring has believed the call's signature. */
    default void authenticated() {}
}
