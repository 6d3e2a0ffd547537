package io.ringmq.admin.plan;

import io.ringmq.admin.cluster.PortListening;
import io.ringmq.admin.cluster.ReplicaReport;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.admin.ReplicaStatusBody.OtherHistory;
import io.ringmq.server.admin.ReplicaStatusBody.PeerView;
import io.ringmq.server.admin.ReplicaStatusBody.RaftView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Describes a ring's problems and their remedies, based on one status query. */
public final class Diagnosis {
    private final RingStatus ring;
    private final Function<String, PortListening> portProbe;
    private final List<String> problems = new ArrayList<>();

    private Diagnosis(RingStatus ring, Function<String, PortListening> portProbe) {
        this.ring = ring;
        this.portProbe = portProbe;
    }

    /**
     * Returns one sentence for each problem, the most severe first. The list is empty if and only if the ring is
     * healthy.
     *
     * @param portProbe probes the Raft address of a member that does not respond to the leader
     */
    public static List<String> of(RingStatus ring, Function<String, PortListening> portProbe) {
        if (ring.isHealthy()) {
            return List.of();
        }
        Diagnosis diagnosis = new Diagnosis(ring, portProbe);
        ring.authFailure().ifPresentOrElse(diagnosis::reportAuthFailure, diagnosis::diagnose);
        return diagnosis.problems;
    }

    private void reportAuthFailure(String reason) {
        report("its nodes are reachable, but refuse to report their status: " + reason);
    }

    private void diagnose() {
        Map<String, String> otherHistories = otherHistories(ring);
        otherHistories.values().forEach(this::report);
        if (ring.leader().isEmpty()) {
            ring.unreachableLeader()
                    .filter(this::isRunning)
                    .ifPresentOrElse(this::reportUnreachableLeader, this::reportNoLeader);
        } else {
            ring.writeRefusal().ifPresent(reason -> report("refuses every message, because " + reason));
            reportUnreachableVoters(otherHistories.keySet());
        }
        for (ReplicaReport replica : ring.replicas()) {
            ReplicaStatusBody status = replica.status();
            if (replica.rejectsAdminKey()) {
                report(String.valueOf(replica.problem()));
            } else if (status == null) {
                report(replica.problem() + "; see whether its process runs and what its log says");
            } else if (status.failure() != null) {
                report(status.nodeId() + " has failed: " + status.failure() + "; start it again");
            } else {
                status.release()
                        .conflicts()
                        .forEach(conflict -> report(status.nodeId() + " says that " + conflict + remedy(conflict)));
            }
        }
        if (problems.isEmpty()) {
            report("not all of its voters are registered with the nameserver; a node that has just started is, a moment"
                    + " later; else see its log");
        }
    }

    /**
     * Returns a sentence with the remedy for each node of another history, by Raft address. Both sides report each other, so the
     * side of the leader counts, or else that of the highest term.
     */
    private static Map<String, String> otherHistories(RingStatus ring) {
        Optional<RaftView> leader = ring.leader().map(ReplicaReport::status).map(ReplicaStatusBody::raft);
        List<RaftView> views = Stream.concat(
                        leader.stream(),
                        ring.statuses()
                                .map(ReplicaStatusBody::raft)
                                .sorted(Comparator.comparingLong(RaftView::term).reversed()))
                .toList();
        Map<String, String> sentences = new TreeMap<>();
        for (RaftView view : views) {
            RaftView first = views.get(0);
            if (view.otherHistories().stream().anyMatch(other -> other.address().equals(first.self()))) {
                sentences.putIfAbsent(
                        view.self(),
                        explain(ring, first, new OtherHistory(view.self(), "its log says how they differ")));
            } else if (!sentences.containsKey(view.self())) {
                view.otherHistories()
                        .forEach(other -> sentences.putIfAbsent(other.address(), explain(ring, view, other)));
            }
        }
        return sentences;
    }

    /** Describes a node whose history differs from that of a replica, with the remedy. */
    public static String explain(RingStatus ring, RaftView view, OtherHistory other) {
        String address = other.address();
        Set<String> side = new TreeSet<>(view.members());
        side.add(view.self());
        side.remove(address);
        view.otherHistories().forEach(each -> side.remove(each.address()));
        return address + " has another history than " + String.join(", ", side) + ", and is ignored: " + other.reason()
                + ". To give up its data, stop it, move the directory " + BrokerNames.groupOf(ring.name())
                + " out of its dataDir, start it empty and run "
                + (view.members().contains(address) ? rejoinCommands(ring, address) : addCommand(ring, address))
                + ". To keep its data, as after a restore on that node, see docs/how-to/repair.md#a-node-has-another-history";
    }

