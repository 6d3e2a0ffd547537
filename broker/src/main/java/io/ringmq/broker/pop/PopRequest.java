package io.ringmq.broker.pop;

import org.jspecify.annotations.Nullable;

/**
 * A consumer's request for messages.
 *
 * @param queueId or {@link #ANY_QUEUE}
 * @param invisibleMs how long the messages are hidden from the rest of the group
 * @param waitMs how long to wait for a message, 0 not to wait
 * @param fromOldest whether a group without progress starts at the oldest message, rather than behind the newest
 * @param filterType TAG, SQL92, or null for TAG
 * @param filter null for all messages
 * @param attemptId of a pop in order: a repetition with the same id gets the same messages
 * @param holder client id of a consumer that keeps the messages for as long as it lives, see {@link Renewal}; else empty
 */
public record PopRequest(
        String group,
        String topic,
        int queueId,
        int maxMessages,
        long invisibleMs,
        long waitMs,
        boolean fromOldest,
        @Nullable String filterType,
        @Nullable String filter,
        boolean inOrder,
        @Nullable String attemptId,
        String holder) {
    public static final int ANY_QUEUE = -1;

    /** The attempt id as the log has it: empty if there is none, or the pop is not in order. */
    String attempt() {
        return inOrder && attemptId != null ? attemptId : "";
    }
}
