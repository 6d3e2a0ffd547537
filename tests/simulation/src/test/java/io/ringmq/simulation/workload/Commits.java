package io.ringmq.simulation.workload;

import io.ringmq.broker.ring.Ring;
import io.ringmq.remoting.header.OffsetHeaders.CloneGroupOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueryConsumerOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.fault.TopicMonitor;
import io.ringmq.simulation.model.CommitModel;
import io.ringmq.simulation.model.Deletions;
import io.ringmq.simulation.model.LimitsModel;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.Restores;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commits as stock pull consumers make them, with a response, one-way or in a pull, and queries at any replica. */
public final class Commits implements Workload {
    private static final String TOPIC = "commits";
    private static final String GROUP = QueueTail.GROUP;
    private static final long TIMEOUT_MS = 2_000;

    private final Scheduler scheduler;
    private final SimulatedRing ring;
    private final KeyedSends sends;
    private final QueueModel queues;
    private final TopicMonitor topic;
    private final CommitModel model;
    private final LimitsModel limits;
    private final ClientTransport client;
    private final RandomGenerator random;
    private long offset;
    private long readOffset;
    private int losses;
    private long queriedOffset = -1;
    private boolean wasRestored;

    /**
     * The end of the queue after a restore or a deletion, until a query has returned a later offset; otherwise -1. The
     * ring ignores commits until it has sent the group back.
     */
    private long restartOffset = -1;

    public Commits(Simulation simulation, RandomGenerator random) {
        this.random = random;
        scheduler = simulation.cluster.scheduler;
        ring = simulation.cluster.rings.get(0);
        sends = new KeyedSends(simulation, TOPIC, KeyedSends.Retries.PLAIN, true, random);
        queues = simulation.model(QueueModel.class);
        topic = TopicMonitor.of(simulation, TOPIC, ring);
        model = simulation.model(Models.class).add(new CommitModel());
        limits = simulation.model(LimitsModel.class);
        client = simulation.cluster.rawClient("consumer-0");
        simulation.model(Deletions.class).onDeletion(TOPIC, this::deleted);
        simulation.model(Restores.class).onRestore(this::restored);
        next();
    }

    private void lost() {
        losses++;
        model.lost();
    }

    private void deleted(Deletions.Deletion deletion) {
        if (deletion.ring().equals(ring.name)) {
            lost();
            restartOffset = Math.max(restartOffset, 0);
        }
    }

    private void restored(Restores.Restore restore) {
        if (restore.ring().equals(ring.name)) {
            lost();
            restartOffset = restore.ends().applyAsLong(TOPIC, 0);
            wasRestored = true;
            readOffset = restartOffset;
            offset = Math.min(offset, restartOffset);
        }
    }

    /** Records that a commit has reached the leader, unless the ring may ignore it. */
    private void arrived() {
        if (restartOffset < 0 && !mayLookStale()) {
            model.arrived(offset);
        }
    }

