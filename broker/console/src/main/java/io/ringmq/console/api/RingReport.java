package io.ringmq.console.api;

import io.ringmq.admin.cluster.Replica;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.admin.plan.Downtime;
import io.ringmq.console.api.Finding.Health;
import io.ringmq.console.api.Finding.Severity;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.Phrase.Text;
import io.ringmq.console.cluster.Topology;
import io.ringmq.console.inspect.Json.Int64;
import io.ringmq.server.admin.ReplicaRelease;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.admin.ReplicaStatusBody.LogView;
import io.ringmq.server.admin.ReplicaStatusBody.NodeView;
import io.ringmq.server.admin.ReplicaStatusBody.PeerView;
import io.ringmq.server.admin.ReplicaStatusBody.RaftView;
import io.ringmq.server.admin.ReplicaTimings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one look at the cluster says of replication. A function of that look. */
final class RingReport {
    /** How old a look may be for pages that follow a failover. */
    static final long MAX_AGE_MS = 200;

    private final Topology topology;

    record Rings(List<NodeRow> nodes, List<Zone> zones, List<RingRow> rings, List<ForeignRow> foreignBrokers) {}

    /** @param addresses in the order of their broker ids */
    record ForeignRow(String name, List<String> addresses) {}

    record NodeRow(
            String id,
            String raftAddress,
            @Nullable String zone,
            boolean up,
            @Nullable Boolean maintenance,
            @Nullable Long startedAt,
            @Nullable Long freeDiskBytes,
            @Nullable String release,
            List<String> leads,
            Loss ifLost) {}

    record Zone(@Nullable String name, List<String> nodes, Loss ifLost) {}

    record Loss(@Nullable Boolean survives, List<Text> effects) {}

    record RingRow(
            String name,
            Health health,
            List<Finding> findings,
            @Nullable String leader,
            @Int64 @Nullable Long term,
            @Nullable Integer featureLevel,
            @Nullable String slowestVoter,
            @Nullable Long quorumP99Micros,
            List<ReplicaRow> replicas,
            List<ElectionRow> elections) {}

    record ReplicaRow(
            String node,
            @Nullable String address,
            boolean voter,
            @Nullable String role,
            @Int64 @Nullable Long term,
            @Nullable String seesLeader,
            @Int64 @Nullable Long committedIndex,
            @Int64 @Nullable Long appliedIndex,
            @Int64 @Nullable Long storedIndex,
            @Nullable Long logBytes,
            @Nullable Long lagEntries,
            @Nullable Long lagBytes,
            @Nullable Long lagMs,
            @Nullable Long lastContactMs,
            @Nullable Long fsyncP99Micros) {}

    record ElectionRow(
            @Int64 long term,
            long at,
            String leader,
            @Nullable String cause,
            @Nullable Long leaderlessMs) {}

    RingReport(Topology topology) {
        this.topology = topology;
    }

    Rings rings() {
        List<NodeRow> nodes = topology.members().stream().map(this::node).toList();
        Map<String, List<NodeRow>> byZone = new TreeMap<>(Comparator.nullsLast(Comparator.<String>naturalOrder()));
        nodes.forEach(node ->
                byZone.computeIfAbsent(node.zone(), any -> new ArrayList<>()).add(node));
        List<Zone> zones = new ArrayList<>();
        byZone.forEach((zone, members) -> zones.add(new Zone(
                zone,
                members.stream().map(NodeRow::id).toList(),
                loss(members.stream().map(NodeRow::raftAddress).toList()))));
        List<ForeignRow> foreign = topology.foreign().stream()
                .map(broker ->
                        new ForeignRow(broker.brokerName(), List.copyOf(new TreeMap<>(broker.brokerAddrs()).values())))
                .toList();
        return new Rings(nodes, zones, topology.rings().stream().map(this::ring).toList(), foreign);
    }

    private NodeRow node(String member) {
        Optional<ReplicaStatusBody> status = topology.rings().stream()
                .flatMap(ring -> Topology.status(ring, member).stream())
                .findFirst();
        Optional<NodeView> node = status.map(ReplicaStatusBody::node);
        return new NodeRow(
                id(member),
                member,
                topology.at(member).zone(),
                node.isPresent(),
                node.map(NodeView::maintenance).orElse(null),
                known(node.map(NodeView::startedMs)),
                known(node.map(NodeView::freeDiskBytes)),
                status.map(ReplicaStatusBody::release)
                        .map(ReplicaRelease::version)
                        .orElse(null),
                topology.rings().stream()
                        .filter(ring -> leads(ring, member))
                        .map(RingStatus::name)
                        .toList(),
                loss(List.of(member)));
    }

