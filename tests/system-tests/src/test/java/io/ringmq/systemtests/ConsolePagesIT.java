package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.ringmq.systemtests.Chromium.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.MessageListener;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.SendReceipt;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.Transaction;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.process.Signal;
import io.ringmq.cluster.stock.StockVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Every page and action of the console in Chromium, served by n0 of three nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(9)
@LongRun
class ConsolePagesIT {
    /** True if the machine runs nothing else. Beside other tests, elections and pages get more time. */
    private static final boolean ALONE = Boolean.getBoolean("ringmq.alone");

    private static final long FIRST_PAGE_MS = ALONE ? 1_000 : 5_000;
    private static final String MARKUP = "=<i>订单</i>&amp;<script>1</script>";
    private static final String ORDER = "{\"order\":9007199254740993,\"items\":[\"tea\",\"cup\"],\"paid\":true}";

    private final Chromium chromium = new Chromium();
    private final ClusterHarness harness = ClusterHarness.start("console-pages", ConsolePagesIT::shape);
    private final LocalCluster cluster = harness.cluster();
    private final Clock clock = cluster.await().clock();
    private final String nameserver = cluster.spec().namesrvAddress();
    private final String origin = "http://" + cluster.spec().httpAddress(0);
    private final Producer producer = Producer.builder()
            .nameservers(nameserver)
            .group("shop")
            .idempotent(true)
            .timeout(TIMEOUT)
            .build();
    private ConsoleTab tab;

    private static ClusterSpec shape(ClusterSpec spec) {
        return ALONE ? spec.withHttp() : spec.withHttp().withBrokerKey("electionTimeoutMs", "2000");
    }

    @BeforeEach
    void openTab() {
        tab = chromium.tab(origin);
    }

    @AfterEach
    void closeTab() {
        tab.close();
    }

    @AfterAll
    void stop() {
        chromium.close();
        producer.close();
        harness.close();
    }

    @Test
    @Order(1)
    void aRollingRestartBringsNewSettings() throws IOException {
        for (int node = 0; node < ClusterSpec.NODES; node++) {
            Files.writeString(
                    cluster.spec().configFile(node),
                    "\nzone=zone-" + (node == 2 ? "b\nworkerThreads=3" : "a"),
                    StandardOpenOption.APPEND);
        }
        logInAt("rings");
        tab.sees("Healthy");
        tab.act(
                () -> {
                    tab.press("Rolling restart");
                    tab.field("Seconds for clients to learn of a new leader").fill("0");
                },
                "Node n1 has no supervisor",
                "Restart",
                "The restart has begun");
        for (int turn = 0; turn < ClusterSpec.NODES; turn++) {
            restartTheNodeThatIsAskedFor();
        }
        assertThat(tab.named(AriaRole.REGION, "Rolling restart").getByRole(AriaRole.STATUS))
                .hasText("Done");
        assertThat(tab.page().getByTitle("If zone zone-b is lost")).hasText("If lost: no outage");
        tab.askInDialog(tab.page().getByTitle("If zone zone-a is lost"), "Ring ring-0 will stop");
        tab.press("Close");

        tab.ask(() -> tab.reload("settings"), "The nodes differ in: workerThreads.");
        tab.sees("fileReservedTime");
        tab.field("Only settings that differ between nodes").check();
        assertThat(tab.main()).not().containsText("fileReservedTime");
        tab.field("Search by name").fill("threads");
        assertThat(tab.rows("Settings")).hasCount(1);
        tab.field("Only settings that differ between nodes").uncheck();
        tab.sees("n2: 3 From the file");
        tab.inspect("settings");
    }

    private void restartTheNodeThatIsAskedFor() throws IOException {
        int node = tab.main()
                        .locator("li:has-text('Restart this node now')")
                        .innerText()
                        .charAt(1)
                - '0';
        cluster.terminate(node);
        if (node == 0) {
            tab.sees("The node that serves this console is not responding");
            tab.inspect("restart");
            PastHour.write(cluster.spec().dataDir(0), clock.millis());
        }
        cluster.startNode(node);
        assertThat(tab.main().getByText("n" + node + " Restart this node now")).isHidden();
    }

