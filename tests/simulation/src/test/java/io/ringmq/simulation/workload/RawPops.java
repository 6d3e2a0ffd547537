package io.ringmq.simulation.workload;

import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.PopBodies.BatchAck;
import io.ringmq.remoting.body.PopBodies.BatchAckBody;
import io.ringmq.remoting.body.PopBodies.QueryAssignmentBody;
import io.ringmq.remoting.body.PopBodies.RequestMode;
import io.ringmq.remoting.body.PopBodies.SetRequestModeBody;
import io.ringmq.remoting.header.PopHeaders.AckMessageHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageResponseHeader;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.ReceiptHandle;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.fault.ManagedGroup;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.PopModel;
import io.ringmq.simulation.model.QueueModel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Pops as stock consumers make them, in order or not, with long polls at any replica and batch acknowledgements. */
public final class RawPops implements Workload {
    private static final String TOPIC = "raw-pops";
    private static final long POLL_MS = 2_000;
    private static final long TIMEOUT_MS = 3_000;

    /** A consumed message, with its delivery unless the pops are ordered. */
    private record Consumed(ReceiptHandle handle, PopModel.@Nullable Popped popped) {}

    /** The ordered responses for a queue that are known to have arrived in the order in which the ring made them. */
    private static final class Run {
        long epoch;
        long lastResponseMs;
        long lastPopMs;
        boolean mayBeOvertaken;

        /** Starts another run at and after a response that the previous one has overtaken. */
        void received(long requestMs, long popMs, long nowMs) {
            boolean overtaken = requestMs <= lastResponseMs && popMs <= lastPopMs;
            epoch += overtaken || mayBeOvertaken ? 1 : 0;
            mayBeOvertaken = overtaken;
            lastPopMs = popMs;
            lastResponseMs = nowMs;
        }
    }

    private final SimulatedCluster cluster;
    private final KeyedSends sends;
    private final PopModel model;
    private final GroupModel.Group group;
    private final ClientTransport operator;
    private final boolean ordered;
    private final Map<QueueModel.Queue, Run> runs = new HashMap<>();

