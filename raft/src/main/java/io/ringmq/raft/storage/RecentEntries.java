package io.ringmq.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the most recently appended data entries, so that reading them again needs no disk access and no checksum.
 * JRaft drops an entry once it is applied, but slightly lagging followers still need it.
 *
 * <p>It holds at most {@value #MAX_ENTRIES} entries and {@value #MAX_BYTES} bytes of buffers, unless it is limited further. One thread at a time may
 * change it, and any thread may read.
 */
final class RecentEntries {
    private static final int MAX_ENTRIES = 64;
    private static final int MAX_BYTES = 8 << 20;

    private record CachedEntry(long index, long term, ByteBuffer body) {}

    private final AtomicReferenceArray<@Nullable CachedEntry> slots = new AtomicReferenceArray<>(MAX_ENTRIES);
    private final ArrayDeque<CachedEntry> oldestFirst = new ArrayDeque<>();
    private volatile long maxBytes = MAX_BYTES;
    private int cachedBytes;

    /** Lowers the limit on bytes. Call this before the first append. */
    void limitTo(long bytes) {
        maxBytes = Math.min(MAX_BYTES, bytes);
    }

    /** Adds the entries that have just been appended to the log. */
    void appended(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            ByteBuffer body = entry.getData();
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA && body != null) {
                put(new CachedEntry(entry.getId().getIndex(), entry.getId().getTerm(), body.duplicate()));
            }
        }
    }

    private void put(CachedEntry entry) {
        int bytes = entry.body().capacity();
        if (bytes > maxBytes) {
            // An event loop that finds one entry here also sends the following ones, and must not read the disk.
            clear();
            return;
        }
        while (oldestFirst.size() == MAX_ENTRIES || cachedBytes + bytes > maxBytes) {
            evictOldest();
        }
        oldestFirst.add(entry);
        cachedBytes += bytes;
        slots.set(slot(entry.index()), entry);
    }

    private void evictOldest() {
        CachedEntry oldest = oldestFirst.remove();
        cachedBytes -= oldest.body().capacity();
        slots.compareAndSet(slot(oldest.index()), oldest, null);
    }

    /** Empties the cache. Call this before the log is truncated or reset. */
    void clear() {
        while (!oldestFirst.isEmpty()) {
            evictOldest();
        }
    }

    boolean contains(long index) {
        CachedEntry cached = slots.get(slot(index));
        return cached != null && cached.index() == index;
    }

    /**
     * Returns the entry, or null if it is not cached. Each call creates a new object, since JRaft modifies what it
     * receives.
     */
    @Nullable
    LogEntry find(long index) {
        CachedEntry cached = slots.get(slot(index));
        if (cached == null || cached.index() != index) {
            return null;
        }
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, cached.term()));
        entry.setData(cached.body().duplicate());
        return entry;
    }

    private static int slot(long index) {
        return (int) (index % MAX_ENTRIES);
    }
}
