package io.ringmq.simulation.check;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.SharedState;
import io.ringmq.simulation.cluster.PackedMessages;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.LossModel.Need;
import io.ringmq.store.queue.QueueEntry;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the messages that the replicas of a ring delete by themselves, below feature level 6. A replica decides by its own state, and
 * deletes some seconds later, so each need counts at its lowest in that time.
 */
final class LocalDeletions {
    private static final long SAMPLE_MS = 200;
    private static final long WINDOW_MS = 12_000;

    private final SimulatedCluster cluster;
    private final SimulatedRing ring;
    private final DeletedMessages deleted;
    private final Map<Replica, Deque<Sample>> samples = new HashMap<>();

    private record Sample(Ring process, long atMs, long logStart, Map<Integer, TopicProgress> topics) {}

    LocalDeletions(SimulatedCluster cluster, SimulatedRing ring, DeletedMessages deleted) {
        this.cluster = cluster;
        this.ring = ring;
        this.deleted = deleted;
    }

    /** Runs a task of a replica, which may delete segments. */
    void run(Replica replica, Runnable task) {
        Ring running = replica.ring();
        if (running == null
                || running.view().featureLevel() >= FeatureLevel.LEVEL_6
                || running.group().log().endOffset() < replica.logStart() + Replica.LOG.segmentBytes()) {
            task.run();
            return;
        }
        long nowMs = cluster.scheduler.millis();
        Deque<Sample> recent = samples.computeIfAbsent(replica, any -> new ArrayDeque<>());
        recent.removeIf(sample -> !sample.process.equals(running) || sample.atMs < nowMs - WINDOW_MS);
        if (recent.isEmpty() || recent.getLast().atMs <= nowMs - SAMPLE_MS) {
            recent.add(sample(replica, running));
        }
        Sample before = recent.getLast();
        task.run();
        if (replica.logStart() > before.logStart) {
            cluster.trace.event(replica + " deletes its log before " + replica.logStart() + " by itself");
            recent.add(sample(replica, running));
            recent.getLast().topics.values().forEach(topic -> judge(replica, before, topic, recent));
        }
    }

    private Sample sample(Replica replica, Ring running) {
        SharedState state = (SharedState) running.view();
        TopicProgress.Groups known = new TopicProgress.Groups(
                state.expired().isUnused() ? List.of() : deleted.expiredGroups(), Set.of(), Set.of(), Set.of());
        Map<Integer, TopicProgress> topics = new TreeMap<>();
        state.topics().stream()
                .filter(config -> state.usedQueues(config.name()).length > 0)
                .map(config -> new TopicProgress(state, replica.state(), config.name(), known))
                .forEach(topic -> topics.put(topic.id, topic));
        return new Sample(running, cluster.scheduler.millis(), replica.logStart(), topics);
    }

    private void judge(Replica replica, Sample before, TopicProgress topic, Collection<Sample> recent) {
        TopicProgress earlier = before.topics.get(topic.id);
        topic.firsts.forEach((queueId, first) -> {
            long from = Math.max(
                    topic.starts.getOrDefault(queueId, 0L),
                    earlier == null ? 0 : earlier.firsts.getOrDefault(queueId, 0L));
            for (QueueEntry message : deleted.current().entries(topic.id, queueId, from, first)) {
                deleted.deletedBy(
                        replica, topic, queueId, message, lowestNeeds(topic, queueId, message.queueOffset(), recent));
            }
            if (first > from) {
                ring.packed.deletedBeforeUpgrade.merge(new PackedMessages.Queue(topic.id, queueId), first, Math::max);
            }
        });
    }

    /** Leaves out the groups that need a message now and have not all the time, because they may miss it. */
    private static Map<String, Need> lowestNeeds(
            TopicProgress topic, int queueId, long offset, Collection<Sample> recent) {
        Map<String, Need> needs = topic.needs(queueId, offset);
        for (Sample sample : recent) {
            TopicProgress earlier = sample.topics.get(topic.id);
            if (earlier != null && earlier.starts.containsKey(queueId)) {
                Map<String, Need> then = earlier.needs(queueId, offset);
                needs.entrySet()
                        .removeIf(need -> need.getValue() != Need.FINISHED
                                && then.getOrDefault(need.getKey(), Need.FINISHED) == Need.FINISHED);
            }
        }
        return needs;
    }
}
