package io.ringmq.store.key;

import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Finds messages by the hashes of their keys. One put per key would cost more than everything else that is written for
 * a small message, so keys are coalesced. First, each log entry's keys are written as one record to a reusable slot, or
 * as several if there are many. Once there are enough keys, they are rewritten as {@link KeyRecords}, which are grouped by hash.
 *
 * <p>A slot holds a {@link KeyRun}. Its key is 0xffffffff and its number, in four bytes each. Slots whose keys have been coalesced remain until they
 * are reused. Their messages lie before those of the first slot.
 *
 * <p>The stored records depend on when a replica began to coalesce, so replicas that return the same results may differ
 * here.
 *
 * <p>One thread adds keys. Any thread may search, and may see messages whose run has not been written yet.
 */
public final class KeyIndex {
    /** The number of keys in slots at which they are coalesced. That is about 16 per first byte, and so 16 per put. */
    static final int COALESCE_THRESHOLD_KEYS = 4_096;

    /**
     * The number of keys in one entry beyond which only the first key of each further message is indexed. It is more
     * than 512 KiB of messages can have. Keys are buffered until the end of the entry, at 13 bytes each.
     */
    static final int MAX_ENTRY_KEYS = 300_000;

    /**
     * The equivalent of {@link #MAX_ENTRY_KEYS} for loading a slot. Release 0.1.0 put all keys of an entry into one
     * slot.
     */
    private static final int MAX_SLOT_KEYS = 65_536;

    private static final int SLOT_PREFIX = -1;

    private final StateStore store;
    private final KeyRecords records;
    private final int coalesceThreshold;
    /** The most recent keys of the entry that is being added. */
    private final KeyRun entryRun = new KeyRun();

    /** The earlier keys of that entry, encoded, with one slot's worth per element. */
    private final Deque<byte[]> fullSlots = new ArrayDeque<>();

    private int entryKeys;

    /** The keys in slots. This field and the next are guarded by this object's monitor. */
    private KeyRun recent = new KeyRun();

    private int slots;

    private KeyIndex(StateStore store, int coalesceThreshold) {
        this.store = store;
        records = new KeyRecords(store, KeyRecords.prefix(SLOT_PREFIX));
        this.coalesceThreshold = coalesceThreshold;
    }

    /** Loads the index from a store. */
    public static KeyIndex load(StateStore store) {
        return load(store, COALESCE_THRESHOLD_KEYS);
    }

    static KeyIndex load(StateStore store, int coalesceThreshold) {
        KeyIndex index = new KeyIndex(store, coalesceThreshold);
        index.loadSlots();
        return index;
    }

    private synchronized void loadSlots() {
        byte[] prefix = KeyRecords.prefix(SLOT_PREFIX);
        store.scan(Family.KEY_INDEX, KeyRange.from(prefix), StateStore.Direction.ASCENDING, (key, value) -> {
            KeyRun slot = KeyRun.decode(value, MAX_SLOT_KEYS);
            if (recent.size() > 0 && slot.base() <= recent.last()) {
                return false;
            }
            recent.addAll(slot);
            slots++;
            return true;
        });
    }

    /**
     * Adds a key of a message in the current entry. Messages, and the keys of each message, must be added in order.
     *
     * @param hash a {@link KeyHash}
     */
    public void add(long hash, long physicalOffset, long storeTimestampMs) {
        boolean firstOfMessage = entryRun.size() == 0 || entryRun.last() != physicalOffset;
        if (firstOfMessage && entryRun.size() >= coalesceThreshold) {
            fullSlots.add(entryRun.encode());
            entryRun.clear();
        }
        if (firstOfMessage || entryKeys < MAX_ENTRY_KEYS) {
            entryRun.add(hash, physicalOffset, storeTimestampMs);
            entryKeys++;
        }
    }

    /** Writes the keys of an entry. */
    public void endOfEntry(StateBatch batch) {
        if (entryRun.size() == 0) {
            return;
        }
        while (!fullSlots.isEmpty()) {
            write(batch, KeyRun.decode(fullSlots.remove(), Integer.MAX_VALUE));
        }
        write(batch, entryRun);
        entryRun.clear();
        entryKeys = 0;
    }

    private synchronized void write(StateBatch batch, KeyRun slot) {
        if (recent.size() >= coalesceThreshold || !recent.canExtendTo(slot)) {
            records.coalesce(batch, recent);
            recent = new KeyRun();
            slots = 0;
        }
        batch.put(Family.KEY_INDEX, slotKey(slots++), slot.encode());
        recent.addAll(slot);
    }

    /** Returns the positions that match a query, newest first. */
    public List<KeyPosition> find(KeyQuery query) {
        KeyMatches found = new KeyMatches(query.max());
        synchronized (this) {
            recent.find(query, found);
        }
        records.find(query, found);
        return found.positions();
    }

    /**
     * Takes a short step in merging the records, which makes searches faster, and returns whether there was work. Release 0.4.0 cannot
     * read merged records. The thread that trims may call this concurrently with the thread that adds keys.
     */
    public boolean merge() {
        return records.merge();
    }

    /**
     * Deletes the records that refer only to messages below a physical offset, where the log now begins. Records are
     * deleted a full GiB at a time. This may run concurrently with the thread that adds keys.
     */
    public void trim(long physicalOffset) {
        records.trim(physicalOffset);
    }

    /**
     * Deletes the coalesced keys of the messages in a range of physical offsets, except of those that are kept. One thread may call this
     * concurrently with the thread that adds keys.
     */
    public void trim(long fromOffset, long toOffset, LongPredicate isKept) {
        records.trim(fromOffset, toOffset, isKept);
    }

    private static byte[] slotKey(int slot) {
        return ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(SLOT_PREFIX)
                .putInt(slot)
                .array();
    }
}
