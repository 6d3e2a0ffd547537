package io.ringmq.chaos.greedy;

import static io.ringmq.chaos.greedy.Greed.Stage.FILL;
import static io.ringmq.chaos.greedy.Greed.Stage.REMOVE;
import static io.ringmq.chaos.greedy.Greed.Stage.SURVEY;

import io.ringmq.remoting.body.BrokerBodies.DataVersion;
import io.ringmq.remoting.body.BrokerBodies.RegisterBrokerBody;
import io.ringmq.remoting.body.RouteBodies.QueueData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.body.TopicBodies.TopicConfigTable;
import io.ringmq.remoting.header.NameserverHeaders.RegisterBrokerHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Generators for a nameserver. The brokers that they invent are a cluster of their own, at {@link Stock#ownAddress}. */
final class NameserverGreeds {
    private static final String CLUSTER = "greedy";
    private static final String NAMESPACE = "greedy";
    private static final int NAME_CHARS = 64;
    private static final String BROKER = Draw.padded("greedy-0", NAME_CHARS);
    /** About what a topic with the longest name takes in a registration. */
    private static final int TOPIC_BYTES = 450;

    private static final int READ_WRITE = 6;

    private NameserverGreeds() {}

    static List<Greed> all() {
        return Stream.of(settings(), brokers(), routes())
                .flatMap(List::stream)
                .map(Greed::ofNameserver)
                .toList();
    }

    private static List<Greed> settings() {
        return List.of(
                Greed.of(
                        "key-values",
                        RequestCode.PUT_KV_CONFIG,
                        FILL,
                        d -> keyed(d).withField(
                                        "value",
                                        "\1"
                                                .repeat(d.upTo(Limit.KEY_VALUE_CHARS.value()
                                                        - NAMESPACE.length()
                                                        - NAME_CHARS)))),
                Greed.of("key-value", RequestCode.GET_KV_CONFIG, SURVEY, NameserverGreeds::keyed)
                        .orAnswered(ResponseCode.QUERY_NOT_FOUND, ""),
                Greed.of("all-key-values", RequestCode.GET_KVLIST_BY_NAMESPACE, SURVEY, NameserverGreeds::keyed)
                        .orAnswered(ResponseCode.QUERY_NOT_FOUND, ""),
                Greed.of("delete-key-values", RequestCode.DELETE_KV_CONFIG, REMOVE, NameserverGreeds::keyed),
                Greed.of("nameserver-settings", RequestCode.GET_NAMESRV_CONFIG, SURVEY, Draw::request),
                Greed.of("change-nameserver", RequestCode.UPDATE_NAMESRV_CONFIG, SURVEY, Draw::request)
                        .orAnswered(ResponseCode.NO_PERMISSION, "properties file"));
    }

    private static List<Greed> brokers() {
        int code = RequestCode.REGISTER_BROKER;
        return List.of(
                Greed.of(
                        "register-topics",
                        code,
                        FILL,
                        d -> registration(d, d.upTo(Limit.frameBodyBytes() / TOPIC_BYTES))),
                Greed.of("register-brokers", code, FILL, d -> registration(d, 1)),
                Greed.of(
                                "register-topic",
                                RequestCode.REGISTER_TOPIC_IN_NAMESRV,
                                SURVEY,
                                d -> d.request("topic", d.serial(Limit.TOPIC_CHARS.value()))
                                        .withBody(new TopicRoute(
                                                        null,
                                                        List.of(new QueueData(BROKER, 1, 1, READ_WRITE, 0)),
                                                        List.of())
                                                .encode()))
                        .orAnswered(ResponseCode.INVALID_PARAMETER, "rings register their topics themselves"),
                Greed.of("broker-heartbeat", RequestCode.BROKER_HEARTBEAT, SURVEY, d -> ofBroker(d, BROKER)),
                Greed.of(
                        "data-version",
                        RequestCode.QUERY_DATA_VERSION,
                        SURVEY,
                        d -> ofBroker(d, BROKER).withBody(DataVersion.NONE.encode())),
                Greed.of("replicas", RequestCode.GET_BROKER_MEMBER_GROUP, SURVEY, d -> ofBroker(d, BROKER)),
                Greed.of("close-broker", RequestCode.WIPE_WRITE_PERM_OF_BROKER, SURVEY, d -> ofBroker(d, BROKER)),
                Greed.of("open-broker", RequestCode.ADD_WRITE_PERM_OF_BROKER, SURVEY, d -> ofBroker(d, BROKER)),
                Greed.of(
                        "unregister-brokers",
                        RequestCode.UNREGISTER_BROKER,
                        REMOVE,
                        d -> ofBroker(d, d.serial(NAME_CHARS))));
    }

    private static List<Greed> routes() {
        return List.of(
                Greed.of("route", RequestCode.GET_ROUTEINFO_BY_TOPIC, SURVEY, d -> d.request("topic", Stock.WIDE))
                        .notoriousAs(Manner.SLOW_WRITING),
                Greed.of("all-brokers", RequestCode.GET_BROKER_CLUSTER_INFO, SURVEY, Draw::request),
                Greed.of("all-routes", RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, SURVEY, Draw::request)
                        .notoriousAs(Manner.SLOW_READING),
                Greed.of(
                        "routes-of-cluster",
                        RequestCode.GET_TOPICS_BY_CLUSTER,
                        SURVEY,
                        d -> d.request("cluster", CLUSTER)),
                Greed.of("system-routes", RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS, SURVEY, Draw::request),
                Greed.of("unit-routes", RequestCode.GET_UNIT_TOPIC_LIST, SURVEY, Draw::request),
                Greed.of("unit-subscribed-routes", RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST, SURVEY, Draw::request),
                Greed.of("other-unit-routes", RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST, SURVEY, Draw::request),
                Greed.of(
                        "delete-routes",
                        RequestCode.DELETE_TOPIC_IN_NAMESRV,
                        REMOVE,
                        d -> d.request("topic", d.serial(Limit.TOPIC_CHARS.value()))));
    }

    private static Command keyed(Draw d) {
        return d.request("namespace", NAMESPACE, "key", d.serial(NAME_CHARS));
    }

    private static Command ofBroker(Draw d, String name) {
        String address = d.stock().ownAddress();
        return d.headed(new RegisterBrokerHeader(name, address, CLUSTER, address, 0, null, false, false, 0));
    }

    private static Command registration(Draw d, int count) {
        Command request = ofBroker(d, d.serial(NAME_CHARS));
        Map<String, TopicConfig> topics = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            String name = d.newTopic();
            topics.put(name, TopicConfig.of(name, Limit.QUEUES.value(), READ_WRITE));
        }
        return request.withBody(
                new RegisterBrokerBody(new TopicConfigTable(new DataVersion(1, 1, 1), topics), List.of()).encode());
    }
}
