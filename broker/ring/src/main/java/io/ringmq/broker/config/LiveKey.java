package io.ringmq.broker.config;

import io.ringmq.server.settings.LiveKeys;
import io.ringmq.server.settings.SettingKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A setting that can be changed at run time, for all nodes of a ring together. The changed values are stored in the
 * ring's state as texts by key name, and override the nodes' files.
 */
public final class LiveKey<T> {
    public static final LiveKey<Integer> FILE_RESERVED_TIME = of(LiveKeys.FILE_RESERVED_TIME);
    public static final LiveKey<String> DEFAULT_TOPIC_RETENTION = of(LiveKeys.DEFAULT_TOPIC_RETENTION);
    public static final LiveKey<Set<Integer>> DELETE_WHEN = of(LiveKeys.DELETE_WHEN);
    public static final LiveKey<Long> MAX_LOG_BYTES = of(LiveKeys.MAX_LOG_BYTES);
    public static final LiveKey<Integer> MAX_MESSAGE_BYTES =
            new LiveKey<>(LiveKeys.MAX_MESSAGE_BYTES, "maxMessageSize");
    public static final LiveKey<Boolean> AUTO_CREATE_TOPICS = of(LiveKeys.AUTO_CREATE_TOPICS);
    public static final LiveKey<Integer> DEFAULT_QUEUES = of(LiveKeys.DEFAULT_QUEUES);
    public static final LiveKey<Boolean> AUTO_CREATE_GROUPS = of(LiveKeys.AUTO_CREATE_GROUPS);
    public static final LiveKey<Integer> GROUP_EXPIRY_SEC = of(LiveKeys.GROUP_EXPIRY_SEC);
    public static final LiveKey<Integer> TRANSACTION_CHECK_INTERVAL_MS = of(LiveKeys.TRANSACTION_CHECK_INTERVAL_MS);
    public static final LiveKey<Integer> PULL_MESSAGES = of(LiveKeys.PULL_MESSAGES);
    public static final LiveKey<Integer> PULL_BYTES = of(LiveKeys.PULL_BYTES);
    public static final LiveKey<Boolean> WATCH_QUEUES = of(LiveKeys.WATCH_QUEUES);

    private static final List<LiveKey<?>> ALL = List.of(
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

    private static final Logger LOG = LoggerFactory.getLogger(LiveKey.class);

    private final SettingKey<T> key;
    private final String stockName;

    private LiveKey(SettingKey<T> key, String stockName) {
        this.key = key;
        this.stockName = stockName;
    }

    private static <T> LiveKey<T> of(SettingKey<T> key) {
        return new LiveKey<>(key, key.name());
    }

    /** Returns the live key with this RingMQ or RocketMQ name, or null if there is none. */
    public static @Nullable LiveKey<?> named(String name) {
        return ALL.stream()
                .filter(live -> live.key.name().equals(name) || live.stockName.equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether this is the name of a setting that a node reads from its file at startup. */
    public static boolean isInFile(String name) {
        return Keys.ALL.stream().anyMatch(key -> key.name().equals(name));
    }

    /** Returns the RocketMQ names of all live keys. */
    public static List<String> names() {
        return ALL.stream().map(LiveKey::stockName).toList();
    }

    /** Returns a node's settings with a ring's overrides applied. */
    public static List<EffectiveSetting> withOverrides(List<EffectiveSetting> local, Map<String, String> overrides) {
        Map<String, EffectiveSetting> settings = new LinkedHashMap<>();
        local.forEach(setting -> settings.put(setting.key(), setting));
        ALL.forEach(live -> settings.computeIfAbsent(live.keyName(), notInFile -> live.defaultSetting()));
        ALL.forEach(live -> live.override(overrides)
                .ifPresent(value -> settings.put(
                        live.keyName(),
                        EffectiveSetting.of(
                                live.key,
                                value,
                                overrides.getOrDefault(live.keyName(), ""),
                                EffectiveSetting.Source.RING))));
        return List.copyOf(settings.values());
    }

    private EffectiveSetting defaultSetting() {
        String text = String.valueOf(key.defaultText());
        return EffectiveSetting.of(
                key, Objects.requireNonNull(key.parser().apply(text)), text, EffectiveSetting.Source.DEFAULT);
    }

    /** Returns the name used in the file and in a ring's overrides. */
    public String keyName() {
        return key.name();
    }

    /** Returns the name that RocketMQ's tools use. */
    public String stockName() {
        return stockName;
    }

    /**
     * Returns the text that a ring stores for a typed value. Amounts get a spelling that every release can parse.
     *
     * @throws IllegalArgumentException if the value is invalid; the message lists the accepted values
     */
    public String storedText(String text) {
        try {
            T value = key.parser().apply(text);
            return value instanceof Number amount
                    ? EffectiveSetting.canonical(amount, text)
                    : value instanceof String canonical ? canonical : text;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(stockName + " " + e.getMessage() + "; accepted: " + key.bounds(), e);
        }
    }

    /**
     * Returns the effective value.
     *
     * @param overrides the ring's overrides, as texts by key name
     * @param local the value of this node
     */
    public T effectiveValue(Map<String, String> overrides, T local) {
        return override(overrides).orElse(local);
    }

    private Optional<T> override(Map<String, String> overrides) {
        String text = overrides.get(key.name());
        try {
            // A log of release 0.3.0 may have 30M for minutes.
            return Optional.ofNullable(text)
                    .map(stored -> stored.matches("\\d+\\s*M") ? stored.replace('M', 'm') : stored)
                    .map(key.parser());
        } catch (IllegalArgumentException e) {
            LOG.debug(
                    "{} was set to '{}' by another release; this release cannot parse that and uses the node's own value",
                    key.name(),
                    text,
                    e);
            return Optional.empty();
        }
    }
}
