package io.ringmq.simulation.check;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.Topic;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.raft.RaftPeer;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicSizeLimit;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedDisk;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.LossModel.Need;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.RefusalModel;
import io.ringmq.store.queue.QueueEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Tells the {@link RefusalModel} which topics the leader of a ring refuses, what they hold, and how much room the disks really have. */
final class Refusals {
    private static final long EVERY_MS = 300;

    private final SimulatedCluster cluster;
    private final SimulatedRing ring;
    private final RefusalModel model;
    private final Supplier<List<String>> expiredGroups;
    private long lastIndex;
    private long term;
    private List<String> refused = List.of();

    private Refusals(Simulation simulation, SimulatedRing ring, Supplier<List<String>> expiredGroups) {
        this.ring = ring;
        this.expiredGroups = expiredGroups;
        cluster = simulation.cluster;
        model = simulation.model(Models.class).add(new RefusalModel());
    }

    static void observe(Simulation simulation, SimulatedRing ring, Supplier<List<String>> expiredGroups) {
        Refusals refusals = new Refusals(simulation, ring, expiredGroups);
        simulation.cluster.scheduler.every("the sample of refusals", EVERY_MS, Runnable::run, refusals::sample);
    }

    private void sample() {
        Replica leader = ring.leader();
        Ring running = leader == null ? null : leader.ring();
        boolean keepsUp = ring.raft.committedIndex() >= lastIndex;
        lastIndex = ring.raft.lastIndex();
        if (leader == null || running == null || !running.group().isLeader()) {
            model.interrupted();
            return;
        }
        if (!keepsUp || running.group().term() != term) {
            model.interrupted();
        }
        term = running.group().term();
        List<RefusalModel.Topic> topics = new ArrayList<>();
        for (TopicConfig config : running.view().topics()) {
            boolean isRefused = running.retention().refusal(config.name()) != null;
            if (isRefused || config.attributes().containsKey(TopicSizeLimit.ATTRIBUTE)) {
                topics.add(describe(leader, (SharedState) running.view(), config, isRefused));
            }
        }
        List<String> now = topics.stream()
                .filter(RefusalModel.Topic::isRefused)
                .map(RefusalModel.Topic::name)
                .sorted()
                .toList();
        if (!now.equals(refused)) {
            refused = now;
            cluster.trace.event(leader + (now.isEmpty() ? " takes all sends again" : " refuses sends to " + now));
        }
        model.sample(topics, topics.isEmpty() ? Long.MAX_VALUE : roomBytes(leader), cluster.scheduler.millis());
    }

    /** A queue keeps everything from its first message that is not finished. So does a topic for any group that may have subscribed. */
    private RefusalModel.Topic describe(Replica leader, SharedState state, TopicConfig config, boolean isRefused) {
        String name = config.name();
        Topic topic = Objects.requireNonNull(state.find(name));
        Set<String> subscribed = state.retention().readers().stream()
                .filter(reader -> reader.topicId() == topic.id())
                .map(RetentionCommand.Reader::group)
                .collect(Collectors.toSet());
        TopicProgress progress = new TopicProgress(
                state,
                leader.state(),
                name,
                new TopicProgress.Groups(isRefused ? expiredGroups.get() : List.of(), Set.of(), subscribed, Set.of()));
        boolean keepsAll =
                state.archive().topic(name) != null || !state.retention().isActive();
        long bytes = 0;
        long heldBytes = 0;
        for (int id : state.usedQueues(name)) {
            long first = state.firstInLog(name, id);
            boolean isHeld = keepsAll;
            for (QueueEntry entry :
                    state.queues().readFromLog(name, id, first, (int) (state.maxOffset(name, id) - first))) {
                isHeld = isHeld
                        || !progress.needs(id, entry.queueOffset()).values().stream()
                                .allMatch(Need.FINISHED::equals);
                bytes += entry.sizeBytes();
                heldBytes += isHeld ? entry.sizeBytes() : 0;
            }
        }
        TopicSizeLimit limit = TopicSizeLimit.of(config.attributes());
        return new RefusalModel.Topic(
                name + " of " + ring.name,
                bytes,
                Math.max(heldBytes, failedBytes(state, name)),
                limit == null ? Long.MAX_VALUE : limit.bytes(),
                limit != null && limit.dropsOldest(),
                isRefused);
    }

    /** Returns the size of the largest topic with retries or dead letters of a group that consumes a topic. */
    private static long failedBytes(SharedState state, String topic) {
        Set<String> groups = Set.copyOf(state.groupsConsuming(topic));
        return state.topics().stream()
                .map(TopicConfig::name)
                .filter(name -> TopicNames.isRetry(name)
                        ? groups.contains(TopicNames.groupOfRetry(name))
                        : groups.stream().map(TopicNames::deadLetter).anyMatch(name::equals))
                .mapToLong(name -> Arrays.stream(state.usedQueues(name))
                        .mapToLong(id -> state.queues().bytesFrom(name, id, 0))
                        .sum())
                .reduce(0, Math::max);
    }

    /** A full disk counts if the rings have filled it, or if the leader reaches no majority of voters with room. */
    private long roomBytes(Replica leader) {
        long nowMs = cluster.scheduler.millis();
        List<RaftPeer> voters = ring.raft.members().voters();
        List<SimulatedDisk> reached = ring.replicas.stream()
                .filter(replica -> voters.contains(replica.peer) && replica.ring() != null)
                .filter(replica ->
                        replica.equals(leader) || cluster.network.reaches(leader.node.name, replica.node.name))
                .map(replica -> replica.node.disk)
                .toList();
        List<SimulatedDisk> full = reached.stream()
                .filter(disk -> disk.wasFullSince(nowMs - EVERY_MS))
                .toList();
        boolean hasMajority = 2 * (reached.size() - full.size()) > voters.size();
        return full.stream()
                .filter(disk -> !hasMajority || !disk.isMostlyForeign())
                .mapToLong(SimulatedDisk::roomBytes)
                .reduce(Long.MAX_VALUE, Math::min);
    }
}
