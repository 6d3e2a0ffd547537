package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests {@code mqadmin} 5.5.0 and rocketmq-dashboard against a ring of three, as listed in
 * docs/reference/compatibility.md.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdminToolsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "tools";
    private static final String GROUP = "tools-group";
    private static final int QUEUES = 4;

    /** The tools are given the leader's address, so the test must keep the leader from changing. */
    private final ClusterHarness harness =
            ClusterHarness.start("admin-tools", spec -> ClusterHarness.calm(spec.withGrpc()));

    private final LocalCluster cluster = harness.cluster();
    private final StockClient stock = harness.stock(StockVersion.V5_5_0);
    private final AdminProgram mqadmin = AdminProgram.mqadmin(stock, cluster.await());
    private final AdminProgram client = AdminProgram.client(stock, cluster.await());
    private final GrpcProgram lite =
            GrpcProgram.java(cluster.spec().dir(), cluster.spec().grpcEndpoints(), cluster.await());
    private final EventLog produced = new EventLog();
    private EventProcess consumer;
    private EventProcess producer;
    private Map<String, String> words;

    @BeforeAll
    void fill() throws IOException {
        cluster.createTopic(TOPIC, QUEUES);
        List<Event> sent = stock.run("StockProducer", TIMEOUT, "--topic", TOPIC, "--count", "8", "--tags", "A")
                .of("sent");
        consumer = stock.start(
                "StockPushConsumer", new EventLog(), "--topic", TOPIC, "--group", GROUP, "--persist-ms", "500");
        producer = stock.start(
                "StockStream",
                produced,
                "--topic",
                "stream",
                "--group",
                "tools-producer",
                "--threads",
                "1",
                "--pause-ms",
                "1000",
                "--heartbeat-ms",
                "1000");
        cluster.await().until("progress", TIMEOUT, () -> committed() == sent.size() && produced.has("acked"));
        mqadmin.until(TIMEOUT, "producerConnection -g tools-producer -t stream", "V5_5_0");
        Path dir = cluster.spec().dir();
        Files.writeString(dir.resolve("topics.json"), "[{\"topicName\":\"list-1\"},{\"topicName\":\"list-2\"}]");
        Files.writeString(dir.resolve("groups.json"), "[{\"groupName\":\"list-g1\"},{\"groupName\":\"list-g2\"}]");
        int leader = cluster.awaitLeader(0);
        words = Map.of(
                "{leader}", cluster.spec().clientAddress(leader, 0),
                "{follower}", cluster.spec().clientAddress((leader + 1) % 3, 0),
                "{namesrv}", cluster.spec().namesrvAddress(),
                "{dir}", dir.toAbsolutePath().toString(),
                "{client}", clientId(),
                "{lite}", subscribeToLiteTopic(),
                "{unique}", sent.get(0).get("msgId"),
                "{offset}", sent.get(0).get("offsetMsgId"),
                "{queue}", sent.get(0).get("queue"),
                "{at}", sent.get(0).get("offset"));
    }

    /** Leaves two messages unread in a lite topic, and returns the client id of its subscriber. */
    private String subscribeToLiteTopic() {
        LiteCatalog catalog = LiteCatalog.of(cluster);
        catalog.parent("rooms");
        catalog.group("rooms-group", "rooms");
        lite.call("producer", "topic", "rooms");
        lite.call("lite-simple", "name", "idle", "group", "rooms-group", "topic", "rooms");
        lite.call("lite-subscribe", "name", "idle", "lite", "lobby");
        List.of(0, 1).forEach(id -> lite.call("send", "topic", "rooms", "id", id, "lite", "lobby"));
        String output = mqadmin.run("getLiteTopicInfo -p rooms -l lobby -s");
        Matcher id = Pattern.compile("\\[(\\S+)@rooms-group]").matcher(output);
        assertTrue(id.find(), output);
        return id.group(1);
    }

    private long committed() {
        return GroupOffsets.committed(cluster, GROUP, TOPIC, QUEUES);
    }

    private String clientId() {
        String connections = mqadmin.run("consumerConnection -g " + GROUP);
        Matcher id = Pattern.compile("\\S+@\\S+").matcher(connections);
        assertTrue(id.find(), connections);
        return id.group();
    }

    @AfterAll
    void close() {
        mqadmin.close();
        client.close();
        consumer.close();
        producer.close();
        lite.close();
        harness.close();
    }

    static Stream<AdminCommands.Use> uses() {
        return AdminCommands.all();
    }

    @ParameterizedTest
    @MethodSource("uses")
    void printsTheExpectedOutput(AdminCommands.Use use) {
        String output = mqadmin.run(line(use.line()));
        assertContains(use.printed(), output);
        assertFalse(use.clean() && output.contains("Exception"), output);
    }

    static Stream<DashboardCalls.Call> calls() {
        return DashboardCalls.all();
    }

    @ParameterizedTest
    @MethodSource("calls")
    void servesTheDashboard(DashboardCalls.Call call) {
        String response = client.run(line(call.line()));
        assertEquals(call.served(), !response.startsWith("failed: "), response);
        assertContains(call.parts(), response);
    }

    private void assertContains(List<String> parts, String text) {
        for (String part : parts) {
            assertTrue(text.contains(line(part)), () -> line(part) + " is not in " + text);
        }
    }

    private String line(String template) {
        String line = template;
        for (Map.Entry<String, String> word : words.entrySet()) {
            line = line.replace(word.getKey(), word.getValue());
        }
        return line;
    }

    @ParameterizedTest
    @MethodSource("endless")
    void runsUntilItIsKilled(AdminCommands.Use use) {
        String output = printedWithin(4, use);
        for (int seconds = 8; seconds <= 32 && !use.printed().stream().allMatch(output::contains); seconds *= 2) {
            output = printedWithin(seconds, use);
        }
        assertContains(use.printed(), output);
        assertFalse(output.contains("Exception"), output);
    }

    private String printedWithin(int seconds, AdminCommands.Use use) {
        try (AdminProgram endlessProgram = AdminProgram.endless(stock, cluster.await(), seconds)) {
            return endlessProgram.run(use.line());
        }
    }

    static Stream<AdminCommands.Use> endless() {
        return AdminCommands.endless();
    }

    @Test
    void everySubcommandIsTriedAndDocumented() throws IOException {
        String help = mqadmin.run("help");
        Set<String> known = Pattern.compile("^ {3}(\\S+)", Pattern.MULTILINE)
                .matcher(help)
                .results()
                .map(MatchResult::group)
                .map(String::strip)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> tried = Stream.concat(uses(), endless())
                .map(AdminCommands.Use::command)
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(known, tried, help);
        String page =
                Files.readString(Path.of(System.getProperty("ringmq.home"), "docs", "reference", "compatibility.md"));
        known.forEach(name ->
                assertTrue(page.contains("`" + name + "`"), name + " is not in docs/reference/compatibility.md"));
    }
}
