package io.ringmq.namesrv.route;

import io.ringmq.namesrv.route.RegistrationResult.Refusal;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.registration.RegistrationFields.Taken;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Which brokers are alive and which topics they serve: an immutable value. Every event makes a new table from this
 * one and the time, and nothing else; readers of one table see one consistent state.
 *
 * <p>Times are milliseconds of any clock that does not go back. The rules for leaders are those of a Raft group whose
 * members register with their term; brokers of Apache RocketMQ are treated as its own
 * nameserver treats them.
 */
public final class RouteTable {
    /** Broker names known at once, remembered ones included. */
    public static final int MAX_BROKER_NAMES = 4_096;

    /** Replicas of one broker group. */
    public static final int MAX_REPLICAS = 64;

    /** Characters of a name or an address in a registration. */
    public static final int MAX_NAME_LENGTH = 300;

    /** How long the highest term of a broker name is remembered once no replica is left. */
    public static final long TERM_MEMORY_MS = 600_000;

    /** Nothing registered, and no bound in bytes. */
    public static final RouteTable EMPTY = holding(Long.MAX_VALUE);

    /** One part in so many of the bytes is kept for replicas, so that topics cannot keep a new leader out. */
    private static final int REPLICA_SHARE = 16;

    private final SortedMap<String, BrokerGroup> groups;
    private final long maxBytes;

    private RouteTable(SortedMap<String, BrokerGroup> groups, long maxBytes) {
        this.groups = Collections.unmodifiableSortedMap(groups);
        this.maxBytes = maxBytes;
    }

    /** An empty table whose topics and replicas will take this much heap at most. */
    public static RouteTable holding(long maxBytes) {
        return new RouteTable(Collections.emptySortedMap(), maxBytes);
    }

    /** The heap that a topic of one broker group takes. */
    public static long topicPrice(String name) {
        return TopicTree.price(name);
    }

    /** The heap that the topics of all broker groups may take. */
    public long maxTopicBytes() {
        return maxBytes - maxBytes / REPLICA_SHARE;
    }

    /** The heap that they take. */
    public long topicBytes() {
        return groups.values().stream()
                .mapToLong(group -> group.topics().byName().bytes())
                .sum();
    }

    /** A broker registers, for the first time or again. */
    public RegistrationResult register(Registration registration, long nowMs) {
        BrokerIdentity broker = registration.broker();
        BrokerGroup known = groups.get(broker.brokerName());
        BrokerGroup group = known == null || (known.isEmpty() && registration.isForeign())
                ? BrokerGroup.unknown(broker, nowMs)
                : known.supersededBy(registration);
        boolean nameTaken = known != null
                && !known.isEmpty()
                && (!known.cluster().equals(broker.cluster())
                        || known.members().areForeign() != registration.isForeign());
        Refusal refusal = nameTaken ? Refusal.NAME_TAKEN : refusal(registration, group);
        if (refusal != null) {
            return new RegistrationResult(this, refusal, identityOf(group.leader()), Taken.NONE, null);
        }
        long room = maxTopicBytes() - (topicBytes() - group.topics().byName().bytes());
        BrokerGroup next = group.admit(registration, room, nowMs);
        Taken taken = registration.claimsLeadership() ? next.topics().taken(registration) : Taken.ALL;
        Replica.Twin twin = Objects.requireNonNull(next.members().byAddress().get(broker.address()))
                .twin();
        return new RegistrationResult(
                with(next), null, identityOf(next.leader()), taken, twin == null ? null : twin.node());
    }

    /** A foreign broker adds or changes one topic; ignored for any other, and if the topic finds no room. */
    public RouteTable registerTopic(String brokerName, String topic, TopicQueues queues) {
        RouteTable next = change(
                brokerName,
                group -> group.members().areForeign()
                        ? group.withTopics(group.topics().with(topic, queues))
                        : group);
        return next.topicBytes() <= Math.max(maxTopicBytes(), topicBytes()) ? next : this;
    }

    /** Whether a foreign broker has registered single topics only, as it may after a restart of the nameserver. */
    public boolean awaitsAllTopics(String brokerName) {
        BrokerGroup group = groups.get(brokerName);
        return group != null && group.members().areForeign() && group.topics().queues(TopicNames.SELF_TEST) == null;
    }

    /** Addresses of the live replicas of its broker name that have a higher term than a registration. */
    public List<String> rivals(Registration registration) {
        BrokerGroup group = groups.get(registration.broker().brokerName());
        return group == null ? List.of() : group.members().rivals(registration);
    }

