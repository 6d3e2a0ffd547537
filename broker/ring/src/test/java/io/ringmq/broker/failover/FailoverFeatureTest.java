package io.ringmq.broker.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.Reply;
import io.ringmq.namesrv.handler.NameserverHandlers;
import io.ringmq.namesrv.kv.KvFile;
import io.ringmq.namesrv.kv.KvStore;
import io.ringmq.namesrv.route.BrokerIdentity;
import io.ringmq.namesrv.route.BrokerRegistration;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.namesrv.route.TopicVersion;
import io.ringmq.remoting.body.ClientBodies.RunningInfoBody;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.HeartbeatBodies.ProducerData;
import io.ringmq.remoting.body.RouteBodies.QueueData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerRunningInfoHeader;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueryConsumerOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ConnectionClosedException;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.HeaderEncoding;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.server.explain.Outlook.Pause;
import io.ringmq.server.explain.Outlook.Pause.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a leader and the handlers of a nameserver that also knows a follower, with clients that respond as stock ones do. */
class FailoverFeatureTest {
    private static final String RETRY = "%RETRY%g";
    private static final String WATCH = "ring-0~watch";
    private static final int V4_9_3 = 399;
    private static final int V5_1_4 = 441;
    private static final int V5_2_0 = 453;
    private static final int V5_5_0 = 513;
    private static final Map<String, String> PUSH = Map.of(
            "PROP_CLIENT_VERSION", "V5_5_0",
            "PROP_CONSUME_TYPE", "CONSUME_PASSIVELY",
            "PROP_CONSUMEORDERLY", "false",
            "consumeFromWhere", "CONSUME_FROM_LAST_OFFSET",
            "offsetStore", "org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore@1",
            "allocateMessageQueueStrategy",
                    "org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely@2");

    private final TestRing ring = TestRing.withManyPolls();
    private final LiveRoutes routes = new LiveRoutes(ring.timer::millis);
    private final FakeConnection poller = new FakeConnection(2);

    @TempDir
    private Path directory;

    private HandlerTable nameserver = HandlerTable.EMPTY;
    private int clients;
    private int queries;

    @BeforeEach
    void start() throws IOException {
        nameserver = NameserverHandlers.table(routes, KvStore.open(new KvFile(directory.resolve("kv"))), Map.of());
        FakeConnection ofRing = new FakeConnection(1);
        ring.nameservers.responses = request -> askNameserver(request, ofRing);
        ring.createTopic("t", 2);
        ring.ring().register();
        BrokerIdentity follower = new BrokerIdentity("DefaultCluster", "ring-0", 7, "follower:1", "", 0);
        routes.register(new BrokerRegistration(follower, new TopicVersion(1, 1, 1), Map.of(), "f", true));
    }

    @Test
    void everyMemberOfAPushGroupCanHaveAWatchQueue() {
        join(PUSH);
        assertEquals(2, watchQueues());
        List<FakeConnection> more =
                IntStream.range(0, 19).mapToObj(any -> join(PUSH)).toList();
        assertEquals(32, watchQueues());
        assertEquals(List.of(), pauses());

        more.subList(0, 10).forEach(this::leave);
        assertEquals(32, watchQueues(), "a small change of the members changes no route");
        more.subList(10, 19).forEach(this::leave);
        assertEquals(4, watchQueues());
    }

    @Test
    void aGroupKeepsItsWatchQueuesUntilItsRetryTopicIsDeleted() {
        leave(join(PUSH));
        assertEquals(2, watchQueues());
        ring.propose(Records.deleteTopic(RETRY));
        assertEquals(0, ring.parts().watched().members("g"));
    }

    @ParameterizedTest
    @CsvSource({
        "PROP_CONSUMEORDERLY, true",
        "PROP_CONSUME_TYPE, CONSUME_ACTIVELY",
        "offsetStore, org.apache.rocketmq.client.consumer.store.LocalFileOffsetStore@1",
        "allocateMessageQueueStrategy, com.example.CanaryStrategy@1"
    })
    void oneUnsuitableMemberEndsTheWatchQueues(String property, String value) {
        join(PUSH);
        Map<String, String> unsuitable = new HashMap<>(PUSH);
        unsuitable.put(property, value);
        FakeConnection other = join(unsuitable);
        assertEquals(0, watchQueues());
        assertEquals(List.of(new Pause("g", Kind.CONSUMER)), pauses());
        leave(other);
        assertEquals(2, watchQueues());
    }

