package io.ringmq.simulation.fault;

import io.ringmq.broker.state.SharedState;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.header.StorageHeaders.DescribeStorageHeader;
import io.ringmq.remoting.header.StorageHeaders.DismissLossesHeader;
import io.ringmq.remoting.header.StorageHeaders.PurgeTopicHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicSizeLimit;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.Purges;
import io.ringmq.simulation.model.Restores;
import io.ringmq.simulation.workload.Backlogs;
import io.ringmq.simulation.workload.QueueTail;
import io.ringmq.store.queue.QueueEntry;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** An operator who purges topics, limits their size and dismisses losses, each with single attempts at any replica. */
public final class StorageOperator {
    private static final long TIMEOUT_MS = 3_000;

    private final Simulation simulation;
    private final SimulatedRing ring;
    private final RandomGenerator random;

    private StorageOperator(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
        ring = Simulation.oneOf(simulation.cluster.rings, random);
    }

    /** A fault that purges any topic with messages in one ring. */
    public static Runnable purge(Simulation simulation, RandomGenerator random) {
        StorageOperator operator = new StorageOperator(simulation, random);
        operator.call(Command.request(RequestCode.DESCRIBE_STORAGE, new DescribeStorageHeader(null)), response -> {
            StorageBody storage = StorageBody.decode(response.body());
            if (!storage.topics().isEmpty()) {
                operator.purge(Simulation.oneOf(storage.topics(), random).topic(), storage.logEnd());
            }
        });
        return () -> {};
    }

    private void purge(String topic, long position) {
        simulation.cluster.trace.event("the operator purges " + topic + " in " + ring.name + " before " + position);
        simulation.model(Purges.class).requested(ring.name, topic, position);

        call(Command.request(RequestCode.PURGE_TOPIC, new PurgeTopicHeader(topic, position)), response -> {
            // A restore brings messages back, and uses positions again.
            if (simulation.model(Restores.class).of(ring.name).isEmpty()) {
                ManagedTopic.leaders(List.of(ring))
                        .forEach(leader -> requirePurged((SharedState) leader.view(), topic, position));
            }
        });
    }

    private static void requirePurged(SharedState state, String topic, long position) {
        for (int id : state.usedQueues(topic)) {
            for (QueueEntry first : state.queues().readFromLog(topic, id, state.firstInLog(topic, id), 1)) {
                if (first.physicalOffset() < position) {
                    throw new AssertionError("the purge of " + topic + " before " + position + " has left " + first);
                }
            }
        }
    }

    /** A fault that gives the topic of {@link Backlogs} a size limit of either kind in one ring, and may remove it at its end. */
    public static Runnable limitSize(Simulation simulation, RandomGenerator random) {
        StorageOperator operator = new StorageOperator(simulation, random);
        long bytes = TopicSizeLimit.MIN_BYTES + random.nextInt(1 << 18);
        String kind = random.nextBoolean() ? TopicSizeLimit.REFUSE : TopicSizeLimit.DROP_OLDEST;
        operator.changeBacklog(
                "+" + TopicSizeLimit.ATTRIBUTE + "=" + bytes + ",+" + TopicSizeLimit.WHEN_FULL + "=" + kind);
        return () -> {
            if (random.nextInt(4) == 0) {
                operator.changeBacklog("-" + TopicSizeLimit.ATTRIBUTE + ",-" + TopicSizeLimit.WHEN_FULL);
            }
        };
    }

    private void changeBacklog(String attributes) {
        if (ManagedTopic.leaders(List.of(ring)).stream()
                .anyMatch(leader -> leader.view().topic(Backlogs.TOPIC) != null)) {
            simulation.cluster.trace.event(
                    "the operator changes " + Backlogs.TOPIC + " in " + ring.name + ": " + attributes);
            CreateTopicHeader header = new CreateTopicHeader(
                    Backlogs.TOPIC,
                    TopicNames.AUTO_CREATE_TEMPLATE,
                    QueueTail.QUEUES,
                    QueueTail.QUEUES,
                    Permissions.READ_WRITE,
                    "SINGLE_TAG",
                    0,
                    false,
                    attributes);
            call(Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC, header), response -> {});
        }
    }

    /** A fault that lists the losses of a ring, and dismisses one of them or all. */
    public static Runnable dismiss(Simulation simulation, RandomGenerator random) {
        StorageOperator operator = new StorageOperator(simulation, random);
        operator.call(Command.request(RequestCode.LIST_LOSSES, Map.of()), response -> {
            List<LossBody> losses = LossBody.decodeList(response.body());
            if (!losses.isEmpty()) {
                LossBody loss = Simulation.oneOf(losses, random);
                DismissLossesHeader header = new DismissLossesHeader(
                        random.nextBoolean() ? loss.group() : null,
                        random.nextBoolean() ? loss.topic() : null,
                        loss.sequence());
                simulation.cluster.trace.event("the operator sends " + header + " to " + operator.ring.name);
                operator.call(Command.request(RequestCode.DISMISS_LOSSES, header), done -> {});
            }
        });
        return () -> {};
    }

    private void call(Command request, Consumer<Command> onSuccess) {
        ClientTransport client = simulation.cluster.rawClient("operator");
        client.invoke(Simulation.oneOf(ring.replicas, random).address(), request, TIMEOUT_MS)
                .whenComplete((response, failure) -> simulation.cluster.scheduler.execute(() -> {
                    client.close();
                    if (response != null && response.code() == ResponseCode.SUCCESS) {
                        onSuccess.accept(response);
                    }
                }));
    }
}
