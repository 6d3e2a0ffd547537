package io.ringmq.systemtests;

import static io.ringmq.admin.access.Account.allow;
import static io.ringmq.systemtests.SecuredCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.request.Replier;
import io.ringmq.client.request.Reply;
import io.ringmq.client.request.Requester;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.Transaction;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.OlderVersion;
import io.ringmq.cluster.stock.StockRelease;
import io.ringmq.cluster.stock.StockVersion;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.AccessBodies.EntryBody;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Every way to send and to consume, over TLS and as users with the least rights, before and after the leader is killed. */
@LongRun
class SecuredClientsIT {
    private static final EntryBody REPLY = allow("Topic:RingMQ_REPLY_TOPIC", "Pub");
    private static final List<String> MODES =
            List.of("sync", "async", "oneway", "batch", "selector", "chosen", "ordered");
    private static final List<StockRelease> RELEASES =
            List.of(OlderVersion.V4_4_0, StockVersion.V4_9_8, StockVersion.V5_5_0);

    private final ClusterHarness harness = ClusterHarness.start("secured-clients", ClusterSpec::secured);
    private final LocalCluster cluster = harness.cluster();
    private final SecuredCluster secured = new SecuredCluster(cluster);
    private final Await await = cluster.await();
    private final String nameserver = cluster.spec().namesrvAddress();
    private final Credentials writer = secured.user("writer", allow("Topic:sdk-*", "Pub"));
    private final Credentials reader =
            secured.user("reader", allow("Topic:sdk-*", "Sub"), allow("Group:sdk-*", "Sub"), REPLY);
    private final List<EventProcess> processes = new ArrayList<>();
    private final List<EventLog> producers = new ArrayList<>();
    /** The consumers, keyed by group. */
    private final Map<String, EventLog> consumers = new TreeMap<>();

    @AfterEach
    void stop() {
        processes.forEach(EventProcess::close);
        harness.close();
    }

    @Test
    void clientsNeedNoMoreThanTheirTopicsAndGroups() throws IOException {
        List.of("orders", "payments", "prices", "sdk-events", "sdk-prices")
                .forEach(topic -> cluster.createTopic(topic, 2));
        secured.user(
                "shop", allow("Topic:orders", "Pub"), allow("Topic:payments", "Pub"), allow("Topic:prices", "Pub"));
        String mode = secured.stock(StockVersion.V5_5_0)
                .mqadmin(TIMEOUT, "setConsumeMode -c RingMQ -t orders -g popping -m POP -q 0".split(" "));
        assertTrue(mode.contains("success"), mode);
        consume(StockVersion.V5_5_0, "StockPopConsumer", "orders", "popping", "");
        consume(StockVersion.V4_9_8, "StockOrderlyConsumer", "orders", "orderly", " --rebalance-ms 2000");
        consume(
                StockVersion.V5_5_0,
                "StockPushConsumer",
                "payments",
                "retrying",
                " --fail true --delay-level 1 --max-reconsume 1");
        secured.user("replier", allow("Topic:prices", "Sub"), allow("Group:repliers", "Sub"), REPLY);
        start(StockVersion.V4_9_8, "StockReplier", "replier", "--topic prices");
        for (StockRelease release : RELEASES) {
            producers.add(start(
                    release,
                    "StockWays",
                    "shop",
                    "--topic orders --transactions payments --requests prices --pause-ms 1000 --heartbeat-ms 2000 --prefix p"
                            + producers.size()));
        }

        awaitStockClients();
        useSdk("before");
        cluster.kill(cluster.awaitLeader(0));
        cluster.awaitLeaders();
        awaitStockClients();
        useSdk("after");

        assertTrue(
                eventsOf("popping").of("received").stream()
                        .noneMatch(event -> event.get("handle").equals("null")),
                "popped, not pulled");
        for (Path log : secured.logs()) {
            if (log.endsWith("refusals.log")) {

                // On a busy machine a connection's first request may miss the login timeout, or a change may arrive
                // before there is a leader.
                assertEquals(
                        List.of(),
                        Files.readAllLines(log).stream()
                                .filter(line ->
                                        !line.contains("login_timeout") && !line.contains("\"reason\":\"failed\""))
                                .toList(),
                        "clients hide some refusals from their applications");
            }
        }
    }

