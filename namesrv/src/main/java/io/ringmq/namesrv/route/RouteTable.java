package io.ringmq.namesrv.route;

import io.ringmq.namesrv.route.RegistrationResult.Refusal;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.registration.RegistrationFields.Acceptance;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of the live brokers and the topics they serve. Every event computes a new table solely from this
 * one and the time, so a reader always sees a consistent state.
 *
 * <p>Times are milliseconds of any monotonic clock. The leader rules are those of a Raft group whose members register
 * with their term. Apache RocketMQ brokers are treated as Apache's nameserver treats them.
 */
public final class RouteTable {
    /** The maximum number of broker names, including those that are kept only for their term. */
    public static final int MAX_BROKER_NAMES = 4_096;

    /** The maximum number of replicas in a broker group. */
    public static final int MAX_REPLICAS = 64;

    /** The maximum length of a name or address in a registration. */
    public static final int MAX_NAME_LENGTH = 300;

    /** The time for which a broker name's highest term is kept after its last replica has gone. */
    public static final long TERM_RETENTION_MS = 600_000;

    /** An empty table without a size limit. */
    public static final RouteTable EMPTY = withCapacity(Long.MAX_VALUE);

    /**
     * The capacity divided by this number is reserved for replicas, so that topics cannot prevent a new leader from
     * registering.
     */
    private static final int REPLICA_RESERVE_DIVISOR = 16;

    private static final int MAX_WATCH_QUEUES = 16_384;

    private final SortedMap<String, BrokerGroup> groups;
    private final FormerRings former;
    private final long maxBytes;

    private RouteTable(SortedMap<String, BrokerGroup> groups, FormerRings former, long maxBytes) {
        this.former = former;
        this.groups = Collections.unmodifiableSortedMap(groups);
        this.maxBytes = maxBytes;
    }

    /** Returns an empty table whose topics and replicas may take at most this much heap. */
    public static RouteTable withCapacity(long maxBytes) {
        return new RouteTable(Collections.emptySortedMap(), FormerRings.NONE, maxBytes);
    }

    /** Returns the heap that one topic of one broker group takes. */
    public static long topicHeapBytes(String name) {
        return TopicTree.heapBytes(name);
    }

    /** Returns the heap that the topics of all broker groups may take. */
    public long maxTopicBytes() {
        return maxBytes - maxBytes / REPLICA_RESERVE_DIVISOR;
    }

    /** Returns the heap that the topics of all broker groups currently take. */
    public long topicBytes() {
        return groups.values().stream()
                .mapToLong(group -> group.topics().byName().bytes())
                .sum();
    }

    /** Applies a broker's first or repeated registration. */
    public RegistrationResult register(BrokerRegistration registration, long nowMs) {
        BrokerIdentity broker = registration.broker();
        BrokerGroup known = groups.get(broker.brokerName());
        BrokerGroup group = known == null || (known.isEmpty() && registration.isApacheBroker())
                ? BrokerGroup.unknown(broker, nowMs)
                : known.supersededBy(registration);
        boolean nameTaken = known != null
                && !known.isEmpty()
                && (!known.cluster().equals(broker.cluster())
                        || known.members().areApacheBrokers() != registration.isApacheBroker());
        Refusal refusal = nameTaken ? Refusal.NAME_TAKEN : refusal(registration, group);
        if (refusal != null) {
            return new RegistrationResult(this, refusal, identityOf(group.leader()), Acceptance.NONE, null);
        }
        long capacity =
                maxTopicBytes() - (topicBytes() - group.topics().byName().bytes());
        BrokerGroup next = group.admit(registration, capacity, nowMs);
        Acceptance taken = registration.claimsLeadership() ? next.topics().acceptance(registration) : Acceptance.ALL;
        RegisteredBroker.DuplicateNode duplicate = Objects.requireNonNull(
                        next.members().byAddress().get(broker.address()))
                .duplicateNode();
        return new RegistrationResult(
                with(next), null, identityOf(next.leader()), taken, duplicate == null ? null : duplicate.node());
    }

    /**
     * Adds or changes one topic of an Apache RocketMQ broker. The call is ignored for other brokers, and if the topic
     * exceeds the table's capacity.
     */
    public RouteTable registerTopic(String brokerName, String topic, TopicQueues queues) {
        RouteTable next = change(
                brokerName,
                group -> group.members().areApacheBrokers()
                        ? group.withTopics(group.topics().with(topic, queues))
                        : group);
        return next.topicBytes() <= Math.max(maxTopicBytes(), topicBytes()) ? next : this;
    }

