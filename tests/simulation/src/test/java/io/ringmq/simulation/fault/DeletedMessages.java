package io.ringmq.simulation.fault;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.Restores;
import io.ringmq.simulation.model.RetentionModel;
import io.ringmq.simulation.model.RetentionModel.Deleted;
import io.ringmq.simulation.model.RetentionModel.Loss;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells the {@link RetentionModel} which messages replicas delete, and when these replicas lead. */
final class DeletedMessages {
    private static final long EVERY_MS = 20;

    /** A message in a segment that may be deleted. It has no loss if nobody may miss it. */
    record Candidate(
            long physicalOffset, Deleted message, @Nullable Loss loss) {}

    /** The messages of a log that retention may delete. */
    record Candidates(String ring, CommitLog log, long startOffset, List<Candidate> messages) {}

    private final SimulatedCluster cluster;
    private final RetentionModel model;
    private final Map<Replica, List<Loss>> untilLeader = new LinkedHashMap<>();

    DeletedMessages(Simulation simulation) {
        cluster = simulation.cluster;
        model = simulation.model(RetentionModel.class);
        simulation.model(Restores.class).onRestore(this::restored);
        keepObserving();
    }

    /** A backup may come from any replica of its ring. */
    private void restored(Restores.Restore restore) {
        cluster.rings.stream()
                .filter(ring -> ring.name.equals(restore.ring()))
                .flatMap(ring -> ring.replicas.stream())
                .flatMap(replica -> untilLeader.getOrDefault(replica, List.of()).stream())
                .forEach(model::lost);
    }

    /** Reads the messages in the segments that Raft no longer needs. */
    Candidates candidates(SimulatedRing ring, Ring replica, boolean forced) {
        CommitLog log = replica.group().log();
        SharedState state = (SharedState) replica.view();
        List<Candidate> found = new ArrayList<>();
        List<String> topics = log.deletableBefore() <= log.startOffset()
                ? List.of()
                : state.topics().stream().map(TopicConfig::name).sorted().toList();
        for (String topic : topics) {
            int topicId = Objects.requireNonNull(state.find(topic)).id();
            for (int id : state.usedQueues(topic)) {
                QueueModel.Queue queue = new QueueModel.Queue(topic, ring.name, id);
                long first = state.firstInLog(topic, id);
                int count = (int) (state.firstFrom(topic, id, log.deletableBefore()) - first);
                for (QueueEntry entry : count > 0 ? state.read(topic, id, first, count) : List.<QueueEntry>of()) {
                    ByteBuffer bytes = ByteBuffer.allocate(entry.sizeBytes());
                    log.readFully(entry.physicalOffset(), bytes);
                    WireMessage stored = MessageLayout.read(bytes.flip());
                    String text = ReceivedMessage.of(new MessageQueue(topic, ring.name, id), stored)
                            .text();
                    Deleted message = new Deleted(
                            queue, topicId, entry.queueOffset(), text, MessageProperties.parse(stored.properties()));
                    String destination = TopicNames.destination(topic, stored.properties());
                    found.add(
                            new Candidate(entry.physicalOffset(), message, loss(state, message, destination, forced)));
                }
            }
        }
        found.sort(Comparator.comparingLong(Candidate::physicalOffset));
        return new Candidates(ring.name, log, log.startOffset(), found);
    }

    private static @Nullable Loss loss(SharedState state, Deleted message, String destination, boolean forced) {
        String owner = TopicNames.isRetry(destination) ? TopicNames.groupOfRetry(destination) : null;
        if (message.queue().topic().equals(SystemTopics.SCHEDULE)) {
            boolean waits = !hasFinished(state, SystemTopics.SCHEDULE_GROUP, message);
            return forced && waits ? new Loss(message.text(), owner, Set.of(), true) : null;
        }
        Set<String> finished = state.groupsConsuming(destination).stream()
                .filter(group -> hasFinished(state, group, message))
                .collect(Collectors.toSet());
        return TopicNames.isDeadLetter(destination) ? null : new Loss(message.text(), owner, finished, false);
    }

    private static boolean hasFinished(SharedState state, String group, Deleted message) {
        QueueModel.Queue queue = message.queue();
        PopProgress popped = state.popProgress(group, queue.topic(), queue.id());
        long end = Math.max(
                state.committedOffset(group, queue.topic(), queue.id()), popped == null ? 0 : popped.endOffset());
        return message.offset() < end
                && (popped == null || popped.offsetsInFlight().noneMatch(offset -> offset == message.offset()));
    }

    /** Records the candidates that are gone. */
    void record(Replica replica, Candidates candidates) {
        long start = candidates.log.startOffset();
        List<Candidate> gone = candidates.messages.stream()
                .filter(candidate -> candidate.physicalOffset < start)
                .toList();
        if (start > candidates.startOffset) {
            cluster.trace.event(replica + " deletes " + gone.size() + " messages");
            model.logBeginsAt(candidates.ring, start);
        }
        for (Candidate candidate : gone) {
            model.deleted(candidate.message);
            if (candidate.loss != null) {
                untilLeader
                        .computeIfAbsent(replica, absent -> new ArrayList<>())
                        .add(candidate.loss);
            }
        }
        observe();
    }

    private void keepObserving() {
        observe();
        cluster.scheduler.after(EVERY_MS, this::keepObserving);
    }

    private void observe() {
        untilLeader.forEach((replica, losses) -> {
            Ring running = replica.ring();
            if (running != null && running.group().isLeader()) {
                losses.forEach(model::lost);
                losses.clear();
            }
        });
    }
}
