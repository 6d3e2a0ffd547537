package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.remoting.header.DeadLetterHeaders.HandleDeadLettersResponseHeader;
import io.ringmq.remoting.header.GroupHeaders.DeleteSubscriptionGroupHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.inspect.RecordJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests actions in a cluster of two rings, a and b, that respond differently. */
class ClusterChangeTest {
    private static final String RINGS = """
            {"brokerAddrTable":{"a":{"cluster":"c","brokerName":"a","brokerAddrs":{"0":"a"}},
            "b":{"cluster":"c","brokerName":"b","brokerAddrs":{"0":"b"}}},"clusterAddrTable":{"c":["a","b"]}}""";

    /** A ring without an entry does not respond. */
    private final Map<String, UnaryOperator<Command>> rings = new HashMap<>();

    private final List<String> sentRequests = new ArrayList<>();
    private final Map<String, Command> lastRequests = new HashMap<>();
    private final AtomicLong uptimeMs = new AtomicLong();
    private final ClusterView cluster = new ClusterView(
            new ClusterView.LocalNode("c", "n0", List.of("ns"), Map.of(), Map.of(), null),
            (address, request, timeoutMs) -> respond(address, request),
            new ClusterView.Time(Clock.systemUTC(), uptimeMs::get),
            new Random(1));

    private CompletableFuture<Command> respond(String address, Command request) {
        if (address.equals("ns")) {
            Command listing = done(request).withBody(RINGS.getBytes(StandardCharsets.UTF_8));
            return CompletableFuture.completedFuture(RingFlags.withRocketMqBrokers(listing, List.of()));
        }
        sentRequests.add(address + " " + request.code());
        lastRequests.put(address, request);
        UnaryOperator<Command> ring = rings.get(address);
        return ring == null
                ? CompletableFuture.failedFuture(new IOException("no answer"))
                : CompletableFuture.completedFuture(ring.apply(request));
    }

    private static Command done(Command request) {
        return request.reply(ResponseCode.SUCCESS, null);
    }

    private static Command withoutTopic(Command request) {
        return request.code() == RequestCode.UPDATE_AND_CREATE_TOPIC
                ? done(request)
                : request.reply(ResponseCode.TOPIC_NOT_EXIST, "none");
    }

    private static Command withTopic(Command request) {
        return done(request).withBody(TopicConfig.of("t", 4, 6).encode());
    }

    private RequestScopedClient client() {
        return new RequestScopedClient(cluster, request -> request);
    }

    private static Parameters params(String json) {
        return Parameters.of(
                new HttpRequest(
                        "POST",
                        "/",
                        Map.of(),
                        Map.of("content-type", "application/json"),
                        json.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                        false),
                List.of(
                        "name",
                        "topic",
                        "body",
                        "group",
                        "ring",
                        "position",
                        "messages",
                        "queues",
                        "readQueues",
                        "writeQueues",
                        "maxRetries",
                        "deadLetters",
                        "key",
                        "value",
                        "secret"),
                0);
    }

    @Test
    void partialCreationNamesMissedRingAndCompletesOnRetry() {
        rings.put("a", ClusterChangeTest::withoutTopic);
        assertThrows(ApiException.class, () -> TopicActions.create(client(), params("{'name':'t'}")));
        assertEquals(List.of("a 351", "b 351"), sentRequests, "b may have a table of this name");

        rings.put(
                "b",
                request -> request.code() == RequestCode.UPDATE_AND_CREATE_TOPIC
                        ? request.reply(ResponseCode.SERVICE_NOT_AVAILABLE, "no answer")
                        : withoutTopic(request));
        ClusterChange first = TopicActions.create(client(), params("{'name':'t'}"));
        assertFalse(first.done());
        assertEquals("a: done; b: The cluster did not respond: b: no answer", first.outcome());

        rings.putAll(Map.of("a", ClusterChangeTest::withTopic, "b", ClusterChangeTest::withoutTopic));
        sentRequests.clear();
        assertTrue(TopicActions.create(client(), params("{'name':'t'}")).done());
        assertEquals(List.of("a 351", "b 351", "a 351", "b 17"), sentRequests);
    }

