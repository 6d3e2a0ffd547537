package io.ringmq.simulation.fault;

import io.ringmq.raft.SimulatedRaft;
import io.ringmq.remoting.header.BrokerHeaders.ChangeMembersHeader;
import io.ringmq.remoting.header.BrokerHeaders.RestartNodeHeader;
import io.ringmq.remoting.header.BrokerHeaders.SetMaintenanceHeader;
import io.ringmq.remoting.header.BrokerHeaders.TransferLeaderHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Node;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.Security;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An operator who removes and adds members, and puts nodes into maintenance. A request may fail, or take effect long
 * after its timeout, so the operator acts until the rings are as intended. In the end every node is a voter again.
 */
public final class Members {
    private static final long RETRY_MS = 400;
    private static final long TIMEOUT_MS = 3_000;

    private final SimulatedCluster cluster;
    private final ClientTransport client;
    private final RandomGenerator random;
    private @Nullable Replica removed;
    private @Nullable Node inMaintenance;

    private Members(Simulation simulation) {
        cluster = simulation.cluster;
        client = cluster.rawClient("operator");
        random = simulation.random("members");
        cluster.scheduler.after(RETRY_MS, this::keepAsIntended);
    }

    /** Returns the run's only operator of members, who acts from the first call until the run ends. */
    static Members start(Simulation simulation) {
        return simulation.shared(Members.class, Members::new);
    }

    /** A fault that removes a member, often the leader. At its end, the node is emptied and added again. */
    public static Runnable remove(Simulation simulation, RandomGenerator random) {
        Members operator = start(simulation);
        operator.removed = dispensable(Simulation.oneOf(simulation.cluster.rings, random), random);
        simulation.cluster.trace.event("the operator removes " + operator.removed);
        return () -> operator.removed = null;
    }

    /**
     * A fault that destroys the files of a replica whose ring can spare it. Either the replica rejoins by itself, or the
     * operator removes and adds it.
     */
    public static Runnable loseDisk(Simulation simulation, RandomGenerator random) {
        SimulatedRing ring = Simulation.oneOf(simulation.cluster.rings, random);
        if (ring.hasAllVoters()) {
            Replica replica = dispensable(ring, random);
            boolean rejoins = random.nextBoolean();
            simulation.cluster.trace.event(replica + " loses its disk" + (rejoins ? ", and rejoins by itself" : ""));
            ring.raft.setRejoins(replica.peer, rejoins);
            replica.empty();
            start(simulation);
        }
        return () -> {};
    }

    /** A fault that keeps a node in maintenance. */
    public static Runnable maintenance(Simulation simulation, RandomGenerator random) {
        Members operator = start(simulation);
        operator.inMaintenance = Simulation.oneOf(simulation.cluster.nodes, random);
        simulation.cluster.trace.event("maintenance of " + operator.inMaintenance);
        return () -> operator.inMaintenance = null;
    }

    /** A fault that asks any replica to transfer the leadership of its ring, or to restart its node. */
    public static Runnable request(Simulation simulation, RandomGenerator random) {
        Replica replica = choose(Simulation.oneOf(simulation.cluster.rings, random), random);
        boolean restarts = random.nextBoolean();
        simulation.cluster.trace.event(
                "the operator asks " + replica + " for a " + (restarts ? "restart" : "transfer"));
        start(simulation)
                .send(
                        replica,
                        restarts
                                ? Command.request(RequestCode.RESTART_NODE, new RestartNodeHeader(false))
                                : Command.request(RequestCode.TRANSFER_LEADER, new TransferLeaderHeader(null, false)));
        return () -> {};
    }

    /** Chooses a replica whose files are not the last intact ones. */
    private static Replica dispensable(SimulatedRing ring, RandomGenerator random) {
        Replica chosen = choose(ring, random);
        return chosen.equals(ring.intact) ? dispensable(ring, random) : chosen;
    }

    /** Returns whether the operator is about to remove a replica. */
    boolean removes(Replica replica) {
        return replica.equals(removed);
    }

    private static Replica choose(SimulatedRing ring, RandomGenerator random) {
        Replica leader = ring.leader();
        return leader != null && random.nextBoolean() ? leader : Simulation.oneOf(ring.replicas, random);
    }

    private void keepAsIntended() {
        cluster.scheduler.after(RETRY_MS, this::keepAsIntended);
        cluster.rings.forEach(ring -> ring.replicas.forEach(replica -> reconcile(ring, replica)));
        for (Node node : cluster.nodes) {
            boolean wanted = node.equals(inMaintenance);
            if (node.isInMaintenance() != wanted) {
                send(
                        node.replicas.get(0),
                        Command.request(RequestCode.SET_MAINTENANCE, new SetMaintenanceHeader(wanted)));
            }
        }
    }

    private void reconcile(SimulatedRing ring, Replica replica) {
        SimulatedRaft.Members members = ring.raft.members();
        if (replica.equals(removed)) {
            ring.raft.setRejoins(replica.peer, false);
        }
        if (ring.raft.rejoins(replica.peer)
                && (ring.raft.isEmptied(replica.peer) || ring.raft.isRejoining(replica.peer))) {
            replica.node.upgrade(ring.featureLevel());
        } else if (replica.equals(removed) || ring.raft.isEmptied(replica.peer)) {
            if (members.contains(replica.peer)) {
                change(ring, ChangeMembersHeader.REMOVE, replica);
            } else if (!replica.equals(removed)) {
                replica.node.upgrade(ring.featureLevel());
                change(ring, ChangeMembersHeader.ADD_LEARNER, replica);
            }
        } else if (!members.contains(replica.peer)) {
            cluster.trace.event("the operator empties " + replica);
            replica.empty();
        } else if (members.learners().contains(replica.peer)) {
            change(ring, ChangeMembersHeader.PROMOTE, replica);
        }
    }

    /** Asks any replica, so that followers forward some of the requests. */
    private void change(SimulatedRing ring, String action, Replica member) {
        send(
                ring.replicas.get(random.nextInt(ring.replicas.size())),
                Command.request(
                        RequestCode.CHANGE_MEMBERS, new ChangeMembersHeader(action, member.peer.toString(), false)));
    }

    /** Signs a request with the admin key and the time of its addressee, and sends it once. */
    void send(Replica to, Command request) {
        client.invoke(
                to.address(),
                Security.KEY.signFor(to.address(), request, to.node.clock.millis(), random.nextLong()),
                TIMEOUT_MS);
    }
}
