package io.ringmq.broker.state;

import io.ringmq.store.queue.Boundary;
import io.ringmq.store.queue.IndexedMessage;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.queue.QueueIndex;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The queues of all topics. Their end offsets are in memory and their messages in the index. A queue starts where
 * the ring has decided, or else at the first message that this replica has in its log or its packs. The latter is not determined by the log's
 * entries, so applying a record never uses it. {@link CompactedQueues} reads the rows before it, and {@link ArchivedQueue} the archived messages.
 */
public final class QueueStore implements QueueView {

    /** The maximum number of lists that are pooled for the next entry. */
    private static final int MAX_SPARE_LISTS = 64;

    /** A list that has held more messages than this is not pooled. */
    private static final int MAX_SPARE_MESSAGES = 4_096;

    private final CatalogState catalog;
    private final QueueIndex index;
    private final ArchiveIndex archive;
    private final LocalPacks packs;
    private volatile @Nullable BlockSource blocks;
    private volatile LongSupplier logStart = () -> 0;
    private volatile LongSupplier searchClock = () -> Long.MAX_VALUE;
    private volatile @Nullable CompactedQueues compacted;
    /**
     * The queues that received messages in the entry that is being applied. There are at most as many as the entry has
     * messages.
     */
    private final List<StoredQueue> changedInEntry = new ArrayList<>();
    /** The queues that received messages in this run. */
    private final List<StoredQueue> changedInRun = new ArrayList<>();

    private final Deque<List<IndexedMessage>> spareLists = new ArrayDeque<>();

    private QueueStore(CatalogState catalog, QueueIndex index, ArchiveIndex archive, LocalPacks packs) {
        this.packs = packs;
        this.archive = archive;
        this.catalog = catalog;
        this.index = index;
    }

    static QueueStore load(StateStore store, CatalogState catalog, ArchiveIndex archive, LocalPacks packs) {
        Map<Integer, Topic> topics = new HashMap<>();
        catalog.forEachTopic(topic -> topics.put(topic.id(), topic));
        QueueIndex index = new QueueIndex(store);
        index.forEachEnd((topicId, queueId, endOffset, endBytes) -> {
            Topic topic = topics.get(topicId);
            if (topic == null) {
                throw new IllegalStateException("a queue in the store belongs to no topic");
            }
            topic.queue(queueId).restore(endOffset, endBytes);
        });
        return new QueueStore(catalog, index, archive, packs);
    }

    /** Appends a message to a queue and returns its offset. */
    long append(StoredQueue queue, IndexedMessage message) {
        if (queue.entryMessages().isEmpty()) {
            changedInEntry.add(queue);
            queue.beginEntry(spareLists.isEmpty() ? new ArrayList<>() : spareLists.pop());
        }
        return queue.append(message);
    }

    /** Removes the queues of a topic that has been removed from the catalog. */
    void deleteTopic(StateBatch batch, Topic topic) {
        index.deleteTopic(batch, topic.id());
    }

    /**
     * Writes one index record for each queue that received messages in the entry.
     *
     * @param countsBytes whether the feature level allows records with the size of the earlier messages
     */
    void endOfEntry(StateBatch batch, boolean countsBytes) {
        for (StoredQueue queue : changedInEntry) {
            if (!queue.topic().deleted()) {
                index.append(
                        batch,
                        queue.topic().id(),
                        queue.queueId(),
                        queue.baseOffset(),
                        countsBytes ? queue.countEntry() : QueueIndex.UNCOUNTED,
                        queue.entryMessages());
                if (queue.markChanged()) {
                    changedInRun.add(queue);
                }
            }
            List<IndexedMessage> list = queue.endEntry();
            if (spareLists.size() < MAX_SPARE_LISTS && list.size() <= MAX_SPARE_MESSAGES) {
                list.clear();
                spareLists.push(list);
            }
        }
        changedInEntry.clear();
    }

