package io.ringmq.store.key;

import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateEntry;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The records of a {@link KeyIndex} that are grouped by hash. Each holds a {@link KeyRun}. Keys are first <em>coalesced</em> by the
 * first byte of their hashes, and later <em>merged</em> into fewer and larger records by the first 12 bits.
 *
 * <pre>
 *  key of a coalesced record                   key of a merged record
 *  offset  size  field                         offset  size  field
 *  0       4     GiB of the log                0       4     GiB of the log, plus 2^31
 *  4       1     first byte of the hashes      4       2     first 12 bits of the hashes
 *  5       8     offset of the first message   6       8     2^63 - 1, minus that offset
 * </pre>
 *
 * <p>The merged records of a bucket sort newest first, because RocksDB scans faster forwards than backwards.
 *
 * <p>One thread coalesces, one thread at a time merges or trims, and any thread may search.
 */
final class KeyRecords {
    private static final int GIB_SHIFT = 30;
    private static final int MERGED = Integer.MIN_VALUE;
    private static final int FIRST_BYTES = 1 << Byte.SIZE;
    private static final int BUCKET_BITS = 12;
    private static final int BUCKETS_PER_BYTE = 1 << (BUCKET_BITS - Byte.SIZE);

    /** The number of coalesced runs that are merged together, which gives records of about 32 keys. */
    private static final int MERGED_RUNS = 32;

    /** A step ends once it has read this much. That bounds its memory and the size of a merged record, even if all keys are equal. */
    static final int MAX_STEP_BYTES = 256 << 10;

    private final StateStore store;
    private final RecentRecords recent;

    /** The GiBs that may have records. */
    private final NavigableSet<Long> gibs = new ConcurrentSkipListSet<>();

    private final AtomicInteger unmergedRuns = new AtomicInteger(MERGED_RUNS);

    /** No coalesced record begins before this physical offset, so searches need not pass the deleted ones. */
    private volatile long mergedTo;

    /** The range of the current pass over all first bytes, which lies in one GiB, and its progress. */
    private long passFrom;

    private long passTo;
    private int nextFirstByte = FIRST_BYTES;
    private long nextBase;

    /** Loads the records that sort before a key. */
    KeyRecords(StateStore store, byte[] endKey) {
        this.store = store;
        for (StateEntry last = store.floor(Family.KEY_INDEX, endKey, 0); last != null; ) {
            int prefix = ByteBuffer.wrap(last.key()).getInt();
            gibs.add((long) (prefix & ~MERGED));
            last = store.floor(Family.KEY_INDEX, prefix(prefix), 0);
        }
        recent = new RecentRecords(store.floor(Family.KEY_INDEX, prefix(MERGED), 0) == null ? 0 : Long.MAX_VALUE);
    }

    void coalesce(StateBatch batch, KeyRun keys) {
        List<byte @Nullable []> records = new ArrayList<>(Collections.nCopies(FIRST_BYTES, null));
        keys.forEachPrefix(Byte.SIZE, part -> {
            long gib = part.base() >> GIB_SHIFT;
            gibs.add(gib);
            byte[] record = part.encode();
            records.set(part.prefix(Byte.SIZE), record);
            batch.put(Family.KEY_INDEX, coalescedKey(gib, part.prefix(Byte.SIZE), part.base()), record);
        });
        recent.add(keys, records);
        unmergedRuns.incrementAndGet();
    }

    /** Adds the matches of a query, newest first. A key that is being merged may be seen twice, but is never missed. */
    void find(KeyQuery query, KeyMatches found) {
        int first = KeyRun.prefix(query.hash(), Byte.SIZE);
        int bucket = KeyRun.prefix(query.hash(), BUCKET_BITS);
        long coalescedTo = recent.find(query, found);
        long coalescedFrom = mergedTo;
        for (long gib : gibs.headSet(query.beforeOffset() >> GIB_SHIFT, true).descendingSet()) {
            if (coalescedFrom < coalescedTo && gib >= coalescedFrom >> GIB_SHIFT) {
                KeyRange coalesced =
                        KeyRange.of(coalescedKey(gib, first, coalescedFrom), coalescedKey(gib, first, coalescedTo));
                find(coalesced, StateStore.Direction.DESCENDING, query, found);
            }
            find(merged(gib, bucket, 1), StateStore.Direction.ASCENDING, query, found);
        }
    }

