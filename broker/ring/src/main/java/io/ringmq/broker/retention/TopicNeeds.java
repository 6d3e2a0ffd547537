package io.ringmq.broker.retention;

import io.ringmq.broker.state.ArchiveCommand.QueueStart;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.LiteProgress;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.RetentionCommand.Lost;
import io.ringmq.broker.state.RetentionCommand.Trim;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.Topic;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.Holder.Kind;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.queue.QueueEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What is needed of one topic, and what its deletion would cost. A <em>start</em> is a function from queue ids to offsets. Not thread-safe. */
final class TopicNeeds {
    /** The most groups whose losses one record names. */
    private static final int MAX_LOSSES = 256;

    private static final int MAX_HOLDERS = 5;

    private final SharedState view;
    private final long revision;
    private final Topic topic;
    private final String name;
    private final List<Need> needs;
    private final int[] queueIds;

    TopicNeeds(SharedState view, long revision, Topic topic, List<Need> needs) {
        this.view = view;
        this.revision = revision;
        this.topic = topic;
        this.needs = needs;
        name = topic.config().name();
        queueIds = view.usedQueues(name);
    }

    /** Returns the offset that divides a queue at a position. If that may lie in the archive, returns the queue's first offset. */
    static long offsetAt(SharedState view, String topic, int queueId, long position) {
        long found = position == 0 ? 0 : view.firstFrom(topic, queueId, position);
        return found > view.firstInLog(topic, queueId) ? found : first(view, topic, queueId);
    }

    /** Returns the first offset that can be deleted. The rows of a compacted topic cannot. */
    private static long first(SharedState view, String topic, int queueId) {
        return view.isCompacted(topic) ? view.firstInLog(topic, queueId) : view.minOffset(topic, queueId);
    }

    String name() {
        return name;
    }

    /** Returns a measure of the work that this topic takes. */
    int cost() {
        return 1 + queueIds.length * (1 + needs.size() / 16);
    }

    /** Returns the first offset of a queue that somebody needs, or else its end. */
    long neededFrom(int queueId, Predicate<Kind> counts) {
        long from = view.maxOffset(name, queueId);
        for (Need need : needs) {
            from = counts.test(need.kind()) ? Math.min(from, need.from().applyAsLong(queueId)) : from;
        }
        return from;
    }

    /** Returns the start that deletes the messages before a position, except those that are needed. */
    IntToLongFunction unneededBefore(long position, Predicate<Kind> counts) {
        return queueId -> {
            long offset = offsetAt(view, name, queueId, position);
            return offset <= view.queues().start(name, queueId)
                    ? offset
                    : Math.min(offset, neededFrom(queueId, counts));
        };
    }

    /** Returns the size of the messages on this replica from a start on. */
    long bytes(IntToLongFunction start) {
        return Arrays.stream(queueIds)
                .mapToLong(queueId -> view.queues().bytesFrom(name, queueId, start.applyAsLong(queueId)))
                .sum();
    }

    /** Returns the size of the messages that a full disk does not free. */
    long heldBytes(Predicate<Kind> counts) {
        return bytes(queueId -> unarchived(queueId, neededFrom(queueId, counts)));
    }

    private long unarchived(int queueId, long offset) {
        RetainedTopic retained = view.archive().topic(name);
        return retained == null ? offset : Math.max(offset, retained.archivedEnd(queueId));
    }

