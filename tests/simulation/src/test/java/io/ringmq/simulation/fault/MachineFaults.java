package io.ringmq.simulation.fault;

import io.ringmq.raft.RaftGroup;
import io.ringmq.remoting.header.BrokerHeaders.TransferLeaderHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.simulation.Fault;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Node;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The faults of machines and of the network. Each method is a {@link Fault}. */
public final class MachineFaults {
    private MachineFaults() {}

    /** Kills one node, and sometimes several or all. */
    public static Runnable crash(Simulation simulation, RandomGenerator random) {
        List<Node> nodes = simulation.cluster.nodes;
        Node first = Simulation.oneOf(nodes, random);
        boolean several = random.nextInt(3) == 0;
        List<Node> victims = nodes.stream()
                .filter(node -> node.equals(first) || (several && random.nextBoolean()))
                .toList();
        simulation.cluster.trace.event("crash of " + victims);
        List<Runnable> restarts = victims.stream().map(Node::crash).toList();
        return () -> restarts.forEach(Runnable::run);
    }

    /** Kills all nodes at once. */
    public static Runnable crashAll(Simulation simulation, RandomGenerator random) {
        simulation.cluster.trace.event("crash of all nodes");
        List<Runnable> restarts =
                simulation.cluster.nodes.stream().map(Node::crash).toList();
        return () -> restarts.forEach(Runnable::run);
    }

    public static Runnable crashNameserver(Simulation simulation, RandomGenerator random) {
        simulation.cluster.trace.event("crash of the nameserver");
        return simulation.cluster.crashNameserver();
    }

    /** Separates a machine, mostly a node, from all others or from some. */
    public static Runnable partition(Simulation simulation, RandomGenerator random) {
        SimulatedCluster cluster = simulation.cluster;
        String machine = machine(cluster, random);
        boolean complete = random.nextBoolean();
        Set<String> others = new TreeSet<>(cluster.machines());
        others.removeIf(other -> other.equals(machine) || (!complete && random.nextBoolean()));
        cluster.trace.event("partition of " + machine + " from " + others);
        return cluster.network.partition(machine, others);
    }

    /** Separates a leader whose timeout is raised from its peers. It goes on serving clients beside its successor. */
    public static Runnable staleLeader(Simulation simulation, RandomGenerator random) {
        SimulatedCluster cluster = simulation.cluster;
        SimulatedRing ring = Simulation.oneOf(cluster.rings, random);
        Replica leader = ring.leader();
        if (leader == null) {
            return () -> {};
        }
        int ticks = random.nextInt(20, 50);
        cluster.trace.event(leader + " loses its peers, and leads for up to " + ticks + " further heartbeats");
        Runnable lower = ring.raft.raiseTimeout(leader.peer, ticks);
        Runnable heal = separateFromPeers(cluster, leader.node);
        return () -> {
            lower.run();
            heal.run();
        };
    }

    private static Runnable separateFromPeers(SimulatedCluster cluster, Node separated) {
        return cluster.network.partition(
                separated.name, cluster.nodes.stream().map(node -> node.name).collect(Collectors.toSet()));
    }

    public static Runnable lostResponses(Simulation simulation, RandomGenerator random) {
        String machine = machine(simulation.cluster, random);
        int percent = random.nextInt(5, 60);
        simulation.cluster.trace.event(machine + " loses " + percent + " % of its responses");
        return simulation.cluster.network.loseResponses(machine, percent / 100.0);
    }

    /** Delays frames, in some cases beyond the timeouts of clients. */
    public static Runnable slowLink(Simulation simulation, RandomGenerator random) {
        String machine = machine(simulation.cluster, random);
        int maxDelayMs = Simulation.oneOf(List.of(50, 500, 4_000), random);
        simulation.cluster.trace.event("the links of " + machine + " take up to " + maxDelayMs + " ms");
        return simulation.cluster.network.slowDown(machine, maxDelayMs);
    }

    /** Moves a leadership, as an operator does with a request to any replica, or as a leader does by itself. */
    public static Runnable transfer(Simulation simulation, RandomGenerator random) {
        SimulatedRing ring = Simulation.oneOf(simulation.cluster.rings, random);
        Replica target = Simulation.oneOf(ring.replicas, random);
        RaftGroup leader = ring.raft.leader();
        simulation.cluster.trace.event("transfer to " + target);
        if (random.nextBoolean()) {
            TransferLeaderHeader header = new TransferLeaderHeader(target.peer.toString(), false);
            Members.start(simulation)
                    .send(
                            Simulation.oneOf(ring.replicas, random),
                            Command.request(RequestCode.TRANSFER_LEADER, header));
        } else if (leader != null) {
            leader.membership().transferLeadership(target.peer);
        }
        return () -> {};
    }

    /** Separates a node from the others, who drop the entries that it lacks before it returns. */
    public static Runnable copy(Simulation simulation, RandomGenerator random) {
        SimulatedCluster cluster = simulation.cluster;
        Node lagging = Simulation.oneOf(cluster.nodes, random);
        cluster.trace.event(lagging + " lags until it needs a copy");
        Runnable heal = separateFromPeers(cluster, lagging);
        return () -> {
            cluster.nodes.stream()
                    .filter(node -> !node.equals(lagging))
                    .forEach(node -> node.replicas.forEach(Replica::truncateLog));
            heal.run();
        };
    }

    /** Makes one or all followers of a ring apply slowly or not at all, although they keep in contact with the leader. */
    public static Runnable slowApply(Simulation simulation, RandomGenerator random) {
        SimulatedRing ring = Simulation.oneOf(simulation.cluster.rings, random);
        List<Replica> slow = random.nextBoolean() ? ring.replicas : List.of(Simulation.oneOf(ring.replicas, random));
        int entries = Simulation.oneOf(List.of(0, 1, 3), random);
        simulation.cluster.trace.event("as followers, " + slow + " apply " + entries + " entries in each heartbeat");
        List<Runnable> ends = slow.stream()
                .map(replica -> ring.raft.slowDown(replica.peer, entries))
                .toList();
        return () -> ends.forEach(Runnable::run);
    }

    /** Sets a node's wall clock wrong by up to a second, a minute or a day. With an archive it is often that of its leader, which decides expiry. */
    public static Runnable wrongClock(Simulation simulation, RandomGenerator random) {
        Node node = Simulation.oneOf(simulation.cluster.nodes, random);
        long boundMs = Simulation.oneOf(List.of(1_000L, 60_000L, 86_400_000L), random);
        Replica leader = simulation.cluster.rings.get(0).leader();
        if (simulation.cluster.settings.archive && leader != null && random.nextBoolean()) {
            node = leader.node;
            boundMs = 86_400_000L;
        }
        long errorMs = random.nextLong(-boundMs, boundMs);
        simulation.cluster.trace.event("the clock of " + node + " is wrong by " + errorMs + " ms");
        return node.shiftClock(errorMs);
    }

    private static String machine(SimulatedCluster cluster, RandomGenerator random) {
        return random.nextBoolean()
                ? Simulation.oneOf(cluster.nodes, random).name
                : Simulation.oneOf(cluster.machines(), random);
    }
}