    /**
     * Returns whether an Apache RocketMQ broker has registered only single topics so far, as can happen after a
     * nameserver restart.
     */
    public boolean awaitsAllTopics(String brokerName) {
        BrokerGroup group = groups.get(brokerName);
        return group != null
                && group.members().areApacheBrokers()
                && group.topics().queues(TopicNames.SELF_TEST) == null;
    }

    /** Returns the addresses of the live replicas that have the registration's broker name and a higher term. */
    public List<String> higherTermReplicas(BrokerRegistration registration) {
        BrokerGroup group = groups.get(registration.broker().brokerName());
        return group == null ? List.of() : group.members().higherTermReplicas(registration);
    }

    /** Returns the addresses of a running ring that has the registration's broker name and another history. */
    public List<String> runningOtherHistory(BrokerRegistration registration) {
        BrokerGroup group = groups.get(registration.broker().brokerName());
        return group == null ? List.of() : group.members().runningOtherHistory(registration);
    }

    /** Removes a broker. It is identified by its address, not by the broker id it reports. */
    public RouteTable unregister(String brokerName, String address, long nowMs) {
        return change(
                brokerName,
                group -> group.withMembers(
                        group.members()
                                .without(replica -> replica.broker().address().equals(address)),
                        nowMs));
    }

    /** Records a heartbeat of a registered broker. An unknown broker is ignored. */
    public RouteTable heartbeat(String brokerName, String address, String connectionId, long nowMs) {
        return change(
                brokerName,
                group -> group.withMembers(group.members().withHeartbeat(address, connectionId, nowMs), nowMs));
    }

    /** Removes every broker whose last registration or heartbeat arrived on the closed connection. */
    public RouteTable connectionClosed(String connectionId, long nowMs) {
        return connectionsClosed(Set.of(connectionId), nowMs);
    }

    /** Like {@link #connectionClosed}, for several connections. */
    public RouteTable connectionsClosed(Set<String> connectionIds, long nowMs) {
        return changeAll(group -> group.isEmpty()
                ? group
                : group.withMembers(
                        group.members().without(replica -> connectionIds.contains(replica.connectionId())), nowMs));
    }

    /**
     * Removes the brokers whose heartbeat timeout has expired, and the terms of groups that have been empty for too
     * long.
     */
    public RouteTable scan(long nowMs) {
        RouteTable alive = changeAll(group -> group.withMembers(group.members().expire(nowMs), nowMs));
        SortedMap<String, BrokerGroup> kept = new TreeMap<>(alive.groups);
        kept.values().removeIf(group -> group.isEmpty() && nowMs - group.lastChangeMs() >= TERM_RETENTION_MS);
        return next(kept);
    }

    /** Revokes the write permission on a broker group's topics until it is added again or the group is gone. */
    public RouteTable wipeWritePermission(String brokerName) {
        return change(brokerName, group -> group.withTopics(group.topics().withWriteWiped(true)));
    }

    /** Undoes {@link #wipeWritePermission}. */
    public RouteTable addWritePermission(String brokerName) {
        return change(brokerName, group -> group.withTopics(group.topics().withWriteWiped(false)));
    }

    /**
     * Removes a topic. It reappears when a leader that still has it registers a changed set of topics.
     *
     * @param cluster the cluster to remove it from, or null for all clusters
     */
    public RouteTable deleteTopic(String topic, @Nullable String cluster) {
        return changeAll(group -> {
            boolean concerned = cluster == null || cluster.equals(group.cluster());
            boolean present = group.topics().byName().get(topic) != null;
            return concerned && present ? group.withTopics(group.topics().without(topic)) : group;
        });
    }

    /** Returns the table that clients of the external port read, in which brokers have their external addresses. */
    RouteTable fromOutside() {
        return new RouteTable(changeAll(BrokerGroup::fromOutside).groups, former.fromOutside(), maxBytes);
    }

    /** Returns the address of another live replica, of any ring, that has this broker's external address. */
    public Optional<String> sharingExternalAddress(BrokerIdentity broker) {
        String external = broker.external().address();
        return external.isEmpty()
                ? Optional.empty()
                : groups.values().stream()
                        .flatMap(group -> group.members().byAddress().values().stream())
                        .map(RegisteredBroker::broker)
                        .filter(other -> other.external().address().equals(external))
                        .map(BrokerIdentity::address)
                        .filter(address -> !address.equals(broker.address()))
                        .findFirst();
    }