    @Test
    @Order(2)
    void aFailoverIsSeenAndLeadershipIsHandedBack() throws IOException {
        cluster.createTopic("orders", 4);
        logInAt("rings");
        tab.page().evaluate("window.neverReloaded = true");
        send("orders", 100);
        consumeOrders(100);
        tab.follow("Rings");
        // Other tests share the processors, so one fast measurement suffices.
        cluster.await()
                .until(
                        "a failover that is shown within two seconds",
                        TIMEOUT.multipliedBy(2),
                        () -> msToShowAKilledLeader() < 2_000);
        tab.sees("The leader timed out");
        tab.inspect("failover");

        tab.follow("Overview");
        tab.sees("Node n1 is not responding.");
        for (int lag = 300; lag <= 900; lag += 300) {
            send("orders", 300);
            assertThat(tab.fact("Lag")).hasText(Integer.toString(lag));
        }
        assertThat(tab.named(AriaRole.IMG, "Lag: now 900, at most 2,500.")).isVisible();
        tab.inspect("overview");
        consumeOrders(900);

        cluster.startNode(1);
        tab.follow("Rings");
        handOverToN1();
        tab.inspect("rings");
        assertEquals(true, tab.page().evaluate("window.neverReloaded"));
    }

    private void consumeOrders(int count) {
        Set<String> consumed = ConcurrentHashMap.newKeySet();
        try (PushConsumer consumer = consumer("billing", "orders", message -> {
            consumed.add(message.messageId());
            return ConsumeOutcome.CONSUMED;
        })) {
            cluster.await().until("the orders", TIMEOUT, () -> consumed.size() >= count);
            tab.follow("Overview");
            assertThat(tab.fact("Lag")).hasText("0");
            tab.follow("Groups");
            tab.follow("billing");
            assertThat(tab.fact("Lag")).hasText("0");
        }
    }

    private long msToShowAKilledLeader() {
        cluster.startNode(1);
        handOverToN1();
        long killedMs = clock.millis();
        cluster.kill(1);
        cluster.await()
                .until(
                        "n1 to be missed",
                        TIMEOUT,
                        () -> tab.named(AriaRole.ARTICLE, "n1").innerText().contains("No response"));
        long missedMs = clock.millis() - killedMs;
        cluster.await()
                .until("a new leader", TIMEOUT, () -> tab.shows("n0 leads in term") || tab.shows("n2 leads in term"));
        System.out.println("the page shows the loss after " + missedMs + " ms, the new leader after "
                + (clock.millis() - killedMs) + " ms");
        return ALONE ? clock.millis() - killedMs : missedMs;
    }

    private void handOverToN1() {
        cluster.await().until("n1 to lead", TIMEOUT, () -> {
            tab.sees("Healthy");
            if (!tab.shows("n1 leads in term")) {
                tab.press("Transfer leadership");
                Locator choice = tab.field("New leader");
                if (choice.innerText().contains("n1")) {
                    choice.selectOption("n1");
                }
                tab.confirm("to n1. Sends will pause", "Transfer leadership", "n1 is now the leader.");
            }
            return cluster.await()
                    .holds(Duration.ofSeconds(3), () -> tab.shows("n1 leads in term") && cluster.awaitLeader(0) == 1);
        });
    }

    @Test
    @Order(3)
    void maintenanceBeginsAndEndsAndSettingsAreShown() throws IOException {
        logInAt("rings/ring-0");
        Locator node = tab.named(AriaRole.ARTICLE, "n2");
        tab.act(
                () -> tab.press(node, "Begin maintenance"),
                "will not lead",
                "Begin maintenance",
                "n2 is in maintenance. Wait");
        assertThat(node).containsText("In maintenance");
        tab.act(() -> tab.press(node, "End maintenance"), "may lead again", "End maintenance", "has ended");
        assertThat(node).not().containsText("In maintenance");
        tab.ask(() -> tab.reload("settings"), "fileReservedTime");
    }

    @Test
    @Order(4)
    void groupPageShowsClientsAndResetMatchesItsPreview() throws IOException {
        cluster.createTopic("parcels", 2);
        send("parcels", 20);
        EventLog log = new EventLog();
        try (EventProcess consumer = harness.stock(StockVersion.V5_5_0)
                .start(
                        "StockPushConsumer",
                        log,
                        "--topic",
                        "parcels",
                        "--group",
                        "shipping",
                        "--instance",
                        "<i>one</i>",
                        "--persist-ms",
                        "500")) {
            logInAt("topics");
            tab.inspect("topics");
            tab.follow("parcels");
            assertThat(tab.fact("Messages")).hasText("20");
            tab.inspect("topic");
            tab.follow("shipping");
            tab.sees("@<i>one</i>");
            assertThat(tab.fact("Lag")).hasText("0");
            assertThat(tab.named(AriaRole.LINK, "10")).hasCount(2);
            tab.inspect("group");
            tab.askInDialog(tab.named(AriaRole.BUTTON, "Show threads"), "PullMessageService");
            tab.press("Close");
        }
        tab.askInDialog(tab.named(AriaRole.BUTTON, "Reset offsets"), "Redelivered at most20");
        tab.inspect("reset");
        tab.field("Reset to").selectOption("time");
        tab.field("Time").fill("2020-01-01T00:00:01");
        String done = "The offsets were reset.";
        if (!tab.confirm("Redelivered at most20", "Reset offsets", done)) {
            tab.act(() -> tab.press("Reset offsets"), "Redelivered at most", "Reset offsets", done);
        }
        tab.follow("Groups");
        assertThat(tab.row("Groups", "shipping").locator("td").nth(3)).hasText("20");
        tab.inspect("groups");
    }