    private Loss loss(List<String> lost) {
        List<Text> effects = new ArrayList<>();
        Set<Phrase> fates = EnumSet.noneOf(Phrase.class);
        for (RingStatus ring : topology.rings()) {
            List<String> voters = topology.votersOf(ring);
            if (isOpaque(ring) || !Collections.disjoint(voters, lost)) {
                List<String> left =
                        working(ring).filter(voter -> !lost.contains(voter)).toList();
                Phrase fate = fate(ring, left);
                fates.add(fate);
                effects.add(fate.with(ring.name(), left.size(), voters.size()));
            }
        }
        return fates.contains(Phrase.LOSS_OUTAGE)
                ? new Loss(false, effects)
                : new Loss(fates.contains(Phrase.LOSS_UNKNOWN) ? null : true, effects);
    }

    private Phrase fate(RingStatus ring, List<String> left) {
        if (isOpaque(ring)) {
            return Phrase.LOSS_UNKNOWN;
        }
        if (left.size() <= topology.votersOf(ring).size() / 2) {
            return Phrase.LOSS_OUTAGE;
        }
        if (left.stream().anyMatch(voter -> leads(ring, voter))) {
            return Phrase.LOSS_HARMLESS;
        }
        boolean candidate = left.stream()
                .flatMap(voter -> Topology.status(ring, voter).stream())
                .anyMatch(status -> status.raft().withheld().isEmpty());
        return candidate ? Phrase.LOSS_ELECTION : Phrase.LOSS_UNKNOWN;
    }

    /** Whether the ring may well work, but this node cannot tell. */
    private boolean isOpaque(RingStatus ring) {
        boolean unlisted = topology.nameserverProblem() != null
                && ring.replicas().size() < topology.votersOf(ring).size();
        return ring.leader().isEmpty()
                && (unlisted
                        || topology.votersOf(ring).isEmpty()
                        || ring.replicas().stream().anyMatch(Replica::locksOut));
    }

    private Stream<String> working(RingStatus ring) {
        return topology.votersOf(ring).stream()
                .filter(voter -> Topology.status(ring, voter)
                                .filter(status -> status.failure() == null)
                                .isPresent()
                        && peer(ring, voter).filter(Downtime::isAway).isEmpty());
    }

    private RingRow ring(RingStatus ring) {
        Optional<ReplicaStatusBody> leader = ring.leader().map(Replica::status);
        List<Finding> findings = Stream.concat(
                        isOpaque(ring) ? Stream.empty() : findings(ring).stream(), ofReleases(ring))
                .toList();
        List<ReplicaRow> replicas = topology.membersOf(ring).stream()
                .map(member -> replica(ring, member))
                .toList();
        return new RingRow(
                ring.name(),
                isOpaque(ring) ? Health.UNKNOWN : Health.of(findings),
                findings,
                leader.map(ReplicaStatusBody::nodeId).orElse(null),
                known(ring.statuses().map(status -> status.raft().term()).max(Long::compare)),
                ring.level().orElse(null),
                leader.flatMap(status -> slowestVoter(ring)).orElse(null),
                known(leader.map(ReplicaStatusBody::timings)
                        .map(ReplicaTimings::quorum)
                        .map(ReplicaTimings.Latency::p99Micros)),
                replicas,
                elections(ring));
    }

    /** The one that lacks most. */
    private Optional<String> slowestVoter(RingStatus ring) {
        return ring.leadersView().peers().stream()
                .filter(peer -> peer.voter() && (peer.lagEntries() > 0 || Downtime.isAway(peer)))
                .max(Comparator.comparing(Downtime::isAway).thenComparingLong(PeerView::lagBytes))
                .map(peer -> id(peer.address()));
    }

    private List<Finding> findings(RingStatus ring) {
        List<Finding> findings = new ArrayList<>();
        outage(ring).ifPresent(text -> findings.add(new Finding(Severity.CRITICAL, text, "ring", ring.name())));
        for (String member : topology.membersOf(ring)) {
            trouble(ring, member)
                    .ifPresent(text -> findings.add(new Finding(Severity.WARNING, text, "node", id(member))));
        }
        ring.statuses()
                .filter(status -> status.node().maintenance())
                .forEach(status -> findings.add(new Finding(
                        Severity.INFO, Phrase.IN_MAINTENANCE.with(status.nodeId()), "node", status.nodeId())));
        return findings;
    }

    /** Settings that differ are told even if the ring is opaque: another admin key may be the reason. */
    private static Stream<Finding> ofReleases(RingStatus ring) {
        Stream<Finding> differences = ring.statuses()
                .flatMap(status -> Stream.ofNullable(status.release())
                        .flatMap(release -> release.differences().stream())
                        .map(difference -> new Finding(
                                Severity.WARNING,
                                Phrase.SETTINGS_DIFFER.with(status.nodeId(), difference),
                                "node",
                                status.nodeId())));
        Stream<Finding> level = ring.higherLevel().stream()
                .map(higher -> new Finding(
                        Severity.INFO, Phrase.LEVEL_CAN_RISE.with(ring.name(), higher), "ring", ring.name()));
        return Stream.concat(differences, level);
    }

