package io.ringmq.broker.lite;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.budget.ByteCost;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.ByteUsage;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import io.ringmq.store.record.ProposedRecord;

/**
 * The budget for the rows, index and subscriptions of lite topics on disk. Subscribers count as popped queues in the heap.
 * When the budget is full, the lite topics that exist go on in its reserve. Thread-safe.
 */
public final class LiteBudget {
    private static final int DISK_PERCENT = 10;

    private final LiteView lite;
    private final Budget topics;
    private final Budgets budgets;

    public LiteBudget(Budgets budgets, LiteState state) {
        lite = state.view();
        topics = budgets.ofDisk(
                "lite topics",
                DISK_PERCENT,
                "give their parents a shorter " + LiteTopics.EXPIRATION + " or retention",
                new ByteUsage(lite::bytes, lite::bytesOf));
        this.budgets = budgets;
    }

    long limitBytes() {
        return topics.limitBytes();
    }

    /** Returns whether a topic is a parent of lite topics. */
    public boolean isParent(String topic) {
        return lite.parent(topic) != null;
    }

    /**
     * Returns the record of a message for a lite topic, with its cost attached. Looks up the lite topic only if the cost of
     * a new one might be refused, which is not before half of the budget is used.
     *
     * @throws RefusedException TOO_MANY_LITE_TOPICS if the lite topic is new and does not fit
     */
    public ProposedRecord withCost(Call call, String topic, String name, ProposedRecord record) {
        LiteParent parent = lite.parent(topic);
        String user = Budget.payer(call);
        long asNew = LiteTopic.ofName(name) + LiteTopic.ofMessage(name);
        ByteCost cost = topics.cost(user, topic, asNew);
        if (parent == null || topics.excessBytes() + 2 * asNew < -topics.limitBytes() / 2) {
            return cost.attachTo(record);
        }
        if (lite.topic(parent, name).bytes() > 0) {
            // Subscriptions may go beyond the reserve, which must not move its end.
            ByteCost ofMessage = topics.cost(user, topic, LiteTopic.ofMessage(name));
            return (topics.hasReserveLeft() ? ofMessage.fromReserve() : ofMessage).attachTo(record);
        }
        return require(cost, Reason.TOO_MANY_LITE_TOPICS).attachTo(record);
    }

    /**
     * Returns the record of new subscriptions, with their costs attached.
     *
     * @throws RefusedException TOO_MANY_SUBSCRIPTIONS if they do not fit
     */
    ProposedRecord withCost(Call call, LiteGroup group, LiteCommand.Subscribe command) {
        long bytes = command.names().stream()
                .mapToLong(name -> LiteTopic.ofName(name) + LiteTopic.ofSubscription(name))
                .sum();
        long heapBytes =
                group.byClientId.containsKey(command.clientId()) ? 0 : Subscriber.heapBytes(command.clientId());
        ByteCost onDisk = topics.cost(Budget.payer(call), group.parent().name(), bytes);
        if (lite.bytes() + bytes > topics.limitBytes() / 2 && readsStoredMessages(group, command, bytes)) {
            onDisk = topics.cost(Budget.payer(call), group.parent().name(), 0);
        }
        ByteCost inHeap = budgets.of(Share.POPPED_QUEUES).cost(Budget.payer(call), group.name(), heapBytes);
        return require(onDisk, Reason.TOO_MANY_SUBSCRIPTIONS)
                .attachTo(require(inHeap, Reason.TOO_MANY_SUBSCRIPTIONS).attachTo(command.toRecord()));
    }

    /** Sends can fill the reserve, and consuming frees nothing, so consumers may exceed the budget by a half. */
    private boolean readsStoredMessages(LiteGroup group, LiteCommand.Subscribe command, long bytes) {
        return lite.bytes() + bytes <= topics.limitBytes() + topics.limitBytes() / 2
                && command.names().stream().allMatch(name -> lite.hasMessages(group.parent(), name));
    }

    private static ByteCost require(ByteCost cost, Reason reason) {
        String refusal = cost.refusal();
        if (refusal != null) {
            throw new RefusedException(reason, refusal);
        }
        return cost;
    }
}
