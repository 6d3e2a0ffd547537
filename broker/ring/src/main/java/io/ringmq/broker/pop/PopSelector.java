package io.ringmq.broker.pop;

import io.ringmq.broker.budget.ByteCost;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.filter.TagFilter;
import io.ringmq.broker.message.FencedRetries;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.offset.InitialOffsets;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.message.Priorities;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Selects the messages for a pop. Thread-safe. */
final class PopSelector {
    private static final Logger LOG = LoggerFactory.getLogger(PopSelector.class);

    /** One pop in this many checks redeliveries first, so that neither redeliveries nor new messages starve. */
    private static final int REDELIVERIES_FIRST_EVERY = 5;

    private static final int MAX_READ_ENTRIES = 256;

    /** The size of the rows, and of the messages for a filter, after which a scan ends. Those that the filter rejects count too. */
    private static final int MAX_READ_BYTES = 4 << 20;

    /**
     * The maximum distance in offsets between the first and the last message of a batch. A batch acknowledgement has
     * one bit per offset, and at most 49,152 bits.
     */
    private static final int MAX_SPAN = 1 << 15;

    /** The number of rotation counters. It is a prime, so that similar names rarely share a counter. */
    private static final int TURN_COUNTERS = 4_093;

    private final SharedState view;
    private final PopView pops;
    private final StoredMessages stored;

    private final PopLimits limits;
    private final PopClock times;

    /**
     * The rotation counters, indexed by the hash of group and topic. With a single counter, groups that pop alternately
     * would each start at the same queue every time.
     */
    private final AtomicIntegerArray turns = new AtomicIntegerArray(TURN_COUNTERS);

    /**
     * Creates the selector.
     *
     *
     */
    PopSelector(SharedState view, PopView pops, StoredMessages stored, PopLimits limits, PopClock times) {
        this.times = times;
        this.view = view;
        this.pops = pops;
        this.stored = stored;

        this.limits = limits;
    }

    PopLimits limits() {
        return limits;
    }

    /**
     * Returns the queues to scan. The order rotates from call to call; for priority pops it runs from the highest
     * priority down, followed by redeliveries.
     *
     * @param inOrder whether the pop is ordered. If so, retry queues are omitted, because their messages are out of order
     */
    List<GroupQueue> queues(String group, String topic, int queueId, boolean inOrder) {
        int counter = Math.floorMod((group + ' ' + topic).hashCode(), TURN_COUNTERS);
        int first = turns.getAndIncrement(counter) & Integer.MAX_VALUE;
        boolean byPriority = !inOrder && isByPriority(group, topic, first);
        List<GroupQueue> topicQueues = queueId >= 0
                ? List.of(new GroupQueue(group, topic, queueId))
                : all(group, topic, byPriority ? 0 : first);
        if (byPriority && queueId < 0) {
            Collections.reverse(topicQueues);
        }
        if (inOrder) {
            return topicQueues;
        }
        List<GroupQueue> redelivered = all(group, PopTopics.retry(group, topic), first);
        List<GroupQueue> queues = new ArrayList<>(topicQueues.size() + redelivered.size());
        boolean redeliveredFirst = !byPriority && first % REDELIVERIES_FIRST_EVERY == 0;
        queues.addAll(redeliveredFirst ? redelivered : topicQueues);
        queues.addAll(redeliveredFirst ? topicQueues : redelivered);
        return queues;
    }

    private boolean isByPriority(String group, String topic, int turn) {
        TopicConfig config = view.topic(topic);
        if (config == null || !config.prioritizes()) {
            return false;
        }
        GroupConfig consumer = view.group(group);
        // Scramble the counter. With a plain remainder, the other pops would always start at the same queues.
        return consumer == null
                || new SplittableRandom(turn).nextInt(Priorities.FULL_FACTOR) < consumer.priorityFactor();
    }

