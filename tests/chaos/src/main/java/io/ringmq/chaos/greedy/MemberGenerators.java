package io.ringmq.chaos.greedy;

import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.FILL;
import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.USE;

import io.ringmq.remoting.body.HeartbeatBodies.CheckClientBody;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.HeartbeatBodies.ProducerData;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.body.OffsetBodies.ClientOffsetsBody;
import io.ringmq.remoting.body.PopBodies.QueryAssignmentBody;
import io.ringmq.remoting.header.GroupHeaders.UnregisterClientHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Generators for the members of groups, and for the requests that a node forwards to them. */
final class MemberGenerators {
    /** The member that {@link #join} makes, and its groups. */
    static final String CLIENT = "greedy-client";

    static final String PRODUCERS = "greedy-members";

    private static final int ID_CHARS = 255;
    /** The approximate size of an item in JSON, with the longest names. */
    private static final int CONSUMER_BYTES = 600;

    private static final int SUBSCRIPTION_BYTES = 300;
    private static final int QUEUE_BYTES = 200;
    private static final int PRODUCER_BYTES = 140;
    private static final int TAGS_BYTES = 256 << 10;
    private static final int MEMBERS = 50;

    private MemberGenerators() {}

    static List<RemotingGenerator> all() {
        return Stream.of(heartbeats(), others(), lists(), forwardedRequests())
                .flatMap(List::stream)
                .toList();
    }

    private static List<RemotingGenerator> heartbeats() {
        int code = RequestCode.HEART_BEAT;
        int available = Limit.HEARTBEAT_BYTES.value() - 2 * Limit.CLIENT_ID_CHARS.value();
        return List.of(
                RemotingGenerator.of(
                                "heartbeat-of-producer-groups",
                                code,
                                FILL,
                                d -> heartbeat(
                                        d,
                                        d.name(ID_CHARS),
                                        d.times(
                                                d.upTo(available / PRODUCER_BYTES),
                                                i -> new ProducerData(d.newGroup())),
                                        List.of()))
                        .withPriorityPatterns(LoadPattern.FLOOD),
                RemotingGenerator.of(
                        "heartbeat-of-consumer-groups",
                        code,
                        FILL,
                        d -> consuming(
                                d,
                                d.times(
                                        d.upTo(available / CONSUMER_BYTES),
                                        i -> consumer(d.newGroup(), List.of(all(RingFixture.WIDE)))))),
                RemotingGenerator.of(
                        "heartbeat-of-long-id",
                        code,
                        FILL,
                        d -> heartbeat(
                                d,
                                d.name(d.upTo(Limit.CLIENT_ID_CHARS)),
                                List.of(new ProducerData(PRODUCERS)),
                                List.of())),
                RemotingGenerator.of(
                                "heartbeat-of-members",
                                code,
                                FILL,
                                d -> consuming(d, List.of(consumer(RingFixture.GROUP, List.of(all(RingFixture.WIDE))))))
                        .withPriorityPatterns(LoadPattern.CROWD),
                RemotingGenerator.of(
                        "heartbeat-of-subscriptions",
                        code,
                        FILL,
                        d -> consuming(
                                d,
                                List.of(consumer(
                                        d.newGroup(),
                                        d.times(d.upTo(available / SUBSCRIPTION_BYTES), i -> all(d.newTopic())))))),
                RemotingGenerator.of(
                        "heartbeat-of-tags",
                        code,
                        FILL,
                        d -> consuming(
                                d,
                                List.of(consumer(
                                        d.newGroup(),
                                        d.times(d.upTo(available / TAGS_BYTES), i -> tags(d, d.newTopic(), 0)))))));
    }

    private static List<RemotingGenerator> others() {
        return List.of(
                RemotingGenerator.of(
                        "leave",
                        RequestCode.UNREGISTER_CLIENT,
                        USE,
                        d -> d.withHeader(new UnregisterClientHeader(d.name(ID_CHARS), PRODUCERS, RingFixture.GROUP))),
                RemotingGenerator.of(
                        "check-filter",
                        RequestCode.CHECK_CLIENT_CONFIG,
                        USE,
                        d -> checking(
                                d,
                                new SubscriptionBody(
                                        RingFixture.MANY,
                                        ConsumeGenerators.expression(d),
                                        "SQL92",
                                        List.of(),
                                        List.of(),
                                        0,
                                        false))),
                RemotingGenerator.of(
                        "check-tags",
                        RequestCode.CHECK_CLIENT_CONFIG,
                        USE,
                        d -> checking(d, tags(d, RingFixture.MANY, d.upTo(Limit.BODY_ITEMS) / 2))));
    }

