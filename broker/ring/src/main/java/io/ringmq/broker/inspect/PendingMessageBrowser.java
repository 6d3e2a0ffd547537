package io.ringmq.broker.inspect;

import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StoredMessageFields;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.timer.TimerKey;
import io.ringmq.broker.timer.TimerState;
import io.ringmq.broker.transaction.PendingTransaction;
import io.ringmq.broker.transaction.TransactionState;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.MessageView;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.Queries.WaitingLocation;
import io.ringmq.server.inspect.Queries.WaitingQuery;
import io.ringmq.server.inspect.Queries.WaitingSearch;
import io.ringmq.server.inspect.QueryResults.Backlog;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.QueryResults.WaitingDetail;
import io.ringmq.server.inspect.QueryResults.WaitingPage;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the messages that are not yet visible to consumers: timed messages, messages at a delay level, and half
 * messages. Thread-safe.
 */
final class PendingMessageBrowser {
    /** A listing ends early after this many message bytes, because every message is read in full. */
    static final long MAX_READ_BYTES = 128L << 20;

    /**
     * The minimum number of bytes charged against that limit for reading one message from the state and from the log,
     * respectively.
     */
    private static final int STATE_COST_BYTES = 1 << 10;

    private static final int LOG_COST_BYTES = 8 << 10;

    private static final TimerKey START = new TimerKey(0, 0);

    private final String ring;
    private final SharedState view;
    private final StoredMessages stored;
    private final TimerState timers;
    private final TransactionState transactions;

    /** The next message of a delay level. */
    private record Head(int level, QueueEntry entry) {}

    /** Receives pending messages in the order of their due times. */
    private interface Visitor {
        /**
         * Visits one message, and returns whether to continue.
         *
         * @param cost the cost in bytes of reading the message
         */
        boolean visit(Waiting item, WireMessage message, long cost);
    }

    /** Collects the first items of a listing, up to the limits on count and bytes. */
    private static final class PageCollector implements Visitor {
        private final List<Waiting> items = new ArrayList<>();
        private final int limit;
        private final BiPredicate<Waiting, WireMessage> filter;
        private long maxBytes = MAX_READ_BYTES;
        private long bytes;
        private boolean onlyCounts;
        private long counted;
        private @Nullable TimerKey resumeAt;

        PageCollector(int limit, BiPredicate<Waiting, WireMessage> filter) {
            this.limit = limit;
            this.filter = filter;
        }

        @Override
        public boolean visit(Waiting item, WireMessage message, long cost) {
            // A full page resumes at the next matching message, because the caller may not be allowed to see the due
            // times of other messages.
            boolean matches = filter.test(item, message);
            TimerKey key = new TimerKey(item.dueAt(), item.position());
            if (matches && !onlyCounts && items.size() == limit) {
                resumeAt = key;
                return false;
            }
            if (!charge(key, cost)) {
                return false;
            }
            if (matches && onlyCounts) {
                counted++;
            } else if (matches) {
                items.add(item);
            }
            return true;
        }

        /** Charges the cost of reading a message, and returns whether the listing may continue. */
        boolean charge(TimerKey key, long cost) {
            if (bytes >= maxBytes) {
                resumeAt = key;
                return false;
            }
            bytes += cost;
            return true;
        }
    }

    PendingMessageBrowser(
            String ring, SharedState view, StoredMessages stored, TimerState timers, TransactionState transactions) {
        this.ring = ring;
        this.view = view;
        this.stored = stored;
        this.timers = timers;
        this.transactions = transactions;
    }

    long timedCount() {
        return timers.pending()
                + levels().mapToLong(level ->
                                Math.max(0, view.maxOffset(SystemTopics.SCHEDULE, level) - firstWaiting(level)))
                        .sum();
    }

    long transactionCount() {
        return transactions.pendingCount();
    }

    private IntStream levels() {
        TopicConfig schedule = view.topic(SystemTopics.SCHEDULE);
        return IntStream.range(0, schedule == null ? 0 : schedule.queues());
    }

    private long firstWaiting(int level) {
        return Math.max(
                view.minOffset(SystemTopics.SCHEDULE, level),
                view.committedOffset(SystemTopics.SCHEDULE_GROUP, SystemTopics.SCHEDULE, level));
    }

    Backlog timedBacklog(WaitingQuery query) {
        PageCollector page = new PageCollector(query.limit(), (item, message) -> true);
        visitTimed(START, null, page);
        return new Backlog(page.items, timedCount());
    }

    Backlog transactions(WaitingQuery query) {
        PageCollector page = new PageCollector(query.limit(), (item, message) -> true);
        visitHalfMessages(transactions.due(Long.MAX_VALUE).limit(query.limit()).toList(), page);
        return new Backlog(page.items, transactionCount());
    }

