package io.ringmq.broker.ring;

import io.ringmq.broker.access.Hints;
import io.ringmq.broker.access.UserTable;
import io.ringmq.broker.compaction.RowEntries;
import io.ringmq.broker.compaction.RowStore;
import io.ringmq.broker.lite.LiteState;
import io.ringmq.broker.lock.QueueLocks;
import io.ringmq.broker.pop.PopState;
import io.ringmq.broker.quota.QuotaTable;
import io.ringmq.broker.send.DeduplicationState;
import io.ringmq.broker.send.IdempotentProducers;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.ByteUsage;
import io.ringmq.broker.state.DeletionNotifier;
import io.ringmq.broker.state.OrderedTopics;
import io.ringmq.broker.state.RingState;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StatePart;
import io.ringmq.broker.state.WatchedGroups;
import io.ringmq.broker.table.StepApplier;
import io.ringmq.broker.timer.TimerState;
import io.ringmq.broker.transaction.TransactionState;
import io.ringmq.broker.verify.VerifyTrigger;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateStore;
import java.util.List;
import java.util.Map;

/**
 * The state of a ring as computed from its log, divided by feature.
 *
 * @param fold applies the log to all other parts
 */
public record RingParts(
        RingState fold,
        SharedState shared,
        PopState pops,
        LiteState lite,
        TimerState timers,
        TransactionState transactions,
        QueueLocks locks,
        OrderedTopics ordered,
        WatchedGroups watched,
        VerifyTrigger marks,
        UserTable users,
        Hints hints,
        QuotaTable quotas,
        DeduplicationState sent,
        IdempotentProducers producers,
        RowStore rows,
        DeletionNotifier deletions) {

    /** Returns the bytes that waiting messages have reserved in the budget of rows, by topic. Thread-safe. */
    public ByteUsage waitingRows() {
        return timers.held().usage().plus(transactions.heldRows());
    }

    /**
     * Returns the approximate size of the live data in the families that clients can fill with large values.
     * Thread-safe.
     */
    public Map<Family, Long> liveBytes() {
        return Map.of(
                Family.ROWS,
                rows.bytes(),
                Family.ROW_KEYS,
                rows.bytes(),
                Family.LITE,
                lite.view().bytes(),
                Family.TIMERS,
                timers.bytes(),
                Family.TRANSACTIONS,
                transactions.storedBytes());
    }

    /**
     * Loads the state as of {@link StateStore#appliedIndex()}.
     *
     * @param store used exclusively by the state from now on, but closed by the caller
     */
    public static RingParts load(StateStore store, ApplyListener listener) {
        SharedState shared = SharedState.load(store);
        LiteState lite = LiteState.load(store, shared);
        PopState pops = PopState.load(store, shared, lite);
        TimerState timers = TimerState.load(store, shared);
        TransactionState transactions = TransactionState.load(store, shared);
        QueueLocks locks = QueueLocks.load(store, shared);
        OrderedTopics ordered = loadOrdered(store, shared, locks, pops);
        WatchedGroups watched = WatchedGroups.load(store, shared);
        Hints hints = Hints.load(store);
        VerifyTrigger marks = new VerifyTrigger();
        UserTable users = UserTable.load(store, shared::featureLevel);
        QuotaTable quotas = QuotaTable.load(store, shared, users::has);
        users.onDelete(quotas::userDeleted);
        DeduplicationState sent = DeduplicationState.load(store, shared);
        IdempotentProducers producers = IdempotentProducers.load(store);
        RowStore rows = RowStore.load(store, shared);
        shared.queues().setRowSource(new RowEntries(rows.view()));
        StepApplier steps = new StepApplier(shared, rows, producers, pops);
        DeletionNotifier deletions = new DeletionNotifier();
        List<StatePart> features = List.of(
                sent,
                producers,
                pops,
                lite,
                pops.lite(),
                timers,
                timers.held(),
                transactions,
                locks,
                ordered,
                watched,
                marks,
                users,
                hints,
                quotas,
                rows,
                steps,
                shared.archive(),
                shared.retention(),
                deletions);
        return new RingParts(
                new RingState(store, shared, features, listener),
                shared,
                pops,
                lite,
                timers,
                transactions,
                locks,
                ordered,
                watched,
                marks,
                users,
                hints,
                quotas,
                sent,
                producers,
                rows,
                deletions);
    }

    private static OrderedTopics loadOrdered(StateStore store, SharedState shared, QueueLocks locks, PopState pops) {
        OrderedTopics ordered = OrderedTopics.load(store, shared);
        locks.onLock(ordered::consumedInOrder);
        pops.onOrderedPop(ordered::consumedInOrder);
        return ordered;
    }
}