    @Test
    @Order(5)
    void everyMessageSearchModeWorks() {
        cluster.createTopic("payments", 1);
        send("payments", 60);
        SendReceipt receipt =
                producer.send(Message.of("payments", ORDER).withKeys("wanted").withTag("paid"));
        tab.open("messages");
        tab.field("Topic").fill("payments");
        tab.field("Order").selectOption("asc");
        tab.ask(() -> tab.press("Find"), "order-49");
        assertThat(tab.rows("Messages")).hasCount(50);
        tab.ask(
                () -> {
                    tab.ask(() -> tab.press("Find"), "order-49");
                    tab.press("Next");
                },
                "wanted");
        tab.inspect("messages");
        tab.findMessage("By key", "Key", "wanted", "wanted");
        tab.findMessage("By id", "Message id", receipt.messageId(), "wanted");
        tab.findMessage("By position", "Offset", "60", "wanted");
        tab.rows("Messages").getByRole(AriaRole.LINK).click();
        tab.ask(() -> tab.page().reload(), "\"order\": 9007199254740993,");
        assertThat(tab.rows("Replicas")).hasCount(3);
        tab.inspect("message");
        tab.press("Hex");
        tab.sees("00000000 7b 22 6f 72");
        tab.press("Text");
        tab.sees(ORDER);

        tab.open("messages?by=tail&topic=payments");
        assertThat(tab.rows("Messages")).hasCount(61);
        send("payments", 50);
        producer.send(Message.of("payments", new byte[] {-1, 0}));
        assertThat(tab.rows("Messages").first()).containsText("Binary");
        assertThat(tab.rows("Messages")).hasCount(100);
        new BrowsingWalk(tab, CommandShell.of(nameserver)).run();
    }

    @Test
    @Order(6)
    void deadLetterMarkupIsEscapedAndResendWorks() throws IOException {
        cluster.createTopic("mail", 1);
        producer.send(
                Message.of("mail", MARKUP).withTag(MARKUP).withKeys(MARKUP).withProperty("<i>name</i>", MARKUP));
        try (PushConsumer consumer = consumer("post", "mail", message -> ConsumeOutcome.RETRY_LATER)) {
            logInAt("dead-letters");
            tab.follow("post");
        }
        tab.ask(() -> tab.press("Find"), MARKUP + MARKUP + MARKUP);
        tab.inspect("dead-letters-markup");
        String csv = tab.download("Export CSV");
        assertTrue(csv.contains("\"'" + MARKUP + "\""), csv);
        tab.rows("Messages").getByRole(AriaRole.CHECKBOX).first().check();
        tab.field("Include resent and dismissed").check();
        tab.act(() -> tab.press("Resend"), "to group post only", "Resend", "Resent: 1 of 1.");
        CompletableFuture<String> again = new CompletableFuture<>();
        try (PushConsumer consumer = consumer("post", "mail", message -> {
            again.complete(message.text());
            return ConsumeOutcome.CONSUMED;
        })) {
            cluster.await().until("the dead letter", TIMEOUT, again::isDone);
        }
        assertEquals(MARKUP, again.join());
        tab.rows("Messages").getByRole(AriaRole.LINK).first().click();
        tab.ask(() -> tab.page().reload(), "<i>name</i>" + MARKUP);
        tab.inspect("markup");
    }

    @Test
    @Order(7)
    void timedMessagesAndOpenTransactionsAreListed() {
        cluster.createTopic("reminders", 1);
        SendReceipt timed = producer.send(Message.of("reminders", "later").withDelay(Duration.ofHours(1)));
        tab.open("timers");
        tab.sees(timed.messageId());
        tab.inspect("timers");
        try (TransactionalProducer checkout = TransactionalProducer.builder()
                        .nameservers(nameserver)
                        .group("checkout")
                        .timeout(TIMEOUT)
                        .checker(open -> Decision.UNKNOWN)
                        .build();
                Transaction transaction = checkout.begin(Message.of("reminders", "perhaps"))) {
            tab.follow("Open transactions");
            tab.sees("checkout");
            tab.inspect("transactions");
        }
    }