    /** A voter that only this node cannot reach still counts, if the leader hears it. */
    private Optional<Text> outage(RingStatus ring) {
        int voters = topology.votersOf(ring).size();
        long up = ring.leader().isEmpty()
                ? working(ring).count()
                : 1
                        + ring.leadersView().peers().stream()
                                .filter(peer -> peer.voter() && !Downtime.isAway(peer))
                                .count();
        if (voters > 0 && up <= voters / 2) {
            return Optional.of(Phrase.NO_MAJORITY.with(ring.name(), up, voters));
        }
        return ring.leader().isEmpty()
                ? Optional.of(Phrase.NO_LEADER.with(ring.name()))
                : ring.refusal().map(why -> Phrase.REFUSES_WRITES.with(ring.name(), why));
    }

    /** What is wrong with a member; empty if it is up and has caught up. */
    Optional<Text> trouble(RingStatus ring, String member) {
        ReplicaStatusBody status = Topology.status(ring, member).orElse(null);
        if (status == null) {
            return Optional.of(Phrase.NODE_DOWN.with(id(member)));
        }
        if (status.failure() != null) {
            return Optional.of(Phrase.REPLICA_FAILED.with(ring.name(), id(member), status.failure()));
        }
        Optional<PeerView> peer = peer(ring, member);
        return peer.filter(Downtime::isAway)
                .map(away -> Phrase.REPLICA_CUT_OFF.with(ring.name(), id(member)))
                .or(() -> peer.filter(Downtime::isBehind)
                        .map(behind -> Phrase.REPLICA_BEHIND.with(id(member), behind.lagEntries(), ring.name())));
    }

    private ReplicaRow replica(RingStatus ring, String member) {
        Optional<ReplicaStatusBody> status = Topology.status(ring, member);
        Optional<RaftView> raft = status.map(ReplicaStatusBody::raft);
        Optional<LogView> log = status.map(ReplicaStatusBody::log);
        Optional<Long> ofLeader = leads(ring, member) ? Optional.of(0L) : Optional.empty();
        Optional<PeerView> matched = peer(ring, member).filter(peer -> peer.matchIndex() > 0);
        return new ReplicaRow(
                id(member),
                ring.replicas().stream()
                        .map(Replica::address)
                        .filter(address -> id(address).equals(id(member)))
                        .findFirst()
                        .orElse(null),
                topology.votersOf(ring).contains(member),
                raft.map(RaftView::role).orElse(null),
                known(raft.map(RaftView::term)),
                raft.map(RaftView::leader).map(this::id).orElse(null),
                known(log.map(LogView::committedIndex)),
                known(log.map(LogView::appliedIndex)),
                known(log.map(LogView::storedIndex)),
                known(log.map(view -> view.endOffset() - view.startOffset())),
                known(ofLeader.or(() -> matched.map(PeerView::lagEntries))),
                known(ofLeader.or(() -> matched.map(PeerView::lagBytes))),
                known(ofLeader.or(() -> matched.map(PeerView::lagMs))),
                known(ofLeader.or(() -> peer(ring, member).map(PeerView::lastContactMs))),
                known(status.map(ReplicaStatusBody::timings)
                        .map(ReplicaTimings::fsync)
                        .map(ReplicaTimings.Latency::p99Micros)));
    }

    /** Each replica tells what it has seen since its start. The winner knows best, then whoever has run longest. */
    private List<ElectionRow> elections(RingStatus ring) {
        Map<Long, ElectionRow> byTerm = new TreeMap<>(Comparator.reverseOrder());
        ring.statuses()
                .sorted(Comparator.comparingLong(status -> status.node().startedMs()))
                .forEach(status -> Stream.ofNullable(status.timings())
                        .flatMap(timings -> timings.elections().stream())
                        .forEach(seen -> {
                            ElectionRow row = new ElectionRow(
                                    seen.term(),
                                    seen.atMs(),
                                    id(seen.leader()),
                                    seen.cause().equals(ReplicaTimings.UNKNOWN_CAUSE) ? null : seen.cause(),
                                    known(Optional.of(seen.leaderlessMs())));
                            boolean won = seen.leader().equals(status.raft().self());
                            byTerm.merge(seen.term(), row, (first, later) -> won ? later : first);
                        }));
        return List.copyOf(byTerm.values());
    }

    private String id(String address) {
        return topology.at(address).id();
    }

    private static boolean leads(RingStatus ring, String member) {
        return ring.leader().isPresent() && ring.leadersView().self().equals(member);
    }

    private static Optional<PeerView> peer(RingStatus ring, String member) {
        return ring.leader().flatMap(leader -> ring.peer(member));
    }

    /** Replicas say -1 for what they do not know. */
    private static @Nullable Long known(Optional<Long> figure) {
        return figure.filter(value -> value >= 0).orElse(null);
    }
}
