package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** The verdict of a group, the story of a message, the senders and the hour of a topic, and the doctor, in Chromium. */
record ExplanationsWalk(Chromium chromium, GuardedNode node) {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String ALL_DOWN = "ring-0: all of its nodes are down or out of reach";

    void run() throws IOException {
        node.admin().post("actions/create-topic", "{'name':'orders','queues':2}");
        node.user("clerk", "Sub Topic:orders", "Sub Group:billing");
        CompletableFuture<ConsumeOutcome> bank = new CompletableFuture<>();
        try (EventProcess picky = stock("StockPushConsumer", "--group", "audit", "--expression", MARKUP);
                EventProcess shop = stock("StockProducer", "--count", "12", "--tags", "new", "--stay", "true");
                PushConsumer failing = node.consumer("till", "orders", "paid", body -> ConsumeOutcome.RETRY_LATER);
                PushConsumer healthy = node.consumer("stock", "orders", "*", body -> ConsumeOutcome.CONSUMED);
                PushConsumer hanging = node.consumer("billing", "orders", "paid", body -> bank.join())) {
            try (ConsoleTab tab = logIn("admin")) {
                String message = story(tab, hanging.clientId());
                pendingStory(tab);
                topic(tab);
                liteTopics(tab);
                groups(tab, hanging.clientId());
                doctor(tab);
                chinese(tab, message);
                withoutRights(message);
                unavailable();
            } finally {
                bank.complete(ConsumeOutcome.CONSUMED);
            }
        }
    }

    private EventProcess stock(String program, String... options) {
        Stream<String> common = Stream.of("--topic", "orders", "--user", "admin", "--secret", GuardedNode.SECRET);
        return node.stock(StockVersion.V5_5_0)
                .withOptions("-Drocketmq.client.name=" + MARKUP)
                .start(
                        program,
                        new EventLog(),
                        Stream.concat(common, Stream.of(options)).toArray(String[]::new));
    }

    private ConsoleTab logIn(String user) {
        ConsoleTab tab = chromium.tab(node.origin());
        tab.open("");
        tab.field("User").fill(user);
        tab.field("Secret").fill(GuardedNode.SECRET);
        tab.press("Log in");
        tab.sees("Highest lag");
        return tab;
    }

    /** Returns the route of the message's page. */
    private String story(ConsoleTab tab, String hanging) {
        String body = "{'topic':'orders','body':'4711','tag':'paid','keys':['%s']}".formatted(MARKUP.replace(' ', '/'));
        String route = "messages/orders?ring=ring-0&position="
                + node.admin().post("actions/send", body).path("position").asText();
        tab.open(route);
        assertThat(tab.fact("Keys")).hasText(MARKUP.replace(' ', '/'));
        assertThat(tab.rows("Events").last()).containsText(Pattern.compile("Stored in queue orders ring-0:.*Known"));
        assertThat(tab.row("In each group", "till")).containsText("Became a dead letter");
        assertThat(tab.row("In each group", "stock")).containsText("Consumed –Inferred from an offset");
        assertThat(tab.row("In each group", "audit")).containsText("Filtered out –Inferred from the filter");
        assertThat(tab.row("In each group", "billing")).containsText("In flight " + hanging);
        tab.fits();
        tab.inspect("story");
        return route;
    }

    private void pendingStory(ConsoleTab tab) {
        node.admin().post("actions/send", "{'topic':'orders','body':'later','keys':['timed'],'delaySeconds':3600}");
        tab.open("messages?by=key&topic=orders&key=timed");
        tab.rows("Timed messages").getByRole(AriaRole.LINK).first().click();
        assertThat(tab.rows("Events").last()).containsText("It waits for its delivery time");
        tab.inspect("story-pending");
    }

    /** The hour is made up, because the node is only a minute old. */
    private void topic(ConsoleTab tab) {
        long minute = node.await.clock().millis() / 60_000;
        String points = LongStream.rangeClosed(1, 59)
                .mapToObj(n -> "{'at':%d,'perSecond':%d,'lag':%d}".formatted((minute - 59 + n) * 60_000, n % 9, 10 * n))
                .collect(Collectors.joining(","));
        respond(
                tab,
                "topic/history",
                200,
                "{'data':{'points':[%s],'unreachable':[]},'at':1,'missing':[]}".formatted(points));
        tab.open("topics/orders");
        assertThat(tab.main().getByRole(AriaRole.IMG).nth(1))
                .hasAttribute("aria-label", Pattern.compile("Lag: now \\d\\d?, at most 590\\."));
        assertThat(tab.named(AriaRole.TABLE, "Senders")).containsText("@" + MARKUP);
        tab.fits();
        tab.inspect("senders");
    }

