package io.ringmq.broker.pop;

import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.LiteTopics;
import org.jspecify.annotations.Nullable;

/** Validates requests about popped messages. A requirement throws a {@link RefusedException} if it fails. */
final class PopChecks {
    private final Proposals proposals;
    private final RingView view;
    private final TopicResolver topics;

    PopChecks(Proposals proposals, RingView view, TopicResolver topics) {
        this.proposals = proposals;
        this.view = view;
        this.topics = topics;
    }

    /**
     * Checks that the group may pop from this queue of the topic, or from {@linkplain PopRequest#ANY_QUEUE any queue}.
     */
    void requireSource(String group, String topic, int queueId) {
        TopicConfig config = requireTopic(topic);
        if (queueId != PopRequest.ANY_QUEUE) {
            requireQueue(config, queueId, Reason.UNKNOWN_QUEUE);
        }
        requireGroup(group);
    }

    /**
     * Checks that the queue of a receipt exists, or had messages before the topic lost it. The group need not exist; only its name is checked, to bound the size
     * of the record.
     */
    void requireQueue(String group, String topic, int queueId) {
        requireGroupName(group);
        TopicConfig config = requireTopic(topic);
        if (GroupQueue.isVirtual(queueId) && LiteTopics.requestsParent(config.attributes())) {
            return;
        }
        if (queueId < config.readQueues() || view.maxOffset(topic, queueId) <= 0) {
            requireQueue(config, queueId, Reason.ILLEGAL_QUEUE);
        }
    }

    /** Checks the queue of a receipt, and refuses the outcome if it returns false; see {@link Proposals#meets}. */
    boolean acceptsQueue(DeliveryId deliveryId, Outcome<?> outcome) {
        return proposals.meets(
                () -> requireQueue(deliveryId.group(), deliveryId.topic(), deliveryId.queueId()), outcome);
    }

    private static void requireQueue(TopicConfig topic, int queueId, Reason reason) {
        if (queueId < 0 || queueId >= topic.readQueues()) {
            throw new RefusedException(
                    reason,
                    "queueId[" + queueId + "] is illegal, topic[" + topic.name() + "] has " + topic.readQueues()
                            + " read queues");
        }
    }

    private static void requireGroupName(String name) {
        String invalid = GroupNames.reasonInvalid(name);
        if (invalid != null) {
            throw invalid(invalid);
        }
    }

    private void requireGroup(String name) {
        requireGroupName(name);
        GroupConfig group = topics.group(name);
        if (group == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_GROUP,
                    "subscription group [" + name
                            + "] does not exist, create it with 'ringmq group create' or 'mqadmin updateSubGroup'");
        }
        if (!group.consumeEnabled()) {
            throw new RefusedException(switchedOff(group));
        }
    }

    private static Refusal switchedOff(GroupConfig group) {
        return new Refusal(Reason.FORBIDDEN, "subscription group no permission, " + group.name() + " may not consume");
    }

    private static Refusal switchedOff(TopicConfig topic) {
        return new Refusal(Reason.FORBIDDEN, "the topic[" + topic.name() + "] peeking message is forbidden");
    }

    /** Returns the refusal of a pop that does not fit the settings of its group or topic, which may just have changed, or else null. */
    @Nullable
    Refusal settingsRefusal(PopRequest pop) {
        GroupConfig group = view.group(pop.group());
        if (group != null && !group.consumeEnabled()) {
            return switchedOff(group);
        }
        TopicConfig topic = view.topic(pop.topic());
        if (topic != null && !topic.readable()) {
            return switchedOff(topic);
        }
        if (group != null && !pop.isLite() && group.lite().topic() != null) {
            return new Refusal(pop.followsGroup() ? Reason.STALE_SUBSCRIPTION : Reason.FORBIDDEN, group.liteOnly());
        }
        return group != null && group.orderly() && pop.followsGroup() && !pop.inOrder()
                ? new Refusal(Reason.STALE_SUBSCRIPTION, "group " + pop.group() + " has just become ordered; try again")
                : null;
    }

    /** Checks that a pop from lite topics is {@linkplain PopRequest#ofLiteTopics as the gRPC adapter builds it}. */
    static void requireLite(PopRequest pop) {
        requireClientId(pop.subscriber());
        if (!pop.inOrder() || !(pop.holder().isEmpty() || pop.holder().equals(pop.subscriber()))) {
            throw invalid("lite topics are popped in order, and only their subscriber can hold the messages");
        }
    }

    /** Returns the topic, after checking that it exists and is readable. */
    TopicConfig requireTopic(String name) {
        TopicConfig topic = view.topic(name);
        if (topic == null) {
            throw unknownTopic(name);
        }
        if (!topic.readable()) {
            throw new RefusedException(switchedOff(topic));
        }
        return topic;
    }

    static void requireInvisible(long invisibleMs, long minMs) {
        if (invisibleMs < minMs || invisibleMs > PopLimits.MAX_INVISIBLE_MS) {
            throw invalid(
                    "the invisible time is " + minMs + " to " + PopLimits.MAX_INVISIBLE_MS + " ms, not " + invisibleMs);
        }
    }

    /** Checks that an attempt id is short enough to be stored. */
    static void requireAttempt(@Nullable String attemptId) {
        if (attemptId != null && attemptId.length() > PopLimits.MAX_ATTEMPT_ID_CHARS) {
            throw invalid("an attemptId has at most " + PopLimits.MAX_ATTEMPT_ID_CHARS + " characters, not "
                    + attemptId.length());
        }
    }

    /** Checks that a holder's client id is not empty and is short enough to be stored. */
    static void requireClientId(String clientId) {
        if (clientId.isEmpty() || clientId.length() > HeartbeatBody.MAX_CLIENT_ID_CHARS) {
            throw invalid("a client id has 1 to " + HeartbeatBody.MAX_CLIENT_ID_CHARS + " characters, not "
                    + clientId.length());
        }
    }

    static void requirePossible(PopReceipt receipt) {
        if (!receipt.isPossible()) {
            throw notInFlight("message " + receipt.offset());
        }
    }

    static RefusedException unknownTopic(String name) {
        return new RefusedException(Reason.UNKNOWN_TOPIC, "topic[" + name + "] not exist, apply first please!");
    }

    static RefusedException invalid(String text) {
        return new RefusedException(Reason.INVALID, text);
    }

    /** Returns the refusal for a receipt that is no longer valid. */
    static RefusedException notInFlight(String subject) {
        return new RefusedException(
                Reason.NOT_IN_FLIGHT,
                subject
                        + " is not in flight under this receipt handle: it was acknowledged, its invisible time is over or"
                        + " was changed, or the group's offset was reset");
    }
}