    @Test
    void aCreationDoesNotExtendATopicWhoseKeysWouldLoseTheirOrder() {
        rings.put(
                "a",
                request -> request.fields().containsKey(TopicRules.VALIDATE_EXTENSION)
                        ? request.reply(ResponseCode.INVALID_PARAMETER, "would reorder its keys")
                        : withTopic(request));
        rings.put("b", ClusterChangeTest::withoutTopic);
        ApiException refusal =
                assertThrows(ApiException.class, () -> TopicActions.create(client(), params("{'name':'t'}")));
        assertTrue(String.valueOf(refusal.getMessage()).contains("would reorder its keys"), refusal::getMessage);
        assertFalse(sentRequests.contains("b 17"));
    }

    @Test
    void completingATopicCopiesItsSettings() {
        TopicConfig existing = new TopicConfig("t", 4, 2, 4, TopicConfig.SINGLE_TAG, 0, true, Map.of("a", "b"));
        rings.put("a", request -> done(request).withBody(existing.encode()));
        rings.put("b", ClusterChangeTest::withoutTopic);
        assertTrue(TopicActions.create(client(), params("{'name':'t'}")).done());
        assertEquals(
                new CreateTopicHeader("t", "TBW102", 4, 2, 4, TopicConfig.SINGLE_TAG, 0, true, "+a=b"),
                CreateTopicHeader.parse(lastRequest("b")));
    }

    @Test
    void aNewTopicMayHaveFewerWriteQueuesThanReadQueues() {
        rings.putAll(Map.of("a", ClusterChangeTest::withoutTopic, "b", ClusterChangeTest::withoutTopic));
        assertTrue(TopicActions.create(client(), params("{'name':'t','queues':4,'writeQueues':2}"))
                .done());
        CreateTopicHeader created = CreateTopicHeader.parse(lastRequest("b"));
        assertEquals(List.of(4, 2), List.of(created.readQueueCount(), created.writeQueueCount()));

        assertFails("refused", () -> TopicActions.create(client(), params("{'name':'t','queues':4,'readQueues':2}")));
    }

    @Test
    void aTopicIsNotCompletedWithOtherSettings() {
        rings.putAll(Map.of("a", ClusterChangeTest::withTopic, "b", ClusterChangeTest::withoutTopic));
        assertFails("settings-conflict", () -> TopicActions.create(client(), params("{'name':'t','queues':2}")));
        assertEquals(List.of("a 351", "b 351"), sentRequests);

        rings.put("b", ClusterChangeTest::withTopic);
        assertFails("exists", () -> TopicActions.create(client(), params("{'name':'t','queues':2}")));
        assertFails("exists", () -> TopicActions.create(client(), params("{'name':'t'}")));
    }

    @Test
    void writeQueuesNeverExceedAnyRingsReadQueues() {
        rings.put(
                "a", request -> done(request).withBody(TopicConfig.of("t", 8, 6).encode()));
        rings.put("b", ClusterChangeTest::withTopic);
        assertFails("refused", () -> TopicActions.change(client(), params("{'name':'t','writeQueues':6}")));
        assertEquals(List.of("a 351", "b 351"), sentRequests);
    }

    @Test
    void completingAGroupCopiesItsSettings() {
        String existing = "{'groupName':'g','retryMaxTimes':3,'consumeMessageOrderly':true}";
        rings.put("a", request -> report(request, existing));
        rings.put(
                "b",
                request -> request.code() == RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG
                        ? request.reply(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "none")
                        : done(request));
        assertTrue(GroupActions.create(client(), params("{'name':'g'}")).done());
        SubscriptionGroupBody created =
                SubscriptionGroupBody.decode(lastRequest("b").body());
        assertEquals(3, created.retryMaxTimes());
        assertTrue(created.consumeMessageOrderly());

        sentRequests.clear();
        assertFails("settings-conflict", () -> GroupActions.create(client(), params("{'name':'g','maxRetries':4}")));
        assertEquals(List.of("a 352", "b 352"), sentRequests);
    }