    /** Makes the messages of the run readable, after they have been written. */
    void publish(ApplyListener listener) {
        changedInRun.removeIf(queue -> queue.topic().deleted());
        for (StoredQueue queue : changedInRun) {
            queue.publish();
        }
        for (StoredQueue queue : changedInRun) {
            listener.messagesArrived(queue.topic().config().name(), queue.queueId(), queue.maxOffset());
        }
        changedInRun.clear();
    }

    /** Sets the source of the log's start position. Until it is set, the log counts as complete. */
    void setLogStart(LongSupplier physicalOffset) {
        logStart = physicalOffset;
    }

    /** Sets the source from which the rows of compacted topics are read. Must be called before any read. */
    public void setRowSource(RowSource rows) {
        compacted = new CompactedQueues(index, rows, this::firstInLog);
    }

    /** Sets the source of archived messages. Without one, queues start in the log. */
    public void setBlockSource(@Nullable BlockSource source) {
        blocks = source;
    }

    /** Returns the part of a queue that is only in the archive, or null if the queue has no blocks. An empty part is returned too, because retention may delete from the log during the query. */
    private @Nullable ArchivedQueue archived(@Nullable StoredQueue queue) {
        RetainedTopic topic = queue == null ? null : queue.topic().retained();
        BlockSource source = blocks;
        if (queue == null || topic == null || source == null || !topic.hasBlocks(queue.queueId())) {
            return null;
        }
        return new ArchivedQueue(archive, source, topic, queue.queueId(), firstInLog(queue));
    }

    private CompactedQueues compacted() {
        return Objects.requireNonNull(compacted, "a state with compacted topics has rows");
    }

    void setSearchClock(Clock clock) {
        searchClock = clock::millis;
        index.setClock(searchClock);
    }

    /** Deletes the index records of messages that this replica has deleted; see {@link QueueIndex#trim}. */
    long trim() {
        long start = logStart.getAsLong();
        if (packs.firstPosition(start) == start) {
            return index.trim(start, QueueIndex.Kept.NOTHING);
        }
        Map<Integer, Topic> topics = new HashMap<>();
        catalog.forEachTopic(topic -> topics.put(topic.id(), topic));
        return index.trim(start, (topicId, queueId) -> {
            Topic topic = topics.get(topicId);
            StoredQueue queue = topic == null ? null : topic.findQueue(queueId);
            return queue == null ? 0 : keptFrom(queue);
        });
    }

    /** Returns the first offset that the replicas must have on their disks, because it is neither deleted nor archived. */
    private static long keptFrom(StoredQueue queue) {
        RetainedTopic retained = queue.topic().retained();
        return Math.max(startOf(queue), retained == null ? 0 : retained.archivedEnd(queue.queueId()));
    }

    /** Returns the offset before which the ring has deleted or hidden the messages. */
    private static long startOf(StoredQueue queue) {
        RetainedTopic retained = queue.topic().retained();
        return Math.max(queue.firstOffset(), retained == null ? 0 : retained.start(queue.queueId()));
    }

    /** Returns the physical offset from which this replica has every message that the ring keeps. */
    long firstPosition() {
        return packs.firstPosition(logStart.getAsLong());
    }

    QueueIndex index() {
        return index;
    }

    /** Returns the offset before which the ring has deleted the messages of a queue, except for {@link KeptMessages}. It is the same on all replicas. */
    public long start(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        return queue == null ? 0 : startOf(queue);
    }

    /** Returns the messages in a range of physical offsets that the replicas must have on their disks, by queue. */
    public List<QueueSpan> keptIn(long fromPosition, long toPosition) {
        List<QueueSpan> spans = new ArrayList<>();
        catalog.forEachTopic(topic -> {
            for (int queueId : topic.usedQueues()) {
                StoredQueue queue = Objects.requireNonNull(topic.findQueue(queueId));
                long first = keptFrom(queue);
                KeptMessages kept = topic.kept(queueId);
                if (kept != null) {
                    add(
                            spans,
                            queue,
                            kept.firstFrom(fromPosition),
                            Math.min(Math.min(first, kept.start()), kept.firstFrom(toPosition)));
                }
                long from = search(queue, first, fromPosition);
                add(spans, queue, from, search(queue, from, toPosition));
            }
        });
        spans.sort(
                Comparator.comparingInt((QueueSpan span) -> span.topic().id()).thenComparingInt(QueueSpan::queueId));
        return spans;
    }

