package io.ringmq.store.key;

import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateEntry;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by the hashes of their keys. One put per key would cost more than everything else that is written for
 * a small message, so keys are coalesced. First, each log entry's keys are written as one record to a reusable slot, or
 * as several if there are many. Once there are enough keys, they are rewritten as one record per first hash byte. Both
 * kinds of record hold a {@link KeyRun}.
 *
 * <pre>
 *  key of coalesced keys                       key of an entry's keys
 *  offset  size  field                         offset  size  field
 *  0       4     GiB of the log                0       4     0xffffffff
 *  4       1     first byte of the hashes      4       4     number of the slot
 *  5       8     offset of the first message
 * </pre>
 *
 * <p>A lookup reads 1/256 of the keys of each GiB of the log. Slots whose keys have been coalesced remain until they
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

    private static final int GIB_SHIFT = 30;
    private static final int GIB_BYTES = Integer.BYTES;
    private static final int GROUP_BYTES = GIB_BYTES + 1;
    private static final int FIRST_BYTES = 1 << Byte.SIZE;
    private static final int SLOT_PREFIX = -1;

    private final StateStore store;
    private final int coalesceThreshold;
    /** The most recent keys of the entry that is being added. */
    private final KeyRun entryRun = new KeyRun();

    /** The earlier keys of that entry, encoded, with one slot's worth per element. */
    private final Deque<byte[]> fullSlots = new ArrayDeque<>();

    private int entryKeys;

    /** The keys in slots. This field and the next two are guarded by this object's monitor. */
    private KeyRun recent = new KeyRun();
    /** The most recently coalesced keys, which readers may not find in the store yet. */
    private KeyRun lastCoalesced = new KeyRun();

    private int slots;

    private KeyIndex(StateStore store, int coalesceThreshold) {
        this.store = store;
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
        byte[] prefix = ByteBuffer.allocate(GIB_BYTES).putInt(SLOT_PREFIX).array();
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
            recent.forEachFirstByte(run -> batch.put(Family.KEY_INDEX, groupKey(run), run.encode()));
            lastCoalesced = recent;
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
            lastCoalesced.find(query, found);
        }
        int first = KeyRun.firstByte(query.hash());
        long gib = Math.min(query.beforeOffset() >> GIB_SHIFT, Integer.MAX_VALUE);
        while (gib >= 0 && !found.isFull()) {
            StateEntry last = floor((int) gib, first);
            if (last == null) {
                break;
            }
            ByteBuffer key = ByteBuffer.wrap(last.key());
            if (key.getInt(0) < gib) {
                gib = key.getInt(0);
            } else {
                if (Byte.toUnsignedInt(key.get(GIB_BYTES)) == first) {
                    scan((int) gib, first, query, found);
                }
                gib--;
            }
        }
        return found.positions();
    }

    /** Returns the last coalesced record at or before the given GiB and first byte. */
    private @Nullable StateEntry floor(int gib, int firstByte) {
        return store.floor(Family.KEY_INDEX, groupKey(gib, firstByte, Long.MAX_VALUE), 0);
    }

    private void scan(int gib, int firstByte, KeyQuery query, KeyMatches found) {
        byte[] prefix = ByteBuffer.allocate(GROUP_BYTES)
                .putInt(gib)
                .put((byte) firstByte)
                .array();
        store.scan(Family.KEY_INDEX, KeyRange.prefix(prefix), StateStore.Direction.DESCENDING, (key, value) -> {
            KeyRun.find(value, query, found);
            return !found.isFull();
        });
    }

    /**
     * Deletes the records that refer only to messages below a physical offset, where the log now begins. Records are
     * deleted a full GiB at a time. This may run concurrently with the thread that adds keys.
     */
    public void trim(long physicalOffset) {
        // A record belongs to the GiB of its first message and may reach into the next.
        long keptGib = (physicalOffset - 2 * KeyRun.MAX_SPAN_BYTES) >> GIB_SHIFT;
        if (keptGib <= 0) {
            return;
        }
        byte[] from = new byte[GIB_BYTES];
        byte[] to = ByteBuffer.allocate(GIB_BYTES).putInt((int) keptGib).array();
        try (StateBatch batch = store.newBatch()) {
            batch.deleteRange(Family.KEY_INDEX, KeyRange.of(from, to));
            batch.prune();
        }
    }

    /**
     * Deletes the coalesced keys of the messages in a range of physical offsets, except of those that are kept. One thread may call this
     * concurrently with the thread that adds keys.
     */
    public void trim(long fromOffset, long toOffset, LongPredicate isKept) {
        long firstBase = Math.max(0, fromOffset - 2 * KeyRun.MAX_SPAN_BYTES);
        LongPredicate stays = offset -> offset < fromOffset || offset >= toOffset || isKept.test(offset);
        long gib = (toOffset - 1) >> GIB_SHIFT;
        while (gib >= firstBase >> GIB_SHIFT) {
            StateEntry last = floor((int) gib, FIRST_BYTES - 1);
            gib = last == null ? -1 : ByteBuffer.wrap(last.key()).getInt(0);
            for (int first = 0; gib >= firstBase >> GIB_SHIFT && first < FIRST_BYTES; first++) {
                filter(KeyRange.of(groupKey(gib, first, firstBase), groupKey(gib, first, toOffset)), stays);
            }
            gib--;
        }
    }

    private void filter(KeyRange records, LongPredicate stays) {
        List<StateEntry> changed = new ArrayList<>();
        store.scan(Family.KEY_INDEX, records, StateStore.Direction.ASCENDING, (key, value) -> {
            KeyRun run = KeyRun.decode(value, Integer.MAX_VALUE);
            KeyRun kept = run.filter(stays);
            if (kept.size() < run.size()) {
                changed.add(new StateEntry(key, kept.size() == 0 ? new byte[0] : kept.encode()));
            }
            return true;
        });
        if (changed.isEmpty()) {
            return;
        }
        try (StateBatch batch = store.newBatch()) {
            for (StateEntry record : changed) {
                if (record.value().length == 0) {
                    batch.delete(Family.KEY_INDEX, record.key());
                } else {
                    batch.put(Family.KEY_INDEX, record.key(), record.value());
                }
            }
            batch.prune();
        }
    }

    private static byte[] groupKey(KeyRun run) {
        return groupKey(run.base() >> GIB_SHIFT, run.firstByte(), run.base());
    }

    private static byte[] groupKey(long gib, int firstByte, long base) {
        return ByteBuffer.allocate(GROUP_BYTES + Long.BYTES)
                .putInt((int) gib)
                .put((byte) firstByte)
                .putLong(base)
                .array();
    }

    private static byte[] slotKey(int slot) {
        return ByteBuffer.allocate(GIB_BYTES + Integer.BYTES)
                .putInt(SLOT_PREFIX)
                .putInt(slot)
                .array();
    }
}