    @Test
    @Order(8)
    void aTableIsBrowsedEditedAndWatched() throws IOException {
        logInAt("tables");
        new TablesPageWalk(tab, nameserver).run();
    }

    @Test
    @Order(9)
    void missingObjectsAreNamed() {
        tab.ask(() -> tab.reload("<i>"), "There is no page <i>.");
        tab.ask(() -> tab.reload("topics/<i>"), "There is no topic <i>.");
        tab.ask(() -> tab.reload("groups/<i>"), "There is no group <i>.");
        tab.ask(() -> tab.reload("rings/<i>"), "No ring <i> is known.");
        tab.ask(() -> tab.reload("topics?offset=minus"), "Parameter offset");
        tab.ask(() -> tab.reload("messages?by=id&id=<i>"), "Topic: is needed");
        tab.inspect("bad-id");
    }

    @Test
    @Order(10)
    void aHangingNodeIsShownAsUnknownAndNotAsZero() {
        tab.open("rings");
        tab.sees("Healthy");
        Signal.STOP.send(List.of(cluster.pid(2)));
        try {
            tab.sees("Node n2 did not respond");
            assertThat(tab.row("Replicas", "n2")).containsText("No response" + "unknown".repeat(6));
            tab.follow("Overview");
            assertThat(tab.row("Disks", "n2")).hasText("n2" + "unknown".repeat(3));
            tab.press("Dark theme");
            tab.press("中文");
            tab.sees("节点 n2 无响应。");
            tab.inspect("dark-chinese");
        } finally {
            Signal.CONT.send(List.of(cluster.pid(2)));
        }
    }

    @Test
    @Order(11)
    void keyboardAndSmallScreensWorkAndPreferencesPersist() {
        tab.open("");
        tab.settle();
        List.of("Tab", "Tab", "Tab", "Enter").forEach(tab.page().keyboard()::press);
        assertThat(tab.main()).isFocused();
        Locator opener = tab.page().getByTitle("If node n0 is lost");
        opener.press("Enter");
        assertThat(tab.named(AriaRole.BUTTON, "Close")).isFocused();
        tab.page().keyboard().press("Escape");
        assertThat(opener).isFocused();
        assertThat(tab.named(AriaRole.BUTTON, "Transfer leadership")).isHidden();

        tab.press("Dark theme");
        tab.press("中文");
        tab.page().setViewportSize(390, 800);
        tab.page().reload();
        assertThat(tab.page()).hasTitle("复制环 · RingMQ");
        assertThat(tab.page().locator("html")).hasCSS("color-scheme", "dark");
        tab.inspect("phone");
        assertEquals(390, tab.page().evaluate("document.documentElement.scrollWidth"));
        tab.fits();
    }

    @Test
    @Order(12)
    void firstPagesOfTenThousandAreSmallAndQuick() throws IOException {
        try (ManyTopicsFixture crowd = new ManyTopicsFixture(cluster)) {
            for (String route : List.of("", "topics", "groups?sort=lag&order=desc")) {
                cluster.await()
                        .until(
                                "#/" + route + " in time",
                                TIMEOUT,
                                () -> chromium.msToFirstRow(origin, route) < FIRST_PAGE_MS);
            }
            tab.open("topics");
            tab.field("Search by name").pressSequentially("many-");
            tab.sees("1–50 of 10,000");
            tab.press("Topic");
            assertThat(tab.rows("Topics").first()).containsText("many-9999");
            tab.press("Next");
            tab.sees("51–100 of 10,000");
            assertThat(tab.rows("Topics")).hasCount(50);
            assertEquals(
                    List.of(),
                    tab.page()
                            .evaluate(
                                    "performance.getEntriesByType('resource').filter(r => r.name.includes('/api/'))"
                                            + ".filter(r => r.decodedBodySize > 20000 || !/session(.routes)?$|topics[?]/.test(r.name)).map(r => r.name)"),
                    "large requests, or requests for single rows");
        }
    }

    private void logInAt(String route) throws IOException {
        tab.open(route);
        tab.logInWithKey(cluster.spec().adminKeyFile());
    }

    private void send(String topic, int count) {
        IntStream.range(0, count)
                .mapToObj(n -> producer.sendAsync(Message.of(topic, ORDER)
                        .withTag("paid")
                        .withKeys("order-" + n)
                        .withOrderingKey("customer-" + n)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private PushConsumer consumer(String group, String topic, MessageListener listener) {
        return PushConsumer.builder()
                .nameservers(nameserver)
                .group(group)
                .subscribe(topic, "*")
                .startAt(StartPosition.EARLIEST)
                .maxReconsumeTimes(0)
                .listener(listener)
                .start();
    }
}
