package io.ringmq.chaos.greedy;

import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.SURVEY;

import io.ringmq.remoting.header.QueryHeaders.QueryConsumeQueueHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Generators for the requests of tools and the console: small requests whose responses grow with the tables of a ring.
 */
final class SurveyGenerators {
    /** The largest page that the console may request. */
    static final int PAGE = 200;

    private static final int ROWS = 80_000;
    private static final int WAITING = 2_200;
    private static final int INDEX_ENTRIES = 1_000;

    private SurveyGenerators() {}

    static List<RemotingGenerator> all() {
        return Stream.of(tables(), statistics(), console(), messages())
                .flatMap(List::stream)
                .toList();
    }

    private static List<RemotingGenerator> tables() {
        return List.of(
                plain("all-topics", RequestCode.GET_ALL_TOPIC_CONFIG).withPriorityPatterns(LoadPattern.SLOW_READING),
                plain("all-groups", RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG),
                plain("all-offsets", RequestCode.GET_ALL_CONSUMER_OFFSET),
                plain("all-backlogs", RequestCode.LIST_BACKLOGS),
                plain("all-storage", RequestCode.DESCRIBE_STORAGE),
                plain("all-losses", RequestCode.LIST_LOSSES),
                plain("all-delay-offsets", RequestCode.GET_ALL_DELAY_OFFSET),
                plain("all-producers", RequestCode.GET_ALL_PRODUCER_INFO),
                plain("all-request-modes", RequestCode.GET_ALL_MESSAGE_REQUEST_MODE),
                plain("system-topics", RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER),
                plain("broker-settings", RequestCode.GET_BROKER_CONFIG),
                plain("broker-figures", RequestCode.GET_BROKER_RUNTIME_INFO),
                plain("all-quotas", RequestCode.LIST_QUOTAS),
                plain("outlook", RequestCode.INSPECT_OUTLOOK),
                plain("console-overview", RequestCode.INSPECT_REPLICA),
                plain("console-settings", RequestCode.INSPECT_SETTINGS));
    }

    private static List<RemotingGenerator> statistics() {
        return List.of(
                ofWide("topic-settings", RequestCode.GET_TOPIC_CONFIG),
                ofWide("group-settings", RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG),
                ofWide("topic-figures", RequestCode.GET_TOPIC_STATS_INFO),
                ofWide("group-figures", RequestCode.GET_CONSUME_STATS).withPriorityPatterns(LoadPattern.FLOOD),
                ofWide("explain-group", RequestCode.EXPLAIN_GROUP),
                ofWide("topic-storage", RequestCode.DESCRIBE_STORAGE),
                ofWide("senders", RequestCode.LIST_SENDERS),
                RemotingGenerator.of(
                        "history",
                        RequestCode.GET_HISTORY,
                        SURVEY,
                        d -> d.request("topic", RingFixture.WIDE, "consumerGroup", "")),
                RemotingGenerator.of(
                        "explain-message",
                        RequestCode.EXPLAIN_MESSAGE,
                        SURVEY,
                        d -> d.request(
                                "topic",
                                RingFixture.LARGE,
                                "position",
                                d.fixture().largePosition(),
                                "consumerGroup",
                                "")),
                ofWide("time-spans", RequestCode.QUERY_CONSUME_TIME_SPAN),
                ofWide("groups-of-topic", RequestCode.QUERY_TOPIC_CONSUME_BY_WHO),
                ofWide("topics-of-group", RequestCode.QUERY_TOPICS_BY_CONSUMER),
                ofWide("slowest-offsets", RequestCode.QUERY_CORRECTION_OFFSET),
                RemotingGenerator.of(
                        "group-figures-of-topics",
                        RequestCode.GET_CONSUME_STATS,
                        SURVEY,
                        d -> d.request(
                                "consumerGroup",
                                RingFixture.GROUP,
                                "topicList",
                                String.join(";", CatalogGenerators.wideNames()))),
                RemotingGenerator.of(
                        "all-group-figures",
                        RequestCode.GET_BROKER_CONSUME_STATS,
                        SURVEY,
                        d -> d.request("isOrder", false)),
                RemotingGenerator.of(
                        "rates",
                        RequestCode.VIEW_BROKER_STATS_DATA,
                        SURVEY,
                        d -> d.request("statsName", "BROKER_PUT_NUMS", "statsKey", RingFixture.SINK)),
                RemotingGenerator.of(
                        "queue-index",
                        RequestCode.QUERY_CONSUME_QUEUE,
                        SURVEY,
                        d -> d.withHeader(new QueryConsumeQueueHeader(
                                RingFixture.MANY, 0, 0, INDEX_ENTRIES, RingFixture.GROUP))));
    }

