package io.ringmq.broker.send;

import io.ringmq.broker.budget.ByteCost;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.DeadLetterOutcomes;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.OffsetCondition;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Resends and dismisses dead-letter messages, on the leader. A resent message is copied to the retry topic that its
 * group reads, without delay and with its attempt count reset. Its {@linkplain DeadLetterMarks mark} and {@linkplain DeadLetterOutcomes outcome} are stored in the
 * same log entry. Reads the log, so it must run on a worker thread.
 */
final class DeadLetterAdmin {
    /** The limits on one batch of a bulk resend. A batch always contains at least one message. */
    static final int MAX_BATCH_MESSAGES = 200;

    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final Proposals proposals;
    private final SharedState view;
    private final TopicResolver topics;
    private final StoredMessages stored;
    private final MessageRecords records;

    /** The number of messages that one batch of a bulk operation handled, and the number that remain. */
    record BatchResult(long handled, long remaining) {}

    DeadLetterAdmin(
            Proposals proposals,
            SharedState view,
            TopicResolver topics,
            StoredMessages stored,
            MessageRecords records) {
        this.proposals = proposals;
        this.view = view;
        this.topics = topics;
        this.stored = stored;
        this.records = records;
    }

    /**
     * Resends one message. This also works if it is already handled, so that a dismissal can be undone, and if its mark
     * does not fit. The result is whether the message is marked.
     */
    void resend(Call call, String group, long position, Outcome<Boolean> outcome) {
        proposals.requireDiskSpace();
        WireMessage message = readDeadLetter(group, position);
        resendAndMark(call, message, copies(call, group, List.of(message)), outcome);
    }

    private void resendAndMark(Call call, WireMessage message, List<ProposedRecord> copies, Outcome<Boolean> outcome) {
        List<ProposedRecord> proposed = new ArrayList<>(copies);
        proposed.addAll(outcomes(call, message, true));
        mark(call, message, proposed, outcome);
    }

    void dismiss(Call call, String group, long position, Outcome<Done> outcome) {
        WireMessage message = readDeadLetter(group, position);
        List<OffsetCondition> conditions = markConditions(call, message);
        boolean closesIt = conditions != null && !conditions.isEmpty();
        mark(call, message, closesIt ? outcomes(call, message, false) : List.of(), outcome.from(marked -> {
            if (!marked) {
                throw noCapacity();
            }
            return Done.DONE;
        }));
    }

    /**
     * Resends or dismisses one message, unless it has been handled. Of concurrent requests only one succeeds, because the mark
     * guards the copy. The result is whether the message is marked.
     */
    void handleIfOpen(Call call, String group, long position, boolean resend, Outcome<Boolean> outcome) {
        if (resend) {
            proposals.requireDiskSpace();
        }
        WireMessage message = readDeadLetter(group, position);
        markIfOpen(call, message, resend ? copies(call, group, List.of(message)) : List.of(), outcome);
    }

    /** @param copies the result of {@link #copies} for the message, or empty to dismiss it */
    private void markIfOpen(Call call, WireMessage message, List<ProposedRecord> copies, Outcome<Boolean> outcome) {
        DeadLetterMarks before = new DeadLetterMarks(view, message.topic(), message.queueId());
        OffsetCondition floor = before.raisingFloor(before.nextOpen(0), 1);
        List<OffsetCondition> conditions = markConditions(call, message);
        if (conditions == null) {
            if (copies.isEmpty()) {
                throw noCapacity();
            }
            resendAndMark(call, message, copies, outcome);
            return;
        }
        if (conditions.isEmpty()) {
            throw new RefusedException(Reason.ILLEGAL_STATE, "this dead letter has been resent or dismissed already");
        }
        int guarded = Math.min(1, copies.size());
        List<ProposedRecord> proposed = new ArrayList<>(copies.subList(0, copies.size() - guarded));
        if (!conditions.getLast().group().equals(floor.group())) {
            // A bulk resend passes the message by raising the floor, and leaves its slot as it is.
            proposed.add(withCost(call, floor));
        }
        List<ProposedRecord> outcomes = outcomes(call, message, !copies.isEmpty());
        proposed.add(withCost(call, conditions.getLast().guarding(guarded + outcomes.size())));
        int guard = proposed.size() - 1;
        proposed.addAll(copies.subList(copies.size() - guarded, copies.size()));
        proposed.addAll(outcomes);
        proposals.propose(call, proposed, outcome.after(results -> {
            requireStored(results);
            if (results.get(guard) instanceof ApplyResult.Skipped) {
                markIfOpen(call, message, copies, outcome);
            } else {
                outcome.done(true);
            }
        }));
    }

    private static RefusedException noCapacity() {
        return new RefusedException(
                Reason.ILLEGAL_STATE,
                "the ring has no capacity to mark this dead letter; resend or dismiss the oldest first, or delete groups that are not used");
    }

