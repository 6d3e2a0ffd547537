package io.ringmq.store.state;

import io.ringmq.store.state.StateStore.Direction;
import io.ringmq.store.state.StateStore.Visitor;
import org.jspecify.annotations.Nullable;

/** The reads of a {@link StateStore}. */
public interface StateReader {
    /** Returns the value of a key, or null. */
    byte @Nullable [] get(Family family, byte[] key);

    /**
     * Returns the entry with the largest key {@code <= key} that shares its first {@code prefixBytes} with {@code key},
     * or null.
     */
    @Nullable
    StateEntry floor(Family family, byte[] key, int prefixBytes);

    /** Visits the entries of a range until the visitor returns false. */
    void scan(Family family, KeyRange range, Direction direction, Visitor visitor);

    /**
     * Visits the entry that {@link #floor} would return, if any, and then all larger keys that share the first {@code
     * prefixBytes} of {@code key}, in ascending order, until the visitor returns false.
     */
    void scanFromFloor(Family family, byte[] key, int prefixBytes, Visitor visitor);
}