    private static List<RemotingGenerator> lists() {
        return Stream.of(
                        RemotingGenerator.of(
                                "members", RequestCode.GET_CONSUMER_LIST_BY_GROUP, USE, MemberGenerators::ofGroup),
                        RemotingGenerator.of(
                                "consumers", RequestCode.GET_CONSUMER_CONNECTION_LIST, USE, MemberGenerators::ofGroup),
                        RemotingGenerator.of(
                                "producers",
                                RequestCode.GET_PRODUCER_CONNECTION_LIST,
                                USE,
                                d -> d.request("producerGroup", PRODUCERS)),
                        RemotingGenerator.of(
                                "subscription",
                                RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER,
                                USE,
                                MemberGenerators::ofGroup),
                        RemotingGenerator.of(
                                "clients",
                                RequestCode.LIST_CLIENTS,
                                USE,
                                d -> d.request(
                                        "consumerGroup",
                                        RingFixture.GROUP,
                                        "offset",
                                        0,
                                        "limit",
                                        SurveyGenerators.PAGE)),
                        RemotingGenerator.of(
                                "assignment",
                                RequestCode.QUERY_ASSIGNMENT,
                                USE,
                                d -> d.request()
                                        .withBody(new QueryAssignmentBody(
                                                        RingFixture.WIDE,
                                                        RingFixture.GROUP,
                                                        CLIENT,
                                                        "AVG",
                                                        MessageModel.BROADCASTING)
                                                .encode())))
                .map(generator -> generator.after(MemberGenerators::joinAsMany))
                .toList();
    }

    private static List<RemotingGenerator> forwardedRequests() {
        return List.of(
                RemotingGenerator.of(
                                "running-info", RequestCode.GET_CONSUMER_RUNNING_INFO, USE, MemberGenerators::ofGroup)
                        .after(d -> joinRespondingWith(d, d.noise(Limit.BODY_BYTES.value()))),
                RemotingGenerator.of(
                                "consumer-status",
                                RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS,
                                USE,
                                d -> ofGroup(d).withField("clientAddr", d.isRepeating() ? "" : CLIENT))
                        .after(d -> {
                            joinAsMany(d);
                            return joinRespondingWith(d, offsets(d));
                        }),
                RemotingGenerator.of("consume-directly", RequestCode.CONSUME_MESSAGE_DIRECTLY, USE, d -> {
                            // Respond to the first request only.
                            d.probe().respondWith(d.isRepeating() ? null : new byte[0]);
                            return ofGroup(d).withField("msgId", SendGenerators.largeId(d));
                        })
                        .after(MemberGenerators::join));
    }

    private static Command ofGroup(GeneratorContext d) {
        return d.request(
                "consumerGroup",
                RingFixture.GROUP,
                "group",
                RingFixture.GROUP,
                "topic",
                RingFixture.WIDE,
                "clientId",
                CLIENT);
    }

    private static byte[] offsets(GeneratorContext d) {
        Map<MessageQueue, Long> offsets = new LinkedHashMap<>();
        for (int i = 0; i < Limit.STATUS_BYTES.value() / QUEUE_BYTES; i++) {
            offsets.put(new MessageQueue(RingFixture.WIDE, d.fixture().ring(), i), Long.MAX_VALUE);
        }
        return new ClientOffsetsBody(offsets).encode();
    }

    /** Makes the probe a consumer of {@link RingFixture#GROUP} and a producer. */
    static Command join(GeneratorContext d) {
        return join(d, CLIENT);
    }

    /** Joins, and responds to every request with this body. */
    static Command joinRespondingWith(GeneratorContext d, byte[] body) {
        d.probe().respondWith(body);
        return join(d);
    }

    private static Command joinAsMany(GeneratorContext d) {
        Command joined = join(d);
        for (int i = 0; i < MEMBERS; i++) {
            String id = GeneratorContext.pad(CLIENT + i, ID_CHARS);
            d.tryUnlessAtLimit(RequestCode.HEART_BEAT, e -> member(e, id));
        }
        return joined;
    }

    private static Command join(GeneratorContext d, String id) {
        return d.require(RequestCode.HEART_BEAT, e -> member(e, id));
    }

    private static Command member(GeneratorContext d, String id) {
        return heartbeat(
                d,
                id,
                List.of(new ProducerData(PRODUCERS)),
                List.of(consumer(RingFixture.GROUP, List.of(all(RingFixture.WIDE)))));
    }

    private static Command checking(GeneratorContext d, SubscriptionBody subscription) {
        return d.request().withBody(new CheckClientBody(CLIENT, RingFixture.GROUP, subscription, null).encode());
    }

    private static Command consuming(GeneratorContext d, List<ConsumerData> consumers) {
        return heartbeat(d, d.name(ID_CHARS), List.of(), consumers);
    }

    private static Command heartbeat(
            GeneratorContext d, String id, List<ProducerData> producers, List<ConsumerData> consumers) {
        return d.request().withBody(new HeartbeatBody(id, producers, consumers, 0, false).encode());
    }

    private static ConsumerData consumer(String group, List<SubscriptionBody> subscriptions) {
        return new ConsumerData(
                group,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET,
                subscriptions,
                false);
    }

    private static SubscriptionBody all(String topic) {
        return new SubscriptionBody(topic, "*", SubscriptionBody.TAG, List.of(), List.of(), 1, false);
    }

    /** @param listed how many tags are listed beside the longest expression; 0 for those that it has */
    private static SubscriptionBody tags(GeneratorContext d, String topic, int listed) {
        String expression = SendGenerators.words(Limit.TAG_EXPRESSION_CHARS.value(), "||");
        List<String> tags = listed == 0
                ? List.of(expression.split("[|]+", 0))
                : d.times(listed, i -> Integer.toString(i, Character.MAX_RADIX));
        List<Integer> hashes = tags.stream().map(String::hashCode).toList();
        return new SubscriptionBody(topic, expression, SubscriptionBody.TAG, tags, hashes, 1, false);
    }
}
