package io.ringmq.broker.send;

import io.ringmq.broker.call.Admission;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.quota.Throttle;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.traffic.ProducerActivity;
import io.ringmq.remoting.message.RowProperties;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;
import java.util.Objects;

/**
 * Executes a send on the leader as one proposal, which holds all its messages and, if the send creates the topic, that
 * creation. Completes when the messages are committed and applied. Never blocks.
 */
final class SendOperation implements Operation<SendRequest, SendResult> {
    private final Proposals proposals;
    private final SendRouting routing;
    private final IncomingMessageFactory incoming;
    private final SendRecords records;
    private final SendResultFactory results;
    private final Throttle throttle;
    private final Admission writes;
    private final ProducerActivity senders;

    SendOperation(
            RingServices ring,
            SendRouting routing,
            IncomingMessageFactory incoming,
            SendRecords records,
            SendResultFactory results,
            Admission writes) {
        this.proposals = ring.proposals();
        this.routing = routing;
        this.incoming = incoming;
        this.records = records;
        this.results = results;
        this.throttle = ring.throttle();
        this.writes = writes;
        senders = ring.traffic().producers();
    }

    @Override
    public void run(Call call, SendRequest send, Outcome<SendResult> outcome) {
        writes.submit(call, send.batch() != null, outcome, permit -> store(call, send, outcome, permit));
    }

    private void store(Call call, SendRequest send, Outcome<SendResult> outcome, Admission.Permit permit) {
        Refusal diskFull = proposals.diskFullRefusal();
        if (diskFull != null) {
            outcome.refused(diskFull);
            return;
        }
        PriorityRouting.Routed routed = route(call, send, routing.destination(call, send));
        Destination destination = routed.destination();
        List<IncomingMessage> messages = routed.messages();
        List<ProposedRecord> proposed = records.before(destination);
        int first = proposed.size();
        records.add(proposed, call, send.sequence(), destination, messages);
        Outcome<SendResult> admitted =
                throttle.isActive() ? throttle.admit(call, List.of(send.inflow(messages.size())), outcome) : outcome;
        if (admitted == null) {
            return;
        }
        senders.sent(
                call,
                destination.topicName(),
                send.bornHost(),
                send.producerGroup(),
                messages.size(),
                send.sizeBytes());
        var applied = admitted.from(results.resultMapper(send, destination, messages, first));
        if (send.batch() != null) {
            permit.hold(costOf(routed), applied, counted -> proposals.produce(call, proposed, counted));
        } else {
            proposals.produce(call, proposed, applied);
        }
    }

    private long costOf(PriorityRouting.Routed routed) {
        List<IncomingMessage> messages = routed.messages();
        if (routed.destination().topic().config().compacted()) {
            return messages.stream()
                    .map(row -> Objects.requireNonNull(
                            RowProperties.key(row.message().properties())))
                    .mapToLong(WriteCosts::ofRow)
                    .sum();
        }
        if (records.isToLiteTopics(routed.destination())) {
            return messages.stream()
                    .mapToLong(lite -> WriteCosts.ofLiteMessage(lite.keys()))
                    .sum();
        }
        long keys = messages.stream().mapToLong(IncomingMessage::keys).sum();
        return WriteCosts.ofMessages(messages.size(), keys);
    }

    private PriorityRouting.Routed route(Call call, SendRequest send, Destination requested) {
        List<IncomingMessage> messages = incoming.of(call, send, requested);
        if (records.isToLiteTopics(requested)) {
            messages.forEach(LiteRouting::validate);
        }
        return requested.topic().config().compacted()
                ? KeyRouting.route(requested, messages)
                : PriorityRouting.route(requested, messages);
    }

    /** See {@link SendFeature#prepare}. */
    PreparedMessage prepare(Call call, SendRequest send) {
        if (send.batch() != null || send.sequence() != null || TopicNames.isRetry(send.topic())) {
            throw new RefusedException(
                    Reason.INVALID,
                    "a message of a step cannot be a batch or a retry, and cannot have its own sequence number");
        }
        Destination requested = routing.destination(call, send);
        if (!requested.topic().creations().isEmpty()) {
            throw new RefusedException(
                    Reason.UNKNOWN_TOPIC,
                    "topic " + send.topic() + " does not exist in this ring, and a step creates none; create it first");
        }
        PriorityRouting.Routed routed = route(call, send, requested);
        IncomingMessage message = routed.messages().get(0);
        if (message.isHalf()
                || message.dueMs() != null
                || MessageRecords.delayLevel(message.message().properties()) > 0) {
            throw new RefusedException(
                    Reason.ILLEGAL_MESSAGE,
                    "a message of a step is delivered with it; send one with a delay or a transaction on its own");
        }
        return new PreparedMessage(
                records.unguardedRecord(call, routed.destination(), message),
                send.topic(),
                routed.destination().queueId(),
                message.uniqueId(),
                costOf(routed));
    }
}
