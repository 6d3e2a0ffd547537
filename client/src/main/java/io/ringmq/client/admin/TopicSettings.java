package io.ringmq.client.admin;

import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.message.TopicSizeLimit;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings of a topic in one ring.
 *
 * @param readQueues the number of queues that consumers read, starting at queue 0
 * @param writeQueues the number of queues that producers send to, starting at queue 0
 * @param attributes the attributes, sorted by name
 */
public record TopicSettings(
        int readQueues, int writeQueues, boolean readable, boolean writable, Map<String, String> attributes) {
    public TopicSettings {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    static TopicSettings of(TopicConfig config) {
        return new TopicSettings(
                config.readQueueNums(),
                config.writeQueueNums(),
                Permissions.isReadable(config.perm()),
                Permissions.isWritable(config.perm()),
                config.attributes());
    }

    /** Returns the kind of messages that the topic is for. */
    public TopicType type() {
        return Stream.of(TopicType.values())
                .filter(type -> type.name().equals(attributes.get(TopicType.ATTRIBUTE)))
                .findFirst()
                .orElse(TopicType.UNSPECIFIED);
    }

    /** Returns how long the topic keeps its messages, or empty if it has the retention of its ring. */
    public Optional<Duration> retention() {
        long ms = TopicRetention.parse(attributes.get(TopicRetention.ATTRIBUTE));
        return ms == TopicRetention.NONE ? Optional.empty() : Optional.of(Duration.ofMillis(ms));
    }

    /** Returns the most bytes that the topic's messages may take in the ring, or empty if there is no limit. */
    public OptionalLong sizeLimit() {
        TopicSizeLimit limit = TopicSizeLimit.of(attributes);
        return limit == null ? OptionalLong.empty() : OptionalLong.of(limit.bytes());
    }

    /** Returns what the topic does at its size limit. */
    public WhenFull whenFull() {
        TopicSizeLimit limit = TopicSizeLimit.of(attributes);
        return limit != null && limit.dropsOldest() ? WhenFull.DROP_OLDEST : WhenFull.REFUSE;
    }

    /** Returns a human-readable summary, such as {@code 8 queues, read and write, deduplication=true}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(readQueues + (readQueues == 1 ? " queue" : " queues"));
        if (writeQueues != readQueues) {
            text.append(" (").append(writeQueues).append(" for sending)");
        }
        text.append(
                readable ? (writable ? ", read and write" : ", read only") : (writable ? ", write only" : ", closed"));
        attributes.forEach(
                (name, value) -> text.append(", ").append(name).append('=').append(value));
        return text.toString();
    }
}
