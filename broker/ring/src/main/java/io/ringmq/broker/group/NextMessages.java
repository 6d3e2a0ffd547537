package io.ringmq.broker.group;

import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.lock.LockView;
import io.ringmq.broker.lock.QueueLock;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.state.Lag;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.QueueEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first unfinished message that a group's listener gets. A stock consumer commits the offset after its last
 * finished message, so the messages that its filter rejects may lie in between. Serves one response, and reads a bounded amount.
 */
public final class NextMessages {
    /** The result of a search that has reached its bound. */
    public static final long UNKNOWN = -1;

    private static final int CHUNK_ENTRIES = 256;
    private static final int ENTRY_COST_BYTES = 64;
    private static final long MAX_READ_BYTES = 32 << 20;

    private final SharedState view;
    private final StoredMessages stored;
    private final FilterCompiler filters;
    private final ConsumerGroups consumers;
    private final LockView locks;
    private long readBytes;

    public NextMessages(
            SharedState view, StoredMessages stored, FilterCompiler filters, ConsumerGroups consumers, LockView locks) {
        this.view = view;
        this.stored = stored;
        this.filters = filters;
        this.consumers = consumers;
        this.locks = locks;
    }

    /**
     * Returns the offset of that message, the end of the queue if there is none, or {@link #UNKNOWN}. Without a connected
     * consumer there is no filter.
     *
     * @throws RefusedException if the filter is invalid, or a message cannot be read now
     */
    public long of(String group, String topic, Lag lag) {
        PopProgress popped = view.popProgress(group, topic, lag.queueId());
        Subscription subscription = subscription(group, topic, lag.queueId());
        if (subscription == null || (popped != null && popped.inFlight() > 0)) {
            return lag.next();
        }
        MessageFilter filter = filters.compile(topic, subscription.expressionType(), subscription.expression());
        long from = lag.next();
        for (int count = 1; from < lag.maxOffset(); count = CHUNK_ENTRIES) {
            List<QueueEntry> entries = view.read(topic, lag.queueId(), from, count);
            for (QueueEntry entry : entries) {
                if (readBytes > MAX_READ_BYTES) {
                    return UNKNOWN;
                }
                if (matches(filter, entry)) {
                    return entry.queueOffset();
                }
            }
            from = entries.isEmpty() ? lag.maxOffset() : entries.getLast().queueOffset() + 1;
        }
        return lag.maxOffset();
    }

    /** Like {@link #of}, but returns {@link #UNKNOWN} instead of refusing. */
    public long ifAtHand(String group, String topic, Lag lag) {
        try {
            return of(group, topic, lag);
        } catch (RefusedException | OffsetRemovedException unreadable) {
            return UNKNOWN;
        }
    }

    /** The members may differ, and then the owner of the lock counts. */
    private @Nullable Subscription subscription(String group, String topic, int queueId) {
        QueueLock lock = locks.lock(group, topic, queueId);
        ConsumerProfile own = lock == null ? null : consumers.profileOfMember(group, lock.owner());
        ConsumerProfile profile = own == null ? consumers.profile(group) : own;
        return profile == null ? null : profile.subscriptions().get(topic);
    }

    private boolean matches(MessageFilter filter, QueueEntry entry) {
        boolean mayMatch = filter.mayMatch(entry.tagHash());
        boolean reads = mayMatch && filter.readsMessages();
        readBytes += ENTRY_COST_BYTES + (reads || entry.isRow() ? entry.sizeBytes() : 0);
        return reads ? filter.matches(stored.read(List.of(entry)), 0) : mayMatch;
    }
}
