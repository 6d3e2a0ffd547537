package io.ringmq.broker.inspect;

import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.DeadLetterOutcomes;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.BrowseFilter;
import io.ringmq.server.inspect.MessageView;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.Queries.BrowseQuery;
import io.ringmq.server.inspect.Queries.MessageQuery;
import io.ringmq.server.inspect.Queries.QueueQuery;
import io.ringmq.server.inspect.QueryResults.LoggedMessage;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.QueryResults.ScanEnd;
import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.Boundary;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Reads messages for inspection, without a consumer group and without changing any offset. Thread-safe. */
final class MessageBrowser {
    /** A response takes no more messages once this many bytes have been read or are to be sent. */
    static final int MAX_BYTES = 4 << 20;

    /** A search with a filter stops once it has scanned this many bytes. */
    static final int MAX_SCANNED_BYTES = 8 << 20;

    /** The least number of bytes that a search is charged for a message, which bounds its lookups in the index. */
    static final int MIN_MESSAGE_BYTES = 1 << 10;

    private final String ring;
    private final CommitLog log;
    private final SharedState view;
    private final StoredMessages stored;

    /**
     * The location of a message. The message itself is read only when it is selected, because one message from every
     * queue might not fit into memory.
     */
    private record MessageRef(
            int queue,
            long offset,
            long position,
            long tagHash,
            long storedAtMs,
            @Nullable QueueEntry logged) {
        static MessageRef of(int queue, QueueEntry entry) {
            return new MessageRef(
                    queue,
                    entry.queueOffset(),
                    entry.physicalOffset(),
                    entry.tagHash(),
                    entry.storeTimestampMs(),
                    entry.isRow() ? null : entry);
        }
    }

    /** Collects the messages of one response, until it has enough or has read too much. */
    private final class Page {
        private final String topic;
        private final BrowseFilter search;
        private final int limit;
        private final int bodyBytes;
        private final DeadLetterStatus marks;
        private final List<MessageView> messages = new ArrayList<>();
        private long selectedBytes;
        private long scannedBytes;

        Page(String topic, BrowseFilter search, int limit, int bodyBytes) {
            this.topic = topic;
            this.search = search;
            this.limit = limit;
            this.bodyBytes = bodyBytes;
            marks = new DeadLetterStatus(topic);
        }

        boolean isFull() {
            return messages.size() >= limit || selectedBytes >= MAX_BYTES || scannedBytes >= MAX_SCANNED_BYTES;
        }

        /** Adds a message if it matches, and retention or compaction has not removed it in the meantime. */
        void offer(MessageRef ref) {
            ByteBuffer found = mayHaveTag(ref) ? read(ref) : null;
            int sizeBytes = found == null ? 0 : found.remaining();
            scannedBytes += Math.max(MIN_MESSAGE_BYTES, sizeBytes);
            WireMessage wire = found == null ? null : MessageLayout.read(found);
            if (wire != null && search.matchesProperties(wire) && hasText(wire)) {
                MessageView message = MessageView.of(ring, wire, bodyBytes);
                messages.add(marks.annotate(message));
                selectedBytes += Math.max(sizeBytes, message.body().base64().length());
            }
        }

        private @Nullable ByteBuffer read(MessageRef ref) {
            try {
                return ref.logged() == null
                        ? stored.inQueue(topic, ref.queue(), ref.offset())
                        : stored.read(List.of(ref.logged()));
            } catch (OffsetRemovedException e) {
                // A compacted topic may still have the message as a row.
                return stored.inQueue(topic, ref.queue(), ref.offset());
            }
        }

        /** Checks the hash in the index. The schedule topic has due times in its place. */
        private boolean mayHaveTag(MessageRef ref) {
            return search.tag().isEmpty()
                    || ref.tagHash() == search.tag().hashCode()
                    || topic.equals(SystemTopics.SCHEDULE);
        }

        private boolean hasText(WireMessage message) {
            if (search.text().isEmpty()) {
                return true;
            }
            ByteBuffer body = BrowseFilter.searchedBody(message);
            boolean undecodable = (message.sysFlag() & SysFlags.COMPRESSED) != 0 && body.equals(message.body());
            // A body may have expanded up to the limit before its decompression failed.
            scannedBytes += undecodable
                    ? Queries.MAX_BODY_BYTES
                    : Math.max(0, body.remaining() - message.body().remaining());
            return search.matchesText(body);
        }

