package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What the console's dialogs do if somebody else has been quicker. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleConflictsIT {
    @AutoClose
    private final Chromium chromium = new Chromium();

    @AutoClose
    private final GuardedNode node = new GuardedNode("console-conflicts");

    private final ApiClient admin = node.admin();

    private ConsoleTab tab;

    @BeforeEach
    void openTab() {
        tab = chromium.tab(node.origin());
        tab.open("");
        tab.logIn("admin", GuardedNode.SECRET);
    }

    @AfterEach
    void closeTab() {
        tab.close();
    }

    private JsonNode post(String action, String body) {
        return admin.post("actions/" + action, body);
    }

    private void visit(String route) {
        tab.open("none");
        tab.sees("There is no page none.");
        tab.open(route);
    }

    private Locator button(String name) {
        return tab.main().locator(tab.named(AriaRole.BUTTON, name)).first();
    }

    private void open(String route, String button) {
        visit(route);
        button(button).click();
        assertThat(submit()).isVisible();
        tab.settle();
    }

    private Locator input(String name) {
        return tab.dialog().locator("[name='" + name + "']");
    }

    private Locator submit() {
        return tab.dialog().locator("button.primary");
    }

    private void confirm() {
        input("confirm").all().forEach(field -> field.fill(String.valueOf(field.getAttribute("placeholder"))));
    }

    private void assertNothingIsLeftToDo() {
        assertThat(tab.dialog()).containsText(Pattern.compile("There is no |has been removed meanwhile"));
        confirm();
        assertThat(tab.dialog().locator("button.primary:enabled")).hasCount(0);
    }

    /** Removes the subject of a dialog while that is open, and then opens the dialog from the outdated page. */
    private void repeat(String route, String button, Runnable removal) {
        visit(route);
        assertThat(button(button)).isVisible();
        button(button).click();
        assertThat(submit()).isVisible();
        confirm();
        assertThat(submit()).isEnabled();
        removal.run();
        submit().click();
        assertNothingIsLeftToDo();
        tab.page().keyboard().press("Escape");
        assertThat(tab.dialog()).hasCount(0);
        button(button).click();
        assertNothingIsLeftToDo();
    }

    @Test
    void noRemovalSucceedsTwice() {
        post("create-topic", "{'name':'twice','queues':1}");
        post("create-group", "{'name':'twice'}");
        post("create-table", "{'name':'pairs'}");
        post("put-key", "{'table':'pairs','key':'k','text':'v'}");
        post("set-quota", "{'kind':'topic','name':'twice','messagesIn':1000}");
        node.user("twice", "Pub Topic:twice");
        JsonNode timed = post("send", "{'topic':'twice','body':'x','delaySeconds':3600}");
        post("send", "{'topic':'twice','body':'x'}");
        post("reset-offsets", "{'group':'twice','topic':'twice','to':'earliest'}");
        post("purge-topic", "{'name':'twice'}");
        admin.until("losses?group=twice", "/total", 1);
        tab.press("Pause updates");
        // A refusal would reload the page, and so remove its buttons.
        tab.page().evaluate("""
                () => {
                  const real = dispatchEvent;
                  window.dispatchEvent = event => event.type === 'ringmq-changed' || real(event);
                }""");

        String timer = "timers/twice?ring=ring-0&position=%s&dueAt=%s"
                .formatted(timed.path("position").asText(), timed.path("dueAt").asText());
        String recall =
                "{'topic':'twice','ring':'ring-0','id':%s,'dueAt':%s}".formatted(timed.get("id"), timed.get("dueAt"));
        repeat(timer, "Recall", () -> post("recall", recall));
        repeat("groups/twice", "Dismiss", () -> post("dismiss-losses", "{'group':'twice'}"));
        repeat("quotas?search=twice", "Delete", () -> post("delete-quota", "{'kind':'topic','name':'twice'}"));
        repeat("tables/pairs?key=k", "Delete the key", () -> post("delete-key", "{'table':'pairs','key':'k'}"));
        repeat("tables/pairs", "Delete the table", () -> post("delete-table", "{'name':'pairs'}"));
        repeat("groups/twice", "Delete", () -> post("delete-group", "{'name':'twice'}"));
        repeat("topics/twice", "Delete", () -> post("delete-topic", "{'name':'twice'}"));
        visit("users/twice");
        tab.press(tab.main().locator("table"), "Delete");
        assertThat(submit()).isEnabled();
        post("delete-policy", "{'user':'twice','resource':'Topic:twice'}");
        submit().click();
        assertNothingIsLeftToDo();
        repeat("users/twice", "Delete", () -> post("delete-user", "{'name':'twice'}"));
    }

    /** Types into a dialog, lets somebody else change its subject, and expects a refusal that keeps the input. */
    private void overtake(String route, String button, String field, String typed, Runnable change) {
        open(route, button);
        input(field).fill(typed);
        change.run();
        submit().click();
        assertThat(tab.dialog()).containsText("This is what is true now.");
        tab.settle();
        assertThat(input(field)).hasValue(typed);
    }

    private void assertReplaces(String value) {
        assertThat(tab.dialog().locator(".notice dd pre")).hasText(value);
    }

    @Test
    void aConflictKeepsWhatWasTypedAndShowsWhatItWouldReplace() {
        post("create-topic", "{'name':'typed','queues':1}");
        post("create-group", "{'name':'typed'}");
        post("set-quota", "{'kind':'topic','name':'typed','messagesIn':1000}");
        node.user("typed");

        overtake(
                "topics/typed",
                "Change",
                "sizeLimit",
                "9MiB",
                () -> post("change-topic", "{'name':'typed','sizeLimit':'7MiB','writable':false}"));
        assertReplaces("7MiB");
        submit().click();
        assertThat(tab.dialog()).containsText("The topic was changed.");
        JsonNode config = admin.get("topic/config?name=typed").path(0);
        assertEquals(
                "9437184 false", config.at("/attributes/ringmq.sizeLimit").asText() + " " + config.path("writable"));

        overtake(
                "groups/typed",
                "Change",
                "maxRetries",
                "9",
                () -> post("change-group", "{'name':'typed','maxRetries':7}"));
        assertReplaces("7");
        overtake(
                "quotas?search=typed",
                "Change",
                "messagesIn",
                "9",
                () -> post("set-quota", "{'kind':'topic','name':'typed','messagesIn':7}"));
        assertReplaces("7");
        overtake(
                "settings?search=deleteWhen",
                "Change",
                "value",
                "9",
                () -> post("change-setting", "{'key':'deleteWhen','value':'7'}"));
        assertReplaces("7");
        overtake(
                "users/typed",
                "Change",
                "secret",
                "my new secret",
                () -> post("change-user", "{'name':'typed','enabled':false}"));
        overtake("users/typed", "Add a right", "resource", "Topic:x", () -> post("delete-user", "{'name':'typed'}"));
    }

    @Test
    void theTypedValueOfAKeyOutlastsAConflictAndADeletion() {
        post("create-table", "{'name':'notes'}");
        post("put-key", "{'table':'notes','key':'k','text':'v'}");
        overtake(
                "tables/notes?key=k",
                "Edit",
                "text",
                "mine",
                () -> post("put-key", "{'table':'notes','key':'k','base64':'/w=='}"));
        assertReplaces("/w==");
        submit().click();
        assertThat(tab.dialog()).containsText("Stored as version");
        assertEquals(
                "mine",
                admin.get("table/key?table=notes&key=k").at("/value/text").asText());

        overtake(
                "tables/notes?key=k",
                "Edit",
                "text",
                "long work",
                () -> post("delete-key", "{'table':'notes','key':'k'}"));
        assertThat(tab.dialog()).containsText("There is no key k");
    }

    @Test
    void whatWasTypedOutlastsTheSession() {
        post("create-topic", "{'name':'drafts','queues':1}");
        open("topics/drafts", "Send a message");
        input("body").fill("bG9uZw==");
        input("base64").check();
        tab.page().context().clearCookies();
        tab.sees("What you had typed returns");
        tab.logIn("admin", GuardedNode.SECRET);
        button("Send a message").click();
        assertThat(input("body")).hasValue("bG9uZw==");
        assertThat(input("base64")).isChecked();
    }

    @Test
    void aRequestIdBelongsToItsUser() {
        post("create-topic", "{'name':'ids','queues':1}");
        String request = "{'topic':'ids','body':'x','requestId':'1'}";
        JsonNode first = post("send", request);
        ApiClient other = node.user("other", "Pub Topic:ids");
        JsonNode second = other.post("actions/send", request);
        assertNotEquals(first.path("id"), second.path("id"));
        assertEquals("1", second.path("offset").asText());
        assertEquals(first, post("send", request));
        assertEquals(second, other.post("actions/send", request));
    }
}
