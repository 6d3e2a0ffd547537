package io.ringmq.client.admin;

import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Validates names before they are sent. Each method throws an {@link IllegalArgumentException} that states the violated
 * rule.
 */
final class NameChecks {
    private NameChecks() {}

    static void topic(String name) {
        throwIfInvalid(TopicNames.reasonInvalid(Objects.requireNonNull(name, "the topic is null")));
    }

    /** Like {@link #topic}, but also accepts a pop retry topic, which only a broker can create. */
    static void existingTopic(String name) {
        if (!TopicNames.isPopRetry(Objects.requireNonNull(name, "the topic is null"))) {
            topic(name);
        }
    }

    static void group(String name) {
        throwIfInvalid(GroupNames.reasonInvalid(Objects.requireNonNull(name, "the group is null")));
    }

    /** Like {@link #group}, but also accepts the id of an expired group. */
    static void groupOrId(String name) {
        if (!GroupNames.isExpiredId(Objects.requireNonNull(name, "the group is null"))) {
            group(name);
        }
    }

    static void user(String name) {
        UserBody.requireName(Objects.requireNonNull(name, "the user is null"));
    }

    private static void throwIfInvalid(@Nullable String reason) {
        if (reason != null) {
            throw new IllegalArgumentException(reason);
        }
    }
}
