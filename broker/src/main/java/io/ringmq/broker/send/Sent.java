package io.ringmq.broker.send;

import io.ringmq.remoting.message.BatchPosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link Send}; for a repeated one, the result of the first.
 *
 * @param messageIds the positions of the messages, as ids
 * @param queueOffset of the first message
 * @param uniqueKey of the first message
 * @param recallHandle of a timed message, null for any other
 * @param positions of all messages if they went to different queues; empty if they follow the first
 */
public record Sent(
        List<String> messageIds,
        int queueId,
        long queueOffset,
        String uniqueKey,
        @Nullable String recallHandle,
        List<BatchPosition> positions) {

    /** Of messages in one queue. */
    public Sent(
            List<String> messageIds, int queueId, long queueOffset, String uniqueKey, @Nullable String recallHandle) {
        this(messageIds, queueId, queueOffset, uniqueKey, recallHandle, List.of());
    }
}
