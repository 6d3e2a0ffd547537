package io.ringmq.broker.state;

import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.queue.Boundary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of which dead letters in one queue are handled, meaning resent or dismissed. The marks are stored as
 * offsets of reserved groups in that queue, so they are deleted with the topic and are changed by {@link
 * OffsetCondition}s.
 *
 * <pre>
 *  group                    offset
 *  CID_RMQ_SYS_HANDLED      the floor: all earlier messages are handled
 *  CID_RMQ_SYS_HANDLED_n    slot n, for messages handled out of order: the number of a block of 32 offsets,
 *                           then one bit per offset
 * </pre>
 *
 * <p>Slots are allocated from 0 upwards, and become free once the floor has passed their block.
 */
public final class DeadLetterMarks {
    /** The maximum number of blocks above the floor that can have marks at the same time. */
    public static final int MAX_SLOTS = 256;

    static final String FLOOR_GROUP = GroupNames.SYSTEM_PREFIX + "HANDLED";
    private static final int BLOCK = Integer.SIZE;
    private static final List<String> SLOT_GROUPS = IntStream.range(0, MAX_SLOTS)
            .mapToObj(slot -> FLOOR_GROUP + "_" + slot)
            .toList();

    private final ProgressView view;
    private final String topic;
    private final int queueId;
    private final long storedFloor;
    private final long floor;
    private final List<Long> slots = new ArrayList<>();
    private final NavigableMap<Long, Integer> bitsByBlock = new TreeMap<>();

    /**
     * Reads the marks of a queue.
     *
     * @param topic a dead-letter topic
     */
    public DeadLetterMarks(ProgressView view, String topic, int queueId) {
        this.view = view;
        this.topic = topic;
        this.queueId = queueId;
        for (String group : SLOT_GROUPS) {
            long slot = view.committedOffset(group, topic, queueId);
            if (slot < 0) {
                break;
            }
            slots.add(slot);
            bitsByBlock.merge(slot >>> BLOCK, (int) slot, (some, more) -> some | more);
        }
        // Read the floor last, so that it covers the former block of any slot that was reused.
        storedFloor = view.committedOffset(FLOOR_GROUP, topic, queueId);
        floor = Math.max(storedFloor, view.minOffset(topic, queueId));
    }

    /** Returns the marks of each queue that has had dead letters of a group. */
    public static List<DeadLetterMarks> of(ProgressView view, String group) {
        String topic = TopicNames.deadLetter(group);
        return Arrays.stream(view.usedQueues(topic))
                .mapToObj(queueId -> new DeadLetterMarks(view, topic, queueId))
                .toList();
    }

    /** Returns the number of a group's open dead letters that were stored up to a time. */
    public static long open(ProgressView view, String group, long untilMs) {
        return of(view, group).stream()
                .mapToLong(queue -> queue.openBelow(queue.end(untilMs)))
                .sum();
    }

    /** Returns whether the offsets of a group are such marks rather than consumer progress. */
    static boolean isMarkGroup(String group) {
        return group.startsWith(FLOOR_GROUP);
    }

    public int queueId() {
        return queueId;
    }

    public boolean isHandled(long offset) {
        return offset < floor || (bitsByBlock.getOrDefault(offset / BLOCK, 0) & bit(offset)) != 0;
    }

    /** Returns the first unhandled offset from the given one on. It may be past the end of the queue. */
    public long nextOpen(long from) {
        long offset = Math.max(from, floor);
        while (isHandled(offset)) {
            offset++;
        }
        return offset;
    }

    /** Returns the offsets that were handled out of order, in ascending order. */
    public LongStream handledOutOfOrder() {
        long firstOpen = nextOpen(0);
        return bitsByBlock.tailMap(firstOpen / BLOCK).keySet().stream()
                .flatMapToLong(block -> LongStream.range(block * BLOCK, (block + 1) * BLOCK))
                .filter(offset -> offset > firstOpen && isHandled(offset));
    }

    /** Returns the offset after the last dead letter that was stored up to a time. */
    public long end(long untilMs) {
        return untilMs == Long.MAX_VALUE
                ? view.maxOffset(topic, queueId)
                : view.offsetByTimestamp(topic, queueId, untilMs + 1, Boundary.LOWER);
    }

    public long openBelow(long end) {
        long open = Math.max(0, end - floor);
        for (Map.Entry<Long, Integer> block : bitsByBlock.entrySet()) {
            long first = block.getKey() * BLOCK;
            open -= Long.bitCount(block.getValue() & lowBits(end - first) & ~lowBits(floor - first));
        }
        return open;
    }

    /** Returns the condition that marks all messages before an offset, unless the floor has moved in the meantime. */
    public OffsetCondition raisingFloor(long offset, int guardedRecords) {
        return new OffsetCondition(FLOOR_GROUP, topic, queueId, storedFloor, offset, guardedRecords);
    }

    /**
     * Returns the conditions that mark one open message. The last condition decides the result; an earlier one only
     * raises the floor.
     *
     * @return null if the message is out of order and no slot is free
     */
    public @Nullable List<OffsetCondition> markConditions(long offset) {
        long firstOpen = nextOpen(0);
        if (offset == firstOpen) {
            return List.of(raisingFloor(nextOpen(offset + 1), 0));
        }
        long block = offset / BLOCK;
        int slot = slotFor(block);
        if (slot == MAX_SLOTS) {
            return null;
        }
        long before = slot < slots.size() ? slots.get(slot) : -1;
        long after = (before >>> BLOCK == block ? before : block << BLOCK) | Integer.toUnsignedLong(bit(offset));
        OffsetCondition mark = new OffsetCondition(SLOT_GROUPS.get(slot), topic, queueId, before, after, 0);
        return firstOpen > Math.max(0, storedFloor) ? List.of(raisingFloor(firstOpen, 0), mark) : List.of(mark);
    }

    /** Returns the slot that holds the block, or else the first free slot. */
    private int slotFor(long block) {
        int free = slots.size();
        for (int slot = slots.size() - 1; slot >= 0; slot--) {
            long held = slots.get(slot) >>> BLOCK;
            if (held == block) {
                return slot;
            }
            free = held < floor / BLOCK ? slot : free;
        }
        return free;
    }

    private static int bit(long offset) {
        return 1 << (offset % BLOCK);
    }

    private static long lowBits(long count) {
        return (1L << Math.max(0, Math.min(BLOCK, count))) - 1;
    }
}
