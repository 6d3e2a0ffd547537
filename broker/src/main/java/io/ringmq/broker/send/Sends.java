package io.ringmq.broker.send;

import io.ringmq.broker.feature.Call;
import io.ringmq.broker.feature.Operation;
import io.ringmq.broker.feature.Outcome;
import io.ringmq.broker.feature.Proposals;
import io.ringmq.broker.feature.Refusal;
import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;

/**
 * A send on the leader: one proposal with all its messages, and with the topic if the send creates it. Done when the messages
 * are committed and applied. Never blocks.
 */
final class Sends implements Operation<Send, Sent> {
    private final Proposals proposals;
    private final SendRouting routing;
    private final IncomingMessages incoming;
    private final SendRecords records;
    private final SendResults results;

    Sends(
            Proposals proposals,
            SendRouting routing,
            IncomingMessages incoming,
            SendRecords records,
            SendResults results) {
        this.proposals = proposals;
        this.routing = routing;
        this.incoming = incoming;
        this.records = records;
        this.results = results;
    }

    @Override
    public void run(Call call, Send send, Outcome<Sent> outcome) {
        Refusal noRoom = proposals.noRoom();
        if (noRoom != null) {
            outcome.refused(noRoom);
            return;
        }
        PriorityRouting.Routed routed = route(call, send, routing.destination(call, send));
        Destination destination = routed.destination();
        List<IncomingMessage> messages = routed.messages();
        List<ProposedRecord> proposed = records.before(destination);
        int first = proposed.size();
        records.add(proposed, call, send.sequence(), destination, messages);
        proposals.propose(call, proposed, outcome.from(results.expecting(send, destination, messages, first)));
    }

    private PriorityRouting.Routed route(Call call, Send send, Destination asked) {
        List<IncomingMessage> messages = incoming.of(call, send, asked);
        return asked.topic().config().compacted()
                ? KeyRouting.route(asked, messages)
                : PriorityRouting.route(asked, messages);
    }

    /** See {@link SendFeature#prepare}. */
    PreparedMessage prepare(Call call, Send send) {
        if (send.batch() != null || send.sequence() != null || TopicNames.isRetry(send.topic())) {
            throw new RefusedException(
                    Reason.INVALID, "a message of a step is no batch and no retry, and has no number of its own");
        }
        Destination asked = routing.destination(call, send);
        if (!asked.topic().creations().isEmpty()) {
            throw new RefusedException(
                    Reason.UNKNOWN_TOPIC,
                    "topic " + send.topic() + " does not exist in this ring, and a step creates none; create it first");
        }
        PriorityRouting.Routed routed = route(call, send, asked);
        IncomingMessage message = routed.messages().get(0);
        if (message.isHalf()
                || message.dueMs() != null
                || MessageRecords.delayLevel(message.message().properties()) > 0) {
            throw new RefusedException(
                    Reason.ILLEGAL_MESSAGE,
                    "a message of a step is delivered with it; send one with a delay or a transaction on its own");
        }
        return new PreparedMessage(
                records.unguarded(call, routed.destination(), message),
                send.topic(),
                routed.destination().queueId(),
                message.uniqueId());
    }
}
