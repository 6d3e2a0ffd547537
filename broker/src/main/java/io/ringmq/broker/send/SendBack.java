package io.ringmq.broker.send;

import org.jspecify.annotations.Nullable;

/**
 * A consumer's request to deliver a message again later.
 *
 * @param delayLevel 0 to let the broker choose by the number of attempts, negative for the dead-letter topic
 * @param maxReconsumeTimes attempts before the dead-letter topic, null for the group's setting
 * @param topic of the message, by which its row is found when the log has lost it; null if the consumer does not tell it
 */
public record SendBack(
        String consumerGroup,
        long physicalOffset,
        int delayLevel,
        @Nullable Integer maxReconsumeTimes,
        @Nullable String topic) {

    /** Without the topic. */
    public SendBack(String consumerGroup, long physicalOffset, int delayLevel, @Nullable Integer maxReconsumeTimes) {
        this(consumerGroup, physicalOffset, delayLevel, maxReconsumeTimes, null);
    }
}