    /**
     * Searches the pending messages. They have no index, so the search is a sequential scan.
     *
     * @param fromPosition the lowest position among the messages that are due at the query's earliest time
     * @param onlyCounts whether to count the matches instead of listing them
     */
    WaitingPage find(WaitingSearch query, long fromPosition, boolean onlyCounts) {
        String topic = RingInventory.existing(view, query.topic()).name();
        PageCollector page = new PageCollector(
                query.limit(),
                (item, message) -> belongsTo(topic, item, message) && matches(item, message, query.search()));
        page.onlyCounts = onlyCounts;
        TimerKey from = new TimerKey(Math.max(0, query.fromMs()), Math.max(0, fromPosition));
        if (query.transactions()) {
            visitHalfMessages(
                    halfMessages(half -> half.topic().equals(topic) && key(half).compareTo(from) >= 0), page);
        } else {
            visitTimed(from, topic, page);
        }
        TimerKey next = page.resumeAt;
        return next == null
                ? new WaitingPage(page.items, page.counted, null, null)
                : new WaitingPage(page.items, page.counted, next.dueMs(), next.position());
    }

    /**
     * Counts the half messages, and the timed messages that a search of {@code maxBytes} reaches.
     *
     * @param only the topic; null for all
     */
    PendingCount count(@Nullable String only, long maxBytes) {
        Map<String, Long> counts = new HashMap<>();
        PageCollector search = new PageCollector(1, (item, message) -> {
            if (belongsTo(only == null ? item.topic() : only, item, message)) {
                counts.merge(item.topic(), 1L, Long::sum);
            }
            return false;
        });
        search.maxBytes = maxBytes;
        visitTimed(START, only, search);
        halfMessages(half -> only == null || half.topic().equals(only))
                .forEach(half -> counts.merge(half.topic(), 1L, Long::sum));
        return new PendingCount(counts, search.resumeAt == null);
    }

    /**
     * Returns whether a pending message belongs to the topic. A timer of a deleted topic does not belong to a new topic
     * of the same name.
     */
    private boolean belongsTo(String topic, Waiting item, WireMessage message) {
        boolean isTimer = item.checks() == null && !message.topic().equals(SystemTopics.SCHEDULE);
        return item.topic().equals(topic) && (!isTimer || timers.waitsAt(topic, item.position(), item.dueAt()));
    }

    private static boolean matches(Waiting item, WireMessage message, String search) {
        String keys = MessageProperties.find(message.properties(), PropertyNames.KEYS);
        return search.isEmpty()
                || search.equalsIgnoreCase(item.id())
                || search.equalsIgnoreCase(MessageIds.encode(message.storeHost(), item.position()))
                || (keys != null && Arrays.asList(keys.split(" ")).contains(search));
    }

    /**
     * Returns the pending message at a log position. Access was checked for the topic in the query, so a message of
     * another topic is reported as not found.
     */
    WaitingDetail locate(WaitingLocation query) {
        List<WaitingDetail> found = new ArrayList<>();
        Visitor first = (item, message, cost) -> {
            if (item.position() == query.position() && belongsTo(query.topic(), item, message)) {
                found.add(new WaitingDetail(
                        item,
                        MessageView.of(
                                ring,
                                message.withOffsets(message.queueOffset(), item.position()),
                                Queries.MAX_BODY_BYTES)));
            }
            return false;
        };
        if (query.transactions()) {
            visitHalfMessages(halfMessages(half -> half.physicalOffset() == query.position()), first);
        } else if (query.position() >= 0 && timers.waitsAt(query.topic(), query.position(), query.dueMs())) {
            timers.visit(new TimerKey(query.dueMs(), query.position()), (key, bytes) -> visitTimer(key, bytes, first));
        } else {
            delayedAt(query.position()).ifPresent(entry -> visitDelayed(entry, first));
        }
        if (found.isEmpty()) {
            throw new CommandException(
                    ResponseCode.QUERY_NOT_FOUND, "no message of " + query.topic() + " waits at " + query.position());
        }
        return found.get(0);
    }

    private Optional<QueueEntry> delayedAt(long position) {
        return Optional.ofNullable(stored.at(position))
                .map(MessageLayout::read)
                .filter(message -> message.topic().equals(SystemTopics.SCHEDULE)
                        && message.queueOffset() >= firstWaiting(message.queueId()))
                .flatMap(message ->
                        view.read(SystemTopics.SCHEDULE, message.queueId(), message.queueOffset(), 1).stream()
                                .findFirst());
    }