        MessageBatch batch(boolean more, long end, @Nullable ScanEnd scanned) {
            messages.sort(Comparator.comparingLong(MessageView::position));
            return new MessageBatch(messages, more, end, scanned);
        }
    }

    /** Marks the dead-letter messages of one response as handled or open. */
    private final class DeadLetterStatus {
        private final String topic;
        private final Map<Integer, DeadLetterMarks> byQueue = new HashMap<>();

        DeadLetterStatus(String topic) {
            this.topic = topic;
        }

        DeadLetterMarks of(int queue) {
            return byQueue.computeIfAbsent(queue, any -> new DeadLetterMarks(view, topic, queue));
        }

        MessageView annotate(MessageView message) {
            if (!TopicNames.isDeadLetter(topic)) {
                return message;
            }
            Boolean resent = new DeadLetterOutcomes(view, topic, message.queue()).wasResent(message.offset());
            boolean handled = of(message.queue()).isHandled(message.offset());
            return message.withHandled(handled, handled ? resent : null);
        }
    }

    MessageBrowser(String ring, CommitLog log, SharedState view, StoredMessages stored) {
        this.ring = ring;
        this.log = log;
        this.view = view;
        this.stored = stored;
    }

    /**
     * Merges the queues of a topic in log order.
     *
     * @param onlyOpen whether to omit handled dead-letter messages
     */
    MessageBatch browse(BrowseQuery query, BrowseFilter search, boolean onlyOpen) {
        int queues = RingInventory.existing(view, query.topic()).queues();
        // Read the end first. Otherwise an entry that is applied during the scan could be seen in one queue and missed
        // in another.
        long end = appliedEnd();
        long last = Math.min(end, search.before() - 1);
        Comparator<MessageRef> order = Comparator.comparingLong(MessageRef::position);
        Queue<MessageRef> heads = new PriorityQueue<>(query.newest() ? order.reversed() : order);
        Page page = new Page(query.topic(), search, query.limit(), query.bodyBytes());
        IndexWindows index = new IndexWindows(view, query.topic(), query.newest());
        boolean skips = onlyOpen && !query.newest() && TopicNames.isDeadLetter(query.topic());
        for (int queue = 0; queue < queues; queue++) {
            long first = start(query, index, queue, last);
            head(query, index, queue, skips ? page.marks.of(queue).nextOpen(first) : first, last)
                    .ifPresent(heads::add);
        }
        ScanEnd scanned = new ScanEnd(query.newest() ? last + 1 : query.after(), 0);
        while (!heads.isEmpty() && !page.isFull()) {
            MessageRef head = heads.remove();
            page.offer(head);
            scanned = new ScanEnd(head.position(), head.storedAtMs());
            long next = head.offset() + (query.newest() ? -1 : 1);
            head(query, index, head.queue(), skips ? page.marks.of(head.queue()).nextOpen(next) : next, last)
                    .ifPresent(heads::add);
        }
        return page.batch(!heads.isEmpty(), end, scanned);
    }

    private long appliedEnd() {
        // After a copy, a snapshot covers the last applied entry.
        ChainPoint applied = log.pointAfter(Math.max(view.appliedIndex(), log.firstIndex() - 1));
        return (applied == null ? log.startOffset() : applied.endOffset()) - 1;
    }

    /** Returns where the scan of a queue starts. A topic can have very many queues, so this avoids index lookups. */
    private long start(BrowseQuery query, IndexWindows index, int queue, long end) {
        if (query.newest()) {
            long byTime = query.toMs() == Long.MAX_VALUE
                    ? Long.MAX_VALUE
                    : view.offsetByTimestamp(query.topic(), queue, query.toMs() + 1, Boundary.LOWER);
            return Math.min(byTime, firstAfter(query.topic(), index, queue, end)) - 1;
        }
        long byTime = query.fromMs() <= 0
                ? view.minOffset(query.topic(), queue)
                : view.offsetByTimestamp(query.topic(), queue, query.fromMs(), Boundary.LOWER);
        return query.after() < 0 ? byTime : Math.max(byTime, firstAfter(query.topic(), index, queue, query.after()));
    }