    @Test
    void aGroupKeepsItsOffsetsUntilItsTopicsAreDeleted() {
        List<Boolean> deletesOffsets = new ArrayList<>();
        rings.put("a", request -> {
            if (request.code() != RequestCode.DELETE_SUBSCRIPTIONGROUP) {
                return request.reply(ResponseCode.NO_PERMISSION, "no right");
            }
            deletesOffsets.add(DeleteSubscriptionGroupHeader.parse(request).cleanOffset());
            return done(request);
        });
        assertFalse(GroupActions.delete(client(), params("{'name':'g','deadLetters':true}"))
                .done());
        assertEquals(List.of(false), deletesOffsets);
    }

    @Test
    void aUserIsCompletedOnlyWithTheSameSecret() {
        rings.put("a", request -> {
            if (request.code() == RequestCode.AUTH_GET_USER) {
                return report(request, "{'username':'ada'}");
            }
            if ("while it is busy".equals(UserBody.decode(request.body()).password())) {
                return request.reply(ResponseCode.SYSTEM_BUSY, "busy");
            }
            return "the first secret".equals(UserBody.decode(request.body()).password())
                    ? done(request)
                    : request.reply(ResponseCode.INVALID_PARAMETER, "user ada exists, with other settings");
        });
        rings.put("b", ClusterChangeTest::done);
        UserEndpoints users = new UserEndpoints(new ConsoleAuthenticator() {
            @Override
            public boolean isEnabled() {
                return true;
            }

            @Override
            public Principal login(String user, String secret, InetAddress from) {
                throw new AssertionError("nobody logs in");
            }
        });
        assertFails(
                "settings-conflict", () -> users.create(client(), params("{'name':'ada','secret':'another secret'}")));
        assertFails("refused", () -> users.create(client(), params("{'name':'ada','secret':'while it is busy'}")));
        assertEquals(List.of("a 3004", "b 3004", "a 3001", "a 3004", "b 3004", "a 3001"), sentRequests);

        assertEquals(
                "b: done",
                users.create(client(), params("{'name':'ada','secret':'the first secret'}"))
                        .outcome());
        assertEquals(RequestCode.AUTH_CREATE_USER, lastRequest("b").code());
    }

    private Command lastRequest(String ring) {
        return Objects.requireNonNull(lastRequests.get(ring));
    }

    private static void assertFails(String code, Executable action) {
        ApiException failure = assertThrows(ApiException.class, action);
        assertEquals(code, failure.text().code());
        assertEquals(409, failure.status());
    }

    @Test
    void nothingIsReportedMissingWhileNoNameserverListsTheRings() {
        ClusterView alone = new ClusterView(
                new ClusterView.LocalNode("c", "n0", List.of("silent"), Map.of(), Map.of(), null),
                (address, request, timeoutMs) -> respond(address, request),
                new ClusterView.Time(Clock.systemUTC(), uptimeMs::get),
                new Random(1));
        RequestScopedClient client = new RequestScopedClient(alone, request -> request);
        List<Executable> requests = List.of(
                () -> client.requireFound(Map.of(), "group", "g"),
                () -> client.topology().ring("b"),
                () -> TableCatalog.describe(client, params("{'name':'t'}")),
                () -> new SendEndpoint(alone).send(client, params("{'topic':'t','body':'x'}")));
        requests.forEach(
                sent -> assertEquals(503, assertThrows(ApiException.class, sent).status()));
    }

