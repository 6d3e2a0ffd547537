package io.ringmq.simulation.workload;

import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.internal.Failures;
import io.ringmq.client.producer.Message;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.OpenTransaction;
import io.ringmq.client.transaction.Transaction;
import io.ringmq.client.transaction.TransactionException;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.fault.ClockSampler;
import io.ringmq.simulation.model.TransactionModel;
import io.ringmq.simulation.model.TransactionModel.End;
import io.ringmq.simulation.model.TransactionModel.Half;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Two producers of one group that commit, roll back, contradict themselves, or leave the decision to the checker. */
public final class Transactions implements Workload {
    private static final String TOPIC = "transactions";

    /** The application's record of a transaction. */
    private static final class Local {
        final Half half;

        /** The checker's response. */
        Decision decision = Decision.UNKNOWN;

        Local(Half half) {
            this.half = half;
        }
    }

    private final SimulatedCluster cluster;
    private final Scheduler scheduler;
    private final Recovery recovery;
    private final TransactionModel model;
    private final List<TransactionalProducer> producers;
    private final Map<String, Local> database = new HashMap<>();

    public Transactions(Simulation simulation, RandomGenerator random) {
        QueueTail.manageTopic(simulation, TOPIC, TopicOptions.none(), random);
        QueueTail.followAbandoned(simulation, random);
        ClockSampler.start(simulation);
        cluster = simulation.cluster;
        scheduler = simulation.cluster.scheduler;
        recovery = new Recovery(simulation, "sends of half messages");
        recovery.repeat(() -> begin(random));
        model = simulation.model(TransactionModel.class);
        producers = Stream.of("producer", "producer-1")
                .map(machine -> TransactionalProducer.builder()
                        .runtime(simulation.cluster.sdk(machine))
                        .nameservers(SimulatedCluster.NAMESERVER)
                        .group(TOPIC + "-group")
                        .checker(this::check)
                        .build())
                .toList();
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextBoolean()) {
            begin(random);
        }
    }

    private void begin(RandomGenerator random) {
        String text = TOPIC + "-" + database.size();
        Local local = new Local(model.begin(TOPIC, text, scheduler.millis()));
        database.put(text, local);
        TransactionalProducer producer = Simulation.oneOf(producers, random);
        recovery.watch(producer.beginAsync(Message.of(TOPIC, text))).whenComplete((transaction, failure) -> {
            local.half.sendEnded(failure == null, scheduler.millis());
            if (failure == null) {
                local.half.storedIn(Clients.ringIn(cluster, transaction.toString()));
                scheduler.after(pauseMs(random), () -> decide(transaction, local, random));
            } else {
                local.decision = Decision.ROLLBACK;
            }
        });
    }

    /** Returns a pause that is mostly short, and otherwise ends near the first check. */
    static long pauseMs(RandomGenerator random) {
        return random.nextInt(8) == 0 ? random.nextInt(5_900, 6_100) : random.nextInt(20);
    }

    private void decide(Transaction transaction, Local local, RandomGenerator random) {
        End end = random.nextInt(3) == 0 ? End.ROLLBACK : End.COMMIT;
        local.decision = end == End.COMMIT ? Decision.COMMIT : Decision.ROLLBACK;
        if (random.nextInt(4) != 0) {
            send(transaction, local.half, end);
        }
        if (random.nextInt(5) == 0) {
            End second = local.half.isSingle() && random.nextBoolean() ? end.opposite() : end;
            scheduler.after(pauseMs(random), () -> send(transaction, local.half, second));
        }
    }

    private void send(Transaction transaction, Half half, End end) {
        half.requested(end, scheduler.millis());
        (end == End.COMMIT ? transaction.commitAsync() : transaction.rollbackAsync())
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        half.confirmed(end);
                    } else if (Failures.cause(failure) instanceof TransactionException refusal
                            && refusal.responseCode() == ResponseCode.ILLEGAL_OPERATION) {
                        half.rejected(end, scheduler.millis());
                    }
                });
    }

    private Decision check(OpenTransaction open) {
        String text =
                StandardCharsets.UTF_8.decode(open.message().body().duplicate()).toString();
        Local local = Objects.requireNonNull(database.get(text), text);
        local.half.checked(scheduler.millis());
        if (local.decision != Decision.UNKNOWN) {
            local.half.requested(local.decision == Decision.COMMIT ? End.COMMIT : End.ROLLBACK, scheduler.millis());
        }
        return local.decision;
    }
}
