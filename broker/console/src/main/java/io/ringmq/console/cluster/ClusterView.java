package io.ringmq.console.cluster;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.ReplicaReport;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.console.cluster.Topology.Identity;
import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.ClusterTransport;
import io.ringmq.remoting.cluster.Replies;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.cluster.RingListing;
import io.ringmq.remoting.cluster.RingStage;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.cluster.Rings.Ring;
import io.ringmq.remoting.cluster.Roster;
import io.ringmq.remoting.message.UniqueMessageIds;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.admin.ReplicaStatusBody;
import java.net.InetAddress;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The console's view of the cluster. All requests share one cached topology. Nameservers drop dead nodes immediately,
 * so each refresh builds on the previous topology. Thread-safe.
 */
public final class ClusterView {
    static final long STATUS_TIMEOUT_MS = 1_000;

    /** A ring that neither responds nor is registered for this long is considered removed. */
    private static final long RING_EXPIRY_MS = 3_600_000;

    /** The report of a node that is silent is kept this long, because a rolling restart ends with that of its own node. */
    private static final long RESTART_EXPIRY_MS = 600_000;

    private static final int MAX_IDENTITIES = 10_000;
    private static final String NO_KEY =
            "the node that serves the console has no adminKeyFile, which it needs to query the replicas";

    private final LocalNode localNode;
    private final ClusterClient client;
    private final Time time;
    private final RandomGenerator random;
    private final Map<String, Long> ringsSeenMs = new HashMap<>();
    private final Map<String, RestartReport> restartsByAddress = new ConcurrentHashMap<>();

    private volatile CachedTopology last;

    /**
     * The node that serves the console.
     *
     * @param members the node ids by Raft address, from the node's settings
     * @param rings the node's own client addresses, by ring
     */
    public record LocalNode(
            String cluster,
            String nodeId,
            List<String> nameservers,
            Map<String, String> members,
            Map<String, String> rings,
            @Nullable AdminKey key) {}

    /** A wall clock and a monotonic clock. */
    public record Time(Clock clock, LongSupplier uptimeMs) {}

    private record CachedTopology(Topology topology, long atMs) {}

    private record RestartReport(String text, long atMs) {}

    public ClusterView(LocalNode localNode, ClusterTransport transport, Time time, RandomGenerator random) {
        this.localNode = localNode;
        client = new ClusterClient(localNode.nameservers(), transport, STATUS_TIMEOUT_MS);
        this.time = time;
        this.random = random;
        last = new CachedTopology(
                new Topology(List.of(), Map.of(), Map.of(), Map.of(), null, List.of()), Long.MIN_VALUE);
    }

    public LocalNode localNode() {
        return localNode;
    }

    public Clock clock() {
        return time.clock();
    }

    public long nowMs() {
        return time.clock().millis();
    }

    public long uptimeMs() {
        return time.uptimeMs().getAsLong();
    }

    /** Returns a generator of ids for the messages that the console sends. */
    public UniqueMessageIds messageIds() {
        return new UniqueMessageIds(
                InetAddress.getLoopbackAddress(), ProcessHandle.current().pid(), time.clock(), random);
    }

    /** Returns a client for operator actions. It does not need to be closed. */
    public AdminClient admin() {
        AdminKey key = localNode.key();
        if (key == null) {
            throw ApiException.refused(NO_KEY);
        }
        return new AdminClient(client.signedBy(key.signer(time.clock(), random)), localNode.cluster());
    }

    /** Returns the client, which acts with this node's permissions. */
    ClusterClient client() {
        return client;
    }

    /**
     * Returns a topology that was refreshed less than {@code maxAgeMs} ago. A refresh takes at most two status
     * timeouts, or three with Apache's nameservers.
     */
    public Topology topology(long maxAgeMs) {
        long sinceMs = uptimeMs() - maxAgeMs;
        CachedTopology cached = last;
        return cached.atMs() > sinceMs ? cached.topology() : refreshIfOlderThan(sinceMs);
    }

    /** Returns what the consoles of all nodes had reported about their rolling restarts when the topology was refreshed. */
    public List<String> restartReports() {
        return restartsByAddress.values().stream()
                .map(RestartReport::text)
                .distinct()
                .toList();
    }

    private void noteRestarts(Replies statuses) {
        long nowMs = uptimeMs();
        restartsByAddress.values().removeIf(report -> nowMs - report.atMs > RESTART_EXPIRY_MS);
        statuses.all().stream().filter(Reply::succeeded).forEach(reply -> {
            String text = reply.fields().get(ReplicaStatusBody.RESTART_FIELD);
            restartsByAddress.compute(reply.address(), (_, _) -> text == null ? null : new RestartReport(text, nowMs));
        });
    }

    private synchronized Topology refreshIfOlderThan(long sinceMs) {
        if (last.atMs() <= sinceMs) {
            last = new CachedTopology(survey(last.topology()), uptimeMs());
        }
        return last.topology();
    }