    /**
     * Returns the remedy for a conflict. The skipEntries setting is removed one node at a time, and replicas diverge
     * only if one of them applies such an entry in the meantime.
     */
    private static String remedy(String conflict) {
        return conflict.startsWith("skipEntries ")
                ? "; give every node the same line, then see with ringmq admin verify whether the replicas are equal"
                : ", so their replicas differ; remove the odd node from all its rings, empty its dataDir, correct its settings and add it again";
    }

    private boolean isRunning(String leader) {
        return anyReplicaRejectsKey() || portProbe.apply(leader) == PortListening.YES;
    }

    private boolean anyReplicaRejectsKey() {
        return ring.replicas().stream().anyMatch(ReplicaReport::rejectsAdminKey);
    }

    private void reportUnreachableLeader(String leader) {
        report(
                leader + " leads, as its followers say, "
                        + (anyReplicaRejectsKey()
                                ? "and has another admin key or none; give every node the same adminKeyFile"
                                : "and does not answer here; see whether its advertisedAddress is right and can be reached, or from outside its externalAddress"));
    }

    private void reportNoLeader() {
        List<String> voters = ring.voters().orElse(List.of());
        List<String> missing =
                voters.stream().filter(voter -> !ring.respondsAsVoter(voter)).toList();
        List<String> running = missing.stream()
                .filter(voter -> hasResponded(voter) || portProbe.apply(voter) == PortListening.YES)
                .toList();
        int majority = voters.size() / 2 + 1;
        if (voters.size() - missing.size() >= majority) {
            report(
                    "has no leader and takes no messages; an election takes a second or two. If it stays so, the logs of its"
                            + " nodes tell why");
        } else if (!running.isEmpty()) {
            reportEmptyVoters(missing, running, voters.size() - running.size() >= majority);
        } else {
            report("has no leader and takes no messages"
                    + (voters.isEmpty()
                            ? ": none of its nodes reports its membership; start them"
                            : ": " + majority + " of its " + voters.size() + " voters have to run. Start "
                                    + String.join(", ", missing)));
        }
    }

    /** Reports voters that run without taking part, as nodes do that have lost their disks. */
    private void reportEmptyVoters(List<String> missing, List<String> running, boolean othersSuffice) {
        List<String> down =
                missing.stream().filter(voter -> !running.contains(voter)).toList();
        String start = down.isEmpty() ? "" : "Start " + String.join(", ", down) + ". ";
        String recovery =
                " If they have lost their disks, no majority has the data, and no node rejoins by itself. Bring a disk"
                        + " back, or accept a possible loss with ringmq admin unsafe-recover on the stopped node that has the most"
                        + " data: docs/how-to/repair.md#unsafe-recovery";
        report("has no leader and takes no messages. " + start
                + "These voters run and take no part, and their logs tell why: " + String.join(", ", running) + "."
                + (othersSuffice ? "" : recovery));
    }

    private boolean hasResponded(String voter) {
        return ring.statuses().anyMatch(status -> status.raft().self().equals(voter));
    }

    private void reportUnreachableVoters(Set<String> explained) {
        List<PeerView> unreachable = ring.leaderView().peers().stream()
                .filter(PeerView::voter)
                .filter(DowntimeChecks::isUnreachable)
                .toList();
        int voters = ring.leaderView().members().size();
        if (voters - unreachable.size() < voters / 2 + 1) {
            report("takes no messages: of its " + voters + " voters only " + (voters - unreachable.size())
                    + " hear each other");
        }
        unreachable.stream()
                .filter(peer -> !explained.contains(peer.address()))
                .forEach(peer -> report(peer.address() + " " + explainUnreachable(peer.address())));
    }

    private String explainUnreachable(String address) {
        return switch (portProbe.apply(address)) {
            case YES ->
                "runs and takes no part, which is normal while it starts. If it has lost its disk: "
                        + rejoinCommands(ring, address)
                        + ", unless it does that itself (rejoinVolume). If not, its log tells why";
            case NO ->
                "is down; start it, or give its place to another node with: ringmq admin replace " + address
                        + " NEWHOST:PORT";
            case UNKNOWN ->
                "does not answer, neither its leader nor from here; see whether its machine and the network"
                        + " are up";
        };
    }

    /** Returns the commands that bring back a node that has lost its data of a ring. They leave its other rings alone. */
    public static String rejoinCommands(RingStatus ring, String address) {
        return "ringmq admin remove " + address + " --ring " + ring.name() + ", then " + addCommand(ring, address);
    }

    private static String addCommand(RingStatus ring, String address) {
        return "ringmq admin add " + address + " --ring " + ring.name();
    }

    private void report(String problem) {
        problems.add(ring.name() + ": " + problem);
    }
}
