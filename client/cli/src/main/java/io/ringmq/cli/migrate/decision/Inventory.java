package io.ringmq.cli.migrate.decision;

import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Both clusters at one time, with the running consumers and the operator's choices. */
public final class Inventory {
    private final List<Catalog> old;
    private final List<Catalog> rings;
    private final Map<String, RunningGroup> running;
    private final Choices choices;
    private final Map<String, List<RunningGroup>> subscribers = new HashMap<>();

    /**
     * @param old at least one, in the order of their names, as are the rings
     * @param running by name
     */
    public Inventory(List<Catalog> old, List<Catalog> rings, Map<String, RunningGroup> running, Choices choices) {
        this.old = old;
        this.rings = rings;
        this.running = running;
        this.choices = choices;
        for (RunningGroup group : running.values()) {
            group.topics()
                    .forEach(topic -> subscribers
                            .computeIfAbsent(topic, any -> new ArrayList<>())
                            .add(group));
        }
    }

    public List<Catalog> old() {
        return old;
    }

    public List<Catalog> rings() {
        return rings;
    }

    public List<Catalog> all() {
        return Stream.concat(old.stream(), rings.stream()).toList();
    }

    public Map<String, RunningGroup> running() {
        return running;
    }

    public Choices choices() {
        return choices;
    }

    /** The topics of applications on the old brokers that are to move, in the order of their names. */
    public List<Placement> topics() {
        return old.stream()
                .flatMap(broker -> broker.topics().keySet().stream().filter(broker::isOfUsers))
                .filter(topic -> !choices.skipped().contains(topic))
                .distinct()
                .sorted()
                .map(this::placement)
                .toList();
    }