    /**
     * Returns the broker groups that serve a topic, with all their queues, sorted by broker name. The list is empty if
     * there are none.
     */
    public List<TopicLocation> route(String topic) {
        return serving(topic).stream()
                .map(group -> new TopicLocation(group.addresses(), queues(group, topic)))
                .toList();
    }

    /** Returns the cluster of an ordered topic, or empty if no ring has registered the topic as ordered. */
    public Optional<String> clusterOfOrdered(String topic) {
        return serving(topic).stream()
                .filter(group -> queues(group, topic).has(RingFlags.ORDERED))
                .map(BrokerGroup::cluster)
                .findFirst();
    }

    /**
     * Returns the table from which the route of an ordered topic is read. Producers compute a key's queue from the list of
     * writable queues, so the list stays whole or becomes empty. A ring that is down keeps its queues, for writing only. If
     * the topics of a ring are unknown, no queue is writable, unless the topic is known to have only one ring.
     *
     * @param members the rings of the topic's cluster
     * @param needsLeaders whether the client leaves out a ring without a leader. Any replica then stands for the leader
     */
    public RouteTable keepingKeys(String topic, List<String> members, boolean needsLeaders) {
        SortedMap<String, BrokerGroup> shown = new TreeMap<>();
        serving(topic).forEach(group -> shown.put(group.brokerName(), group));
        absent(topic, members)
                .forEach(ring -> former.get(ring)
                        .flatMap(last -> last.forWriting(topic))
                        .ifPresent(last -> shown.put(ring, last)));
        if (mayLackQueues(topic, members)) {
            shown.replaceAll((name, group) -> group.withTopics(group.topics().withWriteWiped(true)));
        }
        if (needsLeaders) {
            shown.replaceAll((name, group) -> group.withAnyLeader());
        }
        return new RouteTable(shown, former, maxBytes);
    }

    /** Returns whether an ordered topic may have queues in one of these rings that this table knows nothing of. */
    public boolean mayLackQueues(String topic, List<String> members) {
        return absent(topic, members).anyMatch(ring -> former.get(ring).isEmpty())
                && serving(topic).stream()
                        .noneMatch(group -> queues(group, topic).has(RingFlags.ONLY_HERE));
    }

    /** Returns the rings that have registered neither a topic nor all their topics. */
    private Stream<String> absent(String topic, List<String> rings) {
        return rings.stream().filter(ring -> {
            BrokerGroup group = groups.get(ring);
            return group == null || (!group.topics().whole() && group.topics().queues(topic) == null);
        });
    }

    /** Returns the route for stock clients, in which a ring with a ring address shows only that address. */
    public List<TopicLocation> stockRoute(String topic) {
        return serving(topic).stream()
                .map(group -> new TopicLocation(group.forStockClients(), queues(group, topic)))
                .toList();
    }

    /** Returns the ring address that stock clients get for a ring, if it has one. */
    public Optional<String> ringAddress(String brokerName) {
        return Optional.ofNullable(groups.get(brokerName))
                .flatMap(group -> group.members().ringAddress());
    }

    /**
     * Returns the route for producers that include the broker name in their sends. Each ring without a ring address
     * appears a second time under its {@linkplain BrokerNames#standby standby name}, with one follower and the last
     * queue, which is write-only there. Internal topics have no standby, because no producer's sends depend on them.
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

    /**
     * Returns the watch queues of a retry topic (docs/adr/0076), if a ring has asked for them. The last such ring serves them, so that clients
     * allocate the real queues first. There are so many that the members who get the real queues also get a watch queue.
     */
    public Optional<TopicLocation> watchQueues(String topic) {
        List<BrokerGroup> serving = TopicNames.isRetry(topic) ? serving(topic) : List.of();
        long realQueues = serving.stream()
                .mapToLong(group -> queues(group, topic).readQueues())
                .sum();
        return serving.reversed().stream()
                .flatMap(group -> {
                    int count = Math.clamp(
                            RingFlags.watchedMembers(queues(group, topic).sysFlag()) * realQueues, 0, MAX_WATCH_QUEUES);
                    TopicQueues watched = new TopicQueues(count, 0, TopicQueues.READ, 0);
                    return group
                            .watch()
                            .filter(any -> count > 0)
                            .map(name -> new TopicLocation(name, watched))
                            .stream();
                })
                .findFirst();
    }