    @Test
    void deletionsAndFewerQueuesNameTheBacklogAndTheRingsThatCannotTell() {
        String backlog = "[{'topic':'t','group':'g','state':'EXPIRED','messages':7}]";
        rings.put(
                "a",
                request -> request.code() == RequestCode.LIST_BACKLOGS ? report(request, backlog) : withTopic(request));
        rings.put(
                "b",
                request -> request.code() == RequestCode.LIST_BACKLOGS
                        ? request.reply(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "old")
                        : withTopic(request));
        BacklogSummary lost =
                new BacklogSummary(List.of(new BacklogSummary.Item("t", "g", "expired", 7)), 1, List.of("b"), false);
        assertEquals(lost, TopicActions.delete(client(), params("{'name':'t'}")).lost());
        assertEquals(List.of("a 9231", "b 9231", "a 215", "b 215"), sentRequests);
        assertEquals(lost, GroupActions.delete(client(), params("{'name':'g'}")).lost());
        assertEquals(
                lost,
                TopicActions.change(client(), params("{'name':'t','readQueues':2,'writeQueues':2}"))
                        .lost());
        assertThrows(ApiException.class, () -> TopicActions.change(client(), params("{'name':'t','readQueues':2}")));
        assertEquals(lost, TopicActions.backlogs(client(), params("{'name':'t','readQueues':2}")));
        assertEquals(
                0,
                TopicActions.change(client(), params("{'name':'t','readQueues':5}"))
                        .lost()
                        .total());
    }

    @Test
    void theBacklogsAreIncompleteWithoutARing() {
        rings.put("a", request -> report(request, "[]"));
        RequestScopedClient client = client();
        var _ = TopicActions.backlogs(client, params("{'name':'t'}"));
        assertFalse(client.isComplete());
    }

    @Test
    void aChangeThatARingWouldRefuseHasNoPreview() {
        rings.put("b", ClusterChangeTest::withTopic);
        rings.put(
                "a",
                request -> request.fields().containsKey(TopicRules.VALIDATE_ONLY)
                        ? request.reply(ResponseCode.INVALID_PARAMETER, "it needs an object store")
                        : withTopic(request));
        ApiException refused = assertThrows(
                ApiException.class, () -> TopicActions.backlogs(client(), params("{'name':'t','readQueues':2}")));
        assertEquals(409, refused.status());
        assertFalse(sentRequests.contains("a 9231"));
    }

    @Test
    void aShorterLogEndangersOnlyUnreadTopicsAndADefaultRetentionAllBacklogs() {
        String backlogs = "[{'topic':'t','group':'g','state':'STOPPED','messages':70},"
                + "{'topic':'u','group':'','state':'UNREAD','messages':7}]";
        Map.of("a", "72", "b", "1").forEach((ring, hours) -> {
            String settings =
                    "{'node':'n0','settings':[{'key':'fileReservedTime','meaning':'','source':'file','value':'" + hours
                            + "'},{'key':'defaultTopicRetention','meaning':'','source':'ring','value':'7d'}]}";
            rings.put(
                    ring,
                    request -> report(request, request.code() == RequestCode.LIST_BACKLOGS ? backlogs : settings));
        });
        assertEquals(List.of(7L), atRisk("{'key':'fileReservedTime','value':'120m'}"));
        assertEquals(List.of(14L), atRisk("{'key':'fileReservedTime'}"));
        assertEquals(List.of(), atRisk("{'key':'fileReservedTime','value':'60 days'}"));
        assertEquals(List.of(), atRisk("{'key':'fileReservedTime','value':'soon'}"));
        assertEquals(List.of(), atRisk("{'key':'deleteWhen','value':'03'}"));
        assertEquals(List.of(140L, 14L), atRisk("{'key':'defaultTopicRetention','value':'3 days'}"));
        assertEquals(List.of(), atRisk("{'key':'defaultTopicRetention','value':'2w'}"));
        assertEquals(List.of(), atRisk("{'key':'defaultTopicRetention'}"));
        assertEquals(
                70,
                SettingsReport.backlogs(client(), params("{'ring':'b'}"))
                        .items()
                        .get(0)
                        .messages());
    }

    private List<Long> atRisk(String change) {
        return SettingsReport.change(client(), params(change)).atRisk().items().stream()
                .map(BacklogSummary.Item::messages)
                .toList();
    }

    @Test
    void changingATopicNeverCreatesIt() {
        rings.putAll(Map.of("a", ClusterChangeTest::withTopic, "b", ClusterChangeTest::withoutTopic));
        assertEquals(
                "a: done", TopicActions.change(client(), params("{'name':'t'}")).outcome());
        assertEquals(List.of("a 351", "b 351", "a 17"), sentRequests);
    }

