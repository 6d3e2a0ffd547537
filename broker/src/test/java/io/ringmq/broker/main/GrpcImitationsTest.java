package io.ringmq.broker.main;

import static io.ringmq.broker.main.RawClient.resource;
import static io.ringmq.broker.main.RawConsumer.millis;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Assignment;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.RetryPolicy;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.TransactionResolution;
import com.google.protobuf.ByteString;
import io.ringmq.broker.main.ImitatedClient.Quirk;
import io.ringmq.raft.Polling;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@linkplain ImitatedClient imitations} of the Go, C++, C#, Rust and Python clients against three nodes. */
@Tag("slow")
class GrpcImitationsTest {
    private static final String SECRET = "a-long-enough-secret";
    private static final Credentials ROOT = Credentials.of("root", SECRET);
    private static final int MAX_RETRIES = 4;
    private static final String GROWING_RETRIES =
            "{\"type\":\"EXPONENTIAL\",\"exponentialRetryPolicy\":{\"initial\":2000,\"max\":10000,\"multiplier\":2}}";
    private static final FilterExpression ALL = FilterExpression.newBuilder()
            .setType(FilterType.TAG)
            .setExpression("*")
            .build();

    /** The expected bodies, sorted. */
    private static final List<String> BODIES =
            List.of("checked", "committed", "fifo-1", "fifo-2", "fifo-3", "normal", "priority", "remoting", "timed");

    /** The clients run concurrently, since they mostly wait. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyClientSendsAndReceivesEveryMessageType(boolean secured, @TempDir Path dir) {
        Nodes nodes = new Nodes(dir, "autoCreateTopicEnable=false", "transactionCheckInterval=1000");
        // On a busy machine a short timeout causes elections, during which nodes redirect their clients.
        nodes.set("electionTimeoutMs=3000");
        if (secured) {
            nodes.set("accessControl=enforcing", "superUserFile=root.yml")
                    .secret("root.yml", "accessKey: root\nsecretKey: " + SECRET + "\n");
        }
        try (Nodes started = nodes.withGrpc().startAll()) {
            List<Executable> ends = new ArrayList<>();
            for (ImitatedClient client : List.of(
                    ImitatedClient.GO,
                    ImitatedClient.CPP,
                    ImitatedClient.CSHARP,
                    ImitatedClient.RUST,
                    ImitatedClient.PYTHON)) {
                String name = client.language().name();
                CompletableFuture<Void> run = CompletableFuture.runAsync(
                        new Run(client, name, started, secured)::all, task -> new Thread(task, name).start());
                ends.add(() -> assertAll(name, run::join));
            }
            assertAll(ends);
        }
    }

    /** The Python client replaces a lost stream without writing to it, and sends its settings five minutes later. */
    @Test
    void aProducerWhoseNewStreamIsSilentStillGetsTransactionChecks(@TempDir Path dir) {
        try (Nodes nodes = new Nodes(dir, "transactionCheckInterval=1000")
                        .withGrpc()
                        .startAlone();
                Imitation sending = new Imitation(ImitatedClient.PYTHON, ClientType.PRODUCER, nodes, 0);
                Imitation idle = new Imitation(ImitatedClient.PYTHON, ClientType.PRODUCER, nodes, 0)) {
            for (String topic : List.of("sent", "routed")) {
                nodes.topic(topic, 1, Map.of());
                Polling.until(
                        "the route", () -> idle.next().route(topic).getStatus().getCode() == Code.OK);
            }
            RawTelemetry sendingStream = sending.next().telemetry();
            String id = sending.next()
                    .send(GrpcProducersTest.half("sent", "a", 0))
                    .getEntries(0)
                    .getTransactionId();
            assertEquals(
                    id,
                    sendingStream.next().getRecoverOrphanedTransactionCommand().getTransactionId());
            assertEquals(Code.OK, sending.next().end("sent", id, TransactionResolution.COMMIT));

            try (RawClient gone = RawClient.of(nodes, 0)) {
                id = gone.send(GrpcProducersTest.half("routed", "b", 0))
                        .getEntries(0)
                        .getTransactionId();
            }
            RawTelemetry idleStream = idle.next().telemetry();
            assertOk(idle.next()
                    .stub()
                    .heartbeat(HeartbeatRequest.newBuilder()
                            .setClientType(ClientType.PRODUCER)
                            .build())
                    .getStatus());
            assertEquals(
                    id, idleStream.next().getRecoverOrphanedTransactionCommand().getTransactionId());

            idleStream.send(TelemetryCommand.newBuilder().setSettings(RawTelemetry.producer("routed")));
            Polling.until("late settings are answered", () -> idleStream.next().hasSettings());
        }
    }

