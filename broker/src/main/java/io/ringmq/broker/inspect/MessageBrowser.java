package io.ringmq.broker.inspect;

import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.console.inspect.Message;
import io.ringmq.console.inspect.Queries.BrowseQuery;
import io.ringmq.console.inspect.Queries.MessageQuery;
import io.ringmq.console.inspect.Queries.QueueQuery;
import io.ringmq.console.inspect.Reports.Found;
import io.ringmq.console.inspect.Reports.Logged;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.FramePosition;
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

/** Reads messages for people, without a consumer group and without moving any offset. Thread-safe. */
final class MessageBrowser {
    /** No further message is read for an answer once this much was read or is to be sent. */
    static final int MAX_BYTES = 4 << 20;

    private final String ring;
    private final CommitLog log;
    private final SharedState view;
    private final StoredMessages stored;

    /** Where a message is. It is read when its turn comes: the rows of all queues would not fit into memory. */
    private record Head(int queue, long offset, long position) {}

    /** Tells of the messages of one answer whether they are handled, if they are dead letters. */
    private final class Marks {
        private final String topic;
        private final Map<Integer, DeadLetterMarks> byQueue = new HashMap<>();

        Marks(String topic) {
            this.topic = topic;
        }

        DeadLetterMarks of(int queue) {
            return byQueue.computeIfAbsent(queue, any -> new DeadLetterMarks(view, topic, queue));
        }

        Message on(Message message) {
            return TopicNames.isDeadLetter(topic)
                    ? message.marked(of(message.queue()).isHandled(message.offset()))
                    : message;
        }

        Found on(Found found) {
            return new Found(found.messages().stream().map(this::on).toList(), found.more(), found.end());
        }
    }

    MessageBrowser(String ring, CommitLog log, SharedState view, StoredMessages stored) {
        this.ring = ring;
        this.log = log;
        this.view = view;
        this.stored = stored;
    }

    /**
     * Merges the queues of a topic by position.
     *
     * @param onlyOpen whether to leave out dead letters that are handled
     */
    Found browse(BrowseQuery query, boolean onlyOpen) {
        int queues = Census.existing(view, query.topic()).queues();
        // Taken first: what is applied while the queues are read could be seen in one and missed in another.
        long end = appliedEnd();
        Comparator<Head> order = Comparator.comparingLong(Head::position);
        Queue<Head> heads = new PriorityQueue<>(query.newest() ? order.reversed() : order);
        Marks marks = new Marks(query.topic());
        boolean skips = onlyOpen && !query.newest() && TopicNames.isDeadLetter(query.topic());
        for (int queue = 0; queue < queues; queue++) {
            long first = start(query, queue, end);
            head(query, queue, skips ? marks.of(queue).nextOpen(first) : first, end)
                    .ifPresent(heads::add);
        }
        List<Head> chosen = new ArrayList<>();
        while (!heads.isEmpty() && chosen.size() <= query.limit()) {
            Head head = heads.remove();
            chosen.add(head);
            long next = head.offset() + (query.newest() ? -1 : 1);
            head(query, head.queue(), skips ? marks.of(head.queue()).nextOpen(next) : next, end)
                    .ifPresent(heads::add);
        }
        return marks.on(read(query.topic(), chosen, query.limit(), query.bodyBytes(), end));
    }

    private long appliedEnd() {
        FramePosition applied = log.position(view.appliedIndex());
        return (applied == null ? log.startOffset() : applied.endOffset()) - 1;
    }

    private long start(BrowseQuery query, int queue, long end) {
        if (query.newest()) {
            return firstBehind(query.topic(), queue, end) - 1;
        }
        long byTime = view.offsetByTimestamp(query.topic(), queue, query.fromMs(), Boundary.LOWER);
        return query.after() < 0 ? byTime : Math.max(byTime, firstBehind(query.topic(), queue, query.after()));
    }

