package io.ringmq.broker.registration;

import io.ringmq.broker.cluster.BrokerIds;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.registration.TopicFeed.Portion;
import io.ringmq.broker.state.CatalogView;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.raft.RaftGroup;
import io.ringmq.remoting.body.BrokerBodies.DataVersion;
import io.ringmq.remoting.body.BrokerBodies.RegisterBrokerBody;
import io.ringmq.remoting.body.TopicBodies;
import io.ringmq.remoting.body.TopicBodies.TopicConfigTable;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.cluster.RingStage;
import io.ringmq.remoting.cluster.Roster;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.NameserverHeaders.RegisterBrokerHeader;
import io.ringmq.remoting.header.NameserverHeaders.UnregisterBrokerHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.registration.RegistrationFields;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.zip.CRC32;

/** Tracks this replica's role in its ring, and builds the requests that report it to a nameserver. Thread-safe. */
final class RegistrationRequests {
    static final long NOT_LEADING = -1;

    private final RingIdentity identity;
    private final RaftGroup group;
    private final CatalogView catalog;
    private final ToIntFunction<TopicConfig> marks;
    private final Clock clock;

    /**
     * The term in which this node leads. A deposed leader that knows no successor keeps its old term, so that it cannot
     * override that successor.
     */
    private volatile long leadingTerm = NOT_LEADING;

    private volatile Set<Long> silentFollowers = Set.of();

    /** @param marks returns the flags of a topic that do not follow from its settings */
    RegistrationRequests(
            RingIdentity identity,
            RaftGroup group,
            CatalogView catalog,
            ToIntFunction<TopicConfig> marks,
            Clock clock) {
        this.marks = marks;
        this.identity = identity;
        this.group = group;
        this.catalog = catalog;
        this.clock = clock;
    }

    void lead(long term) {
        silentFollowers = Set.of();
        leadingTerm = term;
    }

    /** Returns whether the ids have changed. */
    boolean setSilentFollowers(Set<Long> brokerIds) {
        boolean changed = !silentFollowers.equals(brokerIds);
        silentFollowers = brokerIds;
        return changed;
    }

    long leadingTerm() {
        return leadingTerm;
    }

    String ringName() {
        return identity.ringName();
    }

    String clientAddress() {
        return identity.clientAddress();
    }

    /** Returns the ring address, or an empty string if this node has none for the ring. */
    String ringAddress() {
        return Objects.requireNonNullElse(identity.ringAddress(), "");
    }

    boolean isRetired() {
        return RingStage.of(catalog.changedSettings()) == RingStage.RETIRED;
    }

    /** Returns the stored roster. A ring that is alone stores none, but names itself all the same. */
    Roster roster() {
        return Roster.of(catalog.changedSettings()).merge(Roster.EMPTY.with(identity.ringName()));
    }

    boolean isVoter() {
        return group.membership().voters().contains(group.self());
    }

    /**
     * Succeeds if a majority confirms, after this call, that this node leads in this term. No leader can then have had
     * a higher term.
     */
    CompletableFuture<Void> confirm(long term) {
        return group.readBarrier().thenRun(() -> {
            if (!group.isLeader() || group.term() != term) {
                throw new IllegalStateException("this node does not lead in term " + term);
            }
        });
    }

    /** A retired ring says that it has left the roster, because the tool of 0.4.0 does not tell the other rings. */
    Command unregistration() {
        Command request = Command.request(RequestCode.UNREGISTER_BROKER, header());
        return isRetired() ? roster().without(identity.ringName()).into(request) : request;
    }

    /** Returns a request that every nameserver supports and that changes nothing. */
    Command probe() {
        return Command.request(RequestCode.QUERY_DATA_VERSION, header()).withBody(DataVersion.NONE.encode());
    }

    private UnregisterBrokerHeader header() {
        return new UnregisterBrokerHeader(
                identity.ringName(), identity.clientAddress(), identity.clusterName(), brokerId(leadingTerm));
    }

    /**
     * Builds a registration.
     *
     * @param term the value of {@link #leadingTerm}
     */
    Command registration(long term, Portion portion) {
        byte[] body = body(term == NOT_LEADING ? group.term() : term, portion);
        Command request = Command.request(
                RequestCode.REGISTER_BROKER,
                new RegisterBrokerHeader(
                        identity.ringName(),
                        identity.clientAddress(),
                        identity.clusterName(),
                        identity.clientAddress(),
                        brokerId(term),
                        null,
                        mayBeStandby(),
                        false,
                        crc(body)));
        Command named = RegistrationFields.ofNode(
                identity.external()
                        .into(LeaderFields.lendingLastQueue(
                                RegistrationFields.withSilentFollowers(request, silentFollowers))),
                group.self().toString());
        // A new ring becomes a member together with its topics, which only its leader registers.
        Roster known = term == NOT_LEADING ? Roster.of(catalog.changedSettings()) : roster();
        return RegistrationFields.withRingAddress(portion.part().into(known.into(named)), ringAddress())
                .withBody(body);
    }

    /**
     * Encodes the topics without their attributes, which no nameserver uses and which would make the size of a page
     * unbounded.
     */
    private byte[] body(long term, Portion portion) {
        Map<String, TopicBodies.TopicConfig> topics = new LinkedHashMap<>();
        portion.topics()
                .forEach(topic -> topics.put(
                        topic.name(),
                        new TopicBodies.TopicConfig(
                                topic.name(),
                                topic.readQueues(),
                                topic.writeQueues(),
                                topic.permission(),
                                topic.filterType(),
                                flags(topic),
                                topic.order(),
                                Map.of())));
        DataVersion version = new DataVersion(term, clock.millis(), catalog.topicVersion());
        return new RegisterBrokerBody(new TopicConfigTable(version, topics), List.of()).encode();
    }

    /**
     * Returns whether this node may be the standby. Anything that makes it ineligible to lead, such as a planned stop
     * or a stalled disk, also makes it a poor target for sends.
     */
    private boolean mayBeStandby() {
        return group.candidacy().reasons().isEmpty();
    }

    int flags(TopicConfig topic) {
        return RingFlags.flags(topic.name(), topic.sysFlag(), topic.compacted(), topic.deduplicates())
                | marks.applyAsInt(topic)
                | (topic.needsHome() ? RingFlags.HOME : 0);
    }

    private long brokerId(long term) {
        return term != NOT_LEADING ? RingIdentity.LEADER_ID : BrokerIds.of(group.self());
    }

    private static int crc(byte[] body) {
        CRC32 crc = new CRC32();
        crc.update(body);
        return (int) crc.getValue() & Integer.MAX_VALUE;
    }
}
