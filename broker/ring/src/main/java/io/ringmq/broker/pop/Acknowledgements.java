package io.ringmq.broker.pop;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.pop.PopCommand.Ack;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.traffic.ConsumerActivity;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Acknowledges popped messages, on the leader. Never blocks. */
final class Acknowledgements {
    private final Proposals proposals;
    private final PopChecks checks;
    private final PopState pops;
    private final PopService service;
    private final ConsumerActivity activity;

    Acknowledgements(
            Proposals proposals, PopChecks checks, PopState pops, PopService service, ConsumerActivity activity) {
        this.activity = activity;
        this.proposals = proposals;
        this.checks = checks;
        this.pops = pops;
        this.service = service;
    }

    void acknowledge(Call call, PopReceipt receipt, Outcome<Done> outcome) {
        DeliveryId deliveryId = receipt.deliveryId();
        if (!checks.acceptsQueue(deliveryId, outcome)) {
            return;
        }
        PopChecks.requirePossible(receipt);
        propose(call, List.of(new Ack(deliveryId.batch(), List.of(receipt.offset()), deliveryId.inOrder())), outcome);
    }

    /** Acknowledges several batches. Succeeds if at least one of the messages was in flight. */
    void acknowledgeAll(Call call, List<BatchReceipt> receipts, Outcome<Done> outcome) {
        if (receipts.isEmpty() || receipts.size() > PopLimits.MAX_BATCH_ACKS) {
            throw PopChecks.invalid(
                    "a request acknowledges 1 to " + PopLimits.MAX_BATCH_ACKS + " batches, not " + receipts.size());
        }
        if (receipts.stream().allMatch(batch -> checks.acceptsQueue(batch.deliveryId(), outcome))) {
            propose(call, receipts.stream().map(Acknowledgements::ack).toList(), outcome);
        }
    }

    private static Ack ack(BatchReceipt receipts) {
        DeliveryId deliveryId = receipts.deliveryId();
        if (deliveryId.startOffset() < 0) {
            throw PopChecks.invalid("no message has the offset " + deliveryId.startOffset());
        }
        return new Ack(deliveryId.batch(), receipts.offsets(), deliveryId.inOrder());
    }

    private void propose(Call call, List<Ack> acks, Outcome<Done> outcome) {
        List<Summary> summaries = new ArrayList<>(acks.size());
        List<ProposedRecord> records = new ArrayList<>(acks.size());
        for (Ack ack : acks) {
            summaries.add(Summary.of(ack));
            records.add(ack.toRecord());
        }
        proposals.propose(call, records, outcome.from(results -> applied(summaries, results)));
    }

    /**
     * The part of an acknowledgement that is retained until it is applied. Retaining its offsets would take twelve
     * times the memory of the request.
     */
    private record Summary(GroupQueue queue, boolean inOrder, int count, long highestOffset) {
        static Summary of(Ack ack) {
            long highest = ack.offsets().isEmpty() ? Long.MIN_VALUE : Collections.max(ack.offsets());
            return new Summary(ack.batch().queue(), ack.inOrder(), ack.offsets().size(), highest);
        }
    }

    private Done applied(List<Summary> acks, List<ApplyResult> results) {
        boolean any = false;
        for (int i = 0; i < acks.size(); i++) {
            int count = results.get(i) instanceof PopCommand.Resolved done ? done.count() : 0;
            if (count > 0) {
                resolved(acks.get(i), count);
            }
            any |= count > 0 || isRepeated(acks.get(i));
        }
        if (!any) {
            GroupQueue queue = acks.get(0).queue;
            if (pops.find(queue) != null) {
                activity.acknowledgedLate(queue.group());
            }
            boolean isSingle = acks.size() == 1 && acks.get(0).count == 1;
            throw PopChecks.notInFlight(
                    isSingle ? "message [" + acks.get(0).highestOffset + "]" : "each of the messages");
        }
        return Done.DONE;
    }

    private void resolved(Summary ack, int count) {
        if (ack.inOrder) {
            service.resolvedInOrder(ack.queue);
        } else {
            service.resolved(ack.queue, count);
        }
    }

    /**
     * Returns whether an ordered acknowledgement is a duplicate, which succeeds. The committed offset cannot tell, because
     * an earlier unordered pop may hold it back.
     */
    private boolean isRepeated(Summary ack) {
        PopQueue queue = pops.find(ack.queue);
        return ack.inOrder
                && ack.highestOffset < pops.nextPopOffset(ack.queue)
                && (queue == null || !queue.isInFlightUnordered(ack.highestOffset));
    }
}
