package io.ringmq.broker.state;

import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a monotonically increasing number for each name, in a fixed amount of memory. Names are hashed into {@value
 * #SLOTS} shared slots, so a name's number may be higher than any value that it was raised to, but never lower. The
 * marks are kept in memory and written through to META:
 *
 * <pre>
 *  key             value
 *  prefix, slot 2  number 8
 * </pre>
 *
 * <p>The apply thread raises the marks, and any thread may read them.
 */
final class HighWaterMarks {

    private static final int SLOTS = 1 << 14;
    private static final int SPREAD = 0x9E3779B9;

    private final byte[] prefix;

    /** The marks, or null until the first one is raised. */
    private volatile @Nullable AtomicLongArray slots;

    HighWaterMarks(StateStore store, String prefix) {
        this.prefix = StateKeys.name(prefix);
        store.scan(Family.META, KeyRange.prefix(this.prefix), StateStore.Direction.ASCENDING, (key, value) -> {
            set(ByteBuffer.wrap(key).getShort(this.prefix.length), StateKeys.toLong(value));
            return true;
        });
    }

    /** Returns the mark of a name, or 0 if its slot was never raised. */
    long get(String name) {
        AtomicLongArray marks = slots;
        return marks == null ? 0 : marks.get(slot(name));
    }

    void raise(StateBatch batch, String name, long number) {
        if (number > get(name)) {
            put(batch, slot(name), number);
        }
    }

    /** Raises every mark that is at least a positive number, to the value of a function of that mark. */
    void raiseFrom(StateBatch batch, long number, LongUnaryOperator raised) {
        AtomicLongArray marks = slots;
        for (short slot = 0; marks != null && slot < SLOTS; slot++) {
            if (marks.get(slot) >= number) {
                put(batch, slot, raised.applyAsLong(marks.get(slot)));
            }
        }
    }

    private void put(StateBatch batch, short slot, long number) {
        set(slot, number);
        byte[] key = ByteBuffer.allocate(prefix.length + Short.BYTES)
                .put(prefix)
                .putShort(slot)
                .array();
        batch.put(Family.META, key, StateKeys.longBytes(number));
    }

    private void set(int slot, long number) {
        AtomicLongArray marks = Objects.requireNonNullElseGet(slots, () -> new AtomicLongArray(SLOTS));
        marks.set(slot, number);
        slots = marks;
    }

    private static short slot(String name) {
        return (short) ((name.hashCode() * SPREAD) >>> Integer.numberOfLeadingZeros(SLOTS - 1));
    }
}
