package io.ringmq.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.store.BytesRead;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.MemoryStateStore;
import io.ringmq.store.state.RocksOptions;
import io.ringmq.store.state.RocksStateStore;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class IndexPagesTest {

    private static final int TOPIC = 7;
    private static final int PAGE = IndexPages.ENTRIES;

    private StateStore store = new MemoryStateStore();
    private QueueIndex index = new QueueIndex(store);
    private long bytesBefore;

    private static QueueEntry entry(long offset) {
        return new QueueEntry(offset, offset * 1_000, 100 + (int) offset % 700, offset % 3 * -offset, offset / 5);
    }

    private static List<QueueEntry> entries(long from, long to) {
        return LongStream.range(from, to).mapToObj(IndexPagesTest::entry).toList();
    }

    private void append(int queueId, long from, long to) {
        List<IndexedMessage> messages = entries(from, to).stream()
                .map(at -> new IndexedMessage(at.physicalOffset(), at.sizeBytes(), at.tagHash(), at.storeTimestampMs()))
                .toList();
        try (StateBatch batch = store.newBatch()) {
            index.append(batch, TOPIC, queueId, from, bytesBefore, messages);
            store.write(batch, 1);
        }
    }

    private void appendSingly(long from, long to) {
        LongStream.range(from, to).forEach(offset -> append(0, offset, offset + 1));
    }

    private List<Long> pages() {
        List<Long> bases = new ArrayList<>();
        store.scan(
                Family.QUEUE_PAGES,
                KeyRange.all(),
                StateStore.Direction.ASCENDING,
                (key, _) -> bases.add(IndexKeys.offset(key)));
        return bases;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void readsAndSearchesAgreeWhicheverPagesExist(int seed) {
        Random random = new Random(seed);
        long end = 0;
        while (end < 30 * PAGE) {
            long next = end + 1 + random.nextInt(random.nextInt(100) == 0 ? 3 * PAGE : 4);
            append(0, end, next);
            end = next;
            index = random.nextInt(150) == 0 ? new QueueIndex(store) : index;

            long from = random.nextLong(end);
            int count = 1 + random.nextInt(3 * PAGE);
            assertEquals(entries(from, Math.min(end, from + count)), index.read(TOPIC, 0, from, count));
            assertEquals(entries(from, Math.min(end, from + count)), index.read(TOPIC, 0, from, count, end));
            long min = random.nextLong(from + 1);
            assertEquals(from, index.offsetAt(TOPIC, 0, min, end, from * 1_000));
            assertEquals(-1, index.offsetAt(TOPIC, 0, min, end, from * 1_000 + 1));
            assertEquals(
                    Math.max(min, from - from % 5),
                    index.searchByTimestamp(TOPIC, 0, min, end, from / 5, Boundary.LOWER));
        }
        assertTrue(pages().size() > 10 && pages().size() < 30, "some pages were interrupted: " + pages());
    }

    @Test
    void aPageCostsAFractionOfItsRecords() {
        appendSingly(0, 2 * PAGE - 1);
        long before = BytesRead.total();
        assertEquals(entries(0, PAGE), index.read(TOPIC, 0, 0, PAGE));
        long paged = BytesRead.total() - before;
        assertEquals(entries(PAGE, 2 * PAGE - 1), index.read(TOPIC, 0, PAGE, PAGE));
        long unpaged = BytesRead.total() - before - paged;
        assertTrue(paged * 20 < unpaged, paged + " bytes instead of " + unpaged);
    }

    @Test
    void pagesAreDeletedWithTheirRecords() {
        appendSingly(0, 4 * PAGE);
        assertEquals(PAGE + 10, index.trim((PAGE + 10) * 1_000L, QueueIndex.Kept.NOTHING));
        assertEquals(List.of(2L * PAGE, 3L * PAGE), pages());
        assertEquals(List.of(), index.read(TOPIC, 0, PAGE + 9, 1));
        assertEquals(entries(PAGE + 10, 4 * PAGE), index.read(TOPIC, 0, PAGE + 10, 4 * PAGE));

        try (StateBatch batch = store.newBatch()) {
            new QueueIndex(store).deleteTopic(batch, TOPIC);
            store.write(batch, 1);
        }
        assertEquals(List.of(), pages());
    }

    @Test
    void manyQueuesTakeBoundedMemoryAndTheBusyOneKeepsItsPages() {
        int queues = IndexPages.MAX_OPEN_BYTES / 100;
        for (int queueId = 1; queueId <= queues; queueId++) {
            append(queueId, 0, 1);
            append(0, queueId - 1, queueId);
        }
        assertEquals(queues / PAGE, pages().size());

        append(1, 1, PAGE);
        assertEquals(queues / PAGE, pages().size(), "the page of the longest idle queue was dropped");
        assertEquals(entries(0, PAGE), index.read(TOPIC, 1, 0, PAGE));
        append(queues, 1, PAGE);
        assertEquals(queues / PAGE + 1, pages().size());
    }

    @Test
    void theFormatOfTheLastReleaseLacksTheFamily(@TempDir Path directory) throws RocksDBException {
        try (RocksStateStore rocks = RocksStateStore.open(directory, RocksOptions.defaults(), () -> {});
                StateBatch batch = rocks.newBatch();
                Options options = new Options()) {
            store = rocks;
            index = new QueueIndex(store);
            bytesBefore = QueueIndex.UNCOUNTED;
            appendSingly(0, 2 * PAGE);
            assertEquals(PAGE, index.trim(PAGE * 1_000L, QueueIndex.Kept.NOTHING));
            index.deleteTopic(batch, TOPIC);
            store.write(batch, 1);
            assertTrue(RocksDB.listColumnFamilies(options, directory.toString()).stream()
                    .noneMatch(name -> new String(name, StandardCharsets.US_ASCII).equals(Family.QUEUE_PAGES.name())));
        }
    }
}