    /** Returns the lowest physical offset of the messages from a start on that are not archived, or {@link Long#MAX_VALUE}. */
    long firstPosition(IntToLongFunction start) {
        return Arrays.stream(queueIds)
                .mapToObj(queueId -> entry(queueId, start.applyAsLong(queueId)))
                .flatMap(List::stream)
                .mapToLong(QueueEntry::physicalOffset)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private List<QueueEntry> entry(int queueId, long from) {
        return view.queues()
                .readFromLog(name, queueId, unarchived(queueId, Math.max(from, view.firstInLog(name, queueId))), 1);
    }

    /**
     * Returns the record that raises the topic's start, or null if it would change nothing.
     *
     * @param reason why needed messages are deleted; null if the start spares them
     */
    @Nullable
    Trim trim(IntToLongFunction start, @Nullable Reason reason) {
        List<QueueStart> starts = new ArrayList<>();
        Map<String, Long> before = new TreeMap<>();
        Map<String, Long> lost = new TreeMap<>();
        for (int queueId : queueIds) {
            long stored = view.queues().start(name, queueId);
            long first = first(view, name, queueId);
            long offset = Math.max(first, start.applyAsLong(queueId));
            if (offset > stored) {
                starts.add(new QueueStart(queueId, offset));
                count(before, queueId, stored, topic.compacted() ? stored : first);
                count(lost, queueId, first, reason == null ? first : offset);
            }
        }
        List<Lost> losses = new ArrayList<>();
        before.forEach((group, messages) -> losses.add(new Lost(group, Reason.BEFORE_UPGRADE, messages)));
        lost.forEach((group, messages) -> losses.add(new Lost(group, Objects.requireNonNull(reason), messages)));
        return starts.isEmpty() ? null : new Trim(name, topic.id(), revision, starts, losses);
    }

    /** Adds what each group loses with a range of offsets. */
    private void count(Map<String, Long> byGroup, int queueId, long from, long to) {
        for (Need need : from < to ? needs : List.<Need>of()) {
            long messages = need.kind().needsMessages() ? unfinished(need, queueId, from, to) : 0;
            if (messages > 0) {
                byGroup.merge(
                        byGroup.size() < MAX_LOSSES || byGroup.containsKey(need.group())
                                ? need.group()
                                : LossBody.OTHERS,
                        messages,
                        Long::sum);
            }
        }
    }

    private long unfinished(Need need, int queueId, long fromOffset, long to) {
        long from = Math.max(fromOffset, need.from().applyAsLong(queueId));
        if (from >= to) {
            return 0;
        }
        if (need.kind() == Kind.TRANSACTIONS || name.equals(TopicNames.deadLetter(need.group()))) {
            return new DeadLetterMarks(view, name, queueId).openBelow(to);
        }
        LiteProgress lite = view.liteProgress(need.group(), name);
        PopProgress popped = view.popProgress(need.group(), name, queueId);
        if (lite != null || popped == null) {
            return lite == null ? to - from : lite.lagBetween(from, to);
        }
        return Math.max(0, to - Math.max(from, popped.endOffset()))
                + popped.offsetsInFlight()
                        .filter(offset -> offset >= from && offset < to)
                        .count();
    }

    /** Describes the topic as of a time of the wall clock. */
    TopicStorage storage(long nowMs, @Nullable String refusal) {
        List<Holder> holders = needs.stream()
                .map(need -> Map.entry(
                        need,
                        Arrays.stream(queueIds)
                                .mapToLong(queueId -> view.maxOffset(name, queueId)
                                        - Math.max(
                                                first(view, name, queueId),
                                                need.from().applyAsLong(queueId)))
                                .sum()))
                .filter(messages -> messages.getValue() > 0)
                .sorted(Map.Entry.<Need, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .limit(MAX_HOLDERS)
                .map(need -> holder(need, nowMs))
                .distinct()
                .filter(holder -> holder.bytes() > 0)
                .sorted(Comparator.comparingLong(Holder::bytes).reversed())
                .toList();
        long heldBytes = heldBytes(any -> true);
        return new TopicStorage(name, Math.max(heldBytes, bytes(queueId -> 0)), heldBytes, holders, refusal);
    }

    private Holder holder(Need need, long nowMs) {
        long oldestMs = Arrays.stream(queueIds)
                .mapToObj(queueId -> entry(queueId, need.from().applyAsLong(queueId)))
                .flatMap(List::stream)
                .mapToLong(QueueEntry::storeTimestampMs)
                .min()
                .orElse(nowMs);
        return new Holder(
                need.group(),
                need.kind(),
                bytes(queueId -> unarchived(queueId, need.from().applyAsLong(queueId))),
                Math.max(0, nowMs - oldestMs));
    }

    /** Returns the store time of the newest message, or 0. */
    long newestMs() {
        return Arrays.stream(queueIds)
                .mapToObj(queueId -> entry(queueId, view.maxOffset(name, queueId) - 1))
                .flatMap(List::stream)
                .mapToLong(QueueEntry::storeTimestampMs)
                .max()
                .orElse(0);
    }
}
