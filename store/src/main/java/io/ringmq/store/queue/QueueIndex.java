package io.ringmq.store.queue;

import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateEntry;
import io.ringmq.store.state.StateStore;
import io.ringmq.store.state.StateStoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by queue offset and by time. One index record covers the messages that one log entry added to one
 * queue, so a batch shares the cost of a put. See {@link IndexKeys} and {@link IndexRecord} for the layout. Readers prefer the
 * {@link IndexPages}, which repeat the entries. Reads are thread-safe and see what has been written to the store.
 */
public final class QueueIndex {
    /** Stands for the size of the earlier messages where a record must not have it. */
    public static final long UNCOUNTED = IndexRecord.UNCOUNTED;

    /** The number of places at which the size of uncounted messages is sampled, and the messages at each. */
    private static final int SAMPLES = 16;

    private static final int SAMPLE_MESSAGES = 64;

    /**
     * A range deletion slows later reads as much as several records do, so fewer messages than this are not trimmed
     * yet.
     */
    private static final int MIN_TRIMMED_MESSAGES = 8;

    private static final int MAX_RANGES_PER_WRITE = 256;

    /** Where there is no page, a search reads this many entries at once when it has come so close. */
    private static final int SEARCH_BLOCK = 32;

    private final StateStore store;
    private final IndexPages pages;

    /** Created by the first search, and dropped when entries have been deleted. Topic ids are not used again. */
    private volatile @Nullable SearchCache searched;

    /** Until a clock is set, no store time counts as being in the future. */
    private volatile LongSupplier nowMs = () -> Long.MAX_VALUE / 2;

    public QueueIndex(StateStore store) {
        this.store = store;
        pages = new IndexPages(store);
    }

    /** Sets the clock with which searches by time detect store times in the future. */
    public void setClock(LongSupplier clockMs) {
        nowMs = clockMs;
    }

    /**
     * Appends messages that are consecutive in the log to a queue.
     *
     * @param baseOffset the queue offset of the first message; the caller must keep a queue's offsets contiguous
     * @param bytesBefore the size of the queue's counted messages so far, or {@link #UNCOUNTED} for the format of release 0.4.0, which
     *     also has no pages
     * @param messages at least one message
     */
    public void append(
            StateBatch batch,
            int topicId,
            int queueId,
            long baseOffset,
            long bytesBefore,
            List<IndexedMessage> messages) {
        if (messages.isEmpty() || baseOffset < 0) {
            throw new IllegalStateException(
                    "an index record needs messages and a queue offset >= 0, not " + messages + " at " + baseOffset);
        }
        batch.put(
                Family.QUEUE_INDEX,
                IndexKeys.of(topicId, queueId, baseOffset),
                IndexRecord.encode(messages, bytesBefore));
        if (bytesBefore != UNCOUNTED) {
            pages.append(batch, topicId, queueId, baseOffset, messages);
        }
    }

    /** Receives the end offsets of queues. */
    @FunctionalInterface
    public interface EndVisitor {
        /**
         * Called with each queue in turn.
         *
         * @param endOffset the queue offset after the last message
         * @param endBytes the size of the queue's counted messages
         */
        void visit(int topicId, int queueId, long endOffset, long endBytes);
    }

    /** Visits every queue that has or had messages, with one lookup each. */
    public void forEachEnd(EndVisitor visitor) {
        forEachLast(last -> {
            visitor.visit(
                    IndexKeys.topicId(last.key()),
                    IndexKeys.queueId(last.key()),
                    endOf(last),
                    Math.max(0, bytesBefore(last, Long.MAX_VALUE)));
        });
    }

    private void forEachLast(Consumer<StateEntry> visitor) {
        StateEntry last = store.floor(Family.QUEUE_INDEX, IndexKeys.AFTER_ALL, 0);
        while (last != null) {
            visitor.accept(last);
            // A queue's prefix sorts before all its keys, and after those of every earlier queue.
            last = store.floor(Family.QUEUE_INDEX, Arrays.copyOf(last.key(), IndexKeys.QUEUE_BYTES), 0);
        }
    }

    /** Returns the physical offset of the first message in an encoded index record. */
    public static long firstPhysicalOffset(byte[] record) {
        return IndexRecord.firstPhysicalOffset(record);
    }

    private static long endOf(StateEntry record) {
        return IndexKeys.offset(record.key())
                + IndexRecord.decode(0, record.value()).size();
    }