    /** A broker says goodbye. The address counts, not the id it believes it has. */
    public RouteTable unregister(String brokerName, String address, long nowMs) {
        return change(
                brokerName,
                group -> group.withMembers(
                        group.members()
                                .without(replica -> replica.broker().address().equals(address)),
                        nowMs));
    }

    /** A sign of life of a registered broker; ignored if the broker is unknown. */
    public RouteTable heartbeat(String brokerName, String address, String connectionId, long nowMs) {
        return change(
                brokerName, group -> group.withMembers(group.members().seen(address, connectionId, nowMs), nowMs));
    }

    /** A connection ended, and with it every broker last heard over it. */
    public RouteTable connectionClosed(String connectionId, long nowMs) {
        return changeAll(group -> group.withMembers(
                group.members().without(replica -> replica.connectionId().equals(connectionId)), nowMs));
    }

    /** Time has passed: removes brokers that were silent for too long and forgets the terms of lost groups. */
    public RouteTable scan(long nowMs) {
        RouteTable alive = changeAll(group -> group.withMembers(group.members().expire(nowMs), nowMs));
        SortedMap<String, BrokerGroup> kept = new TreeMap<>(alive.groups);
        kept.values().removeIf(group -> group.isEmpty() && nowMs - group.lastChangeMs() >= TERM_MEMORY_MS);
        return new RouteTable(kept, maxBytes);
    }

    /** Takes the permission to write to a broker group's topics away until it is added again or the group is gone. */
    public RouteTable wipeWritePermission(String brokerName) {
        return change(brokerName, group -> group.withTopics(group.topics().withWriteWiped(true)));
    }

    /** Undoes {@link #wipeWritePermission}. */
    public RouteTable addWritePermission(String brokerName) {
        return change(brokerName, group -> group.withTopics(group.topics().withWriteWiped(false)));
    }

    /**
     * Removes a topic; it returns when a leader that still has it registers changed topics.
     *
     * @param cluster cluster to remove it from, null for all
     */
    public RouteTable deleteTopic(String topic, @Nullable String cluster) {
        return changeAll(group -> {
            boolean concerned = cluster == null || cluster.equals(group.cluster());
            boolean present = group.topics().byName().get(topic) != null;
            return concerned && present ? group.withTopics(group.topics().without(topic)) : group;
        });
    }

    /** The broker groups that serve a topic, by broker name, with all its queues; empty if nobody does. */
    public List<TopicLocation> route(String topic) {
        return serving(topic).stream()
                .map(group -> new TopicLocation(group.addresses(), queues(group, topic)))
                .toList();
    }

    /** The same for stock clients: a ring with one address shows that alone. */
    public List<TopicLocation> stockRoute(String topic) {
        return serving(topic).stream()
                .map(group -> new TopicLocation(group.forStockClients(), queues(group, topic)))
                .toList();
    }

    /** The one address that stock clients are told for a ring, if it has one. */
    public Optional<String> ringAddress(String brokerName) {
        return Optional.ofNullable(groups.get(brokerName))
                .flatMap(group -> group.members().ringAddress());
    }

    /**
     * The same for producers that say which broker name they send to. Any other ring appears a second time, under its
     * {@linkplain BrokerNames#standby standby name}, with one follower and the last queue, which can only be written. Topics
     * that belong to the brokers have no standby: nobody's sends wait for them.
     */
    public List<TopicLocation> routeWithStandbys(String topic) {
        List<BrokerGroup> serving = serving(topic);
        boolean internal = TopicNames.isRetry(topic) || TopicNames.isDeadLetter(topic) || TopicNames.isSystem(topic);
        return serving.stream()
                .flatMap(group -> (internal
                                ? List.of(new TopicLocation(group.forStockClients(), queues(group, topic)))
                                : group.withStandby(queues(group, topic), serving.size() == 1))
                        .stream())
                .toList();
    }

    private List<BrokerGroup> serving(String topic) {
        return groups.values().stream()
                .filter(group -> group.topics().queues(topic) != null)
                .toList();
    }

    private static TopicQueues queues(BrokerGroup group, String topic) {
        return Objects.requireNonNull(group.topics().queues(topic), topic);
    }

    /** The followers behind standby names, by broker name. */
    public List<BrokerAddresses> standbys() {
        return groups.values().stream()
                .flatMap(group -> group.standby().stream())
                .toList();
    }

