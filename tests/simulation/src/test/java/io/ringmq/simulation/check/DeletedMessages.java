package io.ringmq.simulation.check;

import io.ringmq.broker.group.GroupFeature;
import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.ArchiveCommand;
import io.ringmq.broker.state.ArchiveCommand.AddPack;
import io.ringmq.broker.state.ArchiveCommand.Expire;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.ResultSink;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.RetentionCommand.Trim;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.Topic;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.check.DeletionRules.Circumstances;
import io.ringmq.simulation.cluster.CommittedLog;
import io.ringmq.simulation.cluster.Node;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.fault.ClockSampler;
import io.ringmq.simulation.fault.ManagedTopic;
import io.ringmq.simulation.model.ClockModel;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.LiteCursors;
import io.ringmq.simulation.model.LossModel;
import io.ringmq.simulation.model.LossModel.Cause;
import io.ringmq.simulation.model.LossModel.Need;
import io.ringmq.simulation.model.LossModel.Recorded;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.Restores;
import io.ringmq.simulation.model.RetentionModel;
import io.ringmq.simulation.workload.LiteTraffic;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the messages that a ring deletes, has the {@link LossModel} judge them, and tells the {@link RetentionModel} of them. */
public final class DeletedMessages implements CommittedLog.Listener {
    private static final Set<Byte> DELETING = Set.of(
            RecordType.TRIM_QUEUES,
            RecordType.EXPIRE_MESSAGES,
            RecordType.ADD_PACK,
            RecordType.LITE_SWEEP,
            RecordType.LITE_KEEP);
    private static final long SAMPLE_MS = 200;

    /** The time in which a leader learns that a disk has room again. */
    private static final long REPORT_MS = 2_500;

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final SimulatedRing ring;
    private final LossModel model;
    private final DeletionRules rules;
    private final Map<Long, Circumstances> proposals = new HashMap<>();
    /** The rows of lite topics as the leader saw them when it proposed a deletion in their parent, by the index of that entry. */
    private final Map<Long, LiteCursors> seenCursors = new HashMap<>();

    private final Deque<CommittedLog.Entry> unjudged = new ArrayDeque<>();
    private Map<List<Object>, Long> connectedSinceMs = Map.of();
    private Replay replay;

    /** The lowest {@code maxLogBytes} that has applied, which is the highest in the files of the voters. */
    private long maxLogBytes = Long.MAX_VALUE;

    private DeletedMessages(Simulation simulation, SimulatedRing ring) {
        this.simulation = simulation;
        this.ring = ring;
        cluster = simulation.cluster;
        model = simulation.model(Models.class).add(new LossModel());
        rules = new DeletionRules(simulation, ring);
        replay = new Replay(ring.log);
    }

    /** Observes the deletions and the refusals of all rings until the run ends. */
    public static void observe(Simulation simulation) {
        if (simulation.hasFault("wrong-clock")) {
            ClockSampler.start(simulation);
        }
        for (SimulatedRing ring : simulation.cluster.rings) {
            DeletedMessages deleted = new DeletedMessages(simulation, ring);
            ring.log.listen(deleted);
            ring.aroundDuties = new LocalDeletions(simulation.cluster, ring, deleted)::run;
            simulation.model(Restores.class).onRestore(deleted::restored);
            simulation.cluster.scheduler.every("the sample of groups", SAMPLE_MS, Runnable::run, deleted::sampleGroups);
            Refusals.observe(simulation, ring, deleted::expiredGroups);
        }
    }

    private void restored(Restores.Restore restore) {
        if (restore.ring().equals(ring.name)) {
            unjudged.clear();
            replay = new Replay(ring.log);
        }
    }

    /** Returns the state after all committed entries. */
    Replay current() {
        judgeAll();
        replay.advanceTo(Long.MAX_VALUE, ResultSink.NONE);
        return replay;
    }

    List<String> expiredGroups() {
        return current().state.expired().recentNames();
    }

    private void sampleGroups() {
        Map<List<Object>, Long> sinceMs = new HashMap<>();
        for (Ring leader : ManagedTopic.leaders(List.of(ring))) {
            for (GroupModel.Group group : simulation.model(GroupModel.class).groups()) {
                List<Object> key = List.of(leader, group);
                if (leader.feature(GroupFeature.class).knowsSubscriptionsOf(group.name)) {
                    sinceMs.put(key, connectedSinceMs.getOrDefault(key, cluster.scheduler.millis()));
                }
            }
        }
        connectedSinceMs = sinceMs;
    }

