package io.ringmq.cli.produce;

import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.QueueSelector;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.PropertyNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the messages of one input to queues. Messages with the same ordering key, or else the same first key, go to
 * one queue, which preserves their order. Other messages are spread over the queues in runs. Not thread-safe, but the
 * selectors that it returns are.
 */
final class InputQueueAssigner {
    /**
     * The number of consecutive messages that go to one queue. A short input is thus consumed in order, and a long one
     * reaches all queues.
     */
    static final int RUN_MESSAGES = 1000;

    private final long firstQueue;
    private final boolean pinsQueues;
    private final AtomicReference<@Nullable List<MessageQueue>> pinned = new AtomicReference<>();

    /** The hashes of the keys in the first run. These keys stay in that run's queue. */
    private final Set<Integer> firstHashes = new HashSet<>();

    private long count;

    /**
     * Creates an assigner.
     *
     * @param firstQueue any number; selects the queue of the first run
     * @param pinsQueues whether a key keeps its queue when the route changes, as happens while a ring is down
     */
    InputQueueAssigner(long firstQueue, boolean pinsQueues) {
        this.firstQueue = firstQueue;
        this.pinsQueues = pinsQueues;
    }

    /** Returns the selector for the next message of the input. */
    QueueSelector next(Message message) {
        long run = count++ / RUN_MESSAGES;
        QueueSelector ordering = message.orderingSelector();
        if (ordering != null) {
            return new Keyed(ordering);
        }
        String key = keyOf(message);
        if (key == null) {
            return ofRun(run);
        }
        if (run == 0) {
            firstHashes.add(key.hashCode());
        }
        return new Keyed(firstHashes.contains(key.hashCode()) ? ofRun(0) : QueueSelector.byKey(key));
    }

    /** Returns the selector for a message that stays with the others of its queue. */
    QueueSelector next(SourceQueue source) {
        return new Keyed(source);
    }

    /** Returns the key within which a message keeps its order, or null if it has none. */
    static @Nullable String keyOf(Message message) {
        if (message.liteTopic() != null) {
            return message.liteTopic();
        }
        String keys = message.properties().get(PropertyNames.KEYS);
        if (message.orderingKey() != null || keys == null) {
            return message.orderingKey();
        }
        String stripped = keys.strip();
        int space = stripped.indexOf(' ');
        return space < 0 ? stripped : stripped.substring(0, space);
    }

    /** Lets keys follow the current route. That keeps their order after a pause, which drains the former queues. */
    void unpin() {
        pinned.set(null);
    }

    private QueueSelector ofRun(long run) {
        return (queues, message) -> queues.get(Math.floorMod(firstQueue + run, queues.size()));
    }

    private List<MessageQueue> queuesOfKeys(List<MessageQueue> current) {
        List<MessageQueue> first = pinsQueues ? pinned.compareAndExchange(null, current) : null;
        return first == null ? current : first;
    }

    private final class Keyed implements QueueSelector {
        private final QueueSelector selector;

        Keyed(QueueSelector selector) {
            this.selector = selector;
        }

        @Override
        public MessageQueue select(List<MessageQueue> queues, Message message) {
            return selector.select(queuesOfKeys(queues), message);
        }

        /** Selects by key alone, so that every input sends a key to the same ring. */
        @Override
        public MessageQueue selectCompacted(List<MessageQueue> queues, Message message, String key) {
            return QueueSelector.byKey(key).selectCompacted(queuesOfKeys(queues), message, key);
        }
    }
}
