package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.main.Nodes.Outcome;
import io.ringmq.raft.Polling;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.header.BrokerHeaders.TransferLeaderHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.AdminKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of raft-admin on three nodes with three rings. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class RaftAdminTest {
    private static final int RINGS = 3;
    private static final String TOPIC = "orders";

    private Nodes nodes;
    private RingClient client;

    @BeforeAll
    void start(@TempDir Path dir) {
        nodes = new Nodes(dir).rings(RINGS).startAll();
        client = new RingClient(nodes, TOPIC);
        IntStream.range(0, RINGS).forEach(client::createTopic);
    }

    @BeforeEach
    void startStoppedNodes() {
        nodes.startAll();
    }

    @AfterAll
    void stop() {
        client.close();
        nodes.close();
    }

    @Test
    void statusListsEveryReplica() {
        String table = nodes.untilDone("status");
        assertEquals(3, table.lines().filter(line -> line.contains(" leader ")).count(), table);
        assertEquals(
                6, table.lines().filter(line -> line.contains(" follower ")).count(), table);

        String json = nodes.untilDone("status", "--ring", "ring-1", "--json");
        assertTrue(json.startsWith("[{\"ring\":\"ring-1\",\"healthy\":true,\"replicas\":["), json);
    }

    @Test
    void rebalancingGivesEachNodeOneLeader() {
        for (int ring = 0; ring < RINGS; ring++) {
            nodes.untilDone("transfer-leader", "ring-" + ring, "--to", "n0");
        }
        nodes.untilDone("rebalance-leaders");

        Polling.until(
                "each node leads a ring",
                () -> IntStream.range(0, RINGS)
                                .map(nodes::awaitLeader)
                                .distinct()
                                .count()
                        == RINGS);
        Polling.until(
                "nothing is left to do",
                () -> nodes.admin("rebalance-leaders").out().contains("spread already"));
    }

    @Test
    void aFollowerForwardsATransferToTheLeader() {
        int leader = nodes.awaitLeader(1);
        Command request = Command.request(RequestCode.TRANSFER_LEADER, new TransferLeaderHeader(null, false));
        String follower = nodes.clientAddress((leader + 1) % 3, 1);
        Command signed = AdminKey.of(Nodes.ADMIN_KEY)
                .signFor(follower, request, Clock.systemUTC().millis(), 1);

        Command response = client.tryOnce(follower, signed).orElseThrow();

        assertEquals(ResponseCode.SUCCESS, response.code(), response.toString());
        Polling.until("another node leads ring-1", () -> nodes.awaitLeader(1) != leader);
    }

    @Test
    void verifyFindsEqualReplicasWhileAProducerSends() {
        client.send("before", 100, 128);
        client.sendDuring(128, () -> {
            String verified = nodes.done("verify");
            assertEquals(
                    RINGS,
                    verified.lines()
                            .filter(line -> line.contains(": 3 replicas, log index ") && line.endsWith(": the same"))
                            .count(),
                    verified);
        });
    }

    @Test
    void anUnknownRingOrNodeAndAWrongKeyAreExplained() throws IOException {
        assertFailure(nodes.admin("transfer-leader", "ring-9"), "ring-9", "ring-0, ring-1, ring-2");
        assertFailure(nodes.admin("transfer-leader", "ring-0", "--to", "n7"), "n7", "n0");

        Path wrong = nodes.secret("wrong.key", "not the key of this cluster, whatever you do");
        Outcome refused = nodes.adminWith(wrong, "status");
        assertEquals(3, refused.exitCode(), refused.toString());
        assertTrue(refused.out().contains("must be signed with the admin key"), refused.out());
        Files.setPosixFilePermissions(wrong, PosixFilePermissions.fromString("rw-r--r--"));
        assertFailure(nodes.adminWith(wrong, "status"), "open to others", "chmod 600");
    }

    private static void assertFailure(Outcome outcome, String... named) {
        assertEquals(1, outcome.exitCode(), outcome.toString());
        for (String name : named) {
            assertTrue(outcome.err().contains(name), outcome.err());
        }
    }

    @Test
    void nodeLeadsNoRingDuringMaintenance() {
        String on = nodes.done("maintenance", "on", "n1", "--json");
        assertTrue(on.endsWith("{\"done\":\"maintenance on\",\"node\":\"n1\"}\n"), on);
        assertN1LeadsNothing();
        Polling.until("each ring has a standby other than n1", this::areStandbysOtherThanN1);
        assertTrue(nodes.admin("status").out().contains("does not stand for election: maintenance"));

        nodes.restart(1);
        assertTrue(nodes.admin("status").out().contains("does not stand for election: maintenance"));
        assertFailure(nodes.admin("transfer-leader", "ring-0", "--to", "n1"));
        nodes.stop(2);
        assertN1LeadsNothing();
        assertFailure(nodes.admin("maintenance", "on", "n0"), "would be left without a majority if n0 stops");
        nodes.startAll();

        nodes.done("maintenance", "off", "n1");
        assertFalse(nodes.admin("status").out().contains("does not stand for election"));
        String moved = nodes.done("transfer-leader", "ring-0", "--to", "n1", "--json");
        assertTrue(moved.contains("{\"done\":\"transfer-leader\""), moved);
    }

    private void assertN1LeadsNothing() {
        Polling.until("each ring has a leader", () -> {
            String status = nodes.admin("status").out();
            List<String> leaders =
                    status.lines().filter(line -> line.contains(" leader ")).toList();
            assertTrue(leaders.stream().noneMatch(line -> line.strip().startsWith("n1 ")), status);
            return leaders.size() == RINGS;
        });
    }

    private boolean areStandbysOtherThanN1() {
        Command request = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", TOPIC));
        Set<String> standbys = client.tryOnce(nodes.nameserver(0), request).stream()
                .filter(route -> route.code() == ResponseCode.SUCCESS)
                .flatMap(route -> TopicRoute.decode(route.body()).brokerDatas().stream())
                .filter(broker -> BrokerNames.isStandby(broker.brokerName()))
                .flatMap(broker -> broker.brokerAddrs().values().stream())
                .collect(Collectors.toSet());
        return standbys.size() == RINGS
                && IntStream.range(0, RINGS).noneMatch(ring -> standbys.contains(nodes.clientAddress(1, ring)));
    }

    @Test
    void snapshotsEachSelectedReplica() {
        String ring = nodes.done("snapshot", "--ring", "ring-0", "--json");
        assertEquals(3, ring.split("\"stateBytes\":", -1).length - 1, ring);

        String node = nodes.done("snapshot", "--node", "n2");
        assertEquals(
                RINGS, node.lines().filter(line -> line.contains(" n2: index ")).count(), node);
        assertFailure(nodes.admin("snapshot", "--node", "n9"));
    }

    @Test
    void aRollingRestartThatIsADryRunOrUnconfirmedDoesNothing() {
        String dry = nodes.done("rolling-restart", "--dry-run", "--wait", "--nodes", "n2,n0");
        assertTrue(dry.contains("n0 at ") && dry.contains("nothing was done"), dry);
        assertFalse(dry.contains("n1 at "), dry);

        assertFailure(nodes.typing("no\n", "rolling-restart", "--wait"));
        assertEquals(2, nodes.admin("rolling-restart").exitCode(), "neither --command nor --wait");
    }
}
