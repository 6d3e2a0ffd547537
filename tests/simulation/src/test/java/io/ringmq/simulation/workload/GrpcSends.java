package io.ringmq.simulation.workload;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.SendResultEntry;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.GrpcClient;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.fault.ClockSampler;
import io.ringmq.simulation.model.MessageModel;
import io.ringmq.simulation.model.MessageModel.Outcome;
import io.ringmq.simulation.model.OrderModel;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.Restores;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Batches of normal, FIFO and priority messages over gRPC, which both protocols pull. */
public final class GrpcSends implements Workload {
    /** Two of these tags have the same hash. */
    static final List<String> TAGS = List.of("Aa", "Aa", "Aa", "BB", "other");

    private final String topic;
    private final boolean once;
    private final boolean prioritized;
    private final Scheduler scheduler;
    private final MessageModel outcomes;
    private final OrderModel order;
    private final QueueModel queues;
    private final Restores restores;
    private final Simulation simulation;
    private final GrpcClient client;
    private final Recovery recovery;

    /** The message groups with a request in flight, whose order the next request would not keep. */
    private final Set<String> busy = new HashSet<>();

    private int sent;

    /** Creates a producer for a topic that exists. A prioritized topic accepts only messages with a priority. */
    GrpcSends(Simulation simulation, String topic, boolean deduplicated, boolean prioritized, RandomGenerator random) {
        this.topic = topic;
        this.prioritized = prioritized;
        once = deduplicated;
        scheduler = simulation.cluster.scheduler;
        outcomes = simulation.model(MessageModel.class);
        order = simulation.model(OrderModel.class);
        queues = simulation.model(QueueModel.class);
        restores = simulation.model(Restores.class);
        this.simulation = simulation;
        recovery = new Recovery(simulation, "sends to " + topic + " over gRPC");
        client = new GrpcClient(simulation.cluster, "producer", GrpcRequests.producer(topic), command -> {}, random);
    }

    public static Workload start(Simulation simulation, RandomGenerator random) {
        String topic = "grpc-sends";
        boolean deduplicated = random.nextBoolean();
        createTopic(simulation, topic, deduplicated, random);
        GrpcPulls.start(simulation, topic, random);
        GrpcSends sends = new GrpcSends(simulation, topic, deduplicated, false, random);
        sends.repeatAfterFaults(() -> sends.send(random));
        return sends;
    }

    static void createTopic(Simulation simulation, String topic, boolean deduplicated, RandomGenerator random) {
        ClockSampler.start(simulation);
        QueueTail.manageTopic(
                simulation, topic, TopicOptions.none().withAttribute("deduplication", "" + deduplicated), random);
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            send(random);
        }
    }

    /** Demands that sends succeed after the faults, given an action that calls {@link #send}. */
    void repeatAfterFaults(Runnable send) {
        recovery.repeat(send);
    }

    /** Begins a request, and returns its messages. */
    List<Message> send(RandomGenerator random) {
        List<Message> messages = new ArrayList<>();
        List<OrderModel.Send> sends = new ArrayList<>();
        Set<String> keys = new HashSet<>();
        for (int count = random.nextInt(1, 4); count > 0; count--) {
            String text = topic + "-g" + ++sent;
            String key = topic + "-key-" + random.nextInt(4);
            boolean isFifo = !prioritized && random.nextBoolean() && !busy.contains(key);
            Message.Builder message = GrpcRequests.message(topic, text);
            message.getSystemPropertiesBuilder().setTag(Simulation.oneOf(TAGS, random));
            if (isFifo) {
                keys.add(key);
                message.getSystemPropertiesBuilder().setMessageGroup(key);
            } else if (prioritized || random.nextBoolean()) {
                message.getSystemPropertiesBuilder().setPriority(random.nextInt(3));
            }
            messages.add(message.build());
            sends.add(order.begin(topic, text, isFifo ? key : null, once));
            outcomes.sent(topic, text, Outcome.IN_FLIGHT);
        }
        busy.addAll(keys);
        long beganMs = scheduler.millis();
        sends.forEach(send -> KeyedSends.excuseLateRetries(simulation, send));
        GrpcRequests.send(client, messages, recovery, results -> {
            busy.removeAll(keys);
            for (int i = 0; i < messages.size(); i++) {
                ended(messages.get(i).getBody().toStringUtf8(), sends.get(i), results.get(i), beganMs);
            }
        });
        return messages;
    }

    private void ended(String text, OrderModel.Send send, SendResultEntry result, long beganMs) {
        if (GrpcRequests.isOk(result.getStatus())) {
            outcomes.sent(topic, text, Outcome.ACKNOWLEDGED);
            locate(text, send, result.getOffset(), beganMs, scheduler.millis());
        } else {
            boolean rejected = !GrpcRequests.isUnknown(result.getStatus());
            outcomes.sent(topic, text, rejected ? Outcome.REJECTED : Outcome.UNKNOWN);
            send.failed(rejected);
        }
    }

    /** A result names no queue, so the send ends for the model when its message is read at the result's offset. */
    private void locate(String text, OrderModel.Send send, long offset, long beganMs, long endedMs) {
        if (restores.mayHaveLost(beganMs, endedMs) || queues.mayBeDeleted(topic, beganMs)) {
            send.failed();
            return;
        }
        queues.copies(topic, text).stream()
                .filter(copy -> copy.offset() == offset)
                .findFirst()
                .ifPresentOrElse(
                        copy -> send.acknowledged(copy.queue(), offset),
                        () -> scheduler.after(500, () -> locate(text, send, offset, beganMs, endedMs)));
    }
}
