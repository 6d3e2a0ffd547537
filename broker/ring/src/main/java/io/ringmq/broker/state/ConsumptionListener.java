package io.ringmq.broker.state;

/**
 * A listener for the progress of consumers. Resets and redeliveries do not count as progress. It runs on the apply
 * thread and must not block.
 */
public interface ConsumptionListener {
    ConsumptionListener NONE = new ConsumptionListener() {};

    /** Called when a consumer commits an offset that replaces {@code before}, which is -1 if there was none. */
    default void committed(OffsetCommit commit, long before) {}

    /** Called when popped messages of a topic were acknowledged. The queue may be one of its retry queues. */
    default void acknowledged(String group, String topic, TopicQueue queue, int messages) {}
}
