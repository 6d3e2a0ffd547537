package io.ringmq.simulation.workload;

import io.ringmq.client.consumer.Filter;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueryConsumerOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.cluster.SimulatedRing;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Consumes a topic in one ring as a stock push consumer does. Only heartbeats carry its subscription, its commits are
 * one-way, and it stays at a former leader until it refreshes its route. It often continues at the group's offset, as
 * another member would after a rebalance.
 */
final class StockConsumer {
    private static final long HOLD_MS = 4_000;
    private static final long TIMEOUT_MS = 30_000;
    private static final long AFTER_FAILURE_MS = 2_000;
    private static final int MAX_REFRESH_MS = 10_000;

    /** What a group reads, and the recorder of the properties of the messages that it receives. */
    record Subscription(String group, String topic, Filter filter, Consumer<Map<String, String>> received) {}

    private final Scheduler scheduler;
    private final ClientTransport client;
    private final SimulatedRing ring;
    private final Subscription subscription;
    private final List<String> tags;
    private final RandomGenerator random;
    private Replica routed;
    private long version = 1;

    private StockConsumer(
            Simulation simulation, SimulatedRing ring, Subscription subscription, RandomGenerator random) {
        scheduler = simulation.cluster.scheduler;
        client = simulation.cluster.rawClient("consumer-0");
        this.ring = ring;
        this.subscription = subscription;
        this.random = random;
        Filter filter = subscription.filter;
        tags = filter.isSql() || filter.equals(Filter.all())
                ? List.of()
                : List.of(filter.expression().split(" *\\|\\| *"));
        routed = ring.replicas.get(0);
    }

    static void start(Simulation simulation, Subscription subscription, RandomGenerator random) {
        for (SimulatedRing ring : simulation.cluster.rings) {
            StockConsumer consumer = new StockConsumer(simulation, ring, subscription, random);
            consumer.refresh();
            for (int queueId = 0; queueId < QueueTail.QUEUES; queueId++) {
                consumer.resume(queueId);
            }
        }
    }

    /** Refreshes the route, and sends a heartbeat to every replica. */
    private void refresh() {
        routed = Objects.requireNonNullElse(ring.leader(), routed);
        SubscriptionBody body = new SubscriptionBody(
                subscription.topic,
                subscription.filter.expression(),
                filterType(),
                tags,
                tags.stream().map(String::hashCode).toList(),
                version,
                false);
        ConsumerData consumer = new ConsumerData(
                subscription.group,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                List.of(body),
                false);
        Command heartbeat = Command.request(RequestCode.HEART_BEAT, Map.of())
                .withBody(new HeartbeatBody(subscription.group, List.of(), List.of(consumer), 0, false).encode());
        ring.replicas.forEach(replica -> client.invoke(replica.address(), heartbeat, TIMEOUT_MS));
        scheduler.after(random.nextInt(MAX_REFRESH_MS / 4, MAX_REFRESH_MS), this::refresh);
    }

    private String filterType() {
        return subscription.filter.isSql() ? "SQL92" : "TAG";
    }

    private void resume(int queueId) {
        Runnable retry = () -> resume(queueId);
        Header header = new QueryConsumerOffsetHeader(subscription.group, subscription.topic, queueId, true);
        call(Command.request(RequestCode.QUERY_CONSUMER_OFFSET, header), retry, response -> {
            switch (response.code()) {
                case ResponseCode.SUCCESS ->
                    pull(queueId, OffsetResponseHeader.parse(response).offset());
                case ResponseCode.QUERY_NOT_FOUND -> pull(queueId, 0);
                default -> scheduler.after(AFTER_FAILURE_MS, retry);
            }
        });
    }

    private void pull(int queueId, long offset) {
        Runnable retry = () -> pull(queueId, offset);
        int flags = PullMessageHeader.SUSPEND | (offset > 0 ? PullMessageHeader.COMMIT_OFFSET : 0);
        Header header = new PullMessageHeader(
                subscription.group,
                subscription.topic,
                queueId,
                offset,
                random.nextInt(1, 33),
                flags,
                offset,
                HOLD_MS,
                null,
                version,
                filterType(),
                null);
        call(Command.request(RequestCode.PULL_MESSAGE, header), retry, response -> {
            switch (response.code()) {
                case ResponseCode.SUCCESS, ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY -> {
                    MessageLayout.readAll(response.body().duplicate()).forEach(this::consume);
                    proceed(queueId, PullMessageResponseHeader.parse(response).nextBeginOffset());
                }
                case ResponseCode.PULL_OFFSET_MOVED -> {
                    commit(queueId, PullMessageResponseHeader.parse(response).nextBeginOffset());
                    scheduler.after(random.nextInt(1_000), () -> resume(queueId));
                }
                default -> scheduler.after(AFTER_FAILURE_MS, retry);
            }
        });
    }

    private void consume(WireMessage message) {
        Map<String, String> properties = MessageProperties.parse(message.properties());
        if (tags.isEmpty() || tags.contains(properties.get("TAGS"))) {
            subscription.received.accept(properties);
        }
    }

    private void proceed(int queueId, long offset) {
        int choice = random.nextInt(20);
        if (choice < 5) {
            commit(queueId, offset);
        }
        if (choice == 0) {
            version++;
            resume(queueId);
        } else {
            scheduler.after(random.nextInt(500), () -> pull(queueId, offset));
        }
    }

    private void commit(int queueId, long offset) {
        Header header = new UpdateConsumerOffsetHeader(subscription.group, subscription.topic, queueId, offset);
        client.sendOneway(
                routed.address(),
                Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, header).oneway());
    }

    private void call(Command request, Runnable retry, Consumer<Command> onResponse) {
        client.invoke(routed.address(), request, TIMEOUT_MS).whenComplete((response, failure) -> {
            if (response == null) {
                scheduler.after(AFTER_FAILURE_MS, retry);
            } else {
                scheduler.execute(() -> onResponse.accept(response));
            }
        });
    }
}
