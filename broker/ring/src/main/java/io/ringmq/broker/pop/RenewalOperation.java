package io.ringmq.broker.pop;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.state.ApplyResult;
import java.util.List;

/** Executes a {@link Renewal} on the leader. A duplicate renewal changes nothing and is refused. Never blocks. */
final class RenewalOperation implements Operation<Renewal, Done> {
    private final Proposals proposals;
    private final PopState pops;
    private final PopChecks checks;
    private final PopBudgets budgets;
    private final PopReplays replays;

    RenewalOperation(Proposals proposals, PopState pops, PopChecks checks, PopBudgets budgets, PopReplays replays) {

        this.replays = replays;
        this.proposals = proposals;
        this.pops = pops;
        this.checks = checks;
        this.budgets = budgets;
    }

    @Override
    public void run(Call call, Renewal renewal, Outcome<Done> outcome) {
        DeliveryId deliveryId = renewal.deliveryId();
        String clientId = renewal.clientId();
        if (!checks.acceptsQueue(deliveryId, outcome)) {
            return;
        }
        PopChecks.requirePossible(new PopReceipt(deliveryId, deliveryId.startOffset()));
        PopChecks.requireClientId(clientId);
        boolean isHeld = !replays.unconfirmedOffsets(deliveryId.batch(), deliveryId.inOrder())
                .isEmpty();
        PopCommand.Renew renew = new PopCommand.Renew(
                deliveryId.batch(),
                deliveryId.inOrder(),
                clientId,
                isHeld ? Renewal.UNCONFIRMED_MS : Renewal.INITIAL_INVISIBLE_MS,
                Renewal.MAX_INVISIBLE_MS);
        proposals.propose(call, List.of(budgets.withCost(Budget.payer(call), renew)), outcome.from(results -> {
            if (!(results.get(0) instanceof ApplyResult.Applied)) {
                throw PopChecks.notInFlight("message " + deliveryId.startOffset());
            }
            return Done.DONE;
        }));
    }

    /**
     * Returns whether the message is known to be no longer in flight. Works on any replica; one that has not applied
     * the pop yet returns false, unless it also lacks an earlier rewind. The consumer then gets the batch again.
     */
    boolean isSettled(PopReceipt last) {
        DeliveryId deliveryId = last.deliveryId();
        PopBatch batch = deliveryId.batch();
        if (batch.queue().isVirtual()) {
            return pops.lite().hasEnded(batch.queue());
        }
        return pops.nextPopOffset(batch.queue()) > last.offset() && (deliveryId.inOrder() || pops.find(batch) == null);
    }
}
