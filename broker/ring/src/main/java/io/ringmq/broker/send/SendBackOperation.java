package io.ringmq.broker.send;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.QueueStore;
import io.ringmq.broker.state.RetryPolicy;
import io.ringmq.broker.timer.DelayedMessageRecords;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Handles a message that a consumer failed to process. The leader stores a copy in the group's retry topic, at a delay
 * level that grows with each attempt, or in its dead-letter topic after the last attempt. A group with a retry policy
 * gets the lowest level whose delay is at least the policy's. Reads the log, so it must run on a worker thread.
 */
final class SendBackOperation implements Operation<SendBackRequest, Done> {
    /** The delay level of the first redelivery, which is 10 s. Each further redelivery is one level higher. */
    private static final int FIRST_DELAY_LEVEL = 3;

    private final Proposals proposals;
    private final TopicResolver topics;
    private final StoredMessages stored;
    private final QueueStore queues;
    private final MessageRecords records;
    private final DelayedMessageRecords later;
    private final RandomGenerator random;
    private final TopicRights rights;

    SendBackOperation(RingServices ring, DelayedMessageRecords later) {
        this.proposals = ring.proposals();
        this.topics = ring.topics();
        this.stored = ring.stored();
        this.queues = ring.view().queues();
        this.records = later.records();
        this.later = later;
        this.random = ring.runtime().random();
        this.rights = ring.rights();
    }

    @Override
    public void run(Call call, SendBackRequest request, Outcome<Done> outcome) {
        ColdReadException.runOrRepeat(() -> sendBack(call, request, outcome), outcome::failed);
    }

    private void sendBack(Call call, SendBackRequest request, Outcome<Done> outcome) {
        proposals.requireReserve();
        GroupConfig group = group(topics, request.consumerGroup());
        if (group.retryQueues() <= 0) {
            // The retry is dropped, which a deposed leader must not decide.
            proposals.read(outcome, () -> {
                if (group(topics, group.name()).retryQueues() > 0) {
                    throw new RefusedException(Reason.UNAVAILABLE, "the group has just changed; try again");
                }
                return Done.DONE;
            });
            return;
        }
        WireMessage original = original(call, request);
        rights.require(call, original.topic(), Action.SUB);
        boolean dead = isDead(request, group, original);
        TopicResolver.ResolvedTopic topic = dead
                ? topics.internal(call.caller(), TopicNames.deadLetter(group.name()), 1)
                : topics.internal(call.caller(), TopicNames.retry(group.name()), group.retryQueues());
        requireWritable(topic);
        List<ProposedRecord> proposed = new ArrayList<>(topic.creations());
        int delayLevel = dead ? 0 : delayLevel(request, group, Math.max(0, original.reconsumeTimes()));
        proposed.add(later.withDelayLevel(call, redeliveryCopy(original, topic, delayLevel)));
        proposals.propose(call, proposed, outcome.from(SendBackOperation::stored));
    }

    /**
     * Refuses the request if the copy was rejected. A consumer that gets a failure sends a copy of the message itself.
     */
    private static Done stored(List<ApplyResult> results) {
        if (results.getLast() instanceof ApplyResult.Rejected rejected) {
            throw new RefusedException(
                    Reason.FAILED, "the message was not stored for another attempt: " + rejected.detail());
        }
        return Done.DONE;
    }

    static GroupConfig group(TopicResolver topics, String name) {
        GroupConfig group = topics.group(name);
        if (group == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_GROUP,
                    "subscription group not exist, " + name
                            + ": create it with 'ringmq group create' or 'mqadmin updateSubGroup'");
        }
        return group;
    }

    /**
     * Searches the archive only if necessary, because that may fetch a block of each queue. Most consumers that ask for
     * a retry send a copy themselves after a refusal.
     */
    private WireMessage original(Call call, SendBackRequest request) {
        String topic = request.topic();
        long physicalOffset = request.physicalOffset();
        ByteBuffer bytes = stored.at(topic, physicalOffset);
        if (bytes == null
                && topic != null
                && (request.delayLevel() < 0 || !request.sendsCopy())
                && queues.isOnlyArchived(topic, physicalOffset)) {
            rights.require(call, topic, Action.SUB);
            QueueEntry archived = queues.archivedAt(topic, physicalOffset);
            bytes = archived == null ? null : archived.row();
        }
        if (bytes == null) {
            throw new RefusedException(
                    Reason.BAD_REQUEST, "look message by offset failed, no message starts at " + physicalOffset);
        }
        return MessageLayout.read(bytes);
    }

    private static boolean isDead(SendBackRequest request, GroupConfig group, WireMessage original) {
        Integer requestedMax = request.maxReconsumeTimes();
        int max = requestedMax == null ? group.maxRetries() : requestedMax;
        return request.delayLevel() < 0 || original.reconsumeTimes() >= max;
    }

    static void requireWritable(TopicResolver.ResolvedTopic topic) {
        if (!topic.config().writable()) {
            throw new RefusedException(
                    Reason.FORBIDDEN, "the topic[" + topic.config().name() + "] sending message is forbidden");
        }
    }

    /**
     * Returns the delay level that the consumer requested, or else the level from the group's policy or the number of
     * attempts.
     */
    private int delayLevel(SendBackRequest request, GroupConfig group, int attempts) {
        if (request.delayLevel() > 0) {
            return request.delayLevel();
        }
        RetryPolicy policy = group.retryPolicy();
        return policy == null ? FIRST_DELAY_LEVEL + attempts : records.levelFor(policy.delayMs(attempts));
    }

    /**
     * Returns the copy of a message for redelivery.
     *
     * @param delayLevel the delay level; 0 for the dead-letter topic
     */
    private WireMessage redeliveryCopy(WireMessage original, TopicResolver.ResolvedTopic topic, int delayLevel) {
        int queueId =
                delayLevel == 0 ? 0 : random.nextInt(Math.max(1, topic.config().writeQueues()));
        return original.withTopic(topic.config().name())
                .withQueueId(queueId)
                .withReconsumeTimes(original.reconsumeTimes() + 1)
                .withProperties(properties(original, delayLevel));
    }

    private static String withoutOrigin(String properties) {
        String rest = MessageProperties.without(properties, PropertyNames.RETRY_TOPIC);
        rest = MessageProperties.without(rest, PropertyNames.ORIGIN_MESSAGE_ID);
        return MessageProperties.without(rest, PropertyNames.ORIGIN_GROUP);
    }

    /** Returns the properties of a copy for a delay level, or with 0 for the dead letters. */
    static String properties(WireMessage original, int delayLevel) {
        // Release 0.1.0 stored any origin properties that a producer sent.
        boolean retried = TopicNames.isRetry(original.topic()) || TopicNames.isDeadLetter(original.topic());
        String properties = retried ? original.properties() : withoutOrigin(original.properties());
        if (MessageProperties.find(properties, PropertyNames.RETRY_TOPIC) == null) {
            properties = MessageProperties.with(properties, PropertyNames.RETRY_TOPIC, original.topic());
        }
        if (MessageProperties.find(properties, PropertyNames.ORIGIN_MESSAGE_ID) == null) {
            String id = MessageIds.encode(original.storeHost(), original.physicalOffset());
            properties = MessageProperties.with(properties, PropertyNames.ORIGIN_MESSAGE_ID, id);
        }
        return delayLevel == 0
                ? MessageProperties.without(properties, PropertyNames.DELAY)
                : MessageProperties.with(properties, PropertyNames.DELAY, Integer.toString(delayLevel));
    }
}
