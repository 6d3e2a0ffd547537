package io.ringmq.broker.retention;

import io.ringmq.broker.lite.KeepWalk;
import io.ringmq.broker.state.ArchiveCommand.QueueStart;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.LiteProgress;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.RetentionCommand.Lost;
import io.ringmq.broker.state.RetentionCommand.Release;
import io.ringmq.broker.state.RetentionCommand.Trim;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.Topic;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.Holder.Kind;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicSizeLimit;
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
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** What is needed of one topic, and what its deletion would cost. A <em>start</em> is a function from queue ids to offsets, before which all messages are deleted. In a parent of lite topics, the queue may start later than that, and have {@link KeptMessages} in between. Not thread-safe. */
final class TopicNeeds {
    /** The most groups whose losses one record names. */
    private static final int MAX_LOSSES = 256;

    static final int MAX_HOLDERS = 5;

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
        name = topic.config().name();
        queueIds = view.usedQueues(name);
        this.needs = NeedLimit.apply(needs, queueIds, this::first, queueId -> view.maxOffset(name, queueId));
    }

    /** Returns the offset that divides a queue at a position. If that may lie in the archive, returns the queue's first offset. */
    static long offsetAt(SharedState view, String topic, int queueId, long position) {
        long found = position == 0 ? 0 : view.firstFrom(topic, queueId, position);
        return found > view.firstInLog(topic, queueId)
                ? found
                : view.orKept(topic, queueId, firstInQueue(view, topic, queueId), kept -> kept.firstFrom(position));
    }

    /** Returns the first offset that can be deleted. The rows of a compacted topic cannot. */
    private long first(int queueId) {
        return view.orKept(name, queueId, firstInQueue(view, name, queueId), kept -> kept.first(0));
    }

    private static long firstInQueue(SharedState view, String topic, int queueId) {
        return view.isCompacted(topic) ? view.firstInLog(topic, queueId) : view.minOffset(topic, queueId);
    }

    /** Returns the offset before which the ring has deleted all messages. */
    private long floor(int queueId) {
        KeptMessages kept = view.kept(name, queueId);
        return kept == null ? view.queues().start(name, queueId) : kept.floor();
    }

    String name() {
        return name;
    }

    boolean hasExpiredGroups() {
        return needs.stream().anyMatch(need -> need.kind() == Kind.EXPIRED);
    }

    /** Returns a measure of the work that this topic takes. */
    int cost() {
        return 1 + queueIds.length * (1 + needs.size() / 16);
    }

    /** Returns the first offset of a queue that somebody needs, or else its end. */
    long neededFrom(int queueId, Predicate<Kind> counts) {
        return firstOf(queueId, need -> counts.test(need.kind()));
    }

    private long firstOf(int queueId, Predicate<Need> counts) {
        long from = view.maxOffset(name, queueId);
        for (Need need : needs) {
            from = counts.test(need) ? Math.min(from, need.from().applyAsLong(queueId)) : from;
        }
        return from;
    }

    /** Returns the offset at which a parent's queue starts once it has passed the kept messages as far as it may, or 0 for another queue. */
    private long keptBefore(int queueId, Predicate<Kind> counts) {
        KeptMessages kept = view.kept(name, queueId);
        return kept == null
                ? 0
                : Math.max(
                        kept.start(),
                        Math.min(
                                kept.keptBefore(),
                                firstOf(queueId, need -> !need.isLite() && counts.test(need.kind()))));
    }

    /** Returns the part of a parent before a goal that only single lite topics need, or null if this is no parent. It is empty beside an archive. */
    KeepWalk.@Nullable Range liteRange(Release goal, Predicate<Kind> counts) {
        int queueId = LiteTopics.QUEUE_ID;
        RetainedTopic retained = view.archive().topic(name);
        if (!topic.isParent()) {
            return null;
        }
        KeptMessages kept = topic.kept();
        long from = Math.max(
                neededFrom(queueId, counts),
                Math.max(view.minOffset(name, queueId), kept == null ? 0 : kept.keptBefore()));
        long to = offsetAt(view, name, queueId, goal.releasedBefore());
        TopicSizeLimit limit = sizeLimit();
        if (limit != null && heldBytes(counts) > limit.bytes() / 2) {
            // The newest quarter is left to the readers that keep up.
            long end = view.maxOffset(name, queueId);
            to = Math.max(to, end - (end - from) / 4);
        }
        to = retained != null && retained.hasBlocks(queueId)
                ? from
                : Math.min(to, firstOf(queueId, need -> !need.isLite() && counts.test(need.kind())));
        return new KeepWalk.Range(from, to, offsetAt(view, name, queueId, goal.agedBefore()));
    }

    /** Returns the start that deletes the messages before a position, except those that are needed. */
    IntToLongFunction unneededBefore(long position, Predicate<Kind> counts) {
        return queueId -> {
            long offset = offsetAt(view, name, queueId, position);
            return offset <= floor(queueId) ? offset : Math.min(offset, neededFrom(queueId, counts));
        };
    }

    /** Returns the size of the messages on this replica from a start on. */
    long bytes(IntToLongFunction start) {
        return bytes(start, any -> true);
    }

    /** Like {@link #bytes(IntToLongFunction)}, if only some needs stop a parent's queue from passing its kept messages. */
    long bytes(IntToLongFunction start, Predicate<Kind> counts) {
        return Arrays.stream(queueIds)
                .mapToLong(queueId -> bytes(queueId, start.applyAsLong(queueId), keptBefore(queueId, counts)))
                .sum();
    }

    private long bytes(int queueId, long from, long keptBefore) {
        KeptMessages kept = view.kept(name, queueId);
        return view.queues().bytesFrom(name, queueId, Math.max(from, keptBefore))
                + (kept == null ? 0 : kept.size(from, keptBefore).bytes());
    }

    /** Returns the size of the messages that a full disk does not free. */
    long heldBytes(Predicate<Kind> counts) {
        return bytes(queueId -> unarchived(queueId, neededFrom(queueId, counts)), counts);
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
        long first = view.firstInLog(name, queueId);
        KeptMessages kept = from < first ? view.kept(name, queueId) : null;
        List<QueueEntry> single = kept == null ? List.of() : kept.read(kept.first(from), 1);
        return single.isEmpty()
                ? view.queues().readFromLog(name, queueId, unarchived(queueId, Math.max(from, first)), 1)
                : single;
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
        long keptBefore = keptBefore(LiteTopics.QUEUE_ID, kind -> reason != Reason.DISK_FULL || kind != Kind.EXPIRED);
        for (int queueId : queueIds) {
            long stored = floor(queueId);
            long first = first(queueId);
            long offset = Math.max(first, start.applyAsLong(queueId));
            if (offset > stored) {
                starts.add(new QueueStart(queueId, offset));
                count(before, queueId, stored, need -> topic.compacted() ? stored : first);
            }
            if (reason != null) {
                count(
                        lost,
                        queueId,
                        first,
                        need -> need.isLite()
                                ? offset
                                : Math.max(offset, queueId == LiteTopics.QUEUE_ID ? keptBefore : 0));
            }
        }
        List<Lost> losses = new ArrayList<>();
        before.forEach((group, messages) -> losses.add(new Lost(group, Reason.BEFORE_UPGRADE, messages)));
        lost.forEach((group, messages) -> losses.add(new Lost(group, Objects.requireNonNull(reason), messages)));
        boolean passesKept = keptBefore > view.queues().start(name, LiteTopics.QUEUE_ID);
        return starts.isEmpty() && !passesKept
                ? null
                : new Trim(name, topic.id(), revision, starts, losses, passesKept ? keptBefore : 0);
    }

    /** Adds what each group loses with a range of offsets. */
    private void count(Map<String, Long> byGroup, int queueId, long from, ToLongFunction<Need> end) {
        for (Need need : needs) {
            long to = end.applyAsLong(need);
            long messages = from < to && need.kind().needsMessages() ? unfinished(need, queueId, from, to) : 0;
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

    /** Returns the first offset of a need. An ordinary group does not get kept messages. */
    private long from(Need need, int queueId) {
        KeptMessages kept = need.isLite() || !need.kind().needsMessages() ? null : view.kept(name, queueId);
        return Math.max(need.from().applyAsLong(queueId), kept == null ? 0 : kept.start());
    }

    private long unfinished(Need need, int queueId, long fromOffset, long to) {
        long from = Math.max(fromOffset, from(need, queueId));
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
                .filter(need -> !need.group().equals(LossBody.OTHERS))
                .map(need -> Map.entry(
                        need,
                        Arrays.stream(queueIds)
                                .mapToLong(queueId ->
                                        view.maxOffset(name, queueId) - Math.max(first(queueId), from(need, queueId)))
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
        long heldBytes = Math.min(heldBytes(any -> true), estimatedHeldBytes());
        return new TopicStorage(name, Math.max(heldBytes, bytes(queueId -> 0)), heldBytes, holders, refusal);
    }

    private long estimatedHeldBytes() {
        return needs.stream().noneMatch(Need::isLite) || sizeLimit() != null
                ? Long.MAX_VALUE
                : bytes(queueId -> unarchived(queueId, firstOf(queueId, need -> !need.isLite())))
                        + needs.stream()
                                .filter(Need::isLite)
                                .mapToLong(need -> bytes(need, LiteTopics.QUEUE_ID))
                                .sum();
    }

    private Holder holder(Need need, long nowMs) {
        long oldestMs = Arrays.stream(queueIds)
                .mapToObj(queueId -> entry(queueId, from(need, queueId)))
                .flatMap(List::stream)
                .mapToLong(QueueEntry::storeTimestampMs)
                .min()
                .orElse(nowMs);
        return new Holder(
                need.group(),
                need.kind(),
                Arrays.stream(queueIds)
                        .mapToLong(queueId -> bytes(need, queueId))
                        .sum(),
                Math.max(0, nowMs - oldestMs));
    }

    private long bytes(Need need, int queueId) {
        long from = unarchived(queueId, from(need, queueId));
        KeptMessages kept = view.kept(name, queueId);
        if (!need.isLite()) {
            return bytes(queueId, from, kept == null ? 0 : kept.start());
        }
        if (kept == null || from >= kept.keptBefore()) {
            return liteBytes(from, need.liteMessages());
        }
        long end = kept.keptBefore();
        KeptMessages.Size all = kept.size(0, end);
        long messages = Math.min(need.liteMessages(), all.messages());
        return share(all.bytes(), messages, all.messages()) + liteBytes(end, need.liteMessages() - messages);
    }

    /**
     * Estimates what some messages of lite topics hold from an offset on. If they are few, that is only their own size after the released part of
     * the log, because they will be kept one by one. A size limit does not wait for that.
     */
    private long liteBytes(long from, long messages) {
        int queueId = LiteTopics.QUEUE_ID;
        long released = offsetAt(view, name, queueId, view.retention().release().releasedBefore());
        long unreleased = Math.max(from, Math.min(released, firstOf(queueId, need -> !need.isLite())));
        long later = view.maxOffset(name, queueId) - Math.max(unreleased, view.firstInLog(name, queueId));
        long bytes = view.queues().bytesFrom(name, queueId, from);
        boolean areFew = messages <= Math.min(later / 2, KeepWalk.MAX_MESSAGES)
                && view.retention().isActive()
                && sizeLimit() == null;
        return areFew
                ? bytes - share(view.queues().bytesFrom(name, queueId, unreleased), later - messages, later)
                : bytes;
    }

    private static long share(long bytes, long part, long whole) {
        return Math.round((double) bytes * part / Math.max(1, whole));
    }

    private @Nullable TopicSizeLimit sizeLimit() {
        return TopicSizeLimit.of(topic.config().attributes());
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
