package io.ringmq.broker.inspect;

import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.timer.Timers;
import io.ringmq.broker.transaction.PendingTransaction;
import io.ringmq.broker.transaction.Transactions;
import io.ringmq.console.inspect.Queries.WaitingQuery;
import io.ringmq.console.inspect.Reports.Backlog;
import io.ringmq.console.inspect.Reports.Waiting;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Messages that no consumer sees yet: timed ones, those at a delay level, and halves of transactions. Thread-safe. */
final class WaitingMessages {
    /** A list ends early when its messages have this many bytes, for each is read whole. */
    private static final long MAX_READ_BYTES = 128L << 20;

    private final String ring;
    private final RingView view;
    private final StoredMessages stored;
    private final Timers timers;
    private final Transactions transactions;

    /** The beginning of a list, within its bounds. */
    private static final class Taken {
        private final List<Waiting> items = new ArrayList<>();
        private final int limit;
        private long bytes;

        Taken(int limit) {
            this.limit = limit;
        }

        boolean hasRoom() {
            return items.size() < limit && bytes < MAX_READ_BYTES;
        }

        void add(Waiting item) {
            items.add(item);
            bytes += item.bytes();
        }
    }

    WaitingMessages(String ring, RingView view, StoredMessages stored, Timers timers, Transactions transactions) {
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

    /** Merges the timers with the delay levels, whose index has the due time in the place of a tag's hash. */
    Backlog timed(WaitingQuery query) {
        Queue<QueueEntry> delayed = new PriorityQueue<>(
                Comparator.comparingLong(QueueEntry::tagHash).thenComparingLong(QueueEntry::physicalOffset));
        levels().forEach(level -> delayed.addAll(
                view.read(SystemTopics.SCHEDULE, level, firstWaiting(level), Math.max(1, query.limit()))));
        Taken taken = new Taken(query.limit());
        timers.visit((key, message) -> {
            takeDelayed(delayed, key.dueMs(), taken);
            if (taken.hasRoom()) {
                taken.add(item(message, key.position(), key.dueMs(), null));
            }
            return taken.hasRoom();
        });
        takeDelayed(delayed, Long.MAX_VALUE, taken);
        return new Backlog(taken.items, timedCount());
    }

    private void takeDelayed(Queue<QueueEntry> delayed, long untilMs, Taken taken) {
        while (taken.hasRoom() && !delayed.isEmpty() && delayed.element().tagHash() <= untilMs) {
            QueueEntry entry = delayed.remove();
            taken.add(item(stored.read(List.of(entry)), entry.physicalOffset(), entry.tagHash(), null));
        }
    }

    Backlog transactions(WaitingQuery query) {
        Taken taken = new Taken(query.limit());
        for (PendingTransaction half : transactions.due(Long.MAX_VALUE, query.limit())) {
            ByteBuffer message = taken.hasRoom() ? transactions.halfMessage(half.number()) : null;
            if (message != null) {
                taken.add(item(message, half.physicalOffset(), half.nextCheckMs(), half));
            }
        }
        return new Backlog(taken.items, transactionCount());
    }

    private Waiting item(ByteBuffer bytes, long position, long dueMs, @Nullable PendingTransaction half) {
        WireMessage message = MessageLayout.read(bytes);
        return new Waiting(
                ring,
                position,
                MessageBrowser.destination(message),
                MessageProperties.find(message.properties(), PropertyNames.UNIQ_KEY),
                message.bornTimestampMs(),
                message.body().remaining(),
                dueMs,
                half == null ? null : half.group(),
                half == null ? null : half.checks());
    }
}
