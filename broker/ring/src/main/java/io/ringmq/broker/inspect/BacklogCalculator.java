package io.ringmq.broker.inspect;

import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicQueue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Computes the backlogs of many groups for one response. A wide topic (one with many queues) is counted once, and each
 * group's committed messages are subtracted, so the work grows with queues plus commits rather than with queues times
 * groups. Not thread-safe.
 */
final class BacklogCalculator {
    /** A topic with at most this many used queues is counted anew for each group, which gives a more recent value. */
    static final int FEW_QUEUES = 256;

    private static final long NARROW = -1;

    private final SharedState view;
    private final MessageCounts counts;
    private final Map<String, Long> wideTopicSizes = new HashMap<>();

    BacklogCalculator(SharedState view, MessageCounts counts) {
        this.view = view;
        this.counts = counts;
    }

    MessageCounts counts() {
        return counts;
    }

    /** Returns the group's backlog in each of the topics. */
    Map<String, Long> lagByTopic(String group, Set<String> topics) {
        Map<String, Long> lags = new HashMap<>();
        Set<String> wide = new HashSet<>();
        for (String topic : topics) {
            long all = wideTopicSizes.computeIfAbsent(topic, this::messagesIfWide);
            if (all == NARROW || view.hasExpired(group, topic) || counts.broadcasts(group, topic)) {
                lags.put(
                        topic,
                        counts.waiting(group, topic)
                                .mapToLong(lag -> counts.lag(group, topic, lag))
                                .sum());
            } else {
                lags.put(topic, all);
                wide.add(topic);
            }
            lags.merge(topic, counts.countDelayed(group, topic), Long::sum);
        }
        if (!wide.isEmpty()) {
            view.forEachOffset(group, (queue, offset) -> {
                if (wide.contains(queue.topic())) {
                    lags.computeIfPresent(
                            queue.topic(), (topic, lag) -> Math.max(0, lag - consumedCount(group, queue)));
                }
            });
        }
        return lags;
    }

    private long messagesIfWide(String topic) {
        int[] used = view.usedQueues(topic);
        if (used.length <= FEW_QUEUES) {
            return NARROW;
        }
        long messages = 0;
        for (int queueId : used) {
            messages += queueId < view.readQueues(topic) ? counts.held(topic, queueId) : 0;
        }
        return messages;
    }

    /** Returns the number of messages in a readable queue that the group has consumed. */
    private long consumedCount(String group, TopicQueue queue) {
        String topic = queue.topic();
        return queue.queueId() >= view.readQueues(topic)
                ? 0
                : counts.held(topic, queue.queueId())
                        - counts.lag(group, topic, view.lag(group, topic, queue.queueId()));
    }
}
