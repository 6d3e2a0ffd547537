package io.ringmq.client.producer;

import io.ringmq.client.internal.Arguments;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options for sending one message. Instances are immutable. Derive them from {@link Producer#defaultOptions}.
 *
 * @param timeout the timeout of the send, including retries, from 1 ms to a year
 * @param selector selects the queue, overriding the message's ordering key. If it is null, the ordering key selects the
 *     queue, or else the producer does. For a message with a priority, it selects only the ring
 */
public record SendOptions(Duration timeout, @Nullable QueueSelector selector) {
    public SendOptions {
        Arguments.timeout(timeout);
    }

    /** Returns the selector for a message, or null if any queue will do. */
    @Nullable
    QueueSelector selectorFor(Message message) {
        return selector == null ? message.orderingSelector() : selector;
    }

    /** Returns a copy with the given timeout, which includes retries and must be positive. */
    public SendOptions withTimeout(Duration newTimeout) {
        return new SendOptions(newTimeout, selector);
    }

    /** Returns a copy with the given queue selector, which overrides the message's ordering key. */
    public SendOptions withSelector(QueueSelector newSelector) {
        return new SendOptions(timeout, newSelector);
    }
}
