package io.ringmq.cli.migrate.decision;

import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A topic on both sides. What a move has to remember is in attributes of the rings' topic, which are written before anything is closed.
 *
 * @param old by broker name
 * @param rings by ring name
 */
public record Placement(String name, SortedMap<String, TopicConfig> old, SortedMap<String, TopicConfig> rings) {
    /** The old brokers that took its messages, separated by spaces. The way back opens these and no others. */
    static final String FROM = "migration.from";

    /** All old brokers that were seen to have it, separated by spaces. A move does not end without them. */
    static final String BROKERS = "migration.brokers";

    /** Its keys must stay in order, also if the consumers that showed this do not run. */
    static final String ORDERED = "migration.ordered";

    /** It was closed on several brokers, so whichever opens next gives its keys other queues. */
    static final String SPREAD = "migration.spread";

    static final String MESSAGE_TYPE = "message.type";
    static final int MAX_QUEUES = 65_536;

    public Set<String> oldWriters() {
        return writers(old);
    }

    public Set<String> ringWriters() {
        return writers(rings);
    }

    /** The old brokers that were writable when the move began; none before that, and after the way back. */
    public SortedSet<String> origins() {
        return named(FROM);
    }

    /** The old brokers that may hold its messages, whether they run or not. */
    SortedSet<String> holders() {
        SortedSet<String> holders = named(BROKERS);
        holders.addAll(origins());
        holders.addAll(old.keySet());
        return holders;
    }

    private SortedSet<String> named(String attribute) {
        return rings.values().stream()
                .flatMap(config -> Stream.of(
                        config.attributes().getOrDefault(attribute, "").split(" ")))
                .filter(broker -> !broker.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Disregards whether it can move. */
    public State state() {
        if (rings.isEmpty()) {
            return State.NEW;
        }
        if (!oldWriters().isEmpty()) {
            return ringWriters().isEmpty() ? State.PREPARED : State.BOTH;
        }
        return ringWriters().isEmpty() && !origins().isEmpty() ? State.CLOSED : State.SWITCHED;
    }

    /** The queues of all old brokers together. */
    public long queues() {
        return old.values().stream().mapToLong(Placement::queues).sum();
    }

    /** Consumers keep their parallelism, and producers every queue id. The queues of a topic with priorities are its levels. */
    long queuesOnRing(int ringCount) {
        long most = old.values().stream().mapToLong(Placement::queues).max().orElse(1);
        return hasOld(MESSAGE_TYPE, "PRIORITY") ? most : Math.max(most, (queues() + ringCount - 1) / ringCount);
    }

    boolean hasOld(String attribute, String value) {
        return old.values().stream()
                .anyMatch(config -> value.equals(config.attributes().get(attribute)));
    }

    boolean isMarked(String attribute) {
        return rings.values().stream().anyMatch(config -> config.attributes().containsKey(attribute));
    }

    /** The same topic with another permission and other attributes. */
    public static TopicConfig changed(TopicConfig config, int perm, Map<String, String> attributes) {
        return new TopicConfig(
                config.topicName(),
                config.readQueueNums(),
                config.writeQueueNums(),
                perm,
                config.topicFilterType(),
                config.topicSysFlag(),
                config.order(),
                attributes);
    }

    private static int queues(TopicConfig config) {
        return Math.max(config.readQueueNums(), config.writeQueueNums());
    }

    private static Set<String> writers(Map<String, TopicConfig> configs) {
        return configs.entrySet().stream()
                .filter(entry -> Permissions.isWritable(entry.getValue().perm())
                        && entry.getValue().writeQueueNums() > 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
