package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.options.AriaRole;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Follows the backlog of a stopped group through the console: its holder, a size limit, a purge, and the dismissal of the loss. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleStorageIT {
    @AutoClose
    private final GuardedNode node = new GuardedNode("console-storage");

    private final ApiClient admin = node.admin();

    /** Leaves twelve messages of 100 kB for a stopped group. */
    private void backlog(String topic, String group) {
        admin.post("actions/create-topic", "{'name':'%s','queues':1}".formatted(topic));
        admin.post("actions/create-group", "{'name':'%s'}".formatted(group));
        node.await.until("its route", Duration.ofSeconds(30), () -> node.hasRoute(topic));
        for (int i = 0; i < 12; i++) {
            send(topic, "x".repeat(100_000));
        }
        admin.post("actions/reset-offsets", "{'group':'%s','topic':'%s','to':'earliest'}".formatted(group, topic));
        admin.until("topics?search=" + topic, "/items/0/holder/group", group);
    }

    private void send(String topic, String body) {
        admin.post("actions/send", "{'topic':'%s','body':'%s'}".formatted(topic, body));
    }

    @Test
    void holdersAndLossesNeedRightsAndOnlyALossThatWasSeenIsDismissed() {
        backlog("refunds", "clerk");
        ApiClient reader = node.user("reader", "Get Topic:refunds");
        assertTrue(reader.get("topics?search=refunds").at("/items/0/holder").isNull());
        assertEquals(0, reader.get("topic/storage?name=refunds").get("holders").size());
        reader.error("POST", "actions/purge-topic", "{'name':'refunds'}", "forbidden");
        admin.error("POST", "actions/purge-topic", "{'name':'none'}", "not-found");
        admin.error("POST", "actions/change-topic", "{'name':'refunds','sizeLimit':'10'}", "refused");
        admin.error("POST", "actions/change-topic", "{'name':'refunds','dropOldest':true}", "refused");
        assertEquals(
                0,
                admin.get("topic/backlogs?name=refunds&sizeLimit=1MiB")
                        .get("total")
                        .asInt());
        assertEquals(
                "clerk",
                admin.get("topic/backlogs?name=refunds&sizeLimit=1MiB&dropOldest=true")
                        .at("/items/0/group")
                        .asText());

        assertEquals(
                12,
                admin.post("actions/purge-topic", "{'name':'refunds'}")
                        .at("/lost/items/0/messages")
                        .asInt());
        assertEquals(0, reader.get("losses").get("total").asInt());
        JsonNode loss = admin.get("losses?group=clerk").at("/items/0");
        assertEquals("purge 12", loss.get("reason").asText() + " " + loss.get("messages"));

        String dismissal = "{'group':'clerk','until':%d}";
        long lastAt = loss.get("lastAt").asLong();
        node.user("watcher", "Get Cluster:*")
                .error("POST", "actions/dismiss-losses", dismissal.formatted(lastAt), "forbidden");
        admin.error("POST", "actions/dismiss-losses", dismissal.formatted(lastAt - 1), "refused");
        admin.post("actions/dismiss-losses", dismissal.formatted(lastAt));
        assertEquals(0, admin.get("losses?group=clerk").get("total").asInt());
        assertTrue(admin.post("actions/dismiss-losses", dismissal.formatted(lastAt))
                .get("done")
                .asBoolean());
    }

    @Test
    @LongRun
    void thePagesShowAndSteerABacklog() {
        try (Chromium chromium = new Chromium();
                ConsoleTab tab = chromium.tab(node.origin())) {
            tab.open("");
            tab.field("User").fill("admin");
            tab.field("Secret").fill(GuardedNode.SECRET);
            tab.press("Log in");
            tab.sees("Highest lag");
            backlog("orders", "billing");
            assertThat(tab.row("Forecast", "ring-0")).containsText("billing (stopped)");
            tab.inspect("overview-forecast");
            tab.open("topics");
            assertThat(tab.row("Topics", "orders")).containsText("billing (stopped)");
            assertThat(tab.row("Topics", "orders")).containsText("3d, longer if needed");
            tab.inspect("topics-holder");
            limit(tab);
            purge(tab);
            dismiss(tab);
        }
    }

    private void limit(ConsoleTab tab) {
        tab.open("topics/orders");
        assertThat(tab.rows("Holders")).containsText("billing (stopped)");
        tab.press("Change");
        tab.field("Size limit in each ring, such as 10GiB").fill("1MiB");
        String dropOldest = "At the size limit, drop the oldest messages instead of refusing sends";
        tab.field(dropOldest).check();
        assertThat(tab.dialog()).containsText("Group billing: 2 in orders");
        tab.inspect("topic-size-limit");
        tab.field(dropOldest).uncheck();
        assertThat(tab.dialog()).not().containsText("would be lost");
        assertTrue(tab.confirm("Size limit", "Save", "The topic was changed."));
        tab.sees("1MiB, then refuses sends");
        tab.sees("Ring ring-0 refuses sends:");
        tab.inspect("topic-holders");
    }

    private void purge(ConsoleTab tab) {
        tab.press("Purge");
        assertThat(tab.dialog()).containsText("Group billing: 12 in orders");
        tab.field("Type the name to confirm").fill("orders");
        tab.inspect("topic-purge");
        assertTrue(tab.confirm("Group billing", "Purge", "The topic was purged."));
        tab.sees("Nobody that you may see needs messages of this topic.");
    }

    private void dismiss(ConsoleTab tab) {
        tab.follow("Overview");
        tab.sees("Ring ring-0 has deleted messages that were still needed: 12.");
        assertThat(tab.row("Lost messages", "billing")).containsText("Purge");
        tab.inspect("overview-losses");
        tab.open("groups/billing");
        tab.sees("Group billing has lost 12 messages of orders");
        tab.inspect("group-losses");
        tab.press("Dismiss");
        assertTrue(tab.confirm("Lost messages: 12.", "Dismiss", "The loss was dismissed."));
        assertThat(tab.named(AriaRole.TABLE, "Lost messages")).hasCount(0);
        tab.sees("no message waits for it");
    }
}