    private void liteTopics(ConsoleTab tab) {
        try (Admin admin = node.adminClient()) {
            admin.topics().createLite("chats", TopicOptions.none());
        }
        node.admin().post("actions/send", "{'topic':'chats','body':'hello','liteTopic':'chat-17'}");
        tab.open("topics/chats");
        assertThat(tab.rows("Lite topics")).containsText("chat-17");
        tab.inspect("lite-topics");
        tab.field("From name").fill("chat-18");
        tab.sees("Nothing was found.");
    }

    private static void respond(ConsoleTab tab, String path, int status, String json) {
        tab.page()
                .route(
                        url -> url.contains("/api/v1/" + path + "?"),
                        route -> route.fulfill(new Route.FulfillOptions()
                                .setStatus(status)
                                .setContentType("application/json")
                                .setBody(json.replace('\'', '"'))));
    }

    private static void groups(ConsoleTab tab, String hanging) {
        Locator verdict = tab.named(AriaRole.REGION, "Verdict");
        tab.open("groups/stock");
        assertThat(verdict).containsText("stock");
        assertThat(verdict.locator(".notice").first()).hasClass("notice good");
        tab.inspect("verdict-healthy");

        tab.open("groups/audit");
        assertThat(verdict).containsText("'" + MARKUP + "'");
        assertThat(tab.named(AriaRole.TABLE, "Queues")).containsText("@" + MARKUP);
        tab.inspect("verdict-markup");

        tab.open("groups/billing");
        assertThat(verdict.locator("pre").first()).containsText("ExplanationsWalk");
        assertThat(verdict).containsText(hanging);
        assertThat(verdict).containsText("ringmq consume orders --queue");
        assertThat(tab.named(AriaRole.TABLE, "Queues")).containsText(hanging);
        tab.fits();
        tab.inspect("verdict");
    }

    private void doctor(ConsoleTab tab) throws IOException {
        List<String> checks = new ArrayList<>();
        tab.page().onRequest(request -> {
            if (request.url().endsWith("/api/v1/doctor")) {
                checks.add(request.url());
            }
        });
        tab.follow("Overview");
        tab.follow("Check the cluster");
        tab.sees("ringmq backup --help");
        tab.sees("hangs: it has not finished message");
        tab.sees("ringmq consume orders --queue");
        tab.inspect("doctor");
        Download bundle = tab.page().waitForDownload(() -> tab.follow("Download the bundle"));
        assertEquals("ringmq-doctor.zip", bundle.suggestedFilename());
        try (ZipFile zip = new ZipFile(bundle.path().toFile())) {
            assertNotNull(zip.getEntry("findings.json"));
        }
        assertEquals(1, checks.size());

        node.admin().post("actions/change-group", "{'name':'billing','consume':false}");
        tab.ask(() -> tab.press("Check again"), "Consumption is switched off for group billing");
        tab.follow("Show group billing");
        assertThat(tab.page().locator("h1")).hasText("billing");
        node.admin().post("actions/change-group", "{'name':'billing','consume':true}");
    }

    private static void chinese(ConsoleTab tab, String message) {
        tab.open("doctor");
        tab.press("中文");
        tab.sees("复制环 ring-0 没有备份");
        tab.inspect("doctor-chinese");
        tab.open("groups/billing");
        tab.sees("的监听器已卡住");
        tab.inspect("verdict-chinese");
        tab.open("groups/audit");
        tab.sees("过滤条件“" + MARKUP + "”");
        tab.inspect("verdict-markup-chinese");
        tab.open("topics/orders");
        assertThat(tab.named(AriaRole.TABLE, "发送方")).containsText("@" + MARKUP);
        tab.inspect("senders-chinese");
        tab.open(message);
        tab.sees("已存入队列 orders");
        tab.sees("根据位点推断");
        tab.inspect("story-chinese");

        tab.page().setViewportSize(390, 800);
        for (String route : List.of("doctor", "groups/billing", message)) {
            tab.reload(route);
            tab.fits();
        }
        tab.inspect("story-phone");
    }

    private void withoutRights(String message) {
        try (ConsoleTab tab = logIn("clerk")) {
            tab.open("groups/billing");
            assertThat(tab.rows("Queues").first()).isVisible();
            tab.settle();
            assertThat(tab.named(AriaRole.REGION, "Verdict")).isHidden();
            tab.open(message);
            assertThat(tab.rows("In each group")).hasCount(1);
            tab.open("doctor");
            tab.sees("You may not do this");
            tab.inspect("doctor-refused");
        }
    }

    private void unavailable() {
        String failure =
                "{'error':{'code':'unavailable','args':{'detail':'%s'},'text':'%s'}}".formatted(ALL_DOWN, ALL_DOWN);
        try (ConsoleTab tab = logIn("admin")) {
            List.of("group/explain", "group/history").forEach(path -> respond(tab, path, 503, failure));
            tab.open("groups/billing");
            tab.sees(ALL_DOWN);
            tab.sees("Since you opened this page");
            assertThat(tab.rows("Queues").first()).isVisible();
            tab.inspect("verdict-unavailable");
        }
    }
}
