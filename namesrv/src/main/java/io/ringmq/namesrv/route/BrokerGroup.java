package io.ringmq.namesrv.route;

import io.ringmq.remoting.message.BrokerNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of one broker name. A group without members holds no topics and is kept only for its highest
 * term.
 *
 * @param lastChangeMs the time of the last event that changed the members
 */
record BrokerGroup(
        String brokerName, String cluster, BrokerGroupMembers members, PublishedTopics topics, long lastChangeMs) {

    private static final long WATCH_ID = 1;

    static BrokerGroup unknown(BrokerIdentity broker, long nowMs) {
        return new BrokerGroup(
                broker.brokerName(), broker.cluster(), BrokerGroupMembers.NONE, PublishedTopics.NONE, nowMs);
    }

    /**
     * Returns the group after an accepted registration.
     *
     * @param maxTopicBytes see {@link PublishedTopics#publish}
     */
    BrokerGroup admit(BrokerRegistration registration, long maxTopicBytes, long nowMs) {
        PublishedTopics published =
                registration.claimsLeadership() ? topics.publish(registration, maxTopicBytes) : topics;
        String registeredCluster = registration.broker().cluster();
        return new BrokerGroup(brokerName, registeredCluster, members.admit(registration, nowMs), published, nowMs);
    }

    BrokerGroup supersededBy(BrokerRegistration registration) {
        return new BrokerGroup(brokerName, cluster, members.supersededBy(registration), topics, lastChangeMs);
    }

    BrokerGroup withMembers(BrokerGroupMembers changed, long nowMs) {
        if (changed.equals(members)) {
            return this;
        }
        PublishedTopics kept = changed.isEmpty() ? PublishedTopics.NONE : topics;
        return new BrokerGroup(brokerName, cluster, changed, kept, nowMs);
    }

    BrokerGroup withTopics(PublishedTopics changed) {
        return new BrokerGroup(brokerName, cluster, members, changed, lastChangeMs);
    }

    BrokerGroup fromOutside() {
        return new BrokerGroup(brokerName, cluster, members.fromOutside(), topics, lastChangeMs);
    }

    /** Returns the group with only the writable queues of one topic, or empty if it lacks the topic. */
    Optional<BrokerGroup> forWriting(String topic) {
        return Optional.ofNullable(topics.queues(topic))
                .map(queues -> withTopics(PublishedTopics.NONE.with(topic, queues.withoutRead())));
    }

    /** Returns the group with a follower under id 0 if it has no leader. A follower forwards sends once there is one. */
    BrokerGroup withAnyLeader() {
        if (leader() != null || isEmpty() || members.areApacheBrokers()) {
            return this;
        }
        RegisteredBroker any = members.byAddress().values().iterator().next();
        BrokerGroupMembers led = new BrokerGroupMembers(members.byAddress(), any, members.highestTerm());
        return new BrokerGroup(brokerName, cluster, led, topics, lastChangeMs);
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    BrokerAddresses addresses() {
        SortedMap<Long, String> byId = members.addressById();
        return new BrokerAddresses(cluster, brokerName, byId, members.areApacheBrokers());
    }

    /**
     * Returns the addresses that stock clients get. If the ring has a single ring address, that is id 0, with or
     * without a leader. Otherwise they get the replicas' addresses.
     */
    BrokerAddresses forStockClients() {
        return members.ringAddress()
                .map(address -> new BrokerAddresses(
                        cluster, brokerName, new TreeMap<>(Map.of(BrokerIdentity.LEADER_ID, address))))
                .orElseGet(this::addresses);
    }

    /**
     * Returns the group's part of a route, for producers that try another broker name when one is unreachable. A live
     * follower accepts sends under the standby name, for the last queue. The list of all queues thus has the same size
     * and order with or without a follower, so no key moves to another queue. Only rings forward messages.
     *
     * @param onlyGroup whether no other group serves the topic; a single queue is then listed twice, because nothing else
     *     could take over
     */
    List<TopicLocation> withStandby(TopicQueues queues, boolean onlyGroup) {
        TopicLocation unsplit = new TopicLocation(forStockClients(), queues);
        boolean canForward = hasStandbyName() && (queues.permissions() & TopicQueues.WRITE) != 0;
        Optional<String> standby = canForward && queues.writeQueues() > 0 ? members.standby() : Optional.empty();
        if (standby.isEmpty() || (queues.writeQueues() == 1 && !onlyGroup)) {
            return List.of(unsplit);
        }
        boolean lends = queues.writeQueues() > 1;
        return List.of(
                lends ? new TopicLocation(addresses(), queues.withoutLastWriteQueue()) : unsplit,
                new TopicLocation(
                        standbyAt(standby.get()),
                        new TopicQueues(
                                BrokerNames.STANDBY_READ_QUEUES,
                                BrokerNames.STANDBY_WRITE_QUEUES,
                                TopicQueues.WRITE,
                                0)));
    }

    /** Returns the standby name and its follower, if there is one. */
    Optional<BrokerAddresses> standby() {
        return hasStandbyName() ? members.standby().map(this::standbyAt) : Optional.empty();
    }

    /** Returns the watch name and its follower, if there is one. The follower must not have the leader's id. */
    Optional<BrokerAddresses> watch() {
        return standby()
                .map(standby -> new BrokerAddresses(
                        cluster,
                        BrokerNames.watch(brokerName),
                        new TreeMap<>(
                                Map.of(WATCH_ID, standby.byId().firstEntry().getValue()))));
    }

    private boolean hasStandbyName() {
        return members.highestTerm() > 0 && members.ringAddress().isEmpty();
    }

    private BrokerAddresses standbyAt(String address) {
        SortedMap<Long, String> byId = new TreeMap<>(Map.of(BrokerIdentity.LEADER_ID, address));
        return new BrokerAddresses(cluster, BrokerNames.standby(brokerName), byId);
    }

    @Nullable
    RegisteredBroker leader() {
        return members.leader();
    }
}