    /** Which name among the operator's choices no broker has, if any. A mistyped one would leave out the topic or group that was meant. */
    public Optional<String> unknownChoice() {
        return Stream.of(
                        unknown("--ordered", "topic", choices.ordered(), this::hasTopic),
                        unknown("--unordered", "topic", choices.unordered(), this::hasTopic),
                        unknown("--skip", "topic", choices.skipped(), this::hasTopic),
                        unknown("--abandon", "group or TOPIC@GROUP", choices.abandoned(), this::canAbandon))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> unknown(String option, String kind, Set<String> names, Predicate<String> known) {
        return names.stream()
                .filter(known.negate())
                .sorted()
                .findFirst()
                .map(name -> option + ": the brokers have no " + kind + " '" + name + "'");
    }

    private boolean hasTopic(String topic) {
        return all().stream().anyMatch(broker -> broker.topics().containsKey(topic));
    }

    private boolean canAbandon(String name) {
        int at = name.indexOf('@');
        return hasGroup(name) || (at > 0 && hasTopic(name.substring(0, at)) && hasGroup(name.substring(at + 1)));
    }

    /** Dead letters outlast their group. */
    private boolean hasGroup(String group) {
        return group.equals(Leftovers.NOBODY)
                || hasTopic("%DLQ%" + group)
                || all().stream().anyMatch(broker -> broker.hasUserGroup(group));
    }

    public Placement placement(String topic) {
        return new Placement(topic, configs(old, topic), configs(rings, topic));
    }

    /** The groups of applications on the old brokers by name, as the first broker has them that does not have the defaults. */
    public SortedMap<String, SubscriptionGroupBody> groups() {
        SortedMap<String, SubscriptionGroupBody> groups = new TreeMap<>();
        for (Catalog broker : old) {
            for (String name : broker.userGroups()) {
                groups.merge(
                        name,
                        Objects.requireNonNull(broker.groups().get(name)),
                        (first, next) -> Preparation.hasDefaults(first) ? next : first);
            }
        }
        return groups;
    }

    /** The running groups that subscribe to a topic and are not abandoned. */
    public List<RunningGroup> subscribers(String topic) {
        return subscribers.getOrDefault(topic, List.of()).stream()
                .filter(group -> !choices.abandons(topic, group.name()))
                .toList();
    }

    /** The groups that are owed the messages of a topic: those with offsets in it on any broker, and those that subscribe to it. */
    public SortedSet<String> readers(String topic) {
        SortedSet<String> groups = new TreeSet<>();
        all().forEach(broker -> groups.addAll(broker.readers(topic)));
        subscribers(topic).forEach(group -> groups.add(group.name()));
        if (TopicNames.isRetry(topic)) {
            String owner = TopicNames.groupOfRetry(topic);
            if (old.stream().anyMatch(broker -> broker.hasUserGroup(owner))) {
                groups.add(owner);
            }
        }
        groups.removeIf(group -> choices.abandons(topic, group));
        return groups;
    }

    /** Whether a group has offsets in a topic or subscribes to it, be it an abandoned one. */
    boolean isRead(String topic) {
        return subscribers.containsKey(topic)
                || all().stream().anyMatch(broker -> !broker.readers(topic).isEmpty());
    }

    /** Why the order of a topic's keys has to hold; null if nothing says so. */
    public @Nullable String reasonOrdered(Placement topic) {
        if (choices.unordered().contains(topic.name())) {
            return null;
        }
        if (choices.ordered().contains(topic.name())) {
            return "--ordered";
        }
        if (topic.old().values().stream().anyMatch(TopicConfig::order)
                || topic.hasOld(Placement.MESSAGE_TYPE, "FIFO")) {
            return "its settings";
        }
        for (String group : readers(topic.name())) {
            if (isOrderly(group)) {
                return "group " + group;
            }
        }
        return topic.isMarked(Placement.ORDERED) ? "an earlier step" : null;
    }

    private boolean isOrderly(String group) {
        RunningGroup members = running.get(group);
        return (members != null && members.orderly().orElse(false))
                || old.stream()
                        .map(broker -> broker.groups().get(group))
                        .anyMatch(config -> config != null && config.consumeMessageOrderly());
    }

    /** Why a topic can not move; null if it can. */
    public @Nullable String obstacle(Placement topic) {
        String name = topic.name();
        String invalid = TopicNames.reasonInvalid(name);
        if (invalid != null) {
            return "a ring refuses its name: " + invalid;
        }
        if (rings.stream().anyMatch(ring -> !ring.isOfUsers(name))) {
            return "a ring has a topic of this name for itself; give the ring or its cluster another name";
        }
        if (old.stream().anyMatch(broker -> broker.staticTopics().contains(name))) {
            return "a ring has no static topics; move its applications to an ordinary topic";
        }
        if (topic.hasOld(Placement.MESSAGE_TYPE, "LITE")) {
            return "a ring has no lite topics; move its applications to ordinary topics";
        }
        if (topic.rings().isEmpty() && topic.hasOld("cleanup.policy", "COMPACTION")) {
            return "it is compacted, and its values do not move; if its producers can publish them again, create it on the ring yourself";
        }
        if (topic.queuesOnRing(Math.max(1, rings.size())) > Placement.MAX_QUEUES) {
            return "a ring's topic has at most " + Placement.MAX_QUEUES + " queues";
        }
        return readers(name).stream()
                .filter(group -> GroupNames.reasonInvalid(group) != null)
                .map(group -> "a ring refuses the name of its group " + group + "; rename the group, or give --abandon")
                .findFirst()
                .orElse(null);
    }

    public State state(Placement topic) {
        return obstacle(topic) == null ? topic.state() : State.UNSUPPORTED;
    }

    private static SortedMap<String, TopicConfig> configs(List<Catalog> brokers, String topic) {
        SortedMap<String, TopicConfig> configs = new TreeMap<>();
        for (Catalog broker : brokers) {
            TopicConfig config = broker.topics().get(topic);
            if (config != null) {
                configs.put(broker.name(), config);
            }
        }
        return configs;
    }
}
