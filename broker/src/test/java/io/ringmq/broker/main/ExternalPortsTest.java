package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.ReplicaReport;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.raft.Polling;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.NameserverHeaders.RegisterBrokerHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.QueryHeaders.ViewMessageHeader;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientOptions;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingClient;
import io.ringmq.server.admin.AdminKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests three nodes in this JVM by both their sides. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExternalPortsTest {
    private static final int OFFSET = 6;

    private final EventLoops loops = new EventLoops("test", 1);
    private final RemotingClient client = new RemotingClient(ClientOptions.defaults(), HandlerTable.EMPTY, loops);
    private Path keyFile;
    private Nodes nodes;
    private int leader;
    private int follower;

    @BeforeAll
    void open(@TempDir Path dir) {
        keyFile = dir.resolve("admin.key");
        nodes = new Nodes(dir, "externalAddress=127.0.0.1", "externalPortOffset=" + OFFSET).startAll();
        nodes.topic("t", 1, Map.of());
    }

    @BeforeEach
    void findRoles() {
        leader = nodes.awaitLeader(0);
        follower = (leader + 1) % Nodes.FOUNDERS;
    }

    @AfterAll
    void close() {
        client.close();
        loops.close();
        nodes.close();
    }

    @Test
    void routesHaveTheAddressesOfTheirSide() {
        Command request = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", "t"));
        assertEquals(all(this::internal), addresses(served(nodes.nameserver(0), request)));
        assertEquals(all(this::external), addresses(served(externalNameserver(), request)));
    }

    @Test
    void aFollowerNamesTheLeaderOnTheSideOfTheClient() {
        Command send = LeaderFields.redirectable(send());
        Polling.until("the external hint", () -> external(leader).equals(hint(external(follower), send)));
        assertEquals(internal(leader), hint(internal(follower), send));
    }

    @Test
    void idsLeadToTheExternalPortThatResponded() {
        String id = Objects.requireNonNull(
                served(external(follower), send()).fields().get("msgId"));
        MessageIds.StoredAt stored = MessageIds.decode(id);
        assertEquals(external(follower), text(stored.host()));
        served(external(follower), send());

        Command view =
                Command.request(RequestCode.VIEW_MESSAGE_BY_ID, new ViewMessageHeader("t", stored.physicalOffset()));
        Command pull = Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("t", 0, "*"));
        Command pop = Command.request(
                RequestCode.POP_MESSAGE,
                new PopMessageHeader("pop", "t", -1, 2, 60_000, 15_000, 0, 0, "TAG", "*", false, null));
        for (Command request : List.of(view, pull, pop)) {
            assertEquals(Set.of(external(follower)), storeHosts(external(follower), request));
        }
        assertEquals(Set.of(external(leader)), storeHosts(external(leader), pull));
        assertTrue(all(this::internal).containsAll(storeHosts(internal(leader), pull)));
        assertTrue(all(this::internal).containsAll(storeHosts(external(leader), LeaderFields.withStoredIds(pull))));
    }

    @Test
    void operatorsSignForTheExternalAddresses() throws IOException {
        try (AdminClient admin =
                new AdminClient(externalNameserver(), AdminKey.read(keyFile), Clock.systemUTC(), new Random(1))) {
            RingStatus ring = admin.ring("ring-0");
            assertEquals(
                    all(this::external),
                    ring.replicas().stream().map(ReplicaReport::address).collect(Collectors.toSet()));
            assertFalse(ring.replicas().stream().anyMatch(replica -> replica.status() == null), ring::toString);
        }
    }

    @Test
    void noNodeRegistersAtTheExternalPort() {
        Command registration = Command.request(
                RequestCode.REGISTER_BROKER,
                new RegisterBrokerHeader("r", "n.invalid:1", "c", "", 0, null, false, false, 0));
        Command response = call(externalNameserver(), registration);
        assertEquals(ResponseCode.INVALID_PARAMETER, response.code());
        assertTrue(String.valueOf(response.remark()).contains("main port in namesrvAddr"), response::remark);
    }

    private static Command send() {
        return Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", 0, "KEYS\1k\2"))
                .withBody(new byte[1]);
    }

    private String hint(String address, Command request) {
        return call(address, request).fields().getOrDefault(LeaderFields.ADDRESS, "");
    }

    private Set<String> storeHosts(String address, Command request) {
        return TestRing.messages(served(address, request)).stream()
                .map(message -> text(message.storeHost()))
                .collect(Collectors.toSet());
    }

    private static Set<String> addresses(Command route) {
        return TopicRoute.decode(route.body()).brokerDatas().stream()
                .flatMap(broker -> broker.brokerAddrs().values().stream())
                .collect(Collectors.toSet());
    }

    /** Repeats a request until it succeeds, since a follower or a nameserver may be behind. */
    private Command served(String address, Command request) {
        Command[] response = new Command[1];
        Polling.until("request " + request.code() + " succeeds", () -> {
            response[0] = call(address, request);
            return response[0].code() == ResponseCode.SUCCESS;
        });
        return response[0];
    }

    private Command call(String address, Command request) {
        return client.invoke(address, request, 20_000).join();
    }

    private static Set<String> all(IntFunction<String> address) {
        return IntStream.range(0, Nodes.FOUNDERS).mapToObj(address).collect(Collectors.toSet());
    }

    private static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    private String internal(int node) {
        return nodes.clientAddress(node, 0);
    }

    private String external(int node) {
        return "127.0.0.1:" + (nodes.clientPort(node, 0) + OFFSET);
    }

    private String externalNameserver() {
        return "127.0.0.1:" + (nodes.raftPort(0) + 2 + OFFSET);
    }
}
