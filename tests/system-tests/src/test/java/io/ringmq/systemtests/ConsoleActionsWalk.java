package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.producer.Message;
import io.ringmq.client.transaction.Transaction;
import io.ringmq.client.transaction.TransactionalProducer;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The pages and dialogs that change something, in both themes: as users with the least rights, and as users without them. */
final class ConsoleActionsWalk {
    private static final String MARKUP = "<i>订单</i><script>1</script>";
    private static final String FORBIDDEN = "You may not do this";

    private final GuardedNode node;
    private final Chromium chromium;

    ConsoleActionsWalk(GuardedNode node, Chromium chromium) {
        this.node = node;
        this.chromium = chromium;
    }

    void run() {
        node.user(
                "shopkeeper",
                "Create,Get,Pub,Delete Topic:shop",
                "Create,Get,Update,Delete Group:till",
                "Get Group:audit",
                "Get Topic:%DLQ%till");
        node.user("tuner", "Get,Update Cluster:*");
        node.user("onlooker", "Get Topic:shop", "Get Group:till", "Get Topic:%DLQ%till", "Get Cluster:*");
        as("admin", this::users);
        as("shopkeeper", this::create);
        try (TransactionalProducer checkout = node.undecided("checkout");
                Transaction transaction = checkout.begin(Message.of("shop", MARKUP));
                PushConsumer failing = node.consumer("till", "shop", "*", body -> ConsumeOutcome.RETRY_LATER);
                PushConsumer choosy = node.consumer("audit", "shop", "refunded", body -> ConsumeOutcome.CONSUMED)) {
            as("shopkeeper", tab -> {
                send(tab);
                waiting(tab);
            });
            node.admin().until("group?name=till", "/group/deadLetters", 4);
        }
        as("onlooker", this::onlyLooking);
        as("stranger", this::withoutRights);
        as("tuner", this::settings);
        as("tuner", this::quotas);
        as("shopkeeper", tab -> {
            deadLetters(tab);
            delete(tab);
        });
    }

    private void as(String user, Consumer<ConsoleTab> steps) {
        try (ConsoleTab tab = chromium.tab(node.origin())) {
            tab.page().setViewportSize(1366, 768);
            tab.open("");
            tab.field("User").fill(user);
            tab.field("Secret").fill(GuardedNode.SECRET);
            tab.press("Log in");
            tab.sees("Highest lag");
            steps.accept(tab);
        }
    }

    private static Locator field(ConsoleTab tab, String label) {
        return tab.dialog().locator(tab.field(label));
    }

    private static void commit(ConsoleTab tab, String button, String outcome) {
        tab.press(button);
        assertThat(tab.dialog().getByRole(AriaRole.ALERT)).containsText(outcome);
    }

    private static void close(ConsoleTab tab) {
        tab.dialog().getByText(Pattern.compile("^(Close|Cancel)$")).click();
        // The element is removed only once the page has handled the close event.
        assertThat(tab.page().locator("dialog")).hasCount(0);
    }

    private static void finish(ConsoleTab tab, String button, String outcome) {
        commit(tab, button, outcome);
        close(tab);
    }

    private void quotas(ConsoleTab tab) {
        tab.follow("Quotas");
        tab.press("Set a quota");
        field(tab, "Name").fill("shop");
        field(tab, "Bytes in").fill("0");
        commit(tab, "Save", "a limit of 0");
        field(tab, "Bytes in").fill("10MiB");
        finish(tab, "Save", "The quota was saved.");
        Locator quota = tab.row("Quotas", "shop");
        assertThat(quota).containsText("MiB");
        tab.inspect("quotas");
        tab.press(quota, "Delete");
        finish(tab, "Delete", "The quota was deleted.");
    }

