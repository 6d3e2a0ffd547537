package io.ringmq.broker.feature;

import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.cluster.BrokerKinds;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The client ports of the other nodes of the cluster, or of one ring, as the nameservers know them. Thread-safe. */
public final class ClusterNodes {
    /** How long an answer of the nameservers is good. */
    public static final long FRESH_MS = 5_000;

    /** The most nodes that are told of one thing. */
    static final int MAX_NODES = 256;

    private static final long TIMEOUT_MS = 1_000;

    private final RingIdentity identity;
    private final Nameservers nameservers;
    private final Peers peers;
    private final Clock clock;
    private final Predicate<BrokerData> wanted;
    private final MemberAddresses members;
    private final BrokerKinds kinds;
    private List<String> known = List.of();
    private long knownUntilMs = Long.MIN_VALUE;
    private @Nullable CompletableFuture<List<String>> underWay;

    /** Those of the cluster. */
    public ClusterNodes(RingIdentity identity, Nameservers nameservers, Peers peers, Clock clock) {
        this(identity, nameservers, peers, clock, any -> true, MemberAddresses.AS_REGISTERED);
    }

    private ClusterNodes(
            RingIdentity identity,
            Nameservers nameservers,
            Peers peers,
            Clock clock,
            Predicate<BrokerData> wanted,
            MemberAddresses members) {
        this.identity = identity;
        this.nameservers = nameservers;
        this.peers = peers;
        this.clock = clock;
        this.wanted = wanted;
        this.members = members;
        this.kinds = new BrokerKinds((address, request) -> nameservers.invoke(address, request, TIMEOUT_MS));
    }

    /** Those of this node's ring. */
    public static ClusterNodes ofRing(RingIdentity identity, Nameservers nameservers, Peers peers, Clock clock) {
        return new ClusterNodes(
                identity,
                nameservers,
                peers,
                clock,
                broker -> broker.brokerName().equals(identity.ringName()),
                MemberAddresses.AS_REGISTERED);
    }

    /** The same nodes, at the addresses by which this one reaches them. */
    public ClusterNodes at(MemberAddresses addresses) {
        return new ClusterNodes(identity, nameservers, peers, clock, wanted, addresses);
    }

    /** Has the next question asked of the nameservers. */
    public synchronized void forget() {
        knownUntilMs = Long.MIN_VALUE;
    }

    public Peers peers() {
        return peers;
    }

    /** {@code host:port} of each; what was known last if no nameserver answers. Never fails. */
    public CompletableFuture<List<String>> others() {
        CompletableFuture<List<String>> asked;
        synchronized (this) {
            if (clock.millis() < knownUntilMs) {
                return CompletableFuture.completedFuture(known);
            }
            if (underWay != null) {
                return underWay;
            }
            asked = new CompletableFuture<>();
            underWay = asked;
        }
        ask(asked);
        return asked;
    }

    /** The first nameserver to answer is believed. */
    private void ask(CompletableFuture<List<String>> asked) {
        CompletableFuture<?>[] answers = nameservers.addresses().stream()
                .map(address -> kinds.ask(address, this::isWanted)
                        .thenAccept(all -> learn(all.rings().values(), asked)))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(answers).whenComplete((done, failure) -> asked.complete(end()));
    }

    private boolean isWanted(BrokerData broker) {
        return broker.cluster().equals(identity.clusterName()) && wanted.test(broker);
    }

    private void learn(Collection<BrokerData> brokers, CompletableFuture<List<String>> asked) {
        List<String> others = brokers.stream()
                .flatMap(broker -> broker.brokerAddrs().values().stream())
                .filter(address -> !address.equals(identity.clientAddress()))
                .map(members.in(brokers))
                .distinct()
                .limit(MAX_NODES)
                .toList();
        synchronized (this) {
            known = others;
            knownUntilMs = clock.millis() + FRESH_MS;
        }
        asked.complete(end());
    }

    private synchronized List<String> end() {
        underWay = null;
        return known;
    }
}