    /**
     * Visits timers and delayed messages, merged by due time and position. The index of a delay level stores the due time in place
     * of the tag hash.
     *
     * @param topic the only topic of interest; null for all topics
     */
    private void visitTimed(TimerKey from, @Nullable String topic, PageCollector page) {
        Queue<Head> delayed = new PriorityQueue<>(Comparator.comparing((Head head) -> key(head.entry())));
        levels().forEach(level -> addHead(delayed, level, firstDue(level, from)));
        // The placeholders of delayed messages are stored as timers of the schedule topic.
        if (topic == null || timers.mayHave(topic) || timers.mayHave(SystemTopics.SCHEDULE)) {
            timers.visit(
                    from,
                    (key, bytes) -> visitDelayed(delayed, key, page)
                            && (mayBelongTo(topic, bytes)
                                    ? visitTimer(key, bytes, page)
                                    : page.charge(key, costOf(bytes))));
        }
        if (page.resumeAt == null) {
            visitDelayed(delayed, new TimerKey(Long.MAX_VALUE, Long.MAX_VALUE), page);
        }
    }

    /** Returns whether a timer may belong to the topic. Decodes no string other than the topic name. */
    private static boolean mayBelongTo(@Nullable String topic, ByteBuffer timer) {
        StoredMessageFields fields = topic == null ? null : StoredMessageFields.read(timer);
        return fields == null || fields.topic().equals(topic) || fields.topic().equals(SystemTopics.SCHEDULE);
    }

    private static int costOf(ByteBuffer timer) {
        return Math.max(STATE_COST_BYTES, timer.remaining());
    }

    /**
     * Returns the first offset of a delay level that is not before a key. A binary search works because all
     * messages of a level have the same delay.
     */
    private long firstDue(int level, TimerKey from) {
        long low = firstWaiting(level);
        long high = from.dueMs() == 0 ? low : view.maxOffset(SystemTopics.SCHEDULE, level);
        while (low < high) {
            long probe = (low + high) >>> 1;
            List<QueueEntry> entry = view.read(SystemTopics.SCHEDULE, level, probe, 1);
            if (entry.isEmpty() || key(entry.get(0)).compareTo(from) < 0) {
                low = probe + 1;
            } else {
                high = probe;
            }
        }
        return low;
    }

    private TimerKey key(QueueEntry delayed) {
        return new TimerKey(dueMs(delayed), delayed.physicalOffset());
    }

    /** Half messages of one due time are listed by their numbers, which rise with their positions. */
    private TimerKey key(PendingTransaction half) {
        return new TimerKey(dueMs(half), half.physicalOffset());
    }

    /** Returns the due time in wall-clock time, which the keys of timers also use. */
    private long dueMs(QueueEntry delayed) {
        return view.time().toWallMs(delayed.tagHash());
    }

    private long dueMs(PendingTransaction half) {
        return view.time().toWallMs(half.nextCheckMs());
    }

    private void addHead(Queue<Head> delayed, int level, long offset) {
        view.read(SystemTopics.SCHEDULE, level, offset, 1).forEach(entry -> delayed.add(new Head(level, entry)));
    }

    private boolean visitDelayed(Queue<Head> delayed, TimerKey until, Visitor visitor) {
        while (!delayed.isEmpty() && key(delayed.element().entry()).compareTo(until) <= 0) {
            Head head = delayed.remove();
            if (!visitDelayed(head.entry(), visitor)) {
                return false;
            }
            addHead(delayed, head.level(), head.entry().queueOffset() + 1);
        }
        return true;
    }

    private boolean visitDelayed(QueueEntry entry, Visitor visitor) {
        WireMessage message = MessageLayout.read(stored.read(List.of(entry)));
        return visitor.visit(
                item(message, entry.physicalOffset(), dueMs(entry), null),
                message,
                Math.max(LOG_COST_BYTES, entry.sizeBytes()));
    }

    private boolean visitTimer(TimerKey key, ByteBuffer bytes, Visitor visitor) {
        int cost = costOf(bytes);
        WireMessage message = MessageLayout.read(bytes);
        return visitor.visit(item(message, key.position(), key.dueMs(), null), message, cost);
    }

    private List<PendingTransaction> halfMessages(Predicate<PendingTransaction> filter) {
        return transactions.due(Long.MAX_VALUE).filter(filter).toList();
    }

    private void visitHalfMessages(List<PendingTransaction> halves, Visitor visitor) {
        for (PendingTransaction half : halves) {
            ByteBuffer bytes = transactions.halfMessage(half.number());
            WireMessage message = bytes == null ? null : MessageLayout.read(bytes);
            if (message != null
                    && !visitor.visit(
                            item(message, half.physicalOffset(), dueMs(half), half),
                            message,
                            Math.max(LOG_COST_BYTES, half.sizeBytes()))) {
                return;
            }
        }
    }

    private Waiting item(WireMessage message, long position, long dueMs, @Nullable PendingTransaction half) {
        String id = MessageProperties.find(message.properties(), PropertyNames.UNIQ_KEY);
        return new Waiting(
                ring,
                position,
                MessageBrowser.destination(message),
                id,
                message.bornTimestampMs(),
                message.body().remaining(),
                dueMs,
                half == null ? null : half.group(),
                half == null ? null : half.checks(),
                half == null && id != null && !message.topic().equals(SystemTopics.SCHEDULE));
    }
}
