package io.ringmq.broker.topic;

import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.RetryPolicy;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.body.GroupBodies.RetryPolicyBody;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.Priorities;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts topics and groups to and from their protocol bodies. */
public final class CatalogBodies {
    private CatalogBodies() {}

    public static io.ringmq.remoting.body.TopicBodies.TopicConfig of(TopicConfig topic) {
        return new io.ringmq.remoting.body.TopicBodies.TopicConfig(
                topic.name(),
                topic.readQueues(),
                topic.writeQueues(),
                topic.permission(),
                topic.filterType(),
                topic.sysFlag(),
                topic.order(),
                topic.attributes());
    }

    static SubscriptionGroupBody of(GroupConfig group) {
        return new SubscriptionGroupBody(
                group.name(),
                group.consumeEnabled(),
                group.consumeFromMinEnabled(),
                group.broadcastEnabled(),
                group.orderly(),
                group.retryQueues(),
                group.maxRetries(),
                retryPolicy(group.retryPolicy()),
                group.brokerId(),
                group.brokerIdWhenSlow(),
                group.notifyOnChange(),
                group.sysFlag(),
                group.consumeTimeoutMinutes(),
                attributes(group));
    }

    private static Map<String, String> attributes(GroupConfig group) {
        Map<String, String> attributes = new TreeMap<>(group.lite().attributes());
        if (group.priorityFactor() != Priorities.FULL_FACTOR) {
            attributes.put(Priorities.FACTOR, Integer.toString(group.priorityFactor()));
        }
        return attributes;
    }

    /**
     * Converts a body to a group.
     *
     * @param existing the existing group; null if there is none
     */
    static GroupConfig group(SubscriptionGroupBody body, @Nullable GroupConfig existing) {
        return new GroupConfig(
                body.groupName(),
                body.consumeEnable(),
                body.consumeFromMinEnable(),
                body.consumeBroadcastEnable(),
                body.consumeMessageOrderly(),
                body.retryQueueNums(),
                body.retryMaxTimes(),
                body.brokerId(),
                body.whichBrokerWhenConsumeSlowly(),
                body.notifyConsumerIdsChangedEnable(),
                body.groupSysFlag(),
                body.consumeTimeoutMinutes(),
                retryPolicy(body.groupRetryPolicy()),
                priorityFactor(body.attributes(), existing),
                (existing == null ? LiteSettings.NONE : existing.lite()).changedBy(body.attributes()));
    }

    /**
     * Returns the priority factor. Attributes arrive as changes: {@code +name}
     * or the bare name sets one, and {@code -name} removes it.
     */
    private static int priorityFactor(Map<String, String> changes, @Nullable GroupConfig existing) {
        String value = changes.getOrDefault("+" + Priorities.FACTOR, changes.get(Priorities.FACTOR));
        if (value == null) {
            return existing == null || changes.containsKey("-" + Priorities.FACTOR)
                    ? Priorities.FULL_FACTOR
                    : existing.priorityFactor();
        }
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "the attribute " + Priorities.FACTOR + " is a number from 0 to " + Priorities.FULL_FACTOR, e);
        }
    }

    private static String retryPolicy(@Nullable RetryPolicy policy) {
        if (policy instanceof RetryPolicy.Exponential exponential) {
            return new RetryPolicyBody(
                            RetryPolicyBody.Type.EXPONENTIAL,
                            new RetryPolicyBody.Exponential(
                                    exponential.initialMs(), exponential.maxMs(), exponential.multiplier()),
                            List.of())
                    .encode();
        }
        if (policy instanceof RetryPolicy.Listed listed) {
            return new RetryPolicyBody(RetryPolicyBody.Type.CUSTOMIZED, null, listed.delaysMs()).encode();
        }
        return SubscriptionGroupBody.CUSTOMIZED_RETRY;
    }

    /**
     * Returns the requested retry policy, or null for the broker's delay levels.
     *
     * @throws IllegalArgumentException if the policy is invalid
     */
    private static @Nullable RetryPolicy retryPolicy(String json) {
        RetryPolicyBody body = RetryPolicyBody.decode(json);
        if (body.type() == RetryPolicyBody.Type.EXPONENTIAL) {
            RetryPolicyBody.Exponential exponential =
                    body.exponential() == null ? RetryPolicyBody.Exponential.DEFAULT : body.exponential();
            return new RetryPolicy.Exponential(exponential.initial(), exponential.max(), exponential.multiplier());
        }
        return body.next().isEmpty() ? null : new RetryPolicy.Listed(body.next());
    }
}