    /**
     * The C++ client pings once a minute, even without a call. By default gRPC closes the connection at the third ping.
     */
    @Test
    @EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
    void pingsWithoutCallsAreAnswered(@TempDir Path dir) throws IOException, InterruptedException {
        try (Nodes nodes = new Nodes(dir).withGrpc().startAlone();
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.grpcPort(0))) {
            socket.setSoTimeout(30_000);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(HexFormat.of().parseHex("000000040000000000"));
            for (int ping = 0; ping < 5; ping++) {
                // The port measures the time between pings with gRPC's own clock.
                TimeUnit.SECONDS.sleep(6);
                socket.getOutputStream().write(HexFormat.of().parseHex("000008060000000000" + "00".repeat(8)));
                for (int type = 0; type != 6; ) {
                    int lengthAndType = in.readInt();
                    in.skipNBytes(5L + (lengthAndType >>> 8));
                    type = lengthAndType & 0xff;
                    assertTrue(type != 7, "GOAWAY");
                }
            }
        }
    }

    /**
     * The run of one imitated client.
     *
     * @param name the name of its topic and of its simple consumer's group
     */
    private record Run(ImitatedClient client, String name, Nodes nodes, boolean secured) {
        void all() {
            prepare();
            try (Imitation producer = start(ClientType.PRODUCER);
                    Imitation simple = start(ClientType.SIMPLE_CONSUMER);
                    Imitation push = start(ClientType.PUSH_CONSUMER)) {
                produce(producer);
                consumeSimply(simple);
                consumeInOrder(push);
                if (secured) {
                    producer.sign("root", "a-wrong-secret");
                    assertEquals(Code.UNAUTHORIZED, producer.next().heartbeat(""));
                    assertEquals(
                            Code.UNAUTHORIZED,
                            push.next()
                                    .with("x-mq-date-time", client.dateTime() + "0")
                                    .heartbeat(""));
                }
            }
        }

        private String ordered() {
            return name + "-ordered";
        }

        private void prepare() {
            SubscriptionGroupBody group = new SubscriptionGroupBody(
                    ordered(), true, true, true, true, 1, MAX_RETRIES, GROWING_RETRIES, 0, 1, true, 0, 15, Map.of());
            SendMessageHeader compressed = new SendMessageHeader(
                    name, name, "TBW102", 1, 0, SysFlags.COMPRESSED, 1, 0, "", 0, false, null, false);
            for (Command request : List.of(
                    Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Map.of())
                            .withBody(group.encode()),
                    Nodes.topicRequest(name, 2, Map.of()),
                    Command.request(RequestCode.SEND_MESSAGE_V2, compressed).withBody(zlib("remoting")))) {
                Polling.until(
                        request + " succeeds",
                        () -> nodes.remoting(nodes.awaitLeader(0), 0, ROOT.sign(request))
                                        .code()
                                == ResponseCode.SUCCESS);
            }
            for (int node = 0; node < Nodes.FOUNDERS; node++) {
                try (RawClient probe = RawClient.of(nodes, node).signed("root", SECRET)) {
                    Polling.until(
                            "each node has the route",
                            () -> probe.route(name).getStatus().getCode() == Code.OK);
                    RawTelemetry stream = probe.telemetry();
                    Polling.until(
                            "and the group",
                            () -> stream.exchange(RawTelemetry.consumer(ordered(), name))
                                    .getSettings()
                                    .getSubscription()
                                    .getFifo());
                }
            }
        }

        /** Starts the client at a follower. */
        private Imitation start(ClientType type) {
            Imitation imitation = new Imitation(client, type, nodes, (nodes.awaitLeader(0) + 1) % Nodes.FOUNDERS);
            if (secured) {
                imitation.sign("root", SECRET);
            }
            return imitation;
        }

        private List<MessageQueue> route(Imitation any) {
            QueryRouteResponse route = any.next()
                    .stub()
                    .queryRoute(QueryRouteRequest.newBuilder()
                            .setTopic(resource(name))
                            .setEndpoints(any.endpoints())
                            .build());
            assertOk(route.getStatus());
            return usable(any, route.getMessageQueuesList());
        }

        private List<MessageQueue> assignments(Imitation consumer, String group) {
            QueryAssignmentRequest request = QueryAssignmentRequest.newBuilder()
                    .setTopic(resource(name))
                    .setGroup(resource(group))
                    .setEndpoints(consumer.endpoints())
                    .build();
            return usable(
                    consumer,
                    consumer.next().stub().queryAssignment(request).getAssignmentsList().stream()
                            .map(Assignment::getMessageQueue)
                            .toList());
        }

        private static List<MessageQueue> usable(Imitation any, List<MessageQueue> queues) {
            assertTrue(!queues.isEmpty());
            for (MessageQueue queue : queues) {
                assertEquals(any.endpoints(), queue.getBroker().getEndpoints());
                assertEquals(0, queue.getBroker().getId(), "clients use masters only");
            }
            return queues;
        }

        private void produce(Imitation producer) {
            MessageQueue queue = route(producer).get(1);
            Settings.Builder clientSettings = producer.settings();
            clientSettings.getPublishingBuilder().addTopics(resource(name)).setValidateMessageType(true);
            if (client.has(Quirk.SENDS_RETRY_POLICY)) {
                clientSettings
                        .getBackoffPolicyBuilder()
                        .setMaxAttempts(3)
                        .getExponentialBackoffBuilder()
                        .setMultiplier(1);
            }
            RawTelemetry stream = producer.next().telemetry();
            Settings settings = answer(stream, clientSettings);
            assertEquals(4 << 20, settings.getPublishing().getMaxBodySize());
            assertEquals(3, settings.getBackoffPolicy().getMaxAttempts());
            assertTrue(settings.getBackoffPolicy().hasExponentialBackoff());
            assertEquals(Code.OK, producer.next().heartbeat(""));
            Sender sender =
                    new Sender(client, producer, queue, settings.getPublishing().getValidateMessageType());

            // This only shortens the wait for the check. The real clients set no such time.
            sender.send(
                    "checked",
                    MessageType.TRANSACTION,
                    system -> system.setOrphanedTransactionRecoveryDuration(millis(1_000)));
            sender.send(
                    "timed",
                    MessageType.DELAY,
                    system -> system.setDeliveryTimestamp(producer.timestamp(System.currentTimeMillis() + 1_500)));
            sender.send("normal", MessageType.NORMAL, system -> {});
            sender.send("priority", MessageType.PRIORITY, system -> system.setPriority(1));
            Stream.of("fifo-1", "fifo-2", "fifo-3")
                    .forEach(body -> sender.send(body, MessageType.FIFO, system -> system.setMessageGroup("g")));
            String committed = sender.send("committed", MessageType.TRANSACTION, system -> {});
            assertEquals(Code.OK, producer.next().end(name, committed, TransactionResolution.COMMIT));
            RecoverOrphanedTransactionCommand check;
            do {
                check = stream.next().getRecoverOrphanedTransactionCommand();
            } while (!producer.read(check.getMessage()).equals("checked"));
            assertEquals(
                    Code.OK,
                    producer.next()
                            .end(
                                    check.getMessage().getTopic().getName(),
                                    check.getTransactionId(),
                                    TransactionResolution.COMMIT));
        }

        private static Settings answer(RawTelemetry stream, Settings.Builder clientSettings) {
            TelemetryCommand response = stream.exchange(clientSettings.build());
            assertOk(response.getStatus());
            assertEquals(clientSettings.getPubSubCase(), response.getSettings().getPubSubCase());
            return response.getSettings();
        }

        private Settings subscribe(Imitation consumer, String group, boolean namesTopics) {
            Settings.Builder clientSettings = consumer.settings();
            clientSettings.getSubscriptionBuilder().setGroup(resource(group));
            if (namesTopics) {
                clientSettings
                        .getSubscriptionBuilder()
                        .addSubscriptionsBuilder()
                        .setTopic(resource(name))
                        .setExpression(ALL);
            }
            Settings settings = answer(consumer.next().telemetry(), clientSettings);
            assertEquals(Code.OK, consumer.next().heartbeat(group));
            return settings;
        }

        private void consumeSimply(Imitation consumer) {
            Settings _ = subscribe(consumer, name, !client.has(Quirk.HIDES_SUBSCRIPTIONS));
            List<MessageQueue> queues =
                    client.has(Quirk.SIMPLE_BY_ASSIGNMENT) ? assignments(consumer, name) : route(consumer);
            List<String> bodies = consume(consumer, name, queues, request -> {
                request.setInvisibleDuration(millis(600_000));
                return client.has(Quirk.SIMPLE_NAMES_NO_WAIT) ? request.clearLongPollingTimeout() : request;
            });
            assertEquals(BODIES, bodies.stream().sorted().toList());
        }

        private void consumeInOrder(Imitation consumer) {
            Settings settings = subscribe(consumer, ordered(), true);
            assertTrue(settings.getSubscription().getFifo());
            assertTrue(settings.getSubscription().getReceiveBatchSize() > 0);
            assertTrue(settings.getSubscription().getLongPollingTimeout().getSeconds() > 0);
            RetryPolicy retries = settings.getBackoffPolicy();
            assertEquals(MAX_RETRIES + 1, retries.getMaxAttempts());
            if (client.has(Quirk.READS_ONLY_LISTED_RETRIES)) {
                assertEquals(
                        List.of(millis(2_000), millis(4_000), millis(8_000), millis(10_000)),
                        retries.getCustomizedBackoff().getNextList());
            } else {
                assertEquals(millis(2_000), retries.getExponentialBackoff().getInitial());
            }
            List<String> bodies = consume(consumer, ordered(), assignments(consumer, ordered()), request -> {
                if (!client.has(Quirk.PUSH_NAMES_NO_ATTEMPT)) {
                    request.setAttemptId(UUID.randomUUID().toString());
                }
                request.setAutoRenew(true);
                return client.has(Quirk.PUSH_NAMES_NO_WAIT)
                        ? request.clearLongPollingTimeout().setInvisibleDuration(millis(30_000))
                        : request;
            });
            assertEquals(BODIES, bodies.stream().sorted().toList());
            assertEquals(
                    List.of("fifo-1", "fifo-2", "fifo-3"),
                    bodies.stream().filter(body -> body.startsWith("fifo")).toList());
        }

        /** Cycles through the queues until it has all messages, then unregisters. */
        private List<String> consume(
                Imitation consumer,
                String group,
                List<MessageQueue> queues,
                Function<ReceiveMessageRequest.Builder, ReceiveMessageRequest.Builder> customize) {
            List<String> bodies = new ArrayList<>();
            Polling.until(group + " has all messages", () -> {
                for (int i = 0; i < queues.size() && bodies.size() < BODIES.size(); i++) {
                    ReceiveMessageRequest.Builder request = customize.apply(ReceiveMessageRequest.newBuilder()
                            .setGroup(resource(group))
                            .setMessageQueue(queues.get(i))
                            .setFilterExpression(ALL)
                            .setBatchSize(32)
                            .setLongPollingTimeout(millis(100)));
                    for (Message message : new RawConsumer(consumer.next(), group).receive(request)) {
                        bodies.add(consumer.read(message));
                        acknowledge(consumer, group, message);
                    }
                }
                return bodies.size() >= BODIES.size();
            });
            assertOk(consumer.next()
                    .stub()
                    .notifyClientTermination(NotifyClientTerminationRequest.newBuilder()
                            .setGroup(resource(group))
                            .build())
                    .getStatus());
            return bodies;
        }

        private void acknowledge(Imitation consumer, String group, Message message) {
            SystemProperties system = message.getSystemProperties();
            if (!consumer.read(message).equals("remoting")) {
                assertEquals(
                        List.of(name + "-" + consumer.read(message), "tag", List.of("key"), Map.of("name", "value")),
                        List.of(
                                system.getMessageId(),
                                system.getTag(),
                                system.getKeysList(),
                                message.getUserPropertiesMap()));
            }
            assertTrue(system.getDeliveryTimestamp().getSeconds() * 1_000 <= System.currentTimeMillis(), "not early");
            AckMessageRequest.Builder request =
                    AckMessageRequest.newBuilder().setGroup(resource(group)).setTopic(message.getTopic());
            request.addEntriesBuilder().setMessageId(system.getMessageId()).setReceiptHandle(system.getReceiptHandle());
            assertOk(consumer.next().stub().ackMessage(request.build()).getStatus());
        }
    }

    /**
     * A producer.
     *
     * @param checksTypes whether the server's settings told it to check message types
     */
    private record Sender(ImitatedClient client, Imitation producer, MessageQueue queue, boolean checksTypes) {
        /** Returns the id of the transaction. */
        String send(String body, MessageType type, Consumer<SystemProperties.Builder> kind) {
            if (checksTypes || client.has(Quirk.CHECKS_TYPES)) {
                assertTrue(queue.getAcceptMessageTypesList().contains(type), "the route names " + type);
            }
            boolean compresses = client.has(Quirk.SENDS_ZLIB);
            Message.Builder message = Message.newBuilder()
                    .setTopic(queue.getTopic())
                    .putUserProperties("name", "value")
                    .setBody(compresses ? ByteString.copyFrom(zlib(body)) : ByteString.copyFromUtf8(body));
            kind.accept(message.getSystemPropertiesBuilder()
                    .setMessageId(queue.getTopic().getName() + "-" + body)
                    .setMessageType(type)
                    .setTag("tag")
                    .addKeys("key")
                    .setQueueId(queue.getId())
                    .setBornHost("host")
                    .setBornTimestamp(producer.timestamp(System.currentTimeMillis()))
                    .setBodyEncoding(compresses ? Encoding.GZIP : Encoding.IDENTITY));
            SendMessageResponse response = producer.next().send(message);
            assertOk(response.getStatus());
            assertOk(response.getEntries(0).getStatus());
            return response.getEntries(0).getTransactionId();
        }
    }

    private static void assertOk(Status status) {
        assertEquals(Code.OK, status.getCode(), status.getMessage());
    }

    private static byte[] zlib(String text) {
        Deflater deflater = new Deflater();
        deflater.setInput(text.getBytes(StandardCharsets.UTF_8));
        deflater.finish();
        byte[] packed = new byte[64];
        int length = deflater.deflate(packed);
        deflater.end();
        return Arrays.copyOf(packed, length);
    }
}
