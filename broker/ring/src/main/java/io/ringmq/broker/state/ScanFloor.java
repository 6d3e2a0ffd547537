package io.ringmq.broker.state;

import java.util.function.BinaryOperator;

/**
 * A lower bound on the keys of a queue in the store, so that a scan does not have to pass all deleted keys that the
 * store has not yet compacted away. Thread-safe, but only one scan at a time may report what it finds.
 */
public final class ScanFloor<K> {
    private final K afterAll;
    private final BinaryOperator<K> min;
    private final Object scanLock = new Object();
    private K floor;
    private K lowestSet;

    public ScanFloor(K floor, K afterAll, BinaryOperator<K> min) {
        this.floor = floor;
        this.afterAll = afterAll;
        this.min = min;
        lowestSet = afterAll;
    }

    /** Returns the monitor on which concurrent scans take turns. Holding it does not delay {@link #lowerTo}. */
    public Object scanLock() {
        return scanLock;
    }

    /** Records that a key has just become readable. */
    public synchronized void lowerTo(K key) {
        lowestSet = min.apply(lowestSet, key);
    }

    /** Like {@link #start}, for callers that do not report what they find. */
    public synchronized K peek() {
        return min.apply(lowestSet, floor);
    }

    /** Returns the key from which to scan. Keys that are added during the scan count for the next scan. */
    public synchronized K start() {
        floor = peek();
        lowestSet = afterAll;
        return floor;
    }

    /** Records the first key found by a scan that began at {@link #start}. */
    public synchronized void found(K first) {
        floor = first;
    }
}
