package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Forces the races between a dialog of the console, its request and the page behind it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongRun
class ConsoleDialogsIT {
    @AutoClose
    private final Chromium chromium = new Chromium();

    @AutoClose
    private final GuardedNode node = new GuardedNode("console-dialogs");

    private ConsoleTab tab;

    @BeforeEach
    void openTab() {
        tab = chromium.tab(node.origin());
        tab.open("rings");
        logIn("admin");
        tab.sees("leads in term");
    }

    private void logIn(String user) {
        tab.field("User").fill(user);
        tab.field("Secret").fill(GuardedNode.SECRET);
        tab.press("Log in");
        assertThat(tab.named(AriaRole.BUTTON, "Log out")).isVisible();
    }

    @AfterEach
    void closeTab() {
        tab.close();
    }

    @Test
    void aDeletionLeadsToTheListIfTheDialogClosesBeforeItsOutcomeIsPainted() {
        node.user("ada");
        tab.open("users/ada");
        tab.press("Delete");
        tab.field("Type the name to confirm").fill("ada");
        // The browser queues the close event. Dispatching it here keeps a slow frame from hiding the race.
        tab.dialog().evaluate("""
                dialog => new MutationObserver(() => {
                  if (dialog.textContent.includes('The user was deleted.')) dialog.dispatchEvent(new Event('close'));
                }).observe(dialog, { childList: true, subtree: true })""");

        tab.press("Delete");

        assertThat(tab.page().locator("h1")).hasText("Users");
    }

    @Test
    void thePageReloadsIfTheDialogClosesWhileTheRequestIsInFlight() {
        tab.press("Pause updates");
        tab.follow("Users");
        assertThat(tab.row("Users", "admin")).isVisible();
        tab.press("Create a user");
        tab.field("Name").fill("grace");

        submitAndCloseInFlight("Create").resume();

        assertThat(tab.row("Users", "grace")).isVisible();
    }

    @Test
    void aDeletionLeadsToTheListIfTheDialogClosesWhileTheRequestIsInFlight() {
        node.user("edith");
        tab.open("users/edith");
        tab.press("Delete");
        tab.field("Type the name to confirm").fill("edith");

        submitAndCloseInFlight("Delete").resume();

        assertThat(tab.page().locator("h1")).hasText("Users");
    }

    @Test
    void aSlowRecallDoesNotLeaveThePageOfAnotherMessage() {
        node.admin().post("actions/create-topic", "{'name':'reminders','queues':1}");
        String first = sendTimedMessage("first reminder");
        String second = sendTimedMessage("second reminder");
        tab.open(first);
        tab.press("Recall");
        Route recall = submitAndCloseInFlight("Recall");
        tab.open(second);
        tab.sees("second reminder");

        // The response makes the page reload its message.
        tab.page().waitForRequest(request -> request.url().contains("/timer?"), recall::resume);

        assertEquals("#/" + second, tab.page().evaluate("location.hash"));
    }

    /** Returns the route of the message's page. */
    private String sendTimedMessage(String body) {
        JsonNode sent = node.admin()
                .post("actions/send", "{'topic':'reminders','body':'%s','delaySeconds':3600}".formatted(body));
        return "timers/reminders?ring=ring-0&position=%s&dueAt=%s"
                .formatted(sent.path("position").asText(), sent.path("dueAt").asText());
    }

    @Test
    void aFailureAfterTheDialogHasClosedIsShownOnAnyPageUntilItIsDismissed() {
        node.user("hedy");
        tab.open("users/hedy");
        tab.press("Delete");
        tab.field("Type the name to confirm").fill("hedy");
        Route deletion = submitAndCloseInFlight("Delete");
        tab.follow("Topics");

        deletion.abort();

        Locator alert = tab.main().getByRole(AriaRole.ALERT);
        assertThat(tab.named(AriaRole.LINK, "Delete hedy")).hasAttribute("href", "#/users/hedy");
        tab.follow("Groups");
        assertThat(tab.page().locator("h1")).hasText("Groups");
        assertThat(alert).containsText("the outcome is unknown");
        tab.inspect("late-failure");
        tab.press(alert, "Close");
        assertThat(alert).hasCount(0);
    }

    @Test
    void aLateFailureOutlastsTheSessionButIsNotShownToAnotherUser() {
        node.user("karen");
        tab.open("users?create=true");
        tab.field("Name").fill("lynn");
        Route creation = submitAndCloseInFlight("Create");
        tab.page().context().clearCookies();
        assertThat(tab.named(AriaRole.BUTTON, "Log in")).isVisible();

        creation.abort();

        logIn("admin");
        tab.sees("the outcome is unknown");
        tab.press("Log out");
        logIn("karen");
        assertThat(tab.main()).not().containsText("the outcome is unknown");
    }

