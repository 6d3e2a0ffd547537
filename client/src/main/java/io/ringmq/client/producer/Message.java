package io.ringmq.client.producer;

import io.ringmq.client.internal.Internal;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.Priorities;
import io.ringmq.remoting.message.PropertyNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A message to send. It is immutable as long as the bytes of its body are not modified. The {@code with} methods return
 * a changed copy.
 *
 * @param topic the topic, 1 to 127 characters from {@code [%|a-zA-Z0-9_-]}
 * @param body the bytes between the buffer's position and limit, which are not copied
 * @param properties the application's properties, and the reserved ones that the {@code with} methods set
 * @param flag an application-defined number, which brokers deliver unchanged
 */
public record Message(String topic, ByteBuffer body, Map<String, String> properties, int flag) {
    private static final String NO_BODY = "the body is null; a message without a body has an empty one";

    public Message {
        Objects.requireNonNull(topic, "the topic is null");
        Objects.requireNonNull(body, NO_BODY);
        body = body.asReadOnlyBuffer();
        properties = Map.copyOf(properties);
    }

    /** Returns a message with the given body. The bytes are not copied. */
    public static Message of(String topic, byte[] body) {
        return new Message(topic, ByteBuffer.wrap(Objects.requireNonNull(body, NO_BODY)), Map.of(), 0);
    }

