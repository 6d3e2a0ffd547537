package io.ringmq.server.settings;

import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.settings.SettingValues;
import io.ringmq.server.value.ByteSize;
import io.ringmq.server.value.Limits;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The keys that can change while a ring runs. Tools check values with them before they change anything. */
public final class LiveKeys {
    private static final long MIN_MAX_LOG_BYTES = 16L << 20;

    public static final SettingKey<Integer> FILE_RESERVED_TIME = SettingKey.time(
            "fileReservedTime",
            72,
            TimeUnit.HOURS,
            1,
            87_600,
            "Hours for which messages that [nobody needs](../retention.md) are kept. If the nodes' files differ, the highest value applies.");

    /** The value of {@link #DEFAULT_TOPIC_RETENTION} with which topics have no retention by default. */
    public static final String NO_RETENTION = "none";

    public static final SettingKey<String> DEFAULT_TOPIC_RETENTION = SettingKey.plain(
            "defaultTopicRetention",
            NO_RETENTION,
            "1s to 36500d, forever, or none",
            "The age at which messages are deleted even if a group needs them, in every topic without a retention of its own.",
            text -> Limits.defaultRetention(text)
                    .map(period -> TopicRetention.format(period.toMillis()))
                    .orElse(NO_RETENTION));

    public static final SettingKey<Set<Integer>> DELETE_WHEN = SettingKey.plain(
            "deleteWhen",
            "04",
            "hours from 00 to 23, separated by ';' or ','",
            "The hours of the day, in the time zone of the machine, in which messages older than fileReservedTime are deleted.",
            LiveKeys::parseHours);
    public static final SettingKey<Long> MAX_LOG_BYTES = SettingKey.plain(
            "maxLogBytes",
            "unlimited",
            "16MiB or more, or unlimited",
            "Maximum size of one ring's log. Messages before that count as older than fileReservedTime, and needed ones move into packs. If the nodes' files differ, the highest value applies.",
            LiveKeys::maxLogBytes);
    public static final SettingKey<Integer> MAX_MESSAGE_BYTES = SettingKey.plain(
            "maxMessageBytes",
            "4194304",
            "1024 to 15728640",
            "Maximum size of a message body, and of the body of a batch. It is capped at segmentBytes minus 1 MiB.",
            text -> (int) SettingKey.within(ByteSize.parse(text), 1024, 15 << 20));
    public static final SettingKey<Boolean> AUTO_CREATE_TOPICS = SettingKey.flag(
            "autoCreateTopicEnable",
            false,
            "Whether a send to an unknown topic creates it, with the default topic TBW102 as its template, as in"
                    + " RocketMQ.");
    public static final SettingKey<Integer> DEFAULT_QUEUES = SettingKey.integer(
            "defaultTopicQueueNums",
            8,
            1,
            1024,
            "The number of queues of TBW102, which is the maximum for an automatically created topic.");
    public static final SettingKey<Boolean> AUTO_CREATE_GROUPS = SettingKey.flag(
            "autoCreateSubscriptionGroup",
            true,
            "Whether the first heartbeat of an unknown consumer group creates it.");
    public static final SettingKey<Integer> GROUP_EXPIRY_SEC = SettingKey.timeOrForever(
            "groupExpirySec",
            7 * 24 * 3600,
            TimeUnit.SECONDS,
            "Seconds after which an idle consumer group [expires](../retention.md#idle-groups), unless an operator created"
                    + " it. 0 disables expiry.");
    public static final SettingKey<Integer> TRANSACTION_CHECK_INTERVAL_MS = SettingKey.time(
            "transactionCheckInterval",
            30_000,
            TimeUnit.MILLISECONDS,
            1_000,
            3_600_000,
            "Milliseconds between two [checks of an open transaction](../guarantees.md#transactions). Below 5000, the"
                    + " checks may run out before stock producers reconnect after a restart of all nodes.");
    public static final SettingKey<Integer> PULL_MESSAGES = SettingKey.integer(
            "maxTransferCountOnMessageInMemory",
            32,
            1,
            1024,
            "Most messages in the answer to a pull of a stock client.");
    public static final SettingKey<Integer> PULL_BYTES = SettingKey.plain(
            "maxTransferBytesOnMessageInMemory",
            "1048576",
            "1024 to 1048576",
            "Most bytes of messages in the answer to a pull of a stock client, but for a single larger one.",
            text -> (int) SettingKey.within(ByteSize.parse(text), 1 << 10, 1 << 20));

    public static final SettingKey<Boolean> WATCH_QUEUES = SettingKey.flag(
            "watchQueues",
            true,
            "Whether stock push consumers get [watch queues](compatibility.md#watch-queues), by which they follow a new leader within seconds.");

    public static final List<SettingKey<?>> ALL = List.of(
            FILE_RESERVED_TIME,
            DEFAULT_TOPIC_RETENTION,
            DELETE_WHEN,
            MAX_LOG_BYTES,
            MAX_MESSAGE_BYTES,
            AUTO_CREATE_TOPICS,
            DEFAULT_QUEUES,
            AUTO_CREATE_GROUPS,
            GROUP_EXPIRY_SEC,
            TRANSACTION_CHECK_INTERVAL_MS,
            PULL_MESSAGES,
            PULL_BYTES,
            WATCH_QUEUES);

    private LiveKeys() {}

    /**
     * Parses the value of a setting. Returns empty if no live key has this name.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    public static Optional<Object> parse(String name, String text) {
        return ALL.stream().filter(key -> key.name().equals(name)).findFirst().map(key -> {
            try {
                return key.parser().apply(text);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(name + " " + e.getMessage() + "; accepted: " + key.bounds(), e);
            }
        });
    }

    private static long maxLogBytes(String text) {
        if (Limits.isUnlimited(text)) {
            return Long.MAX_VALUE;
        }
        long bytes = ByteSize.parse(text);
        if (bytes < MIN_MAX_LOG_BYTES) {
            throw new IllegalArgumentException(text + " is below " + ByteSize.format(MIN_MAX_LOG_BYTES));
        }
        return bytes;
    }

    private static Set<Integer> parseHours(String text) {
        Set<Integer> hours = new TreeSet<>();
        for (String part : SettingValues.list(text)) {
            if (!part.matches("[0-9]{1,2}") || Integer.parseInt(part) > 23) {
                throw new IllegalArgumentException("'" + part + "' is not an hour from 0 to 23");
            }
            hours.add(Integer.parseInt(part));
        }
        return Set.copyOf(hours);
    }
}