    private static void add(List<QueueSpan> spans, StoredQueue queue, long from, long to) {
        if (from < to) {
            spans.add(new QueueSpan(queue.topic(), queue.queueId(), from, to));
        }
    }

    /** Returns the first offset from a given one on that is at or after a physical offset. Most searches end at their first look. */
    private long search(StoredQueue queue, long fromOffset, long physicalOffset) {
        int topicId = queue.topic().id();
        long end = Math.max(fromOffset, queue.maxOffset());
        return index.firstFrom(topicId, queue.queueId(), fromOffset, Math.min(end, fromOffset + 1), physicalOffset)
                        == fromOffset
                ? fromOffset
                : index.firstFrom(topicId, queue.queueId(), fromOffset, end, physicalOffset);
    }

    /** Returns the first index entries of a span that are still kept, or none. */
    public List<QueueEntry> readKept(QueueSpan span, int maxEntries) {
        long from = Math.max(
                span.from(), keptFrom(Objects.requireNonNull(span.topic().findQueue(span.queueId()))));
        KeptMessages kept = span.topic().kept(span.queueId());
        List<QueueEntry> singles =
                kept == null ? List.of() : kept.read(span.from(), Math.min(from, span.to()), maxEntries);
        if (!singles.isEmpty()) {
            return singles;
        }
        List<QueueEntry> entries = from >= span.to()
                ? List.of()
                : index.read(span.topic().id(), span.queueId(), from, (int) Math.min(maxEntries, span.to() - from));
        Invariant.check(
                !entries.isEmpty() || from >= span.to() || span.topic().deleted(),
                "the index has every message that the ring keeps");
        return entries;
    }

    /** Returns the size of the messages in spans; see {@link QueueIndex#bytesBetween}. */
    public long bytes(List<QueueSpan> spans) {
        return spans.stream()
                .mapToLong(span -> span.measure(
                        KeptMessages.Size::bytes,
                        (from, to) -> index.bytesBetween(span.topic().id(), span.queueId(), from, to)))
                .sum();
    }

    /** Returns the size of a queue's messages from an offset on, as far as this replica has them in its log and its packs. */
    public long bytesFrom(String topic, int queueId, long offset) {
        StoredQueue queue = find(topic, queueId);
        return queue == null ? 0 : queue.bytesFrom(Math.max(offset, firstInLog(queue)), index);
    }

    @Override
    public long minOffset(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        if (queue == null) {
            return 0;
        }
        if (queue.isCompacted()) {
            return compacted().minOffset(queue);
        }
        // Read this first: the log is deleted only after its first block has been added.
        long firstInLog = firstInLog(queue);
        ArchivedQueue archived = archived(queue);
        return archived == null ? firstInLog : archived.minOffset();
    }

    @Override
    public long firstReadable(String topic, int queueId, long offset) {
        ArchivedQueue archived = archived(find(topic, queueId));
        return archived == null
                ? QueueView.super.firstReadable(topic, queueId, offset)
                : archived.firstReadable(offset);
    }

    @Override
    public OptionalLong storeTimeMs(String topic, int queueId, long offset) {
        ArchivedQueue archived = archived(find(topic, queueId));
        if (archived == null || offset < archived.minOffset()) {
            return QueueView.super.storeTimeMs(topic, queueId, offset);
        }
        OptionalLong estimate = archived.storeTimeMs(offset);
        return estimate.isPresent()
                ? estimate
                : QueueView.super.storeTimeMs(topic, queueId, Math.max(offset, archived.firstInLog()));
    }

    long firstInLog(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        return queue == null ? 0 : firstInLog(queue);
    }

    long offsetAt(String topic, int queueId, long physicalOffset) {
        StoredQueue queue = find(topic, queueId);
        return queue == null
                ? -1
                : index.offsetAt(queue.topic().id(), queueId, firstInLog(queue), queue.maxOffset(), physicalOffset);
    }