    public RawPops(Simulation simulation, RandomGenerator random) {
        cluster = simulation.cluster;
        operator = cluster.rawClient("operator");
        ordered = random.nextBoolean();
        sends = new KeyedSends(simulation, TOPIC, KeyedSends.Retries.IDEMPOTENT, true, random);
        model = simulation.model(PopModel.class);
        group = simulation.model(GroupModel.class).add(TOPIC + "-group", TOPIC);
        ManagedGroup.of(simulation, group.name).create(1_000).deletable(group);
        sends.repeatAfterFaults(() -> send(random));
        for (String machine : List.of("consumer-0", "consumer-1")) {
            ClientTransport client = cluster.rawClient(machine);
            cluster.rings.forEach(ring -> pop(client, ring, random));
        }
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextInt(3) == 0) {
            send(random);
        }
        if (random.nextInt(50) == 0) {
            setMode(address(Simulation.oneOf(cluster.rings, random), random), random);
        }
    }

    private void send(RandomGenerator random) {
        model.sent(sends.send(random), group, Integer.MAX_VALUE, cluster.scheduler.millis());
    }

    /** Sets the mode that stock push consumers are assigned, and asks for it. It must not affect pops. */
    private void setMode(String address, RandomGenerator random) {
        RequestMode mode = random.nextBoolean() ? RequestMode.POP : RequestMode.PULL;
        Command set = Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE, Map.of())
                .withBody(new SetRequestModeBody(TOPIC, group.name, mode, 0).encode());
        // This client sends no heartbeat, so only a broadcasting consumer is assigned queues.
        MessageModel model = mode == RequestMode.POP ? MessageModel.CLUSTERING : MessageModel.BROADCASTING;
        Command query = Command.request(RequestCode.QUERY_ASSIGNMENT, Map.of())
                .withBody(new QueryAssignmentBody(TOPIC, group.name, "raw", "AVG", model).encode());
        operator.invoke(address, set, TIMEOUT_MS).thenRun(() -> operator.invoke(address, query, TIMEOUT_MS));
    }

    private void pop(ClientTransport client, SimulatedRing ring, RandomGenerator random) {
        long nowMs = cluster.scheduler.millis();
        PopMessageHeader header = new PopMessageHeader(
                group.name,
                TOPIC,
                random.nextBoolean() ? -1 : random.nextInt(QueueTail.QUEUES),
                random.nextInt(1, 33),
                random.nextInt(200, 3_000),
                POLL_MS,
                nowMs,
                PopMessageHeader.INIT_MIN,
                null,
                null,
                ordered,
                null);
        client.invoke(address(ring, random), Command.request(RequestCode.POP_MESSAGE, header), TIMEOUT_MS)
                .whenComplete((response, failure) -> cluster.scheduler.execute(() -> {
                    if (response != null && response.code() == ResponseCode.SUCCESS) {
                        acknowledge(client, ring, consume(ring, header, response, random), random);
                    }
                    cluster.scheduler.after(random.nextInt(1_000), () -> pop(client, ring, random));
                }));
    }

    /** Consumes the first messages of a response, mostly all, and returns their handles. */
    private List<Consumed> consume(
            SimulatedRing ring, PopMessageHeader request, Command response, RandomGenerator random) {
        PopMessageResponseHeader header = PopMessageResponseHeader.parse(response);
        long nowMs = cluster.scheduler.millis();
        List<Consumed> handles = new ArrayList<>();
        List<WireMessage> messages = MessageLayout.readAll(response.body().duplicate());
        int consumed = random.nextInt(5) == 0 ? random.nextInt(messages.size() + 1) : messages.size();
        Set<Integer> begun = new HashSet<>();
        for (WireMessage message : messages) {
            String text = StandardCharsets.UTF_8.decode(message.body()).toString();
            boolean consumes = handles.size() < consumed;
            PopModel.Popped popped = null;
            if (!ordered) {
                popped = model.received(text, message.reconsumeTimes(), request.bornMs(), request.invisibleMs(), nowMs);
            } else if (consumes) {
                QueueModel.Queue queue = new QueueModel.Queue(TOPIC, ring.name, message.queueId());
                Run run = runs.computeIfAbsent(queue, any -> new Run());
                if (begun.add(message.queueId())) {
                    run.received(request.bornMs(), header.popTimeMs(), nowMs);
                }
                group.calledInOrder(queue, message.queueOffset(), "pops", run.epoch, true, nowMs);
            }
            if (consumes) {
                group.consumed(text, nowMs);
                handles.add(new Consumed(handle(ring, header, message, messages), popped));
            }
        }
        return handles;
    }

    private static ReceiptHandle handle(
            SimulatedRing ring, PopMessageResponseHeader header, WireMessage message, List<WireMessage> all) {
        String redelivery = MessageProperties.find(message.properties(), PropertyNames.POP_CK);
        if (redelivery != null) {
            return ReceiptHandle.parse(redelivery);
        }
        long startOffset = all.stream()
                .filter(other -> other.queueId() == message.queueId()
                        && MessageProperties.find(other.properties(), PropertyNames.POP_CK) == null)
                .mapToLong(WireMessage::queueOffset)
                .min()
                .orElseThrow();
        return new ReceiptHandle(
                startOffset,
                header.popTimeMs(),
                header.invisibleMs(),
                header.reviveQueueId(),
                ReceiptHandle.NORMAL,
                ring.name,
                message.queueId(),
                message.queueOffset());
    }

    private void acknowledge(
            ClientTransport client, SimulatedRing ring, List<Consumed> messages, RandomGenerator random) {
        List<BatchAck> batch = new ArrayList<>();
        boolean batches = random.nextBoolean();
        List<Consumed> inBatch = new ArrayList<>();
        for (Consumed message : messages) {
            ReceiptHandle handle = message.handle;
            if (batches || !handle.retryFlag().equals(ReceiptHandle.NORMAL)) {
                inBatch.add(message);
                batch.add(new BatchAck(
                        group.name,
                        TOPIC,
                        handle.retryFlag(),
                        handle.startOffset(),
                        handle.queueId(),
                        handle.reviveQueueId(),
                        handle.popTimeMs(),
                        handle.invisibleMs(),
                        List.of(handle.offset())));
            } else {
                AckMessageHeader header =
                        new AckMessageHeader(group.name, TOPIC, handle.queueId(), handle.encode(), handle.offset());
                client.invoke(address(ring, random), Command.request(RequestCode.ACK_MESSAGE, header), TIMEOUT_MS)
                        .thenAccept(response -> acknowledged(List.of(message), response));
            }
        }
        if (!batch.isEmpty()) {
            Command request = Command.request(RequestCode.BATCH_ACK_MESSAGE, Map.of())
                    .withBody(new BatchAckBody(ring.name, batch).encode());
            client.invoke(address(ring, random), request, TIMEOUT_MS)
                    .thenAccept(response -> acknowledged(inBatch, response));
        }
    }

    private void acknowledged(List<Consumed> messages, Command response) {
        boolean decided = response.code() == ResponseCode.SUCCESS || response.code() == ResponseCode.NO_MESSAGE;
        for (Consumed message : messages) {
            if (message.popped != null && decided) {
                message.popped.acknowledgedIfHidden(cluster.scheduler.millis());
            }
        }
    }

    private static String address(SimulatedRing ring, RandomGenerator random) {
        return Simulation.oneOf(ring.replicas, random).address();
    }
}
