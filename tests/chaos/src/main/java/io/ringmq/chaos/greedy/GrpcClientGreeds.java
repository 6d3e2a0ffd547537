package io.ringmq.chaos.greedy;

import static apache.rocketmq.v2.MessagingServiceGrpc.getHeartbeatMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getNotifyClientTerminationMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getQueryAssignmentMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getQueryRouteMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getSyncLiteSubscriptionMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getTelemetryMethod;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.TelemetryCommand;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.protocol.RequestCode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Generators for the RPCs by which a client finds its way, comes and goes. */
final class GrpcClientGreeds {
    /** Names are short, since a route repeats that of its topic for each queue. */
    private static final String ROUTED = "greedy-r";

    private static final String ORDERED = "greedy-ordered";
    private static final int ROUTED_QUEUES = 32_768;

    /** Of a topic in settings, with a name that nobody has used. */
    private static final int TOPIC_BYTES = 18;

    /** For the fields that a request has beside its list. */
    static final int SPARE_FIELDS = 32;

    private GrpcClientGreeds() {}

    static List<GrpcGreed> all() {
        return List.of(
                GrpcGreed.prepared("route-wide", getQueryRouteMethod(), GrpcClientGreeds::wideRoutes)
                        .notoriousAs(Manner.SLOW_READING, Manner.SWARM),
                GrpcGreed.of("route-unknown", getQueryRouteMethod(), d -> route(d.newTopic()))
                        .orAnswered(Code.TOPIC_NOT_FOUND)
                        .notoriousAs(Manner.SWARM, Manner.CROWD),
                GrpcGreed.prepared("assignments", getQueryAssignmentMethod(), GrpcClientGreeds::assignments)
                        .notoriousAs(Manner.SLOW_READING, Manner.SWARM),
                GrpcGreed.of("settings-topics", getTelemetryMethod(), GrpcClientGreeds::producer)
                        .notoriousAs(Manner.SWARM, Manner.SLOW_WRITING),
                GrpcGreed.of("settings-filters", getTelemetryMethod(), GrpcClientGreeds::consumer)
                        .notoriousAs(Manner.CROWD),
                GrpcGreed.of(
                                "heartbeats",
                                getHeartbeatMethod(),
                                d -> HeartbeatRequest.newBuilder()
                                        .setGroup(resource(d.newGroup()))
                                        .build())
                        .notoriousAs(Manner.SWARM)
                        .filling(),
                GrpcGreed.of(
                        "goodbyes",
                        getNotifyClientTerminationMethod(),
                        d -> NotifyClientTerminationRequest.newBuilder()
                                .setGroup(resource(Stock.GROUP))
                                .build()),
                GrpcGreed.of(
                                "lite",
                                getSyncLiteSubscriptionMethod(),
                                d -> SyncLiteSubscriptionRequest.newBuilder()
                                        .addAllLiteTopicSet(Collections.nCopies(d.upTo(Limit.GRPC_FIELDS), "a"))
                                        .build())
                        .orAnswered(Code.NOT_IMPLEMENTED));
    }

    static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    /** They are only echoed. */
    static Endpoints endpoints(int addresses) {
        return Endpoints.newBuilder()
                .addAllAddresses(Collections.nCopies(
                        addresses, Address.newBuilder().setHost("a").build()))
                .build();
    }

    static QueryRouteRequest route(String topic) {
        return QueryRouteRequest.newBuilder()
                .setTopic(resource(topic))
                .setEndpoints(endpoints(1))
                .build();
    }

    private static void routed(Draw d) {
        d.must(RequestCode.UPDATE_AND_CREATE_TOPIC, e -> CatalogGreeds.topic(e, ROUTED, e.upTo(ROUTED_QUEUES), ""));
    }

    private static Supplier<QueryRouteRequest> wideRoutes(Draw d, GrpcAsker asker) {
        routed(d);
        return () -> route(ROUTED).toBuilder()
                .setEndpoints(endpoints(d.upTo(Limit.GRPC_ENDPOINTS)))
                .build();
    }

    /** A group that consumes in order is assigned each queue. */
    private static Supplier<QueryAssignmentRequest> assignments(Draw d, GrpcAsker asker) {
        routed(d);
        SubscriptionGroupBody group = new SubscriptionGroupBody(
                ORDERED,
                true,
                true,
                true,
                true,
                1,
                1,
                SubscriptionGroupBody.CUSTOMIZED_RETRY,
                0,
                1,
                true,
                0,
                1,
                Map.of());
        d.must(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, e -> e.request().withBody(group.encode()));
        return () -> QueryAssignmentRequest.newBuilder()
                .setTopic(resource(ROUTED))
                .setGroup(resource(ORDERED))
                .setEndpoints(endpoints(d.upTo(Limit.GRPC_ENDPOINTS)))
                .build();
    }

    /** The node looks for the route of each. */
    private static TelemetryCommand producer(Draw d) {
        return producer(d.times(d.upTo(Limit.GRPC_SETTINGS_BYTES.value() / TOPIC_BYTES), i -> d.name(1)));
    }

    static TelemetryCommand producer(List<String> topics) {
        Settings.Builder settings = Settings.newBuilder();
        topics.forEach(topic -> settings.getPublishingBuilder().addTopics(resource(topic)));
        return TelemetryCommand.newBuilder().setSettings(settings).build();
    }

    private static TelemetryCommand consumer(Draw d) {
        Settings.Builder settings = Settings.newBuilder();
        settings.getSubscriptionBuilder().setGroup(resource(Stock.GROUP));
        for (String topic : List.of(Stock.IDLE, Stock.MANY)) {
            settings.getSubscriptionBuilder()
                    .addSubscriptionsBuilder()
                    .setTopic(resource(topic))
                    .setExpression(GrpcConsumerGreeds.tags(d));
        }
        return TelemetryCommand.newBuilder().setSettings(settings).build();
    }
}
