package io.ringmq.server.explain;

import io.ringmq.remoting.body.ConsumerBuffers;
import io.ringmq.remoting.body.ConsumerBuffers.Buffer;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.server.explain.Draft.Blocked;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer has said about itself in two responses with a thread dump.
 *
 * @param unmoved the listeners that were at the same place in both dumps, or null
 */
record ClientFacts(
        Map<String, String> properties,
        ConsumerBuffers buffers,
        @Nullable String unmoved) {
    @Nullable
    Buffer bufferOf(Blocked message) {
        return buffers.queues().get(new MessageQueue(message.topic(), message.ring(), message.queue()));
    }

    /** Returns how many messages the listener gets at once. */
    int batchSize() {
        return count("consumeMessageBatchMaxSize");
    }

    int threads() {
        return count("PROP_THREADPOOL_CORE_SIZE");
    }

    /** Returns how many ordered listeners are at work. */
    long orderedListeners() {
        return buffers.queues().values().stream()
                .filter(buffer -> buffer.takenCount() > 0)
                .count();
    }

    /** Returns how many messages the client's threads can work on. */
    long concurrency() {
        return (long) threads() * batchSize();
    }

    boolean hasBacklog() {
        return buffers.queues().values().stream().mapToLong(Buffer::count).sum() > concurrency();
    }

    /** Returns the client's time. It can be early by the 20 s for which a pull waits. */
    long nowMs() {
        return buffers.queues().values().stream()
                .mapToLong(Buffer::pulledAtMs)
                .max()
                .orElse(0);
    }

    private int count(String property) {
        String text = properties.getOrDefault(property, "");
        return text.matches("[1-9]\\d{0,8}") ? Integer.parseInt(text) : 1;
    }
}
