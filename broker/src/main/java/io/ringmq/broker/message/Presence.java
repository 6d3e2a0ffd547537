package io.ringmq.broker.message;

import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Tells by the state whether bytes in the log are a message of the ring. The log also has those that were recalled, were not
 * stored after all, or went with their topic; a new topic of that name may be somebody else's. Thread-safe.
 */
record Presence(RingView view, StoredMessages.Waiting timers) {
    static final long GONE = -1;

    /** Of the messages with one unique id, the newest so many are looked at. */
    private static final int MAX_COPIES = 16;

    /** The queue offset of a message, or {@link #GONE}. */
    long of(ByteBuffer message, long physicalOffset) {
        String topic = MessageLayout.topic(message, 0);
        boolean goesNowhere = topic.equals(TopicNames.SCHEDULE)
                && view.topic(TopicNames.destination(topic, MessageLayout.properties(message, 0))) == null;
        return goesNowhere ? GONE : queueOffset(topic, MessageLayout.queueId(message, 0), physicalOffset);
    }

    /** 0 for a timed message that waits, or whose copy is in its queue; else {@link #GONE}. */
    long ofTimed(ByteBuffer message, long physicalOffset, long dueMs) {
        String topic = MessageLayout.topic(message, 0);
        return view.topic(topic) != null
                        && (timers.waitsAt(topic, physicalOffset, dueMs) || isDelivered(message, topic))
                ? 0
                : GONE;
    }

    private boolean isDelivered(ByteBuffer message, String topic) {
        String id = MessageProperties.find(MessageLayout.properties(message, 0), PropertyNames.UNIQ_KEY);
        int queueId = MessageLayout.queueId(message, 0);
        return id != null
                && view.messagesWithKey(topic, id, 0, Long.MAX_VALUE, Long.MAX_VALUE, MAX_COPIES).stream()
                        .anyMatch(copy -> queueOffset(topic, queueId, copy.physicalOffset()) != GONE);
    }

    /** The log does not tell queue offsets; the queue index does, whose physical offsets ascend. */
    private long queueOffset(String topic, int queueId, long physicalOffset) {
        long low = view.firstInLog(topic, queueId);
        long high = view.maxOffset(topic, queueId) - 1;
        while (low <= high) {
            long middle = (low + high) >>> 1;
            List<QueueEntry> entries = view.read(topic, queueId, middle, 1);
            // None if retention has just taken it.
            if (entries.isEmpty() || entries.get(0).physicalOffset() < physicalOffset) {
                low = middle + 1;
            } else if (entries.get(0).physicalOffset() > physicalOffset) {
                high = middle - 1;
            } else {
                return entries.get(0).queueOffset();
            }
        }
        return GONE;
    }
}