    private WireMessage readDeadLetter(String group, long position) {
        ByteBuffer bytes = stored.at(position);
        WireMessage message = bytes == null ? null : MessageLayout.read(bytes);
        if (message == null || !message.topic().equals(TopicNames.deadLetter(group))) {
            throw new RefusedException(Reason.NOT_FOUND, "no dead letter of " + group + " starts at " + position);
        }
        return message;
    }

    /**
     * Stores the records, together with the mark if it fits. The result is whether it did. Retries the mark if another
     * request has changed the marks in the meantime; one of the competing requests always succeeds.
     */
    private void mark(Call call, WireMessage message, List<ProposedRecord> extraRecords, Outcome<Boolean> outcome) {
        List<OffsetCondition> conditions = markConditions(call, message);
        boolean markFits = conditions != null;
        List<ProposedRecord> proposed = new ArrayList<>(extraRecords);
        if (conditions != null) {
            conditions.forEach(condition -> proposed.add(withCost(call, condition)));
        }
        if (proposed.isEmpty()) {
            outcome.done(markFits);
            return;
        }
        proposals.propose(call, proposed, outcome.after(results -> {
            requireStored(results);
            if (results.getLast() instanceof ApplyResult.Skipped) {
                mark(call, message, List.of(), outcome);
            } else {
                outcome.done(markFits);
            }
        }));
    }

    /**
     * Returns the conditional updates that mark a message, or null if the queue's marks or the offset budget are full.
     */
    private @Nullable List<OffsetCondition> markConditions(Call call, WireMessage message) {
        DeadLetterMarks marks = new DeadLetterMarks(view, message.topic(), message.queueId());
        if (marks.isHandled(message.queueOffset()) || message.queueOffset() >= marks.end(Long.MAX_VALUE)) {
            return List.of();
        }
        List<OffsetCondition> conditions = marks.markConditions(message.queueOffset());
        return conditions == null
                        || conditions.stream().anyMatch(mark -> cost(call, mark).refusal() != null)
                ? null
                : conditions;
    }

    /**
     * Handles the oldest open messages of one queue, unless another request has handled some of them in the meantime.
     */
    void handleBatch(Call call, String group, boolean resend, long untilMs, Outcome<BatchResult> outcome) {
        List<DeadLetterMarks> queues = DeadLetterMarks.of(view, group);
        DeadLetterMarks marks = queues.stream()
                .filter(queue -> queue.openBelow(queue.end(untilMs)) > 0)
                .findFirst()
                .orElse(null);
        if (marks == null) {
            outcome.done(new BatchResult(0, 0));
            return;
        }
        long open = DeadLetterMarks.open(view, group, untilMs);
        List<WireMessage> messages = resend ? oldest(group, marks, marks.end(untilMs)) : List.of();
        long end = resend ? messages.getLast().queueOffset() + 1 : marks.end(untilMs);
        long handled = marks.openBelow(end);
        List<ProposedRecord> proposed = resend ? copies(call, group, messages) : new ArrayList<>();
        int guard = proposed.size() - messages.size();
        LongStream offsets = resend
                ? messages.stream().mapToLong(WireMessage::queueOffset)
                : LongStream.range(Math.max(0, end - DeadLetterOutcomes.CAPACITY), end)
                        .filter(offset -> !marks.isHandled(offset));
        proposed.addAll(outcomes(call, TopicNames.deadLetter(group), marks.queueId(), offsets, resend));
        proposed.add(guard, withCost(call, marks.raisingFloor(marks.nextOpen(end), proposed.size() - guard)));
        proposals.propose(call, proposed, outcome.from(results -> {
            requireStored(results);
            return results.get(guard) instanceof ApplyResult.Skipped
                    ? new BatchResult(0, open)
                    : new BatchResult(handled, Math.max(0, open - handled));
        }));
    }

    private List<WireMessage> oldest(String group, DeadLetterMarks marks, long end) {
        proposals.requireDiskSpace();
        List<WireMessage> messages = new ArrayList<>();
        long bytes = 0;
        for (long offset = marks.nextOpen(0);
                offset < end && messages.size() < MAX_BATCH_MESSAGES;
                offset = marks.nextOpen(offset + 1)) {
            List<QueueEntry> entry = view.read(TopicNames.deadLetter(group), marks.queueId(), offset, 1);
            if (entry.isEmpty()) {
                throw new RefusedException(Reason.BUSY, "retention has just deleted these dead letters; try again");
            }
            bytes += entry.get(0).sizeBytes();
            if (bytes > MAX_BATCH_BYTES && !messages.isEmpty()) {
                break;
            }
            messages.add(MessageLayout.read(stored.read(entry)));
        }
        return messages;
    }

