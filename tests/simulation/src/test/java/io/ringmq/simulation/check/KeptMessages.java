package io.ringmq.simulation.check;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.simulation.Check;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.PackedMessages;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedRing;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every queue begins where the ring has decided, on all replicas, and each has every message from there on as it was committed. Only
 * what a replica deleted below feature level 6 may differ. Damage must be repaired after the faults.
 */
public final class KeptMessages implements Check {
    private int calls;

    /** Reads the packs of one replica of each ring in turn. */
    @Override
    public @Nullable String violation(Simulation simulation) {
        List<String> found = new ArrayList<>();
        for (SimulatedRing ring : simulation.cluster.rings) {
            ring.replicas.forEach(replica -> findWrongStarts(ring, replica, found));
            if (!ring.packed.mayBeDamaged) {
                findUnreadable(ring, ring.replicas.get(calls % ring.replicas.size()), found);
            }
        }
        calls++;
        return DeliveryChecks.first(found);
    }

    @Override
    public @Nullable String pending(Simulation simulation) {
        List<String> found = new ArrayList<>();
        for (SimulatedRing ring : simulation.cluster.rings) {
            for (Replica replica : ring.replicas) {
                findUnreadable(ring, replica, found);
                Stream.ofNullable(replica.ring())
                        .flatMap(
                                running -> Stream.ofNullable(running.retention().problem()))
                        .forEach(problem -> found.add(replica + " reports that " + problem));
            }
        }
        return DeliveryChecks.first(found);
    }

    private static void findWrongStarts(SimulatedRing ring, Replica replica, List<String> found) {
        Ring running = replica.ring();
        if (running == null) {
            return;
        }
        SharedState state = (SharedState) running.view();
        for (TopicConfig topic : state.topics()) {
            String name = topic.name();
            for (int id : state.usedQueues(name)) {
                long start = state.queues().start(name, id);
                long first = topic.compacted() ? state.firstInLog(name, id) : state.minOffset(name, id);
                PackedMessages.Queue queue = new PackedMessages.Queue(
                        Objects.requireNonNull(state.find(name)).id(), id);
                if (first < start
                        || first > Math.max(start, ring.packed.deletedBeforeUpgrade.getOrDefault(queue, 0L))) {
                    found.add(name + "/" + id + " begins at offset " + first + " on " + replica
                            + ", and by the ring at " + start);
                }
            }
        }
    }

    private static void findUnreadable(SimulatedRing ring, Replica replica, List<String> found) {
        PackedMessages.Unreadable message = replica.ring() == null ? null : ring.packed.unreadable(replica);
        if (message != null) {
            found.add(replica + " lacks a message: " + message);
        }
    }
}
