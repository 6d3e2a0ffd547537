package io.ringmq.broker.pop;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.budget.ByteCost;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.ByteUsage;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.topic.CatalogBudgets;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Computes the budget costs of pops. In-flight messages and the per-queue state of groups have separate budgets, so
 * that groups that already pop can continue when there is no capacity for new ones. Thread-safe.
 */
final class PopBudgets {
    private static final long FULL_POP_BYTES = PopUsage.ofMessages(32, "");

    /** Pops may begin in the first half of the reserve, which leaves the rest for renewals. */
    private static final int RESERVE_DIVISOR = 16;

    private final CatalogBudgets catalog;
    private final PopState pops;
    private final Budget messages;
    private final Budget poppedQueues;
    private final LongAdder refusals;

    PopBudgets(Budgets budgets, CatalogBudgets catalog, PopState pops, ByteUsage liteSubscribers) {
        this.catalog = catalog;
        this.pops = pops;
        messages = budgets.ofHeap(
                Share.POPPED_MESSAGES,
                "acknowledge messages sooner",
                pops.usage().messages.usage());
        poppedQueues = budgets.ofHeap(
                Share.POPPED_QUEUES,
                "delete groups that no longer pop",
                pops.usage().queues.usage().plus(liteSubscribers));
        refusals = budgets.counter(messages.name());
    }

    /**
     * Checks a group's share of the budget. Without users, each group has its own share, so that a consumer that never
     * acknowledges cannot block the others.
     *
     * @throws RefusedException with OVER_BUDGET if the group may have no more messages in flight
     */
    void requireShare(@Nullable String user, String group) {
        if (user == null
                && !mayUseReserve(group)
                && pops.usage().messages.of(group) > Math.max(0, messages.limitBytes() - messages.usedBytes())) {
            refusals.increment();
            throw new RefusedException(
                    Reason.OVER_BUDGET,
                    "group " + group + " has used up its share of the ring's budget for " + messages.name() + " ("
                            + messages.limitBytes() + " bytes, of which a group may hold as many as stay free);"
                            + " acknowledge messages sooner, or give all nodes a larger heap");
        }
    }

    /** Many groups together can fill the budget. A known group with few messages in flight can then continue. */
    private boolean mayUseReserve(String group) {
        return pops.usage().messages.of(group) < FULL_POP_BYTES
                && pops.usage().queues.of(group) > 0
                && messages.excessBytes() < messages.limitBytes() / RESERVE_DIVISOR;
    }

    /**
     * Checks that the budget allows the group to pop from a queue.
     *
     * @throws RefusedException with OVER_BUDGET if the group has not popped from the queue before and the budget is
     *     full
     */
    void requireQueueCapacity(@Nullable String user, GroupQueue queue) {
        String refusal =
                pops.find(queue) != null ? null : queueCost(user, queue).refusal();
        refusal = refusal == null && pops.find(queue) == null
                ? offsetCost(user, queue).refusal()
                : refusal;
        if (refusal != null) {
            throw new RefusedException(Reason.OVER_BUDGET, refusal);
        }
    }

    /**
     * Returns the record of a take with its cost attached.
     *
     * @param attemptId empty unless the messages are popped in order
     */
    ProposedRecord withCost(@Nullable String user, PopCommand.Take take, String attemptId, ProposedRecord record) {
        long bytes = PopUsage.ofMessages(take.offsets().size(), attemptId);
        String group = take.queue().group();
        ByteCost cost = messages.cost(user, group, bytes);
        boolean fromReserve = user == null && mayUseReserve(group);
        return withQueueCost(user, take.queue(), (fromReserve ? cost.fromReserve() : cost).attachTo(record));
    }

    /** Returns the record of a take from lite topics with its cost attached. */
    ProposedRecord withCost(@Nullable String user, LitePopCommand.Take take) {
        long holder = take.held() ? PopUsage.ofHolder(take.clientId()) : 0;
        long bytes = take.parts().stream()
                .filter(part -> !part.positions().isEmpty())
                .mapToLong(part -> PopUsage.ofMessages(part.positions().size(), take.attemptId())
                        + LiteBatches.heapBytes(
                                take.group(), part.name(), part.positions().size())
                        + holder)
                .sum();
        return messages.cost(user, take.group(), bytes).attachTo(take.toRecord());
    }

    /**
     * Returns the record of a renewal with its cost attached. It may use the reserve, because the holder belongs to
     * messages that were already popped.
     */
    ProposedRecord withCost(@Nullable String user, PopCommand.Renew renew) {
        return messages.cost(user, renew.batch().queue().group(), PopUsage.ofHolder(renew.holder()))
                .fromReserve()
                .attachTo(renew.toRecord());
    }

    /** Adds the cost of the group's per-queue state to the record of a take, if that state does not exist yet. */
    ProposedRecord withQueueCost(@Nullable String user, GroupQueue queue, ProposedRecord record) {
        return pops.find(queue) != null
                ? record
                : queueCost(user, queue).attachTo(offsetCost(user, queue).attachTo(record));
    }

    /** Returns the cost of the offset that a pop commits for its group. */
    private ByteCost offsetCost(@Nullable String user, GroupQueue queue) {
        return ofOffsets(user, List.of(new OffsetCommit(queue.group(), queue.topic(), queue.queueId(), 0)));
    }

    /**
     * Returns the cost of offsets.
     *
     * @param offsets at least one offset, all of the same group
     */
    ByteCost ofOffsets(@Nullable String user, List<OffsetCommit> offsets) {
        return catalog.ofOffsets(user, offsets.get(0).group(), offsets);
    }

    private ByteCost queueCost(@Nullable String user, GroupQueue queue) {
        ByteCost cost = poppedQueues.cost(user, queue.group(), PopUsage.ofQueue(queue));
        // The retry queue that the broker creates may use the reserve, because it serves messages that were already
        // popped.
        return queue.queueId() == 0 && PopTopics.isRetry(queue.group(), queue.topic()) ? cost.fromReserve() : cost;
    }

    ProposedRecord withCost(@Nullable String user, PopCommand.Mode mode) {
        boolean grows = mode.pop() && !pops.mode(mode.group(), mode.topic()).pop();
        return poppedQueues
                .cost(user, mode.group(), grows ? PopUsage.ofMode(mode.group(), mode.topic()) : 0)
                .attachTo(mode.toRecord());
    }
}