    private List<BrokerGroup> serving(String topic) {
        return groups.values().stream()
                .filter(group -> group.topics().queues(topic) != null)
                .toList();
    }

    private static TopicQueues queues(BrokerGroup group, String topic) {
        return Objects.requireNonNull(group.topics().queues(topic), topic);
    }

    /** Returns the followers that serve standby names, sorted by broker name. */
    public List<BrokerAddresses> standbys() {
        return groups.values().stream()
                .flatMap(group -> group.standby().stream())
                .toList();
    }

    /** Returns every broker group that has a live replica, sorted by broker name. */
    public List<BrokerAddresses> brokers() {
        return groups.values().stream()
                .filter(group -> !group.isEmpty())
                .map(BrokerGroup::addresses)
                .toList();
    }

    /** Returns the names of the broker groups whose addresses differ from those in an earlier table. */
    List<String> changedSince(RouteTable before) {
        return groups.values().stream()
                .filter(group -> !group.equals(before.groups.get(group.brokerName())))
                .map(BrokerGroup::brokerName)
                .filter(name -> !brokers(name).equals(before.brokers(name)))
                .toList();
    }

    /** Returns the replicas of one broker group, if any is alive. */
    public Optional<BrokerAddresses> brokers(String brokerName) {
        BrokerGroup group = groups.get(brokerName);
        return group == null || group.isEmpty() ? Optional.empty() : Optional.of(group.addresses());
    }

    /**
     * Returns the sorted names of the served topics.
     *
     * @param cluster the cluster whose topics to return, or null for all clusters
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

    /** Returns the names of the topics whose flags match the predicate in any broker group. */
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

    /** Returns the number of topics that a broker group has published. */
    public int topicCount(String brokerName) {
        BrokerGroup group = groups.get(brokerName);
        return group == null ? 0 : group.topics().byName().size();
    }

    /** Returns the version of a broker's last registration, or empty if it is not registered. */
    public Optional<TopicVersion> version(String brokerName, String address) {
        BrokerGroup group = groups.get(brokerName);
        RegisteredBroker replica =
                group == null ? null : group.members().byAddress().get(address);
        return Optional.ofNullable(replica).map(RegisteredBroker::version);
    }

    /** Returns the highest term in which broker id 0 was held under a broker name, or 0 if that is unknown. */
    public long highestTerm(String brokerName) {
        BrokerGroup group = groups.get(brokerName);
        return group == null ? 0 : group.members().highestTerm();
    }

    private @Nullable Refusal refusal(BrokerRegistration registration, BrokerGroup group) {
        if (group.members().isOutdated(registration)) {
            return Refusal.OUTDATED;
        }
        RegisteredBroker present = group.members().byAddress().get(registration.address());
        long growth = RegisteredBroker.heapBytes(registration.broker(), registration.node())
                - (present == null ? 0 : RegisteredBroker.heapBytes(present.broker(), present.node()));
        boolean fits = (present != null || group.members().byAddress().size() < MAX_REPLICAS)
                && (growth <= 0 || replicaBytes() + growth <= maxBytes / REPLICA_RESERVE_DIVISOR);
        return fits && hasCapacityFor(group) ? null : Refusal.TABLE_FULL;
    }

    private long replicaBytes() {
        return groups.values().stream()
                .mapToLong(group -> group.members().bytes())
                .sum();
    }

    private boolean hasCapacityFor(BrokerGroup group) {
        return groups.containsKey(group.brokerName())
                || groups.size() < MAX_BROKER_NAMES
                || groups.values().stream().anyMatch(BrokerGroup::isEmpty);
    }

    private RouteTable next(SortedMap<String, BrokerGroup> next) {
        return new RouteTable(next, former.after(groups, next, maxTopicBytes()), maxBytes);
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
        return next(next);
    }

    private RouteTable change(String brokerName, UnaryOperator<BrokerGroup> transition) {
        BrokerGroup group = groups.get(brokerName);
        BrokerGroup next = group == null ? null : transition.apply(group);
        return next == null || next.equals(group) ? this : with(next);
    }

    private RouteTable changeAll(UnaryOperator<BrokerGroup> transition) {
        SortedMap<String, BrokerGroup> next = new TreeMap<>(groups);
        next.replaceAll((name, group) -> transition.apply(group));
        return next.equals(groups) ? this : next(next);
    }

    private static @Nullable BrokerIdentity identityOf(@Nullable RegisteredBroker leader) {
        return leader == null ? null : leader.broker();
    }
}
