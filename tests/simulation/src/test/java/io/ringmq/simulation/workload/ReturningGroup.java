package io.ringmq.simulation.workload;

import io.ringmq.broker.ring.Ring;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.simple.Delivery;
import io.ringmq.client.simple.SimpleConsumer;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.DeadLetterModel;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.Models;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A group whose only consumer stays away long enough for the group to expire, and leaves retries or popped messages
 * behind. Once the group has progress, the consumer asks to start at the end, which must skip nothing.
 */
public final class ReturningGroup implements Workload {
    private static final String TOPIC = "returning";
    private static final long POLL_EVERY_MS = 400;

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final RandomGenerator random;
    private final KeyedSends sends;
    private final GroupModel.Group group;
    private final boolean pops;
    private final Set<SimulatedRing> withProgress = new HashSet<>();
    private final Set<String> failedOnce = new HashSet<>();
    private boolean followsDeadLetters;

    public ReturningGroup(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
        cluster = simulation.cluster;
        sends = new KeyedSends(simulation, TOPIC, KeyedSends.Retries.IDEMPOTENT, random);
        group = simulation.model(GroupModel.class).add(TOPIC + "-group", TOPIC);
        pops = random.nextBoolean();
        cluster.scheduler.execute(this::visit);
    }

    @Override
    public void step(RandomGenerator unused) {
        if (random.nextInt(4) == 0) {
            sends.send(random);
        }
        for (SimulatedRing ring : cluster.rings) {
            Replica leader = ring.leader();
            Ring running = leader == null ? null : leader.ring();
            if (running != null && running.view().hasProgress(group.name, TOPIC)) {
                withProgress.add(ring);
            }
        }
    }

    private void visit() {
        // A restore may take the progress away.
        boolean known = withProgress.size() == cluster.rings.size() && !simulation.hasFault("restore");
        StartPosition start = known ? StartPosition.LATEST : StartPosition.EARLIEST;
        long untilMs = cluster.scheduler.millis() + random.nextInt(500, 4_000);
        try {
            if (pops) {
                SimpleConsumer consumer = simpleConsumer(start);
                stay(untilMs, () -> pop(consumer), consumer::close);
            } else {
                stay(untilMs, () -> {}, pushConsumer(start)::close);
            }
        } catch (ClientException e) {
            cluster.scheduler.after(1_000, this::visit);
        }
    }

    private void stay(long untilMs, Runnable poll, Runnable close) {
        cluster.scheduler.after(POLL_EVERY_MS, () -> {
            poll.run();
            followDeadLetters();
            if (cluster.scheduler.millis() < untilMs
                    || simulation.quietSinceMs().isPresent()) {
                stay(untilMs, poll, close);
            } else {
                cluster.trace.event("the consumer of " + group.name + " leaves");
                close.run();
                cluster.scheduler.after(random.nextInt(1_000, 10_000), this::visit);
            }
        });
    }

    /** Reads the dead letters once there are any. That is rare: it takes 17 pops whose responses are lost or late. */
    private void followDeadLetters() {
        boolean exist = cluster.rings.stream()
                .flatMap(ring -> ring.replicas.stream())
                .flatMap(replica -> Stream.ofNullable(replica.ring()))
                .anyMatch(running -> running.view().maxOffset(group.deadLetterTopic(), 0) > 0);
        if (exist && !followsDeadLetters) {
            followsDeadLetters = true;
            DeadLetterModel model =
                    simulation.model(Models.class).add(new DeadLetterModel(DeadLetterModel.DEFAULT_RETRIES));
            QueueTail.follow(simulation, group.deadLetterTopic(), 1, model::read, random);
        }
    }

    private PushConsumer pushConsumer(StartPosition start) {
        return PushConsumer.builder()
                .runtime(Clients.ofPushConsumer(simulation, "consumer-0", group.name))
                .nameservers(SimulatedCluster.NAMESERVER)
                .group(group.name)
                .subscribe(TOPIC, "*")
                .startAt(start)
                .listener(message -> consume(message) ? ConsumeOutcome.CONSUMED : ConsumeOutcome.RETRY_LATER)
                .start();
    }

    private SimpleConsumer simpleConsumer(StartPosition start) {
        return SimpleConsumer.builder()
                .runtime(cluster.sdk("consumer-0"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .group(group.name)
                .subscribe(TOPIC, "*")
                .startAt(start)
                .timeout(Duration.ofSeconds(1))
                .open();
    }

    private void pop(SimpleConsumer consumer) {
        for (Delivery delivery : Clients.receive(consumer, 8, random.nextInt(500, 10_000))) {
            if (consume(delivery.message())) {
                var unused = consumer.acknowledgeAsync(delivery);
            }
        }
    }

    private boolean consume(ReceivedMessage message) {
        if (message.reconsumeTimes() == 0 && random.nextInt(8) == 0 && failedOnce.add(message.text())) {
            return false;
        }
        group.consumed(message.text(), cluster.scheduler.millis());
        return true;
    }
}