    private @Nullable StateEntry recordOf(int topicId, int queueId, long offset) {
        return store.floor(Family.QUEUE_INDEX, IndexKeys.of(topicId, queueId, offset), IndexKeys.QUEUE_BYTES);
    }

    /** Returns the size of a queue's counted messages before one of its messages, or {@link #UNCOUNTED} if that message is not counted. */
    public long bytesBefore(int topicId, int queueId, long offset) {
        return bytesBefore(recordOf(topicId, queueId, offset), offset);
    }

    /** Returns the size of a queue's counted messages before an offset in a record or at its end, or {@link #UNCOUNTED}. */
    private static long bytesBefore(@Nullable StateEntry record, long offset) {
        if (record == null) {
            return UNCOUNTED;
        }
        long base = IndexKeys.offset(record.key());
        long bytes = IndexRecord.decode(base, record.value(), offset - base).stream()
                .mapToLong(QueueEntry::sizeBytes)
                .sum();
        long before = IndexRecord.bytesBefore(record.value());
        return before == UNCOUNTED ? UNCOUNTED : before + bytes;
    }

    /**
     * Returns the size of a queue's messages from one offset up to another, which must not be beyond the end of the queue. The result is an
     * estimate if more than 1,024 messages begin with an uncounted one.
     */
    public long bytesBetween(int topicId, int queueId, long from, long to) {
        if (from >= to) {
            return 0;
        }
        long before = bytesBefore(topicId, queueId, from);
        if (before != UNCOUNTED) {
            return Math.max(0, bytesBefore(recordOf(topicId, queueId, to - 1), to) - before);
        }
        long stride = Math.max(SAMPLE_MESSAGES, (to - from + SAMPLES - 1) / SAMPLES);
        double bytes = 0;
        for (long at = from; at < to; at += stride) {
            long messages = Math.min(stride, to - at);
            bytes += messages
                    * read(topicId, queueId, at, (int) Math.min(SAMPLE_MESSAGES, messages)).stream()
                            .mapToInt(QueueEntry::sizeBytes)
                            .average()
                            .orElse(0);
        }
        return Math.round(bytes);
    }

    /** Tells which messages of a queue are kept although they have left the log. */
    @FunctionalInterface
    public interface Kept {
        Kept NOTHING = (topicId, queueId) -> Long.MAX_VALUE;

        /** Returns the offset of the first such message, or a greater one if there is none. */
        long from(int topicId, int queueId);
    }

    /**
     * Deletes the records of messages below a physical offset, where the log now begins, unless they are kept. A few records per queue may
     * remain, and the last one always does, because it marks the queue's end. Readers check physical offsets and are
     * not affected. This may run concurrently with the appending thread.
     *
     * @return the number of queue offsets whose records were deleted
     */
    public long trim(long physicalOffset, Kept kept) {
        Trimmer trimmer = new Trimmer(physicalOffset, kept);
        forEachLast(trimmer::trimQueue);
        trimmer.write();
        return trimmer.removed;
    }

    /** Collects the ranges to delete, and writes them in batches of bounded size. */
    private final class Trimmer {
        private final long physicalOffset;
        private final Kept kept;
        private final List<KeyRange> ranges = new ArrayList<>();
        private long removed;

        Trimmer(long physicalOffset, Kept kept) {
            this.kept = kept;
            this.physicalOffset = physicalOffset;
        }

        void trimQueue(StateEntry last) {
            int topicId = IndexKeys.topicId(last.key());
            int queueId = IndexKeys.queueId(last.key());
            long lastBase = IndexKeys.offset(last.key());
            long firstBase = baseOf(topicId, queueId, 0);
            if (lastBase - firstBase < MIN_TRIMMED_MESSAGES) {
                return;
            }
            // The messages of a record come from one entry, so either all or none of them are below the log's start.
            long keptFrom = kept.from(topicId, queueId);
            long end = keptFrom < lastBase ? baseOf(topicId, queueId, keptFrom) : lastBase;
            long keptBase = firstFrom(topicId, queueId, firstBase, end, physicalOffset);
            if (keptBase - firstBase < MIN_TRIMMED_MESSAGES) {
                return;
            }
            ranges.add(KeyRange.of(IndexKeys.of(topicId, queueId, 0), IndexKeys.of(topicId, queueId, keptBase)));
            removed += keptBase - firstBase;
            if (ranges.size() == MAX_RANGES_PER_WRITE) {
                write();
            }
        }

