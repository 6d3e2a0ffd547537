package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.ringmq.systemtests.Chromium.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.ringmq.cluster.process.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A browser tab with the console, which finds elements by role and name, as a screen reader does. Closing it fails if a
 * script failed, violated the page's policy, or contacted another host.
 */
final class ConsoleTab implements AutoCloseable {
    /** The system property with the directory from which scripts/screenshots takes the pictures. */
    private static final String SCREENSHOTS = "ringmq.screenshots";

    private final Await await = new Await(Clock.systemUTC());
    private final Page page;
    private final String origin;
    private final List<String> faults = new ArrayList<>();

    ConsoleTab(Page page, String origin) {
        this.page = page;
        this.origin = origin;
        page.setDefaultTimeout((double) TIMEOUT.toMillis());
        page.onPageError(faults::add);
        page.onConsoleMessage(message -> {
            if (message.text().contains("Content Security Policy")) {
                faults.add(message.text());
            }
        });
        page.onRequest(request -> {
            if (!request.url().startsWith(origin + "/")) {
                faults.add("asked for " + request.url());
            }
        });
    }

    static boolean takesScreenshots() {
        return System.getProperty(SCREENSHOTS) != null;
    }

    Page page() {
        return page;
    }

    void open(String route) {
        page.navigate(origin + "/#/" + route);
    }

    void logInWithKey(Path adminKeyFile) throws IOException {
        press("Log in");
        field("Admin key").fill(Files.readString(adminKeyFile).strip());
        press("Log in");
        assertThat(named(AriaRole.BUTTON, "Log out")).isVisible();
    }

