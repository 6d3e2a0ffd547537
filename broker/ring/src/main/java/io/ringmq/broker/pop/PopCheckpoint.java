package io.ringmq.broker.pop;

import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.RingTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages that were popped together, and which of them are resolved. The stored form is:
 *
 * <pre>
 *  version 1, invisible time (ms) 8, resolved 8 (bit i: message i), count 4, { offset - start offset 4 } * count
 *  version 2, holder text, then the same; only if there is a holder
 *  then the start 8, only if it differs from the pop time
 * </pre>
 *
 * @param startMs the pop time in ring time, from which the invisible time counts
 * @param resolved a bit set in which bit i is set once message i was acknowledged, revived or given another invisible
 *     time
 * @param offsets the queue offsets of the messages, in ascending order
 * @param holder the client id of the consumer that holds the messages; empty if there is none
 */
record PopCheckpoint(PopBatch batch, long startMs, long invisibleMs, long resolved, List<Long> offsets, String holder) {

    /** The maximum number of messages, since each needs one bit of {@code resolved}. */
    static final int MAX_MESSAGES = Long.SIZE;

    PopCheckpoint {
        offsets = List.copyOf(offsets);
    }

    /** Returns the checkpoint of messages that have just been popped. */
    static PopCheckpoint of(PopBatch batch, RingTime time, long invisibleMs, List<Long> offsets) {
        return new PopCheckpoint(batch, time.ofRecord(batch.popTimeMs()), invisibleMs, 0, offsets, "");
    }

    /** Returns the time at which the messages are due for redelivery. */
    long dueMs() {
        return dueMs(startMs, invisibleMs);
    }

    /** Returns the end of an invisible time, saturating on overflow. */
    static long dueMs(long popTimeMs, long invisibleMs) {
        long due = popTimeMs + invisibleMs;
        return due < popTimeMs ? Long.MAX_VALUE : due;
    }

    boolean isDone() {
        return inFlightCount() == 0;
    }

    /** Returns the number of messages in flight. */
    int inFlightCount() {
        return offsets.size() - Long.bitCount(resolved);
    }

    /** Returns a bit mask of the given messages that are in flight. */
    long inFlightBits(List<Long> candidates) {
        long bits = 0;
        for (Long offset : candidates) {
            int index = offsets.indexOf(offset);
            bits |= index < 0 ? 0 : 1L << index;
        }
        return bits & ~resolved;
    }

    /**
     * Returns a copy that refers to the given, equal queue object, so that the batches of a queue share one copy of its
     * names.
     */
    PopCheckpoint withSharedQueue(GroupQueue queue) {
        return new PopCheckpoint(
                new PopBatch(queue, batch.startOffset(), batch.popTimeMs()),
                startMs,
                invisibleMs,
                resolved,
                offsets,
                holder);
    }

    PopCheckpoint resolving(long bits) {
        return new PopCheckpoint(batch, startMs, invisibleMs, resolved | bits, offsets, holder);
    }

    /** Returns the renewed checkpoint, or null if the invisible time is not the expected one. */
    @Nullable
    PopCheckpoint withRenewal(PopCommand.Renew renew) {
        return invisibleMs == renew.expectedMs()
                ? new PopCheckpoint(batch, startMs, renew.invisibleMs(), resolved, offsets, renew.holder())
                : null;
    }

    /** Returns the offsets of the messages in flight. */
    List<Long> unresolved() {
        List<Long> unresolved = new ArrayList<>();
        for (int i = 0; i < offsets.size(); i++) {
            if (((resolved >>> i) & 1) == 0) {
                unresolved.add(offsets.get(i));
            }
        }
        return unresolved;
    }

    /** Returns the lowest offset in flight, which must exist. */
    long firstUnresolved() {
        return offsets.get(Long.numberOfTrailingZeros(~resolved));
    }

    byte[] encode() {
        PayloadWriter out = BatchHolders.writeHeader(new PayloadWriter(), holder)
                .putLong(invisibleMs)
                .putLong(resolved);
        PopBatch.writeOffsets(out, batch.startOffset(), offsets);
        return (startMs == batch.popTimeMs() ? out : out.putLong(startMs)).toBytes();
    }

    static PopCheckpoint decode(PopBatch batch, byte[] value) {
        return PayloadReader.readAll("a checkpoint of popped messages", ByteBuffer.wrap(value), in -> {
            String holder = BatchHolders.readHeader(in);
            long invisibleMs = in.getLong();
            long resolved = in.getLong();
            List<Long> offsets = PopBatch.readOffsets(in, batch.startOffset());
            long startMs = in.hasMore() ? in.getLong() : batch.popTimeMs();
            return new PopCheckpoint(batch, startMs, invisibleMs, resolved, offsets, holder);
        });
    }
}
