package io.ringmq.broker.traffic;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A map within a limit in bytes. When it is full, the quarter that has been idle for longest is dropped, so that the cost
 * of eviction is spread over many additions. Thread-safe; a lookup takes no lock.
 */
final class BoundedEntries<K, V extends BoundedEntries.Entry> {
    private final Map<K, V> entries = new ConcurrentHashMap<>();
    private final LongSupplier limit;
    private final AtomicLong bytes = new AtomicLong();

    /** The last use of the most recently used entry that has been dropped. */
    private volatile long droppedUseMs = Long.MIN_VALUE;

    /** A value that knows its size and its last use. */
    abstract static class Entry {
        private final int heapBytes;
        volatile long lastMs;

        /** The size includes the key and the map's node. */
        Entry(int heapBytes, long nowMs) {
            this.heapBytes = heapBytes;
            lastMs = nowMs;
        }
    }

    private record Aged<K>(K key, long lastMs) {}

    BoundedEntries(LongSupplier limit) {
        this.limit = limit;
    }

    @Nullable
    V get(K key) {
        return entries.get(key);
    }

    /** Adds an entry unless the key has one, and returns the entry of the key. */
    synchronized V add(K key, V entry) {
        V known = entries.get(key);
        if (known != null) {
            return known;
        }
        long maxBytes = limit.getAsLong();
        if (bytes.get() + sizeOf(entry) > maxBytes) {
            evict(maxBytes / 4 * 3);
        }
        bytes.addAndGet(sizeOf(entry));
        entries.put(key, entry);
        return entry;
    }

    private static int sizeOf(Entry entry) {
        return entry.heapBytes;
    }

    private void evict(long keptBytes) {
        List<Aged<K>> oldestFirst = new ArrayList<>();
        entries.forEach((key, entry) -> oldestFirst.add(new Aged<>(key, entry.lastMs)));
        oldestFirst.sort(Comparator.comparingLong(Aged::lastMs));
        for (int i = 0; i < oldestFirst.size() && bytes.get() > keptBytes; i++) {
            remove(oldestFirst.get(i).key);
            droppedUseMs = Math.max(droppedUseMs, oldestFirst.get(i).lastMs);
        }
    }

    private void remove(K key) {
        V gone = entries.remove(key);
        bytes.addAndGet(gone == null ? 0 : -sizeOf(gone));
    }

    synchronized void removeIf(Predicate<K> unwanted) {
        entries.keySet().stream().filter(unwanted).toList().forEach(this::remove);
    }

    /** Returns whether an entry has been dropped that was in use after a time. */
    boolean hasDroppedSince(long timeMs) {
        return droppedUseMs > timeMs;
    }

    void forEach(BiConsumer<K, V> visitor) {
        entries.forEach(visitor);
    }

    long bytes() {
        return bytes.get();
    }
}
