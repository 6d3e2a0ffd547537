package io.ringmq.simulation.workload;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.SendResultEntry;
import io.ringmq.remoting.message.RecallHandle;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.GrpcClient;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.model.TimerModel;
import io.ringmq.simulation.model.TimerModel.Timed;
import java.util.List;
import java.util.random.RandomGenerator;

/** Messages with delivery times over gRPC, and recalls before, at and after their time. */
public final class GrpcTimers implements Workload {
    private static final String TOPIC = "grpc-timers";

    private final Scheduler scheduler;
    private final TimerModel model;
    private final boolean deduplicated;
    private final GrpcClient client;
    private final Recovery recovery;
    private int sent;

    public GrpcTimers(Simulation simulation, RandomGenerator random) {
        deduplicated = random.nextInt(4) != 0;
        GrpcSends.createTopic(simulation, TOPIC, deduplicated, random);
        scheduler = simulation.cluster.scheduler;
        model = simulation.model(TimerModel.class);
        client = new GrpcClient(simulation.cluster, "producer", GrpcRequests.producer(TOPIC), command -> {}, random);
        recovery = new Recovery(simulation, "sends of timed messages over gRPC");
        recovery.repeat(() -> begin(random));
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            begin(random);
        }
    }

    private void begin(RandomGenerator random) {
        String text = TOPIC + "-" + ++sent;
        long delayMs = (long) Math.pow(2, random.nextDouble(5, 14.5));
        long dueMs = scheduler.millis() + delayMs;
        Message.Builder message = GrpcRequests.message(TOPIC, text);
        message.getSystemPropertiesBuilder()
                .getDeliveryTimestampBuilder()
                .setSeconds(dueMs / 1_000)
                .setNanos((int) (dueMs % 1_000) * 1_000_000);
        boolean recalls = random.nextInt(3) == 0;
        long recallAfterMs = random.nextBoolean() ? random.nextLong(delayMs) : delayMs - random.nextInt(30);
        Timed timed = model.begin(TOPIC, text, TimerModel.Kind.ABSOLUTE, scheduler.millis(), delayMs, deduplicated);
        GrpcRequests.send(client, List.of(message.build()), recovery, results -> {
            SendResultEntry result = results.get(0);
            timed.sendEnded(GrpcRequests.isOk(result.getStatus()), scheduler.millis());
            if (result.getRecallHandle().isEmpty()) {
                return;
            }
            timed.storedIn(RecallHandle.parse(result.getRecallHandle()).brokerName());
            if (recalls) {
                scheduler.after(recallAfterMs, () -> recall(result.getRecallHandle(), timed));
            }
        });
    }

    private void recall(String handle, Timed timed) {
        RecallMessageRequest request = RecallMessageRequest.newBuilder()
                .setTopic(GrpcRequests.resource(TOPIC))
                .setRecallHandle(handle)
                .build();
        timed.recallBegan();
        client.unary(MessagingServiceGrpc.getRecallMessageMethod(), request, response -> {
            if (GrpcRequests.isOk(response.getStatus())) {
                timed.recallSucceeded();
            } else {
                timed.recallFailed(!GrpcRequests.isUnknown(response.getStatus()));
            }
        });
    }
}