    /** Returns a message whose body is the given text, encoded as UTF-8. */
    public static Message of(String topic, String body) {
        return of(topic, Objects.requireNonNull(body, NO_BODY).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a copy with the given tag. Consumers can filter messages by tag. */
    public Message withTag(String tag) {
        return withReserved(PropertyNames.TAGS, tag);
    }

    /**
     * Returns a copy with the given keys, by which the admin tools can look up the message. A key must not contain
     * spaces.
     */
    public Message withKeys(String... keys) {
        for (String key : keys) {
            Objects.requireNonNull(key, "a key is null; leave it out");
        }
        return withReserved(PropertyNames.KEYS, String.join(" ", keys));
    }

    /**
     * Returns a copy with the given ordering key. Messages that one thread sends with the same key are stored in one
     * queue, in the order in which they were sent. Consumers find the key in the property {@code __SHARDINGKEY}.
     *
     * @param key the ordering key, such as the id of an account
     * @throws IllegalArgumentException if the key is empty
     */
    public Message withOrderingKey(String key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the ordering key is empty; leave it out for messages without order");
        }
        return withDelivery(PropertyNames.SHARDING_KEY, key);
    }

    /** Returns the ordering key, or null if there is none. */
    public @Nullable String orderingKey() {
        return properties.get(PropertyNames.SHARDING_KEY);
    }

    /**
     * Returns a copy for a lite topic, which the message creates if necessary. The message's topic must be a parent of lite
     * topics. Messages that one thread sends to a lite topic are stored in the order in which they were sent.
     *
     * @param name 1 to 64 characters from {@code [a-zA-Z0-9_-]}
     * @throws IllegalArgumentException if the name is invalid
     */
    public Message withLiteTopic(String name) {
        String reason = LiteTopics.reasonInvalid(name);
        if (reason != null) {
            throw new IllegalArgumentException(reason);
        }
        return withReserved(PropertyNames.LITE_TOPIC, name);
    }

    /** Returns the lite topic, or null if there is none. */
    public @Nullable String liteTopic() {
        return properties.get(PropertyNames.LITE_TOPIC);
    }

    /** Returns the selector that keeps the message in order, or null if any queue will do. */
    @Internal
    public @Nullable QueueSelector orderingSelector() {
        if (liteTopic() != null) {
            return (queues, message) -> queues.get(0);
        }
        String key = orderingKey();
        return key == null ? null : QueueSelector.byKey(key);
    }

    /**
     * Returns a copy that is delivered after one of the brokers' predefined delays. Such a message cannot be recalled;
     * use {@link #withDelay} for one that can.
     *
     * @param level the delay level, by default 1 to 18 for 1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h
     */
    public Message withDelayLevel(int level) {
        return withDelivery(PropertyNames.DELAY, Integer.toString(level));
    }

    /**
     * Returns a copy that is delivered after the given delay, with millisecond precision. The delay starts when the
     * broker receives the message. {@link Producer#recall} can cancel the delivery.
     *
     * @param delay the delay, at most three days unless the brokers are configured otherwise
     */
    public Message withDelay(Duration delay) {
        return withDelivery(PropertyNames.TIMER_DELAY_MS, Long.toString(delay.toMillis()));
    }

    /**
     * Returns a copy that is delivered at the given time on the broker's clock, with millisecond precision. If the time
     * has passed, it is delivered immediately. {@link Producer#recall} can cancel the delivery.
     *
     * @param time the delivery time, at most three days ahead unless the brokers are configured otherwise
     */
    public Message withDeliveryTime(Instant time) {
        return withDelivery(PropertyNames.TIMER_DELIVER_MS, Long.toString(time.toEpochMilli()));
    }

    /**
     * Returns a copy with the given priority. The priority selects the queue with that id in a ring, and the last queue
     * also takes all higher priorities. From a topic of type PRIORITY, a simple consumer receives the messages of
     * higher queues first.
     *
     * <p>A message with a priority cannot have an ordering key or a delay. Whichever method is called second throws an
     * {@link IllegalArgumentException}.
     *
     * @param priority the priority, from 0 (the lowest) upward
     * @throws IllegalArgumentException if the priority is negative, or the message has an ordering key or a delay
     */
    public Message withPriority(int priority) {
        if (priority < 0) {
            throw new IllegalArgumentException("the priority must be at least 0 but is " + priority);
        }
        return withDelivery(PropertyNames.PRIORITY, Integer.toString(priority));
    }

    /** Returns the priority, or empty if there is none. */
    public OptionalInt priority() {
        int priority = Priorities.parse(properties.get(PropertyNames.PRIORITY));
        return priority == Priorities.NONE ? OptionalInt.empty() : OptionalInt.of(priority);
    }

    /** Returns the priority that selects the queue, or {@link Priorities#NONE}. */
    int queuePriority() {
        int priority = Priorities.parse(properties.get(PropertyNames.PRIORITY));
        return priority == Priorities.NONE || excludesPriority() ? Priorities.NONE : priority;
    }

    private boolean excludesPriority() {
        return orderingKey() != null || isDelayed();
    }

    /** Returns whether the message has any kind of delayed delivery. */
    boolean isDelayed() {
        return properties.containsKey(PropertyNames.DELAY) || isTimed();
    }

    /** Returns whether the message has its own delay or delivery time, so that it can be recalled. */
    boolean isTimed() {
        return properties.containsKey(PropertyNames.TIMER_DELAY_MS)
                || properties.containsKey(PropertyNames.TIMER_DELIVER_MS);
    }

    /**
     * Returns a copy with the given application property. A property with an empty value does not reach consumers.
     *
     * @throws IllegalArgumentException if the name is reserved
     */
    public Message withProperty(String name, String value) {
        checkPropertyName(name);
        return withReserved(name, value);
    }

    /** Throws an {@link IllegalArgumentException} unless an application may set a property of this name. */
    @Internal
    public static void checkPropertyName(String name) {
        if (PropertyNames.isReserved(name)) {
            throw new IllegalArgumentException("property name '" + name + "' is reserved; choose another");
        }
    }

    /** Returns a copy with the given flag, an application-defined number that brokers deliver unchanged. */
    public Message withFlag(int newFlag) {
        return new Message(topic, body, properties, newFlag);
    }

    private Message withDelivery(String name, String value) {
        Message changed = withReserved(name, value);
        if (changed.priority().isPresent() && changed.excludesPriority()) {
            throw new IllegalArgumentException(
                    "a message with a priority can have no ordering key and no delay; leave out one of them");
        }
        return changed;
    }

    private Message withReserved(String name, String value) {
        Objects.requireNonNull(value, () -> "the value of property " + name + " is null; leave it out");
        Map<String, String> changed = new LinkedHashMap<>(properties);
        changed.put(name, value);
        return new Message(topic, body, changed, flag);
    }
}
