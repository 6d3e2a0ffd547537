package io.ringmq.remoting.message;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The attributes of a consumer group that begin with {@code lite.}, under RocketMQ's names. */
public record LiteSettings(Map<String, String> attributes) {
    /** The parent topic whose lite topics the group consumes. The other attributes have no effect without it. */
    public static final String BIND_TOPIC = "lite.bind.topic";

    public static final String MODEL = "lite.sub.model";
    public static final String SHARED = "Shared";
    public static final String EXCLUSIVE = "Exclusive";
    public static final String WILDCARD = "lite.sub.wildcard";
    public static final String REWIND_ON_EVICTION = "lite.sub.reset.offset.exclusive";
    public static final String REWIND_ON_UNSUBSCRIBE = "lite.sub.reset.offset.unsubscribe";
    public static final String QUOTA = "lite.sub.client.quota";
    public static final int DEFAULT_QUOTA = 2_000;
    public static final int MAX_QUOTA = 10_000;
    public static final LiteSettings NONE = new LiteSettings(Map.of());

    public static final String PREFIX = "lite.";

    /** Sizes a queue that only RocketMQ's broker has. It is stored and has no effect. */
    private static final String MAX_EVENTS = "lite.sub.client.max.event.cnt";

    public LiteSettings {
        attributes = Map.copyOf(attributes);
    }

    /**
     * Returns the settings after changes to a group's attributes: {@code +name} or the bare name sets one, and {@code
     * -name} removes it. Other attributes are ignored.
     *
     * @throws IllegalArgumentException if a name or a value is invalid
     */
    public LiteSettings changedBy(Map<String, String> changes) {
        Map<String, String> changed = new HashMap<>(attributes);
        changes.forEach((change, value) -> {
            String name = change.startsWith("+") || change.startsWith("-") ? change.substring(1) : change;
            if (change.startsWith("-")) {
                changed.remove(name);
            } else if (name.startsWith(PREFIX)) {
                String expected = expectation(name, value);
                if (expected != null) {
                    throw new IllegalArgumentException(expected);
                }
                changed.put(name, value);
            }
        });
        return changed.isEmpty() ? NONE : new LiteSettings(changed);
    }

    /** Returns what an attribute must be, or null if it is valid. */
    private static @Nullable String expectation(String name, String value) {
        String is = "the attribute " + name + " is ";
        return switch (name) {
            case BIND_TOPIC -> TopicNames.reasonInvalid(value) == null ? null : is + "the name of a topic";
            case MODEL -> value.equals(SHARED) || value.equals(EXCLUSIVE) ? null : is + SHARED + " or " + EXCLUSIVE;
            case WILDCARD ->
                value.length() <= LiteTopics.MAX_NAME_CHARS && !value.equalsIgnoreCase("false")
                        ? null
                        : is + "on whenever it is present; set it to true, or remove it";
            case REWIND_ON_EVICTION, REWIND_ON_UNSUBSCRIBE ->
                value.matches("(?i)true|false") ? null : is + "true or false";
            case QUOTA ->
                value.matches("-1|\\d{1,5}") && Integer.parseInt(value) <= MAX_QUOTA
                        ? null
                        : is + "a number up to " + MAX_QUOTA;
            case MAX_EVENTS -> value.matches("\\d{1,10}") ? null : is + "a number";
            default ->
                "the attributes of a group that begin with " + PREFIX + " are "
                        + String.join(
                                ", ", BIND_TOPIC, MODEL, WILDCARD, REWIND_ON_EVICTION, REWIND_ON_UNSUBSCRIBE, QUOTA);
        };
    }

    /** Returns the parent topic, or null for an ordinary group. */
    public @Nullable String topic() {
        return attributes.get(BIND_TOPIC);
    }

    /** Returns whether a lite topic has at most one subscriber in the group. */
    public boolean isExclusive() {
        return EXCLUSIVE.equals(attributes.get(MODEL));
    }

    /** Returns whether the members share all lite topics, without subscribing to any. */
    public boolean isWildcard() {
        return attributes.containsKey(WILDCARD);
    }

    public boolean rewindsOnEviction() {
        return Boolean.parseBoolean(attributes.get(REWIND_ON_EVICTION));
    }

    public boolean rewindsOnUnsubscribe() {
        return Boolean.parseBoolean(attributes.get(REWIND_ON_UNSUBSCRIBE));
    }

    /** Returns the number of lite topics to which one client may subscribe. */
    public int quota() {
        int quota = Integer.parseInt(attributes.getOrDefault(QUOTA, "-1"));
        return quota < 0 ? DEFAULT_QUOTA : quota;
    }
}
