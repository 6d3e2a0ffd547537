package io.ringmq.simulation.workload;

import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.RingView;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.fault.ClockSampler;
import io.ringmq.simulation.fault.ManagedGroup;
import io.ringmq.simulation.fault.ManagedTopic;
import io.ringmq.simulation.model.ClockModel;
import io.ringmq.simulation.model.DeadLetterModel;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.PopModel;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.ReceiveModel;
import io.ringmq.simulation.model.Restores;
import io.ringmq.simulation.model.RetentionModel;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A group of two {@link GrpcConsumer}s, which sometimes restart, on a topic with producers of both protocols. */
public final class GrpcGroup implements Workload {
    private static final long WATCH_MS = 20;
    private static final String TAG = GrpcSends.TAGS.get(0);
    private static final List<FilterExpression> FILTERS = List.of(
            filter(FilterType.TAG, "*"), filter(FilterType.TAG, TAG), filter(FilterType.SQL, "TAGS = '" + TAG + "'"));

    final Simulation simulation;
    final GroupModel.Group group;
    final boolean ordered;
    final FilterExpression filter;
    final ReceiveModel receives;
    final DeadLetterModel deadLetters;

    private final int maxRetries;
    private final KeyedSends remotingSends;
    private final GrpcSends grpcSends;
    private final List<GrpcConsumer> members = new ArrayList<>();
    private boolean hasRestartedMember;

    private GrpcGroup(Simulation simulation, String topic, boolean ordered, RandomGenerator random) {
        this.simulation = simulation;
        this.ordered = ordered;
        remotingSends = new KeyedSends(
                simulation,
                topic,
                KeyedSends.Retries.IDEMPOTENT,
                true,
                TopicOptions.none().withAttribute("deduplication", "true"),
                random);
        grpcSends = new GrpcSends(simulation, topic, true, remotingSends.isPrioritized(), random);
        group = simulation.model(GroupModel.class).add(topic + "-group", topic);
        // The model of order does not know which offsets a filter skips.
        filter = ordered || random.nextBoolean() ? FILTERS.get(0) : Simulation.oneOf(FILTERS, random);
        maxRetries = random.nextInt(4);
        ManagedGroup.of(simulation, group.name)
                .ordered(ordered)
                .create(maxRetries)
                .deletable(group);
        simulation.cluster.rings.forEach(ring -> watchStart(ring, GroupModel.UNKNOWN));
        ClockSampler.start(simulation);
        deadLetters = simulation.model(Models.class).add(new DeadLetterModel(maxRetries));
        QueueTail.follow(simulation, group.deadLetterTopic(), 1, this::readDeadLetter, random);
        ReceiveModel.Context context = new ReceiveModel.Context(
                simulation.model(QueueModel.class),
                simulation.model(ClockModel.class),
                simulation.model(Restores.class),
                simulation.model(RetentionModel.class));
        receives = simulation
                .model(Models.class)
                .add(new ReceiveModel(group, ordered, context, simulation.cluster.scheduler::millis));
    }

    public static Workload simple(Simulation simulation, RandomGenerator random) {
        return new GrpcGroup(simulation, "grpc-simple", false, random).start(random, false, false);
    }

    public static Workload push(Simulation simulation, RandomGenerator random) {
        return new GrpcGroup(simulation, "grpc-push", false, random).start(random, true, random.nextInt(4) != 0);
    }

    public static Workload ordered(Simulation simulation, RandomGenerator random) {
        return new GrpcGroup(simulation, "grpc-ordered", true, random)
                .start(random, random.nextBoolean(), random.nextBoolean());
    }

    private GrpcGroup start(RandomGenerator random, boolean firstPushes, boolean secondPushes) {
        members.add(new GrpcConsumer(this, "consumer-0", firstPushes, random));
        members.add(new GrpcConsumer(this, "consumer-1", secondPushes, random));
        grpcSends.repeatAfterFaults(() -> sendOverGrpc(random));
        return this;
    }

    /**
     * Tells the model when the group starts at the end of a queue, as a new group does if the first message is gone.
     *
     * @param newSinceMs the time since which the ring has had no progress of the group, or unknown if it has
     */
    private void watchStart(SimulatedRing ring, long newSinceMs) {
        Scheduler scheduler = simulation.cluster.scheduler;
        long sinceMs = newSinceMs;
        for (Ring leader : ManagedTopic.leaders(List.of(ring))) {
            RingView view = leader.view();
            boolean isNew = view.isNewGroup(group.name, group.topic);
            for (int id = 0; id < QueueTail.QUEUES; id++) {
                if (!isNew && newSinceMs != GroupModel.UNKNOWN && view.firstInLog(group.topic, id) > 0) {
                    group.reset(new QueueModel.Queue(group.topic, ring.name, id), GroupModel.UNKNOWN, newSinceMs)
                            .acknowledged(view.maxOffset(group.topic, id), scheduler.millis());
                }
            }
            sinceMs = isNew ? Math.min(newSinceMs, scheduler.millis()) : GroupModel.UNKNOWN;
        }
        long nextSinceMs = sinceMs;
        scheduler.after(WATCH_MS, () -> watchStart(ring, nextSinceMs));
    }

    /** The dead letters of an ordered group do not count their attempts, which only a lost response can hide. */
    private void readDeadLetter(String text, int attempts) {
        if (!ordered || !(simulation.hasInjectedFault() || hasRestartedMember)) {
            deadLetters.read(text, attempts);
        }
    }

    private static FilterExpression filter(FilterType type, String expression) {
        return FilterExpression.newBuilder()
                .setType(type)
                .setExpression(expression)
                .build();
    }

    boolean isQuiet() {
        return simulation.quietSinceMs().isPresent();
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextInt(10) == 0) {
            sent(remotingSends.send(random), "");
        }
        if (random.nextInt(10) == 0) {
            sendOverGrpc(random);
        }
        if (random.nextInt(1_000) == 0) {
            hasRestartedMember = true;
            int member = random.nextInt(members.size());
            members.set(member, members.get(member).restart(random.nextBoolean()));
        }
    }

    private void sendOverGrpc(RandomGenerator random) {
        for (Message message : grpcSends.send(random)) {
            sent(message.getBody().toStringUtf8(), message.getSystemProperties().getTag());
        }
    }

    private void sent(String text, String tag) {
        receives.sent(text, filter.equals(FILTERS.get(0)) || tag.equals(TAG));
        if (!ordered) {
            simulation.model(PopModel.class).sent(text, group, maxRetries, simulation.cluster.scheduler.millis());
        }
    }
}
