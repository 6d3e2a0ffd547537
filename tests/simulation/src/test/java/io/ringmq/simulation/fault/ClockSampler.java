package io.ringmq.simulation.fault;

import io.ringmq.broker.ring.Ring;
import io.ringmq.raft.RaftPeer;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Node;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.ClockModel;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Records wall clocks and elections in the {@link ClockModel}. The guarantees about durations depend on both. */
public final class ClockSampler {
    private static final long EVERY_MS = 50;

    /** How long a restarted or cut-off replica must follow a leader before it may no longer use its wall clock as leader. */
    private static final long SETTLING_MS = 10_000;

    /** A replica's process, and the time since which it has known a leader. */
    private record Contact(Ring process, long sinceMs, boolean settled) {}

    private record Leader(Ring process, long term) {}

    private final SimulatedCluster cluster;
    private final ClockModel model;
    private final Map<Replica, Contact> contacts = new HashMap<>();
    private final Map<SimulatedRing, Leader> leaders = new HashMap<>();

    /** The last time at which a partition separated each replica from its leader. */
    private final Map<Replica, Long> cutOffMs = new HashMap<>();

    private ClockSampler(Simulation simulation) {
        cluster = simulation.cluster;
        model = simulation.model(ClockModel.class);
        keepSampling();
    }

    /** Returns the run's only sampler, which samples from the first call until the run ends. */
    public static ClockSampler start(Simulation simulation) {
        return simulation.shared(ClockSampler.class, ClockSampler::new);
    }

    private void keepSampling() {
        sample();
        cluster.scheduler.after(EVERY_MS, this::keepSampling);
    }

    void sample() {
        long nowMs = cluster.scheduler.millis();
        LongSummaryStatistics errors =
                cluster.nodes.stream().mapToLong(Node::clockErrorMs).summaryStatistics();
        model.sample(nowMs, errors.getMin(), errors.getMax());
        for (SimulatedRing ring : cluster.rings) {
            sampleLeader(ring, nowMs);
            for (Replica replica : ring.replicas) {
                contacts.compute(replica, (same, before) -> contact(replica, before, nowMs));
            }
        }
    }

    private void sampleLeader(SimulatedRing ring, long nowMs) {
        Replica elected = ring.leader();
        Ring process = elected == null ? null : elected.ring();
        if (process == null || !process.group().isLeader()) {
            leaders.remove(ring);
            model.leaderChanged(ring.name, nowMs);
            return;
        }
        if (elected != null && (!elected.node.disk.hasReserve() || !reachesMajority(ring, elected))) {
            // What is due waits for space and for a majority, as it would for a leader.
            model.leaderChanged(ring.name, nowMs);
        }
        for (Replica replica : ring.replicas) {
            if (elected != null && !cluster.network.reaches(elected.node.name, replica.node.name)) {
                cutOffMs.put(replica, nowMs);
            }
        }
        Leader leader = new Leader(process, process.group().term());
        if (!leader.equals(leaders.put(ring, leader))) {
            model.leaderChanged(ring.name, nowMs);
            Contact contact = contacts.get(elected);
            if (contact == null
                    || !contact.process.equals(process)
                    || !contact.settled
                    || (elected != null && hasReturnedWithFastClock(elected, nowMs))) {
                model.electedAfterRestart(ring.name, nowMs);
            }
        }
    }

    private boolean reachesMajority(SimulatedRing ring, Replica leader) {
        List<RaftPeer> voters = ring.raft.members().voters();
        long reached = ring.replicas.stream()
                .filter(replica -> voters.contains(replica.peer) && replica.ring() != null)
                .filter(replica ->
                        replica.equals(leader) || cluster.network.reaches(leader.node.name, replica.node.name))
                .count();
        return reached > voters.size() / 2;
    }

    private boolean hasReturnedWithFastClock(Replica replica, long nowMs) {
        Long lastMs = cutOffMs.get(replica);
        return lastMs != null && nowMs - lastMs < SETTLING_MS && replica.node.clockErrorMs() > 0;
    }

    private static @Nullable Contact contact(Replica replica, @Nullable Contact before, long nowMs) {
        Ring process = replica.ring();
        if (process == null) {
            return null;
        }
        if (before == null || !before.process.equals(process)) {
            return new Contact(process, nowMs, false);
        }
        long sinceMs = process.group().leader() == null ? nowMs : before.sinceMs;
        return new Contact(process, sinceMs, before.settled || nowMs - sinceMs >= SETTLING_MS);
    }
}
