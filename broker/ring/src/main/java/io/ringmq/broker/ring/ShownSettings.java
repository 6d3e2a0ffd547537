package io.ringmq.broker.ring;

import io.ringmq.broker.cluster.BrokerIds;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.config.LiveKey;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.pull.PullLimits;
import io.ringmq.broker.topic.AutoCreation;
import io.ringmq.raft.RaftGroup;
import io.ringmq.server.settings.LiveKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Builds the configuration that tools are shown: the ring's identity and role on this node, and the settings that can
 * be changed at run time.
 */
final class ShownSettings {
    private ShownSettings() {}

    /**
     * Returns the values under RocketMQ's names.
     *
     * @param localSettings the settings from this node's file
     * @param changes the ring's overrides
     */
    static Map<String, String> of(RaftGroup group, RingSettings localSettings, Map<String, String> changes) {
        RingIdentity identity = localSettings.identity();
        Map<String, String> texts = new HashMap<>(changeable(localSettings, changes));
        texts.put("brokerClusterName", identity.clusterName());
        texts.put("brokerName", identity.ringName());
        texts.put("brokerId", Long.toString(group.isLeader() ? RingIdentity.LEADER_ID : BrokerIds.of(group.self())));
        texts.put("brokerIP1", identity.address().getHostString());
        texts.put("listenPort", Integer.toString(identity.address().getPort()));
        texts.put("brokerRole", group.isLeader() ? "leader" : "follower");
        texts.put("nodeId", identity.nodeId());
        return texts;
    }

    private static Map<String, String> changeable(RingSettings localSettings, Map<String, String> changes) {
        Map<LiveKey<?>, Object> values = new HashMap<>();
        RetentionSettings retention = localSettings.retention().changedBy(changes);
        values.put(LiveKey.FILE_RESERVED_TIME, retention.reservedHours());
        values.put(
                LiveKey.DEFAULT_TOPIC_RETENTION,
                LiveKey.DEFAULT_TOPIC_RETENTION.effectiveValue(changes, LiveKeys.NO_RETENTION));
        values.put(LiveKey.DELETE_WHEN, hours(retention));
        values.put(
                LiveKey.MAX_LOG_BYTES,
                retention.maxLogBytes() == Long.MAX_VALUE ? "unlimited" : retention.maxLogBytes());
        AutoCreation creation = localSettings.autoCreation().changedBy(changes);
        values.put(LiveKey.AUTO_CREATE_TOPICS, creation.topics());
        values.put(LiveKey.DEFAULT_QUEUES, creation.defaultQueues());
        values.put(LiveKey.AUTO_CREATE_GROUPS, creation.groups());
        values.put(LiveKey.GROUP_EXPIRY_SEC, creation.groupExpirySeconds());
        values.put(
                LiveKey.MAX_MESSAGE_BYTES,
                localSettings.send().changedBy(changes).maxBodyBytes());
        values.put(
                LiveKey.TRANSACTION_CHECK_INTERVAL_MS,
                localSettings.transactions().changedBy(changes).checkIntervalMs());
        PullLimits.ResponseLimits response = localSettings.pull().stockResponseLimits(changes);
        values.put(LiveKey.PULL_MESSAGES, response.maxMessages());
        values.put(LiveKey.PULL_BYTES, response.maxBytes());
        values.put(LiveKey.WATCH_QUEUES, LiveKey.WATCH_QUEUES.effectiveValue(changes, true));
        return values.entrySet().stream()
                .collect(Collectors.toMap(
                        value -> value.getKey().stockName(),
                        value -> value.getValue().toString()));
    }

    private static String hours(RetentionSettings retention) {
        return retention.deleteHours().stream().sorted().map("%02d"::formatted).collect(Collectors.joining(";"));
    }
}