    private void users(ConsoleTab tab) {
        tab.follow("Users");
        tab.sees("stranger");
        tab.inspect("users");
        tab.press("Create a user");
        field(tab, "Name").fill("grace");
        assertThat(field(tab, "Secret")).hasValue(Pattern.compile("^[0-9a-f]{32}$"));
        tab.inspect("user-create");
        finish(tab, "Create", "Rings reached: ring-0.");
        tab.sees("No right is granted.");
        tab.press("Add a right");
        field(tab, "Resource").fill("Queue:" + MARKUP);
        field(tab, "Pub").check();
        commit(tab, "Save", "is no type of resource");
        field(tab, "Resource").fill("Topic:" + MARKUP);
        field(tab, "Source addresses").fill("10.0.0.0/8, ::1");
        commit(tab, "Save", "The entry was saved.");
        tab.inspect("user-right");
        close(tab);
        Locator entry = tab.row("Rights", "Topic:" + MARKUP);
        tab.press(entry, "Change");
        field(tab, "Sub").check();
        finish(tab, "Save", "The entry was saved.");
        assertThat(entry).containsText("Pub, Sub");
        tab.press(entry, "Delete");
        finish(tab, "Delete", "The entry was deleted.");
        tab.sees("No right is granted.");
        tab.press("Change");
        field(tab, "Enabled").uncheck();
        tab.inspect("user-change");
        finish(tab, "Save", "The user was changed.");
        assertThat(tab.fact("State")).hasText("Disabled");
        destroy(tab, "grace", "user-delete");
        assertThat(tab.page().locator("h1")).hasText("Users");
        tab.follow("shopkeeper");
        assertThat(tab.rows("Rights")).hasCount(4);
        tab.inspect("user");
    }

    private static void destroy(ConsoleTab tab, String name, String picture) {
        tab.settle();
        tab.press("Delete");
        assertThat(tab.dialog().locator(tab.named(AriaRole.BUTTON, "Delete"))).isDisabled();
        field(tab, "Type the name to confirm").fill(name);
        tab.inspect(picture);
        finish(tab, "Delete", "was deleted.");
    }

    private void create(ConsoleTab tab) {
        tab.open("topics?create=true");
        field(tab, "Name").fill("other");
        commit(tab, "Create", FORBIDDEN);
        tab.inspect("topic-create-refused");
        field(tab, "Name").fill("shop");
        field(tab, "Queues in each ring").fill("4");
        finish(tab, "Create", "The topic was created.");
        assertThat(tab.rows("Queues")).hasCount(4);
        tab.press("Change");
        field(tab, "Queues for writing").fill("2");
        field(tab, "Queues for reading").fill("2");
        assertThat(tab.dialog()).containsText("Consumers get no messages from queue 2 and above.");
        tab.inspect("topic-change");
        finish(tab, "Save", "The topic was changed.");
        assertThat(tab.rows("Queues")).hasCount(2);

        tab.follow("Groups");
        tab.press("Create a group");
        field(tab, "Name").fill("till");
        tab.inspect("group-create");
        finish(tab, "Create", "The group was created.");
        tab.press("Change");
        field(tab, "Retries before a dead letter").fill("5");
        finish(tab, "Save", "The group was changed.");
        assertThat(tab.rows("Settings")).containsText("5");
        tab.inspect("group-actions");
    }

    private void send(ConsoleTab tab) {
        tab.open("topics/shop");
        tab.sees("Queues for writing");
        tab.inspect("topic-actions");
        tab.press("Send a message");
        field(tab, "Body").fill("x".repeat(200_000));
        commit(tab, "Send", "up to 128 KiB");
        field(tab, "Tag").fill("paid");
        field(tab, "Queue").fill("0");
        field(tab, "Properties, one name=value per line").fill("region");
        commit(tab, "Send", "Write each property as name=value");
        field(tab, "Properties, one name=value per line").fill("region=" + MARKUP);
        for (int offset = 0; offset < 4; offset++) {
            field(tab, "Body").fill("{\"order\":" + (4711 + offset) + ",\"items\":[\"tea\",\"cup\"]}");
            field(tab, "Keys").fill("order-" + (4711 + offset));
            commit(tab, "Send", "queue 0, at offset " + offset);
        }
        tab.inspect("send");
        tab.follow("Open the message");
        assertThat(tab.row("In each group", "till")).containsText("Became a dead letter");
        assertThat(tab.row("In each group", "audit")).containsText("Filtered out");
        tab.inspect("message-consumed");
    }