    private void find(KeyRange records, StateStore.Direction newestFirst, KeyQuery query, KeyMatches found) {
        if (!found.isFull()) {
            store.scan(Family.KEY_INDEX, records, newestFirst, (key, value) -> {
                KeyRun.find(value, query, found);
                return !found.isFull();
            });
        }
    }

    /** Takes a step, and returns whether there was work. */
    boolean merge() {
        if (nextFirstByte == FIRST_BYTES && !beginPass()) {
            return false;
        }
        int firstByte = nextFirstByte;
        long base = nextBase;
        try (StateBatch batch = store.newBatch()) {
            for (int left = MAX_STEP_BYTES; left > 0 && firstByte < FIRST_BYTES; ) {
                List<StateEntry> records = coalesced(firstByte, base, left);
                merge(batch, records);
                left -= records.stream()
                        .mapToInt(record -> record.value().length)
                        .sum();
                base = left > 0 ? passFrom : baseOf(records.getLast()) + 1;
                firstByte += left > 0 ? 1 : 0;
            }
            batch.prune();
        }
        nextFirstByte = firstByte;
        nextBase = base;
        if (firstByte == FIRST_BYTES) {
            mergedTo = passTo;
        }
        return true;
    }

    private boolean beginPass() {
        if (gibs.higher(mergedTo >> GIB_SHIFT) == null && unmergedRuns.get() < MERGED_RUNS) {
            return false;
        }
        // A run is written at once, and later runs begin after it. So the store has every record before one that it
        // has.
        StateEntry last = store.floor(Family.KEY_INDEX, prefix(MERGED), 0);
        long writtenTo = last == null ? 0 : baseOf(last) + 1;
        long gib = Objects.requireNonNullElse(gibs.ceiling(mergedTo >> GIB_SHIFT), mergedTo >> GIB_SHIFT);
        passFrom = Math.max(mergedTo, gib << GIB_SHIFT);
        passTo = Math.min(writtenTo, (gib + 1) << GIB_SHIFT);
        if (passTo == writtenTo) {
            unmergedRuns.set(0);
        }
        nextBase = passFrom;
        nextFirstByte = passFrom < passTo ? 0 : FIRST_BYTES;
        return passFrom < passTo;
    }

    private static long baseOf(StateEntry coalesced) {
        return ByteBuffer.wrap(coalesced.key()).getLong(Integer.BYTES + 1);
    }

    /** Returns the next records of this pass with a first byte, until they have reached a size. */
    private List<StateEntry> coalesced(int firstByte, long fromBase, int bytes) {
        long gib = passFrom >> GIB_SHIFT;
        List<StateEntry> records = new ArrayList<>();
        AtomicInteger left = new AtomicInteger(bytes);
        store.scan(
                Family.KEY_INDEX,
                KeyRange.of(coalescedKey(gib, firstByte, fromBase), coalescedKey(gib, firstByte, passTo)),
                StateStore.Direction.ASCENDING,
                (key, value) -> records.add(new StateEntry(key, value)) && left.addAndGet(-value.length) > 0);
        return records;
    }

    private void merge(StateBatch batch, List<StateEntry> records) {
        long gib = passFrom >> GIB_SHIFT;
        KeyRun keys = new KeyRun();
        for (StateEntry record : records) {
            KeyRun run = KeyRun.decode(record.value(), Integer.MAX_VALUE);
            if (!keys.isNearInTime(run)) {
                putMerged(batch, gib, keys);
                keys.clear();
            }
            keys.addAll(run);
            batch.delete(Family.KEY_INDEX, record.key());
        }
        putMerged(batch, gib, keys);
    }

