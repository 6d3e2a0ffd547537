package io.ringmq.broker.state;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the handled dead letters of one queue were resent or dismissed. Like the {@link DeadLetterMarks}, outcomes are
 * offsets of reserved groups. A slot has the number of a block of 16 offsets, then a bit for each resent one, then a bit for
 * each dismissed one. A block replaces the one that has the same slot, so the outcome of an old dead letter is forgotten.
 * Nothing but the display depends on outcomes.
 */
public record DeadLetterOutcomes(ProgressView view, String topic, int queueId) {
    private static final int SLOTS = 64;
    private static final int BLOCK = Short.SIZE;

    /** The number of consecutive dead letters whose outcomes fit. */
    public static final int CAPACITY = SLOTS * BLOCK;

    private static final List<String> SLOT_GROUPS = IntStream.range(0, SLOTS)
            .mapToObj(slot -> DeadLetterMarks.FLOOR_GROUP + "_AS_" + slot)
            .toList();

    /** Returns true if a dead letter was ever resent, false if it was only dismissed, and null if neither is known. */
    public @Nullable Boolean wasResent(long offset) {
        long slot = withBlockOf(offset, stored(groupOf(offset)));
        boolean resent = (slot & bit(offset, true)) != 0;
        return (resent || (slot & bit(offset, false)) != 0) ? Boolean.valueOf(resent) : null;
    }

    /** Returns the conditions that record an outcome, for offsets in ascending order. Each guards nothing. */
    public List<OffsetCondition> recording(LongStream offsets, boolean resent) {
        Map<String, OffsetCondition> bySlot = new TreeMap<>();
        offsets.forEachOrdered(offset -> {
            String group = groupOf(offset);
            OffsetCondition earlier = bySlot.get(group);
            long before = earlier == null ? stored(group) : earlier.expectedOffset();
            long after = withBlockOf(offset, earlier == null ? before : earlier.nextOffset()) | bit(offset, resent);
            bySlot.put(group, new OffsetCondition(group, topic, queueId, before, after, 0));
        });
        return List.copyOf(bySlot.values());
    }

    private long stored(String group) {
        return view.committedOffset(group, topic, queueId);
    }

    private static String groupOf(long offset) {
        return SLOT_GROUPS.get((int) (offset / BLOCK % SLOTS));
    }

    /** Returns the slot if it has the block of an offset, and otherwise one with that block and no bits. */
    private static long withBlockOf(long offset, long slot) {
        long block = offset / BLOCK;
        return slot >>> Integer.SIZE == block ? slot : block << Integer.SIZE;
    }

    private static long bit(long offset, boolean resent) {
        return 1L << (offset % BLOCK + (resent ? BLOCK : 0));
    }
}
