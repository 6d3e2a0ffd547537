package io.ringmq.broker.archive;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.budget.ByteCost;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ArchiveCommand;
import io.ringmq.broker.state.ArchiveState;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.SharedState;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.FramePosition;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Archives the log in rounds. A round is due when a segment is full, because retention deletes only such segments. It
 * uploads the packs of one topic after another, and then lets the replicas delete the log that it has covered. Each
 * queue continues at the end of its archive, so a round can be abandoned and repeated at any point.
 */
final class ArchiveRounds implements Duty {
    /** The disk space that a block takes in the index, including its part of a pack's entry. */
    static final int INDEX_BYTES_PER_BLOCK = 64;

    private static final int READ_ENTRIES = 512;

    private final long term;
    private final RingServices ring;
    private final SharedState view;
    private final RetentionPolicy policy;
    private final PackStore packs;
    private final Limits limits;

    /** The topics that the current round has not finished. */
    private final Deque<RetainedTopic> topics = new ArrayDeque<>();

    /** The queues of the first of them that it has not finished. */
    private final Deque<Integer> queues = new ArrayDeque<>();

    private @Nullable Goal goal;
    private boolean finished = true;

    /** The limits on the size of a pack and of the index. */
    record Limits(LongSupplier packBytes, Budget index) {}

    /** What a round covers: the log before an offset, for the retentions of a revision and that of the log. */
    private record Goal(long revision, long logRetentionMs, long endOffset) {}

    ArchiveRounds(long term, RingServices ring, RetentionPolicy policy, PackStore packs, Limits limits) {
        this.term = term;
        this.ring = ring;
        this.view = ring.view();
        this.policy = policy;
        this.packs = packs;
        this.limits = limits;
    }

    /** Returns the end of the full segments whose messages are all in their queues. */
    static long endOfFullSegments(CommitLog log, ArchiveState state) {
        FramePosition applied = log.position(state.publishedIndex());
        long end = applied == null ? log.startOffset() : applied.endOffset();
        return end - end % log.segmentBytes();
    }

    private Goal currentGoal() {
        return new Goal(
                view.archive().revision(),
                policy.logRetentionMs(),
                endOfFullSegments(ring.group().log(), view.archive()));
    }

    @Override
    public boolean isDue(long nowMs) {
        return !finished || !currentGoal().equals(goal);
    }

    @Override
    public @Nullable ProposedRecord step(long nowMs) throws IOException {
        Goal current = goal;
        if (finished || current == null) {
            return begin();
        }
        RetainedTopic topic = topics.peekFirst();
        if (topic == null) {
            finished = true;
            return hold(current, current.endOffset);
        }
        ProposedRecord record = upload(topic, current.endOffset);
        if (queues.isEmpty()) {
            topics.removeFirst();
        }
        return record;
    }

    /** Begins a round, and holds the log from its first message. */
    private @Nullable ProposedRecord begin() {
        Goal next = currentGoal();
        goal = next;
        policy.outlastingLog().filter(policy::isArchived).forEach(topics::add);
        finished = topics.isEmpty();
        long first = finished ? ArchiveState.NO_HOLD : next.endOffset;
        for (RetainedTopic topic : topics) {
            for (int queueId : view.usedQueues(topic.name())) {
                for (QueueEntry entry : pending(topic, queueId, topic.archivedEnd(queueId), 1)) {
                    first = Math.min(
                            first,
                            entry.physicalOffset()
                                    - entry.physicalOffset()
                                            % ring.group().log().segmentBytes());
                }
            }
        }
        return hold(next, first);
    }

    private @Nullable ProposedRecord hold(Goal of, long offset) {
        ArchiveState state = view.archive();
        return offset == state.holdOffset() && of.logRetentionMs == state.holdLogRetentionMs()
                ? null
                : new ArchiveCommand.HoldLog(term, of.revision, of.logRetentionMs, offset).toRecord();
    }

    /** Returns the first entries of a queue that are in the log, at or after an offset. */
    private List<QueueEntry> pending(RetainedTopic topic, int queueId, long offset, int maxEntries) {
        while (true) {
            long from = Math.max(offset, view.firstInLog(topic.name(), queueId));
            List<QueueEntry> entries = view.queues().readFromLog(topic.name(), queueId, from, maxEntries);
            if (!entries.isEmpty() || from >= view.firstInLog(topic.name(), queueId)) {
                return entries;
            }
        }
    }

    /** Uploads the next pack of a topic, and returns its record, or null if the topic has nothing to archive. */
    private @Nullable ProposedRecord upload(RetainedTopic topic, long endOffset) throws IOException {
        if (queues.isEmpty()) {
            Arrays.stream(view.usedQueues(topic.name())).forEach(queues::add);
        }
        PackBuilder pack = new PackBuilder(topic.extent().end(), limits.packBytes.getAsLong());
        while (!queues.isEmpty() && addQueue(pack, topic, queues.getFirst(), endOffset)) {
            queues.removeFirst();
        }
        if (pack.blocks().isEmpty()) {
            return null;
        }
        ByteCost cost = limits.index.cost(
                null, topic.name(), (long) INDEX_BYTES_PER_BLOCK * pack.blocks().size());
        String refusal = cost.refusal();
        if (refusal != null) {
            throw new IOException(refusal);
        }
        Pack uploaded = pack.toPack(topic.id(), ring.runtime().random().nextLong());
        packs.put(uploaded, pack);
        return cost.attachTo(new ArchiveCommand.AddPack(term, topic.name(), uploaded, pack.blocks()).toRecord());
    }

    /** Adds the messages of a queue before a physical offset, and returns false if the pack filled up first. */
    private boolean addQueue(PackBuilder pack, RetainedTopic topic, int queueId, long endOffset) {
        long spanMs = RetentionPolicy.precisionMs(policy.retentionMs(topic));
        long next = topic.archivedEnd(queueId);
        while (!pack.isFull()) {
            List<QueueEntry> block = nextBlock(topic, queueId, next, endOffset, spanMs);
            if (block.isEmpty()) {
                return true;
            }
            pack.add(queueId, block, ring.stored().read(block));
            next = block.get(block.size() - 1).queueOffset() + 1;
        }
        return false;
    }

    private List<QueueEntry> nextBlock(RetainedTopic topic, int queueId, long offset, long endOffset, long spanMs) {
        List<QueueEntry> block = new ArrayList<>();
        long bytes = 0;
        List<QueueEntry> entries = pending(topic, queueId, offset, 1);
        while (!entries.isEmpty()) {
            for (QueueEntry entry : entries) {
                bytes += entry.sizeBytes();
                if (entry.physicalOffset() >= endOffset
                        || (!block.isEmpty()
                                && (bytes > PackBuilder.BLOCK_BYTES
                                        || Math.abs(entry.storeTimestampMs()
                                                        - block.get(0).storeTimestampMs())
                                                > spanMs))) {
                    return block;
                }
                block.add(entry);
            }
            // Read about as many entries as still fit.
            int fitting = (int) Math.max(0, (PackBuilder.BLOCK_BYTES - bytes) * block.size() / bytes);
            entries = view.queues()
                    .readFromLog(
                            topic.name(),
                            queueId,
                            block.get(0).queueOffset() + block.size(),
                            Math.min(READ_ENTRIES, fitting + 1));
        }
        return block;
    }
}
