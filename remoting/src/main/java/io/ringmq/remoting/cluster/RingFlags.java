package io.ringmq.remoting.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The flags by which a nameserver shows which broker names are rings. Every nameserver passes a topic's flags through,
 * so a ring registers one of its system topics with a special flag. RingMQ's nameservers also list the RocketMQ brokers
 * in their responses.
 */
public final class RingFlags {
    /**
     * The topic that carries the ring flag. Every broker has it, no user can change it, and no client reads its flags.
     */
    public static final String TOPIC = TopicNames.SELF_TEST;

    /** A bit of topicSysFlag, far from the two that RocketMQ uses. */
    public static final int FLAG = 1 << 20;

    /**
     * The bit of topicSysFlag with which a ring registers a compacted topic, so that producers preserve the order of
     * each key.
     */
    public static final int COMPACTED = 1 << 21;

    /**
     * The bit of topicSysFlag with which a ring registers a topic with deduplication, so that producers retry a send at
     * the ring that may have stored it.
     */
    public static final int DEDUPLICATED = 1 << 22;

    /** The bit of topicSysFlag with which a ring registers an ordered topic, whose route keeps the queues of a ring that is down. */
    public static final int ORDERED = 1 << 23;

    /** The bit of topicSysFlag with which a ring says that no other ring has an {@link #ORDERED} topic. */
    public static final int ONLY_HERE = 1 << 24;

    /** The bit of topicSysFlag with which a ring registers a table or a parent of lite topics, so that no other ring creates its name. */
    public static final int HOME = 1 << 25;

    private static final int WATCH_SHIFT = 26;

    /** The bits of topicSysFlag with which a ring says, for a retry topic, how many members its watch queues must suffice for. */
    public static final int WATCH = 15 << WATCH_SHIFT;

    private static final String ROCKETMQ_BROKERS = "foreignBrokers";

    private RingFlags() {}

    /** Returns the flags with which a ring registers a topic. */
    public static int flags(String topic, int sysFlag) {
        return topic.equals(TOPIC) ? sysFlag | FLAG : sysFlag;
    }

    /**
     * Returns the flags of a topic with its attributes. The stored bits of this class are ignored, because tools write a route's flags back into the settings.
     */
    public static int flags(String topic, int sysFlag, boolean compacted, boolean deduplicated) {
        int attributes = (compacted ? COMPACTED : 0) | (deduplicated ? DEDUPLICATED : 0);
        return flags(topic, (sysFlag & ~(COMPACTED | DEDUPLICATED | ORDERED | ONLY_HERE | HOME | WATCH)) | attributes);
    }

    /** Returns the {@link #WATCH} bits for a number of members, which is 0 or a power of two from 2 to 2^15. */
    public static int watchFlags(int members) {
        return members == 0 ? 0 : Integer.numberOfTrailingZeros(members) << WATCH_SHIFT & WATCH;
    }

    /** Returns the number that {@link #watchFlags} has encoded. */
    public static int watchedMembers(int sysFlag) {
        return (sysFlag & WATCH) == 0 ? 0 : 1 << ((sysFlag & WATCH) >> WATCH_SHIFT);
    }

    /** Adds the names of the RocketMQ brokers to a route or a broker list. All other brokers in it are rings. */
    public static Command withRocketMqBrokers(Command response, Collection<String> brokerNames) {
        // The leading count keeps the field non-empty, because the binary header drops empty fields.
        Stream<String> names = brokerNames.stream().map(name -> "," + URLEncoder.encode(name, UTF_8));
        return response.withField(ROCKETMQ_BROKERS, brokerNames.size() + names.collect(Collectors.joining()));
    }

    /**
     * Returns the names that {@link #withRocketMqBrokers} added, or empty if the nameserver is Apache's.
     */
    public static Optional<Set<String>> rocketMqBrokers(Command response) {
        return Optional.ofNullable(response.fields().get(ROCKETMQ_BROKERS))
                .map(names -> Stream.of(names.split(",", -1))
                        .skip(1)
                        .map(name -> URLDecoder.decode(name, UTF_8))
                        .collect(Collectors.toSet()));
    }
}
