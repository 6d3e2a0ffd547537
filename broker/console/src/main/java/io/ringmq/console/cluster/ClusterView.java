package io.ringmq.console.cluster;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.ReplicaReport;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.console.cluster.Topology.Identity;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.cluster.BrokerClassifier;
import io.ringmq.remoting.cluster.BrokerClassifier.Listing;
import io.ringmq.remoting.cluster.RingStage;
import io.ringmq.remoting.message.UniqueMessageIds;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.admin.ReplicaStatusBody;
import java.net.InetAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The console's view of the cluster. All requests share one cached topology. Nameservers drop dead nodes immediately,
 * so each refresh builds on the previous topology. Thread-safe.
 */
public final class ClusterView {
    static final long STATUS_TIMEOUT_MS = 1_000;

    /** A ring that neither responds nor is registered for this long is considered removed. */
    private static final long RING_EXPIRY_MS = 3_600_000;

    private static final int MAX_IDENTITIES = 10_000;
    private static final String NO_KEY =
            "the node that serves the console has no adminKeyFile, which it needs to query the replicas";

    private final LocalNode localNode;
    private final AdminClient.Transport transport;
    private final Time time;
    private final RandomGenerator random;
    private final Map<String, Long> ringsSeenMs = new HashMap<>();
    private final BrokerClassifier kinds = new BrokerClassifier(this::sendWithStatusTimeout);

    /** These are cached because a refresh waits for only one nameserver. */
    private final Map<String, Listing> listingsByNameserver = new ConcurrentHashMap<>();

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

    public ClusterView(LocalNode localNode, AdminClient.Transport transport, Time time, RandomGenerator random) {
        this.localNode = localNode;
        this.transport = transport;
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
        return new AdminClient(localNode.nameservers(), localNode.cluster(), key, time.clock(), random, transport);
    }

    /**
     * Sends a request. The future never fails. It completes within the timeout, which includes connecting, unless a
     * transfer is still making progress.
     */
    CompletableFuture<NodeReply> send(String address, Command request, long timeoutMs) {
        return transport
                .invoke(address, request, timeoutMs)
                .handle(NodeReply::of)
                .completeOnTimeout(
                        NodeReply.noResponse("no answer from " + address + " within " + timeoutMs + " ms"),
                        timeoutMs + transport.maxTransferMs(),
                        TimeUnit.MILLISECONDS);
    }

    /**
     * Returns a topology that was refreshed less than {@code maxAgeMs} ago. A refresh takes at most two status
     * timeouts, or five with Apache's nameservers.
     */
    public Topology topology(long maxAgeMs) {
        long sinceMs = uptimeMs() - maxAgeMs;
        CachedTopology cached = last;
        return cached.atMs() > sinceMs ? cached.topology() : refreshIfOlderThan(sinceMs);
    }

    private synchronized Topology refreshIfOlderThan(long sinceMs) {
        if (last.atMs() <= sinceMs) {
            last = new CachedTopology(survey(last.topology()), uptimeMs());
        }
        return last.topology();
    }

    private Topology survey(Topology before) {
        Collection<String> problems = new ConcurrentLinkedQueue<>();
        List<BrokerData> registered = registered(problems);
        Map<String, BrokerData> apacheBrokers = Listing.merge(listingsByNameserver.values(), Listing::rocketMqBrokers);
        registered.forEach(ring -> apacheBrokers.remove(ring.brokerName()));
        Map<String, List<CompletableFuture<ReplicaReport>>> futures = new TreeMap<>();
        Set<String> retired = ConcurrentHashMap.newKeySet();
        addresses(registered, apacheBrokers.keySet(), before)
                .forEach((ring, addresses) -> futures.put(
                        ring,
                        addresses.stream()
                                .map(address -> status(address, () -> retired.add(ring)))
                                .toList()));
        List<RingStatus> rings = new ArrayList<>();
        futures.forEach((ring, replicas) -> rings.add(new RingStatus(
                ring, replicas.stream().map(CompletableFuture::join).toList())));
        rings.removeIf(ring -> retired.contains(ring.name()));
        ringsSeenMs.keySet().removeAll(retired);
        Map<String, List<String>> voters = new HashMap<>();
        rings.forEach(ring -> voters.put(ring.name(), ring.voters().orElse(before.votersOf(ring))));
        return new Topology(
                rings,
                voters,
                leaders(rings, registered),
                identities(rings, before),
                registered.isEmpty() ? String.join("; ", problems) : null,
                List.copyOf(apacheBrokers.values()));
    }

