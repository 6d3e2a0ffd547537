package io.ringmq.simulation.workload;

import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.producer.Message;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.TransactionHeaders.ResumeCheckHalfMessageHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.ClusterSettings;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.fault.ClockSampler;
import io.ringmq.simulation.model.AbandonedModel;
import io.ringmq.simulation.model.ClockModel;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.RetentionModel;
import io.ringmq.simulation.model.TransactionModel;
import java.util.random.RandomGenerator;

/** A transaction that uses up its checks, and an operator who resumes it again and again until it is committed. */
public final class AbandonedTransaction implements Workload {
    public static final Factory FACTORY = new Factory() {
        @Override
        public void configure(ClusterSettings settings, RandomGenerator random) {
            settings.transactionCheckIntervalMs = 6_000;
        }

        @Override
        public Workload start(Simulation simulation, RandomGenerator random) {
            return new AbandonedTransaction(simulation, random);
        }
    };

    private static final String TOPIC = "abandoned";
    private static final String TEXT = "abandoned-1";
    private static final long TIMEOUT_MS = 3_000;

    private final SimulatedCluster cluster;
    private final AbandonedModel model;
    private final ClientTransport operator;

    private AbandonedTransaction(Simulation simulation, RandomGenerator random) {
        cluster = simulation.cluster;
        QueueTail.createTopic(simulation, TOPIC, TopicOptions.none(), random);
        QueueTail.followAbandoned(simulation, random);
        ClockSampler.start(simulation);
        model = simulation
                .model(Models.class)
                .add(new AbandonedModel(
                        TOPIC,
                        TEXT,
                        cluster.scheduler.millis(),
                        simulation.model(QueueModel.class),
                        simulation.model(ClockModel.class),
                        simulation.model(RetentionModel.class)));
        operator = cluster.rawClient("operator");
        TransactionalProducer.builder()
                .runtime(cluster.sdk("producer"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .group(TOPIC + "-group")
                .checker(open -> model.isDecided() ? Decision.COMMIT : Decision.UNKNOWN)
                .build()
                .begin(Message.of(TOPIC, TEXT));
        keepResuming(random);
    }

    private void keepResuming(RandomGenerator random) {
        model.toResume().ifPresent(stored -> {
            SimulatedRing ring = cluster.ring(stored.queue().ring());
            resume(Simulation.oneOf(ring.replicas, random).address(), stored.offset());
        });
        cluster.scheduler.after(TIMEOUT_MS, () -> keepResuming(random));
    }

    private void resume(String address, long offset) {
        PullMessageHeader header = new PullMessageHeader(
                GroupNames.READERS,
                TransactionModel.SET_ASIDE,
                0,
                offset,
                1,
                PullMessageHeader.SUBSCRIPTION,
                0,
                0,
                "*",
                0,
                null,
                null);
        operator.invoke(address, Command.request(RequestCode.PULL_MESSAGE, header), TIMEOUT_MS)
                .thenAccept(response -> {
                    if (response.code() == ResponseCode.SUCCESS) {
                        WireMessage message = MessageLayout.read(response.body().duplicate());
                        String id = MessageIds.encode(message.storeHost(), message.physicalOffset());
                        Command request = Command.request(
                                RequestCode.RESUME_CHECK_HALF_MESSAGE,
                                new ResumeCheckHalfMessageHeader(TransactionModel.SET_ASIDE, id));
                        operator.invoke(address, request, TIMEOUT_MS);
                    }
                });
    }

    @Override
    public void step(RandomGenerator random) {}
}