    private static List<RemotingGenerator> console() {
        return List.of(
                RemotingGenerator.of("console-topics", RequestCode.LIST_TOPICS, SURVEY, SurveyGenerators::list),
                RemotingGenerator.of("console-groups", RequestCode.LIST_GROUPS, SURVEY, SurveyGenerators::list),
                RemotingGenerator.of("console-named-topics", RequestCode.LIST_TOPICS, SURVEY, d -> {
                    List<String> names = d.times(d.upTo(ROWS), i -> '"' + d.newTopic() + '"');
                    return list(d).withBody(("[" + String.join(",", names) + "]").getBytes(StandardCharsets.UTF_8));
                }),
                RemotingGenerator.of(
                        "console-topic",
                        RequestCode.INSPECT_TOPIC,
                        SURVEY,
                        d -> d.request("topic", RingFixture.WIDE, "offset", 0, "limit", PAGE)),
                RemotingGenerator.of(
                        "console-group",
                        RequestCode.INSPECT_GROUP,
                        SURVEY,
                        d -> d.request(
                                "consumerGroup",
                                RingFixture.GROUP,
                                "offset",
                                Limit.QUEUES.value() - PAGE,
                                "limit",
                                PAGE)),
                RemotingGenerator.of(
                        "console-reset",
                        RequestCode.PREVIEW_RESET,
                        SURVEY,
                        d -> d.request("consumerGroup", RingFixture.GROUP, "topic", RingFixture.WIDE, "timeMs", 0)));
    }

    private static List<RemotingGenerator> messages() {
        return List.of(
                RemotingGenerator.of(
                        "console-largest", RequestCode.BROWSE_TOPIC, SURVEY, d -> browse(d, RingFixture.LARGE)),
                RemotingGenerator.of(
                        "stored-messages",
                        RequestCode.READ_STORED_MESSAGES,
                        SURVEY,
                        d -> d.request(
                                "topic", RingFixture.LARGE, "queueId", 0, "queueOffset", 0, "maxMessages", ROWS)),
                RemotingGenerator.of(
                        "console-every-queue", RequestCode.BROWSE_TOPIC, SURVEY, d -> browse(d, RingFixture.WIDE)),
                RemotingGenerator.of(
                        "console-queue",
                        RequestCode.BROWSE_QUEUE,
                        SURVEY,
                        d -> d.request("topic", RingFixture.MANY, "queueId", 0, "offset", 0, "limit", PAGE)),
                RemotingGenerator.of(
                        "console-message",
                        RequestCode.LOCATE_MESSAGE,
                        SURVEY,
                        d -> d.request(
                                "topic", RingFixture.LARGE,
                                "position", d.fixture().largePosition(),
                                "bodyBytes", Limit.BODY_BYTES.value())),
                RemotingGenerator.of(
                        "open-dead-letters",
                        RequestCode.INSPECT_DEAD_LETTERS,
                        SURVEY,
                        d -> d.request("consumerGroup", RingFixture.GROUP, "untilMs", Long.MAX_VALUE - 1)),
                RemotingGenerator.of(
                        "console-find-timer",
                        RequestCode.FIND_WAITING,
                        SURVEY,
                        d -> d.request(
                                "topic",
                                RingFixture.LARGE,
                                "transactions",
                                false,
                                "search",
                                "none",
                                "fromMs",
                                1,
                                "limit",
                                PAGE)),
                RemotingGenerator.of(
                                "console-transaction",
                                RequestCode.LOCATE_WAITING,
                                SURVEY,
                                d -> d.request(
                                        "topic", RingFixture.LARGE, "transactions", true, "position", 0, "dueMs", 0))
                        .orResponse(ResponseCode.QUERY_NOT_FOUND, "waits at"),
                RemotingGenerator.of(
                        "console-timers", RequestCode.LIST_TIMERS, SURVEY, d -> d.request("limit", WAITING)),
                RemotingGenerator.of(
                        "console-transactions",
                        RequestCode.LIST_TRANSACTIONS,
                        SURVEY,
                        d -> d.request("limit", WAITING)));
    }

    private static RemotingGenerator plain(String name, int code) {
        return RemotingGenerator.of(name, code, SURVEY, GeneratorContext::request);
    }

    private static RemotingGenerator ofWide(String name, int code) {
        return RemotingGenerator.of(
                name,
                code,
                SURVEY,
                d -> d.request(
                        "topic", RingFixture.WIDE,
                        "group", RingFixture.GROUP,
                        "consumerGroup", RingFixture.GROUP,
                        "compareGroup", RingFixture.GROUP));
    }

    private static Command list(GeneratorContext d) {
        return d.request(
                "search",
                "",
                "system",
                true,
                "consuming",
                "",
                "deadLetters",
                false,
                "sort",
                "lag",
                "descending",
                true,
                "limit",
                d.upTo(ROWS),
                "ages",
                true);
    }

    private static Command browse(GeneratorContext d, String topic) {
        return d.request(
                "topic",
                topic,
                "after",
                -1,
                "fromMs",
                0,
                "toMs",
                Long.MAX_VALUE,
                "newest",
                d.random().nextBoolean(),
                "limit",
                PAGE,
                "bodyBytes",
                Limit.BODY_BYTES.value());
    }
}
