package io.ringmq.broker.send;

import org.jspecify.annotations.Nullable;

/**
 * A consumer's request to redeliver a message later.
 *
 * @param delayLevel the delay level; 0 to let the broker choose by the number of attempts, negative for the dead-letter
 *     topic
 * @param maxReconsumeTimes the number of attempts before the dead-letter topic; null for the group's setting
 * @param topic the message's topic, used to find its row if the log no longer has it; null if the consumer does not
 *     send it
 * @param sendsCopy whether the consumer sends a copy of the message itself after a refusal
 */
public record SendBackRequest(
        String consumerGroup,
        long physicalOffset,
        int delayLevel,
        @Nullable Integer maxReconsumeTimes,
        @Nullable String topic,
        boolean sendsCopy) {}