    @Override
    public void proposed(long index, ByteBuffer body) {
        if (Collections.disjoint(Replay.types(body), DELETING)) {
            proposals.remove(index);
            return;
        }
        long nowMs = cluster.scheduler.millis();
        Topic parent =
                topics(body).contains(LiteTraffic.TOPIC) ? current().state.find(LiteTraffic.TOPIC) : null;
        if (parent != null) {
            seenCursors.put(index, new LiteCursors(BudgetsAndKeys.stored(replay.store), parent.id()));
        }
        sampleGroups();
        Map<String, String> connected = new TreeMap<>();
        connectedSinceMs.forEach((key, sinceMs) -> {
            if (sinceMs < nowMs - Replay.NEW_GROUP_MS && key.get(1) instanceof GroupModel.Group group) {
                connected.put(group.name, group.topic);
            }
        });
        List<Node> voters = ring.replicas.stream()
                .filter(replica -> ring.raft.members().voters().contains(replica.peer))
                .map(replica -> replica.node)
                .toList();
        long high = voters.stream()
                .filter(node -> node.disk.wasHighSince(nowMs - REPORT_MS))
                .count();
        maxLogBytes = Math.min(
                maxLogBytes, voters.stream().mapToLong(node -> node.maxLogBytes).reduce(0, Math::max));
        proposals.put(
                index,
                new Circumstances(
                        nowMs,
                        ring.raft.committedIndex(),
                        ring.featureLevel(),
                        2 * high > voters.size(),
                        maxLogBytes,
                        connected,
                        simulation.model(ClockModel.class).maxJumpMs(ring.name)));
    }

    @Override
    public void committed(CommittedLog.Entry entry) {
        if (proposals.containsKey(entry.index())) {
            unjudged.add(entry);
            cluster.scheduler.execute(this::judgeAll);
        }
    }

    private void judgeAll() {
        while (!unjudged.isEmpty()) {
            CommittedLog.Entry entry = unjudged.remove();
            judge(entry, Objects.requireNonNull(proposals.remove(entry.index())));
        }
    }

    private void judge(CommittedLog.Entry entry, Circumstances then) {
        replay.advanceTo(entry.index() - 1, ResultSink.NONE);
        List<TopicProgress> topics = topics(entry.body()).stream()
                .filter(name -> replay.state.find(name) != null)
                .map(name -> progress(name, then))
                .toList();
        LiteCursors seen = seenCursors.remove(entry.index());
        if (seen != null && hasSubscription(then.committedIndex(), entry.index())) {
            topics.forEach(topic -> topic.lowerTo(seen));
        }
        Map<String, List<Recorded>> recorded = apply(entry.index());
        Set<Byte> types = Replay.types(entry.body());
        types.remove(RecordType.RING_TIME);
        for (TopicProgress before : topics) {
            Topic after = replay.state.find(before.name);
            if (after == null || after.id() != before.id) {
                continue;
            }
            List<LossModel.Message> messages = deleted(before, then, types.contains(RecordType.LITE_SWEEP));
            List<Recorded> losses = new ArrayList<>(recorded.getOrDefault(before.name, List.of()));
            if (types.equals(Set.of(RecordType.LITE_SWEEP))) {
                judgeExpiration(before, losses);
            } else if (types.contains(RecordType.TRIM_QUEUES)
                    || (then.level() >= FeatureLevel.LEVEL_6 && !types.contains(RecordType.ADD_PACK))) {
                losses.removeIf(loss -> loss.cause() == Cause.LITE_EXPIRATION);
                // An earlier record without losses may have overtaken this one.
                model.deleted(messages, messages.isEmpty() ? List.of() : losses);
            } else {
                model.deleted(messages);
            }
            if (!losses.isEmpty()) {
                cluster.trace.event(
                        ring.name + " deletes " + messages.size() + " messages of " + before.name + ": " + losses);
            }
        }
    }

    /** A subscription to a lite topic that is in flight together with a deletion counts as coming after it. */
    private boolean hasSubscription(long afterIndex, long lastIndex) {
        return Stream.iterate(
                        ring.log.after(afterIndex),
                        entry -> entry != null && entry.index() <= lastIndex,
                        entry -> ring.log.after(entry.index()))
                .anyMatch(entry -> Replay.types(entry.body()).contains(RecordType.LITE_SUBSCRIBE));
    }

