package io.ringmq.broker.pop;

import io.ringmq.broker.feature.Budget;
import io.ringmq.broker.feature.Call;
import io.ringmq.broker.feature.Done;
import io.ringmq.broker.feature.Operation;
import io.ringmq.broker.feature.Outcome;
import io.ringmq.broker.feature.Proposals;
import io.ringmq.broker.state.ApplyResult;
import java.util.List;

/** Carries out a {@link Renewal}, on the leader. A repeated one changes nothing and is refused. Never blocks. */
final class Renewals implements Operation<Renewal, Done> {
    private final Proposals proposals;
    private final Pops pops;
    private final PopChecks checks;
    private final PopBudgets budgets;
    private final Repetitions repetitions;

    Renewals(Proposals proposals, Pops pops, PopChecks checks, PopBudgets budgets, Repetitions repetitions) {

        this.repetitions = repetitions;
        this.proposals = proposals;
        this.pops = pops;
        this.checks = checks;
        this.budgets = budgets;
    }

    @Override
    public void run(Call call, Renewal renewal, Outcome<Done> outcome) {
        Handout handout = renewal.handout();
        String clientId = renewal.clientId();
        checks.requireQueue(handout);
        PopChecks.requirePossible(new Receipt(handout, handout.startOffset()));
        PopChecks.requireClientId(clientId);
        boolean isHeld =
                !repetitions.unconfirmed(handout.batch(), handout.inOrder()).isEmpty();
        PopCommand.Renew renew = new PopCommand.Renew(
                handout.batch(),
                handout.inOrder(),
                clientId,
                isHeld ? Renewal.UNCONFIRMED_MS : Renewal.FIRST_MS,
                Renewal.LONGEST_MS);
        proposals.propose(call, List.of(budgets.priced(Budget.payer(call), renew)), outcome.from(results -> {
            if (!(results.get(0) instanceof ApplyResult.Applied)) {
                throw PopChecks.notInFlight("message " + handout.startOffset());
            }
            return Done.DONE;
        }));
    }

    /** On any replica; one that has not applied the pop yet says no. */
    boolean isSettled(Receipt last) {
        Handout handout = last.handout();
        PopBatch batch = handout.batch();
        return pops.nextPopOffset(batch.queue()) > last.offset() && (handout.inOrder() || pops.find(batch) == null);
    }
}
