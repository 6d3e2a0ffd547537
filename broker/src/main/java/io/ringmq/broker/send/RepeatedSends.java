package io.ringmq.broker.send;

import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.state.ApplyResult.Rejected;
import io.ringmq.broker.state.ApplyResult.SentBefore;
import io.ringmq.broker.state.ProducerId;
import io.ringmq.broker.state.QueueView;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a send that a producer repeats from being stored again: a producer that has not heard what became of a send repeats
 * it, and is answered with what became of the first one. Thread-safe.
 *
 * <pre>
 *  producer                   is known by                        in
 *  with numbers               the numbers of its messages        any topic
 *  every other                the unique ids of its messages     topics that ask for it
 * </pre>
 *
 * A message that a consumer sends back has the unique id of its original and is no repetition of it, so retry and
 * dead-letter topics take everything. Half messages are known by their transactions.
 */
public final class RepeatedSends {
    /** Beyond this nobody's client makes ids; a message with a longer one is stored as often as it is sent. */
    private static final int MAX_ID_CHARS = 255;

    private final QueueView queues;
    private final Clock clock;

    /** @param queues tells where the messages of a batch lie that was stored before */
    RepeatedSends(QueueView queues, Clock clock) {
        this.queues = queues;
        this.clock = clock;
    }

    /**
     * The records of a send's messages, such that they are stored unless the send was stored before.
     *
     * @param sequence the numbers of its messages, null if they have none
     * @param records of the messages
     * @return as many, or one more in front of them
     * @throws RefusedException if the send is refused
     */
    List<ProposedRecord> guarded(
            Send.@Nullable Sequence sequence,
            Destination destination,
            List<IncomingMessage> messages,
            List<ProposedRecord> records) {
        if (sequence == null) {
            return byIds(destination, messages, records);
        }
        List<ProposedRecord> guarded = new ArrayList<>(1 + records.size());
        guarded.add(byNumbers(sequence, destination.queueId(), messages));
        guarded.addAll(records);
        return guarded;
    }

    private List<ProposedRecord> byIds(
            Destination destination, List<IncomingMessage> messages, List<ProposedRecord> records) {
        String topic = destination.topicName();
        IncomingMessage first = messages.get(0);
        if (!destination.topic().config().deduplicates()
                || first.uniqueId().length() > MAX_ID_CHARS
                || first.isHalf()
                || TopicNames.isRetry(topic)
                || TopicNames.isDeadLetter(topic)) {
            return records;
        }
        // A delayed message is not stored in the queue that it was sent to.
        if (messages.size() == 1 && !first.hasDelayLevel() && first.dueMs() == null) {
            return List.of(Records.messageOnce(records.get(0)));
        }
        List<ProposedRecord> guarded = new ArrayList<>(1 + records.size());
        guarded.add(SendCommand.once(topic, destination.queueId(), clock.millis(), first.uniqueId(), messages.size()));
        guarded.addAll(records);
        return guarded;
    }

    private ProposedRecord byNumbers(Send.Sequence sequence, int queueId, List<IncomingMessage> messages) {
        if (messages.get(0).isHalf()) {
            throw new RefusedException(
                    Reason.ILLEGAL_MESSAGE,
                    "a message of a transaction is known by its unique id; send it without numbers");
        }
        String due = messages.get(0).dueMs();
        SendCommand.Place place = new SendCommand.Place(queueId, clock.millis(), due == null ? 0 : Long.parseLong(due));
        try {
            return new SendCommand.Sequenced(
                            ProducerId.parse(sequence.producerId()),
                            sequence.first(),
                            messages.size(),
                            sequence.settledBelow(),
                            place)
                    .toRecord();
        } catch (IllegalArgumentException e) {
            throw new RefusedException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
    }

    /** The message ids that answered the first send; one that was deleted meanwhile is left out. */
    List<String> messageIds(String idPrefix, String topic, SentBefore sent) {
        if (sent.messages() == 1 && sent.physicalOffset() >= 0) {
            return List.of(MessageIds.encode(idPrefix, sent.physicalOffset()));
        }
        return queues.read(topic, sent.queueId(), sent.queueOffset(), sent.messages()).stream()
                .map(QueueEntry::physicalOffset)
                .map(offset -> MessageIds.encode(idPrefix, offset))
                .toList();
    }

    /** The refusal of a send whose numbers were rejected. */
    public static RefusedException refusal(Rejected rejected) {
        Reason reason = switch (rejected.reason()) {
            case UNKNOWN_PRODUCER -> Reason.UNKNOWN_PRODUCER;
            case SETTLED -> Reason.GIVEN_UP;
            case TOO_MANY_UNSETTLED -> Reason.BUSY;
            case UNKNOWN_TOPIC -> Reason.UNKNOWN_TOPIC;
            case ILLEGAL_KEY -> Reason.ILLEGAL_MESSAGE;
            default -> Reason.INVALID;
        };
        return new RefusedException(reason, rejected.detail());
    }
}
