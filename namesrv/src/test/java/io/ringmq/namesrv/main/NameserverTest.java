package io.ringmq.namesrv.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.body.BrokerBodies.DataVersion;
import io.ringmq.remoting.body.BrokerBodies.KvTable;
import io.ringmq.remoting.body.BrokerBodies.RegisterBrokerBody;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.BrokerMemberGroup;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.body.RouteBodies.QueueData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.body.TopicBodies.TopicConfigTable;
import io.ringmq.remoting.body.TopicBodies.TopicList;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.NameserverHeaders.BrokerHeartbeatHeader;
import io.ringmq.remoting.header.NameserverHeaders.RegisterBrokerHeader;
import io.ringmq.remoting.header.NameserverHeaders.UnregisterBrokerHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientOptions;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingClient;
import io.ringmq.server.registration.RegistrationFields;
import io.ringmq.server.registration.RegistrationFields.ExternalAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a complete nameserver on loopback with the requests of brokers, clients and tools. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NameserverTest {
    private static final int TIMEOUT_MS = 5_000;
    /** Topics T and U, as {@code RegisterBrokerBody.encode(true)} of RocketMQ 5.5.0 writes them. */
    private static final String COMPRESSED_REGISTRATION =
            "78DA636060B0A8564ACE2FCD2B492D52B2B2D4512A2E492C490D4B2D2ACECCCF53B232D6512AC9CC4D050AE616"
                    + "2859199A1B20402D03030313108B86289800A19942B0A79FBB8F6B7C88A3BB423548522B54C150C10828852CA1"
                    + "0434AC38313D55AFA4B22055C94AC9CDD3CD5F09A49A3D5A29CDCA502916C8640000BBFF259A";

    @TempDir
    private Path directory;

    private final EventLoops loops = new EventLoops("test", 1);
    private final RemotingClient tool = client();
    private final RemotingClient brokerA = client();
    private final RemotingClient brokerB = client();
    private Nameserver nameserver;
    private String address;

    @BeforeEach
    void start() throws IOException {
        nameserver = new Nameserver(new NameserverConfig(0, "127.0.0.1", directory), () -> 0);
        address = "127.0.0.1:" + nameserver.start();
    }

    @AfterEach
    void stop() {
        List.of(tool, brokerA, brokerB).forEach(RemotingClient::close);
        nameserver.close();
        loops.close();
    }

    @Test
    void aRegisteredTopicIsRouted() {
        register(brokerA, "a:1", 0, 5, "T");
        Command response = register(brokerB, "b:1", 1, 5);
        assertEquals("a:1", response.fields().get("masterAddr"));

        TopicRoute route = route("T");
        assertEquals(
                List.of(new QueueData("r0", 4, 4, 6, 0), new QueueData("r0-standby", 0, 1, 2, 0)), route.queueDatas());
        assertEquals(Map.of(0L, "a:1", 1L, "b:1"), route.brokerDatas().get(0).brokerAddrs());
        assertEquals("c", route.brokerDatas().get(0).cluster());
    }

    @Test
    void toolsReadAllQueuesOfARingThatLendsOneToItsStandby() {
        byte[] body = body(5, "T").encode();
        RegisterBrokerHeader header = header("a:1", 0, false, crc(body));
        send(
                brokerA,
                LeaderFields.lendingLastQueue(Command.request(RequestCode.REGISTER_BROKER, header))
                        .withBody(body));
        assertNull(route("T").orderTopicConf());
        send(
                brokerB,
                LeaderFields.lendingLastQueue(
                                Command.request(RequestCode.REGISTER_BROKER, header("b:1", 1, false, crc(body))))
                        .withBody(body));

        assertEquals(new QueueData("r0", 4, 4, 6, 0), route("T").queueDatas().get(0));
        assertEquals("r0:3;r0-standby:1", route("T").orderTopicConf(), "what producers list");
    }

    @Test
    void standbyNamesAreShownOnlyToClientsThatSendBrokerNames() {
        register(brokerA, "a:1", 0, 5, "T");
        register(brokerB, "b:1", 1, 5);
        Map<String, String> topic = Map.of("topic", "T");
        for (int release : List.of(403, 409, 433, 513)) {
            assertTrue(routeText(release, topic).contains("r0-standby"), "release " + release);
        }
        for (int release : List.of(293, 401, 413)) {
            assertFalse(routeText(release, topic).contains("r0-standby"), "release " + release);
        }
        assertFalse(routeText(513, Map.of("topic", "T", "plainRoute", "true")).contains("r0-standby"));
    }

    @Test
    void stockClientsGetTheRingAddressOnceAllReplicasRegisterIt() {
        registerBehind("lb:1", brokerA, "a:1", 0);
        register(brokerB, "b:1", 1, 5);
        assertEquals("a:1", route("T").brokerDatas().get(0).brokerAddrs().get(0L));
        assertEquals("lb:1", RegistrationFields.ringAddress(registerBehind("lb:1", brokerB, "b:1", 1)));
        TopicRoute stock = new TopicRoute(
                null,
                List.of(new QueueData("r0", 4, 4, 6, 0)),
                List.of(new BrokerData("c", "r0", Map.of(0L, "lb:1"), null, false)));
        assertEquals(stock, route("T"));
        assertTrue(routeText(293, Map.of("topic", "T")).contains("{0:\"lb:1\"}"));

        for (String sdkField : List.of("plainRoute", "acceptStandardJsonOnly")) {
            assertFalse(routeText(515, Map.of("topic", "T", sdkField, "true")).contains("lb:1"), "the SDK");
        }
        Command request = ofRelease(513, Command.request(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of()));
        ClusterInfo seen = ClusterInfo.decode(send(tool, request).body());
        assertEquals(Map.of(0L, "a:1", 1L, "b:1"), brokerAddresses(seen, "r0"));
        assertEquals(Map.of(), brokerAddresses(seen, "r0-standby"));

        send(brokerA, Command.request(RequestCode.UNREGISTER_BROKER, new UnregisterBrokerHeader("r0", "a:1", "c", 0)));
        assertEquals(stock, route("T"), "between leaders");
        registerBehind("new:1", brokerA, "a:1", 0);
        assertEquals(stock, route("T"), "while the address is being changed");
        registerBehind("new:1", brokerB, "b:1", 1);
        assertEquals(Map.of(0L, "new:1"), route("T").brokerDatas().get(0).brokerAddrs());
    }

    @Test
    void theExternalPortOfASettingsFileGivesExternalAddresses() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        nameserver.close();
        String settings = "listenPort=0\nbindAddress=127.0.0.1\ndataDir=.\nexternalPort=" + port;
        nameserver = new Nameserver(
                NameserverConfig.load(Files.writeString(directory.resolve("namesrv.properties"), settings)), () -> 0);
        address = "127.0.0.1:" + nameserver.start();
        byte[] body = body(5, "T").encode();
        Command request = Command.request(RequestCode.REGISTER_BROKER, header("a:1", 0, false, crc(body)));
        send(brokerA, new ExternalAddresses("x:2", "").into(request).withBody(body));
        register(brokerB, "b:1", 1, 5);

        assertEquals(
                Map.of(0L, "a:1", 1L, "b:1"), route("T").brokerDatas().get(0).brokerAddrs());
        address = "127.0.0.1:" + port;
        assertEquals(
                Map.of(0L, "x:2", 1L, "b:1"), route("T").brokerDatas().get(0).brokerAddrs());
    }

    private Command registerBehind(String ringAddress, RemotingClient broker, String brokerAddress, long id) {
        byte[] body = body(5, "T").encode();
        Command request = Command.request(RequestCode.REGISTER_BROKER, header(brokerAddress, id, false, crc(body)));
        return send(
                broker, RegistrationFields.withRingAddress(request, ringAddress).withBody(body));
    }

    @Test
    void standbyNamesAreListedAsBrokersButInNoCluster() {
        register(brokerA, "a:1", 0, 5, "T");
        register(brokerB, "b:1", 1, 5);
        Command request = Command.request(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of());
        ClusterInfo seen =
                ClusterInfo.decode(send(tool, ofRelease(513, request)).body());
        assertEquals(
                Map.of(0L, "b:1"),
                Objects.requireNonNull(seen.brokerAddrTable().get("r0-standby")).brokerAddrs());
        assertEquals(Map.of("c", List.of("r0")), seen.clusterAddrTable());

        ClusterInfo ours = ClusterInfo.decode(send(tool, request).body());
        assertEquals(Set.of("r0"), ours.brokerAddrTable().keySet(), "our own tools look for rings");
    }

    @Test
    void unknownTopicErrorNamesTheRemedy() {
        Command response = send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", "nope"));
        assertEquals(ResponseCode.TOPIC_NOT_EXIST, response.code());
        assertTrue(String.valueOf(response.remark()).contains("nope"), response.toString());
    }

    @Test
    void theFormOfARouteFollowsTheClientsRelease() {
        register(brokerA, "a:1", 0, 5, "T");
        assertTrue(routeText(400, Map.of("topic", "T")).contains("{0:\"a:1\"}"));
        assertTrue(routeText(401, Map.of("topic", "T")).contains("{\"0\":\"a:1\"}"));
        assertTrue(routeText(317, Map.of("topic", "T", "acceptStandardJsonOnly", "true"))
                .contains("{\"0\":\"a:1\"}"));
    }

    @Test
    void aDeposedLeaderGetsItsSuccessorsAddress() {
        register(brokerA, "a:1", 0, 5, "T");
        register(brokerB, "b:1", 0, 6, "T");
        Command response = register(brokerA, "a:1", 0, 5, "stale");

        assertEquals(ResponseCode.SUCCESS, response.code());
        assertEquals("b:1", response.fields().get("masterAddr"));
        assertNotNull(response.remark());
        assertEquals(Map.of(0L, "b:1"), route("T").brokerDatas().get(0).brokerAddrs());
    }

    @Test
    void followerOfferingToBeStandbyIsPreferred() {
        register(brokerA, "a:1", 0, 5, "T");
        register(brokerB, "b:1", 1, 5);
        assertEquals(Map.of(0L, "b:1"), route("T").brokerDatas().get(1).brokerAddrs());
        byte[] body = body(5).encode();
        RegisterBrokerHeader offers =
                new RegisterBrokerHeader("r0", "d:1", "c", "d:1", 2, null, true, false, crc(body));
        register(tool, offers, body);
        assertEquals(Map.of(0L, "d:1"), route("T").brokerDatas().get(1).brokerAddrs());
    }

    @Test
    void compressedRegistrationsAreRead() {
        byte[] body = HexFormat.of().parseHex(COMPRESSED_REGISTRATION);
        Command response = register(brokerA, header("a:1", 0, true, crc(body)), body);
        assertEquals(ResponseCode.SUCCESS, response.code());
        assertEquals(1, route("T").queueDatas().size());
    }

    @Test
    void damagedRegistrationsAreRefused() {
        byte[] body = body(5, "T").encode();
        byte[] garbage = {1, 2, 3};
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                register(brokerA, header("a:1", 0, false, crc(body) + 1), body).code());
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                register(brokerA, header("a:1", 0, true, 0), garbage).code());
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                register(brokerA, header("a:1", 0, false, 0), garbage).code());
        assertEquals(List.of(), topics(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, Map.of()));
    }

    @Test
    void standbyNameCannotBeRegistered() {
        byte[] body = body(5, "T").encode();
        RegisterBrokerHeader header =
                new RegisterBrokerHeader("r0-standby", "a:1", "c", "ha:1", 0, null, false, false, 0);
        assertEquals(
                ResponseCode.INVALID_PARAMETER, register(brokerA, header, body).code());
    }

    @Test
    void closingAConnectionRemovesItsBroker() {
        register(brokerA, "a:1", 0, 5, "T");
        register(brokerB, "b:1", 1, 5);
        brokerB.close();
        await(route -> route.brokerDatas().get(0).brokerAddrs().equals(Map.of(0L, "a:1")));
        brokerA.close();
        while (send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", "T")).code() == ResponseCode.SUCCESS) {
            Thread.onSpinWait();
        }
    }

    @Test
    void aBrokerThatUnregistersIsGone() {
        register(brokerA, "a:1", 0, 5, "T");
        register(brokerB, "b:1", 1, 5);
        send(brokerB, Command.request(RequestCode.UNREGISTER_BROKER, new UnregisterBrokerHeader("r0", "b:1", "c", 1)));
        assertEquals(Map.of(0L, "a:1"), route("T").brokerDatas().get(0).brokerAddrs());
    }

    @Test
    void toolsSeeClusterAndTopics() {
        register(brokerA, "a:1", 0, 5, "T", "U");
        ClusterInfo info = ClusterInfo.decode(
                send(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of()).body());
        assertEquals(Map.of("c", List.of("r0")), info.clusterAddrTable());
        assertEquals(Map.of(0L, "a:1"), brokerAddresses(info, "r0"));
        assertEquals(List.of("T", "U"), topics(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, Map.of()));
        assertEquals(List.of("T", "U"), topics(RequestCode.GET_TOPICS_BY_CLUSTER, Map.of("cluster", "c")));
        assertEquals(List.of(), topics(RequestCode.GET_TOPICS_BY_CLUSTER, Map.of("cluster", "d")));
        TopicList system = TopicList.decode(
                send(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS, Map.of()).body());
        assertEquals(new TopicList(List.of("c", "r0"), "a:1"), system);
        BrokerMemberGroup members = BrokerMemberGroup.decode(
                send(RequestCode.GET_BROKER_MEMBER_GROUP, Map.of("clusterName", "c", "brokerName", "r0"))
                        .body());
        assertEquals(Map.of(0L, "a:1"), members.brokerAddrs());
    }

    @Test
    void writePermissionIsWipedAndAdded() {
        register(brokerA, "a:1", 0, 5, "T", "U");
        Command wiped = send(RequestCode.WIPE_WRITE_PERM_OF_BROKER, Map.of("brokerName", "r0"));
        assertEquals("2", wiped.fields().get("wipeTopicCount"));
        assertEquals(4, route("T").queueDatas().get(0).perm());

        Command added = send(RequestCode.ADD_WRITE_PERM_OF_BROKER, Map.of("brokerName", "r0"));
        assertEquals("2", added.fields().get("addTopicCount"));
        assertEquals(6, route("T").queueDatas().get(0).perm());
    }

    @Test
    void aDeletedTopicIsNoLongerRouted() {
        register(brokerA, "a:1", 0, 5, "T");
        send(RequestCode.DELETE_TOPIC_IN_NAMESRV, Map.of("topic", "T"));
        assertEquals(
                ResponseCode.TOPIC_NOT_EXIST,
                send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", "T")).code());
    }

    @Test
    void kvSettingsAreStoredAndSupplyOrderedTopicConfig() throws IOException {
        Map<String, String> key = Map.of("namespace", "ORDER_TOPIC_CONFIG", "key", "T");
        Map<String, String> entry = new LinkedHashMap<>(key);
        entry.put("value", "r0:4");
        assertEquals(
                ResponseCode.QUERY_NOT_FOUND,
                send(RequestCode.GET_KV_CONFIG, key).code());
        assertEquals(
                ResponseCode.SUCCESS, send(RequestCode.PUT_KV_CONFIG, entry).code());
        assertEquals("r0:4", send(RequestCode.GET_KV_CONFIG, key).fields().get("value"));

        Command registered = register(brokerA, "a:1", 0, 5, "T");
        assertEquals(Map.of("T", "r0:4"), KvTable.decode(registered.body()).table());
        assertEquals("r0:4", route("T").orderTopicConf());

        nameserver.close();
        start();
        Command list = send(RequestCode.GET_KVLIST_BY_NAMESPACE, Map.of("namespace", "ORDER_TOPIC_CONFIG"));
        assertEquals(Map.of("T", "r0:4"), KvTable.decode(list.body()).table());
        send(RequestCode.DELETE_KV_CONFIG, key);
        assertEquals(
                ResponseCode.QUERY_NOT_FOUND,
                send(RequestCode.GET_KV_CONFIG, key).code());
    }

    @Test
    void aBrokerLearnsWhetherItsVersionIsKnown() {
        register(brokerA, "a:1", 0, 5, "T");
        assertEquals("false", changed(new DataVersion(5, 1, 1)));
        assertEquals("true", changed(new DataVersion(5, 1, 2)));
    }

    @Test
    void heartbeatsOfUnregisteredBrokersSucceed() {
        BrokerHeartbeatHeader header = new BrokerHeartbeatHeader("c", "x:1", "r9", 0L, null, null, null, null, null);
        Command response = send(brokerA, Command.request(RequestCode.BROKER_HEARTBEAT, header));
        assertEquals(ResponseCode.SUCCESS, response.code());
        assertNull(response.remark());
    }

    @Test
    void otherCodesAreNotSupported() {
        assertEquals(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED, send(7_777, Map.of()).code());
        assertEquals(
                ResponseCode.INVALID_PARAMETER,
                send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of()).code());
    }

    private String changed(DataVersion version) {
        Map<String, String> fields =
                Map.of("brokerName", "r0", "brokerAddr", "a:1", "clusterName", "c", "brokerId", "0");
        Command request =
                Command.request(RequestCode.QUERY_DATA_VERSION, fields).withBody(version.encode());
        return String.valueOf(send(brokerA, request).fields().get("changed"));
    }

    private void await(Predicate<TopicRoute> condition) {
        while (!condition.test(route("T"))) {
            Thread.onSpinWait();
        }
    }

    private TopicRoute route(String topic) {
        return TopicRoute.decode(
                send(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", topic)).body());
    }

    private static Command ofRelease(int version, Command ours) {
        return new Command(
                ours.code(), ours.language(), version, 0, 0, null, ours.fields(), Command.EMPTY_BODY, ours.encoding());
    }

    private String routeText(int version, Map<String, String> fields) {
        Command request = ofRelease(version, Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, fields));
        return StandardCharsets.UTF_8
                .decode(send(tool, request).body().duplicate())
                .toString();
    }

    private static Map<Long, String> brokerAddresses(ClusterInfo info, String brokerName) {
        var data = info.brokerAddrTable().get(brokerName);
        return data == null ? Map.of() : data.brokerAddrs();
    }

    private List<String> topics(int code, Map<String, String> fields) {
        return TopicList.decode(send(code, fields).body()).topicList();
    }

    private Command register(RemotingClient broker, String brokerAddress, long id, long term, String... topics) {
        byte[] body = body(term, topics).encode();
        return register(broker, header(brokerAddress, id, false, crc(body)), body);
    }

    private Command register(RemotingClient broker, RegisterBrokerHeader header, byte[] body) {
        return send(broker, Command.request(RequestCode.REGISTER_BROKER, header).withBody(body));
    }

    private static RegisterBrokerHeader header(String brokerAddress, long id, boolean compressed, int crc) {
        return new RegisterBrokerHeader("r0", brokerAddress, "c", brokerAddress, id, null, false, compressed, crc);
    }

    private static RegisterBrokerBody body(long term, String... topics) {
        Map<String, TopicConfig> configs = new LinkedHashMap<>();
        for (String topic : topics) {
            configs.put(topic, TopicConfig.of(topic, 4, 6));
        }
        return new RegisterBrokerBody(new TopicConfigTable(new DataVersion(term, 1, 1), configs), List.of());
    }

    private static int crc(byte[] body) {
        CRC32 crc = new CRC32();
        crc.update(body);
        return (int) (crc.getValue() & 0x7FFF_FFFF);
    }

    private RemotingClient client() {
        return new RemotingClient(ClientOptions.defaults(), HandlerTable.EMPTY, loops);
    }

    private Command send(int code, Map<String, String> fields) {
        return send(tool, Command.request(code, fields));
    }

    private Command send(RemotingClient client, Command request) {
        CompletableFuture<Command> response = client.invoke(address, request, TIMEOUT_MS);
        return response.join();
    }
}
