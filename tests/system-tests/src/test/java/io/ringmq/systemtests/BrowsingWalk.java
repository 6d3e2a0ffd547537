package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import java.util.regex.Pattern;

/** The order and the filters of the page of messages, and the size and the charts of a topic and a group. */
record BrowsingWalk(ConsoleTab tab, CommandShell ringmq) {
    void run() {
        ringmq.ok("topic create haystack -q 2");
        ringmq.ok("produce haystack needle --tag rare");
        ringmq.run("produce haystack", ("hay".repeat(100_000) + "\n").repeat(30))
                .ok();
        ringmq.ok("produce haystack newest");
        messages();
        charts();
    }

    private void messages() {
        tab.open("messages?topic=haystack");
        tab.ask(() -> tab.press("Find"), "newest");
        assertThat(tab.rows("Messages").first()).containsText("newest");
        tab.field("Order").selectOption("asc");
        tab.ask(() -> tab.press("Find"), "needle");
        assertThat(tab.rows("Messages").first()).containsText("needle");

        tab.field("Order").selectOption("desc");
        tab.field("Body contains").fill("eedl");
        tab.ask(() -> tab.press("Find"), "The search has stopped at the messages of");
        tab.inspect("search-stopped");
        tab.press("Next");
        tab.sees("needle");
        assertThat(tab.main()).not().containsText("The search has stopped");

        tab.field("Body contains").fill("");
        tab.field("Tag").fill("rare");
        tab.ask(() -> tab.press("Find"), "needle");
        assertThat(tab.rows("Messages")).hasCount(1);
    }

    private void charts() {
        ringmq.ok("consume haystack --group cows --count 2");
        tab.open("topics?search=haystack");
        assertThat(tab.row("Topics", "haystack")).containsText("8.6 MiB");
        tab.follow("haystack");
        assertThat(tab.fact("Size")).hasText("8.6 MiB");
        assertLag(30);
        tab.follow("cows");
        assertThat(tab.page().locator("h1")).hasText(Pattern.compile("cows$"));
        assertLag(30);
        ringmq.ok("consume haystack --group cows --format %o");
        assertLag(0);
        tab.inspect("group-charts");
    }

    /** The rings may have recorded a minute while the group had all 32 messages before it. */
    private void assertLag(int now) {
        assertThat(tab.main().getByRole(AriaRole.IMG).nth(1))
                .hasAttribute("aria-label", Pattern.compile("Lag: now " + now + ", at most 3[0-2]\\."));
    }
}
