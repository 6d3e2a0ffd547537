package io.ringmq.broker.state;

import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicRetention;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap usage of topics, groups and offsets, and the growth that a change would cause. The estimates
 * assume compressed references. Applying a record never uses them. Thread-safe.
 *
 * <p>A topic is charged in advance for the queues that sends may use, and a group for its retry topic, so that an
 * admitted topic or group does not fail later for lack of capacity. Pop retry topics and dead-letter topics are charged
 * as topics.
 */
public final class CatalogSizes {
    /** The size of a queue, including its start in the log and its slot in a page. */
    static final int QUEUE_BYTES = 104;

    static final int OFFSET_BYTES = 48;
    static final int CONSUMED_TOPIC_BYTES = 128;

    /** The number of queues that can receive sends even if they are only read queues. */
    private static final int MIN_RESERVED_QUEUES = 256;

    /** The size of a topic without its name, of which a nameserver in the same process has a second copy. */
    private static final int TOPIC_BYTES = 328;

    private static final int ATTRIBUTE_BYTES = 104;
    private static final long GROUP_BYTES = 240;
    private static final int LITE_GROUP_BYTES = 1_000;
    private static final int RETRY_DELAY_BYTES = 28;

    private final CatalogState catalog;
    private final CommittedOffsets offsets;

    CatalogSizes(CatalogState catalog, CommittedOffsets offsets) {
        this.catalog = catalog;
        this.offsets = offsets;
    }

    /**
     * Returns the number of a topic's queues for which memory is reserved. No other queue may receive its first
     * message.
     */
    public static int reservedQueues(TopicConfig topic) {
        return Math.min(topic.queues(), Math.max(topic.writeQueues(), MIN_RESERVED_QUEUES));
    }

    /** Returns the group that is charged for a topic, or null if the topic is charged to the budget for topics. */
    public static @Nullable String chargedGroup(String topic) {
        String group = TopicNames.isRetry(topic) ? TopicNames.groupOfRetry(topic) : null;
        return group != null && topic.length() == TopicNames.RETRY_PREFIX.length() + group.length() ? group : null;
    }

    /**
     * Returns the size of a topic.
     *
     * @param allocatedBytes the size of its queues that have or had messages
     */
    static long ofTopic(TopicConfig topic, long allocatedBytes) {
        long bytes = TOPIC_BYTES + 2L * topic.name().length() + ofAttributes(topic.attributes());
        if (topic.attributes().containsKey(TopicRetention.ATTRIBUTE)) {
            bytes += RetainedTopic.BYTES + (long) RetainedTopic.QUEUE_BYTES * reservedQueues(topic);
        }
        return bytes + Math.max(allocatedBytes, (long) QUEUE_BYTES * reservedQueues(topic));
    }

    private static long ofAttributes(Map<String, String> attributes) {
        long bytes = 0;
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            bytes += ATTRIBUTE_BYTES
                    + 2L * (attribute.getKey().length() + attribute.getValue().length());
        }
        return bytes;
    }

    /**
     * Returns the size of a group, including its retry topic.
     *
     * @param retryTopicBytes the size of its retry topic; 0 if it has none
     */
    static long ofGroup(@Nullable GroupConfig group, long retryTopicBytes) {
        if (group == null) {
            return retryTopicBytes;
        }
        int delays = group.retryPolicy() instanceof RetryPolicy.Listed listed
                ? listed.delaysMs().size()
                : 0;
        long retry =
                retryTopicBytes > 0 ? retryTopicBytes : ofTopic(TopicConfig.of(TopicNames.retry(group.name()), 1), 0);
        long lite = group.lite().attributes().isEmpty()
                ? 0
                : LITE_GROUP_BYTES + ofAttributes(group.lite().attributes());
        return GROUP_BYTES + group.name().length() + (long) RETRY_DELAY_BYTES * delays + retry + lite;
    }

    /** Returns the overhead of a group that has offsets, excluding the offsets themselves. */
    static long ofConsumer(String group) {
        return GROUP_BYTES + 2L * group.length();
    }

    public long topics() {
        return catalog.topicBytes();
    }

    public long ofTopic(String name) {
        return catalog.bytesOfTopic(name);
    }

    public long groups() {
        return catalog.groupBytes();
    }

    public long ofGroup(String name) {
        return catalog.bytesOfGroup(name);
    }

    /** Returns the size of all offsets, including the names of the former consumers of deleted topics. */
    public long offsets() {
        return offsets.bytes() + catalog.formerBytes();
    }

    public long offsetsOf(String group) {
        return offsets.bytesOf(group);
    }

    /** Returns the growth, which may be negative, if this topic is created or changed. */
    public long growth(TopicConfig config) {
        Topic topic = catalog.find(config.name());
        long bytes = ofTopic(config, topic == null ? 0 : topic.allocatedBytes());
        String group = chargedGroup(config.name());
        return group == null ? bytes - ofTopic(config.name()) : ofGroup(catalog.group(group), bytes) - ofGroup(group);
    }

    /** Returns the growth, which may be negative, if this group is created or changed. */
    public long growth(GroupConfig config) {
        return ofGroup(config, ofTopic(TopicNames.retry(config.name()))) - ofGroup(config.name());
    }

    /** Returns the growth if these offsets are committed. */
    public long growth(List<OffsetCommit> commits) {
        Map<String, Set<String>> seen = new HashMap<>();
        long bytes = 0;
        for (OffsetCommit commit : commits) {
            if (offsets.committedOffset(commit.group(), commit.topic(), commit.queueId()) >= 0) {
                continue;
            }
            if (!seen.containsKey(commit.group()) && offsets.bytesOf(commit.group()) == 0) {
                bytes += ofConsumer(commit.group());
            }
            boolean first = seen.computeIfAbsent(commit.group(), group -> new HashSet<>())
                    .add(commit.topic());
            bytes += OFFSET_BYTES
                    + (first && !offsets.hasProgress(commit.group(), commit.topic()) ? CONSUMED_TOPIC_BYTES : 0);
        }
        return bytes;
    }
}
