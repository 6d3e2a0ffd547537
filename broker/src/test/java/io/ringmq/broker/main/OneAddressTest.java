package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.raft.Polling;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.ClientBodies.ConsumerListBody;
import io.ringmq.remoting.body.ClientBodies.ProducerConnectionBody;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.ProducerData;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerListHeader;
import io.ringmq.remoting.header.GroupHeaders.GetProducerConnectionListHeader;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueryConsumerOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueueOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientOptions;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingClient;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests three nodes in this JVM that have one address and access control. The test acts as the load balancer, and
 * connects a client to a follower.
 */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class OneAddressTest {
    private static final int TIMEOUT_MS = 20_000;
    private static final Credentials USER = Credentials.of("root", "secret-of-root");

    private final EventLoops loops = new EventLoops("test", 1);
    private final RemotingClient client = new RemotingClient(ClientOptions.defaults(), HandlerTable.EMPTY, loops);
    private Nodes nodes;
    private int follower;

    @BeforeAll
    void open(@TempDir Path dir) {
        nodes = new Nodes(dir, "ringAddress=balancer.invalid:1", "autoCreateTopicEnable=true")
                .set("accessControl=enforcing", "superUserFile=root.yml");
        nodes.secret("root.yml", "accessKey: " + USER.accessKey() + "\nsecretKey: " + USER.secretKey());
    }

    @BeforeEach
    void startStoppedNodes() {
        nodes.startAll();
        Polling.until(
                "all ready, and one leader",
                () -> leader() >= 0
                        && IntStream.range(0, Nodes.FOUNDERS)
                                .allMatch(node -> http(node, "/ready?ring=ring-0") == 200));
        follower = (leader() + 1) % Nodes.FOUNDERS;
        Command statistics = Command.request(RequestCode.GET_BROKER_CONFIG, Map.of());
        Polling.until("the first user", () -> call(statistics).join().code() == ResponseCode.SUCCESS);
    }

    @AfterAll
    void close() {
        client.close();
        loops.close();
        nodes.close();
    }

    @Test
    void routesContainTheSharedAddress() {
        send("routed");
        Command request = USER.sign(Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", "routed")));
        Polling.until(
                "a route",
                () -> client.invoke(nodes.nameserver(0), request, TIMEOUT_MS)
                                .join()
                                .code()
                        == ResponseCode.SUCCESS);
        TopicRoute route = TopicRoute.decode(
                client.invoke(nodes.nameserver(0), request, TIMEOUT_MS).join().body());
        assertEquals(
                List.of(Map.of(0L, "balancer.invalid:1")),
                route.brokerDatas().stream().map(BrokerData::brokerAddrs).toList());
    }

    @Test
    void bornHostIsTheProducerAndLookupByKeyWorks() {
        send("born");
        invoke(
                RequestCode.HEART_BEAT,
                new HeartbeatBody("p", List.of(new ProducerData("pg")), List.of(), 0, false).encode());
        String producer = ProducerConnectionBody.decode(
                        invoke(RequestCode.GET_PRODUCER_CONNECTION_LIST, new GetProducerConnectionListHeader("pg"))
                                .body())
                .connections()
                .get(0)
                .clientAddr();
        Command found = invoke(
                RequestCode.QUERY_MESSAGE,
                new QueryMessageHeader("born", "k", 1, 0, Long.MAX_VALUE, false, null, null));
        assertEquals(
                producer,
                "127.0.0.1:" + TestRing.messages(found).get(0).bornHost().getPort());
    }

    @Test
    void noUserCanImpersonateANode() {
        assertEquals(
                ResponseCode.NO_PERMISSION,
                call(Command.request(RequestCode.GET_CONNECTED_CONSUMERS, Map.of()))
                        .join()
                        .code());
        Command send = Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("claimed", "KEYS\1k\2"))
                .withBody(new byte[1]);
        Command claim = LeaderFields.relayedSend(send, "192.0.2.1:1").withField("callerAddress", "192.0.2.1");
        client.invoke(nodes.clientAddress(leader(), 0), USER.sign(claim), TIMEOUT_MS)
                .join();
        Command found = invoke(
                RequestCode.QUERY_MESSAGE,
                new QueryMessageHeader("claimed", "k", 1, 0, Long.MAX_VALUE, false, null, null));
        InetSocketAddress born = TestRing.messages(found).get(0).bornHost();
        assertEquals("127.0.0.1", born.getAddress().getHostAddress());
    }

    @Test
    void aOnewayCommitMayMoveBackAndIsSeenByTheNextQuery() {
        send("seek");
        for (long offset : List.of(1L, 0L)) {
            client.sendOneway(
                    nodes.clientAddress(follower, 0),
                    USER.sign(Command.request(
                                    RequestCode.UPDATE_CONSUMER_OFFSET,
                                    new UpdateConsumerOffsetHeader("cg", "seek", 0, offset)))
                            .oneway());
            assertEquals(offset, committed("seek"));
        }
    }

    @Test
    void resetWakesAWaitingPullAndCompletesAtItsOffset() {
        send("reset");
        CompletableFuture<Command> waiting =
                call(Command.request(RequestCode.PULL_MESSAGE, TestRing.waitingPull("reset", 1, "*", 25_000)));
        invoke(RequestCode.GET_MAX_OFFSET, new QueueOffsetHeader("reset", 0, true));
        invoke(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, new ResetOffsetHeader("cg", "reset", 0, 0L, 0, true));
        assertEquals(ResponseCode.PULL_OFFSET_MOVED, waiting.join().code());

        invoke(RequestCode.PULL_MESSAGE, TestRing.pullHeader("reset", 0, "*"));
        Polling.until("commits count again", () -> {
            invoke(RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("cg", "reset", 0, 1));
            return committed("reset") == 1;
        });
    }

    @Test
    void pullBeyondTheEndIsCorrected() {
        send("beyond");
        Polling.until(
                "21",
                () -> call(Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("beyond", 9, "*")))
                                .join()
                                .code()
                        == ResponseCode.PULL_OFFSET_MOVED);
    }

    @Test
    void popAndMembersSurviveFailoverAndLoneNodeIsNotReady() {
        send("popped");
        Header pop = new PopMessageHeader("pop", "popped", -1, 1, 60_000, 15_000, 0, 0, "TAG", "*", false, null);
        invoke(RequestCode.POP_MESSAGE, pop);
        int leader = leader();
        ConsumerData group = new ConsumerData("pop", ConsumeType.CONSUME_PASSIVELY, null, null, List.of(), false);
        Command heartbeat = Command.request(RequestCode.HEART_BEAT, Map.of())
                .withBody(new HeartbeatBody("c", List.of(), List.of(group), 0, false).encode());
        client.invoke(nodes.clientAddress(leader, 0), USER.sign(heartbeat), TIMEOUT_MS)
                .join();
        Command members = Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader("pop"));
        Polling.until(
                "the member",
                () -> call(LeaderFields.redirectable(members)).join().code() == ResponseCode.SUCCESS);
        CompletableFuture<Command> waiting = call(Command.request(RequestCode.POP_MESSAGE, pop));

        nodes.stop(leader);
        send("popped");
        assertEquals(ResponseCode.SUCCESS, waiting.join().code(), waiting.join().remark());
        assertEquals(
                List.of("c"),
                ConsumerListBody.decode(successful(members).body()).consumerIdList());

        nodes.stop(Nodes.FOUNDERS - leader - follower);
        Polling.until("not ready", () -> http(follower, "/ready?ring=ring-0") == 503);
        assertEquals(503, http(follower, "/leader"));
    }

    private long committed(String topic) {
        return OffsetResponseHeader.parse(
                        invoke(RequestCode.QUERY_CONSUMER_OFFSET, new QueryConsumerOffsetHeader("cg", topic, 0, false)))
                .offset();
    }

    /** Returns when the follower has the message. */
    private void send(String topic) {
        successful(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader(topic, "KEYS\1k\2"))
                .withBody(new byte[1]));
        successful(LeaderFields.redirectable(
                Command.request(RequestCode.GET_MAX_OFFSET, new QueueOffsetHeader(topic, 0, true))));
    }

    private Command invoke(int code, Header header) {
        return successful(Command.request(code, header));
    }

    private void invoke(int code, byte[] body) {
        successful(Command.request(code, Map.of()).withBody(body));
    }

    private Command successful(Command request) {
        Command response = call(request).join();
        assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
        return response;
    }

    private CompletableFuture<Command> call(Command request) {
        return client.invoke(nodes.clientAddress(follower, 0), USER.sign(request), TIMEOUT_MS);
    }

    private int leader() {
        return nodes.leader(0).stream()
                .filter(node -> http(node, "/leader") == 200)
                .findFirst()
                .orElse(-1);
    }

    private int http(int node, String path) {
        return nodes.http(node, path).status();
    }
}
