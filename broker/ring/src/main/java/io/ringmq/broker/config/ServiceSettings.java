package io.ringmq.broker.config;

import io.ringmq.server.settings.LiveKeys;
import io.ringmq.server.settings.Settings;

/**
 * The limits and defaults for clients.
 *
 * @param maxMessageBytes the maximum size of a message body
 * @param autoCreateTopics whether a send may create its topic
 * @param defaultQueues the number of queues of the default topic TBW102
 * @param autoCreateGroups whether a heartbeat may create its consumer group
 * @param delayLevels the delays of the levels, in RocketMQ's notation
 * @param transactionCheckIntervalMs the time between checks of an open transaction
 * @param maxDelaySeconds the maximum delay of a timed message
 * @param consumers the settings for consumers
 */
public record ServiceSettings(
        int maxMessageBytes,
        boolean autoCreateTopics,
        int defaultQueues,
        boolean autoCreateGroups,
        String delayLevels,
        int transactionCheckIntervalMs,
        int maxDelaySeconds,
        Consumers consumers) {

    /**
     * The settings for consumers.
     *
     * @param offsetCommitIntervalMs how long consumer offsets are batched before they are replicated
     * @param maxLongPolls the maximum number of pulls per ring that wait for messages
     * @param followerReadBytes the distance from the end of the log at which a consumer is redirected to a follower
     * @param groupExpirySeconds how long an idle group is kept; 0 to keep it forever
     * @param zones the zones of the node and its consumers
     */
    public record Consumers(
            int offsetCommitIntervalMs,
            int maxLongPolls,
            long followerReadBytes,
            int groupExpirySeconds,
            Zones zones) {}

    static ServiceSettings of(Settings values) {
        return new ServiceSettings(
                values.get(LiveKeys.MAX_MESSAGE_BYTES),
                values.get(LiveKeys.AUTO_CREATE_TOPICS),
                values.get(LiveKeys.DEFAULT_QUEUES),
                values.get(LiveKeys.AUTO_CREATE_GROUPS),
                values.get(Keys.DELAY_LEVELS),
                values.get(LiveKeys.TRANSACTION_CHECK_INTERVAL_MS),
                values.get(Keys.TIMER_MAX_DELAY_SEC),
                new Consumers(
                        values.get(Keys.OFFSET_COMMIT_INTERVAL_MS),
                        values.get(Keys.MAX_LONG_POLLS),
                        values.get(Keys.FOLLOWER_READ_BYTES),
                        values.get(LiveKeys.GROUP_EXPIRY_SEC),
                        Zones.of(values)));
    }
}