    @Test
    void otherClientsGetNoWatchQueues() {
        FakeConnection sdk = join(Map.of("PROP_CONSUMEORDERLY", "false"));
        assertEquals(0, watchQueues());
        assertEquals(List.of(), pauses());
        leave(sdk);

        for (int version : List.of(V4_9_3, V5_2_0)) {
            FakeConnection old = join(Language.JAVA, version, PUSH);
            assertEquals(0, watchQueues());
            assertEquals(List.of(new Pause("g", Kind.OLD_CONSUMER)), pauses());
            leave(old);
        }

        join(Language.GO, V5_5_0, PUSH);
        assertEquals(0, watchQueues());
        assertEquals(List.of(new Pause("g", Kind.CONSUMER)), pauses());
    }

    /** Its running info would ask the broker for the missing offsets, in the thread that must receive the responses. */
    @ParameterizedTest
    @CsvSource({"CONSUME_ACTIVELY, CONSUME_FROM_LAST_OFFSET", "CONSUME_PASSIVELY, CONSUME_FROM_TIMESTAMP"})
    void aConsumerWhoseQueuesMayLackOffsetsIsNotAsked(String type, String start) {
        FakeConnection member = join(
                Language.JAVA,
                V5_5_0,
                Map.of("PROP_CONSUME_TYPE", type, "consumeFromWhere", start, "PROP_CLIENT_VERSION", "V5_5_0"));
        ring.handle(Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("t", 0, "*")), member)
                .response();
        assertEquals(0, queries);
        assertEquals(0, watchQueues());
        assertEquals(List.of(new Pause("g", Kind.CONSUMER)), pauses());
    }

    @Test
    void anSdkConsumerThatStartsAtATimeDoesNotPause() {
        FakeConnection member = join(Map.of("consumeFromWhere", "CONSUME_FROM_TIMESTAMP"));
        Command pull = Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("t", 0, "*"));
        ring.handle(LeaderFields.redirectable(pull), member).response();
        assertEquals(0, watchQueues());
        assertEquals(List.of(), pauses());
    }

    @Test
    void aMemberThatHasNotRespondedChangesNothing() {
        FakeConnection silent = new FakeConnection(40_000);
        heartbeat(silent, Language.JAVA, V5_5_0, PUSH);
        join(PUSH);
        assertEquals(0, watchQueues());
    }

    @Test
    void aClientThatAQueryHasStalledIsNotAskedAgainAtOnce() {
        for (int connection = 0; connection < 3; connection++) {
            FakeConnection sameClient = new FakeConnection(40_000);
            sameClient.client = request -> {
                queries++;
                return CompletableFuture.failedFuture(new ConnectionClosedException("timed out"));
            };
            heartbeat(sameClient, Language.JAVA, V5_5_0, PUSH);
            settle();
        }
        assertEquals(1, queries);
    }

    @Test
    void oneSwitchEndsAllWatchQueues() {
        join(PUSH);
        Reply changed = ring.handle(Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                .withBody("watchQueues=false".getBytes(StandardCharsets.UTF_8)));
        settle();
        changed.response(ResponseCode.SUCCESS);
        assertEquals(0, watchQueues());
        assertEquals(List.of(new Pause("g", Kind.NO_WATCH_QUEUES)), pauses());
    }

    @Test
    void aToolGetsTheRouteWithoutWatchQueues() {
        join(PUSH);
        assertEquals(
                List.of(new QueueData("ring-0", 1, 1, 6, 0)),
                route(new FakeConnection(3), V5_5_0).queueDatas());
        assertEquals(1, route(poller, V4_9_3).queueDatas().size());
        assertEquals(1, route(poller, V4_9_3).queueDatas().size());
        assertEquals(
                Map.of(1L, "follower:1"),
                route(poller, V5_5_0).brokerDatas().get(1).brokerAddrs());
    }

    @Test
    void aWatchQueueIsNotTheRetryQueue() {
        join(PUSH);
        watch(V5_5_0, RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("g", RETRY, 0, 1))
                .response(ResponseCode.SUCCESS);
        Reply newer = pull(V5_5_0, 0);
        Reply older = pull(V5_1_4, 0);
        ring.send(RETRY, "a retry", "").response(ResponseCode.SUCCESS);
        ring.timer.advance(WatchQueues.MAX_HOLD_MS - 1);
        newer.assertPending();
        older.assertPending();
        ring.timer.advance(1);
        newer.response(ResponseCode.PULL_NOT_FOUND);
        older.response(ResponseCode.QUERY_NOT_FOUND);
        offset(V5_1_4).response(ResponseCode.QUERY_NOT_FOUND);
        assertEquals(-1, ring.view().committedOffset("g", RETRY, 0));
    }

    @Test
    void aNewLeaderOfAnotherRingMovesTheOffsetOfNewerClients() {
        FakeConnection member = join(PUSH);
        elect("a:1", 1);
        long before = OffsetResponseHeader.parse(offset(V5_5_0).response()).offset();
        Reply waiting = pull(V5_5_0, before);
        queries = 0;
        member.sent.clear();
        ring.timer.advance(10_000);
        waiting.assertPending();
        assertEquals(List.of(), member.sent, "a quiet ring sends nothing");

        elect("b:1", 2);
        waiting.response(ResponseCode.PULL_OFFSET_MOVED);
        pull(V5_5_0, before).response(ResponseCode.PULL_OFFSET_MOVED);
        pull(V5_5_0, OffsetResponseHeader.parse(offset(V5_5_0).response()).offset())
                .assertPending();
        settle();
        assertEquals(
                RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, member.sent.getFirst().code());
        assertEquals(0, queries, "this release can deadlock on the query");
    }

    @Test
    void olderClientsAreAskedOneQueryAtATime() {
        FakeConnection member = join(Language.JAVA, V5_1_4, PUSH);
        elect("a:1", 1);
        queries = 0;
        member.client = request -> {
            queries++;
            return new CompletableFuture<>();
        };
        elect("b:1", 2);
        ring.timer.advance(20_000);
        assertEquals(1, queries);
    }

    private void elect(String address, long term) {
        BrokerIdentity leader = new BrokerIdentity("DefaultCluster", "ring-1", 0, address, "", 0);
        routes.register(new BrokerRegistration(leader, new TopicVersion(term, 1, 1), Map.of(), address, true));
        ring.timer.advance(FailoverFeature.POLL_MS);
    }

    @ParameterizedTest
    @CsvSource({"W, ''", "WW, ''", "WWR, R", "RWW, R", "WRWRW, RR"})
    void runningInfoShowsNoWatchQueue(String reported, String shown) {
        FakeConnection member = join(PUSH);
        member.client = request -> CompletableFuture.completedFuture(
                request.reply(ResponseCode.SUCCESS, null).withBody(runningInfo(reported)));
        Command response = ring.handle(
                        RequestCode.GET_CONSUMER_RUNNING_INFO,
                        new GetConsumerRunningInfoHeader("g", member.id(), false))
                .response(ResponseCode.SUCCESS);
        assertEquals(runningInfo(shown), response.body());
    }

    @Test
    void producersThatWouldPauseAreNamed() {
        produce("plain", V5_5_0, false);
        assertTrue(pauses().isEmpty());
        produce("old", V4_9_3, false);
        FakeConnection oneway = produce("oneway", V5_5_0, true);
        assertEquals(List.of(new Pause("old", Kind.OLD_PRODUCER), new Pause("oneway", Kind.PRODUCER)), pauses());
        leave(oneway);
        assertEquals(List.of(new Pause("old", Kind.OLD_PRODUCER)), pauses());
    }

    @Test
    void aProducerThatSharesItsClientWithAWatchingConsumerDoesNotPause() {
        var _ = produce(join(PUSH), "shared", V5_5_0, true);
        assertEquals(List.of(), pauses());
    }

    private FakeConnection produce(String group, int version, boolean oneway) {
        return produce(new FakeConnection(50_100 + clients++), group, version, oneway);
    }

    private FakeConnection produce(FakeConnection from, String group, int version, boolean oneway) {
        HeartbeatBody body = new HeartbeatBody(from.id(), List.of(new ProducerData(group)), List.of(), 0, false);
        ring.handle(
                        request(RequestCode.HEART_BEAT, Language.JAVA, version, Map.of())
                                .withBody(body.encode()),
                        from)
                .response(ResponseCode.SUCCESS);
        Command send = Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", ""))
                .withField("a", group)
                .withBody(new byte[1]);
        ring.handle(oneway ? send.oneway() : send, from).response(ResponseCode.SUCCESS);
        return from;
    }

    /** @param queues W for a watch queue, and R for a real one */
    private static ByteBuffer runningInfo(String queues) {
        List<String> entries = queues.chars()
                .mapToObj(kind -> "{\"brokerName\":\"" + (kind == 'W' ? WATCH : "ring-0")
                        + "\",\"queueId\":0,\"topic\":\"%RETRY%g\"}:{\"commitOffset\":-1}")
                .toList();
        return StandardCharsets.UTF_8.encode(
                "{\"jstack\":\"线程\",\"mqTable\":{" + String.join(",", entries) + "},\"properties\":{}}");
    }

    private Reply watch(int version, int code, Header header) {
        return ring.handle(
                request(code, Language.JAVA, version, header.toFields()).withField("bname", WATCH));
    }

    private Reply pull(int version, long offset) {
        return watch(version, RequestCode.PULL_MESSAGE, TestRing.waitingPull(RETRY, offset, "*", 60_000));
    }

    private Reply offset(int version) {
        return watch(version, RequestCode.QUERY_CONSUMER_OFFSET, new QueryConsumerOffsetHeader("g", RETRY, 0, false));
    }

    private FakeConnection join(Map<String, String> properties) {
        return join(Language.JAVA, V5_5_0, properties);
    }

    private FakeConnection join(Language language, int version, Map<String, String> properties) {
        FakeConnection member = new FakeConnection(50_100 + clients++);
        member.client = request -> {
            queries++;
            return CompletableFuture.completedFuture(
                    request.reply(ResponseCode.SUCCESS, null).withBody(new RunningInfoBody(properties, null).encode()));
        };
        heartbeat(member, language, version, properties);
        settle();
        return member;
    }

    private void heartbeat(FakeConnection from, Language language, int version, Map<String, String> properties) {
        ConsumerData group = new ConsumerData(
                "g",
                ConsumeType.valueOf(properties.getOrDefault("PROP_CONSUME_TYPE", "CONSUME_PASSIVELY")),
                MessageModel.CLUSTERING,
                ConsumeFromWhere.valueOf(properties.getOrDefault("consumeFromWhere", "CONSUME_FROM_LAST_OFFSET")),
                List.of(),
                false);
        HeartbeatBody body = new HeartbeatBody(from.id(), List.of(), List.of(group), 0, false);
        ring.handle(request(RequestCode.HEART_BEAT, language, version, Map.of()).withBody(body.encode()), from)
                .response(ResponseCode.SUCCESS);
    }

    private void leave(FakeConnection member) {
        member.close();
        ring.ring().disconnected(member.endpoint());
        settle();
    }

    private void settle() {
        ring.timer.advance(5 * FailoverFeature.ROUND_MS / 2);
    }

    private List<Pause> pauses() {
        return ring.ring().feature(FailoverFeature.class).pauses(Visibility.ALL);
    }

    /** Returns the number of watch queues that a consumer gets with its second request. */
    private int watchQueues() {
        var _ = route(poller, V5_5_0);
        return route(poller, V5_5_0).queueDatas().stream()
                .filter(queues -> queues.brokerName().equals(WATCH))
                .mapToInt(QueueData::readQueueNums)
                .sum();
    }

    private TopicRoute route(FakeConnection from, int version) {
        return TopicRoute.decode(askNameserver(
                        request(RequestCode.GET_ROUTEINFO_BY_TOPIC, Language.JAVA, version, Map.of("topic", RETRY)),
                        from)
                .body());
    }

    private Command askNameserver(Command request, FakeConnection from) {
        Reply reply = new Reply(from);
        Objects.requireNonNull(nameserver.find(request.code())).handler().handle(request, reply);
        return reply.response();
    }

    private static Command request(int code, Language language, int version, Map<String, String> fields) {
        return new Command(code, language, version, 0, 0, null, fields, ByteBuffer.allocate(0), HeaderEncoding.JSON);
    }
}
