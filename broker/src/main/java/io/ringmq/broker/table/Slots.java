package io.ringmq.broker.table;

import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The slots of all keys, as applied. Those written last are also kept in memory: the store does not show them before the end of the
 * run, and a lookup there costs a sixth of a put. Those of a deleted topic are left to age out, since its id is not used again. Only for
 * the applying thread.
 */
final class Slots {
    static final Slot NO_ROW = new Slot(0, -1, 0, true, 0);

    /** About 20,000 short keys. */
    static final long CACHE_BYTES = 4 << 20;

    /** What an entry takes on the heap beside the bytes of its key. */
    private static final int ENTRY_BYTES = 176;

    private final StateStore store;
    private final long maxBytes;

    /** By the key of the slot; the least recently used first. */
    private final Map<ByteBuffer, Slot> recent = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /** @param maxBytes of memory between runs; a run adds at most one slot for each of its records */
    Slots(StateStore store, long maxBytes) {
        this.store = store;
        this.maxBytes = maxBytes;
    }

    /** {@link #NO_ROW} if the key has none. */
    Slot get(int topicId, byte[] key) {
        byte[] slotKey = RowKeys.slot(topicId, key);
        Slot slot = recent.get(ByteBuffer.wrap(slotKey));
        if (slot != null) {
            return slot;
        }
        byte[] stored = store.get(Family.ROW_KEYS, slotKey);
        return stored == null ? NO_ROW : Slot.decode(stored);
    }

    void put(StateBatch batch, int topicId, byte[] key, Slot slot) {
        byte[] slotKey = RowKeys.slot(topicId, key);
        batch.put(Family.ROW_KEYS, slotKey, slot.encode());
        remember(slotKey, slot);
    }

    void delete(StateBatch batch, int topicId, byte[] key) {
        byte[] slotKey = RowKeys.slot(topicId, key);
        batch.delete(Family.ROW_KEYS, slotKey);
        remember(slotKey, NO_ROW);
    }

    private void remember(byte[] slotKey, Slot slot) {
        if (recent.put(ByteBuffer.wrap(slotKey), slot) == null) {
            bytes += ENTRY_BYTES + slotKey.length;
        }
    }

    /** The store has all changes, so memory may forget any. */
    void published() {
        if (bytes <= maxBytes) {
            return;
        }
        Iterator<ByteBuffer> oldest = recent.keySet().iterator();
        while (bytes > maxBytes) {
            bytes -= ENTRY_BYTES + oldest.next().remaining();
            oldest.remove();
        }
    }
}
