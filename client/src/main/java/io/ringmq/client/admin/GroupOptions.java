package io.ringmq.client.admin;

import io.ringmq.client.internal.Arguments;
import io.ringmq.remoting.body.GroupBodies.RetryPolicyBody;
import io.ringmq.remoting.cluster.GroupRules;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.Priorities;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings to apply when creating or changing a consumer group. A setting that is not specified keeps its current
 * value, or gets its default in a new group. A new group is enabled and has 16 retries at the broker's delay levels.
 * Instances are immutable.
 */
public final class GroupOptions {
    private static final GroupOptions NONE = new GroupOptions(null, null, null, null, null, Map.of());

    private final @Nullable Boolean enabled;
    private final @Nullable Integer maxRetries;
    private final @Nullable String retryPolicy;
    private final @Nullable Boolean ordered;
    private final @Nullable Integer priorityFactor;
    private final Map<String, String> liteAttributes;

    private GroupOptions(
            @Nullable Boolean enabled,
            @Nullable Integer maxRetries,
            @Nullable String retryPolicy,
            @Nullable Boolean ordered,
            @Nullable Integer priorityFactor,
            Map<String, String> liteAttributes) {
        this.liteAttributes = liteAttributes;
        this.enabled = enabled;
        this.maxRetries = maxRetries;
        this.retryPolicy = retryPolicy;
        this.ordered = ordered;
        this.priorityFactor = priorityFactor;
    }

    /** Returns options that specify nothing. */
    public static GroupOptions none() {
        return NONE;
    }

    /** Returns a copy that sets whether the group's consumers receive messages. */
    public GroupOptions withEnabled(boolean consuming) {
        return new GroupOptions(consuming, maxRetries, retryPolicy, ordered, priorityFactor, liteAttributes);
    }

    /**
     * Returns a copy that sets the number of retries, 0 or more, after which a message becomes a dead letter. A
     * consumer's own limit overrides it.
     */
    public GroupOptions withMaxRetries(int retries) {
        if (retries < 0) {
            throw new IllegalArgumentException("the number of retries must be at least 0 but is " + retries);
        }
        return new GroupOptions(enabled, retries, retryPolicy, ordered, priorityFactor, liteAttributes);
    }

    /**
     * Returns a copy that sets the delays before the first, second and later retries. The last delay repeats. Each
     * delay is rounded up to the next delay level of the broker.
     *
     * @param delays the delays, each at least a millisecond; empty to use the broker's delay levels
     */
    public GroupOptions withRetryDelays(List<Duration> delays) {
        List<Long> delaysMs = delays.stream()
                .map(delay -> Arguments.positive("a retry delay in milliseconds", delay.toMillis()))
                .toList();
        return new GroupOptions(
                enabled,
                maxRetries,
                new RetryPolicyBody(RetryPolicyBody.Type.CUSTOMIZED, null, delaysMs).encode(),
                ordered,
                priorityFactor,
                liteAttributes);
    }

    /**
     * Returns a copy that sets whether the group's gRPC consumers receive the messages of each queue in order.
     * Consumers of this SDK choose that in their builders.
     */
    public GroupOptions withOrdered(boolean inOrder) {
        return new GroupOptions(enabled, maxRetries, retryPolicy, inOrder, priorityFactor, liteAttributes);
    }

    /**
     * Returns a copy that sets the percentage of receives from a topic of type PRIORITY that start at the highest
     * priority, from 0 to 100. The default is 100. The other receives take the queues in turn, so that low priorities
     * and retries do not starve.
     */
    public GroupOptions withPriorityFactor(int percent) {
        if (percent < 0 || percent > Priorities.FULL_FACTOR) {
            throw new IllegalArgumentException("the priority factor must be 0 to 100 but is " + percent);
        }
        return new GroupOptions(enabled, maxRetries, retryPolicy, ordered, percent, liteAttributes);
    }

    /**
     * Returns a copy that binds the group to a parent topic, whose lite topics its consumers then subscribe to. The copy
     * also makes the group {@linkplain #withOrdered ordered}, unless that is specified.
     */
    public GroupOptions withLiteParent(String topic) {
        NameChecks.topic(topic);
        return (ordered == null ? withOrdered(true) : this).withLiteAttribute(LiteSettings.BIND_TOPIC, topic);
    }

    /**
     * Returns a copy that sets one of RocketMQ's attributes for lite topics, such as {@code lite.sub.model=Exclusive}.
     *
     * @param value empty to remove the attribute
     * @throws IllegalArgumentException if the name is unknown, or the value is invalid
     */
    public GroupOptions withLiteAttribute(String name, String value) {
        if (!name.startsWith(LiteSettings.PREFIX)) {
            throw new IllegalArgumentException(
                    "the name of an attribute for lite topics begins with " + LiteSettings.PREFIX);
        }
        if (!value.isEmpty()) {
            var unused = LiteSettings.NONE.changedBy(Map.of(name, value));
        }
        Map<String, String> changed = new TreeMap<>(liteAttributes);
        changed.put(name, value);
        return new GroupOptions(enabled, maxRetries, retryPolicy, ordered, priorityFactor, changed);
    }

    GroupRules.Change change() {
        return new GroupRules.Change(enabled, null, maxRetries, retryPolicy, ordered, priorityFactor, liteAttributes);
    }
}