    /** Every broker group with a live replica, by broker name. */
    public List<BrokerAddresses> brokers() {
        return groups.values().stream()
                .filter(group -> !group.isEmpty())
                .map(BrokerGroup::addresses)
                .toList();
    }

    /** The replicas of one broker group, if any is alive. */
    public Optional<BrokerAddresses> brokers(String brokerName) {
        BrokerGroup group = groups.get(brokerName);
        return group == null || group.isEmpty() ? Optional.empty() : Optional.of(group.addresses());
    }

    /**
     * The names of the topics served, in order.
     *
     * @param cluster cluster whose topics are wanted, null for those of all clusters
     */
    public SortedSet<String> topics(@Nullable String cluster) {
        SortedSet<String> names = new TreeSet<>();
        for (BrokerGroup group : groups.values()) {
            if (cluster == null || cluster.equals(group.cluster())) {
                group.topics().byName().forEach((name, queues) -> names.add(name));
            }
        }
        return names;
    }

    /** The names of all topics that some broker group has with flags of a kind. */
    public SortedSet<String> topicsWith(IntPredicate sysFlag) {
        SortedSet<String> names = new TreeSet<>();
        for (BrokerGroup group : groups.values()) {
            group.topics().byName().forEach((name, queues) -> {
                if (sysFlag.test(queues.sysFlag())) {
                    names.add(name);
                }
            });
        }
        return names;
    }

    /** Number of topics a broker group has published. */
    public int topicCount(String brokerName) {
        BrokerGroup group = groups.get(brokerName);
        return group == null ? 0 : group.topics().byName().size();
    }

    /** The version under which a broker registered last; empty if it is not registered. */
    public Optional<TopicVersion> version(String brokerName, String address) {
        BrokerGroup group = groups.get(brokerName);
        Replica replica = group == null ? null : group.members().byAddress().get(address);
        return Optional.ofNullable(replica).map(Replica::version);
    }

    /** Highest term in which broker id 0 was held under a broker name; 0 if that is not known. */
    public long highestTerm(String brokerName) {
        BrokerGroup group = groups.get(brokerName);
        return group == null ? 0 : group.members().highestTerm();
    }

    private @Nullable Refusal refusal(Registration registration, BrokerGroup group) {
        if (group.members().outdated(registration)) {
            return Refusal.OUTDATED;
        }
        Replica present = group.members().byAddress().get(registration.address());
        long growth = Replica.price(registration.broker(), registration.node())
                - (present == null ? 0 : Replica.price(present.broker(), present.node()));
        boolean fits = (present != null || group.members().byAddress().size() < MAX_REPLICAS)
                && (growth <= 0 || replicaBytes() + growth <= maxBytes / REPLICA_SHARE);
        return fits && hasRoomFor(group) ? null : Refusal.TABLE_FULL;
    }

    private long replicaBytes() {
        return groups.values().stream()
                .mapToLong(group -> group.members().bytes())
                .sum();
    }

    private boolean hasRoomFor(BrokerGroup group) {
        return groups.containsKey(group.brokerName())
                || groups.size() < MAX_BROKER_NAMES
                || groups.values().stream().anyMatch(BrokerGroup::isEmpty);
    }

    private RouteTable with(BrokerGroup group) {
        SortedMap<String, BrokerGroup> next = new TreeMap<>(groups);
        next.put(group.brokerName(), group);
        if (next.size() > MAX_BROKER_NAMES) {
            next.values().stream()
                    .filter(BrokerGroup::isEmpty)
                    .min(Comparator.comparingLong(BrokerGroup::lastChangeMs))
                    .ifPresent(eldest -> next.remove(eldest.brokerName()));
        }
        return new RouteTable(next, maxBytes);
    }

    private RouteTable change(String brokerName, UnaryOperator<BrokerGroup> transition) {
        BrokerGroup group = groups.get(brokerName);
        BrokerGroup next = group == null ? null : transition.apply(group);
        return next == null || next.equals(group) ? this : with(next);
    }

    private RouteTable changeAll(UnaryOperator<BrokerGroup> transition) {
        SortedMap<String, BrokerGroup> next = new TreeMap<>(groups);
        next.replaceAll((name, group) -> transition.apply(group));
        return next.equals(groups) ? this : new RouteTable(next, maxBytes);
    }

    private static @Nullable BrokerIdentity identityOf(@Nullable Replica leader) {
        return leader == null ? null : leader.broker();
    }
}
