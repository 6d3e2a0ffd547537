package io.ringmq.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cli.main.TestRun;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ConnectionListener;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingServer;
import io.ringmq.remoting.transport.ServerOptions;
import io.ringmq.server.inspect.QueryResults.Configuration;
import io.ringmq.server.inspect.QueryResults.SettingValue;
import io.ringmq.server.inspect.RecordJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands for rings on machines of their own. Each node is a loopback server that also acts as a nameserver. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RingMachinesTest {
    private static final String ADD = "add-ring b --nodes d,e,f --dir prod";

    private final EventLoops loops = new EventLoops("fake", 1);
    private final List<FakeNode> nodes = new CopyOnWriteArrayList<>();
    private final FakeNode first = new FakeNode("n0", "a", "9876");

    @TempDir
    private Path home = Path.of("");

    /** The only node of a ring. */
    private final class FakeNode {
        final String ring;
        final RemotingServer server;
        final int port;
        volatile boolean retired;

        FakeNode(String id, String ring, String nameserverPort) {
            this.ring = ring;
            HandlerTable.Builder table = HandlerTable.builder();
            table.on(
                    RequestCode.GET_BROKER_CLUSTER_INFO,
                    Cost.EVENT_LOOP,
                    (request, responder) -> responder.reply(listing(request)));
            table.on(
                    RequestCode.GET_BROKER_CONFIG,
                    Cost.EVENT_LOOP,
                    (request, responder) -> responder.reply(request.reply(ResponseCode.SUCCESS, null)
                            .withBody((retired ? "ringStage=retired" : "ringStage=open")
                                    .getBytes(StandardCharsets.UTF_8))));
            table.on(
                    RequestCode.INSPECT_SETTINGS,
                    Cost.EVENT_LOOP,
                    (request, responder) -> responder.reply(RecordJson.reply(
                            request,
                            new Configuration(
                                    id,
                                    List.of(
                                            setting("rings", endpoint()),
                                            setting("members", id + "=" + id + ":1"),
                                            setting("embeddedNamesrvPort", nameserverPort))))));
            server = new RemotingServer(
                    ServerOptions.defaults("127.0.0.1", 0), table.build(), ConnectionListener.NONE, loops);
            port = server.start();
            nodes.add(this);
        }

        String endpoint() {
            return ring + ":" + port;
        }
    }

    @BeforeEach
    void init() {
        TestRun run = TestRun.of(
                home, Map.of("HOME", home.toString()), "", "cluster init --nodes x,y,z --dir prod".split(" "));
        assertEquals(0, run.exitCode(), run.err());
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.server.close());
        loops.close();
    }

    @Test
    void theNewNodesHostOnlyTheNewRingAndNoOtherFolderChanges() throws IOException {
        Files.writeString(
                file("n0/broker.properties"), "segmentBytes=64MiB\nringAddress=lb:1\n", StandardOpenOption.APPEND);
        String before = Files.readString(file("n0/broker.properties"));

        TestRun run = connect(ADD + " --port 10931");

        assertTrue(
                run.exitCode() == 3
                        && run.err().contains("install.sh --cluster")
                        && !run.err().contains("Set on"),
                run::toString);
        assertEquals(before, Files.readString(file("n0/broker.properties")));
        String text = Files.readString(file("n4/broker.properties"));
        assertTrue(
                text.lines()
                        .toList()
                        .containsAll(List.of(
                                "nodeId=n4",
                                "members=n3=d:10900,n4=e:10900,n5=f:10900",
                                "rings=b:10931",
                                "namesrvAddr=x:9876;y:9876;z:9876",
                                "embeddedNamesrvPort=none",
                                "segmentBytes=64MiB",
                                "tlsMode=enforcing")),
                text);
        assertFalse(text.contains("join=") || text.contains("ringAddress"), text);
        assertEquals(Files.readString(file("admin.key")), Files.readString(file("n4/admin.key")));
    }

    @Test
    void haproxyGetsEachNewRingUnlessItsPortIsTaken() throws IOException {
        for (String node : List.of("n0", "n1", "n2")) {
            Files.writeString(file(node + "/broker.properties"), "ringAddress=lb\n", StandardOpenOption.APPEND);
        }
        assertEquals(
                0,
                TestRun.of(home, Map.of(), "", "cluster", "haproxy", "--dir", "prod")
                        .exitCode());

        assertFails(ADD + " --port 10911", "haproxy cannot serve b on port 10911 and ring-0 on port 10911");
        assertFails("add-ring c --port 10913 --dir prod", "its port and the one two below it");
        assertFalse(Files.readString(file("n0/broker.properties")).contains("10913"));
        assertFalse(Files.exists(file("n3")));
        String advice = connect(ADD + " --port 10931").err();

        assertTrue(advice.contains("restart haproxy") && !advice.contains("Check that setting"), advice);
        String text = Files.readString(file("haproxy.d/ringmq.cfg"));
        for (String line :
                List.of("frontend b", "bind :10931", "server n5 f:10931 port 5557", "server n0 x:10911 port 5557")) {
            assertTrue(text.contains(line + "\n"), text);
        }
        assertFalse(text.contains("server n0 x:10931"), text);

        assertTrue(connect("add-ring room@c --port 10941 --dir prod").err().contains("restart haproxy"));
        text = Files.readString(file("haproxy.d/ringmq.cfg"));
        for (String line : List.of("frontend room.c", "GET /leader?ring=room@c", "server n0 x:10941 port 5557")) {
            assertTrue(text.contains(line + "\n"), text);
        }
    }

    @Test
    void aRepeatedCommandWritesOnlyWhatIsMissing() throws IOException {
        assertEquals(3, connect(ADD).exitCode());
        String key = Files.readString(file("n3/node.key"));
        String last = Files.readString(file("n5/broker.properties"));
        ClusterFolder.delete(file("n5"));

        assertEquals(3, connect(ADD).exitCode());

        assertEquals(key, Files.readString(file("n3/node.key")));
        assertEquals(last, Files.readString(file("n5/broker.properties")));
        assertFalse(
                connect("add-ring b --dir prod").err().contains("Set on"), "n0 would found a second ring of this name");
        assertFails("add-ring b --nodes d,e,g --dir prod", "has b on n3, n4, n5 already");
    }

    @Test
    void aRingOrAHostThatExistsIsRefused() {
        assertFails("add-ring a --nodes d --dir prod", "other nodes host a already");
        assertFails("add-ring b --nodes d,e,y --dir prod", "would both be on y");
        assertFalse(Files.exists(file("n3")));
    }

    @Test
    void nodesWithoutCommonMembersDoNotGetARingTogether() {
        FakeNode other = new FakeNode("n3", "b", "none");

        assertFails("add-ring c", "n0 and n3 have no members in common");
        assertEquals(3, connect("add-ring c --configured").exitCode());
        assertFails("add-ring c --beside typo", "no node hosts the ring 'typo'");
        String printed = connect("add-ring c --beside b --port 7").err();
        assertTrue(
                printed.contains("Set on n3: rings=" + other.endpoint() + ",c:7") && !printed.contains("n0"), printed);
    }

    @Test
    void aListOfRingsNeedNotNameThoseOfOtherNodes() {
        assertEquals(
                0,
                connect("check-rings " + new FakeNode("n3", "b", "none").ring).exitCode());
        assertFails("check-rings retired", "the messages of a, b would become unreachable");
    }

    @Test
    void theNodesOfARetiredRingAreSpareUnlessTheyRunANameserver() throws IOException {
        assertTrue(retire(new FakeNode("n3", "b", "none")).contains("No other ring needs n3"));
        String printed = retire(new FakeNode("n4", "c", "9876"));
        assertTrue(printed.contains("Keep n4 running") && !printed.contains("No other ring"), printed);
    }

    private String retire(FakeNode node) throws IOException {
        node.retired = true;
        Files.createDirectory(file(node.ring));
        Files.writeString(
                file(node.ring + "/broker.properties"),
                "nodeId=n\nmembers=n=127.0.0.1:1\nnamesrvAddr=x:1\nrings=" + node.endpoint());
        TestRun run = connect("retire-ring " + node.ring + " --dir prod");
        assertTrue(run.exitCode() == 0 && !run.err().contains("Set on"), run::toString);
        return run.err();
    }

    private Command listing(Command request) {
        Map<String, BrokerData> rings = new TreeMap<>();
        nodes.stream()
                .filter(node -> !node.retired)
                .forEach(node -> rings.put(
                        node.ring, new BrokerData("c", node.ring, Map.of(0L, "127.0.0.1:" + node.port), null, false)));
        return RingFlags.withRocketMqBrokers(
                request.reply(ResponseCode.SUCCESS, null).withBody(new ClusterInfo(rings, Map.of()).encode()),
                List.of());
    }

    private static SettingValue setting(String key, String value) {
        return new SettingValue(key, null, "", null, true, false, value, "file");
    }

    private void assertFails(String line, String cause) {
        TestRun run = connect(line);
        assertTrue(run.exitCode() != 0 && run.exitCode() != 3 && run.err().contains(cause), run::toString);
    }

    /** Runs without the profile, which would ask for TLS. */
    private TestRun connect(String line) {
        return TestRun.of(home, Map.of(), "", ("cluster " + line + " -n 127.0.0.1:" + first.port).split(" "));
    }

    private Path file(String name) {
        return home.resolve("prod").resolve(name);
    }
}
