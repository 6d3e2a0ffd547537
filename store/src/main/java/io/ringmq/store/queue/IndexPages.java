package io.ringmq.store.queue;

import io.ringmq.store.CacheSize;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the entries of the queue index in pages of {@value #ENTRIES}, which begin at the multiples of that number. Single sends leave
 * an index record for every few messages, and a reader pays for each record. A page costs it one lookup.
 *
 * <p>A page has the key and the value of an index record. It is collected in memory and written when it is full. A page that a restart
 * or the limit on memory interrupts is never written, so replicas have different pages, and readers fall back on the records.
 *
 * <p>One thread appends and deletes topics. Any thread may read and trim.
 */
final class IndexPages {

    static final int ENTRIES = 128;

    /** The heap for unfinished pages. Beyond it, the page whose queue has been idle longest is dropped. */
    static final int MAX_OPEN_BYTES = CacheSize.BYTES;

    /** The heap of an unfinished page apart from its buffer. */
    private static final int OPEN_OVERHEAD_BYTES = 192;

    private final StateStore store;
    private final SequencedMap<QueueId, IndexRecord.Writer> open = new LinkedHashMap<>(16, 0.75f, true);
    private long openBytes;

    /** Even a deletion would create the family, which release 0.4.0 cannot open. */
    private volatile boolean exist;

    private record QueueId(int topicId, int queueId) {}

    IndexPages(StateStore store) {
        this.store = store;
        exist = store.floor(Family.QUEUE_PAGES, IndexKeys.AFTER_ALL, 0) != null;
    }

    /** Returns the first offset of the page that has an offset. */
    static long baseOf(long offset) {
        return offset - offset % ENTRIES;
    }

    /** Adds the next messages of a queue. */
    void append(StateBatch batch, int topicId, int queueId, long firstOffset, List<IndexedMessage> messages) {
        QueueId queue = new QueueId(topicId, queueId);
        IndexRecord.Writer page = open.get(queue);
        openBytes -= heapBytes(page);
        long offset = firstOffset;
        for (IndexedMessage message : messages) {
            if (offset % ENTRIES == 0) {
                page = new IndexRecord.Writer(ENTRIES, IndexRecord.UNCOUNTED);
                open.put(queue, page);
            }
            if (page != null && page.add(message)) {
                exist = true;
                batch.put(Family.QUEUE_PAGES, IndexKeys.of(topicId, queueId, baseOf(offset)), page.toBytes());
                open.remove(queue);
                page = null;
            }
            offset++;
        }
        openBytes += heapBytes(page);
        while (openBytes > MAX_OPEN_BYTES) {
            openBytes -= heapBytes(open.pollFirstEntry().getValue());
        }
    }

    private static int heapBytes(IndexRecord.@Nullable Writer page) {
        return page == null ? 0 : OPEN_OVERHEAD_BYTES + page.capacityBytes();
    }

    /** Adds the entries from an offset to the end of its page to a list, at most a number of them. Returns false if there is no such page. */
    boolean read(int topicId, int queueId, long fromOffset, int maxEntries, List<QueueEntry> entries) {
        long base = baseOf(fromOffset);
        byte[] page = exist ? store.get(Family.QUEUE_PAGES, IndexKeys.of(topicId, queueId, base)) : null;
        if (page != null) {
            IndexRecord.decode(base, page, fromOffset - base, maxEntries, entries);
        }
        return page != null;
    }

    /** Deletes the pages that begin in a range of one queue's keys. */
    void trim(StateBatch batch, KeyRange ofQueue) {
        if (exist) {
            store.scan(Family.QUEUE_PAGES, ofQueue, StateStore.Direction.ASCENDING, (key, value) -> {
                batch.deleteRange(Family.QUEUE_PAGES, ofQueue);
                return false;
            });
        }
    }

    /** Deletes the pages of a topic. Its unfinished pages are dropped when their memory is needed. */
    void deleteTopic(StateBatch batch, int topicId) {
        if (exist) {
            batch.deleteRange(Family.QUEUE_PAGES, IndexKeys.ofTopic(topicId));
        }
    }
}
