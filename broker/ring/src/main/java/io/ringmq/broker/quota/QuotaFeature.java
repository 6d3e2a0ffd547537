package io.ringmq.broker.quota;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.proposal.ProposalHandlers;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.remoting.body.QuotaBody;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;

/** Serves the requests by which tools change and list quotas. The {@link Throttle} enforces them. */
public final class QuotaFeature implements Feature {
    private final Proposals proposals;
    private final QuotaTable quotas;
    private final Throttle throttle;
    private final Budget budget;

    public QuotaFeature(Proposals proposals, QuotaTable quotas, Throttle throttle) {
        this.proposals = proposals;
        this.quotas = quotas;
        this.throttle = throttle;
        budget = proposals.budgets().ofHeap(Share.QUOTAS, "delete quotas that are not in use", quotas.usage());
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(RequestCode.SET_QUOTA, this::set);
        table.on(RequestCode.LIST_QUOTAS, this::list);
    }

    /** Handles SET_QUOTA on the leader. It works while the disk is full, when a quota may be what is needed. */
    private void set(Command request, Responder responder) {
        Quota command = parse(request);
        ProposalHandlers.propose(
                proposals,
                request,
                responder,
                List.of(withCost(command)),
                results -> results.get(0) instanceof ApplyResult.Skipped
                        ? request.reply(
                                ResponseCode.QUERY_NOT_FOUND,
                                "there is no " + command.kind().label() + " '" + command.name() + "'")
                        : request.reply(ResponseCode.SUCCESS, null));
    }

    private static Quota parse(Command request) {
        try {
            QuotaRules.Change change = QuotaRules.Change.parse(request);
            return new Quota(change.kind(), change.name(), change.limits());
        } catch (IllegalArgumentException e) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()), e);
        }
    }

    /** Charges only a new quota, so that quotas can be changed and deleted while the budget is full. */
    private ProposedRecord withCost(Quota command) {
        Quota before = quotas.find(command.kind(), command.name());
        boolean creates =
                before.limits().isEmpty() && !before.changedBy(command).limits().isEmpty();
        return creates
                ? budget.cost(null, QuotaTable.key(command.kind(), command.name()), QuotaTable.QUOTA_BYTES)
                        .attachTo(command.toRecord())
                : command.toRecord();
    }

    private void list(Command request, Responder responder) {
        List<QuotaBody> all = throttle.limiters().stream().map(Limiter::toBody).toList();
        responder.reply(request.reply(ResponseCode.SUCCESS, null).withBody(QuotaBody.encode(all)));
    }

    @Override
    public void leaderElsewhere() {
        throttle.wakeAll();
    }

    @Override
    public void disconnected(ClientEndpoint client) {
        throttle.disconnected(client);
    }
}