        void write() {
            if (ranges.isEmpty()) {
                return;
            }
            try (StateBatch batch = store.newBatch()) {
                for (KeyRange range : ranges) {
                    batch.deleteRange(Family.QUEUE_INDEX, range);
                    pages.trim(batch, range);
                }
                batch.prune();
            }
            searched = null;
            ranges.clear();
        }
    }

    /** Returns the first offset of the record that has an offset, or else of the first record. */
    private long baseOf(int topicId, int queueId, long offset) {
        AtomicLong base = new AtomicLong();
        store.scanFromFloor(
                Family.QUEUE_INDEX, IndexKeys.of(topicId, queueId, offset), IndexKeys.QUEUE_BYTES, (key, value) -> {
                    base.set(IndexKeys.offset(key));
                    return false;
                });
        return base.get();
    }

    /** Removes the index of all queues of a topic. */
    public void deleteTopic(StateBatch batch, int topicId) {
        batch.deleteRange(Family.QUEUE_INDEX, IndexKeys.ofTopic(topicId));
        pages.deleteTopic(batch, topicId);
        searched = null;
    }

    /**
     * Returns the messages of a queue from an offset onwards, in ascending order and without gaps.
     *
     * @param maxEntries the maximum number of entries to return, at least 1
     * @return an empty list if the queue has no message at {@code fromOffset}, because it was deleted or does not exist
     *     yet
     */
    public List<QueueEntry> read(int topicId, int queueId, long fromOffset, int maxEntries) {
        return read(topicId, queueId, fromOffset, maxEntries, Long.MAX_VALUE);
    }

    /** Like {@link #read(int, int, long, int)}, for a caller that knows the end of the queue. That saves a reader near the end a lookup. */
    public List<QueueEntry> read(int topicId, int queueId, long fromOffset, int maxEntries, long endOffset) {
        List<QueueEntry> entries = new ArrayList<>(Math.clamp(maxEntries, 0, IndexPages.ENTRIES));
        while (fromOffset >= 0 && entries.size() < maxEntries) {
            long next = fromOffset + entries.size();
            if (next >= IndexPages.baseOf(endOffset)
                    || !pages.read(topicId, queueId, next, maxEntries - entries.size(), entries)) {
                readRecords(topicId, queueId, fromOffset, maxEntries, entries);
                break;
            }
        }
        return entries;
    }

    /** Continues a list that begins at an offset. */
    private void readRecords(int topicId, int queueId, long fromOffset, int maxEntries, List<QueueEntry> entries) {
        byte[] from = IndexKeys.of(topicId, queueId, fromOffset + entries.size());
        store.scanFromFloor(Family.QUEUE_INDEX, from, IndexKeys.QUEUE_BYTES, (key, value) -> {
            long base = IndexKeys.offset(key);
            long wanted = fromOffset + entries.size();
            if (base > wanted) {
                return false;
            }
            IndexRecord.decode(base, value, wanted - base, maxEntries - entries.size(), entries);
            return entries.size() < maxEntries;
        });
    }

    /**
     * Returns the queue offset of the first message at or after a physical offset.
     *
     * @param minOffset the lowest queue offset to consider
     * @param maxOffset the offset after the last message, which is returned if all messages are below the physical
     *     offset
     */
    public long firstFrom(int topicId, int queueId, long minOffset, long maxOffset, long physicalOffset) {
        return firstFrom(new Lookups(topicId, queueId, minOffset, maxOffset), minOffset, maxOffset, physicalOffset);
    }

    /** Returns the queue offset in {@code [minOffset, maxOffset)} of the message that starts at a physical offset, or -1. */
    public long offsetAt(int topicId, int queueId, long minOffset, long maxOffset, long physicalOffset) {
        Lookups entries = new Lookups(topicId, queueId, minOffset, maxOffset);
        long offset = firstFrom(entries, minOffset, maxOffset, physicalOffset);
        QueueEntry entry = offset < maxOffset ? entries.find(offset) : null;
        return entry != null && entry.physicalOffset() == physicalOffset ? offset : -1;
    }

