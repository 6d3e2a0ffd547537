package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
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
    void logIn() {
        tab = chromium.tab(node.origin());
        tab.open("rings");
        tab.field("User").fill("admin");
        tab.field("Secret").fill(GuardedNode.SECRET);
        tab.press("Log in");
        tab.sees("leads in term");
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

        submitAndCloseInFlight("Create");

        assertThat(tab.row("Users", "grace")).isVisible();
    }

    @Test
    void aDeletionLeadsToTheListIfTheDialogClosesWhileTheRequestIsInFlight() {
        node.user("edith");
        tab.open("users/edith");
        tab.press("Delete");
        tab.field("Type the name to confirm").fill("edith");

        submitAndCloseInFlight("Delete");

        assertThat(tab.page().locator("h1")).hasText("Users");
    }

    private void submitAndCloseInFlight(String button) {
        List<Route> held = new ArrayList<>();
        tab.page().route("**/actions/*", held::add);
        tab.press(button);
        tab.page().waitForCondition(() -> !held.isEmpty());
        tab.press("Close");
        assertThat(tab.page().locator("dialog")).hasCount(0);
        held.get(0).resume();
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