    private List<GroupQueue> all(String group, String topic, int first) {
        TopicConfig config = view.topic(topic);
        int count = config == null || !config.readable() ? 0 : config.readQueues();
        List<GroupQueue> queues = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            queues.add(new GroupQueue(group, topic, (int) ((first + (long) i) % count)));
        }
        return queues;
    }

    /**
     * Returns whether a queue has messages for the next pop.
     *
     * @param attemptId the attempt id of that pop; empty if it has none
     */
    boolean hasMore(GroupQueue queue, String attemptId) {
        return !isUnused(queue)
                && remaining(queue, from(queue, pops.nextPopOffset(queue))) > 0
                && pops.inFlight(queue) < limits.maxInFlight()
                && !isBlocked(queue, attemptId);
    }

    /** Returns whether a queue has never had a message. This is much cheaper than finding the group's offset in it. */
    boolean isUnused(GroupQueue queue) {
        return view.maxOffset(queue.topic(), queue.queueId()) == 0;
    }

    /**
     * Returns whether an ordered pop of another attempt blocks the queue. A batch with a holder also blocks its own
     * attempt, which {@link PopReplays} serves.
     */
    boolean isBlocked(GroupQueue queue, String attemptId) {
        OrderedBatch ordered = pops.orderedBatch(queue);
        return ordered != null
                && ordered.blocks(times.nowMs(queue, ordered), ordered.holder().isEmpty() ? attemptId : "");
    }

    /**
     * Returns how long to wait for messages: until the deadline, or until the first blocked queue becomes free.
     *
     * @param deadlineMs the deadline, by {@link PopClock#monotonicMs}
     */
    long holdMs(List<GroupQueue> queues, long deadlineMs) {
        long holdMs = Math.max(0, deadlineMs - times.monotonicMs());
        for (GroupQueue queue : queues) {
            OrderedBatch ordered = pops.orderedBatch(queue);
            long blockedMs = ordered == null ? 0 : ordered.blockedUntilMs() - times.nowMs(queue, ordered);
            holdMs = blockedMs > 0 ? Math.min(holdMs, blockedMs) : holdMs;
        }
        return holdMs;
    }

    /**
     * Returns the earliest allowed time of the next pop from a queue. It is later than the pop time of the ordered
     * batch in flight, unless the clock was set back.
     */
    long minPopTimeMs(GroupQueue queue) {
        OrderedBatch ordered = pops.orderedBatch(queue);
        if (ordered == null) {
            return Long.MIN_VALUE;
        }
        long wallMs = times.wallMs(queue, ordered);
        return OrderedBatch.isTooFarAhead(ordered.popTimeMs(), wallMs)
                ? wallMs
                : Math.max(ordered.popTimeMs() + 1, wallMs);
    }

    /** Returns the time from which a new invisible time counts for a message that was popped in order. */
    long nowInOrderMs(GroupQueue queue) {
        return Math.max(times.nextMs(), times.wallMs(queue, pops.orderedBatch(queue)));
    }

    /**
     * Returns the offset at which to start scanning.
     *
     * @param expected the next pop offset in the state; -1 if there is none, as for an expired group
     */
    private long from(GroupQueue queue, long expected) {
        return expected >= 0 ? expected : view.nextOffset(queue.group(), queue.topic(), queue.queueId());
    }

    private long remaining(GroupQueue queue, long nextOffset) {
        long max = view.maxOffset(queue.topic(), queue.queueId());
        return Math.max(0, max - view.firstReadable(queue.topic(), queue.queueId(), nextOffset));
    }

    /**
     * Limits the number of messages that a pop takes from a queue. The gRPC adapter makes dead letters of ordered
     * messages that have no retry left. That can fail, so later messages must not be in the same batch. Messages
     * that the adapter has withheld behind a refused dead letter are left out too, so that their attempts start over.
     */
    int limit(GroupQueue queue, PopRequest pop, int maxMessages) {
        OrderedBatch ordered = pop.inOrder() && pop.followsGroup() ? pops.orderedBatch(queue) : null;
        if (ordered == null) {
            return maxMessages;
        }
        GroupConfig group = view.group(pop.group());
        long from = view.firstReadable(queue.topic(), queue.queueId(), ordered.firstInFlight());
        int exhausted = ordered.countExhausted(
                from, pop.attempt(), group == null ? GroupConfig.DEFAULT_MAX_RETRIES : group.maxRetries());
        return IntStream.of(exhausted, ordered.countBeforeWithheld(from))
                .filter(count -> count > 0)
                .reduce(maxMessages, Math::min);
    }

    /**
     * Selects messages of one queue.
     *
     * @param maxMessages the maximum number of messages
     * @param maxBytes the maximum size of the messages, except that one is always selected
     */
    PopSelection select(GroupQueue queue, MessageFilter filter, int maxMessages, int maxBytes) {
        long expected = pops.nextPopOffset(queue);
        long from = view.firstReadable(queue.topic(), queue.queueId(), from(queue, expected));
        boolean redeliveries = PopTopics.isRetry(queue.group(), queue.topic());
        MessageFilter effective = redeliveries ? TagFilter.ALL : filter;
        Scan scan = new Scan(new FencedRetries(view, stored).narrow(effective, queue.group(), queue.topic()), from);
        scan.remainingMessages = Math.min(maxMessages, limits.maxInFlight() - pops.inFlight(queue));
        scan.remainingBytes = maxBytes;
        scan(queue, scan);
        long next = scan.nextOffset == from ? expected : scan.nextOffset;
        return new PopSelection(queue, expected, next, scan.entries, remaining(queue, scan.nextOffset), List.of());
    }

    /** Returns the records that set the group's initial offsets, if this is its first pop and it names no start. */
    List<ProposedRecord> start(PopRequest pop, Function<List<OffsetCommit>, ByteCost> cost) {
        return pop.fromOldest() ? List.of() : InitialOffsets.records(view, pop.group(), pop.topic(), cost);
    }

    /**
     * Scans a queue. Gaps are skipped here, on the leader: the record of a pop lists its offsets, so replicas apply it
     * without reading the queue.
     */
    private void scan(GroupQueue queue, Scan scan) {
        boolean compacted = view.isCompacted(queue.topic());
        long maxOffset = view.maxOffset(queue.topic(), queue.queueId());
        boolean archived = !compacted && scan.nextOffset < view.firstInLog(queue.topic(), queue.queueId());
        int readEntries = compacted || archived ? PopLimits.MAX_MESSAGES : MAX_READ_ENTRIES;
        while (!scan.hasEnded() && scan.scanned < limits.maxScanned()) {
            List<QueueEntry> page;
            try {
                // Without a filter, the first read fills the pop.
                int wanted = scan.scanned == 0 ? Math.min(readEntries, scan.remainingMessages) : readEntries;
                page = view.read(queue.topic(), queue.queueId(), scan.nextOffset, wanted);
            } catch (RefusedException e) {
                // A scan that has made progress ends before a block of the archive that is not at hand.
                if (scan.scanned == 0) {
                    throw e;
                }
                return;
            }
            if (page.isEmpty()) {
                scan.nextOffset = compacted ? Math.max(scan.nextOffset, maxOffset) : scan.nextOffset;
                return;
            }
            page.forEach(scan::add);
        }
    }

    private final class Scan {
        private final MessageFilter filter;
        private final List<QueueEntry> entries = new ArrayList<>();
        private long nextOffset;
        private int remainingMessages;
        private int remainingBytes;
        private int scanned;
        private long readBytes;

        Scan(MessageFilter filter, long from) {
            this.filter = filter;
            nextOffset = from;
        }

        /**
         * Returns whether a message matches the filter. A message that was deleted in the meantime counts as a match,
         * and is dealt with when it is read.
         */
        private boolean matches(QueueEntry entry) {
            if (!filter.mayMatch(entry.tagHash())) {
                return false;
            }
            if (!filter.readsMessages()) {
                return true;
            }
            try {
                return filter.matches(stored.read(List.of(entry)), 0);
            } catch (OffsetRemovedException e) {
                LOG.debug("message {} has just been deleted", entry.queueOffset(), e);
                return true;
            }
        }

        boolean isFull() {
            return remainingMessages <= 0;
        }

        boolean hasEnded() {
            return isFull() || readBytes >= MAX_READ_BYTES;
        }

        void add(QueueEntry entry) {
            if (hasEnded()) {
                return;
            }
            if (matches(entry)) {
                if (!entries.isEmpty() && !fits(entry)) {
                    remainingMessages = 0;
                    return;
                }
                entries.add(entry);
                remainingMessages--;
                remainingBytes -= entry.sizeBytes();
            }
            scanned++;
            readBytes += entry.isRow() || filter.readsMessages() ? entry.sizeBytes() : 0;
            nextOffset = entry.queueOffset() + 1;
        }

        private boolean fits(QueueEntry entry) {
            return entry.sizeBytes() <= remainingBytes
                    && entry.queueOffset() - entries.get(0).queueOffset() < MAX_SPAN;
        }
    }
}