    @Test
    void aFailureThatArrivesAfterAnotherUserHasLoggedInIsKeptForItsOwnUser() {
        node.user("mary");
        tab.open("users?create=true");
        tab.field("Name").fill("nora");
        Route creation = submitAndCloseInFlight("Create");
        tab.press("Log out");
        logIn("mary");

        creation.abort();

        tab.follow("Groups");
        assertThat(tab.page().locator("h1")).hasText("Groups");
        assertThat(tab.main()).not().containsText("the outcome is unknown");
        tab.press("Log out");
        logIn("admin");
        tab.sees("the outcome is unknown");
    }

    @Test
    void aFailureBeforeTheCloseEventOfItsDialogIsShown() {
        tab.open("users?create=true");
        tab.field("Name").fill("olga");
        // Only the page itself can fail a request in the same task that closes the dialog.
        tab.page().evaluate("""
                () => {
                  const real = fetch;
                  window.fetch = (url, init) =>
                    url.includes('actions/') ? new Promise((_, reject) => window.fail = reject) : real(url, init);
                }""");
        tab.press("Create");

        tab.dialog().evaluate("dialog => { dialog.close(); fail(); }");

        assertThat(tab.page().locator("dialog")).hasCount(0);
        tab.sees("the outcome is unknown");
    }

    @Test
    void aChangeThatFindsTheSessionEndedIsReportedAfterTheNextLogin() {
        tab.press("Pause updates");
        tab.open("users?create=true");
        tab.field("Name").fill("paula");
        tab.settle();
        tab.page().context().clearCookies();

        tab.press("Create");

        logIn("admin");
        tab.sees("The request was refused because the session had ended.");
    }

    @Test
    void aPartialChangeAfterTheDialogHasClosedNamesTheRingThatFailed() {
        tab.open("users?create=true");
        tab.field("Name").fill("joan");

        submitAndCloseInFlight("Create").fulfill(new Route.FulfillOptions().setBody("""
                {"at": 0, "missing": [], "data": {"done": false, "rings": [
                  {"ring": "ring-0", "error": null},
                  {"ring": "ring-1", "error": {"code": "refused", "args": {}, "text": "no leader"}}]}}"""));

        assertThat(tab.main().getByRole(AriaRole.ALERT)).containsText("ring-1: no leader");
    }

    /** Returns the request, which has not reached the node yet. */
    private Route submitAndCloseInFlight(String button) {
        List<Route> held = new ArrayList<>();
        tab.page().route("**/actions/*", held::add);
        tab.press(button);
        tab.page().waitForCondition(() -> !held.isEmpty());
        tab.press("Close");
        assertThat(tab.page().locator("dialog")).hasCount(0);
        return held.get(0);
    }

    @Test
    void aDialogStaysOpenWhenItsRowDisappears() {
        node.admin().post("actions/change-setting", "{'key':'fileReservedTime','value':'100'}");
        tab.open("settings?changed=true&search=fileReservedTime");
        tab.press("Change");
        tab.field("Value").fill("");

        tab.press("Save");

        tab.sees("Nothing was found.");
        assertThat(tab.dialog()).containsText("The setting was changed.");
    }

    @Test
    void aShorterRetentionShowsTheBacklog() {
        node.admin().post("actions/create-topic", "{'name':'unread'}");
        node.await.until("its route", Duration.ofSeconds(30), () -> node.hasRoute("unread"));
        node.admin().post("actions/send", "{'topic':'unread','body':'x'}");
        tab.open("settings?search=fileReservedTime");
        tab.press("Change");
        tab.field("Value").fill("2 hours");

        assertThat(tab.dialog()).containsText("Read by no group: 1 in unread");
        assertThat(tab.dialog()).not().containsText("even if a group needs them");
        JsonNode longer = node.admin().get("ring/backlogs?key=fileReservedTime&value=30d");
        assertEquals(0, longer.required("total").asInt(), longer::toString);

        tab.press("Cancel");
        tab.open("settings?search=defaultTopicRetention");
        assertThat(tab.rows("Settings")).containsText("defaultTopicRetention");
        tab.press("Change");
        tab.field("Value").fill("1d");
        assertThat(tab.dialog()).containsText("Older messages are deleted even if a group needs them");
        assertThat(tab.dialog()).containsText("Read by no group: 1 in unread");
    }

    @Test
    void aLateCloseEventDoesNotCloseTheNextDialog() {
        tab.open("users/admin");
        tab.press("Add a right");
        assertThat(tab.dialog()).isVisible();

        tab.named(AriaRole.BUTTON, "Add a right").evaluate("""
                opener => new Promise(resolve => {
                  const dialog = document.querySelector('dialog');
                  dialog.addEventListener('close', () => resolve());
                  dialog.close();
                  opener.click();
                })""");

        assertThat(tab.dialog()).isVisible();
    }
}
