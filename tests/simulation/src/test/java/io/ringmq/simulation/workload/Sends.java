package io.ringmq.simulation.workload;

import io.ringmq.client.compression.Compression;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.model.MessageModel.Outcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** An SDK producer, which the seed lets be idempotent, compress or linger, and push consumers. */
public final class Sends implements Workload {
    private static final String TOPIC = "sends";

    private final Subscribers subscribers;
    private final Scheduler scheduler;
    private final SendAttempts attempts = new SendAttempts();
    private final Recovery recovery;
    private final Producer producer;

    public Sends(Simulation simulation, RandomGenerator random) {
        subscribers = Subscribers.ofManagedTopic(simulation, TOPIC, random);
        scheduler = simulation.cluster.scheduler;
        recovery = new Recovery(simulation, "sends to " + TOPIC);
        producer = Producer.builder()
                .runtime(simulation.cluster.sdk("producer", attempts))
                .nameservers(SimulatedCluster.NAMESERVER)
                .idempotent(random.nextBoolean())
                .compression(Simulation.oneOf(List.of(Compression.values()), random))
                .compressFrom(100)
                .linger(Duration.ofMillis(random.nextBoolean() ? 0 : 300))
                .build();
        recovery.repeat(() -> send(false));
    }

    @Override
    public void step(RandomGenerator random) {
        for (int count = random.nextInt(4) == 0 ? random.nextInt(1, 4) : 0; count > 0; count--) {
            send(random.nextInt(10) == 0);
        }
    }

    private void send(boolean oneway) {
        String text = subscribers.nextText();
        Message message = new Message(TOPIC, StandardCharsets.UTF_8.encode(text), subscribers.begin(text, Map.of()), 0);
        if (oneway) {
            producer.sendOneway(message);
            subscribers.ended(text, Outcome.UNKNOWN);
            return;
        }
        Predicate<Throwable> isRejection = attempts.begin();
        recovery.watch(producer.sendAsync(message)).whenComplete((receipt, failure) -> {
            if (failure == null) {
                subscribers.storedIn(text, receipt.queue().brokerName());
                subscribers.ended(text, Outcome.ACKNOWLEDGED);
            } else {
                scheduler.execute(
                        () -> subscribers.ended(text, isRejection.test(failure) ? Outcome.REJECTED : Outcome.UNKNOWN));
            }
        });
    }
}
