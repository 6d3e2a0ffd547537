package io.ringmq.simulation.fault;

import io.ringmq.simulation.Fault;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.ClusterSettings;
import io.ringmq.simulation.cluster.Node;
import io.ringmq.simulation.cluster.Replica;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** The faults of disks. */
public final class StorageFaults {
    /** Another program fills the disks of one node, of a majority or of all, to just above one of the watermarks. */
    public static final Fault FILLING_DISK = new Fault() {
        @Override
        public void configure(ClusterSettings settings, RandomGenerator random) {
            settings.diskBytes = Cleaning.smallDiskBytes(random);
        }

        @Override
        public Runnable inject(Simulation simulation, RandomGenerator random) {
            int percent = Simulation.oneOf(List.of(76, 86, 86, 91, 99), random);
            boolean greedy = random.nextBoolean();
            List<Node> nodes = someNodes(simulation, random);
            simulation.cluster.trace.event("another program " + (greedy ? "keeps" : "fills") + " the disks of " + nodes
                    + " at " + percent + " %");
            List<Runnable> ends =
                    nodes.stream().map(node -> node.disk.fill(percent, greedy)).toList();
            simulation.cluster.rings.forEach(Cleaning::endSegment);
            return () -> ends.forEach(Runnable::run);
        }
    };

    private StorageFaults() {}

    /** A fault that leaves less than {@code minFreeDiskBytes}: either enough to deliver what is due, or nothing. */
    public static Runnable fullDisk(Simulation simulation, RandomGenerator random) {
        List<Node> nodes = someNodes(simulation, random);
        long freeBytes = random.nextBoolean() ? nodes.get(0).disk.minFreeBytes() * 3 / 4 : 0;
        simulation.cluster.trace.event("another program leaves " + freeBytes + " bytes on the disks of " + nodes);
        List<Runnable> ends =
                nodes.stream().map(node -> node.disk.leave(freeBytes)).toList();
        return () -> ends.forEach(Runnable::run);
    }

    /** Returns one node, often that of a leader, or else two or all. */
    private static List<Node> someNodes(Simulation simulation, RandomGenerator random) {
        List<Node> nodes = simulation.cluster.nodes;
        Replica leader = Simulation.oneOf(simulation.cluster.rings, random).leader();
        int first = leader != null && random.nextBoolean() ? nodes.indexOf(leader.node) : random.nextInt(nodes.size());
        return IntStream.range(first, first + Simulation.oneOf(List.of(1, 1, 2, 3), random))
                .mapToObj(number -> nodes.get(number % nodes.size()))
                .toList();
    }
}
