package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.process.Signal;
import io.ringmq.cluster.stock.StockVersion;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientOptions;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingClient;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** The HTTP API of a cluster of three nodes and two rings, as a script uses it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleApiIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String MARKUP = "=1+1 <b>\"订单\"</b>";
    private static final String RESTART = "actions/rolling-restart";

    private final ClusterHarness harness = ClusterHarness.start(
            "console-api",
            spec -> spec.withRings(2)
                    .withHttp()
                    .withBrokerKey("supervised", "true")
                    .withBrokerKey("electionTimeoutMs", "2000"));
    private final LocalCluster cluster = harness.cluster();
    private final EventLoops loops = new EventLoops("console-api", 1);
    private final RemotingClient remoting = new RemotingClient(ClientOptions.defaults(), HandlerTable.EMPTY, loops);
    private final ApiClient api = new ApiClient(cluster, 0);

    @BeforeEach
    void login() throws IOException {
        api.post(
                "session",
                "{'adminKey':'"
                        + Files.readString(cluster.spec().adminKeyFile()).strip() + "'}");
    }

    @AfterAll
    void stop() {
        remoting.close();
        loops.close();
        harness.close();
    }

    private String leader(int ring) {
        return cluster.spec().clientAddress(cluster.awaitLeader(ring), ring);
    }

    private Command call(int ring, Command request, String body) {
        Command response = remoting.invoke(
                        leader(ring), request.withBody(body.getBytes(StandardCharsets.UTF_8)), TIMEOUT.toMillis())
                .join();
        assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
        return response;
    }

    private Command send(int ring, String topic, String body, String properties) {
        return call(
                ring,
                Command.request(
                        RequestCode.SEND_MESSAGE_V2,
                        new SendMessageHeader("pg", topic, "TBW102", 2, 0, 0, 1, 0, properties, 0, false, null, false)),
                body);
    }

    private static Command commit(String group, String topic, long offset) {
        return Command.request(
                RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader(group, topic, 0, offset));
    }

    private static List<String> bodies(JsonNode messages) {
        return messages.findValuesAsText("text");
    }

    @Test
    @Order(1)
    void lagIsSummedOverRingsAndResetMatchesItsPreview() {
        cluster.createTopic("orders", 2);
        IntStream.range(0, 10).forEach(i -> send(i % 2, "orders", "m" + i, ""));
        call(0, commit("billing", "orders", 1), "");
        call(1, commit("billing", "orders", 2), "");
        assertTrue(api.until("groups?search=BILL", "/items/0/lag", 7)
                        .at("/items/0/lagMs")
                        .asLong()
                > 0);
        assertEquals(
                10,
                api.until("topics?sort=lag&order=desc", "/items/0/lag", 7)
                        .at("/items/0/messages")
                        .asInt());
        api.until("overview", "/laggards/0/name", "billing");
        api.until("groups?topic=orders", "/total", 1);
        assertEquals(
                List.of("ring-0", "ring-1"),
                api.get("topic?name=orders&offset=1&limit=2").findValuesAsText("ring"));
        assertEquals(
                "2",
                api.get("group?name=billing&offset=2")
                        .at("/queues/items/0/offset")
                        .textValue());

        String reset = "{'group':'billing','topic':'orders','to':'earliest'";
        assertEquals(
                3,
                api.post("actions/reset-offsets", reset + ",'dryRun':true}")
                        .path("again")
                        .asInt());
        api.until("group?name=billing", "/group/lag", 7);
        api.post("actions/reset-offsets", reset + "}");
        api.until("group?name=billing", "/group/lag", 10);
    }

    @Test
    @Order(2)
    void everyMessageSearchModeWorks() {
        cluster.createTopic("found", 2);
        send(0, "found", "first", "");
        String offsetId =
                send(1, "found", MARKUP, "KEYS\1<k>\2UNIQ_KEY\1u1\2").fields().get("msgId");
        String afterFirst =
                api.get("messages/by-time?topic=found&limit=1").path("cursor").asText();
        for (String query : List.of(
                "by-id?id=" + offsetId,
                "by-id?topic=found&id=u1",
                "by-key?topic=found&key=%3Ck%3E",
                "by-time?topic=found&cursor=" + afterFirst,
                "by-position?topic=found&ring=ring-1&queue=0&offset=0")) {
            assertEquals(List.of(MARKUP), bodies(api.get("messages/" + query)), query);
        }
        JsonNode tail = api.get("messages/tail?topic=found");
        send(0, "found", "live", "");
        assertEquals(
                List.of("live"),
                bodies(api.get("messages/tail?topic=found&cursor="
                        + tail.path("cursor").asText())));
        api.until(
                "GET",
                "message?topic=found&ring=ring-1&position="
                        + tail.at("/items/1/position").textValue(),
                "",
                response -> response.findValuesAsText("stored").equals(List.of("true", "true", "true")));
        send(1, "found", "later", "UNIQ_KEY\1timed\2TIMER_DELAY_SEC\0013000\2");
        send(0, "found", "half", "UNIQ_KEY\1half\2TRAN_MSG\1true\2PGROUP\1pg\2");
        api.until("timers", "/items/0/id", "timed");
        api.until("transactions", "/items/0/producerGroup", "pg");

        assertEquals(
                "There is no topic <b>.",
                api.error("GET", "topic?name=%3Cb%3E", "", "not-found")
                        .path("text")
                        .asText());
        api.error("GET", "messages/by-id?id=none", "", "bad-parameter");
        for (String nothing : List.of(
                "message?topic=found&ring=ring-1&position=3",
                "settings?ring=x",
                "dead-letters?group=x",
                "messages/by-key?topic=x&key=k")) {
            api.error("GET", nothing, "", "not-found");
        }
    }

    @Test
    @Order(2)
    void aSearchByKeyIsPagedOverBothRings() {
        cluster.createTopic("keyed", 1);
        IntStream.range(0, 150)
                .forEach(i -> send(i % 7 == 0 ? 1 : 0, "keyed", "m" + i, "KEYS\1k\2UNIQ_KEY\1AB" + i + "\2"));
        List<String> found = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = api.get("messages/by-key?topic=keyed&key=k&cursor=" + cursor);
            found.addAll(bodies(page));
            cursor = page.path("cursor").textValue();
        }
        assertEquals(List.of(150, 150), List.of(found.size(), Set.copyOf(found).size()));
        assertEquals(List.of("m7"), bodies(api.get("messages/by-id?topic=keyed&id=ab7")));
    }

    @Test
    @Order(2)
    void aVersionCoversAllRingsAndIsValidOnEveryNode() {
        api.post("actions/create-topic", "{'name':'shared','queues':1}");
        ApiClient other = new ApiClient(cluster, 1);
        Supplier<String> change = () -> "{'name':'shared','writable':false,'ifUnchanged':[%s]}"
                .formatted(other.until("GET", "topic/config?name=shared", "", read -> read.has("version"))
                        .get("version"));
        String outdated = change.get();
        api.post("actions/change-topic", "{'name':'shared','deduplication':true,'rings':['ring-1']}");
        api.error("POST", "actions/change-topic", outdated, "changed");
        assertEquals(
                List.of("true", "true"), api.get("topic/config?name=shared").findValuesAsText("writable"));
        assertTrue(api.post("actions/change-topic", change.get()).path("done").asBoolean());

        api.error("POST", "actions/create-topic", "{'name':'parent','lite':true}", "bad-parameter");
        api.post("actions/create-topic", "{'name':'parent','lite':true,'rings':['ring-1']}");
        assertEquals(List.of("ring-1"), api.get("topic/config?name=parent").findValuesAsText("ring"));
    }

    @Test
    @Order(3)
    void aStockConsumerShowsItsThreadsAndGetsADeadLetterAgain() {
        cluster.createTopic("mail", 1);
        harness.stock(StockVersion.V5_5_0).run("StockProducer", TIMEOUT, "--topic", "mail", "--count", "1");
        JsonNode message = api.get("messages/tail?topic=mail").at("/items/0");
        String ring = message.path("ring").asText();
        EventLog log = new EventLog();
        // Otherwise the consumer finds its retry topic only after half a minute.
        try (EventProcess consumer = harness.stock(StockVersion.V5_5_0)
                .withOptions("-Drocketmq.client.rebalance.waitInterval=1000")
                .start("StockPushConsumer", log, "--topic", "mail", "--group", "post", "--poll-ms", "1000")) {
            consumer.until("the message", TIMEOUT, cluster.await(), () -> log.has("consumed"));
            assertTrue(threads("post").contains("PullMessageService"));
            api.error("GET", "group/threads?name=post&client=x", "", "not-found");

            call(
                    ring.equals("ring-0") ? 0 : 1,
                    Command.request(
                            RequestCode.CONSUMER_SEND_MSG_BACK,
                            new ConsumerSendMessageBackHeader(
                                    message.path("position").asLong(), "post", -1, null, null, false, 16)),
                    "");
            api.until("groups?deadLetters=true", "/items/0/name", "post");
            cluster.await()
                    .until(
                            "an export",
                            TIMEOUT,
                            () -> api.text("GET", "dead-letters/export?group=post", "")
                                    .contains(message.path("id") + ",\"mail\""));
            String resend = "{'group':'post','messages':[{'ring':'%s','position':%s}]}"
                    .formatted(ring, api.get("dead-letters?group=post").at("/items/0/position"));
            api.until(
                    "POST",
                    "actions/resend",
                    resend,
                    response -> response.at("/data/results/0/error").isNull());
            consumer.until(
                    "the dead letter",
                    TIMEOUT,
                    cluster.await(),
                    () -> log.of("consumed").size() > 1);
        }
    }

    @Test
    @Order(3)
    void aConsumerOfTheSdkShowsWhereItsListenerIsStuck() {
        cluster.createTopic("stuck", 1);
        send(0, "stuck", "m", "");
        CompletableFuture<ConsumeOutcome> release = new CompletableFuture<>();
        try (PushConsumer consumer = PushConsumer.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .group("slow")
                .startAt(StartPosition.EARLIEST)
                .subscribe("stuck", "*")
                .listener(message -> release.join())
                .start()) {
            cluster.await()
                    .until(
                            "the listener's frame",
                            TIMEOUT,
                            () -> threads("slow").contains("CompletableFuture.join"));
            assertFalse(threads("slow").contains("org.junit"));
            String status = harness.stock(StockVersion.V5_5_0)
                    .mqadmin(TIMEOUT, "consumerStatus", "-g", "slow", "-s", "-i", client("slow"));
            assertTrue(status.contains("consumer-slow-1 WAITING"), status);
            release.complete(ConsumeOutcome.CONSUMED);
        }
    }

    private String client(String group) {
        return api.until("group/clients?name=" + group, "/clients/total", 1)
                .at("/clients/items/0/id")
                .asText();
    }

    private String threads(String group) {
        return api.get("group/threads?name=" + group + "&client="
                        + URLEncoder.encode(client(group), StandardCharsets.UTF_8))
                .path("threads")
                .asText();
    }

    @Test
    @Order(4)
    void settingsShowTheirSources() {
        call(1, Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of()), "fileReservedTime=99");
        api.until(
                "GET",
                "settings?ring=ring-1",
                "",
                response -> setting(response, "fileReservedTime").equals("[99, 99, 99] [ring, ring, ring] false"));
        JsonNode other = api.get("settings");
        assertEquals("[72, 72, 72] [default, default, default] false", setting(other, "fileReservedTime"));
        assertEquals("[n0, n1, n2] [file, file, file] true", setting(other, "nodeId"));
    }

    private static String setting(JsonNode settings, String key) {
        return settings.findParents("key").stream()
                .filter(setting -> setting.path("key").asText().equals(key))
                .map(setting -> setting.findValuesAsText("value") + " " + setting.findValuesAsText("source") + " "
                        + setting.path("differs"))
                .collect(Collectors.joining());
    }

    @Test
    @Order(5)
    void hungLeaderIsReportedAndRegainsLeadership() {
        String transfer = "{'ring':'ring-0','to':'n2'}";
        api.post("actions/transfer-leader", transfer);
        api.until("rings", "/nodes/2/ifLost/effects/0/code", "loss-election");
        Signal.STOP.send(List.of(cluster.pid(2)));
        try {
            long beganMs = cluster.await().clock().millis();
            JsonNode topics = api.send("GET", "topics?search=orders", "");
            assertTrue(cluster.await().clock().millis() - beganMs < 15_000);
            // Either the ring is missing or it already has a new leader. A partial sum is never shown.
            assertNotEquals(5, topics.at("/data/items/0/messages").asInt(), topics.toString());
            api.until(
                    "GET",
                    "rings",
                    "",
                    response ->
                            response.path("missing").findValuesAsText("node").equals(List.of("n2")));
            JsonNode rings = api.until("rings", "/rings/0/elections/0/cause", "timeout");
            assertTrue(rings.at("/rings/0/replicas/2/appliedIndex").isNull());
            assertEquals("false", rings.at("/nodes/1/ifLost/survives").asText());
            api.until("overview", "/attention/0/text/text", "Node n2 is not responding.");
            api.error("POST", "actions/maintenance", "{'node':'n1','on':true}", "refused");
            api.error("POST", "actions/transfer-leader", transfer, "refused");
        } finally {
            Signal.CONT.send(List.of(cluster.pid(2)));
        }
        api.until("rings", "/rings/0/replicas/2/role", "follower");
        api.post("actions/transfer-leader", transfer);
        api.until("rings", "/rings/0/leader", "n2");
        api.post("actions/maintenance", "{'node':'n2','on':true}");
        api.until("rings", "/rings/0/replicas/2/role", "follower");
        api.post("actions/maintenance", "{'node':'n2','on':false}");
    }

    @Test
    @Order(6)
    void rollingRestartIsCancellableAndSurvivesItsCoordinator() {
        api.post(RESTART, "{'nodes':['n1'],'settleSeconds':600}");
        api.until("rings", "/nodes/1/maintenance", true);
        api.error("POST", RESTART, "{}", "refused");
        ApiClient other = new ApiClient(cluster, 2);
        String anyRestart = RESTART + "?anyNode=true";
        assertEquals(
                "n0",
                other.until(anyRestart, "/nodes/0/state", "draining")
                        .path("coordinator")
                        .asText());
        assertTrue(other.get(RESTART).isNull());
        api.send("DELETE", RESTART, "");
        api.until(RESTART, "/state", "cancelled");
        other.until(anyRestart, "/state", "cancelled");
        api.until("rings", "/nodes/1/maintenance", false);

        long firstSampleMs = api.until(
                        "GET",
                        "overview?since=1",
                        "",
                        response -> response.at("/data/history").has(0))
                .at("/data/history/0/at")
                .asLong();
        api.post(RESTART, "{'nodes':['n0','n1'],'settleSeconds':0}");
        for (int node : new int[] {1, 0}) {
            assertEquals(75, cluster.await().first("the end of n" + node, TIMEOUT, () -> cluster.exitCode(node)));
            assertEquals(List.of(node), cluster.deadNodes());
            other.until(anyRestart, "/state", "running");
            cluster.startNode(node);
        }
        other.until(anyRestart, "/state", "done");
        assertEquals(
                List.of("done", "done"),
                api.until(RESTART, "/state", "done").path("nodes").findValuesAsText("state"));
        api.until("rings", "/nodes/0/maintenance", false);
        api.until("overview?since=1", "/history/0/at", firstSampleMs);
    }

    @Test
    @Order(7)
    void firstPagesOfTenThousandAreSmallAndQuick() throws IOException {
        try (ManyTopicsFixture crowd = new ManyTopicsFixture(cluster)) {
            send(1, "many-7777", "waits", "");
            api.until("groups?search=many-&sort=lag&order=desc", "/items/0/name", "many-7777");
            api.until("groups?search=many-", "/total", ManyTopicsFixture.NAMES);
            api.until("topics?search=many-", "/total", ManyTopicsFixture.NAMES);
            api.until("group/clients?name=many-7", "/clients/total", 10);
            List.of(
                            "overview",
                            "rings",
                            "topics",
                            "topics?sort=lag&order=desc",
                            "groups",
                            "groups?sort=lag&order=desc",
                            "topic?name=many-7",
                            "group?name=many-7")
                    .forEach(this::assertSmallAndQuick);
        }
    }

    /** Other tests share the processors, so one fast response suffices. */
    private void assertSmallAndQuick(String target) {
        cluster.await().until(target + " within a second", TIMEOUT, () -> {
            long beganMs = cluster.await().clock().millis();
            int size = api.get(target).toString().length();
            long tookMs = cluster.await().clock().millis() - beganMs;
            System.out.println(target + ": " + size + " characters in " + tookMs + " ms");
            assertTrue(size < 20_000, target);
            return tookMs < 1_000;
        });
    }
}
