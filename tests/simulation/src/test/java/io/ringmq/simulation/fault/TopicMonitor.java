package io.ringmq.simulation.fault;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.Topic;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.Deletions;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.MessageModel;
import io.ringmq.simulation.model.OrderModel;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.Restores;
import io.ringmq.simulation.model.RetentionModel;
import java.util.HashMap;
import java.util.Map;

/** Follows the id of a topic in a ring, and records each deletion from when the first replica applies it. */
public final class TopicMonitor {
    private static final long EVERY_MS = 200;
    private static final int ABSENT = -1;

    /** The monitors of a run. */
    public static final class All {
        private final Map<String, TopicMonitor> monitors = new HashMap<>();
    }

    private final Simulation simulation;
    private final String topic;
    private final SimulatedRing ring;
    private long appliedIndex;
    private long observedMs;
    private int id = ABSENT;
    private int generation;
    private boolean everDeleted;

    private TopicMonitor(Simulation simulation, String topic, SimulatedRing ring) {
        this.simulation = simulation;
        this.topic = topic;
        this.ring = ring;
        simulation.model(Restores.class).onRestore(restore -> {
            if (restore.ring().equals(ring.name)) {
                appliedIndex = 0;
            }
        });
        ring.beforeCrash.add(this::observe);
        keepObserving();
    }

    /** Returns the run's only monitor of a topic in a ring. The topic need not exist yet. */
    public static TopicMonitor of(Simulation simulation, String topic, SimulatedRing ring) {
        return simulation
                .model(All.class)
                .monitors
                .computeIfAbsent(topic + "/" + ring.name, absent -> new TopicMonitor(simulation, topic, ring));
    }

    private void keepObserving() {
        observe();
        simulation.cluster.scheduler.after(EVERY_MS, this::keepObserving);
    }

    private void observe() {
        long nowMs = simulation.cluster.scheduler.millis();
        for (Replica replica : ring.replicas) {
            Ring running = replica.ring();
            if (running != null && running.view().appliedIndex() > appliedIndex) {
                appliedIndex = running.view().appliedIndex();
                changeTo(idAt(running), nowMs);
            }
        }
        observedMs = nowMs;
    }

    private void changeTo(int current, long nowMs) {
        if (current == id) {
            return;
        }
        if (id != ABSENT) {
            everDeleted = true;
            Deletions.Deletion deletion = new Deletions.Deletion(topic, ring.name, observedMs, nowMs);
            QueueModel queues = simulation.model(QueueModel.class);
            simulation
                    .model(GroupModel.class)
                    .keepDeadLetters(deletion, queues, simulation.model(RetentionModel.class));
            queues.deleted(deletion);
            simulation.model(GroupModel.class).deleted(deletion);
            simulation.model(OrderModel.class).deleted(topic);
            simulation.model(MessageModel.class).deleted(topic);
            simulation.model(Deletions.class).add(deletion);
        }
        if (everDeleted) {
            generation++;
            simulation.cluster.trace.event(
                    topic + (current == ABSENT ? " is deleted in " : " is recreated in ") + ring.name);
        }
        id = current;
    }

    private int idAt(Ring running) {
        Topic found = ((SharedState) running.view()).find(topic);
        return found == null ? ABSENT : found.id();
    }

    /** Returns the number of deletions and recreations. */
    public int generation() {
        observe();
        return generation;
    }

    /** Returns the id of the topic, or -1 if the ring does not have it. */
    public int id() {
        observe();
        return id;
    }

    /** Returns whether a replica runs and has the topic, and not an earlier one of that name. */
    public boolean isCurrentAt(Replica replica) {
        Ring running = replica.ring();
        return id() != ABSENT && running != null && idAt(running) == id;
    }
}
