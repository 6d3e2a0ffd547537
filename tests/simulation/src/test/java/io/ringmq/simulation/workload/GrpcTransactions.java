package io.ringmq.simulation.workload;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.TransactionResolution;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.GrpcClient;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.model.TransactionModel;
import io.ringmq.simulation.model.TransactionModel.End;
import io.ringmq.simulation.model.TransactionModel.Half;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Two gRPC producers that commit, roll back, contradict themselves, or wait for a check on their Telemetry streams. */
public final class GrpcTransactions implements Workload {
    private static final String TOPIC = "grpc-transactions";

    private final SimulatedCluster cluster;
    private final Scheduler scheduler;
    private final Recovery recovery;
    private final TransactionModel model;
    private final RandomGenerator random;
    private final List<GrpcClient> producers;
    private final Map<String, Half> halves = new HashMap<>();

    /** The responses of the checker. */
    private final Map<String, End> decisions = new HashMap<>();

    public GrpcTransactions(Simulation simulation, RandomGenerator random) {
        GrpcSends.createTopic(simulation, TOPIC, false, random);
        QueueTail.followAbandoned(simulation, random);
        cluster = simulation.cluster;
        scheduler = cluster.scheduler;
        recovery = new Recovery(simulation, "sends of half messages over gRPC");
        recovery.repeat(this::begin);
        model = simulation.model(TransactionModel.class);
        this.random = random;
        producers = Stream.of("producer", "producer-1")
                .map(machine ->
                        new GrpcClient(simulation.cluster, machine, GrpcRequests.producer(TOPIC), this::check, random))
                .toList();
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            begin();
        }
    }

    private void begin() {
        String text = TOPIC + "-" + halves.size();
        Half half = model.begin(TOPIC, text, scheduler.millis());
        halves.put(text, half);
        Message.Builder message = GrpcRequests.message(TOPIC, text);
        message.getSystemPropertiesBuilder().setMessageType(MessageType.TRANSACTION);
        GrpcRequests.send(Simulation.oneOf(producers, random), List.of(message.build()), recovery, results -> {
            boolean stored = GrpcRequests.isOk(results.get(0).getStatus());
            half.sendEnded(stored, scheduler.millis());
            if (stored) {
                half.storedIn(Clients.ringIn(cluster, results.get(0).getTransactionId()));
                scheduler.after(
                        Transactions.pauseMs(random),
                        () -> decide(text, half, results.get(0).getTransactionId()));
            } else {
                decisions.put(text, End.ROLLBACK);
            }
        });
    }

    private void decide(String text, Half half, String id) {
        End end = random.nextInt(3) == 0 ? End.ROLLBACK : End.COMMIT;
        decisions.put(text, end);
        if (random.nextInt(4) != 0) {
            end(half, id, end);
        }
        if (random.nextInt(5) == 0) {
            End second = half.isSingle() && random.nextBoolean() ? end.opposite() : end;
            scheduler.after(Transactions.pauseMs(random), () -> end(half, id, second));
        }
    }

    private void end(Half half, String id, End end) {
        EndTransactionRequest request = EndTransactionRequest.newBuilder()
                .setTopic(GrpcRequests.resource(TOPIC))
                .setTransactionId(id)
                .setResolution(end == End.COMMIT ? TransactionResolution.COMMIT : TransactionResolution.ROLLBACK)
                .build();
        half.requested(end, scheduler.millis());
        Simulation.oneOf(producers, random).unary(MessagingServiceGrpc.getEndTransactionMethod(), request, response -> {
            if (GrpcRequests.isOk(response.getStatus())) {
                half.confirmed(end);
            } else if (response.getStatus().getCode() == Code.PRECONDITION_FAILED) {
                half.rejected(end, scheduler.millis());
            }
        });
    }

    private void check(TelemetryCommand command) {
        if (!command.hasRecoverOrphanedTransactionCommand()) {
            return;
        }
        RecoverOrphanedTransactionCommand check = command.getRecoverOrphanedTransactionCommand();
        String text = check.getMessage().getBody().toStringUtf8();
        Half half = Objects.requireNonNull(halves.get(text), text);
        half.checked(scheduler.millis());
        End decision = decisions.get(text);
        if (decision != null) {
            end(half, check.getTransactionId(), decision);
        }
    }
}
