package io.ringmq.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.LeaderAddress;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.topic.AutoCreation;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.body.ClientBodies.ConsumerConnectionBody;
import io.ringmq.remoting.body.ClientBodies.ConsumerListBody;
import io.ringmq.remoting.body.HeartbeatBodies.CheckClientBody;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.HeartbeatBodies.ProducerData;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerConnectionListHeader;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerListHeader;
import io.ringmq.remoting.header.GroupHeaders.GetProducerConnectionListHeader;
import io.ringmq.remoting.header.GroupHeaders.UnregisterClientHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupHandlersTest {
    private final TestRing ring = new TestRing();
    private final FakeConnection first = new FakeConnection(1);
    private final FakeConnection second = new FakeConnection(2);

    @Test
    void membersAreListedAndNotifiedOfEachOther() {
        heartbeat("c1", first, 1);
        assertEquals(Set.of("c1"), members());
        int before = first.sent.size();
        heartbeat("c2", second, 1);
        assertEquals(Set.of("c1", "c2"), members());
        Command reported = first.sent.get(before);
        assertEquals(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, reported.code());
        assertTrue(reported.isOneway());
        assertEquals("cg", reported.fields().get("consumerGroup"));
        int quiet = first.sent.size();
        heartbeat("c2", second, 1);
        assertEquals(quiet, first.sent.size(), "an unchanged group tells nobody");
    }

    @Test
    void membersThatJoinAtOnceShareTheirNotifications() {
        List<FakeConnection> crowd =
                IntStream.range(10, 510).mapToObj(FakeConnection::new).toList();
        crowd.forEach(member -> heartbeat("c" + member.remoteAddress(), member, 1));
        int sent = crowd.stream().mapToInt(member -> member.sent.size()).sum();
        assertTrue(sent < 6_000, sent + " notifications");

        crowd.forEach(member -> member.sent.clear());
        ring.timer.advance(1_000);
        crowd.forEach(member -> assertEquals(1, member.sent.size()));
    }

    @Test
    void newSubscriptionVersionNotifiesNobody() {
        heartbeat("c1", first, 1);
        heartbeat("c2", second, 1);
        first.sent.clear();
        second.sent.clear();
        heartbeat("c1", first, 2);
        ring.handle(heartbeatOf("c1", sql("n = 2", 3)), first).response(ResponseCode.SUCCESS);
        assertEquals(List.of(), first.sent);
        assertEquals(List.of(), second.sent);
    }

    @Test
    void changeOfTopicsNotifiesEveryMember() {
        heartbeat("c1", first, 1);
        heartbeat("c2", second, 1);
        first.sent.clear();
        second.sent.clear();
        SubscriptionBody other = new SubscriptionBody("other", "*", "TAG", List.of(), List.of(), 1, false);
        ring.handle(heartbeatOf("c1", other), first).response(ResponseCode.SUCCESS);
        assertEquals(List.of(1, 1), List.of(first.sent.size(), second.sent.size()));
    }

    @Test
    void groupIsNotifiedHoweverAMemberLeaves() {
        heartbeat("c1", first, 1);
        heartbeat("c2", second, 1);
        int before = first.sent.size();
        ring.handle(
                        Command.request(RequestCode.UNREGISTER_CLIENT, new UnregisterClientHeader("c2", "pg", "cg")),
                        second)
                .response(ResponseCode.SUCCESS);
        assertEquals(before + 1, first.sent.size());
        heartbeat("c2", second, 1);
        ring.ring().connectionListener().closed(second);
        assertEquals(before + 3, first.sent.size());
        heartbeat("c2", second, 1);
        for (int i = 0; i < 5; i++) {
            ring.timer.advance(30_000);
            heartbeat("c1", first, 1);
        }
        assertEquals(Set.of("c1"), members());
        assertEquals(before + 5, first.sent.size());
    }

    @Test
    void aClockJumpExpiresNobody() {
        heartbeat("c1", first, 1);
        ring.setForwardMs = 3_600_000;
        ring.timer.advance(20_000);
        assertEquals(Set.of("c1"), members());
        heartbeat("c1", first, 1);
        ring.setForwardMs = -3_600_000;
        ring.timer.advance(150_000);
        ring.handle(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader("cg"))
                .response(ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void anEmptyGroupGetsTheErrorThatClientsExpect() {
        Command response = ring.handle(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader("cg"))
                .response(ResponseCode.SYSTEM_ERROR);
        assertEquals("no consumer for this group, cg", response.remark());
        ring.handle(RequestCode.GET_CONSUMER_CONNECTION_LIST, new GetConsumerConnectionListHeader("cg"))
                .response(ResponseCode.CONSUMER_NOT_ONLINE);
    }

    @Test
    void firstHeartbeatCreatesGroupAndRetryTopicOnTheLeader() {
        heartbeat("c1", first, 1);
        assertNotNull(ring.view().group("cg"));
        assertNotNull(ring.view().topic("%RETRY%cg"));
        try (TestRing strict = new TestRing(new AutoCreation(true, 8, false))) {
            strict.handle(heartbeatOf("c1", 1), first).response(ResponseCode.SUCCESS);
            assertNull(strict.view().group("cg"));
        }
        try (TestRing follower = new TestRing()) {
            follower.stepDown();
            Reply early = follower.handle(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader("cg"));
            early.assertPending();
            Reply earlyForTools = follower.handle(
                    RequestCode.GET_CONSUMER_CONNECTION_LIST, new GetConsumerConnectionListHeader("cg"));
            earlyForTools.assertPending();
            follower.timer.advance(65_000);
            early.response(ResponseCode.SERVICE_NOT_AVAILABLE);
            earlyForTools.response(ResponseCode.SERVICE_NOT_AVAILABLE);
            follower.handle(heartbeatOf("c1", 1), first).response(ResponseCode.SUCCESS);
            assertNull(follower.view().group("cg"));
            follower.handle(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader("cg"))
                    .response(ResponseCode.SUCCESS);
        }
    }

    @Test
    void aReplicaThatHasJustStartedAddsItsMembersToThoseOfTheLeader() {
        try (TestRing follower = new TestRing()) {
            follower.peers = (address, request, timeoutMs) ->
                    CompletableFuture.completedFuture(ring.handle(request).response());
            follower.leave();
            follower.handle(heartbeatOf("c1", 1), first).response(ResponseCode.SUCCESS);
            Supplier<List<String>> listed = () -> ConsumerListBody.decode(
                            follower.handle(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader("cg"))
                                    .response(ResponseCode.SUCCESS)
                                    .body())
                    .consumerIdList();
            assertEquals(List.of("c1"), listed.get());
            ring.handle(heartbeatOf("c2", 1)).response(ResponseCode.SUCCESS);
            assertEquals(List.of("c1", "c2"), listed.get());
        }
    }

    @Test
    void pullUsesTheSubscriptionOfTheHeartbeat() {
        ring.createTopic("t", 1);
        ring.send("t", "a", "TAGS\u0001blue\u0002");
        ring.send("t", "b", "TAGS\u0001red\u0002");
        heartbeat("c1", first, 5);
        Command response = ring.pull(subscribedPull("t", 5)).response(ResponseCode.SUCCESS);
        assertEquals("b", TestRing.text(TestRing.messages(response).get(0)));
        ring.createTopic("other", 1);
        ring.pull(subscribedPull("other", 5)).response(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }

    @Test
    void pullAheadOfItsHeartbeatGetsEveryMessage() {
        ring.createTopic("t", 1);
        ring.send("t", "a", "TAGS\u0001blue\u0002");
        ring.send("t", "b", "TAGS\u0001red\u0002");
        heartbeat("c1", first, 5);
        Command response = ring.pull(subscribedPull("t", 6)).response(ResponseCode.SUCCESS);
        assertEquals(2, TestRing.messages(response).size());
    }

    @Test
    void toolsSeeConnections() {
        heartbeat("c1", first, 5);
        Command response = ring.handle(
                        RequestCode.GET_CONSUMER_CONNECTION_LIST, new GetConsumerConnectionListHeader("cg"))
                .response(ResponseCode.SUCCESS);
        ConsumerConnectionBody body = ConsumerConnectionBody.decode(response.body());
        assertEquals("c1", body.connections().get(0).clientId());
        assertEquals(first.remoteAddress(), body.connections().get(0).clientAddr());
        assertEquals(MessageModel.CLUSTERING, body.messageModel());
        assertEquals(Set.of("t"), body.subscriptions().keySet());
    }

    @Test
    void theLeaderIsQueriedForProducersUnknownHere() {
        heartbeat("c1", first, 5);
        ring.propose(Records.leaderAddress(new LeaderAddress(9, "10.0.0.2", 10_911, "n1")));
        ring.leave();
        List<String> requests = new ArrayList<>();
        ring.peers = (address, request, timeoutMs) -> {
            requests.add(address);
            return CompletableFuture.completedFuture(request.reply(ResponseCode.SUCCESS, "the leader's"));
        };
        Command known = producers("pg").response(ResponseCode.SUCCESS);
        assertNull(known.remark());
        assertEquals(List.of(), requests);
        assertEquals(
                "the leader's",
                producers("elsewhere").response(ResponseCode.SUCCESS).remark());
        assertEquals(List.of("10.0.0.2:10911"), requests);
    }

    private Reply producers(String group) {
        return ring.handle(RequestCode.GET_PRODUCER_CONNECTION_LIST, new GetProducerConnectionListHeader(group));
    }

    @Test
    void pullUsesTheExpressionOfTheHeartbeat() {
        ring.createTopic("t", 1);
        ring.send("t", "a", "n\u00011\u0002");
        ring.send("t", "b", "n\u00012\u0002");
        ring.handle(heartbeatOf("c1", sql("n = 2", 5)), first).response(ResponseCode.SUCCESS);
        Command response = ring.pull(subscribedPull("t", 5)).response(ResponseCode.SUCCESS);
        assertEquals(
                List.of("b"),
                TestRing.messages(response).stream().map(TestRing::text).toList());
        ring.pull(subscribedPull("t", 6)).response(ResponseCode.SUBSCRIPTION_NOT_LATEST);
        ring.handle(heartbeatOf("c1", sql("n = ", 6)), first).response(ResponseCode.SUCCESS);
        ring.pull(subscribedPull("t", 6)).response(ResponseCode.SUBSCRIPTION_PARSE_FAILED);
    }

    @Test
    void pullThatSwitchedToSqlFilterWaitsForItsHeartbeat() {
        ring.createTopic("t", 1);
        heartbeat("c1", first, 5);
        ring.pull(new PullMessageHeader("cg", "t", 0, 0, 32, 0, 0, 0, null, 6, "SQL92", null))
                .response(ResponseCode.SUBSCRIPTION_NOT_LATEST);
    }

    @Test
    void expressionsAreCheckedBeforeAConsumerStarts() {
        check("TAG", "a || b").response(ResponseCode.SUCCESS);
        check("SQL92", "a > 1").response(ResponseCode.SUCCESS);
        Command refusal = check("SQL92", "a > ").response(ResponseCode.SUBSCRIPTION_PARSE_FAILED);
        assertTrue(String.valueOf(refusal.remark()).contains("found the end"), refusal.remark());
        check("CLASS", "a.b.C").response(ResponseCode.SYSTEM_ERROR);
        check("TAG", "||").response(ResponseCode.SUBSCRIPTION_PARSE_FAILED);
    }

    @Test
    void malformedHeartbeatIsAClientError() {
        ring.handle(Command.request(RequestCode.HEART_BEAT, Map.of()).withBody(new byte[] {'{'}))
                .response(ResponseCode.INVALID_PARAMETER);
    }

    private Reply check(String type, String expression) {
        SubscriptionBody subscription = new SubscriptionBody("t", expression, type, List.of(), List.of(), 1, false);
        return ring.handle(Command.request(RequestCode.CHECK_CLIENT_CONFIG, Map.of())
                .withBody(new CheckClientBody("c1", "cg", subscription, null).encode()));
    }

    private Set<String> members() {
        Command response = ring.handle(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader("cg"))
                .response(ResponseCode.SUCCESS);
        return Set.copyOf(ConsumerListBody.decode(response.body()).consumerIdList());
    }

    private void heartbeat(String clientId, FakeConnection from, long subscriptionVersion) {
        Command response =
                ring.handle(heartbeatOf(clientId, subscriptionVersion), from).response(ResponseCode.SUCCESS);
        assertTrue(response.version() >= 232, "older brokers are taken not to filter by properties");
    }

    private static SubscriptionBody sql(String expression, long version) {
        return new SubscriptionBody("t", expression, "SQL92", List.of(), List.of(), version, false);
    }

    private static Command heartbeatOf(String clientId, long subscriptionVersion) {
        return heartbeatOf(
                clientId,
                new SubscriptionBody(
                        "t", "red", "TAG", List.of("red"), List.of("red".hashCode()), subscriptionVersion, false));
    }

    private static Command heartbeatOf(String clientId, SubscriptionBody subscription) {
        ConsumerData consumer = new ConsumerData(
                "cg",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET,
                List.of(subscription),
                false);
        HeartbeatBody body = new HeartbeatBody(clientId, List.of(new ProducerData("pg")), List.of(consumer), 0, false);
        return Command.request(RequestCode.HEART_BEAT, Map.of()).withBody(body.encode());
    }

    private static PullMessageHeader subscribedPull(String topic, long version) {
        return new PullMessageHeader("cg", topic, 0, 0, 32, 0, 0, 0, null, version, null, null);
    }
}