    /** Returns the records that create the retry topics, followed by one record per message. */
    private List<ProposedRecord> copies(Call call, String groupName, List<WireMessage> messages) {
        GroupConfig group = SendBackOperation.group(topics, groupName);
        if (group.lite().topic() != null) {
            throw new RefusedException(
                    Reason.INVALID,
                    "group " + groupName
                            + " consumes lite topics, which have no retry topic; send the message to its lite topic again, or move the group back with 'ringmq lite reset'");
        }
        Map<String, TopicResolver.ResolvedTopic> targets = new LinkedHashMap<>();
        List<ProposedRecord> copies = new ArrayList<>();
        for (WireMessage message : messages) {
            String topic = retryTopic(groupName, message.properties());
            if (group.orderly() && (!topic.equals(TopicNames.retry(groupName)) || popsOriginOf(groupName, message))) {
                throw new RefusedException(
                        Reason.INVALID,
                        "group " + groupName
                                + " pops in order, and so reads no retry topic; send the message to its topic again and dismiss the dead letter, or move the group back with 'ringmq group reset'. If its consumers do not pop in order, change the group to unordered first");
            }
            int queues = topic.equals(TopicNames.retry(groupName)) ? Math.max(1, group.retryQueues()) : 1;
            requireUsable(targets.computeIfAbsent(topic, name -> topics.internal(call.caller(), name, queues)));
            copies.add(records.of(message.withTopic(topic)
                    .withQueueId(0)
                    .withReconsumeTimes(0)
                    .withProperties(MessageRecords.propertiesForDelivery(message.properties()))));
        }
        targets.values().forEach(target -> copies.addAll(0, target.creations()));
        return copies;
    }

    /** A gRPC consumer sends its last failure back as if it had pulled the message. */
    private boolean popsOriginOf(String group, WireMessage deadLetter) {
        String topic = MessageProperties.find(deadLetter.properties(), PropertyNames.RETRY_TOPIC);
        return topic != null
                && IntStream.of(view.usedQueues(topic))
                        .anyMatch(queueId -> view.popProgress(group, topic, queueId) != null);
    }

    /**
     * Checks that the target has a queue. Without one, the ring would mark the messages and drop their copies, or skip
     * every batch.
     */
    static void requireUsable(TopicResolver.ResolvedTopic target) {
        SendBackOperation.requireWritable(target);
        if (target.config().queues() == 0) {
            throw new RefusedException(
                    Reason.FORBIDDEN,
                    "topic " + target.config().name() + " has no queue; give it one with 'ringmq topic change'");
        }
    }

    /**
     * Returns the retry topic for a dead-letter message. A popped message records its group, and is redelivered through
     * the retry topic of that group and its topic.
     */
    private static String retryTopic(String group, String properties) {
        String topic = MessageProperties.find(properties, PropertyNames.RETRY_TOPIC);
        boolean popped = group.equals(MessageProperties.find(properties, PropertyNames.ORIGIN_GROUP));
        return popped && topic != null && TopicNames.reasonInvalid(topic) == null
                ? TopicNames.popRetry(group, topic)
                : TopicNames.retry(group);
    }

    private List<ProposedRecord> outcomes(Call call, WireMessage message, boolean resent) {
        return outcomes(call, message.topic(), message.queueId(), LongStream.of(message.queueOffset()), resent);
    }

    /** Returns the records of an outcome, or none if only the reserve of the offset budget is left, which the marks need. */
    private List<ProposedRecord> outcomes(Call call, String topic, int queueId, LongStream offsets, boolean resent) {
        List<OffsetCondition> slots = new DeadLetterOutcomes(view, topic, queueId).recording(offsets, resent);
        if (slots.isEmpty()) {
            return List.of();
        }
        ByteCost first = cost(call, slots.getFirst());
        long bytes = slots.stream().mapToLong(slot -> cost(call, slot).bytes()).sum();
        return new ByteCost(first.budget(), first.user(), first.key(), bytes, false).refusal() == null
                ? slots.stream().map(slot -> withCost(call, slot)).toList()
                : List.of();
    }

    private ProposedRecord withCost(Call call, OffsetCondition mark) {
        return cost(call, mark).attachTo(Records.condition(mark));
    }

    /**
     * Returns the cost of a mark. It may use the reserve, so that a full offset budget does not prevent handling dead
     * letters.
     */
    private ByteCost cost(Call call, OffsetCondition mark) {
        ByteCost cost = topics.creations()
                .catalogBudgets()
                .ofOffsets(
                        call.caller().user(),
                        mark.group(),
                        List.of(new OffsetCommit(mark.group(), mark.topic(), mark.queueId(), mark.nextOffset())));
        return cost.fromReserve();
    }

    private static void requireStored(List<ApplyResult> results) {
        for (ApplyResult result : results) {
            if (result instanceof ApplyResult.Rejected rejected) {
                throw new RefusedException(Reason.FAILED, "a dead letter was not resent: " + rejected.detail());
            }
        }
    }
}
