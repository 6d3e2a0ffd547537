package io.ringmq.broker.inspect;

import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.ExpiredProgress;
import io.ringmq.broker.state.Lag;
import io.ringmq.broker.state.LiteProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.Topic;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.body.BacklogBody;
import io.ringmq.remoting.body.BacklogBody.State;
import io.ringmq.remoting.header.OffsetHeaders.ListBacklogsHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/**
 * Counts the messages for the rows of one response to LIST_BACKLOGS. Not thread-safe.
 *
 * @param pending the timed and half messages that the query drops, which all groups of their topic have yet to receive
 * @param cutoffMs the store time before which the query drops messages, or 0
 * @param startAtLimit gives the offset before which the query's size drops messages, by queue id
 */
record BacklogRows(
        SharedState view,
        ConsumerGroups consumers,
        MessageCounts counts,
        ListBacklogsHeader query,
        SkippedOffsets skipped,
        PendingCount pending,
        long cutoffMs,
        IntToLongFunction startAtLimit) {
    BacklogBody ofTopic(String topic) {
        long endOffsetSum = endOffsetSum(topic);
        boolean deadLetters = TopicNames.isDeadLetter(topic);
        long messages = sum(
                topic,
                queueId -> deadLetters || topic.equals(TopicNames.CHECKED_TOO_OFTEN)
                        ? new DeadLetterMarks(view, topic, queueId).openBelow(droppedBelow(topic, queueId))
                        : droppedWithKept(topic, queueId, 0));
        return new BacklogBody(
                topic,
                BacklogBody.TOPIC_ROW,
                deadLetters ? State.DEAD_LETTERS : State.UNREAD,
                messages + pendingIn(topic),
                endOffsetSum,
                Map.of());
    }

    /** @param broadcast whether the ring has recorded that the group broadcasts the topic */
    BacklogBody ofGroup(String group, String topic, boolean broadcast) {
        long endOffsetSum = endOffsetSum(topic);
        State state = state(group, topic, broadcast);
        long delayed = query.keptQueues() == 0 ? counts.countDelayed(group, topic) : 0;
        long messages = sum(
                topic,
                queueId -> state == State.BROADCASTING && !TopicNames.isRetry(topic)
                        ? droppedFrom(topic, queueId, 0)
                        : unconsumed(group, topic, queueId));
        Map<Long, Long> offsets = new TreeMap<>();
        for (int queueId = view.readQueues(topic) - 1; queueId >= 0; queueId--) {
            long committed = view.committedOffset(group, topic, queueId);
            if (committed >= 0) {
                offsets.put((long) queueId, committed);
            }
        }
        return new BacklogBody(topic, group, state, delayed + messages + pendingIn(topic), endOffsetSum, offsets);
    }

    /** Returns the row of an expired group whose name is unknown. */
    BacklogBody ofExpired(ExpiredProgress.GroupTopic key, String topic) {
        long endOffsetSum = endOffsetSum(topic);
        Topic stored = view.find(topic);
        long messages = stored == null
                ? 0
                : sum(
                        topic,
                        queueId -> droppedFrom(
                                topic, queueId, view.expired().nextOffset(key, stored, queueId, view.queues())));
        return new BacklogBody(
                topic,
                GroupNames.expiredId(key.groupHash()),
                State.EXPIRED,
                messages + pendingIn(topic),
                endOffsetSum,
                Map.of());
    }

    int queues(String topic) {
        TopicConfig config = view.topic(topic);
        return config == null ? 0 : config.queues();
    }

    private long pendingIn(String topic) {
        // Delayed retries are counted with their groups.
        return TopicNames.isRetry(topic) || TopicNames.isDeadLetter(topic) ? 0 : pending.in(topic);
    }

    private State state(String group, String topic, boolean broadcast) {
        if (!consumers.members(group).isEmpty()) {
            return consumers.isBroadcasting(group) ? State.BROADCASTING : State.CONNECTED;
        }
        if (broadcast && view.isNewGroup(group, topic)) {
            return State.BROADCASTING;
        }
        boolean expired = !view.hasProgress(group, topic)
                && (view.hasExpired(group, topic)
                        || (!view.groupsWithOffsets().contains(group)
                                && view.expired().contains(group)));
        return expired ? State.EXPIRED : State.STOPPED;
    }

    private long unconsumed(String group, String topic, int queueId) {
        LiteProgress lite = view.liteProgress(group, topic);
        if (lite != null) {
            // The group may yet subscribe to the lite topics that it has never read.
            long from = lite.unconsumed() > lite.lag() ? 0 : lite.firstUnfinished();
            return Math.min(lite.unconsumed(), droppedWithKept(topic, queueId, from));
        }
        Lag lag = view.lag(group, topic, queueId);
        return lag.messages() == 0
                ? 0
                : Math.min(counts.lag(group, topic, lag), droppedFrom(topic, queueId, lag.next()));
    }

    private long droppedWithKept(String topic, int queueId, long offset) {
        long kept = view.kept(topic, queueId) == null
                ? 0
                : view.keptSize(topic, queueId, offset, droppedBelow(topic, queueId))
                        .messages();
        return kept + droppedFrom(topic, queueId, offset);
    }

    private long droppedFrom(String topic, int queueId, long offset) {
        long firstKept = droppedBelow(topic, queueId);
        long skippedMessages =
                topic.equals(query.topic()) ? skipped.countFrom(queueId, Math.max(offset, firstKept)) : 0;
        return counts.between(topic, queueId, offset, firstKept) + skippedMessages;
    }

    /** Returns the first offset that the queues, the retention and the size in the query keep. */
    private long droppedBelow(String topic, int queueId) {
        if (queueId >= query.keptQueues()) {
            return view.maxOffset(topic, queueId);
        }
        return Math.max(
                cutoffMs <= 0 ? 0 : view.queues().firstUnexpired(topic, queueId, cutoffMs),
                startAtLimit.applyAsLong(queueId));
    }

    private long endOffsetSum(String topic) {
        return sum(topic, queueId -> view.maxOffset(topic, queueId));
    }

    /** A deletion or purge also drops the messages in the queues that the topic has given up. */
    private long sum(String topic, IntToLongFunction ofQueue) {
        boolean dropsAll = query.keptQueues() == 0 || Objects.equals(query.keptBytes(), 0L);
        int queues = query.topic() != null && dropsAll ? Integer.MAX_VALUE : queues(topic);
        return Arrays.stream(view.usedQueues(topic))
                .filter(queueId -> queueId < queues)
                .mapToLong(ofQueue)
                .sum();
    }
}
