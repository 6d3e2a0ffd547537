package io.ringmq.client.admin;

import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.cluster.GroupRules;
import io.ringmq.remoting.message.Priorities;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The settings of a consumer group in one ring.
 *
 * @param enabled whether the group's consumers receive messages
 * @param maxRetries the number of retries after which a message becomes a dead letter, unless a consumer sets its own
 *     limit
 * @param retryDelays the delays before the first, second and later retries; empty if the broker's delay levels are used
 * @param ordered see {@link GroupOptions#withOrdered}
 * @param priorityFactor see {@link GroupOptions#withPriorityFactor}
 * @param liteAttributes see {@link GroupOptions#withLiteAttribute}; sorted by name
 */
public record GroupSettings(
        boolean enabled,
        int maxRetries,
        List<Duration> retryDelays,
        boolean ordered,
        int priorityFactor,
        Map<String, String> liteAttributes) {
    public GroupSettings {
        retryDelays = List.copyOf(retryDelays);
        liteAttributes = Collections.unmodifiableMap(new TreeMap<>(liteAttributes));
    }

    /** Creates the settings of a group without lite topics. */
    public GroupSettings(
            boolean enabled, int maxRetries, List<Duration> retryDelays, boolean ordered, int priorityFactor) {
        this(enabled, maxRetries, retryDelays, ordered, priorityFactor, Map.of());
    }

    /** Creates the settings of an unordered group with the default priority factor. */
    public GroupSettings(boolean enabled, int maxRetries, List<Duration> retryDelays) {
        this(enabled, maxRetries, retryDelays, false, Priorities.FULL_FACTOR);
    }

    static GroupSettings of(SubscriptionGroupBody body) {
        return new GroupSettings(
                body.consumeEnable(),
                body.retryMaxTimes(),
                GroupRules.retryDelaysMs(body).stream().map(Duration::ofMillis).toList(),
                body.consumeMessageOrderly(),
                Integer.parseInt(GroupRules.priorityFactor(body)),
                GroupRules.lite(body).attributes());
    }

    /** Returns a human-readable summary, such as {@code enabled, 16 retries}. */
    @Override
    public String toString() {
        String delays = retryDelays.stream()
                .map(delay -> delay.toString().substring("PT".length()).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" "));
        return (enabled ? "enabled, " : "disabled, ")
                + maxRetries
                + (maxRetries == 1 ? " retry" : " retries")
                + (delays.isEmpty() ? "" : " after " + delays)
                + (ordered ? ", ordered" : "")
                + (priorityFactor == Priorities.FULL_FACTOR ? "" : ", priority factor " + priorityFactor)
                + liteAttributes.entrySet().stream()
                        .map(attribute -> ", " + attribute)
                        .collect(Collectors.joining());
    }
}
