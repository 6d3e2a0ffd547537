package io.ringmq.broker.state;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the topics and groups of a ring. Thread-safe; each call sees the state as of some applied record.
 */
public interface CatalogView {

    @Nullable
    TopicConfig topic(String name);

    /** Returns the number of readable queues of a topic, or 0 if the topic does not exist. */
    default int readQueues(String topic) {
        TopicConfig config = topic(topic);
        return config == null ? 0 : config.readQueues();
    }

    /** Returns all topics except {@link SystemTopics#CHANGED_SETTINGS}, in no particular order. */
    Collection<TopicConfig> topics();

    /** Returns the ring's settings that were changed at runtime, as texts by key name. */
    default Map<String, String> changedSettings() {
        TopicConfig settings = topic(SystemTopics.CHANGED_SETTINGS);
        return settings == null ? Map.of() : settings.attributes();
    }

    /** Returns a version that increases with each change of a topic, identically on all replicas. */
    long topicVersion();

    /**
     * Returns the groups whose consumers may keep positions in a deleted topic of this name: those that had progress in
     * it, in ascending order, and the group to which a retry topic belongs. The list is empty while such a topic
     * exists. Only a limited number of groups is remembered, and replicas may differ, so applying a record must not
     * depend on the result.
     */
    List<String> formerConsumers(String topic);

    @Nullable
    GroupConfig group(String name);

    /** Returns all groups, in no particular order. */
    Collection<GroupConfig> groups();

    /** Returns the address that the latest leader announced, or null before the first announcement. */
    @Nullable
    LeaderAddress leaderAddress();
}