    private static long firstFrom(Lookups entries, long minOffset, long maxOffset, long physicalOffset) {
        long low = minOffset;
        long high = maxOffset;
        while (low < high) {
            long middle = SearchCache.middle(low, high);
            QueueEntry entry = entries.find(middle);
            if (entry == null || entry.physicalOffset() < physicalOffset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Finds a message by its store time; see {@link TimeSearch}.
     *
     * @param minOffset the first offset of the queue
     * @param maxOffset the offset after its last message
     * @return for {@link Boundary#LOWER} the first message not before the time, or {@code maxOffset} if there is none;
     *     for {@link Boundary#UPPER} the last message not after the time, or {@code minOffset} if there is none; in an
     *     empty queue always {@code maxOffset}
     */
    public long searchByTimestamp(
            int topicId, int queueId, long minOffset, long maxOffset, long timestampMs, Boundary boundary) {
        Lookups entries = new Lookups(topicId, queueId, minOffset, maxOffset);
        LongUnaryOperator storedMs = offset -> {
            QueueEntry entry = entries.find(offset);
            return entry == null ? TimeSearch.REMOVED : entry.storeTimestampMs();
        };
        return search(storedMs, minOffset, maxOffset, timestampMs, boundary);
    }

    /**
     * Performs the same search on messages that may not be in the index.
     *
     * @param storedMs returns the store time at an offset
     */
    public long searchByTimestamp(
            LongUnaryOperator storedMs, long minOffset, long maxOffset, long timestampMs, Boundary boundary) {
        // In a short queue, the search asks for the same offsets repeatedly.
        Map<Long, Long> known = new HashMap<>();
        LongUnaryOperator cached = offset -> known.computeIfAbsent(offset, storedMs::applyAsLong);
        return search(cached, minOffset, maxOffset, timestampMs, boundary);
    }

    private long search(
            LongUnaryOperator storedMs, long minOffset, long maxOffset, long timestampMs, Boundary boundary) {
        boolean upper = boundary == Boundary.UPPER;
        long targetMs = upper && timestampMs < Long.MAX_VALUE ? timestampMs + 1 : timestampMs;
        long found = new TimeSearch(storedMs, targetMs).first(minOffset, maxOffset, nowMs.getAsLong());
        return upper && found > minOffset ? found - 1 : found;
    }

    /** The lookups of one search. The ends of its range and the starts of pages come from the cache, and the others from one page. */
    private final class Lookups {
        private final int topicId;
        private final int queueId;
        private final long first;
        private final long last;
        private final SearchCache cache;
        private List<QueueEntry> block = List.of();
        private long base;
        private long missingPage = -1;

        Lookups(int topicId, int queueId, long minOffset, long maxOffset) {
            this.topicId = topicId;
            this.queueId = queueId;
            first = minOffset;
            last = maxOffset - 1;
            SearchCache shared = searched;
            cache = shared == null ? new SearchCache() : shared;
            if (shared == null) {
                searched = cache;
            }
        }

        /** Returns the entry at an offset below the end of its queue, or null if it and all earlier entries have been deleted. */
        @Nullable
        QueueEntry find(long offset) {
            if (offset % IndexPages.ENTRIES == 0 || offset == first || offset == last) {
                QueueEntry cached = cache.get(topicId, queueId, offset);
                QueueEntry entry = cached == null ? lookUp(offset) : cached;
                if (cached == null && entry != null) {
                    cache.put(topicId, queueId, entry);
                }
                return entry;
            }
            return lookUp(offset);
        }

        private @Nullable QueueEntry lookUp(long offset) {
            if (!isInBlock(offset)) {
                readBlock(offset);
            }
            return isInBlock(offset) ? block.get((int) (offset - base)) : lookUpRecord(offset);
        }

        private void readBlock(long offset) {
            block = new ArrayList<>(IndexPages.ENTRIES);
            base = IndexPages.baseOf(offset);
            if (base != missingPage && pages.read(topicId, queueId, base, IndexPages.ENTRIES, block)) {
                return;
            }
            missingPage = base;
            if (offset % SEARCH_BLOCK != 0 && offset != first && offset != last) {
                base = Math.max(first, offset - offset % SEARCH_BLOCK);
                readRecords(topicId, queueId, base, SEARCH_BLOCK, block);
            }
        }

        private boolean isInBlock(long offset) {
            return offset >= base && offset - base < block.size();
        }

        private @Nullable QueueEntry lookUpRecord(long offset) {
            StateEntry found = recordOf(topicId, queueId, offset);
            if (found == null) {
                return null;
            }
            List<QueueEntry> entries = new ArrayList<>(1);
            long recordBase = IndexKeys.offset(found.key());
            IndexRecord.decode(recordBase, found.value(), offset - recordBase, 1, entries);
            if (entries.isEmpty()) {
                throw new StateStoreException(
                        "queue " + queueId + " of topic id " + topicId + " has no entry at queue offset " + offset);
            }
            return entries.getFirst();
        }
    }
}