    /** Returns the topics from which the records of an entry may delete. */
    private Set<String> topics(ByteBuffer body) {
        Set<String> names = new TreeSet<>();
        for (RecordReader records = new RecordReader(body.duplicate()); records.next(); ) {
            ByteBuffer payload = records.payload().slice();
            switch (records.type()) {
                case RecordType.TRIM_QUEUES ->
                    names.add(((Trim) RetentionCommand.decode(records.type(), payload)).topic());
                case RecordType.EXPIRE_MESSAGES ->
                    names.add(((Expire) ArchiveCommand.decode(records.type(), payload)).topic());
                case RecordType.ADD_PACK ->
                    names.add(((AddPack) ArchiveCommand.decode(records.type(), payload)).topic());
                case RecordType.LITE_SWEEP, RecordType.LITE_KEEP -> names.add(LiteTraffic.TOPIC);
                default -> {}
            }
        }

        return names;
    }

    private TopicProgress progress(String topic, Circumstances then) {
        int id = Objects.requireNonNull(replay.state.find(topic)).id();
        Set<String> subscribed = replay.readers(id, false, then.atMs());
        then.connected()
                .forEach((group, itsTopic) -> subscribed.addAll(itsTopic.equals(topic) ? Set.of(group) : Set.of()));
        return new TopicProgress(
                replay.state,
                replay.store,
                topic,
                new TopicProgress.Groups(
                        replay.state.expired().recentNames(),
                        then.connected().keySet(),
                        subscribed,
                        replay.readers(id, true, then.atMs())));
    }

    /** Applies an entry, and returns what its records add to the list of losses, by topic. */
    private Map<String, List<Recorded>> apply(long index) {
        Map<String, List<Recorded>> added = new HashMap<>();
        List<LossBody> listed =
                new ArrayList<>(replay.state.retention().losses().list());
        replay.advanceTo(index, (ordinal, result) -> {
            List<LossBody> now = replay.state.retention().losses().list();
            for (LossBody row : now) {
                long before = listed.stream()
                        .filter(old -> old.group().equals(row.group())
                                && old.topic().equals(row.topic())
                                && old.reason() == row.reason())
                        .mapToLong(LossBody::messages)
                        .sum();
                if (row.messages() > before) {
                    String group = replay.state.expired().recentNames().stream()
                            .filter(row::isOf)
                            .findFirst()
                            .orElse(row.group());
                    added.computeIfAbsent(row.topic(), any -> new ArrayList<>())
                            .add(new Recorded(group, Cause.valueOf(row.reason().name()), row.messages() - before));
                }
            }
            listed.clear();
            listed.addAll(now);
        });
        return added;
    }

    /** @param isSweep whether lite topics lose messages because they expire, which is judged separately */
    private List<LossModel.Message> deleted(TopicProgress before, Circumstances then, boolean isSweep) {
        List<LossModel.Message> messages = new ArrayList<>();
        LiteCursors after =
                before.lite == null ? null : new LiteCursors(BudgetsAndKeys.stored(replay.store), before.id);
        Set<Long> kept = after == null ? Set.of() : after.kept;
        if (before.lite != null && after != null && !isSweep) {
            // A lite topic can lose a message before and after the start of its parent passes it.
            for (long offset : before.lite.names.keySet()) {
                boolean isLost = offset < before.starts.getOrDefault(0, 0L)
                        ? before.lite.kept.contains(offset) && !kept.contains(offset)
                        : !after.names.containsKey(offset) && !rules.wasDeletedBeforeUpgrade(before, 0, offset);
                if (isLost) {
                    QueueEntry message =
                            replay.entries(before.id, 0, offset, offset + 1).get(0);
                    messages.add(lost(before, 0, message, before.liteNeeds(offset), then));
                }
            }
        }
        before.starts.forEach((queueId, start) -> {
            for (QueueEntry message : replay.entries(
                    before.id, queueId, start, replay.state.queues().start(before.name, queueId))) {
                Map<String, Need> needs = before.needs(queueId, message.queueOffset());
                if (rules.wasDeletedBeforeUpgrade(before, queueId, message.queueOffset())) {
                    // A group without an offset begins at the first message that is left.
                    needs.keySet().removeIf(group -> !before.hasOffset(group, queueId));
                }
                passed(before, queueId, message);
                if (kept.contains(message.queueOffset())) {
                    // Only the ordinary readers of the parent cannot get it any more.
                    needs.keySet()
                            .removeAll(before.liteNeeds(message.queueOffset()).keySet());
                    messages.add(judged(before, queueId, message, needs, then));
                } else {
                    messages.add(lost(before, queueId, message, needs, then));
                }
            }
        });
        return messages;
    }

