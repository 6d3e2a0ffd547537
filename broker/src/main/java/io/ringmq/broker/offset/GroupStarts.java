package io.ringmq.broker.offset;

import io.ringmq.broker.feature.Price;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.OffsetCondition;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Where a newcomer starts that does not want old messages. Its start is stored for all queues at once: from its first offset
 * on, a group gets everything in the queues where it has none, see {@link RingView#nextOffset}.
 */
public final class GroupStarts {
    /** How near to the end of the log a message is recent. */
    private static final long RECENT_BYTES = 1L << 30;

    /** Offsets of one start; they have to fit into an entry. Further queues are read from their first message. */
    private static final int MAX_OFFSETS = 10_000;

    private GroupStarts() {}

    /**
     * Whether the log still has the first message of a queue, and that one is recent. A newcomer starts at 0 there, whatever it says; stock
     * brokers do so if the message is in memory.
     *
     * @param logEnd physical offset behind the log
     */
    public static boolean isWholeAndRecent(RingView view, long logEnd, String topic, int queueId) {
        if (view.firstInLog(topic, queueId) > 0) {
            return false;
        }
        List<QueueEntry> first = view.read(topic, queueId, 0, 1);
        return first.isEmpty() || logEnd - first.get(0).physicalOffset() <= RECENT_BYTES;
    }

    /**
     * The records that start a newcomer behind the old messages of a topic; none for any other group. They leave it one offset
     * at least, and of two such proposals the second changes nothing. Reads the index.
     *
     * @param price tells what offsets cost
     */
    public static List<ProposedRecord> atTheEnd(
            RingView view, long logEnd, String group, String topic, Function<List<OffsetCommit>, Price> price) {
        TopicConfig config = view.topic(topic);
        if (config == null || config.queues() == 0 || !view.isNewcomer(group, topic)) {
            return List.of();
        }
        List<OffsetCommit> ends = new ArrayList<>();
        for (int queueId : view.usedQueues(topic)) {
            if (ends.size() < MAX_OFFSETS && !isWholeAndRecent(view, logEnd, topic, queueId)) {
                ends.add(new OffsetCommit(group, topic, queueId, view.maxOffset(topic, queueId)));
            }
        }
        OffsetCommit first = ends.isEmpty() ? new OffsetCommit(group, topic, 0, 0) : ends.get(0);
        return List.of(
                Records.condition(new OffsetCondition(group, topic, first.queueId(), -1, first.offset(), 1)),
                price.apply(ends.isEmpty() ? List.of(first) : ends).on(Records.commitOffsets(ends)));
    }
}