    @Test
    void aSendWhoseOutcomeIsUnknownGoesToNoOtherRing() {
        rings.put("b", ClusterChangeTest::done);
        ApiException failure = assertThrows(
                ApiException.class, () -> new SendEndpoint(cluster).send(client(), params("{'topic':'t','body':'x'}")));
        assertEquals(503, failure.status());
        assertEquals(List.of("a 310"), sentRequests);
    }

    @Test
    void aBulkActionEndsInTimeAndReportsNoCountForAFailedRing() {
        rings.put("a", request -> {
            uptimeMs.addAndGet(1_000);
            return done(request).withHeader(new HandleDeadLettersResponseHeader(200, 5_000));
        });
        DeadLetterActions.BulkProgress progress =
                new DeadLetterActions(() -> 7, uptimeMs::get).resendAll(client(), params("{'group':'g'}"));
        assertEquals(List.of("a 9157", "b 9157", "a 9157"), sentRequests);
        assertEquals(400, progress.handled());
        assertNull(progress.remaining());
        assertFalse(progress.done());
    }

    @Test
    void noDeadLetterOvertakesOneThatABusyRingHasRefused() {
        rings.put("a", request -> request.reply(ResponseCode.SYSTEM_BUSY, "busy"));
        var _ = new DeadLetterActions(() -> 7, uptimeMs::get)
                .resend(
                        client(),
                        params("{'group':'g','messages':[{'ring':'a','position':1},{'ring':'a','position':2}]}"));
        assertEquals(List.of("a 9154"), sentRequests);
    }

    @ParameterizedTest
    @CsvSource({"[OVERLOAD]system busy, 503", "[REJECTREQUEST]system busy, 503", "the budget is full, 409"})
    void onlyTheRefusalOfAnOverloadedRingIsReportedAsTemporary(String remark, int status) {
        rings.put("a", request -> request.reply(ResponseCode.SYSTEM_BUSY, remark));
        DeadLetterActions actions = new DeadLetterActions(() -> 7, uptimeMs::get);
        ApiException failure =
                assertThrows(ApiException.class, () -> actions.resendAll(client(), params("{'group':'g'}")));
        assertEquals(status, failure.status());
    }

    @Test
    void aResentDeadLetterThatStaysOpenIsNotAnError() {
        rings.put("a", request -> done(request).withField("leftOpen", "true"));
        rings.put("b", ClusterChangeTest::done);
        DeadLetterActions.Results results = new DeadLetterActions(() -> 7, uptimeMs::get)
                .resend(
                        client(),
                        params("{'group':'g','messages':[{'ring':'a','position':1},{'ring':'b','position':2}]}"));
        assertEquals("handled 1 of 2; resent and left open 1", results.outcome());
        assertEquals(
                "{'results':[{'ring':'a','position':'1','error':null,'leftOpen':true},"
                        + "{'ring':'b','position':'2','error':null,'leftOpen':false}]}",
                new String(RecordJson.encode(results), StandardCharsets.UTF_8).replace('"', '\''));
    }

    @Test
    void aMessageIsNotReportedConsumedWhileItMayBeADeadLetter() {
        String message = "{'ring':'a','topic':'t','offsetId':'A','position':1,'offset':0}";
        rings.put("a", request -> switch (request.code()) {
            case RequestCode.LOCATE_MESSAGE -> report(request, "{'message':" + message + "}");
            case RequestCode.BROWSE_QUEUE -> report(request, "{'messages':[" + message + "]}");
            case RequestCode.LIST_GROUPS -> report(request, "{'rows':[{'name':'g'}],'total':1}");
            case RequestCode.LIST_CLIENTS -> report(request, "{'subscriptions':[]}");
            case RequestCode.QUERY_CONSUMER_OFFSET -> done(request).withField("offset", "1");
            default -> request.reply(ResponseCode.SYSTEM_BUSY, "busy");
        });
        assertEquals(
                List.of(new ConsumptionEndpoint.GroupConsumption("g", null, 1L)),
                ConsumptionEndpoint.of(client(), params("{'topic':'t','ring':'a','position':1}"))
                        .items());
    }

    private static Command report(Command request, String json) {
        return done(request).withBody(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
