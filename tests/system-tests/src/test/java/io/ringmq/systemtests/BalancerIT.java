package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ringmq.admin.access.Account;
import io.ringmq.admin.cluster.PortListening;
import io.ringmq.chaos.fault.FaultContext;
import io.ringmq.chaos.fault.FaultKind;
import io.ringmq.chaos.fault.Namespaces;
import io.ringmq.cluster.Balancer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.AccessBodies.EntryBody;
import io.ringmq.remoting.body.BrokerBodies.KvTable;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTls;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests how haproxy, with the shipped configuration files, handles connections. ClientMatrixIT covers the effect on
 * stock clients.
 */
class BalancerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration FAULT = Duration.ofSeconds(6);
    private static final Duration CUT_WITHIN = Duration.ofSeconds(3);
    private static final byte[] FAREWELL = {1, 16, 0, 0, 0};
    private static final String TOPIC = "orders";
    private static final String ALLOWED = "127.0.0.7";
    private static final String OTHER = "127.0.0.8";
    private static final Command SEND = Command.request(
                    RequestCode.SEND_MESSAGE_V2,
                    new SendMessageHeader("shop", TOPIC, "TBW102", 1, 0, 0, 1, 0, "", 0, false, null, false))
            .withBody(new byte[100_000]);
    private static final Command PULL = Command.request(
            RequestCode.PULL_MESSAGE,
            new PullMessageHeader(
                    "billing", TOPIC, 0, 0, 32, PullMessageHeader.SUBSCRIPTION, 0, 0, "*", 0, null, 1 << 20));

    @BeforeAll
    static void needsHaproxy() {
        Balancer.reasonUnavailable().ifPresent(reason -> assumeTrue(false, reason));
    }

    @Test
    void rightsAuditAndBornHostHaveTheAddressOfTheClient() throws IOException {
        try (ClusterHarness harness = ClusterHarness.start(
                "balancer", spec -> ClusterHarness.calm(spec.secured().withOneAddress()))) {
            LocalCluster cluster = harness.cluster();
            SecuredCluster secured = new SecuredCluster(cluster);
            cluster.createTopic(TOPIC, 1);
            Credentials shop = secured.user(
                    "shop",
                    new EntryBody("Topic:" + TOPIC, List.of("Pub", "Sub"), List.of(ALLOWED), "Allow"),
                    Account.allow("Group:billing", "Sub"));
            try (Client allowed = new Client(cluster, ALLOWED);
                    Client other = new Client(cluster, OTHER)) {
                // The connections survive the transfer, so a follower forwards the second send.
                for (int round = 0; round < 2; round++) {
                    cluster.await()
                            .until(
                                    "a send",
                                    TIMEOUT,
                                    () -> allowed.call(shop.sign(SEND)).code() == ResponseCode.SUCCESS);
                    assertEquals(
                            ResponseCode.NO_PERMISSION,
                            other.call(shop.sign(SEND)).code());
                    handOver(cluster);
                }
                Command pulled = allowed.call(shop.sign(PULL));
                assertEquals(ResponseCode.SUCCESS, pulled.code(), pulled::remark);
                assertEquals(
                        List.of(allowed.socket.getLocalSocketAddress()),
                        MessageLayout.readAll(pulled.body()).stream()
                                .map(message -> message.bornHost())
                                .distinct()
                                .toList());
            }
            cluster.await().until("the refusal in the audit log", TIMEOUT, () -> isAudited(secured));
        }
    }

    private static boolean isAudited(SecuredCluster secured) {
        try {
            for (Path log : secured.logs()) {
                if (log.endsWith("refusals.log")
                        && Files.readString(log).contains("\"user\":\"shop\",\"from\":\"" + OTHER + "\"")) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @LongRun
    void onlyTheConnectionsOfALostLeaderAreCut() throws IOException {
        FaultKind.Need.NETWORK.reasonMissing().ifPresent(reason -> assumeTrue(false, reason));
        try (Namespaces namespaces = Namespaces.create();
                ClusterHarness harness = ClusterHarness.start(
                        "balancer-faults", spec -> spec.withOneAddress().withPlacement(namespaces.placement()))) {
            LocalCluster cluster = harness.cluster();
            cluster.createTopic(TOPIC, 1);
            FaultContext arena = new FaultContext(cluster, namespaces, null, System.out::println, () -> 0);
            arena.fixDuration(FAULT);
            for (FaultKind fault : List.of(
                    FaultKind.PAUSE_LEADER,
                    FaultKind.PARTITION_LEADER,
                    FaultKind.LEADER_UNREACHABLE,
                    FaultKind.KILL_LEADER)) {
                strike(fault, arena, cluster);
                arena.awaitHealthy();
            }
        }
    }

    private static void strike(FaultKind fault, FaultContext arena, LocalCluster cluster) throws IOException {
        try (Client atFollower = atLeader(cluster)) {
            handOver(cluster);
            try (Client atLeader = atLeader(cluster)) {
                // The filter has to find the end of a frame that comes in many parts.
                assertEquals(ResponseCode.SUCCESS, atLeader.call(SEND).code());
                assertEquals(ResponseCode.SUCCESS, atLeader.call(PULL).code());
                String leader = cluster.spec().clientAddress(cluster.awaitLeader(0), 0);
                long fromMs = cluster.await().clock().millis();
                CompletableFuture<Void> lasting = CompletableFuture.runAsync(() -> fault.inject(arena));
                try {
                    assertArrayEquals(
                            FAREWELL, atLeader.socket.getInputStream().readNBytes(FAREWELL.length), fault::name);
                    long cutMs = cluster.await().clock().millis() - fromMs;
                    System.out.println("balancer: " + fault + ": cut after " + cutMs + " ms");
                    assertTrue(cutMs < CUT_WITHIN.toMillis(), fault + ": " + cutMs + " ms");
                    if (fault == FaultKind.KILL_LEADER) {
                        awaitClosed(cluster, leader);
                    }
                    try (Client again = new Client(cluster, null)) {
                        assertEquals(ResponseCode.SUCCESS, again.call(PULL).code(), fault::name);
                    }
                } finally {
                    lasting.join();
                }
                assertEquals(ResponseCode.SUCCESS, atFollower.call(PULL).code(), fault::name);
            }
        }
    }

    /**
     * Waits until a killed node refuses connections. The kernel closes a process's sockets one by one, so the port may
     * still accept a connection after another has ended, and that connection is cut too.
     */
    private static void awaitClosed(LocalCluster cluster, String address) {
        cluster.await()
                .until(address + " to close", CUT_WITHIN, () -> PortListening.probe(address) == PortListening.NO);
    }

    /** Waits until the balancer prefers the leader. With round robin only a third of its connections would go there. */
    private static Client atLeader(LocalCluster cluster) throws IOException {
        String address = cluster.spec().balancerAddress(0);
        cluster.await().untilSteady("connections to the leader at " + address, TIMEOUT, Duration.ofSeconds(1), () -> {
            try (Client client = new Client(cluster, null)) {
                Command report = client.call(Command.request(RequestCode.GET_BROKER_RUNTIME_INFO, Map.of()));
                return "leader".equals(KvTable.decode(report.body()).table().get("brokerRole"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return new Client(cluster, null);
    }

    private static void handOver(LocalCluster cluster) {
        int next = (cluster.awaitLeader(0) + 1) % ClusterSpec.NODES;
        new AdminTool(cluster)
                .untilDone("transfer-leader", "ring-0", "--to", cluster.spec().nodeName(next));
        cluster.await().until("the new leader in routes", TIMEOUT, () -> cluster.awaitLeader(0) == next);
    }

    /** One connection through the balancer, which never reconnects. */
    private static final class Client implements AutoCloseable {
        private final Socket socket;

        /** @param from null for any address of this machine */
        Client(LocalCluster cluster, @Nullable String from) throws IOException {
            String host = cluster.spec().placement().namesrvHost();
            int port = cluster.spec().balancerPort(0);
            Socket plain = new Socket(host, port, from == null ? null : InetAddress.getByName(from), 0);
            plain.setSoTimeout((int) TIMEOUT.toMillis());
            ClientTls tls = cluster.spec().security().clientTls();
            socket = tls == null
                    ? plain
                    : tls.files().context().getSocketFactory().createSocket(plain, host, port, true);
        }

        Command call(Command request) {
            ByteBuf frame = Unpooled.buffer();
            CommandCodec.encode(request, frame);
            try {
                socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
                DataInputStream in = new DataInputStream(socket.getInputStream());
                return CommandCodec.decodeFrame(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