    /** Tells the models of a message that the start of its queue has passed. */
    private void passed(TopicProgress topic, int queueId, QueueEntry message) {
        simulation
                .model(RetentionModel.class)
                .deleted(new RetentionModel.Deleted(
                        new QueueModel.Queue(topic.name, ring.name, queueId),
                        topic.id,
                        message.queueOffset(),
                        text(topic, queueId, message),
                        MessageProperties.parse(
                                MessageLayout.read(ring.log.message(message)).properties())));
    }

    private String text(TopicProgress topic, int queueId, QueueEntry message) {
        return ReceivedMessage.of(
                        new MessageQueue(topic.name, ring.name, queueId), MessageLayout.read(ring.log.message(message)))
                .text();
    }

    /** Tells the models of a message that nobody can get any more, and returns it as it must be judged. */
    private LossModel.Message lost(
            TopicProgress topic, int queueId, QueueEntry message, Map<String, Need> needs, Circumstances then) {
        if (!topic.name.equals(SystemTopics.SCHEDULE) && !TopicNames.isDeadLetter(topic.name)) {
            Set<String> finished = new HashSet<>(needs.keySet());
            finished.removeIf(group -> needs.get(group) != Need.FINISHED);
            String owner = TopicNames.isRetry(topic.name) ? TopicNames.groupOfRetry(topic.name) : null;
            simulation
                    .model(RetentionModel.class)
                    .lost(new RetentionModel.Loss(text(topic, queueId, message), owner, finished));
        }
        return judged(topic, queueId, message, needs, then);
    }

    private LossModel.Message judged(
            TopicProgress topic, int queueId, QueueEntry message, Map<String, Need> needs, Circumstances then) {
        return new LossModel.Message(
                new QueueModel.Queue(topic.name, ring.name, queueId) + " at offset " + message.queueOffset(),
                needs,
                rules.causes(replay, topic, queueId, message, then),
                rules.release(replay, topic, message.physicalOffset(), then));
    }

    /** Judges a message that a replica has deleted by itself. Nothing but its age or the lack of room allows that. */
    void deletedBy(Replica replica, TopicProgress topic, int queueId, QueueEntry message, Map<String, Need> needs) {
        long nowMs = cluster.scheduler.millis();
        Circumstances then = new Circumstances(
                nowMs,
                0,
                FeatureLevel.LEVEL_5,
                false,
                replica.node.maxLogBytes,
                Map.of(),
                simulation.model(ClockModel.class).spreadMs(0, nowMs));
        passed(topic, queueId, message);
        LossModel.Message judged = lost(topic, queueId, message, needs, then);
        // A replica that awaits a copy makes room for it, and cannot lead.
        if (!replica.needsCopy()) {
            model.deleted(List.of(
                    new LossModel.Message(judged.name() + " on " + replica, needs, Set.of(), judged.release())));
        }
    }

    /** Judges the messages that a sweep has taken from lite topics, and that the parent still has. */
    private void judgeExpiration(TopicProgress before, List<Recorded> losses) {
        LiteCursors cursors = before.lite;
        if (cursors == null
                || cursors.awaitsSweep()
                || !replay.state.retention().isActive()) {
            return;
        }
        Set<Long> left = new LiteCursors(BudgetsAndKeys.stored(replay.store), before.id).names.keySet();
        Set<Cause> causes = before.config.attributes().containsKey(LiteTopics.EXPIRATION)
                ? Set.of(Cause.LITE_EXPIRATION)
                : Set.of();
        List<LossModel.Message> messages = new ArrayList<>();
        cursors.names.forEach((position, name) -> {
            if (!left.contains(position)) {
                boolean wasGone = (position < before.starts.getOrDefault(0, 0L) && !cursors.kept.contains(position))
                        || rules.wasDeletedBeforeUpgrade(before, 0, position);
                messages.add(new LossModel.Message(
                        "the lite topic " + name + " of " + ring.name + " at offset " + position,
                        wasGone ? Map.of() : cursors.needs(position),
                        causes,
                        wasGone ? LossModel.Release.AGE : LossModel.Release.NONE));
            }
        });
        model.deleted(messages, losses);
    }
}