    private void consume(StockRelease release, String program, String topic, String group, String more)
            throws IOException {
        secured.user(group, allow("Topic:" + topic, "Sub"), allow("Group:" + group, "Sub"));
        consumers.put(group, start(release, program, group, "--topic " + topic + " --group " + group + more));
    }

    private EventLog start(StockRelease release, String program, String user, String options) throws IOException {
        EventLog log = new EventLog();
        String all = options + " --poll-ms 1000 --user " + user + " --secret "
                + SecuredCluster.credentials(user).secretKey();
        EventProcess process = secured.stock(release).start(program, log, all.split(" "));
        processes.add(process);
        process.until(program + " " + release, TIMEOUT, await, () -> log.has("ready"));
        return log;
    }

    /** Waits until a message sent after this call has arrived, for each release and mode. */
    private void awaitStockClients() {
        Set<String> earlier = new HashSet<>();
        producers.forEach(log -> earlier.addAll(log.ids("begun")));
        for (int i = 0; i < producers.size(); i++) {
            String prefix = "p" + i + ".";
            for (String group : List.of("popping", "orderly")) {
                MODES.forEach(mode ->
                        awaitNew(group, prefix + mode, earlier, () -> eventsOf(group).ids("consumed").stream()));
            }
            awaitNew(
                    "a retry",
                    prefix + "transaction",
                    earlier,
                    () -> eventsOf("retrying").of("consumed").stream()
                            .filter(event -> event.get("reconsumed").equals("1"))
                            .map(event -> event.get("id")));
            EventLog producer = producers.get(i);
            if (RELEASES.get(i) != OlderVersion.V4_4_0) {
                awaitNew("a reply", prefix + "request", earlier, () -> producer.ids("acked").stream());
            }
        }
    }

    private EventLog eventsOf(String group) {
        return consumers.getOrDefault(group, new EventLog());
    }

    private void awaitNew(String what, String prefix, Set<String> earlier, Supplier<Stream<String>> ids) {
        await.until(
                what + ": " + prefix,
                TIMEOUT,
                () -> ids.get().anyMatch(id -> id.startsWith(prefix) && !earlier.contains(id)));
    }

    private void useSdk(String text) {

        Set<String> consumed = ConcurrentHashMap.newKeySet();
        try (Producer producer =
                        secured.producer().credentials(writer).idempotent(true).build();
                TransactionalProducer transactions = TransactionalProducer.builder()
                        .nameservers(nameserver)
                        .tls(secured.tls())
                        .credentials(writer)
                        .group("sdk-transactions")
                        .timeout(TIMEOUT)
                        .checker(open -> Decision.COMMIT)
                        .build();
                PushConsumer consumer = PushConsumer.builder()
                        .nameservers(nameserver)
                        .tls(secured.tls())
                        .credentials(reader)
                        .group("sdk-events")
                        .subscribe("sdk-events", "*")
                        .startAt(StartPosition.EARLIEST)
                        .listener(message -> {
                            consumed.add(message.text());
                            return ConsumeOutcome.CONSUMED;
                        })
                        .start()) {
            producer.send(Message.of("sdk-events", text));
            producer.recall(producer.send(Message.of("sdk-events", "later").withDelay(Duration.ofHours(1))));
            try (Transaction transaction = transactions.begin(Message.of("sdk-events", text + " committed"))) {
                transaction.commit();
            }
            await.until("the SDK's messages", TIMEOUT, () -> consumed.containsAll(List.of(text, text + " committed")));
        }
        try (Replier replier = Replier.builder()
                        .nameservers(nameserver)
                        .tls(secured.tls())
                        .credentials(reader)
                        .group("sdk-prices")
                        .subscribe("sdk-prices", "*")
                        .startAt(StartPosition.EARLIEST)
                        .listener(request -> Reply.of(request.text() + "!"))
                        .start();
                Requester requester = Requester.builder()
                        .nameservers(nameserver)
                        .tls(secured.tls())
                        .credentials(writer)
                        .group("sdk-asking")
                        .timeout(TIMEOUT)
                        .build()) {
            assertEquals(
                    text + "!",
                    requester.request(Message.of("sdk-prices", text)).text());
        }
    }
}
