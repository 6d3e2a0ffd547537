package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.options.AriaRole;
import io.ringmq.client.table.Entry;
import io.ringmq.client.table.Table;
import io.ringmq.client.table.Tables;
import io.ringmq.client.table.Write;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Drives the page of tables as a logged-in user, while a program writes to the same table. */
record TablesPageWalk(ConsoleTab tab, String nameserver) {
    private static final String KEY = "shop/../<i>货币</i> ?#%";
    private static final String MARKUP = "<script>1</script>&amp;";

    void run() {
        tab.press("Create a table");
        tab.field("Name").fill("config");
        save("Create", "The table was created.");
        tab.sees("Waiting for changes");
        try (Tables tables = Tables.builder()
                .nameservers(nameserver)
                .timeout(Chromium.TIMEOUT)
                .open()) {
            Table config = tables.table("config");
            putAndBrowse(config);
            editAndDelete(config);
            watchOverwrites(config);
        }
        tab.follow("Tables");
        assertThat(tab.row("Tables", "config")).containsText("ring-063");
        tab.inspect("tables");
        tab.follow("config");
        tab.press("Delete the table");
        assertThat(tab.dialog()).containsText("Read by no group");
        tab.field("Type the name to confirm").fill("config");
        save("Delete", "The table was deleted.");
        tab.sees("There are no tables.");
    }

    private void putAndBrowse(Table config) {
        IntStream.range(10, 70)
                .mapToObj(n -> config.writeAsync(Write.put("limit/" + n, "1")))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(tab.rows("Keys and values")).hasCount(50);
        tab.press("Next");
        assertThat(tab.rows("Keys and values")).hasCount(10);
        tab.field("Keys that begin with").fill("shop/");
        tab.sees("Waiting for changes");

        tab.press("Put a key");
        tab.dialog().locator(tab.field("Key")).fill(KEY);
        tab.dialog().locator(tab.field("Value")).fill(MARKUP);
        tab.field("Time to live in seconds").fill("3600");
        tab.inspect("put-key");
        save("Save", "Stored as version 61.");
        config.put("shop/logo", new byte[] {-1, 0});
        config.delete("shop/old");
        assertThat(tab.rows("Live changes")).containsText(new String[] {"Deleted or expired", "Binary", KEY + MARKUP});
        assertThat(tab.rows("Keys and values")).containsText(new String[] {KEY + MARKUP, "shop/logo"});
        tab.inspect("table-markup");
        tab.press("中文");
        tab.sees("实时变更");
        tab.inspect("table-chinese");
        tab.press("English");
    }

    private void editAndDelete(Table config) {
        tab.follow(KEY);
        assertThat(tab.fact("Version")).hasText("61");
        tab.inspect("key");
        tab.press("Edit");
        assertThat(tab.dialog()).isVisible();
        tab.page().goBack();
        assertThat(tab.dialog()).hasCount(0);
        tab.page().goForward();
        tab.press("Edit");
        assertThat(tab.field("Time to live in seconds")).not().isEmpty();
        config.put(KEY, "theirs");
        tab.press("Save");
        assertThat(tab.dialog()).containsText("This is what is true now.");
        assertThat(tab.dialog().locator(tab.field("Value"))).hasValue("theirs");
        assertThat(tab.fact("Version")).hasText("64");
        tab.dialog().locator(tab.field("Value")).fill("two\nlines");
        save("Save", "Stored as version 65.");
        assertEquals("two\nlines", config.get(KEY).map(Entry::text).orElseThrow());

        assertThat(tab.fact("Version")).hasText("65");
        tab.press("Delete the key");
        save("Delete", "The key was deleted.");
        tab.sees("There is no key " + KEY);
    }

    private void watchOverwrites(Table config) {
        tab.follow("Tables");
        tab.follow("config");
        assertThat(tab.rows("Keys and values")).hasCount(50);
        tab.field("Keys that begin with").fill("price/");
        assertThat(tab.rows("Keys and values")).hasCount(0);
        tab.sees("Waiting for changes");
        config.put("price/tea", "4.50");
        config.put("price/cup", "12.00");
        assertThat(tab.rows("Live changes")).hasCount(2);
        config.put("price/tea", "4.80");
        assertThat(tab.rows("Live changes")).containsText(new String[] {"tea4.80", "cup12.00", "tea4.50"});
        assertThat(tab.rows("Keys and values")).containsText(new String[] {"cup12.00", "tea4.80"});
        tab.inspect("table");
    }

    private void save(String button, String outcome) {
        tab.press(button);
        assertThat(tab.dialog().getByRole(AriaRole.ALERT)).containsText(outcome);
        tab.page().keyboard().press("Escape");
    }
}
