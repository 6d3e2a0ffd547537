package io.ringmq.store.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.store.BytesRead;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.MemoryStateStore;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import io.ringmq.store.state.StateStoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyIndexTest {
    private static final int COALESCE_THRESHOLD = 64;
    private static final int KEYS = 20;
    private static final long GIB = 1L << 30;

    /** A key and the position at which it was added. */
    private record Put(int key, KeyPosition at) {}

    private final MemoryStateStore store = new MemoryStateStore();
    private final List<Put> model = new ArrayList<>();
    private KeyIndex index = KeyIndex.load(store, COALESCE_THRESHOLD);
    private long appliedIndex;
    private long nextOffset;
    private long nowMs = 1_000;

    private static long hash(int key) {
        ByteBuffer bytes = ByteBuffer.wrap(("key-" + key).getBytes(StandardCharsets.UTF_8));
        return KeyHash.of(KeyHash.seed("t"), bytes, 0, bytes.limit());
    }

    /** Adds an entry whose messages have one key each. */
    private void entry(int... keys) {
        for (int key : keys) {
            KeyPosition at = new KeyPosition(nextOffset, nowMs);
            index.add(hash(key), at.physicalOffset(), at.storeTimestampMs());
            model.add(new Put(key, at));
            nextOffset += 100;
            nowMs++;
        }
        try (StateBatch batch = store.newBatch()) {
            index.endOfEntry(batch);
            store.write(batch, ++appliedIndex);
        }
    }

    private List<KeyPosition> find(int key, long fromMs, long toMs, long before, int max) {
        return index.find(new KeyQuery(hash(key), fromMs, toMs, before, max));
    }

    private List<KeyPosition> expected(int key, long fromMs, long toMs, long before, int max) {
        List<KeyPosition> all = new ArrayList<>(model.stream()
                .filter(put -> put.key() == key)
                .map(Put::at)
                .filter(at -> at.storeTimestampMs() >= fromMs && at.storeTimestampMs() <= toMs)
                .filter(at -> at.physicalOffset() < before)
                .toList());
        Collections.reverse(all);
        return all.subList(0, Math.min(max, all.size()));
    }

    private void check(Random random) {
        for (int key = 0; key < KEYS + 1; key++) {
            assertEquals(
                    expected(key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 10_000),
                    find(key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 10_000));
            long fromMs = random.nextLong(nowMs);
            long toMs = fromMs + random.nextLong(nowMs);
            long before = random.nextLong(nextOffset + 1);
            int max = 1 + random.nextInt(5);
            assertEquals(expected(key, fromMs, toMs, before, max), find(key, fromMs, toMs, before, max));
        }
    }

    @Test
    void keysAreFoundNewestFirstAcrossRestarts() {
        Random random = new Random(5);
        for (int round = 0; round < 400; round++) {
            int[] keys = random.ints(1 + random.nextInt(6), 0, KEYS).toArray();
            entry(keys);
            if (random.nextInt(20) == 0) {
                nextOffset += random.nextLong(GIB / 4);
            }
            for (int steps = random.nextInt(12); steps > 0; steps--) {
                var _ = index.merge();
            }
            if (random.nextInt(10) == 0) {
                check(random);
                index = KeyIndex.load(store, COALESCE_THRESHOLD);
                check(random);
            }
        }
        check(random);
    }

    @Test
    void allKeysOfAnEntryWithManyKeysAreFound() {
        Random random = new Random(6);
        entry(random.ints(40 * COALESCE_THRESHOLD, 0, KEYS).toArray());
        check(random);
        index = KeyIndex.load(store, COALESCE_THRESHOLD);
        check(random);
    }

    @Test
    void eachMessageKeepsItsFirstKeyBeyondTheEntryLimit() {
        int messages = 2 * KeyIndex.MAX_ENTRY_KEYS / 1_000;
        for (int message = 0; message < messages; message++) {
            index.add(hash(0), nextOffset, nowMs);
            long other = hash(1);
            for (int word = 1; word < 1_000; word++) {
                index.add(other, nextOffset, nowMs);
            }
            nextOffset += 100;
        }
        entry();
        assertEquals(
                messages, find(0, 0, Long.MAX_VALUE, Long.MAX_VALUE, 10_000).size());
        assertEquals(
                messages / 2, find(1, 0, Long.MAX_VALUE, Long.MAX_VALUE, 10_000).size());
    }

    @Test
    void keysThatArriveSlowlyAreCoalescedToo() {
        entry(1);
        nowMs += 40L * 24 * 3_600_000;
        entry(1);
        nextOffset += 3 * GIB;
        entry(1);
        assertEquals(3, find(1, 0, Long.MAX_VALUE, Long.MAX_VALUE, 9).size());
        assertEquals(
                List.of(model.get(1).at()), find(1, model.get(1).at().storeTimestampMs(), Long.MAX_VALUE, 3 * GIB, 9));
    }

    @Test
    void aKeyOfAMessageCountsOnce() {
        index.add(hash(1), 0, 1);
        index.add(hash(1), 0, 1);
        try (StateBatch batch = store.newBatch()) {
            index.endOfEntry(batch);
            store.write(batch, ++appliedIndex);
        }
        assertEquals(List.of(new KeyPosition(0, 1)), find(1, 0, 9, 9, 9));
    }

    private void mergeAll() {
        for (int steps = 0; index.merge(); steps++) {
            assertTrue(steps < 1_000);
        }
    }

    @Test
    void aSearchReadsAFewRecordsOfEachGib() {
        index = KeyIndex.load(store);
        for (int entry = 0; entry < 600; entry++) {
            entry(IntStream.range(entry * 1_000, entry * 1_000 + 1_000).toArray());
            nextOffset += GIB / 200;
        }
        long unmerged = bytesToFind(7);
        mergeAll();
        long merged = bytesToFind(7);
        assertTrue(merged * 10 < unmerged, merged + " bytes instead of " + unmerged);
        check(new Random(7));
    }

    @Test
    void theNewestRunsAreSearchedInMemory() {
        index = KeyIndex.load(store);
        int entries = RecentRecords.MAX_BYTES / 13 / 1_000;
        for (int entry = 0; entry < entries / 2; entry++) {
            entry(IntStream.range(entry * 1_000, entry * 1_000 + 1_000).toArray());
        }
        assertEquals(0, bytesToFind(7));
        for (int entry = entries / 2; entry < entries; entry++) {
            entry(IntStream.range(entry * 1_000, entry * 1_000 + 1_000).toArray());
        }
        assertTrue(bytesToFind(7) > 0, "the oldest runs have left the memory");
    }

    private long bytesToFind(int key) {
        long before = BytesRead.total();
        assertEquals(1, find(key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 32).size());
        return BytesRead.total() - before;
    }

    @Test
    void mergedKeysKeepTimesThatAreMonthsApart() {
        for (int month = 0; month < 12; month++) {
            entry(1, 2);
            nowMs += 30L * 24 * 3_600_000;
        }
        mergeAll();
        check(new Random(8));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysOfDeletedLogSegmentsAreTrimmed(boolean merged) {
        for (int i = 0; i < 6 * COALESCE_THRESHOLD; i++) {
            entry(i % KEYS);
            nextOffset += GIB / COALESCE_THRESHOLD;
        }
        if (merged) {
            mergeAll();
        }
        int before = records();
        index.trim(GIB);
        assertEquals(before, records(), "the first GiB may reach into the next");
        index.trim(4 * GIB);
        assertTrue(records() < before, before + " records before, " + records() + " afterwards");
        int kept = records();
        index.trim(0);
        assertEquals(kept, records());
        for (int key = 0; key < KEYS; key++) {
            List<KeyPosition> found = find(key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 10_000);
            List<KeyPosition> remaining = expected(key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 10_000).stream()
                    .filter(at -> at.physicalOffset() >= 4 * GIB)
                    .toList();
            assertTrue(found.containsAll(remaining));
            assertTrue(found.size()
                    < expected(key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 10_000).size());
        }
    }

    @Test
    void manyKeysShareOneWrite() {
        for (int i = 0; i < 4 * KeyIndex.COALESCE_THRESHOLD_KEYS; i++) {
            index = i == 0 ? KeyIndex.load(store) : index;
            index.add(KeyHash.of(i, ByteBuffer.wrap(new byte[] {1}), 0, 1), i, i);
            if (i % 32 == 31) {
                try (StateBatch batch = store.newBatch()) {
                    index.endOfEntry(batch);
                    store.write(batch, ++appliedIndex);
                }
            }
        }
        int slots = KeyIndex.COALESCE_THRESHOLD_KEYS / 32;
        assertEquals(
                slots + 3 * 256, records(), "one for each entry since the last gathering, one for each first byte");
    }

    private int records() {
        AtomicInteger count = new AtomicInteger();
        store.scan(Family.KEY_INDEX, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> {
            count.incrementAndGet();
            return true;
        });
        return count.get();
    }

    @Test
    void theBytesOfARecordNeverChange() {
        KeyRun run = new KeyRun();
        run.add(0x0123456789abcdefL, 300, 1000);
        run.add(-1, 556, 999);
        assertEquals(
                "01" + "000000000000012c" + "00000000000003e8" + "01" + "23456789" + "00000000" + "00000000" + "ff"
                        + "ffffffff" + "00000100" + "ffffffff",
                HexFormat.of().formatHex(run.encode()));
        assertThrows(StateStoreException.class, () -> KeyRun.decode(new byte[] {1, 2}, 1));
        assertThrows(StateStoreException.class, () -> KeyRun.decode(new byte[17], 1));
    }

    @Test
    void theHashNeverChanges() {
        ByteBuffer key = ByteBuffer.wrap("order-17".getBytes(StandardCharsets.UTF_8));
        assertEquals("ee2c07a8c11efc8c", Long.toHexString(KeyHash.of(KeyHash.seed("orders"), key, 0, 8)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trimmingARangeLeavesTheKeptKeysAndAllOthers(boolean merged) {
        nextOffset = GIB - 30_000;
        long from = nextOffset + 10_000;
        long to = GIB + 20_000;
        for (int i = 0; i < 1_000; i++) {
            entry(i % KEYS);
        }
        if (merged) {
            mergeAll();
        }
        index.trim(from, to, offset -> offset % 700 == from % 700);
        for (int key = 0; key < KEYS; key++) {
            int wanted = key;
            List<Long> expected = model.stream()
                    .filter(put -> put.key == wanted)
                    .map(put -> put.at.physicalOffset())
                    .filter(offset -> offset < from || offset >= to || offset % 700 == from % 700)
                    .toList();
            assertEquals(
                    expected,
                    find(key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 1_000).stream()
                            .map(KeyPosition::physicalOffset)
                            .sorted()
                            .toList());
        }
    }

    @Test
    void oneKeyOnAllMessagesIsMergedInSmallSteps() {
        index = KeyIndex.load(store);
        for (int entry = 0; entry < 100; entry++) {
            entry(new int[2_000]);
        }
        for (boolean more = true; more; ) {
            long before = BytesRead.total();
            more = index.merge();
            assertTrue(BytesRead.total() - before < 2 * KeyRecords.MAX_STEP_BYTES);
        }
        assertEquals(
                expected(0, 0, Long.MAX_VALUE, Long.MAX_VALUE, 200_000),
                find(0, 0, Long.MAX_VALUE, Long.MAX_VALUE, 200_000));
    }
}
