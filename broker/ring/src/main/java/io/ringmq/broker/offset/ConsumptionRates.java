package io.ringmq.broker.offset;

import io.ringmq.broker.state.ConsumptionListener;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.traffic.TrafficStats;
import java.util.function.BooleanSupplier;

/**
 * Counts the commits and acknowledgements of groups to compute their consumption rates. Only the leader counts, because
 * a replica that is catching up applies hours of them in a moment.
 */
public record ConsumptionRates(RingView view, TrafficStats traffic, BooleanSupplier isLeader)
        implements ConsumptionListener {
    @Override
    public void committed(OffsetCommit commit, long before) {
        if (!isLeader.getAsBoolean() || commit.offset() <= before) {
            return;
        }
        // A consumer commits its start before it has finished anything.
        if (before >= 0 || commit.offset() > view.minOffset(commit.topic(), commit.queueId())) {
            traffic.consumers().advanced(commit.group(), commit.topic(), commit.queueId());
        }
        long to = Math.min(commit.offset(), view.maxOffset(commit.topic(), commit.queueId()));
        long offsets = Math.max(0, to - Math.max(0, before));
        // A first commit may only set the start position, and offsets before the log may be gaps or deleted messages.
        long certain =
                before < 0 ? 0 : Math.max(0, to - Math.max(before, firstWithoutGaps(commit.topic(), commit.queueId())));
        traffic.consumed(commit.group(), commit.topic(), certain, offsets - certain);
    }

    private long firstWithoutGaps(String topic, int queueId) {
        return view.isCompacted(topic) ? view.firstInLog(topic, queueId) : view.minOffset(topic, queueId);
    }

    @Override
    public void acknowledged(String group, String topic, TopicQueue queue, int messages) {
        if (isLeader.getAsBoolean()) {
            traffic.consumed(group, topic, messages, 0);
            if (messages > 0) {
                traffic.consumers().acknowledged(group, queue.topic(), queue.queueId());
            }
        }
    }
}