    /** Returns the rings of the first nameserver that lists any ring of this cluster. */
    private List<BrokerData> registered(Collection<String> problems) {
        CompletableFuture<List<BrokerData>> first = new CompletableFuture<>();
        CompletableFuture<?>[] all = localNode.nameservers().stream()
                .map(address -> listing(address, problems).thenAccept(listing -> {
                    if (!listing.rings().isEmpty()) {
                        first.complete(List.copyOf(listing.rings().values()));
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(all).whenComplete((done, failure) -> first.complete(List.of()));
        return first.join();
    }

    private CompletableFuture<Listing> listing(String nameserver, Collection<String> problems) {
        return kinds.query(nameserver, broker -> broker.cluster().equals(localNode.cluster()))
                .whenComplete((listing, failure) -> {
                    listingsByNameserver.put(nameserver, failure == null ? listing : Listing.EMPTY);
                    if (failure != null) {
                        problems.add(NodeReply.of(null, failure).remark());
                    } else if (listing.rings().isEmpty()) {
                        problems.add(nameserver + " knows none");
                    }
                });
    }

    /** Sends a request with a timeout that includes connecting. */
    private CompletableFuture<Command> sendWithStatusTimeout(String address, Command request) {
        CompletableFuture<Command> response =
                transport.invoke(address, request, STATUS_TIMEOUT_MS).copy();
        return response.orTimeout(STATUS_TIMEOUT_MS + transport.maxTransferMs(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new TimeoutException(
                                        "no answer from " + address + " within " + STATUS_TIMEOUT_MS + " ms")
                                : failure));
    }

    /**
     * Returns the addresses to query, by ring: this node, the registered replicas, and the replicas that responded last
     * time.
     */
    private Map<String, Set<String>> addresses(
            List<BrokerData> registered, Set<String> apacheBrokers, Topology before) {
        Map<String, Set<String>> addresses = new HashMap<>();
        Function<String, Set<String>> ringAddresses = ring -> addresses.computeIfAbsent(ring, any -> new HashSet<>());
        localNode.rings().forEach((ring, address) -> ringAddresses.apply(ring).add(address));
        registered.forEach(ring ->
                ringAddresses.apply(ring.brokerName()).addAll(ring.brokerAddrs().values()));
        for (RingStatus ring : before.rings()) {
            ring.replicas().stream()
                    .filter(replica -> replica.status() != null || registered.isEmpty())
                    .forEach(replica -> ringAddresses.apply(ring.name()).add(replica.address()));
        }
        long nowMs = uptimeMs();
        addresses.keySet().forEach(ring -> ringsSeenMs.put(ring, nowMs));
        ringsSeenMs.values().removeIf(seenMs -> nowMs - seenMs > RING_EXPIRY_MS);
        // An Apache RocketMQ broker is treated as a ring until its response identifies it.
        apacheBrokers.stream()
                .filter(name -> !localNode.rings().containsKey(name))
                .forEach(name -> {
                    addresses.remove(name);
                    ringsSeenMs.remove(name);
                });
        ringsSeenMs.keySet().forEach(ring -> addresses.putIfAbsent(ring, Set.of()));
        return addresses;
    }

    private CompletableFuture<ReplicaReport> status(String address, Runnable onRetired) {
        AdminKey key = localNode.key();
        if (key == null) {
            return CompletableFuture.completedFuture(new ReplicaReport(address, null, NO_KEY, true));
        }
        Command request = key.signFor(
                address, Command.request(RequestCode.GET_REPLICA_STATUS, Map.of()), nowMs(), random.nextLong());
        return send(address, request, STATUS_TIMEOUT_MS)
                .thenApply(reply -> {
                    if (RingStage.of(reply.fields()) == RingStage.RETIRED) {
                        onRetired.run();
                    }
                    return reply.succeeded()
                            ? new ReplicaReport(address, ReplicaStatusBody.decode(reply.body()), null)
                            : new ReplicaReport(
                                    address, null, reply.remark(), reply.code() == ResponseCode.NO_PERMISSION);
                })
                .exceptionally(malformed -> new ReplicaReport(address, null, malformed.getMessage()));
    }

    /**
     * Returns the leaders' addresses by ring. If the replicas refuse to report their status, the nameserver's entry is
     * used.
     */
    private static Map<String, String> leaders(List<RingStatus> rings, List<BrokerData> registered) {
        Map<String, String> leaders = new HashMap<>();
        Set<String> masters = registered.stream()
                .map(ring -> ring.brokerAddrs().getOrDefault(0L, ""))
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
