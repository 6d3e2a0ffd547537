package io.ringmq.broker.pop;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.ClientWorkers;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.time.Timer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Holds the pops that wait for messages. Each pull waits for its own queue, but the pops of a group compete for the
 * same messages. An arrival therefore wakes only the longest-waiting pop, which wakes the next if it leaves messages
 * behind. Thread-safe.
 */
final class PopPolling {
    /** The queue id of a request that arriving messages do not wake. */
    static final int NO_QUEUE = Integer.MIN_VALUE;

    private static final int ANY_QUEUE = PopRequest.ANY_QUEUE;

    private final WaitingRequests<GroupTopic, WaitingPop> pops;
    /**
     * For each topic, the keys that its messages wake: those of its own consumers and, for a retry topic, the key of
     * the original topic.
     */
    private final Map<String, Set<GroupTopic>> waitersByTopic = new ConcurrentHashMap<>();

    private record GroupTopic(String group, String topic) implements Comparable<GroupTopic> {
        /** Returns the topic and its retry topic. */
        List<String> topics() {
            String retry = PopTopics.retry(group, topic);
            return retry.equals(topic) ? List.of(topic) : List.of(topic, retry);
        }

        @Override
        public int compareTo(GroupTopic other) {
            int byGroup = group.compareTo(other.group);
            return byGroup == 0 ? topic.compareTo(other.topic) : byGroup;
        }
    }

    /** A waiting pop for one queue or for any queue. */
    private record WaitingPop(int queueId, WaitingRequests.Held delegate) implements WaitingRequests.Held {
        boolean accepts(int arrivedIn) {
            return queueId != NO_QUEUE && (arrivedIn == ANY_QUEUE || queueId == ANY_QUEUE || queueId == arrivedIn);
        }

        @Override
        public void woken() {
            delegate.woken();
        }

        @Override
        public void timedOut() {
            delegate.timedOut();
        }

        @Override
        public void dropped() {
            delegate.dropped();
        }
    }

    /**
     * Creates an empty registry.
     *
     * @param bounds how many requests may wait per group and topic, and in total
     */
    PopPolling(WaitingRequests.Bounds bounds, Timer timer, ClientWorkers workers) {
        pops = new WaitingRequests<>(bounds, timer, workers);
    }

    /**
     * Holds a request, as {@link WaitingRequests#hold} does.
     *
     * @param queueId the queue to wait for, -1 for any, or {@link #NO_QUEUE}
     */
    boolean hold(String group, String topic, int queueId, long holdMs, Call call, WaitingRequests.Held held) {
        GroupTopic key = new GroupTopic(group, topic);
        if (!pops.hold(key, holdMs, call, new WaitingPop(queueId, held))) {
            return false;
        }
        for (String name : key.topics()) {
            waitersByTopic.compute(name, (any, present) -> {
                Set<GroupTopic> keys = present == null ? new ConcurrentSkipListSet<>() : present;
                keys.add(key);
                return keys;
            });
        }
        return true;
    }

    /**
     * Wakes one request of each group that waits for a queue to which messages were added. Cheap if no request waits.
     */
    void messagesArrived(String topic, int queueId) {
        for (GroupTopic key : waitersByTopic.getOrDefault(topic, Set.of())) {
            if (pops.waiting(key) == 0) {
                forget(key);
            } else {
                wake(key, key.topic.equals(topic) ? queueId : ANY_QUEUE);
            }
        }
    }

    /** Wakes a group's longest-waiting request for a topic, regardless of the queue that it waits for. */
    void wake(String group, String topic) {
        wake(new GroupTopic(group, topic), ANY_QUEUE);
    }

    /**
     * Wakes the longest-waiting request that can take messages from this queue, which belongs to the topic or to its
     * retry topic.
     */
    void wake(String group, String topic, GroupQueue queue) {
        boolean redeliveries = PopTopics.isRetry(group, queue.topic());
        wake(new GroupTopic(group, topic), redeliveries ? ANY_QUEUE : queue.queueId());
    }

    /** Wakes every request of the queue's group that can take messages from the queue. */
    void wakeEach(GroupQueue queue) {
        int queueId = PopTopics.isRetry(queue.group(), queue.topic()) ? ANY_QUEUE : queue.queueId();
        pops.wake(
                new GroupTopic(queue.group(), PopTopics.original(queue.group(), queue.topic())),
                pop -> pop.accepts(queueId));
    }

    private void wake(GroupTopic key, int queueId) {
        pops.wakeOne(key, pop -> pop.accepts(queueId));
    }

    /** Wakes every request, so that each learns that this node is not the leader. */
    void wakeAll() {
        pops.wakeAll();
    }

    void disconnected(ClientEndpoint endpoint) {
        pops.disconnected(endpoint);
    }

    /** Returns the number of a group's requests that wait for a topic. */
    int waiting(String group, String topic) {
        return pops.waiting(new GroupTopic(group, topic));
    }

    /** Removes a key without waiters. {@link #hold} adds the waiter before the key, so a concurrent waiter keeps its key. */
    private void forget(GroupTopic key) {
        for (String topic : key.topics()) {
            waitersByTopic.computeIfPresent(topic, (name, keys) -> {
                if (pops.waiting(key) == 0) {
                    keys.remove(key);
                }
                return keys.isEmpty() ? null : keys;
            });
        }
    }
}
