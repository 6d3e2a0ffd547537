package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Response;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.producer.Message;
import io.ringmq.client.transaction.TransactionalProducer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The rules that hold on every page and in every dialog of the console, in Chromium. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleEveryPageIT {
    /** One more than a page holds. */
    private static final int ROWS = 51;

    private static final Pattern ENGLISH = Pattern.compile("[A-Za-z]{2,} [a-z]{2,} [a-z]{2,}");

    /** The buttons that change nothing. */
    private static final Pattern VIEWING = Pattern.compile("Export .*|Find|Follow|Pause|Next|Previous|Check again");

    @AutoClose
    private final Chromium chromium = new Chromium();

    @AutoClose
    private final GuardedNode node = new GuardedNode("console-every-page");

    private final ApiClient admin = node.admin();

    /** A page of each kind. */
    private final List<String> pages = new ArrayList<>(List.of(
            "",
            "rings",
            "rings/ring-0",
            "doctor",
            "topics",
            "topics/shop",
            "tables",
            "tables/config",
            "tables/config?key=k10",
            "groups",
            "groups/till",
            "messages?by=tail&topic=shop",
            "dead-letters",
            "dead-letters/till",
            "timers",
            "transactions",
            "users",
            "users/admin",
            "quotas",
            "settings?live=true"));

    @SuppressWarnings("AnnotateFormatMethod") // The annotation's library is not on the class path.
    private JsonNode post(String action, String body, Object... values) {
        return admin.post("actions/" + action, body.formatted(values));
    }

    @BeforeAll
    void fill() {
        post("create-topic", "{'name':'shop','queues':1}");
        post("create-topic", "{'name':'chats','lite':true}");
        post("create-table", "{'name':'config'}");
        post("set-quota", "{'kind':'topic','name':'chats','messagesIn':9000}");
        IntStream.range(10, 10 + ROWS).parallel().forEach(n -> {
            post("create-group", "{'name':'z%d'}", n);
            post("send", "{'topic':'shop','body':'m%d','keys':['all']}", n);
            post("send", "{'topic':'chats','body':'c%d','liteTopic':'chat-%1$d'}", n);
            post("put-key", "{'table':'config','key':'k%d','text':'v'}", n);
        });
        try (PushConsumer failing = node.consumer("till", "shop", "*", body -> ConsumeOutcome.RETRY_LATER);
                TransactionalProducer checkout = node.undecided("checkout")) {
            admin.until("group?name=till", "/group/deadLetters", ROWS);
            checkout.begin(Message.of("shop", "perhaps"));
        }
        post("send", "{'topic':'shop','body':'later','delaySeconds':3600}");
        addPage("messages/shop", "messages/tail?topic=shop");
        addPage("messages/%25DLQ%25till", "dead-letters?group=till");
        addPage("timers/shop", "timers");
        addPage("transactions/shop", "transactions");
    }

    private void addPage(String path, String list) {
        JsonNode item = admin.get(list).at("/items/0");
        pages.add("%s?ring=ring-0&position=%s&dueAt=%s"
                .formatted(
                        path, item.path("position").asText(), item.path("dueAt").asText()));
    }

    private ConsoleTab logIn(String user) {
        ConsoleTab tab = chromium.tab(node.origin());
        tab.page().clock().install();
        tab.open("");
        tab.logIn(user, GuardedNode.SECRET);
        return tab;
    }

    /** Opens a page, and waits until it has replaced the previous one. */
    private static void visit(ConsoleTab tab, String route) {
        tab.open("none");
        assertThat(tab.main()).containsText("none");
        tab.open(route);
        assertThat(tab.page().locator("h1")).not().hasText(Pattern.compile("Page not found|页面不存在"));
        tab.settle();
    }

    /** Lets the intervals of all views pass. */
    private static void elapse(ConsoleTab tab) {
        tab.page().clock().fastForward(16_000);
    }

    private static Locator input(ConsoleTab tab, String name) {
        return tab.dialog().locator("[name='" + name + "']");
    }

    private static void submit(ConsoleTab tab) {
        tab.dialog().locator("button.primary").click();
    }

    @Test
    void aUserIsShownAndOfferedOnlyWhatItsRightsAllow() {
        node.user("sender", "Pub Topic:shop");
        try (ConsoleTab tab = logIn("sender")) {
            Map<String, List<String>> offered = new TreeMap<>();
            for (String route : pages) {
                visit(tab, route);
                assertEquals(List.of(), refusedWhileWaiting(tab), route);
                assertFalse(tab.main().innerText().contains("ringmq topic create"), route);
                assertFalse(
                        tab.main().innerText().matches("(?s).*(Free disk|Elections|ring-0 /|till\\b.*\\b51).*"), route);
                offered.put(
                        route,
                        tab.main().locator("button:not(th button)").allInnerTexts().stream()
                                .filter(button -> !VIEWING.matcher(button).matches())
                                .toList());
            }
            offered.values().removeIf(List::isEmpty);
            assertEquals(Map.of("topics/shop", List.of("Send a message")), offered);
            assertThat(tab.named(AriaRole.LINK, "Rings")).hasCount(0);

            visit(tab, "topics");
            post("set-policy", "{'user':'sender','resource':'Topic:own-*','actions':['Create','Get']}");
            elapse(tab);
            assertThat(tab.named(AriaRole.BUTTON, "Create a topic")).isVisible();
            post("delete-user", "{'name':'sender'}");
            elapse(tab);
            tab.sees("Your session has ended.");
        }
    }

    /** Lets all views refresh twice, and returns their requests that were forbidden. */
    private static List<String> refusedWhileWaiting(ConsoleTab tab) {
        List<String> refused = new ArrayList<>();
        Consumer<Response> listener = response -> {
            if (response.status() == 403) {
                refused.add(response.url());
            }
        };
        tab.page().onResponse(listener);
        for (int round = 0; round < 2; round++) {
            // The clock also runs by itself, so the request comes even if its timer is set after the jump.
            tab.page().waitForResponse("**/session/routes*", () -> elapse(tab));
        }
        tab.page().offResponse(listener);
        return refused;
    }

    @Test
    void aPageAsksOnlyForThePartsThatItsUserMaySee() {
        node.user("reader", "Sub Topic:shop", "Sub Group:till", "Sub Topic:%DLQ%z10");
        try (ConsoleTab tab = logIn("reader")) {
            List<String> failed = new ArrayList<>();
            tab.page().onResponse(response -> {
                if (response.status() == 403) {
                    failed.add(response.url());
                }
            });
            for (String route : List.of("topics/shop", "groups/till", "timers", "dead-letters/z10")) {
                visit(tab, route);
                assertEquals(List.of(), refusedWhileWaiting(tab), route);
            }
            tab.sees("No dead letter is open.");
            assertEquals(List.of(), failed);

            visit(tab, "quotas");
            tab.sees("lacks the right Get on Cluster");
            post("set-policy", "{'user':'reader','resource':'Cluster:*','actions':['Get']}");
            elapse(tab);
            assertThat(tab.rows("Quotas").first()).isVisible();
        }
    }

    @Test
    void everyPageRefreshesItself() {
        try (ConsoleTab tab = logIn("admin")) {
            tab.settle();
            assertEquals(
                    pages.stream()
                            .map(route -> "#/" + route.split("[/?]", -1)[0])
                            .collect(Collectors.toSet()),
                    tab.page().locator("header nav a").all().stream()
                            .map(link -> link.getAttribute("href"))
                            .collect(Collectors.toSet()),
                    "add a page of each section");
            // The doctor checks on request.
            for (String route :
                    pages.stream().filter(page -> !page.equals("doctor")).toList()) {
                visit(tab, route);
                tab.page().waitForRequest(request -> !request.url().contains("/session"), () -> elapse(tab));
            }
        }
    }

    @Test
    void backAndReloadReturnToThePageOfAList() {
        try (ConsoleTab tab = logIn("admin")) {
            Map.of(
                            "groups?search=z", "Groups",
                            "tables/config?prefix=k", "Keys and values",
                            "topics/chats", "Lite topics",
                            "messages?topic=shop&text=m", "Messages",
                            "messages?by=key&topic=shop&key=all", "Messages",
                            "messages?by=position&topic=shop&ring=ring-0&queue=0&offset=0", "Messages",
                            "dead-letters/till?handled=true", "Messages")
                    .forEach((route, table) -> returnsToTheSecondPage(tab, route, tab.rows(table)));

            visit(tab, "messages?topic=shop&text=m");
            Locator link = tab.rows("Messages").getByRole(AriaRole.LINK).last();
            link.click();
            tab.sees("Storage location");
            tab.page().goBack();
            assertThat(link).isInViewport();
            link.click();
            tab.main().locator(tab.named(AriaRole.LINK, "Messages")).click();
            assertThat(tab.field("Body contains")).hasValue("m");
            tab.follow("By time");
            assertThat(tab.field("Body contains")).isEmpty();
        }
    }

    private static void returnsToTheSecondPage(ConsoleTab tab, String route, Locator rows) {
        visit(tab, route);
        assertThat(rows).hasCount(ROWS - 1);
        tab.press("Next");
        assertThat(rows).hasCount(1);
        rows.getByRole(AriaRole.LINK).first().click();
        tab.page().goBack();
        assertThat(rows).hasCount(1);
        tab.page().reload();
        assertThat(rows).hasCount(1);
        tab.press("Previous");
        assertThat(rows).hasCount(ROWS - 1);
    }

    @Test
    @LongRun
    void liteTopicsNeedNoRightToReadTheSettings() {
        node.user("chatter", "Pub,Sub Topic:chats");
        try (ConsoleTab tab = logIn("chatter")) {
            visit(tab, "topics/chats");
            assertThat(tab.rows("Lite topics")).hasCount(ROWS - 1);
            tab.named(AriaRole.BUTTON, "Send a message").click();
            input(tab, "body").fill("hello");
            input(tab, "liteTopic").fill("chat-10");
            submit(tab);
            assertThat(tab.dialog()).containsText("Stored in ring-0");
        }
    }

    @Test
    @LongRun
    void aChangeWaitsForItsPreview() {
        try (ConsoleTab tab = logIn("admin")) {
            visit(tab, "groups/till");
            tab.page().route(url -> url.contains("/reset-preview"), Route::abort, new Page.RouteOptions().setTimes(1));
            tab.named(AriaRole.BUTTON, "Reset offsets").click();
            assertThat(tab.dialog().locator(".notice.bad")).isVisible();
            assertThat(tab.dialog().locator("button.primary")).isDisabled();
            elapse(tab);
            assertThat(tab.dialog()).containsText("Skipped at most");
            assertThat(tab.dialog().locator("button.primary")).isEnabled();
        }
    }

    @Test
    @LongRun
    void aLiteTopicListsItsOwnMessages() {
        try (ConsoleTab tab = logIn("admin")) {
            visit(tab, "topics?create=true");
            input(tab, "name").fill("rooms");
            input(tab, "lite").check();
            input(tab, "liteExpirationMinutes").fill("2 hours");
            assertTrue(tab.confirm("A parent has", "Create", "The topic was created."));
            tab.sees("lite.topic.expiration=120, message.type=LITE");
            visit(tab, "topics/chats");
            tab.follow("chat-17");
            assertThat(tab.rows("Messages")).hasText(Pattern.compile("c17.*chat-17$"));
        }
    }

    @Test
    void noDialogActsOnWhatIsNoLongerTrue() {
        post("create-topic", "{'name':'old','queues':1}");
        post("create-group", "{'name':'old'}");
        post("create-table", "{'name':'older'}");
        post("put-key", "{'table':'older','key':'k','text':'v'}");
        post("set-quota", "{'kind':'topic','name':'old','messagesIn':1000}");
        node.user("old", "Pub Topic:old");
        post("reset-offsets", "{'group':'old','topic':'old','to':'earliest'}");
        Runnable send = () -> post("send", "{'topic':'old','body':'x'}");
        try (ConsoleTab tab = logIn("admin")) {
            outdate(tab, "topics/old", "Change", () -> post("change-topic", "{'name':'old','sizeLimit':'7MiB'}"));
            assertThat(input(tab, "sizeLimit")).hasValue("7MiB");
            outdate(tab, "groups/old", "Change", () -> post("change-group", "{'name':'old','maxRetries':7}"));
            assertThat(input(tab, "maxRetries")).hasValue("7");
            outdate(
                    tab,
                    "quotas?search=old",
                    "Change",
                    () -> post("set-quota", "{'kind':'topic','name':'old','bytesIn':7340032}"));
            assertThat(input(tab, "bytesIn")).hasValue("7MiB");
            outdate(
                    tab,
                    "settings?search=deleteWhen",
                    "Change",
                    () -> post("change-setting", "{'key':'deleteWhen','value':'7'}"));
            assertThat(input(tab, "value")).hasValue("7");
            outdate(tab, "tables/older?key=k", "Edit", () -> post("put-key", "{'table':'older','key':'k','text':'7'}"));
            assertThat(input(tab, "text")).hasValue("7");
            outdate(tab, "users/old", "Change", () -> post("change-user", "{'name':'old','enabled':false}"));
            assertThat(input(tab, "enabled")).not().isChecked();
            outdate(tab, "users/old", "Add a right", () -> {
                input(tab, "resource").fill("group:old");
                input(tab, "Get").check();
                post("set-policy", "{'user':'old','resource':'Group:old','actions':['Sub']}");
            });
            assertThat(tab.dialog()).containsText("This replaces the user's entry");
            outdate(tab, "groups/old", "Reset offsets", () -> {
                input(tab, "to").selectOption("latest");
                tab.settle();
                send.run();
            });
            assertThat(tab.fact("Skipped at most")).hasText("1");
            deletionsAreOutdated(tab, send);
        }
    }

    private void deletionsAreOutdated(ConsoleTab tab, Runnable send) {
        outdate(
                tab,
                "tables/older?key=k",
                "Delete the key",
                () -> post("put-key", "{'table':'older','key':'k','text':'8'}"));
        outdate(
                tab,
                "tables/older",
                "Delete the table",
                () -> post("put-key", "{'table':'older','key':'l','text':'9'}"));
        outdate(
                tab,
                "quotas?search=old",
                "Delete",
                () -> post("set-quota", "{'kind':'topic','name':'old','messagesIn':999}"));
        outdate(tab, "users/old", "Delete", () -> post("change-user", "{'name':'old','enabled':true}"));
        outdate(tab, "groups/old", "Delete", send);
        outdate(tab, "topics/old", "Purge", send);
        outdate(tab, "topics/old", "Delete", send);
        assertThat(tab.dialog()).containsText("Group old: 4 in old");
        send.run();
        input(tab, "anyway").check();
        submit(tab);
        assertThat(tab.dialog()).containsText("The topic was deleted.");
    }

    /** Opens a dialog, lets somebody else change its subject, and expects its own change to be refused. */
    private static void outdate(ConsoleTab tab, String route, String button, Runnable change) {
        visit(tab, route);
        tab.main().locator(tab.named(AriaRole.BUTTON, button)).first().click();
        assertThat(tab.dialog().locator("button.primary")).isVisible();
        tab.settle();
        change.run();
        for (Locator confirmation : input(tab, "confirm").all()) {
            confirmation.fill(String.valueOf(confirmation.getAttribute("placeholder")));
        }
        submit(tab);
        assertThat(tab.dialog()).containsText("This is what is true now.");
    }

    @Test
    @LongRun
    void aKeyKeepsItsExpiryWhileItsDialogIsOpen() {
        post("create-table", "{'name':'leases'}");
        post("put-key", "{'table':'leases','key':'k','text':'v','ttlMs':'1h'}");
        long before =
                admin.get("table/key?table=leases&key=k").path("expiresAt").asLong();
        try (ConsoleTab tab = logIn("admin")) {
            visit(tab, "tables/leases?key=k");
            tab.press("Edit");
            input(tab, "text").fill("w");
            String request = String.valueOf(tab.page()
                    .waitForRequest("**/actions/put-key", () -> submit(tab))
                    .postData());
            assertTrue(request.contains("\"expiresAt\":" + before), request);
            assertThat(tab.dialog()).containsText("Stored as version 2.");
        }
        assertEquals(
                (double) before,
                admin.get("table/key?table=leases&key=k").path("expiresAt").asDouble(),
                3_000);
    }

    @Test
    void nothingIsSentTwice() {
        post("create-topic", "{'name':'once','queues':1}");
        try (ConsoleTab tab = logIn("admin")) {
            visit(tab, "topics/once");
            tab.press("Send a message");
            input(tab, "body").fill("x");
            input(tab, "keys").fill("a，b");
            for (int click = 0; click < 2; click++) {
                tab.page().waitForResponse("**/actions/send", () -> submit(tab));
                assertThat(tab.dialog()).containsText("at offset 0");
            }
            tab.page()
                    .waitForResponse("**/actions/send", () -> input(tab, "keys").press("Enter"));
            assertThat(tab.dialog()).containsText("at offset 0");
            tab.press("Send it again");
            assertThat(tab.dialog()).containsText("at offset 1");
            assertEquals(
                    2,
                    admin.get("messages/by-key?topic=once&key=b").path("items").size());

            visit(tab, "dead-letters/till");
            tab.rows("Messages").getByRole(AriaRole.CHECKBOX).nth(1).check();
            tab.press("Resend");
            JsonNode letter = admin.get("dead-letters?group=till&open=true").at("/items/1/position");
            post("dismiss", "{'group':'till','messages':[{'ring':'ring-0','position':%s}]}", letter);
            tab.press("Resend");
            assertThat(tab.dialog()).containsText(Pattern.compile("Resent: 0 of 1.*dismissed already"));
            JsonNode oldest = admin.get("dead-letters?group=till").at("/items/0/position");
            post("resend", "{'group':'till','messages':[{'ring':'ring-0','position':%s}]}", oldest);
            visit(tab, "dead-letters/till?handled=true");
            assertThat(tab.rows("Messages")).containsText(new String[] {"shopResent", "shopDismissed", "shopOpen"});
        }
    }

    @Test
    @LongRun
    void aTimedMessageSaysWhatHasBecomeOfIt() {
        post("create-topic", "{'name':'timed','queues':1}");
        try (ConsoleTab tab = logIn("admin")) {
            for (String delay : List.of("1h", "1s")) {
                visit(tab, "topics/timed");
                tab.press("Send a message");
                input(tab, "body").fill("x");
                input(tab, "delaySeconds").fill(delay);
                submit(tab);
                tab.follow("Open the message");
                if (delay.equals("1h")) {
                    tab.press("Recall");
                    submit(tab);
                }
                tab.sees(delay.equals("1h") ? "it was recalled" : "has been delivered");
            }
        }
    }

    @Test
    void pagesAndRefusalsAreInChinese() {
        try (ConsoleTab tab = logIn("admin")) {
            tab.press("中文");
            tab.page().setViewportSize(390, 800);
            for (String route : pages) {
                visit(tab, route);
                tab.main().locator("pre").evaluateAll("commands => commands.forEach(each => each.hidden = true)");
                assertChinese(route, tab.main().innerText().replaceAll("ringmq( [a-z-]+)+", ""));
            }
            refuse(
                    tab,
                    "topics",
                    "创建主题",
                    "name=TBW102",
                    "name=no good",
                    "name=ok retention=soon",
                    "retention=6M",
                    "retention=9999d");
            refuse(tab, "topics/shop", "修改", "sizeLimit=10", "sizeLimit=big", "sizeLimit= writeQueues=9");
            refuse(tab, "topics/chats", "修改", "readQueues=4 writeQueues=4");
            refuse(
                    tab,
                    "topics/shop",
                    "发送消息",
                    "body=x delaySeconds=99d",
                    "delaySeconds=1.5",
                    "delaySeconds= queue=9",
                    "queue= properties=DELAY=1");
            refuse(tab, "topics/chats", "发送消息", "body=x liteTopic=中", "liteTopic=a delaySeconds=5");
            refuse(tab, "groups", "创建消费组", "name=TOOLS_CONSUMER", "name=组", "name=till");
            refuse(tab, "topics/config", "发送消息", "body=x");
            refuse(tab, "tables", "创建表", "name=a.b", "name=shop");
            refuse(tab, "tables/config", "写入键", "key=k10", "key=new ttlMs=0");
            assertThat(tab.dialog()).containsText("存活时间（秒）：必须在 0.001 秒到");
            refuse(tab, "users", "创建用户", "name=用户", "name=a secret=also:1234567");
            refuse(tab, "users/admin", "添加权限", "resource=Topic:a");
            refuse(
                    tab,
                    "quotas",
                    "设置配额",
                    "name=shop bytesIn=10Mb",
                    "bytesIn=0",
                    "bytesIn= messagesIn=many",
                    "messagesIn=");
            assertThat(tab.dialog()).containsText("限额：请至少填写一项限额。");
            refuse(tab, "settings?search=fileReservedTime", "修改", "value=soon", "value=0");
            refuse(tab, "settings?search=maxLogBytes", "修改", "value=1k");
        }
    }

    private static void assertChinese(String place, String text) {
        assertEquals(
                Set.of(),
                ENGLISH.matcher(text).results().map(found -> found.group()).collect(Collectors.toSet()),
                place);
    }

    /** Submits a dialog once for each attempt, which fills some fields as {@code name=value}. */
    private static void refuse(ConsoleTab tab, String route, String button, String... attempts) {
        visit(tab, route);
        tab.press(button);
        for (String attempt : attempts) {
            for (String field : attempt.split(" (?=\\w+=)", -1)) {
                String[] parts = field.split("=", 2);
                input(tab, parts[0]).fill(parts[1]);
            }
            tab.page().waitForResponse("**/actions/*", () -> submit(tab));
            Locator refusal = tab.dialog().locator(".bad[role=alert]");
            assertChinese(route + ": " + attempt, refusal.innerText());
        }
    }
}
