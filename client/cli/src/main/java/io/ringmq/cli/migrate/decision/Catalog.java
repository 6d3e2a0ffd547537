package io.ringmq.cli.migrate.decision;

import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one old broker or one ring has.
 *
 * @param cluster its cluster's name
 * @param version of its release, as the protocol numbers them
 * @param settings by RocketMQ's names
 * @param restrictedGroups those that are forbidden to read some topic
 * @param offsets by topic, group and queue id
 */
public record Catalog(
        String name,
        String cluster,
        int version,
        Map<String, String> settings,
        Map<String, TopicConfig> topics,
        Set<String> staticTopics,
        Map<String, SubscriptionGroupBody> groups,
        Set<String> restrictedGroups,
        Map<String, Map<String, Map<Integer, Long>>> offsets) {
    private static final Set<String> OWN_GROUPS = Set.of(
            GroupNames.READERS,
            "FILTERSRV_CONSUMER",
            "SELF_TEST_C_GROUP",
            "CID_ONS-HTTP-PROXY",
            "CID_ONSAPI_PULL",
            "CID_ONSAPI_PERMISSION",
            "CID_ONSAPI_OWNER",
            "CID_SYS_RMQ_TRANS");

    /** Whether applications send to the topic: it is neither the broker's own nor one for retries or dead letters. */
    public boolean isOfUsers(String topic) {
        return !TopicNames.isSystem(topic)
                && !TopicNames.isRetry(topic)
                && !TopicNames.isDeadLetter(topic)
                && !topic.equals(name)
                && !topic.equals(cluster)
                && !topic.equals(cluster + TopicNames.REPLY_TOPIC_SUFFIX);
    }

    /** Whether the broker has this group, and not for itself or its tools. */
    public boolean hasUserGroup(String group) {
        return groups.containsKey(group) && !OWN_GROUPS.contains(group) && !GroupNames.isSystem(group);
    }

    public List<String> userGroups() {
        return groups.keySet().stream().filter(this::hasUserGroup).sorted().toList();
    }

    /** The groups that have offsets in a topic. RocketMQ keeps those of deleted groups, which do not count. */
    public List<String> readers(String topic) {
        return offsets.getOrDefault(topic, Map.of()).keySet().stream()
                .filter(this::hasUserGroup)
                .toList();
    }

    /** By queue id. */
    public Map<Integer, Long> committed(String topic, String group) {
        return offsets.getOrDefault(topic, Map.of()).getOrDefault(group, Map.of());
    }

    public boolean isSet(String setting) {
        return Boolean.parseBoolean(settings.get(setting));
    }
}
