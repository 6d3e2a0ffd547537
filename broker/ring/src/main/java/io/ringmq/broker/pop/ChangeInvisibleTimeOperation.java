package io.ringmq.broker.pop;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.StateCommand;
import java.util.List;

/** Changes the invisible time of a popped message, on the leader. Never blocks. */
public final class ChangeInvisibleTimeOperation
        implements Operation<ChangeInvisibleTimeOperation.Request, ChangeInvisibleTimeOperation.Result> {
    private final Proposals proposals;
    private final PopChecks checks;
    private final PopService service;
    private final PopSelector selector;
    private final PopClock times;
    private final RevivalScheduler revival;

    /**
     * A request to change a message's invisible time, because the consumer needs longer or has failed and needs a later
     * redelivery.
     *
     * @param invisibleMs the new invisible time, counted from now; 0 releases the message
     * @param suspends for a lite topic, whether the time applies to the whole batch, and the attempt does not count
     */
    public record Request(PopReceipt receipt, long invisibleMs, boolean suspends) {
        public Request(PopReceipt receipt, long invisibleMs) {
            this(receipt, invisibleMs, false);
        }
    }

    /**
     * The result of changing the invisible time.
     *
     * @param receipt the receipt that replaces the one in the request; unchanged if the message was popped in order
     * @param visibleAtMs the end of the invisible time, in milliseconds since the epoch
     */
    public record Result(PopReceipt receipt, long visibleAtMs) {}

    ChangeInvisibleTimeOperation(
            Proposals proposals,
            PopChecks checks,
            PopService service,
            PopSelector selector,
            PopClock times,
            RevivalScheduler revival) {
        this.proposals = proposals;
        this.checks = checks;
        this.service = service;
        this.selector = selector;
        this.times = times;
        this.revival = revival;
    }

    @Override
    public void run(Call call, Request request, Outcome<Result> outcome) {
        PopReceipt receipt = request.receipt();
        DeliveryId deliveryId = receipt.deliveryId();
        if (!checks.acceptsQueue(deliveryId, outcome)) {
            return;
        }
        PopChecks.requireInvisible(request.invisibleMs(), 0);
        PopChecks.requirePossible(receipt);
        PopBatch batch = deliveryId.batch();
        long nowMs =
                deliveryId.inOrder() ? selector.nowInOrderMs(batch.queue()) : times.nextMsAfter(deliveryId.popTimeMs());
        PopCommand.Change change =
                new PopCommand.Change(batch, receipt.offset(), nowMs, request.invisibleMs(), deliveryId.inOrder());
        StateCommand command =
                request.suspends() && batch.queue().isVirtual() ? new LitePopCommand.Suspend(change) : change;
        proposals.propose(
                call, List.of(command.toRecord()), outcome.from(results -> toResult(receipt, change, results.get(0))));
    }

    private Result toResult(PopReceipt receipt, PopCommand.Change change, ApplyResult result) {
        if (!(result instanceof ApplyResult.Applied)) {
            throw PopChecks.notInFlight("message " + receipt.offset());
        }
        long visibleAtMs = change.popTimeMs() + change.invisibleMs();
        if (change.inOrder()) {
            service.changedInOrder(change.batch().queue());
        } else {
            revival.wakeBy(proposals.clock().time().toRingMs(visibleAtMs));
        }
        return new Result(receipt.changedAt(change.popTimeMs()), visibleAtMs);
    }
}
