package io.ringmq.console.cluster;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.admin.brokers.StepClock;
import io.ringmq.admin.brokers.StepContext;
import io.ringmq.admin.cluster.ReplicaReport;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.cluster.RingListing;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.cluster.Rings.Ring;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ForwardingPolicy;
import io.ringmq.remoting.transport.RequestSpec;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.text.Text;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cluster client of one API request, which acts with the permissions of the request's user. Rings are queried
 * concurrently. A ring that fails is marked as missing and is not queried again, so a hanging node costs only one
 * timeout. Not thread-safe.
 */
public final class RequestScopedClient {

    static final long TIMEOUT_MS = 3_000;

    /** Any replica can serve the queries, so a slightly outdated leader does no harm. */
    private static final long MAX_TOPOLOGY_AGE_MS = 1_000;

    private final ClusterView cluster;
    private final ClusterClient client;
    private final @Nullable String user;
    private final Set<Text> missing = new LinkedHashSet<>();
    private final Set<String> missingRings = new HashSet<>();
    private @Nullable Topology topology;

    public RequestScopedClient(ClusterView cluster, UnaryOperator<Command> asUser) {
        this(cluster, null, asUser);
    }

    public RequestScopedClient(ClusterView cluster, @Nullable String user, UnaryOperator<Command> asUser) {
        this.cluster = cluster;
        this.user = user;
        client = cluster.client()
                .signedBy((address, request) -> asUser.apply(request))
                .withTimeout(TIMEOUT_MS);
    }

    /** Returns the name of the user, or null for this node and in a cluster without users. */
    public @Nullable String user() {
        return user;
    }

    /**
     * Returns a client for the same rings that acts with this node's permissions. Its results must not be shown to the
     * user.
     */
    public RequestScopedClient asNode() {
        RequestScopedClient nodeClient = new RequestScopedClient(cluster, request -> request);
        nodeClient.topology = topology();
        return nodeClient;
    }

    /** Returns the topology, which stays the same for all queries of this request. */
    public Topology topology() {
        return topology == null ? loadTopology(MAX_TOPOLOGY_AGE_MS) : topology;
    }

    /**
     * Returns a topology of at most this age and marks its unreachable nodes as missing. Use this for responses that
     * show replicas.
     */
    public Topology topologyWithReplicas(long maxAgeMs) {
        Topology current = loadTopology(maxAgeMs);
        missing.addAll(current.unreachableNodes());
        current.rings().stream().filter(RingStatus::isMissing).forEach(ring -> missing.add(silence(ring.name(), "")));
        return current;
    }

    private Topology loadTopology(long maxAgeMs) {
        Topology current = cluster.topology(maxAgeMs);
        if (current.nameserverProblem() != null) {
            missing.add(Phrase.NAMESERVER_SILENT.with(arg("detail", current.nameserverProblem())));
        }
        topology = current;
        return current;
    }

    /** Returns the context for a step that acts with this user's permissions. Any thread may use it. */
    public StepContext steps(StepClock time) {
        return new StepContext(client, client, cluster.localNode().cluster(), time, line -> {});
    }

    public List<String> ringNames() {
        return topology().rings().stream().map(RingStatus::name).toList();
    }

    /** Sends the same request to the leader of every ring; see {@link #queryLeaders(Collection, Function, Function)}. */
    public <T> Map<String, T> queryLeaders(Command request, Class<T> responseType) {
        return queryLeaders(ringNames(), ring -> request, body -> RecordJson.decode(body, responseType));
    }

    /**
     * Queries the leaders of the given rings.
     *
     * @return the responses, sorted by ring name, without the rings that failed or found nothing
     * @throws ApiException if the user lacks the permission
     */
    public <T> Map<String, T> queryLeaders(
            Collection<String> rings, Function<String, Command> request, Function<ByteBuffer, T> decode) {
        Map<String, CompletableFuture<Reply>> futures = new TreeMap<>();
        rings.stream()
                .filter(ring -> !missingRings.contains(ring))
                .forEach(ring -> futures.put(ring, sendToLeader(ring, request.apply(ring))));
        Map<String, T> responses = new TreeMap<>();
        futures.forEach((ring, pending) -> {
            Reply reply = requireAllowed(pending.join());
            if (reply.succeeded()) {
                responses.put(ring, decode.apply(reply.body()));
            } else if (!reply.isNotFound()) {
                markMissing(ring, reply.remark());
            }
        });
        return responses;
    }

    /** Sends a request to one leader. The caller must check the reply. */
    public CompletableFuture<Reply> sendToLeader(String ring, Command request) {
        return sendToLeader(ring, request, 0);
    }

