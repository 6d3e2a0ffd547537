package io.ringmq.simulation.workload;

import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.BatchBody;
import io.ringmq.remoting.message.BatchEntry;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.model.ContentModel;
import io.ringmq.simulation.model.MessageModel.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Single attempts to send messages and batches to any replica, so that followers forward them, and push consumers. */
public final class RawSends implements Workload {
    private static final String TOPIC = "raw-sends";
    private static final long TIMEOUT_MS = 3_000;

    /** A little less than the limit on a producer's properties. */
    private static final int LONG_VALUE_BYTES = Short.MAX_VALUE - 1_024 - 56;

    /** The response codes that docs/guarantees.md calls rejections. */
    static final Set<Integer> REJECTIONS = Set.of(2, 13, 14, 16, 17, 29);

    private final SimulatedCluster cluster;
    private final Subscribers subscribers;
    private final ClientTransport client;
    private final Recovery recovery;
    private int probes;

    public RawSends(Simulation simulation, RandomGenerator random) {
        subscribers = Subscribers.ofManagedTopic(simulation, TOPIC, random);
        cluster = simulation.cluster;
        client = cluster.rawClient("producer");
        recovery = new Recovery(simulation, "sends through each replica");
        // The first ring has the first queue of the topic in every run.
        List<Replica> replicas = cluster.rings.get(0).replicas;
        recovery.repeat(() -> send(replicas.get(probes++ % replicas.size()), 0, random));
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextInt(3) != 0) {
            return;
        }
        Replica replica = Simulation.oneOf(Simulation.oneOf(cluster.rings, random).replicas, random);
        send(replica, random.nextInt(QueueTail.QUEUES), random);
    }

    private void send(Replica replica, int queueId, RandomGenerator random) {
        boolean batch = random.nextInt(4) == 0;
        List<String> texts = Stream.generate(subscribers::nextText)
                .limit(batch ? random.nextInt(1, 5) : 1)
                .toList();
        List<BatchEntry> entries =
                texts.stream().map(text -> entry(text, random)).toList();
        texts.forEach(text -> subscribers.storedIn(text, Clients.ringIn(cluster, replica.toString())));
        long nowMs = cluster.scheduler.millis();
        BatchEntry first = entries.get(0);
        int code = random.nextBoolean() ? RequestCode.SEND_MESSAGE : RequestCode.SEND_MESSAGE_V2;
        Command request = Command.request(
                        batch ? RequestCode.SEND_BATCH_MESSAGE : code,
                        header(TOPIC, queueId, nowMs, batch ? "" : first.properties(), batch))
                .withBody(batch ? BatchBody.encode(entries) : first.body());
        Consumer<@Nullable String> ended = recovery.begin();
        client.invoke(replica.address(), request, TIMEOUT_MS).whenComplete((response, failure) -> {
            Outcome outcome = outcome(response);
            texts.forEach(text -> subscribers.ended(text, outcome));
            ended.accept(
                    outcome == Outcome.ACKNOWLEDGED
                            ? null
                            : replica + ": " + (response == null ? failure : response.remark()));
        });
    }

    /** Returns a message that may have the longest properties, or one that only the broker sets. */
    private BatchEntry entry(String text, RandomGenerator random) {
        Map<String, String> properties = Map.of();
        if (Subscribers.isRetried(text) && random.nextInt(3) == 0) {
            properties = Map.of("long", "x".repeat(LONG_VALUE_BYTES));
        } else if (random.nextInt(4) == 0) {
            properties = Map.of(Simulation.oneOf(ContentModel.OF_BROKER, random), "forged");
        }
        return new BatchEntry(
                0, StandardCharsets.UTF_8.encode(text), MessageProperties.encode(subscribers.begin(text, properties)));
    }

    public static Command request(String topic, int queueId, long nowMs, String properties, String text) {
        return Command.request(RequestCode.SEND_MESSAGE_V2, header(topic, queueId, nowMs, properties, false))
                .withBody(text.getBytes(StandardCharsets.UTF_8));
    }

    static SendMessageHeader header(String topic, int queueId, long nowMs, String properties, boolean batch) {
        return new SendMessageHeader(
                "raw", topic, "TBW102", 4, queueId, 0, nowMs, 0, properties, 0, false, null, batch);
    }

    static Outcome outcome(@Nullable Command response) {
        if (response != null && response.code() == 0) {
            return Outcome.ACKNOWLEDGED;
        }
        return response != null && REJECTIONS.contains(response.code()) ? Outcome.REJECTED : Outcome.UNKNOWN;
    }
}
