package io.ringmq.broker.main;

import static io.ringmq.broker.main.RawClient.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.TransactionResolution;
import com.google.common.util.concurrent.Futures;
import io.grpc.StatusRuntimeException;
import io.ringmq.raft.Polling;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Any node serves a gRPC client: a follower, one that does not host the ring, and one whose leader changes. */
@Tag("slow")
class GrpcNodesTest {
    @Test
    @EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
    void aFollowerServesItsClientsAndRedirectsThemWhenItIsPartitioned(@TempDir Path dir) {
        try (Nodes nodes = new Nodes(dir, "transactionCheckInterval=1000", "electionTimeoutMs=1000")
                .withGrpc()
                .startAll()) {
            nodes.topic("orders", 1, Map.of());
            int leader = nodes.awaitLeader(0);
            int follower = (leader + 1) % Nodes.FOUNDERS;
            int third = (leader + 2) % Nodes.FOUNDERS;
            try (RawClient client = RawClient.of(nodes, follower);
                    RawClient leaderClient = RawClient.of(nodes, leader)) {
                isServedLikeAClientOf(new StockView(nodes, third), nodes, follower);

                RawTelemetry leaving = leaderClient.telemetry().as(RawTelemetry.producer("orders"));
                CompletableFuture<Void> stop =
                        CompletableFuture.runAsync(() -> nodes.stop(leader), task -> new Thread(task).start());
                assertTrue(leaving.next().hasReconnectEndpointsCommand());
                assertEquals(io.grpc.Status.Code.OK, leaving.awaitEnd());
                while (!stop.isDone()) {
                    SendMessageResponse sent = client.send(message("orders", "meanwhile"));
                    assertTrue(
                            Set.of(Code.OK, Code.INTERNAL_SERVER_ERROR)
                                    .contains(sent.getStatus().getCode()),
                            sent::toString);
                }
                assertEquals(
                        Code.OK,
                        client.send(message("orders", "after")).getStatus().getCode());

                RawTelemetry alone = client.telemetry().as(RawTelemetry.producer("orders"));
                nodes.stop(third);
                assertTrue(alone.next().hasReconnectEndpointsCommand());
                assertFalse(isServed(nodes, follower));
                nodes.start(third);
                Polling.until("it takes clients again", () -> isServed(nodes, follower));
            }
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
    void decompressedBodiesThatWaitForAQuorumAreBounded(@TempDir Path dir) throws IOException {
        Message.Builder packed = GrpcProducersTest.gzip("x".repeat(4_000_000));
        try (Nodes nodes = new Nodes(dir, "electionTimeoutMs=5000", "maxRequestBytesInFlight=36MiB")
                .withGrpc()
                .startAll()) {
            nodes.topic("packed", 1, Map.of());
            int leader = nodes.awaitLeader(0);
            try (RawClient client = RawClient.of(nodes, leader)) {
                assertEquals(Code.OK, client.send(packed).getStatus().getCode());
                nodes.stop((leader + 1) % Nodes.FOUNDERS);
                nodes.stop((leader + 2) % Nodes.FOUNDERS);

                List<Future<SendMessageResponse>> sends = Stream.<Future<SendMessageResponse>>generate(
                                () -> MessagingServiceGrpc.newFutureStub(client.channel())
                                        .sendMessage(RawClient.request(packed)))
                        .limit(7)
                        .toList();

                Polling.until("a send is refused", () -> sends.stream().anyMatch(GrpcNodesTest::isRefusedAsTooMuch));
            }
        }
    }

    /** The message arrives while the follower's last pop is still waiting at the leader. */
    @Test
    @EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
    void aStoppingNodeDeliversTheMessagesPoppedForItsClients(@TempDir Path dir) {
        try (Nodes nodes = new Nodes(dir).withGrpc().startAll()) {
            RawConsumer.create(nodes, "last", 1, false, 16);
            int leader = nodes.awaitLeader(0);
            int follower = (leader + 1) % Nodes.FOUNDERS;
            try (RawClient leaving = RawClient.of(nodes, follower);
                    RawClient staying = RawClient.of(nodes, leader)) {
                RawTelemetry stream = leaving.telemetry().as(RawTelemetry.consumer("last", "last"));
                RawConsumer first = new RawConsumer(leaving, "last");
                RawConsumer.send(nodes, "last", "warm");
                first.await(first.request());
                CompletableFuture<List<Message>> poll = CompletableFuture.supplyAsync(
                        () -> first.receive(first.request().setLongPollingTimeout(RawConsumer.millis(25_000))),
                        task -> new Thread(task).start());
                Polling.staysTrue(300, () -> !poll.isDone());

                CompletableFuture<Void> stop =
                        CompletableFuture.runAsync(() -> nodes.stop(follower), task -> new Thread(task).start());
                assertTrue(stream.next().hasReconnectEndpointsCommand());
                assertEquals(
                        Code.OK, staying.send(message("last", "a")).getStatus().getCode());
                stop.join();

                RawConsumer second = new RawConsumer(staying, "last");
                List<Message> got = poll.join().isEmpty() ? second.await(second.request()) : poll.join();
                assertEquals(1, got.get(0).getSystemProperties().getDeliveryAttempt());
            }
        }
    }

    @Test
    void theConsoleOfAStartingNodeNeverReturnsNotFound(@TempDir Path dir) {
        try (Nodes nodes = new Nodes(dir).withGrpc()) {
            CompletableFuture<Nodes> start =
                    CompletableFuture.supplyAsync(nodes::startAlone, task -> new Thread(task).start());
            Set<Integer> statuses = new HashSet<>();
            Polling.until("the node has started", () -> {
                statuses.add(consoleStatus(nodes));
                return start.isDone();
            });
            start.join();

            assertFalse(statuses.contains(404));
            assertEquals(200, consoleStatus(nodes));
        }
    }

    @Test
    void anUnknownTopicHasARouteOnlyWhileASendWouldCreateIt(@TempDir Path dir) {
        try (Nodes nodes =
                        new Nodes(dir, "autoCreateTopicEnable=true").withGrpc().startAlone();
                RawClient client = RawClient.of(nodes, 0)) {
            Polling.until("a route", () -> client.route("mistyped").getStatus().getCode() == Code.OK);

            Command off = Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                    .withBody("autoCreateTopicEnable=false".getBytes(StandardCharsets.UTF_8));
            assertEquals(ResponseCode.SUCCESS, nodes.remoting(0, 0, off).code());

            assertEquals(
                    Code.TOPIC_NOT_FOUND, client.route("mistyped").getStatus().getCode());
        }
    }

    private static int consoleStatus(Nodes nodes) {
        try {
            return nodes.http(0, "/api/v1/rings").status();
        } catch (UncheckedIOException notListening) {
            return 0;
        }
    }

    private static boolean isRefusedAsTooMuch(Future<SendMessageResponse> send) {
        return send.isDone()
                && Objects.requireNonNull(Futures.getUnchecked(send))
                                .getStatus()
                                .getCode()
                        == Code.TOO_MANY_REQUESTS;
    }

    private static boolean isServed(Nodes nodes, int node) {
        try (RawClient client = RawClient.of(nodes, node)) {
            return client.heartbeat("") == Code.OK;
        } catch (StatusRuntimeException e) {
            assertEquals(io.grpc.Status.Code.UNAVAILABLE, e.getStatus().getCode());
            return false;
        }
    }

    @Test
    void aNodeServesARingThatItDoesNotHost(@TempDir Path dir) throws IOException {
        try (Nodes entry = new Nodes(Files.createDirectory(dir.resolve("a")))
                        .withGrpc()
                        .startAlone();
                Nodes host =
                        new Nodes(Files.createDirectory(dir.resolve("b")), "transactionCheckInterval=1000").withGrpc();
                RawClient client = RawClient.of(entry, 0)) {
            host.startAlone(1, host.nameserver(0) + ";" + entry.nameserver(0))
                    .topic("orders", 1, Map.of("message.type", "MIXED"));
            Polling.until(
                    "the topic has a route",
                    () -> client.route("orders").getMessageQueuesList().stream()
                            .anyMatch(queue -> queue.getBroker().getName().equals("ring-1")
                                    && queue.getAcceptMessageTypesCount() == 4));

            isServedLikeAClientOf(new StockView(host, 0), entry, 0);
            assertEquals(
                    Code.MESSAGE_BODY_EMPTY,
                    client.send(message("orders", "")).getStatus().getCode());
            assertEquals(
                    Code.OK,
                    client.send(message("orders", "x".repeat(1 << 20)))
                            .getStatus()
                            .getCode());
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
    void remoteRingKnowsTheClientOnEveryReplicaAndSurvivesFailover(@TempDir Path dir) throws IOException {
        try (Nodes hosts = new Nodes(Files.createDirectory(dir.resolve("a")), "transactionCheckInterval=1000")
                        .withGrpc()
                        .startAll();
                Nodes entry = new Nodes(Files.createDirectory(dir.resolve("b"))).withGrpc();
                RawClient client = RawClient.of(entry, 0)) {
            hosts.topic("orders", 1, Map.of());
            // This node's own nameserver never learns of the other ring.
            entry.startAlone(1, String.join(";", entry.nameserver(0), hosts.nameserver(0), hosts.nameserver(1)));
            Polling.until(
                    "the topic has a route",
                    () -> client.route("orders").getStatus().getCode() == Code.OK);
            int leader = hosts.awaitLeader(0);
            isServedLikeAClientOf(new StockView(hosts, (leader + 1) % Nodes.FOUNDERS), entry, 0);

            hosts.stop(leader);
            SendMessageResponse sent = client.send(message("orders", "after"));
            assertEquals(Code.OK, sent.getStatus().getCode(), sent::toString);
        }
    }

    /** Checks that a node's clients can send to, be queried by and be listed by a replica on another node. */
    private static void isServedLikeAClientOf(StockView replica, Nodes nodes, int node) {
        try (RawClient producer = RawClient.of(nodes, node);
                RawClient consumer = RawClient.of(nodes, node)) {
            RawTelemetry checks = producer.telemetry().as(RawTelemetry.producer("orders"));
            assertEquals(
                    Code.OK,
                    producer.send(message("orders", "one"), message("orders", "two"))
                            .getStatus()
                            .getCode());
            String id = producer.send(GrpcProducersTest.half("orders", "three", 0))
                    .getEntries(0)
                    .getTransactionId();
            assertEquals(
                    id, checks.next().getRecoverOrphanedTransactionCommand().getTransactionId());
            assertEquals(Code.INVALID_TRANSACTION_ID, producer.end("others", id, TransactionResolution.COMMIT));
            assertEquals(Code.OK, producer.end("orders", id, TransactionResolution.COMMIT));
            Polling.until("all are stored", () -> replica.bodies("orders", 0).equals(List.of("one", "two", "three")));

            RawTelemetry stream = consumer.telemetry().as(RawTelemetry.consumer("billing", "orders"));
            Polling.until(
                    "the consumer is listed",
                    () -> consumer.heartbeat("billing") == Code.OK
                            && replica.consumers("billing").contains(consumer.clientId()));
            assertEquals("main: waiting", replica.threads("billing", consumer, stream, "main: waiting"));
        }
        Polling.until(
                "both have gone",
                () -> replica.consumers("billing").isEmpty()
                        && replica.producers("orders").isEmpty());
    }
}