    long rowCount(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        return queue == null || !queue.isCompacted() ? 0 : compacted().rowCount(queue);
    }

    long comingOffset(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        return queue == null ? 0 : queue.pendingMaxOffset();
    }

    /** Returns the first offset that is in the log or a pack, and has not been deleted. */
    private long firstInLog(StoredQueue queue) {
        long start = logStart.getAsLong();
        long packedFrom = packs.firstPosition(start);
        long keptFrom = keptFrom(queue);
        if (keptFrom == startOf(queue)) {
            return Math.max(keptFrom, cachedSearch(queue, packedFrom));
        }
        // Archived messages are not moved into packs.
        long logged = cachedSearch(queue, start);
        return Math.max(
                startOf(queue),
                logged <= keptFrom || packedFrom == start ? logged : search(queue, keptFrom, packedFrom));
    }

    /** Returns the first offset at or after a physical offset. The value is cached until another position is asked for. */
    private long cachedSearch(StoredQueue queue, long physicalOffset) {
        StoredQueue.Start known = queue.start();
        if (known.logStart() != physicalOffset) {
            known = new StoredQueue.Start(
                    physicalOffset,
                    search(queue, known.logStart() < physicalOffset ? known.minOffset() : 0, physicalOffset));
            queue.setStart(known);
        }
        return known.minOffset();
    }

    /** Returns the offset that separates the messages of a queue before a log position from the rest. */
    long firstFrom(String topic, int queueId, long physicalOffset) {
        StoredQueue queue = find(topic, queueId);
        if (queue == null) {
            return 0;
        }
        long first = firstInLog(queue);
        long found = search(queue, first, physicalOffset);
        return queue.isCompacted() && found == first && first > 0
                ? compacted().firstFrom(queue, physicalOffset)
                : found;
    }

    /** Returns whether rows may stand for messages of a topic at a position, because the log's part of a queue begins after it. */
    private boolean mayBeRow(Topic topic, long physicalOffset) {
        return isBeforeLogStart(physicalOffset)
                || Arrays.stream(topic.usedQueues())
                        .mapToObj(topic::findQueue)
                        .anyMatch(queue ->
                                queue != null && queue.firstOffset() > 0 && !hasBefore(queue, physicalOffset + 1));
    }

    private boolean hasBefore(StoredQueue queue, long physicalOffset) {
        long first = firstInLog(queue);
        return index.firstFrom(
                        queue.topic().id(),
                        queue.queueId(),
                        first,
                        Math.min(queue.maxOffset(), first + 1),
                        physicalOffset)
                > first;
    }

    /** Like {@link SharedState#firstFrom}, but also searches the archive, which may throw; see {@link BlockSource}. */
    public long searchPosition(String topic, int queueId, long physicalOffset) {
        ArchivedQueue archived = isBeforeLogStart(physicalOffset) ? archived(find(topic, queueId)) : null;
        return archived == null ? firstFrom(topic, queueId, physicalOffset) : archived.firstFrom(physicalOffset);
    }

    /** Returns whether a message of a topic at a physical offset could only be in the archive. */
    public boolean isOnlyArchived(String topicName, long physicalOffset) {
        Topic topic = catalog.find(topicName);
        return topic != null && topic.retained() != null && isBeforeLogStart(physicalOffset);
    }

