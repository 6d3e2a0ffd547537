package io.ringmq.broker.archive;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.ArchiveState;
import io.ringmq.broker.state.ByteUsage;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.topic.RetentionPolicy;
import org.jspecify.annotations.Nullable;

/**
 * The budget for the index of the archive. While it is full, sends to archived topics are refused. Rounds go on, because
 * the log that they release is larger than their blocks' entries. Thread-safe.
 */
public final class IndexBudget {
    /** The disk space that a block takes in the index, including its part of a pack's entry. */
    private static final int BYTES_PER_BLOCK = 64;

    private static final int DISK_PERCENT = 10;
    private static final String NAME = "archive index";
    private static final String REMEDY = "shorten the retention of topics with many queues";

    private final ArchiveState state;
    private final RetentionPolicy policy;
    private final Budget budget;

    IndexBudget(Budgets budgets, ArchiveState state, RetentionPolicy policy) {
        this.state = state;
        this.policy = policy;
        budget = budgets.ofDisk(
                NAME, DISK_PERCENT, REMEDY, new ByteUsage(() -> BYTES_PER_BLOCK * state.blocks(), topic -> 0));
    }

    /**
     * Checks that a topic may take another message.
     *
     * @throws RefusedException if it is archived and the index is full
     */
    public void requireSpace(String topicName) {
        RetainedTopic topic = state.topic(topicName);
        String refusal = topic != null && isFull() && topic.retentionMs() > policy.logRetentionMs()
                ? budget.cost(null, topicName, BYTES_PER_BLOCK).refusal()
                : null;
        if (refusal != null) {
            throw new RefusedException(Reason.OVER_BUDGET, refusal);
        }
    }

    /** Returns the text for the status if the budget is full, and otherwise null. */
    @Nullable
    String problem() {
        return isFull()
                ? "the budget for the " + NAME + " is used up, so archived topics take no messages; " + REMEDY
                        + ", or enlarge the disks"
                : null;
    }

    private boolean isFull() {
        return state.blocks() > 0 && budget.usedBytes() >= budget.limitBytes();
    }
}