    private void waiting(ConsoleTab tab) {
        tab.open("topics/shop");
        tab.press("Send a message");
        field(tab, "Body").fill("{\"remind\":true}");
        field(tab, "Keys").fill("order-7");
        field(tab, "Delay in seconds").fill("3600");
        finish(tab, "Send", "for delivery at");
        tab.open("messages?by=key&topic=shop&key=order-7");
        assertThat(tab.rows("Timed messages")).hasCount(1);
        tab.inspect("messages-waiting");
        tab.follow("Timed messages");
        tab.sees("Choose a topic.");
        tab.field("Topic").fill("shop");
        tab.press("Find");
        assertThat(tab.rows("Timed messages")).hasCount(1);
        tab.inspect("timers-found");
        tab.rows("Timed messages").getByRole(AriaRole.LINK).first().click();
        tab.sees("\"remind\": true");
        tab.inspect("timer");
        tab.press("Recall");
        tab.inspect("timer-recall");
        finish(tab, "Recall", "The message was recalled.");
        tab.sees("Nothing was found.");

        tab.open("transactions?topic=shop");
        assertThat(tab.rows("Open transactions")).hasCount(1);
        tab.inspect("transactions-found");
        tab.rows("Open transactions").getByRole(AriaRole.LINK).first().click();
        assertThat(tab.fact("Producer group")).hasText("checkout");
        tab.inspect("transaction");
    }

    private void onlyLooking(ConsoleTab tab) {
        for (String route :
                List.of("topics", "topics/shop", "groups/till", "dead-letters/till", "settings?live=true")) {
            tab.reload(route);
            tab.settle();
            assertThat(tab.main().locator("tbody tr").first()).isVisible();
            assertThat(tab.main()
                            .getByRole(AriaRole.BUTTON)
                            .filter(new Locator.FilterOptions()
                                    .setHasText(Pattern.compile("Create|Change|Delete|Send|Resend|Dismiss"))))
                    .hasCount(0);
        }
        tab.open("users");
        tab.sees("Only super users");
        tab.inspect("users-forbidden");
    }

    private void withoutRights(ConsoleTab tab) {
        for (String route :
                List.of("timers/shop?ring=ring-0&position=1&dueAt=1", "transactions?topic=shop", "topics/shop")) {
            tab.reload(route);
            tab.sees(FORBIDDEN);
        }
        tab.inspect("topic-forbidden");
    }

    private void settings(ConsoleTab tab) {
        tab.follow("Settings");
        tab.field("Only settings that can change at runtime").check();
        Locator row = tab.rows("Settings")
                .filter(new Locator.FilterOptions().setHasText(Pattern.compile("^fileReservedTime")));
        tab.press(row, "Change");
        field(tab, "Value").fill("96");
        tab.inspect("setting-change");
        finish(tab, "Save", "The setting was changed.");
        assertThat(row).containsText("96 Changed at runtime");
        tab.inspect("settings-live");
        tab.press(row, "Change");
        field(tab, "Value").fill("");
        finish(tab, "Save", "The setting was changed.");
        assertThat(row).not().containsText("Changed at runtime");
    }

    private void deadLetters(ConsoleTab tab) {
        tab.open("dead-letters/till?handled=true");
        Locator rows = tab.rows("Messages");
        rows.nth(1).getByRole(AriaRole.CHECKBOX).check();
        tab.press("Dismiss");
        finish(tab, "Dismiss", "Dismissed: 1 of 1.");
        rows.nth(2).getByRole(AriaRole.CHECKBOX).check();
        tab.press("Resend");
        finish(tab, "Resend", "Resent: 1 of 1.");
        assertThat(rows).containsText(new String[] {"shopOpen", "shopDismissed", "shopResent", "shopOpen"});
        tab.inspect("dead-letters");
        tab.press("Resend all");
        assertThat(tab.fact("Open dead letters")).hasText("2");
        commit(tab, "Resend all", "All dead letters have been handled.");
        assertThat(tab.fact("Resent")).hasText("2");
        assertThat(tab.fact("Open dead letters")).hasText("0");
        tab.inspect("dead-letters-all");
        close(tab);
        assertThat(rows).hasCount(4);
        tab.field("Include resent and dismissed").uncheck();
        tab.sees("No dead letter is open.");
        tab.press("中文");
        tab.press("全部忽略");
        tab.inspect("dead-letters-chinese");
        tab.press("取消");
        tab.press("English");
    }

    private void delete(ConsoleTab tab) {
        tab.open("groups/till");
        tab.sees("Retries before a dead letter");
        destroy(tab, "till", "group-delete");
        tab.open("topics/shop");
        tab.sees("Queues for writing");
        destroy(tab, "shop", "topic-delete");
        assertThat(tab.page().locator("h1")).hasText("Topics");
    }
}