    private Topology survey(Topology before) {
        RingListing listing = client.listRings(
                        all -> all.inCluster(localNode.cluster()).hasRings())
                .inCluster(localNode.cluster());
        List<RingStatus> rings = statuses(addresses(listing, before), listing);
        Map<String, List<String>> voters = new HashMap<>();
        rings.forEach(ring -> voters.put(ring.name(), ring.voters().orElse(before.votersOf(ring))));
        return new Topology(
                rings,
                voters,
                leaders(rings, listing),
                identities(rings, before),
                problem(listing),
                List.copyOf(listing.rocketMqBrokers().values()));
    }

    private static @Nullable String problem(RingListing listing) {
        try {
            var _ = listing.requireRings();
            return null;
        } catch (ClusterException e) {
            return e.getMessage();
        }
    }

    /**
     * Returns the addresses to query: this node, the registered replicas, and the replicas that responded last
     * time.
     */
    private List<Ring> addresses(RingListing listing, Topology before) {
        Map<String, Set<String>> addresses = new TreeMap<>();
        Function<String, Set<String>> ringAddresses = ring -> addresses.computeIfAbsent(ring, any -> new HashSet<>());
        localNode.rings().forEach((ring, address) -> ringAddresses.apply(ring).add(address));
        listing.addresses().forEach(ring -> ringAddresses.apply(ring.name()).addAll(ring.replicas()));
        for (RingStatus ring : before.rings()) {
            ring.replicas().stream()
                    .filter(replica -> replica.status() != null || !listing.hasRings())
                    .forEach(replica -> ringAddresses.apply(ring.name()).add(replica.address()));
        }
        long nowMs = uptimeMs();
        addresses.keySet().forEach(ring -> ringsSeenMs.put(ring, nowMs));
        ringsSeenMs.values().removeIf(seenMs -> nowMs - seenMs > RING_EXPIRY_MS);
        ringsSeenMs.keySet().removeIf(listing.roster(localNode.cluster())::isRetired);
        // A broker of Apache RocketMQ passes for a ring until its master has registered.
        listing.rocketMqBrokers().keySet().stream()
                .filter(name -> !localNode.rings().containsKey(name))
                .forEach(name -> {
                    addresses.remove(name);
                    ringsSeenMs.remove(name);
                });
        ringsSeenMs.keySet().forEach(ring -> addresses.putIfAbsent(ring, Set.of()));
        return addresses.entrySet().stream()
                .map(ring -> new Ring(ring.getKey(), null, List.copyOf(ring.getValue())))
                .toList();
    }

    /** Returns the status of the rings that are not retired, and forgets the others. Without a nameserver, the replicas tell which rings there are. */
    private List<RingStatus> statuses(List<Ring> rings, RingListing listing) {
        AdminKey key = localNode.key();
        if (key == null) {
            return rings.stream()
                    .map(ring -> new RingStatus(
                            ring.name(),
                            ring.replicas().stream()
                                    .map(address -> new ReplicaReport(address, null, NO_KEY, true))
                                    .toList()))
                    .toList();
        }
        Replies replies = new Rings(client.signedBy(key.signer(time.clock(), random)), rings)
                .replicas(Command.request(RequestCode.GET_REPLICA_STATUS, Map.of()));
        noteRestarts(replies);
        Set<String> retired = replies.all().stream()
                .filter(reply -> RingStage.of(reply.fields()) == RingStage.RETIRED)
                .map(Reply::ring)
                .collect(Collectors.toSet());
        ringsSeenMs.keySet().removeAll(retired);
        Map<String, Ring> members = new TreeMap<>();
        if (!listing.hasRings()) {
            replies.all().stream()
                    .map(reply -> Roster.of(reply.fields()))
                    .reduce(Roster.EMPTY, Roster::merge)
                    .members()
                    .forEach(name -> members.put(name, new Ring(name, null, List.of())));
        }
        rings.forEach(ring -> members.put(ring.name(), ring));
        members.keySet().removeAll(retired);
        return RingStatus.of(List.copyOf(members.values()), replies);
    }

    /**
     * Returns the leaders' addresses by ring. If the replicas refuse to report their status, the nameserver's entry is
     * used.
     */
    private static Map<String, String> leaders(List<RingStatus> rings, RingListing listing) {
        Map<String, String> leaders = new HashMap<>();
        Set<String> masters = listing.addresses().stream()
                .flatMap(ring -> Stream.ofNullable(ring.leader()))
                .collect(Collectors.toSet());
        for (RingStatus ring : rings) {
            ring.leader()
                    .or(() -> ring.replicas().stream()
                            .filter(replica -> replica.rejectsAdminKey() && masters.contains(replica.address()))
                            .findFirst())
                    .ifPresent(leader -> leaders.put(ring.name(), leader.address()));
        }
        return leaders;
    }

    private Map<String, Identity> identities(List<RingStatus> rings, Topology before) {
        Map<String, Identity> identities =
                new HashMap<>(before.identities().size() < MAX_IDENTITIES ? before.identities() : Map.of());
        localNode.members().forEach((address, id) -> identities.putIfAbsent(address, new Identity(id, null)));
        rings.stream().flatMap(ring -> ring.replicas().stream()).forEach(replica -> {
            ReplicaStatusBody status = replica.status();
            if (status != null) {
                Identity identity = new Identity(status.nodeId(), status.node().zone());
                identities.put(status.raft().self(), identity);
                identities.put(replica.address(), identity);
            }
        });
        return identities;
    }
}
