package io.ringmq.console.cluster;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.text.Text;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the cluster's rings and nodes.
 *
 * @param rings the rings, sorted by name
 * @param voters the voters' Raft addresses by ring; the last known ones if no replica reports them
 * @param leaders the leaders' client addresses, for the rings that have a leader
 * @param identities the nodes by Raft address and by client address, including currently unreachable ones
 * @param nameserverProblem the reason why no nameserver listed the rings, in which case the previously known rings are
 *     used; otherwise null
 * @param foreign the Apache RocketMQ brokers in this cluster, sorted by name
 */
public record Topology(
        List<RingStatus> rings,
        Map<String, List<String>> voters,
        Map<String, String> leaders,
        Map<String, Identity> identities,
        @Nullable String nameserverProblem,
        List<BrokerData> foreign) {
    /** The id and zone of a node. */
    public record Identity(String id, @Nullable String zone) {}

    /** Returns the node at a Raft or client address. A node that has never responded is named by the address. */
    public Identity identityAt(String address) {
        return identities.getOrDefault(address, new Identity(address, null));
    }

    public RingStatus ring(String name) {
        return rings.stream()
                .filter(ring -> ring.name().equals(name))
                .findFirst()
                .orElseThrow(() -> notFound("ring", name));
    }

    /**
     * Returns the error for an object that none of these rings has. If no nameserver responded there may be further
     * rings, so the error is then "unavailable".
     */
    public ApiException notFound(String kind, String name) {
        return nameserverProblem == null
                ? ApiException.notFound(kind, name)
                : ApiException.unavailable(Phrase.NAMESERVER_SILENT
                        .with(arg("detail", nameserverProblem))
                        .text());
    }

    public List<String> votersOf(RingStatus ring) {
        return voters.getOrDefault(ring.name(), List.of());
    }

    /** Returns the Raft addresses of a ring's voters and learners, sorted by node id. */
    public List<String> membersOf(RingStatus ring) {
        Set<String> members = new HashSet<>(votersOf(ring));
        if (ring.leader().isPresent()) {
            ring.leaderView().peers().forEach(peer -> members.add(peer.address()));
        }
        return members.stream()
                .sorted(Comparator.comparing(address -> identityAt(address).id()))
                .toList();
    }

    /** Returns the Raft addresses of the members of all rings, sorted by node id. */
    public List<String> members() {
        return rings.stream()
                .flatMap(ring -> membersOf(ring).stream())
                .distinct()
                .sorted(Comparator.comparing(address -> identityAt(address).id()))
                .toList();
    }

    /** Returns the status that a member of a ring reported, or empty if it did not respond. */
    public static Optional<ReplicaStatusBody> status(RingStatus ring, String raftAddress) {
        return ring.statuses()
                .filter(status -> status.raft().self().equals(raftAddress))
                .findFirst();
    }

    /** Returns a message for each node whose status is missing. */
    public List<Text> unreachableNodes() {
        Map<String, String> problems = new TreeMap<>();
        for (RingStatus ring : rings) {
            ring.replicas().stream()
                    .filter(replica -> replica.status() == null)
                    .forEach(replica -> problems.putIfAbsent(
                            identityAt(replica.address()).id(), String.valueOf(replica.problem())));
            membersOf(ring).stream()
                    .filter(member -> status(ring, member).isEmpty())
                    .forEach(member -> problems.putIfAbsent(identityAt(member).id(), "it is down or out of reach"));
        }
        return problems.entrySet().stream()
                .map(problem ->
                        Phrase.NODE_SILENT.with(arg("node", problem.getKey()), arg("detail", problem.getValue())))
                .toList();
    }
}
