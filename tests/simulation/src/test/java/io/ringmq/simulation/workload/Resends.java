package io.ringmq.simulation.workload;

import io.ringmq.client.admin.TopicOptions;
import io.ringmq.remoting.header.SendHeaders.SendMessageResponseHeader;
import io.ringmq.remoting.message.BatchBody;
import io.ringmq.remoting.message.BatchEntry;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.MessageModel.Outcome;
import io.ringmq.simulation.model.OrderModel;
import io.ringmq.simulation.model.QueueModel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stock producer in a topic with deduplication. It resends a message or a batch with the same id to any queue and
 * replica of one ring, also after a success, as if the response had come too late.
 */
public final class Resends implements Workload {
    private static final String TOPIC = "resends";
    private static final long TIMEOUT_MS = 3_000;
    private static final int MAX_ATTEMPTS = 4;

    private final Simulation simulation;
    private final ClientTransport client;
    private int sent;

    public Resends(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        QueueTail.manageTopic(simulation, TOPIC, TopicOptions.none().withAttribute("deduplication", "true"), random);
        client = simulation.cluster.rawClient("producer");
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            new Call(random).attempt(MAX_ATTEMPTS);
        }
    }

    private static BatchEntry entry(String text) {
        return new BatchEntry(
                0, StandardCharsets.UTF_8.encode(text), MessageProperties.encode(Map.of("UNIQ_KEY", "id-of-" + text)));
    }

    /** One message or batch, with all its attempts. */
    private final class Call {
        private final RandomGenerator random;
        private final SimulatedRing ring;
        private final List<String> texts;
        private final List<OrderModel.Send> sends;
        private boolean maybeStored;

        Call(RandomGenerator random) {
            this.random = random;
            ring = Simulation.oneOf(simulation.cluster.rings, random);
            texts = Stream.generate(() -> TOPIC + "-" + ++sent)
                    .limit(random.nextInt(4) == 0 ? 3 : 1)
                    .toList();
            sends = texts.stream()
                    .map(text -> simulation.model(OrderModel.class).begin(TOPIC, text, null, true))
                    .toList();
            sends.forEach(send -> KeyedSends.excuseLateRetries(simulation, send));
        }

        void attempt(int left) {
            List<BatchEntry> entries = texts.stream().map(Resends::entry).toList();
            boolean batch = entries.size() > 1;
            Command request = Command.request(
                            batch ? RequestCode.SEND_BATCH_MESSAGE : RequestCode.SEND_MESSAGE_V2,
                            RawSends.header(
                                    TOPIC,
                                    random.nextInt(QueueTail.QUEUES),
                                    simulation.cluster.scheduler.millis(),
                                    batch ? "" : entries.get(0).properties(),
                                    batch))
                    .withBody(batch ? BatchBody.encode(entries) : entries.get(0).body());
            client.invoke(Simulation.oneOf(ring.replicas, random).address(), request, TIMEOUT_MS)
                    .whenComplete((response, failure) ->
                            simulation.cluster.scheduler.execute(() -> ended(response, left - 1)));
        }

        private void ended(@Nullable Command response, int left) {
            Outcome outcome = RawSends.outcome(response);
            maybeStored |= outcome != Outcome.REJECTED;
            if (left > 0 && (outcome != Outcome.ACKNOWLEDGED || random.nextBoolean())) {
                simulation.cluster.scheduler.after(random.nextInt(2_000), () -> attempt(left));
            } else if (response != null && outcome == Outcome.ACKNOWLEDGED) {
                SendMessageResponseHeader receipt = SendMessageResponseHeader.parse(response);
                QueueModel.Queue queue = new QueueModel.Queue(TOPIC, ring.name, receipt.queueId());
                for (int i = 0; i < sends.size(); i++) {
                    sends.get(i).acknowledged(queue, receipt.queueOffset() + i);
                }
            } else {
                sends.forEach(send -> send.failed(!maybeStored));
            }
        }
    }
}
