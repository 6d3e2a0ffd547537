package io.ringmq.simulation.cluster;

import io.ringmq.broker.budget.Capacity;

/** The heap and the disk from which a replica derives its budgets. Faults change them. */
public final class Resources {
    public static final long HEAP_BYTES = 1L << 30;
    public static final long DISK_BYTES = 100L << 30;

    long heapBytes = HEAP_BYTES;
    long diskBytes = DISK_BYTES;

    Capacity capacity() {
        return new Capacity(() -> heapBytes, () -> diskBytes);
    }
}
