package io.ringmq.simulation.workload;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.remoting.body.ClientBodies.RunningInfoBody;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.header.OffsetHeaders.QueryConsumerOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.WatchQueueModel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The part of a stock push consumer that concerns watch queues: its heartbeats, its running info, and the route and queues of its retry topic. */
public final class WatchingConsumer implements Workload {
    private static final long POLL_MS = 3_000;
    private static final long TIMEOUT_MS = 2_000;

    private final SimulatedCluster cluster;
    private final String group;
    private final boolean isOrdered;
    private final WatchQueueModel model;
    private final ClientTransport client;

    private WatchingConsumer(Simulation simulation, String group, boolean isOrdered) {
        this.group = group;
        this.isOrdered = isOrdered;
        cluster = simulation.cluster;
        model = simulation.model(Models.class).add(new WatchQueueModel(isOrdered, this::areOffered));
        client = cluster.rawClient(
                isOrdered ? "consumer-1" : "consumer-0",
                HandlerTable.builder()
                        .on(RequestCode.GET_CONSUMER_RUNNING_INFO, Cost.EVENT_LOOP, this::describe)
                        .build());
        poll();
    }

    /** Starts an ordered and a concurrent consumer, which need no steps. */
    public static Workload start(Simulation simulation, RandomGenerator random) {
        var _ = new WatchingConsumer(simulation, "stock-ordered", true);
        return new WatchingConsumer(simulation, "stock-push", false);
    }

    @Override
    public void step(RandomGenerator random) {}

    private boolean areOffered() {
        return !cluster.settings.oneAddress
                && running()
                        .anyMatch(ring -> ring.view().featureLevel() >= FeatureLevel.LEVEL_6
                                && ring.view().topic(TopicNames.retry(group)) != null);
    }

    private void poll() {
        ConsumerData data = new ConsumerData(
                group,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET,
                List.of(),
                false);
        Command heartbeat = Command.request(RequestCode.HEART_BEAT, Map.of())
                .withBody(new HeartbeatBody(group, List.of(), List.of(data), 0, false).encode());
        cluster.rings.stream()
                .flatMap(ring -> ring.replicas.stream())
                .forEach(replica -> client.invoke(replica.address(), heartbeat, TIMEOUT_MS));
        fetchRoute();
        cluster.scheduler.after(POLL_MS, this::poll);
    }

    private void describe(Command request, Responder responder) {
        Map<String, String> properties = new TreeMap<>(Map.of(
                "PROP_CLIENT_VERSION", "V5_5_0",
                "PROP_CONSUME_TYPE", "CONSUME_PASSIVELY",
                "PROP_CONSUMEORDERLY", String.valueOf(isOrdered),
                "offsetStore", "org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore@1",
                "allocateMessageQueueStrategy",
                        "org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely@2"));
        responder.reply(
                request.reply(ResponseCode.SUCCESS, null).withBody(new RunningInfoBody(properties, null).encode()));
    }

    private void fetchRoute() {
        Command request = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", TopicNames.retry(group)));
        var _ = client.invoke(SimulatedCluster.NAMESERVER, request, TIMEOUT_MS)
                .thenAcceptAsync(
                        response -> {
                            List<BrokerData> watched = response.code() != ResponseCode.SUCCESS
                                    ? List.of()
                                    : TopicRoute.decode(response.body()).brokerDatas().stream()
                                            .filter(broker ->
                                                    broker.brokerName().endsWith(BrokerNames.WATCH_SUFFIX))
                                            .toList();
                            model.routed(!watched.isEmpty());
                            watched.stream().distinct().forEach(this::use);
                        },
                        cluster.scheduler);
    }

    private void use(BrokerData watched) {
        String topic = TopicNames.retry(group);
        for (Command request : List.of(
                Command.request(
                        RequestCode.QUERY_CONSUMER_OFFSET, new QueryConsumerOffsetHeader(group, topic, 0, true)),
                Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader(group, topic, 0, 0)),
                Command.request(
                        RequestCode.PULL_MESSAGE,
                        new PullMessageHeader(
                                group, topic, 0, 0, 1, PullMessageHeader.SUSPEND, 0, 1_000, "*", 0, null, null)))) {
            watched.brokerAddrs()
                    .values()
                    .forEach(address ->
                            client.invoke(address, request.withField("bname", watched.brokerName()), TIMEOUT_MS));
        }
        if (running().anyMatch(ring -> ring.view().committedOffset(group, topic, 0) >= 0)) {
            model.stored();
        }
    }

    private Stream<Ring> running() {
        return cluster.rings.stream()
                .flatMap(ring -> ring.replicas.stream())
                .flatMap(replica -> Stream.ofNullable(replica.ring()));
    }
}