    /** Tries the end of the queue first, where a tail finds its answer. */
    private long firstBehind(String topic, int queue, long position) {
        long maxOffset = view.maxOffset(topic, queue);
        QueueEntry last = view.lastBefore(topic, queue, maxOffset);
        return last == null || last.physicalOffset() <= position
                ? maxOffset
                : view.firstFrom(topic, queue, position + 1);
    }

    /** The message at an offset, or in a gap the next one in the direction of the query. */
    private Optional<Head> head(BrowseQuery query, int queue, long offset, long end) {
        Optional<QueueEntry> next = query.newest()
                ? Optional.ofNullable(view.lastBefore(query.topic(), queue, offset + 1))
                : view.read(query.topic(), queue, offset, 1).stream().findFirst();
        return next.filter(entry -> entry.physicalOffset() > query.after()
                        && entry.physicalOffset() <= end
                        && entry.storeTimestampMs() <= query.toMs())
                .map(entry -> new Head(queue, entry.queueOffset(), entry.physicalOffset()));
    }

    Found queue(QueueQuery query) {
        int queues = Census.existing(view, query.topic()).queues();
        if (query.queueId() < 0 || query.queueId() >= queues) {
            throw new CommandException(
                    ResponseCode.QUERY_NOT_FOUND, "topic " + query.topic() + " has no queue " + query.queueId());
        }
        long from = Math.max(query.offset(), view.minOffset(query.topic(), query.queueId()));
        List<Head> chosen = new ArrayList<>();
        while (chosen.size() <= query.limit()) {
            List<QueueEntry> entries =
                    view.read(query.topic(), query.queueId(), from, query.limit() + 1 - chosen.size());
            if (entries.isEmpty()) {
                break;
            }
            entries.forEach(
                    entry -> chosen.add(new Head(query.queueId(), entry.queueOffset(), entry.physicalOffset())));
            from = entries.get(entries.size() - 1).queueOffset() + 1;
        }
        return new Marks(query.topic())
                .on(read(query.topic(), chosen, query.limit(), Message.PREVIEW_BYTES, appliedEnd()));
    }

    /** Leaves out what retention or compaction has removed meanwhile. */
    private Found read(String topic, List<Head> chosen, int limit, int bodyBytes, long end) {
        List<Message> messages = new ArrayList<>();
        long bytes = 0;
        int next = 0;
        while (next < chosen.size() && messages.size() < limit && bytes < MAX_BYTES) {
            Head head = chosen.get(next++);
            ByteBuffer found = stored.inQueue(topic, head.queue(), head.offset());
            if (found != null) {
                int sizeBytes = found.remaining();
                Message message = Message.of(ring, MessageLayout.read(found), bodyBytes);
                messages.add(message);
                bytes += Math.max(sizeBytes, message.body().base64().length());
            }
        }
        messages.sort(Comparator.comparingLong(Message::position));
        return new Found(messages, next < chosen.size(), end);
    }

    /** Rights are checked for the topic that the query names, so a message of another one is not found. */
    Logged locate(MessageQuery query) {
        ByteBuffer bytes = stored.at(query.topic(), query.position());
        WireMessage message = bytes == null ? null : MessageLayout.read(bytes);
        Frame frame = bytes == null ? null : log.frameContaining(query.position());
        if (message == null
                || !(query.topic().equals(message.topic()) || query.topic().equals(destination(message)))) {
            throw new CommandException(
                    ResponseCode.QUERY_NOT_FOUND, "no message of " + query.topic() + " starts at " + query.position());
        }
        return new Logged(
                new Marks(message.topic()).on(Message.of(ring, message, query.bodyBytes())),
                frame == null ? Logged.NO_ENTRY : frame.index(),
                frame == null ? 0 : frame.term());
    }

    /** The topic that a message is for, also while it waits at a delay level. */
    static String destination(WireMessage message) {
        String real = message.topic().equals(SystemTopics.SCHEDULE)
                ? MessageProperties.find(message.properties(), PropertyNames.REAL_TOPIC)
                : null;
        return real == null ? message.topic() : real;
    }
}