    private static void putMerged(StateBatch batch, long gib, KeyRun keys) {
        keys.forEachPrefix(
                BUCKET_BITS,
                part -> batch.put(
                        Family.KEY_INDEX, mergedKey(gib, part.prefix(BUCKET_BITS), part.base()), part.encode()));
    }

    /** See {@link KeyIndex#trim(long)}. */
    void trim(long physicalOffset) {
        recent.dropBefore(physicalOffset);
        long keptGib = firstBase(physicalOffset) >> GIB_SHIFT;
        if (gibs.lower(keptGib) == null) {
            return;
        }
        try (StateBatch batch = store.newBatch()) {
            batch.deleteRange(Family.KEY_INDEX, KeyRange.of(prefix(0), prefix((int) keptGib)));
            batch.deleteRange(Family.KEY_INDEX, KeyRange.of(prefix(MERGED), prefix(MERGED | (int) keptGib)));
            batch.prune();
        }
        gibs.headSet(keptGib).clear();
    }

    /** Returns the lowest offset at which a coalesced record that reaches a physical offset can begin. */
    private static long firstBase(long physicalOffset) {
        return Math.max(0, physicalOffset - 2 * KeyRun.MAX_SPAN_BYTES);
    }

    /** See {@link KeyIndex#trim(long, long, LongPredicate)}. */
    void trim(long fromOffset, long toOffset, LongPredicate isKept) {
        recent.dropBefore(toOffset);
        long firstBase = firstBase(fromOffset);
        for (long gib : gibs.tailSet(firstBase >> GIB_SHIFT, true)) {
            if (gib << GIB_SHIFT >= toOffset) {
                return;
            }
            for (int first = 0; first < FIRST_BYTES; first++) {
                int bucket = first * BUCKETS_PER_BYTE;
                KeyRange coalesced =
                        KeyRange.of(coalescedKey(gib, first, firstBase), coalescedKey(gib, first, toOffset));
                filter(coalesced, fromOffset, toOffset, isKept);
                filter(merged(gib, bucket, BUCKETS_PER_BYTE), fromOffset, toOffset, isKept);
            }
        }
    }

    private void filter(KeyRange records, long fromOffset, long toOffset, LongPredicate isKept) {
        List<StateEntry> changed = new ArrayList<>();
        store.scan(Family.KEY_INDEX, records, StateStore.Direction.ASCENDING, (key, value) -> {
            if (KeyRun.overlaps(value, fromOffset, toOffset)) {
                KeyRun run = KeyRun.decode(value, Integer.MAX_VALUE);
                KeyRun kept = run.filter(offset -> offset < fromOffset || offset >= toOffset || isKept.test(offset));
                if (kept.size() < run.size()) {
                    changed.add(new StateEntry(key, kept.size() == 0 ? new byte[0] : kept.encode()));
                }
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

    static byte[] prefix(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }

    private static byte[] coalescedKey(long gib, int firstByte, long base) {
        return ByteBuffer.allocate(Integer.BYTES + 1 + Long.BYTES)
                .putInt((int) gib)
                .put((byte) firstByte)
                .putLong(base)
                .array();
    }

    private static KeyRange merged(long gib, int firstBucket, int buckets) {
        return KeyRange.of(
                mergedKey(gib, firstBucket, Long.MAX_VALUE), mergedKey(gib, firstBucket + buckets, Long.MAX_VALUE));
    }

    private static byte[] mergedKey(long gib, int bucket, long base) {
        return ByteBuffer.allocate(Integer.BYTES + Short.BYTES + Long.BYTES)
                .putInt(MERGED | (int) gib)
                .putShort((short) bucket)
                .putLong(Long.MAX_VALUE - base)
                .array();
    }
}
