package io.ringmq.broker.timer;

import io.ringmq.broker.budget.WriteGate;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.compaction.RowBudget;
import io.ringmq.broker.message.FencedRetries;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.StoredMessageFields;
import io.ringmq.broker.timer.TimerState.PendingTimer;
import io.ringmq.remoting.message.MalformedMessageException;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the records that deliver delayed and timed messages, or reports that a message must keep waiting. Reads the
 * log. Thread-safe.
 */
final class DeliveryRecords {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryRecords.class);
    private static final Pattern QUEUE_ID = Pattern.compile("[0-9]{1,9}");

    private final RingView queues;
    private final StoredMessages stored;
    private final MessageRecords records;
    private final DeletedTopics deleted;
    private final RowReservations held;
    private final RowBudget rows;
    private final WriteGate gate;

    DeliveryRecords(
            RingView queues,
            StoredMessages stored,
            MessageRecords records,
            TimerState timers,
            RowBudget rows,
            WriteGate gate) {
        this.queues = queues;
        this.stored = stored;
        this.records = records;
        this.deleted = timers.deleted();
        this.held = timers.held();
        this.rows = rows;
        this.gate = gate;
    }

    RowReservations held() {
        return held;
    }

    /**
     * Returns whether the disk has space for due messages. They were acknowledged long ago, so they may use the
     * reserve.
     */
    boolean hasDiskSpace() {
        return gate.refusalReason() == null || gate.hasReserve();
    }

    /**
     * Returns the delayed messages of these entries, or null if one of them cannot be read now.
     *
     * @throws OffsetRemovedException in the same cases as {@link StoredMessages#read}
     */
    @Nullable
    List<WireMessage> read(List<QueueEntry> entries) {
        try {
            return MessageLayout.readAll(stored.read(entries));
        } catch (RefusedException | MalformedMessageException e) {
            LOG.debug(
                    "delayed messages from {} on cannot be read", entries.get(0).physicalOffset(), e);
            return null;
        }
    }

    /**
     * Returns the destination topic of a delayed message or its placeholder if that topic has no queue, and null
     * otherwise.
     */
    @Nullable
    String topicWithoutQueue(WireMessage delayed) {
        String topic = MessageProperties.find(delayed.properties(), PropertyNames.REAL_TOPIC);
        return topic != null && records.lacksQueue(topic) ? topic : null;
    }

    /**
     * Returns the record that delivers a delayed message, or no record if it has no destination or is a discarded
     * retry. A message that was sent to an earlier topic of the same name has no reservation in a compacted topic, and
     * is dropped unless the row budget has capacity.
     */
    List<ProposedRecord> ofDelayed(RowReservations.Location location, WireMessage message) {
        String topic = MessageProperties.find(message.properties(), PropertyNames.REAL_TOPIC);
        String queue = MessageProperties.find(message.properties(), PropertyNames.REAL_QID);
        if (topic == null || queue == null || !QUEUE_ID.matcher(queue).matches()) {
            LOG.warn("the delayed message at {} has no valid destination and is skipped", message.physicalOffset());
            return List.of();
        }
        if (TopicNames.isRetry(topic) && new FencedRetries(queues, stored).isDiscarded(message)) {
            return List.of();
        }
        ProposedRecord record = records.ofDue(message.withTopic(topic)
                .withQueueId(Integer.parseInt(queue))
                .withProperties(MessageRecords.propertiesForDelivery(message.properties())));
        if (held.isOfEarlierTopic(location, topic) && !rows.hasCapacityFor(message, record)) {
            LOG.warn(
                    "the delayed message at {} is dropped: topic {} was created again, and the budget for rows is used up",
                    message.physicalOffset(),
                    topic);
            return List.of();
        }
        return List.of(record);
    }

    /**
     * Returns the record that fires a timer, followed by the message that it guards. Returns no records if the timer
     * must keep waiting.
     */
    List<ProposedRecord> ofTimer(PendingTimer timer) {
        if (isCancelled(timer)) {
            return fireRecords(timer, List.of());
        }
        WireMessage message;
        try {
            message = MessageLayout.read(timer.message().duplicate());
        } catch (MalformedMessageException e) {
            LOG.debug("the timed message {} cannot be read", timer.key(), e);
            return List.of();
        }
        if (PlaceholderTimers.isPlaceholder(timer)) {
            return topicWithoutQueue(message) == null ? ofPlaceholder(timer, message) : List.of();
        }
        return records.lacksQueue(message.topic()) ? List.of() : fireRecords(timer, List.of(records.ofDue(message)));
    }

    /** Returns whether the timer's topic was deleted while it was pending. */
    boolean isCancelled(PendingTimer timer) {
        StoredMessageFields fields = deleted.latest() == 0 ? null : StoredMessageFields.read(timer.message());
        return fields != null && deleted.isCancelled(fields.topic(), timer.key().position());
    }

    private List<ProposedRecord> ofPlaceholder(PendingTimer timer, WireMessage placeholder) {
        List<QueueEntry> entry = PlaceholderTimers.entry(queues, placeholder);
        if (entry.isEmpty()) {
            LOG.warn("the delayed message at {} was deleted by retention before it was delivered", timer.idHash());
            return fireRecords(timer, List.of());
        }
        try {
            List<WireMessage> read = read(entry);
            return read == null || topicWithoutQueue(read.get(0)) != null
                    ? List.of()
                    : fireRecords(timer, ofDelayed(RowReservations.Location.of(timer.key()), read.get(0)));
        } catch (OffsetRemovedException e) {
            LOG.debug("the delayed message at {} has just been deleted", timer.idHash(), e);
            return List.of();
        }
    }

    private static List<ProposedRecord> fireRecords(PendingTimer timer, List<ProposedRecord> message) {
        ProposedRecord fire = new TimerCommand.Fire(timer.key(), timer.idHash(), message.size()).toRecord();
        return message.isEmpty() ? List.of(fire) : List.of(fire, message.get(0));
    }

    /** Logs the messages that were dropped because their topic was deleted while they waited. */
    static void reportRejected(List<ApplyResult> results) {
        for (ApplyResult result : results) {
            if (result instanceof ApplyResult.Rejected rejected) {
                LOG.warn("a delayed or timed message could not be delivered: {}", rejected.detail());
            }
        }
    }
}
