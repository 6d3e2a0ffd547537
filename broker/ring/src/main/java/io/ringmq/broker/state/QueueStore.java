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
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queues of all topics. Their end offsets are in memory and their messages in the index. A queue starts at the
 * first message that is still in this node's log. That start is the only value here that is not determined by the log's
 * entries, so applying a record never uses it. {@link CompactedQueues} reads the rows before it.
 */
final class QueueStore implements QueueView {

    /** The maximum number of lists that are pooled for the next entry. */
    private static final int MAX_SPARE_LISTS = 64;

    /** A list that has held more messages than this is not pooled. */
    private static final int MAX_SPARE_MESSAGES = 4_096;

    private final CatalogState catalog;
    private final QueueIndex index;
    private volatile LongSupplier logStart = () -> 0;
    private volatile @Nullable CompactedQueues compacted;
    /**
     * The queues that received messages in the entry that is being applied. There are at most as many as the entry has
     * messages.
     */
    private final List<StoredQueue> changedInEntry = new ArrayList<>();
    /** The queues that received messages in this run. */
    private final List<StoredQueue> changedInRun = new ArrayList<>();

    private final Deque<List<IndexedMessage>> spareLists = new ArrayDeque<>();

    private QueueStore(CatalogState catalog, QueueIndex index) {
        this.catalog = catalog;
        this.index = index;
    }

    static QueueStore load(StateStore store, CatalogState catalog) {
        Map<Integer, Topic> topics = new HashMap<>();
        catalog.forEachTopic(topic -> topics.put(topic.id(), topic));
        QueueIndex index = new QueueIndex(store);
        index.forEachEnd((topicId, queueId, endOffset) -> {
            Topic topic = topics.get(topicId);
            if (topic == null) {
                throw new IllegalStateException("a queue in the store belongs to no topic");
            }
            topic.queue(queueId).restore(endOffset);
        });
        return new QueueStore(catalog, index);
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

    /** Writes one index record for each queue that received messages in the entry. */
    void endOfEntry(StateBatch batch) {
        for (StoredQueue queue : changedInEntry) {
            if (!queue.topic().deleted()) {
                index.append(batch, queue.topic().id(), queue.queueId(), queue.baseOffset(), queue.entryMessages());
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

    /** Sets the source from which the rows of compacted topics are read. */
    void setRowSource(RowSource rows) {
        compacted = new CompactedQueues(index, rows, this::firstInLog);
    }

    private CompactedQueues compacted() {
        return Objects.requireNonNull(compacted, "a state with compacted topics has rows");
    }

    void setSearchClock(Clock clock) {
        index.setClock(clock::millis);
    }

    /** Deletes the index records of messages that are no longer in the log; see {@link QueueIndex#trim}. */
    long trim() {
        return index.trim(logStart.getAsLong());
    }

    @Override
    public long minOffset(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        if (queue == null) {
            return 0;
        }
        return queue.isCompacted() ? compacted().minOffset(queue) : firstInLog(queue);
    }

    long firstInLog(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        return queue == null ? 0 : firstInLog(queue);
    }

    long rowCount(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        return queue == null || !queue.isCompacted() ? 0 : compacted().rowCount(queue);
    }

    long comingOffset(String topic, int queueId) {
        StoredQueue queue = find(topic, queueId);
        return queue == null ? 0 : queue.pendingMaxOffset();
    }

    /**
     * Returns the first offset that is in the log. The value is cached, and searched again by position after the log's
     * start has moved.
     */
    private long firstInLog(StoredQueue queue) {
        long physicalOffset = logStart.getAsLong();
        StoredQueue.Start known = queue.start();
        if (known.logStart() != physicalOffset) {
            long least = known.logStart() < physicalOffset ? known.minOffset() : 0;
            long first = index.firstFrom(queue.topic().id(), queue.queueId(), least, queue.maxOffset(), physicalOffset);
            known = new StoredQueue.Start(physicalOffset, first);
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
        long found = index.firstFrom(queue.topic().id(), queueId, firstInLog(queue), queue.maxOffset(), physicalOffset);
        return queue.isCompacted() && isBeforeLogStart(physicalOffset)
                ? compacted().firstFrom(queue, physicalOffset)
                : found;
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
        List<QueueEntry> entries = read(topic, queueId, offset - 1, 1);
        return entries.isEmpty() ? null : entries.get(0);
    }

    @Nullable
    QueueEntry rowAt(String topicName, long physicalOffset) {
        Topic topic = catalog.find(topicName);
        return topic != null && topic.config().compacted() && isBeforeLogStart(physicalOffset)
                ? compacted().rowAt(topic, physicalOffset)
                : null;
    }

    @Nullable
    QueueEntry rowOf(String topicName, String key) {
        Topic topic = catalog.find(topicName);
        QueueEntry row =
                topic != null && topic.config().compacted() ? compacted().rowOf(topic, key) : null;
        return row != null && isBeforeLogStart(row.physicalOffset()) ? row : null;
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
        return fromOffset < firstInLog(queue)
                ? List.of()
                : index.read(queue.topic().id(), queueId, fromOffset, maxEntries);
    }

    @Override
    public long offsetByTimestamp(String topic, int queueId, long timestampMs, Boundary boundary) {
        StoredQueue queue = find(topic, queueId);
        if (queue == null) {
            return 0;
        }
        return queue.isCompacted()
                ? compacted().offsetByTimestamp(queue, timestampMs, boundary)
                : index.searchByTimestamp(
                        queue.topic().id(), queueId, firstInLog(queue), queue.maxOffset(), timestampMs, boundary);
    }
}