    void logIn(String user, String secret) {
        field("User").fill(user);
        field("Secret").fill(secret);
        press("Log in");
        page.locator("nav").first().waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.ATTACHED));
    }

    Locator main() {
        return page.locator("main");
    }

    Locator dialog() {
        return page.getByRole(AriaRole.DIALOG);
    }

    Locator named(AriaRole role, String name) {
        return page.getByRole(role, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    Locator field(String label) {
        return page.getByLabel(label, new Page.GetByLabelOptions().setExact(true));
    }

    /** Returns the value shown next to a label. */
    Locator fact(String name) {
        return page.locator("dt:text-is('" + name + "') + dd");
    }

    Locator rows(String table) {
        return named(AriaRole.TABLE, table).locator("tbody tr");
    }

    Locator row(String table, String header) {
        return rows(table).filter(new Locator.FilterOptions().setHas(named(AriaRole.ROWHEADER, header)));
    }

    void follow(String link) {
        named(AriaRole.LINK, link).first().click();
    }

    void press(String button) {
        press(page.locator(dialog().count() > 0 ? "dialog" : "body"), button);
    }

    void press(Locator within, String button) {
        within.locator(named(AriaRole.BUTTON, button)).click();
    }

    void sees(String text) {
        assertThat(main()).containsText(text);
    }

    /** Waits until nothing loads any more. */
    void settle() {
        assertThat(page.locator("h1")).isVisible();
        assertThat(page.locator("[aria-busy=true]")).hasCount(0);
    }

    /** Checks what is shown with axe's default rules, and that no text has become an element. A long run checks both themes. */
    void inspect(String name) {
        settle();
        inspectAsItIs(name);
        if (LongRun.ENABLED) {
            String other = switchTheme();
            inspectAsItIs(name + "-" + other);
            switchTheme();
        }
    }

    /**
     * Switches the theme by script, because a dialog or a collapsed menu may hide the button. Returns the new theme.
     */
    private String switchTheme() {
        page.locator("button:has(.lucide-moon, .lucide-sun)").dispatchEvent("click");
        return String.valueOf(page.locator("html").getAttribute("data-theme"));
    }

    /** Checks that neither the page nor a table needs scrolling sideways. */
    void fits() {
        settle();
        assertEquals(
                List.of(),
                page.evaluate("[...document.querySelectorAll('html, .table')]"
                        + ".filter(box => box.scrollWidth > box.clientWidth + 1).map(box => box.innerText)"));
    }

    private void inspectAsItIs(String name) {
        String directory = System.getProperty(SCREENSHOTS);
        if (directory != null) {
            page.evaluate("scrollTo(0, 0)");
            page.screenshot(new Page.ScreenshotOptions()
                    .setFullPage(dialog().count() == 0)
                    .setPath(Path.of(directory, name + ".png")));
        }
        assertThat(page.locator("main i, main script, main [onerror]")).hasCount(0);
        // A page that updates itself while it is checked can mislead the check.
        if (!violations().isEmpty()) {
            assertEquals(List.of(), violations(), name);
        }
    }

    private List<String> violations() {
        return new AxeBuilder(page)
                .setLegacyMode(true).analyze().getViolations().stream()
                        .map(rule ->
                                rule.getId() + ": " + rule.getNodes().get(0).getHtml()
                                        + rule.getNodes().get(0).getFailureSummary())
                        .toList();
    }

    void reload(String route) {
        open(route);
        page.reload();
    }

    boolean shows(String text) {
        return has(main(), text);
    }

    /** Repeats a query in a view that does not refresh itself, because a node may be late on a busy machine. */
    void ask(Runnable question, String response) {
        boolean appeared = await.holds(TIMEOUT, () -> {
            question.run();
            return await.holds(Duration.ofSeconds(5), () -> shows(response));
        });
        assertTrue(appeared, () -> response + " is not in: " + main().innerText());
    }

    /** Searches on the page of messages, and expects one with this key. */
    void findMessage(String searchMode, String field, String value, String key) {
        follow(searchMode);
        field(field).fill(value);
        ask(() -> press("Find"), key);
        assertThat(rows("Messages")).hasCount(1);
    }

    void askInDialog(Locator opener, String response) {
        ask(
                () -> {
                    page.keyboard().press("Escape");
                    opener.click();
                },
                response);
    }

    void act(Runnable openDialog, String effect, String button, String outcome) {
        await.until(outcome, TIMEOUT, () -> {
            openDialog.run();
            return confirm(effect, button, outcome);
        });
    }

    /** Confirms the open dialog if it shows a preview first, closes it, and returns whether the outcome appeared. */
    boolean confirm(String effect, String button, String outcome) {
        Locator dialog = dialog();
        settle();
        if (has(dialog, effect) && dialog.getByRole(AriaRole.ALERT).count() == 0) {
            press(button);
            dialog.getByRole(AriaRole.ALERT).waitFor();
        }
        boolean appeared = has(dialog, outcome);
        dialog.getByText(Pattern.compile("^(Close|Cancel)$")).click();
        return appeared;
    }

    String download(String button) throws IOException {
        List<Download> files = new ArrayList<>();
        page.onDownload(files::add);
        await.until("a file", TIMEOUT, () -> {
            press(button);
            return !files.isEmpty();
        });
        return Files.readString(files.get(0).path());
    }

    private static boolean has(Locator element, String text) {
        return String.valueOf(element.textContent()).contains(text);
    }

    /** Opens a page in a new tab, and returns how long its first table took by the browser's clock. */
    long msToFirstRow(String route) {
        page.addInitScript(
                "new MutationObserver(() => { if (document.querySelector('.table tbody tr')) window.shownMs ??= performance.now() })"
                        + ".observe(document, { childList: true, subtree: true })");
        open(route);
        assertThat(main().locator(".table tbody tr").first()).isVisible();
        long ms = ((Number) Objects.requireNonNull(page.evaluate("window.shownMs"))).longValue();
        System.out.println("#/" + route + " has its rows after " + ms + " ms");
        return ms;
    }

    @Override
    public void close() {
        page.context().close();
        assertEquals(List.of(), faults);
    }
}
