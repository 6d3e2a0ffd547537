package io.ringmq.chaos.greedy;

import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.FILL;
import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.SURVEY;
import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.USE;

import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/** Generators for the requests about lite topics. */
final class LiteGenerators {
    static final String PARENT = GeneratorContext.pad("greedy-parent", Limit.TOPIC_CHARS.value());
    static final String GROUP = GeneratorContext.pad("greedy-lite", Limit.GROUP_CHARS.value());

    /** A lite topic that has a message. */
    private static final String NAME = GeneratorContext.pad("a", LiteTopics.MAX_NAME_CHARS);

    /** A client with as many subscriptions as the ring takes. */
    private static final String CLIENT = GeneratorContext.pad("greedy", Limit.CLIENT_ID_CHARS.value());

    private static final int PAGE_ROWS = 1_000;

    private LiteGenerators() {}

    static List<RemotingGenerator> all() {
        int sync = RequestCode.SYNC_LITE_SUBSCRIPTIONS;
        return List.of(
                of("lite-new-names", RequestCode.SEND_BATCH_MESSAGE, FILL, LiteGenerators::batch)
                        .withPriorityPatterns(LoadPattern.SWARM),
                of("lite-subscribers", sync, FILL, d -> sync(d, newClient(d), "add", List.of(newName(d)))),
                of("lite-subscriptions", sync, FILL, d -> sync(d, newClient(d), "add", newNames(d)))
                        .withPriorityPatterns(LoadPattern.SWARM),
                of("lite-removals", sync, USE, d -> sync(d, CLIENT, "remove", newNames(d))),
                of("lite-reset", RequestCode.RESET_LITE_TOPIC, USE, LiteGenerators::reset),
                of("lite-park", RequestCode.PARK_MESSAGE, USE, LiteGenerators::park)
                        .orResponse(ResponseCode.INVALID_PARAMETER, "does not"),
                of("lite-list", RequestCode.LIST_LITE_TOPICS, SURVEY, d -> query(d, ""))
                        .withPriorityPatterns(LoadPattern.SLOW_READING),
                of("lite-broker", RequestCode.GET_BROKER_LITE_INFO, SURVEY, d -> d.request()),
                of("lite-parent", RequestCode.GET_PARENT_TOPIC_INFO, SURVEY, d -> query(d, "")),
                of("lite-topic", RequestCode.GET_LITE_TOPIC_INFO, SURVEY, d -> query(d, NAME)),
                RemotingGenerator.of("lite-client", RequestCode.GET_LITE_CLIENT_INFO, USE, d -> query(d, ""))
                        .after(LiteGenerators::subscribe),
                of("lite-group", RequestCode.GET_LITE_GROUP_INFO, SURVEY, d -> query(d, "")),
                of("lite-dispatch", RequestCode.TRIGGER_LITE_DISPATCH, USE, d -> query(d, "")));
    }

    private static RemotingGenerator of(
            String name, int code, RemotingGenerator.Stage stage, Function<GeneratorContext, Command> request) {
        return RemotingGenerator.of(name, code, stage, request).after(LiteGenerators::bind);
    }

    /** Creates the parent, its group and a lite topic. */
    static Command bind(GeneratorContext draw) {
        String type = "+" + LiteTopics.TYPE_ATTRIBUTE + "=" + LiteTopics.TYPE;
        String group =
                """
                {"groupName": "%s", "attributes": {"+%s": "%s", "+%s": "%d"}}""".formatted(GROUP, LiteSettings.BIND_TOPIC, PARENT, LiteSettings.QUOTA, LiteSettings.MAX_QUOTA);
        draw.require(RequestCode.UPDATE_AND_CREATE_TOPIC, d -> CatalogGenerators.topic(d, PARENT, 1, type));
        draw.tryUnlessAtLimit(RequestCode.SEND_MESSAGE_V2, d -> SendGenerators.message(d, PARENT, property(NAME), 1));
        return draw.require(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                d -> d.request().withBody(group.getBytes(StandardCharsets.UTF_8)));
    }

    private static Command subscribe(GeneratorContext draw) {
        Command _ = bind(draw);
        return draw.require(
                RequestCode.SYNC_LITE_SUBSCRIPTIONS,
                d -> sync(
                        d,
                        CLIENT,
                        "replace",
                        d.times(
                                d.upTo(LiteSettings.MAX_QUOTA),
                                i -> GeneratorContext.pad("a" + i, LiteTopics.MAX_NAME_CHARS))));
    }

    private static String property(String name) {
        return PropertyNames.LITE_TOPIC + "\1" + name + "\2";
    }

    private static String newClient(GeneratorContext d) {
        return d.name(Limit.CLIENT_ID_CHARS.value());
    }

    private static String newName(GeneratorContext d) {
        return d.name(LiteTopics.MAX_NAME_CHARS);
    }

    /** Returns as many names as one client may subscribe to. */
    static List<String> newNames(GeneratorContext d) {
        return d.times(d.upTo(LiteSettings.MAX_QUOTA), i -> newName(d));
    }

    private static Command batch(GeneratorContext d) {
        return SendGenerators.batch(d, PARENT, "", d.upTo(Limit.BATCH_MESSAGES), 1, i -> property(newName(d)));
    }

    private static Command sync(GeneratorContext d, String clientId, String kind, List<String> names) {
        return d.request("consumerGroup", GROUP, "topic", PARENT, "clientId", clientId, "kind", kind)
                .withField("start", "progress")
                .withField("number", "0")
                .withBody(String.join(" ", names).getBytes(StandardCharsets.US_ASCII));
    }

    private static Command reset(GeneratorContext d) {
        return d.request("consumerGroup", GROUP, "topic", PARENT, "liteTopic", NAME, "offset", d.next() % 2);
    }

    private static Command park(GeneratorContext d) {
        return d.request("consumerGroup", GROUP, "topic", PARENT, "queueId", 0, "offset", 0);
    }

    /** A server ignores the fields that it does not need, so all queries share them. */
    private static Command query(GeneratorContext d, String name) {
        return d.request("topic", PARENT, "parentTopic", PARENT, "group", GROUP, "clientId", CLIENT, "liteTopic", name)
                .withField("from", "")
                .withField("limit", Integer.toString(PAGE_ROWS))
                .withField("topK", Integer.toString(Integer.MAX_VALUE));
    }
}