    /** Sends a request that the leader may hold for up to {@code holdMs}. The caller must check the reply. */
    public CompletableFuture<Reply> sendToLeader(String ring, Command request, long holdMs) {
        String address = topology().leaders().get(topology().ring(ring).name());
        return client.withTimeout(holdMs + timeoutMs(request)).send(ring, address, request);
    }

    /** A change of users may wait for a silent replica. */
    private static long timeoutMs(Command request) {
        RequestSpec spec = RequestSpec.of(request.code());
        return spec.forwarding() == ForwardingPolicy.LEADER ? Math.max(TIMEOUT_MS, spec.timeoutMs()) : TIMEOUT_MS;
    }

    /** Queries every live replica of the given rings, and returns the responses by client address. */
    public <T> Map<String, T> queryReplicas(List<RingStatus> rings, int code, Class<T> responseType) {
        return queryReplicas(rings, Command.request(code, Map.of()), responseType);
    }

    /** Sends the request to every live replica of the given rings, and returns the responses by client address. */
    public <T> Map<String, T> queryReplicas(List<RingStatus> rings, Command request, Class<T> responseType) {
        markDown(rings);
        Map<String, T> responses = new TreeMap<>();
        for (Reply reply : live(rings).replicas(request).all()) {
            if (requireAllowed(reply).succeeded()) {
                responses.put(reply.address(), RecordJson.decode(reply.body(), responseType));
            } else if (!reply.address().isEmpty()) {
                missing.add(Phrase.NODE_SILENT.with(
                        arg("node", topology().identityAt(reply.address()).id()), arg("detail", reply.remark())));
            }
        }
        return responses;
    }

    /** Like {@link #rings}, for a response that is incomplete without one of the rings. */
    public Rings allRings() {
        markLeaderless(ringNames());
        return rings();
    }

    private void markDown(List<RingStatus> rings) {
        rings.stream()
                .filter(ring -> ring.replicas().stream().noneMatch(RequestScopedClient::isAlive))
                .forEach(ring -> markMissing(ring.name(), Rings.ALL_DOWN));
    }

    /** Returns the live replicas, for the explanations that the console shares with the command line. Any thread may use the result. */
    public Rings rings() {
        return live(topology().rings());
    }

    private Rings live(List<RingStatus> rings) {
        return new Rings(
                client,
                rings.stream()
                        .map(ring -> new Ring(
                                ring.name(),
                                topology().leaders().get(ring.name()),
                                ring.replicas().stream()
                                        .filter(RequestScopedClient::isAlive)
                                        .map(ReplicaReport::address)
                                        .toList()))
                        .toList());
    }

    public static boolean isAlive(ReplicaReport replica) {
        return replica.status() != null || replica.rejectsAdminKey();
    }

    /** Returns the reply, or throws if it says that the user lacks the permission. */
    public static Reply requireAllowed(Reply reply) {
        if (reply.code() == ResponseCode.NO_PERMISSION) {
            throw ApiException.forbidden(reply.remark());
        }
        return reply;
    }

    /** Records that a ring is missing from the response. */
    public void markMissing(String ring, String reason) {
        if (missingRings.add(ring)) {
            missing.add(silence(ring, reason));
        }
    }

    private Text silence(String ring, String reason) {
        boolean isDown =
                topology().rings().stream().anyMatch(known -> known.name().equals(ring) && known.isMissing());
        return Phrase.RING_SILENT.with(
                arg("ring", ring),
                arg("detail", isDown ? Rings.ALL_DOWN + "; " + RingListing.adviceOnMissing(ring) : reason));
    }

    /** Throws unless each of these rings has a leader, so that a change does not begin if it cannot reach them all. */
    public void requireLeaders(Collection<String> rings) {
        markLeaderless(rings);
        requireComplete();
    }

    private void markLeaderless(Collection<String> rings) {
        rings.stream()
                .filter(ring -> !topology().leaders().containsKey(ring))
                .forEach(ring -> markMissing(ring, ClusterClient.NO_LEADER));
    }

    /** Records that something other than a ring is missing from the response. */
    public void markMissing(Text reason) {
        missing.add(reason);
    }

    /** Returns whether every queried ring has responded. */
    public boolean isComplete() {
        return missingRings.isEmpty();
    }

    /** Throws if a ring is missing. Use this before changes, and for responses that cannot list what is missing. */
    public void requireComplete() {
        if (!isComplete()) {
            throw ApiException.unavailable(missing.stream().map(Text::text).collect(Collectors.joining("; ")));
        }
    }

    /** Returns the responses, or throws if there are none. "Not found" is reported only if every ring has responded. */
    public <T> Map<String, T> requireFound(Map<String, T> responses, String kind, String name) {
        if (responses.isEmpty()) {
            requireComplete();
            throw topology().notFound(kind, name);
        }
        return responses;
    }

    public List<Text> missing() {
        return List.copyOf(missing);
    }
}
