package io.ringmq.simulation.workload;

import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** Groups with known troubles, and an operator who asks for their verdicts and applies the cures. */
public final class Verdicts implements Workload {
    private static final long ROUND_MS = 4_000;
    private static final long RECOVERY_MS = 10_000;

    /** These faults delete messages or change their age, so the troubles begin after them. */
    private static final List<String> CHANGE_THE_TRUTH = List.of(
            "default-retention",
            "group-expiry",
            "live-settings",
            "purge",
            "restore",
            "size-limit",
            "small-budgets",
            "upgrade",
            "wrong-clock");

    private final Simulation simulation;
    private final ClusterClient client;
    private final List<TroubledGroup> groups = new ArrayList<>();

    public Verdicts(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        client = new ClusterClient(
                List.of(SimulatedCluster.NAMESERVER), new RingTool(simulation.cluster, any -> true), 1_000);
        List<TroubledGroup.Trouble> troubles = new ArrayList<>(List.of(TroubledGroup.Trouble.values()));
        if (simulation.hasFault("upgrade")) {
            troubles.remove(TroubledGroup.Trouble.ABANDONED_LITE_TOPIC);
        }
        if (simulation.hasFault("one-address")) {
            // A member that leaves through another replica than it has joined by stays in its group for two minutes.
            troubles.removeIf(TroubledGroup.Trouble::hasDepartures);
        }
        Collections.shuffle(troubles, random);
        troubles.stream().limit(3).forEach(trouble -> groups.add(new TroubledGroup(simulation, trouble, random)));
        boolean beginsLate = CHANGE_THE_TRUTH.stream().anyMatch(simulation::hasFault);
        groups.forEach(group -> {
            if (!beginsLate) {
                group.advance(this::rings);
            }
            repeat(group, beginsLate);
        });
    }

    private void repeat(TroubledGroup group, boolean beginsLate) {
        simulation.cluster.scheduler.after(ROUND_MS, () -> {
            if (!beginsLate
                    || simulation.quietSinceMs().orElse(Long.MAX_VALUE)
                            < simulation.cluster.scheduler.millis() - RECOVERY_MS) {
                group.advance(this::rings);
            }
            repeat(group, beginsLate);
        });
    }

    private Rings rings() {
        return new Rings(
                client,
                simulation.cluster.rings.stream()
                        .map(ring -> {
                            Replica leader = ring.leader();
                            List<String> replicas =
                                    ring.replicas.stream().map(Replica::address).toList();
                            return new Rings.Ring(ring.name, leader == null ? null : leader.address(), replicas);
                        })
                        .toList());
    }

    @Override
    public void step(RandomGenerator random) {}
}