    /** Returns whether retention has deleted the messages that the group is known to have committed since a restore. */
    private boolean mayLookStale() {
        return wasRestored
                && ring.replicas.stream()
                        .flatMap(replica -> Stream.ofNullable(replica.ring()))
                        .anyMatch(running -> running.view().minOffset(TOPIC, 0) >= queriedOffset);
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextBoolean()) {
            sends.send(random);
        }
        if (random.nextInt(50) == 0) {
            CloneGroupOffsetHeader header = new CloneGroupOffsetHeader(GROUP, "clone", TOPIC, false);
            String address = Simulation.oneOf(ring.replicas, random).address();
            client.invoke(address, Command.request(RequestCode.CLONE_GROUP_OFFSET, header), TIMEOUT_MS);
        }
    }

    private void next() {
        Replica replica = Simulation.oneOf(ring.replicas, random);
        if (random.nextInt(3) == 0 || offset >= queues.end(new QueueModel.Queue(TOPIC, ring.name, 0))) {
            query(replica, false);
            return;
        }
        if (restartOffset >= 0 && random.nextBoolean()) {
            catchUp(replica);
            return;
        }
        // After a restore, a query may show the same offset from an earlier commit.
        long term = restartOffset < 0 ? termLedBy(replica) : 0;
        model.begin(++offset, () -> term > 0 && term == termLedBy(replica));
        Command commit = Command.request(
                RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader(GROUP, TOPIC, 0, offset));
        switch (random.nextInt(4)) {
            case 0 ->
                call(replica, commit, response -> {
                    if (response.code() == ResponseCode.SUCCESS) {
                        arrived();
                    }
                });
            case 1 -> call(replica, pull(), response -> {});
            case 2 -> {
                client.sendOneway(replica.address(), commit.oneway());
                scheduler.after(random.nextInt(400), this::next);
            }
            default -> {
                client.sendOneway(replica.address(), commit.oneway());
                query(replica, true);
            }
        }
    }

    /** Reads a restored or recreated queue as a consumer does, which continues where the ring directs. */
    private void catchUp(Replica replica) {
        PullMessageHeader header = new PullMessageHeader(
                GROUP, TOPIC, 0, readOffset, 32, PullMessageHeader.SUBSCRIPTION, 0, 0, "*", 0, null, null);
        call(replica, Command.request(RequestCode.PULL_MESSAGE, header), response -> {
            if (response.code() == ResponseCode.SUCCESS || response.code() == ResponseCode.PULL_OFFSET_MOVED) {
                readOffset = PullMessageResponseHeader.parse(response).nextBeginOffset();
            }
        });
    }

    private Command pull() {
        boolean lite = random.nextBoolean();
        int flags = PullMessageHeader.COMMIT_OFFSET
                | PullMessageHeader.SUBSCRIPTION
                | (lite ? PullMessageHeader.LITE_PULL : 0);
        return Command.request(
                lite ? RequestCode.LITE_PULL_MESSAGE : RequestCode.PULL_MESSAGE,
                new PullMessageHeader(GROUP, TOPIC, 0, offset, 1, flags, offset, 0, "*", 0, null, null));
    }

    /** Queries the offset. A commit just before it on the same connection has reached a replica that led meanwhile. */
    private void query(Replica replica, boolean followsCommit) {
        long term = termLedBy(replica);
        QueryConsumerOffsetHeader header = new QueryConsumerOffsetHeader(GROUP, TOPIC, 0, false);
        call(replica, Command.request(RequestCode.QUERY_CONSUMER_OFFSET, header), response -> {
            boolean found = response.code() == ResponseCode.SUCCESS;
            if (found || response.code() == ResponseCode.QUERY_NOT_FOUND) {
                // A full budget drops the one-way commit of a queue's first offset.
                boolean mayBeDropped = !found && limits.wasSmall();
                if (followsCommit && !mayBeDropped && term > 0 && term == termLedBy(replica)) {
                    arrived();
                }
                long stored = found ? OffsetResponseHeader.parse(response).offset() : -1;
                model.queried(stored);
                queriedOffset = stored;
                restartOffset = stored > restartOffset ? -1 : restartOffset;
            }
        });
    }

    private static long termLedBy(Replica replica) {
        Ring running = replica.ring();
        return running != null && running.group().isLeader() ? running.group().term() : 0;
    }

    /** Passes on a response unless the topic was missing, deleted or restored meanwhile, and goes on. */
    private void call(Replica replica, Command request, Consumer<Command> action) {
        int id = topic.id();
        int lossesBefore = losses;
        client.invoke(replica.address(), request, TIMEOUT_MS)
                .whenComplete((@Nullable Command response, @Nullable Throwable failure) -> scheduler.execute(() -> {
                    if (response != null && id >= 0 && id == topic.id() && lossesBefore == losses) {
                        action.accept(response);
                    }
                    scheduler.after(random.nextInt(400), this::next);
                }));
    }
}