    /**
     * Returns the offset of the first message after a log position. Checks the end of the queue first, which is the
     * common case when tailing.
     */
    private long firstAfter(String topic, IndexWindows index, int queue, long position) {
        long maxOffset = view.maxOffset(topic, queue);
        QueueEntry logged = index.inLog(queue, maxOffset - 1);
        long last = logged == null ? view.queues().positionBefore(topic, queue, maxOffset) : logged.physicalOffset();
        return last < 0 || last <= position ? maxOffset : view.queues().searchPosition(topic, queue, position + 1);
    }

    /** Returns the next message of a queue from an offset on, unless it is outside the range of the query. */
    private static Optional<MessageRef> head(BrowseQuery query, IndexWindows index, int queue, long offset, long end) {
        return Optional.ofNullable(index.next(queue, offset))
                .filter(entry -> entry.physicalOffset() > query.after()
                        && entry.physicalOffset() <= end
                        && (query.newest()
                                ? entry.storeTimestampMs() >= query.fromMs()
                                : entry.storeTimestampMs() <= query.toMs()))
                .map(entry -> MessageRef.of(queue, entry));
    }

    MessageBatch queue(QueueQuery query) {
        int queues = RingInventory.existing(view, query.topic()).queues();
        if (query.queueId() < 0 || query.queueId() >= queues) {
            throw new CommandException(
                    ResponseCode.QUERY_NOT_FOUND, "topic " + query.topic() + " has no queue " + query.queueId());
        }
        long from = query.offset();
        List<MessageRef> chosen = new ArrayList<>();
        while (chosen.size() <= query.limit()) {
            from = view.firstReadable(query.topic(), query.queueId(), from);
            List<QueueEntry> entries =
                    view.read(query.topic(), query.queueId(), from, query.limit() + 1 - chosen.size());
            if (entries.isEmpty()) {
                break;
            }
            entries.forEach(entry -> chosen.add(MessageRef.of(query.queueId(), entry)));
            from = entries.getLast().queueOffset() + 1;
        }
        Page page = new Page(query.topic(), BrowseFilter.ALL, query.limit(), MessageView.PREVIEW_BYTES);
        int next = 0;
        while (next < chosen.size() && !page.isFull()) {
            page.offer(chosen.get(next++));
        }
        return page.batch(next < chosen.size(), appliedEnd(), null);
    }

    /**
     * Returns the message at a log position. Access was checked for the topic in the query, so a message of another
     * topic is reported as not found.
     */
    LoggedMessage locate(MessageQuery query) {
        WireMessage message = MessageLayout.read(require(query.topic(), query.position()));
        Frame frame = log.frameContaining(query.position());
        return new LoggedMessage(
                new DeadLetterStatus(message.topic()).annotate(MessageView.of(ring, message, query.bodyBytes())),
                frame == null ? LoggedMessage.NO_ENTRY : frame.index(),
                frame == null ? 0 : frame.term());
    }

    /** Like {@link #locate}, but returns the message in wire layout. */
    ByteBuffer require(String topic, long position) {
        ByteBuffer logged = stored.at(topic, position);
        QueueEntry archived = logged == null && view.queues().isOnlyArchived(topic, position)
                ? view.queues().archivedAt(topic, position)
                : null;
        ByteBuffer bytes = archived == null ? logged : archived.row();
        WireMessage message = bytes == null ? null : MessageLayout.read(bytes.duplicate());
        if (bytes == null
                || message == null
                || !(topic.equals(message.topic()) || topic.equals(destination(message)))) {
            throw new CommandException(
                    ResponseCode.QUERY_NOT_FOUND, "no message of " + topic + " starts at " + position);
        }
        return bytes.duplicate();
    }

    MessageView withoutBody(WireMessage message) {
        return MessageView.of(ring, message, 0);
    }

    /** Returns the real topic of a message, even while the message is stored at a delay level. */
    static String destination(WireMessage message) {
        String real = message.topic().equals(SystemTopics.SCHEDULE)
                ? MessageProperties.find(message.properties(), PropertyNames.REAL_TOPIC)
                : null;
        return real == null ? message.topic() : real;
    }
}
