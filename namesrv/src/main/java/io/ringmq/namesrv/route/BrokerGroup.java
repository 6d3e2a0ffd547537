package io.ringmq.namesrv.route;

import io.ringmq.remoting.message.BrokerNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All that is known under one broker name. Immutable. A group without members holds no topics; it is remembered for
 * its highest term only.
 *
 * @param lastChangeMs time of the last event that changed the members
 */
record BrokerGroup(String brokerName, String cluster, Members members, PublishedTopics topics, long lastChangeMs) {

    static BrokerGroup unknown(BrokerIdentity broker, long nowMs) {
        return new BrokerGroup(broker.brokerName(), broker.cluster(), Members.NONE, PublishedTopics.NONE, nowMs);
    }

    /** @param maxTopicBytes see {@link PublishedTopics#publish} */
    BrokerGroup admit(Registration registration, long maxTopicBytes, long nowMs) {
        PublishedTopics published =
                registration.claimsLeadership() ? topics.publish(registration, maxTopicBytes) : topics;
        String registeredCluster = registration.broker().cluster();
        return new BrokerGroup(brokerName, registeredCluster, members.admit(registration, nowMs), published, nowMs);
    }

    BrokerGroup supersededBy(Registration registration) {
        return new BrokerGroup(brokerName, cluster, members.supersededBy(registration), topics, lastChangeMs);
    }

    BrokerGroup withMembers(Members changed, long nowMs) {
        if (changed.equals(members)) {
            return this;
        }
        PublishedTopics kept = changed.isEmpty() ? PublishedTopics.NONE : topics;
        return new BrokerGroup(brokerName, cluster, changed, kept, nowMs);
    }

    BrokerGroup withTopics(PublishedTopics changed) {
        return new BrokerGroup(brokerName, cluster, members, changed, lastChangeMs);
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    BrokerAddresses addresses() {
        SortedMap<Long, String> byId = members.addressById();
        return new BrokerAddresses(cluster, brokerName, byId, members.areForeign());
    }

    /** What stock clients are told: the ring's one address as id 0, with or without a leader; else its replicas. */
    BrokerAddresses forStockClients() {
        return members.ringAddress()
                .map(address -> new BrokerAddresses(
                        cluster, brokerName, new TreeMap<>(Map.of(BrokerIdentity.LEADER_ID, address))))
                .orElseGet(this::addresses);
    }

    /**
     * The group's part of a route for producers that try another broker name when one does not answer. A live follower takes
     * sends under the standby name, and one queue with it: the last one, so that the list of all queues has the same size and
     * order without a follower, and no key changes its queue. Only rings pass messages on.
     *
     * @param alone whether no other group serves the topic; a single queue is shown twice if nothing else could take over
     */
    List<TopicLocation> withStandby(TopicQueues queues, boolean alone) {
        TopicLocation whole = new TopicLocation(forStockClients(), queues);
        boolean passesOn = hasStandbyName() && (queues.permissions() & TopicQueues.WRITE) != 0;
        Optional<String> standby = passesOn && queues.writeQueues() > 0 ? members.standby() : Optional.empty();
        if (standby.isEmpty() || (queues.writeQueues() == 1 && !alone)) {
            return List.of(whole);
        }
        boolean lends = queues.writeQueues() > 1 && members.lendLastQueue();
        return List.of(
                lends ? new TopicLocation(addresses(), queues.withoutLastWritten()) : whole,
                new TopicLocation(standbyAt(standby.get()), new TopicQueues(0, 1, TopicQueues.WRITE, 0)));
    }

    /** The standby name and the follower behind it, if there is one. */
    Optional<BrokerAddresses> standby() {
        return hasStandbyName() ? members.standby().map(this::standbyAt) : Optional.empty();
    }

    private boolean hasStandbyName() {
        return members.highestTerm() > 0 && members.ringAddress().isEmpty();
    }

    private BrokerAddresses standbyAt(String address) {
        SortedMap<Long, String> byId = new TreeMap<>(Map.of(BrokerIdentity.LEADER_ID, address));
        return new BrokerAddresses(cluster, BrokerNames.standby(brokerName), byId);
    }

    @Nullable
    Replica leader() {
        return members.leader();
    }
}