    /** Returns the archived message that was at a physical offset, or null. This may fetch a block of each queue. */
    public @Nullable QueueEntry archivedAt(String topic, long physicalOffset) {
        for (int queueId : usedQueues(topic)) {
            ArchivedQueue archived = archived(find(topic, queueId));
            QueueEntry found = archived == null ? null : archived.at(physicalOffset);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the physical offset of the message at an offset, or of the next one in a gap, or -1. */
    public long positionFrom(String topic, int queueId, long offset) {
        ArchivedQueue archived = archived(find(topic, queueId));
        long from = offset;
        if (archived != null && offset >= archived.minOffset()) {
            long position = archived.positionFrom(offset);
            if (position >= 0) {
                return position;
            }
            from = Math.max(offset, archived.firstInLog());
        }
        List<QueueEntry> entries = read(topic, queueId, from, 1);
        return entries.isEmpty() ? -1 : entries.get(0).physicalOffset();
    }

    /** Returns the physical offset of the last message before an offset, or -1. */
    public long positionBefore(String topic, int queueId, long offset) {
        ArchivedQueue archived = archived(find(topic, queueId));
        if (archived != null && offset <= archived.firstInLog()) {
            return archived.positionBefore(offset);
        }
        QueueEntry last = lastBefore(topic, queueId, offset);
        return last == null ? -1 : last.physicalOffset();
    }

    private boolean isBeforeLogStart(long physicalOffset) {
        return physicalOffset < logStart.getAsLong();
    }

    /** Returns the last message before an offset, which must not be beyond the end of the queue. */
    @Nullable
    QueueEntry lastBefore(String topic, int queueId, long offset) {
        StoredQueue queue = find(topic, queueId);
        if (queue != null && queue.isCompacted()) {
            return offset > 0 ? compacted().lastBefore(queue, offset) : null;
        }
        ArchivedQueue archived = archived(queue);
        if (archived != null && offset <= archived.firstInLog()) {
            return archived.lastBefore(offset);
        }
        List<QueueEntry> entries = read(topic, queueId, offset - 1, 1);
        return entries.isEmpty() ? null : entries.get(0);
    }

    @Nullable
    QueueEntry rowAt(String topicName, long physicalOffset) {
        Topic topic = catalog.find(topicName);
        return topic != null && topic.config().compacted() && mayBeRow(topic, physicalOffset)
                ? compacted().rowAt(topic, physicalOffset)
                : null;
    }

    @Nullable
    QueueEntry rowOf(String topicName, String key) {
        Topic topic = catalog.find(topicName);
        QueueEntry row =
                topic != null && topic.config().compacted() ? compacted().rowOf(topic, key) : null;
        return topic != null && row != null && mayBeRow(topic, row.physicalOffset()) ? row : null;
    }

    /**
     * Returns the sum of the end offsets of a topic's queues, including messages that are not readable yet. Only the
     * apply thread may call this.
     */
    long appliedEndOffsetSum(String topicName) {
        Topic topic = catalog.find(topicName);
        return topic == null
                ? 0
                : Arrays.stream(topic.usedQueues())
                        .mapToLong(queueId -> topic.queue(queueId).nextOffset())
                        .sum();
    }

    @Override
    public long maxOffset(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        return queue == null ? 0 : queue.maxOffset();
    }

    @Override
    public int[] usedQueues(String topicName) {
        Topic topic = catalog.find(topicName);
        return topic == null ? new int[0] : topic.usedQueues();
    }

    private @Nullable StoredQueue find(String topicName, int queueId) {
        Topic topic = catalog.find(topicName);
        return topic == null ? null : topic.findQueue(queueId);
    }

    @Override
    public List<QueueEntry> read(String topic, int queueId, long fromOffset, int maxEntries) {
        StoredQueue queue = find(topic, queueId);
        if (queue == null || fromOffset < 0 || fromOffset >= queue.maxOffset()) {
            return List.of();
        }
        if (queue.isCompacted()) {
            return compacted().read(queue, fromOffset, maxEntries);
        }
        List<QueueEntry> logged = readFromLog(queue, fromOffset, maxEntries);
        ArchivedQueue archived = logged.isEmpty() ? archived(queue) : null;
        return archived == null ? logged : archived.read(fromOffset, maxEntries);
    }

    /** Like {@link #read}, but treats a message that is only in the archive as deleted, and so never throws. */
    public List<QueueEntry> readFromLog(String topic, int queueId, long fromOffset, int maxEntries) {
        StoredQueue queue = find(topic, queueId);
        if (queue == null || queue.isCompacted()) {
            return read(topic, queueId, fromOffset, maxEntries);
        }
        return fromOffset >= queue.maxOffset() ? List.of() : readFromLog(queue, fromOffset, maxEntries);
    }

    /** Returns the entries of an archived block as far as the queue index still has them, including expired ones. */
    public List<QueueEntry> entriesOf(RetainedTopic topic, Block block) {
        return index.read(
                topic.id(), block.queueId(), block.firstOffset(), (int) (block.endOffset() - block.firstOffset()));
    }

    private List<QueueEntry> readFromLog(StoredQueue queue, long fromOffset, int maxEntries) {
        return fromOffset < firstInLog(queue)
                ? List.of()
                : index.read(queue.topic().id(), queue.queueId(), fromOffset, maxEntries, queue.maxOffset());
    }

    @Override
    public long offsetByTimestamp(String topic, int queueId, long timestampMs, Boundary boundary) {
        StoredQueue queue = find(topic, queueId);
        if (queue == null) {
            return 0;
        }
        ArchivedQueue archived = archived(queue);
        if (archived != null) {
            if (boundary == Boundary.LOWER) {
                return firstSince(queue, archived, timestampMs);
            }
            long after =
                    timestampMs == Long.MAX_VALUE ? queue.maxOffset() : firstSince(queue, archived, timestampMs + 1);
            return Math.max(archived.minOffset(), after - 1);
        }
        return queue.isCompacted()
                ? compacted().offsetByTimestamp(queue, timestampMs, boundary)
                : index.searchByTimestamp(
                        queue.topic().id(), queueId, firstInLog(queue), queue.maxOffset(), timestampMs, boundary);
    }

    private long firstSince(StoredQueue queue, ArchivedQueue archived, long timestampMs) {
        long found = searchBlocksAndLog(queue, archived, timestampMs);
        return found < archived.firstInLog() ? archived.firstSince(found, timestampMs) : found;
    }

    /** Searches by time without a fetch, by treating the messages of a block as stored together with its last. */
    private long searchBlocksAndLog(StoredQueue queue, ArchivedQueue archived, long timestampMs) {
        LongUnaryOperator storedMs = offset -> {
            List<QueueEntry> logged = readFromLog(queue, offset, 1);
            if (!logged.isEmpty()) {
                return logged.get(0).storeTimestampMs();
            }
            long blockMs = archived.endOfBlockMs(offset);
            // The offsets of a gap before the log count as stored with the last archived message.
            return blockMs == Long.MAX_VALUE ? archived.endOfArchiveMs() : blockMs;
        };
        return index.searchByTimestamp(storedMs, archived.minOffset(), queue.maxOffset(), timestampMs, Boundary.LOWER);
    }

    /**
     * Returns the first remaining offset of a queue that was not stored before a time, which may be that of a kept message.
     * It fetches nothing, so it passes archived messages only as whole blocks.
     */
    public long firstUnexpired(String topic, int queueId, long cutoffMs) {
        StoredQueue queue = find(topic, queueId);
        long found = firstUnexpired(topic, queueId, queue, cutoffMs);
        KeptMessages kept = queue == null ? null : queue.topic().kept(queueId);
        return kept == null || found > minOffset(topic, queueId) ? found : Math.min(found, kept.firstSince(cutoffMs));
    }

    private long firstUnexpired(String topic, int queueId, @Nullable StoredQueue queue, long cutoffMs) {
        long min = minOffset(topic, queueId);
        if (queue == null || min >= queue.maxOffset()) {
            return min;
        }
        ArchivedQueue archived = archived(queue);
        long firstMs = archived != null && min < archived.firstInLog()
                ? archived.endOfBlockMs(min)
                : storeTimeMs(topic, queueId, min).orElse(cutoffMs);
        // A time in the future is wrong, and the search judges it by the messages that follow.
        if (firstMs >= cutoffMs && firstMs <= searchClock.getAsLong()) {
            return min;
        }
        return archived != null
                ? searchBlocksAndLog(queue, archived, cutoffMs)
                : offsetByTimestamp(topic, queueId, cutoffMs, Boundary.LOWER);
    }
}
