package io.ringmq.simulation.workload;

import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.simple.Delivery;
import io.ringmq.client.simple.SimpleConsumer;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.fault.ClockSampler;
import io.ringmq.simulation.fault.ManagedGroup;
import io.ringmq.simulation.model.DeadLetterModel;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.PopModel;
import io.ringmq.simulation.model.PopModel.Popped;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Two simple consumers that acknowledge early or late, extend, or drop messages until these are dead letters. */
public final class Pops implements Workload {
    private static final String TOPIC = "pops";
    private static final long PAUSE_MS = 200;

    private final Scheduler scheduler;
    private final KeyedSends sends;
    private final PopModel model;
    private final GroupModel.Group group;
    private final int maxRetries;

    public Pops(Simulation simulation, RandomGenerator random) {
        scheduler = simulation.cluster.scheduler;
        sends = new KeyedSends(simulation, TOPIC, KeyedSends.Retries.IDEMPOTENT, true, random);
        model = simulation.model(PopModel.class);
        group = simulation.model(GroupModel.class).add(TOPIC + "-group", TOPIC);
        maxRetries = random.nextInt(4);
        ManagedGroup.of(simulation, group.name).create(maxRetries).deletable(group);
        DeadLetterModel deadLetters = simulation.model(Models.class).add(new DeadLetterModel(maxRetries));
        QueueTail.follow(simulation, group.deadLetterTopic(), 1, deadLetters::read, random);
        ClockSampler.start(simulation);
        sends.repeatAfterFaults(() -> send(random));
        for (String machine : List.of("consumer-0", "consumer-1")) {
            SimpleConsumer consumer = SimpleConsumer.builder()
                    .runtime(simulation.cluster.sdk(machine))
                    .nameservers(SimulatedCluster.NAMESERVER)
                    .group(group.name)
                    .subscribe(TOPIC, "*")
                    .startAt(StartPosition.EARLIEST)
                    .timeout(Duration.ofSeconds(1))
                    .open();
            scheduler.execute(() -> receive(consumer, random));
        }
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextBoolean()) {
            send(random);
        }
    }

    private void send(RandomGenerator random) {
        model.sent(sends.send(random), group, maxRetries, scheduler.millis());
    }

    /** Receives until the run ends. A call blocks only for its requests, and so holds up the other workloads little. */
    private void receive(SimpleConsumer consumer, RandomGenerator random) {
        long requestedMs = scheduler.millis();
        long invisibleMs = invisibleMs(random);
        for (Delivery delivery : Clients.receive(consumer, random.nextInt(1, 33), invisibleMs)) {
            long receivedMs = scheduler.millis();
            Popped popped = model.received(
                    delivery.message().text(),
                    delivery.message().reconsumeTimes(),
                    requestedMs,
                    invisibleMs,
                    receivedMs);
            Runnable acknowledge = () -> {
                // An acknowledgement that fails may have taken effect.
                group.consumed(delivery.message().text(), receivedMs);
                consumer.acknowledgeAsync(delivery).thenRun(() -> popped.acknowledged(scheduler.millis()));
            };
            switch (random.nextInt(6)) {
                case 0, 1 -> {}
                case 2 -> extend(consumer, delivery, popped, acknowledge, random);
                case 3 -> scheduler.after(invisibleMs - random.nextInt(50), acknowledge);
                default -> acknowledge.run();
            }
        }
        scheduler.after(random.nextLong(2 * PAUSE_MS), () -> receive(consumer, random));
    }

    private void extend(
            SimpleConsumer consumer, Delivery delivery, Popped popped, Runnable acknowledge, RandomGenerator random) {
        long invisibleMs = invisibleMs(random);
        long untilMs = scheduler.millis() + invisibleMs;
        popped.extending(untilMs);
        consumer.extendAsync(delivery, Duration.ofMillis(invisibleMs))
                .thenRun(() -> popped.extended(untilMs, scheduler.millis()));
        if (random.nextBoolean()) {
            scheduler.after(random.nextLong(invisibleMs), acknowledge);
        }
    }

    private static long invisibleMs(RandomGenerator random) {
        return (long) Math.pow(2, random.nextDouble(6, 13));
    }
}
