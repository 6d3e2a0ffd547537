package io.ringmq.systemtests;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.options.AriaRole;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.access.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The console of a cluster with TLS and access control, in Chromium and by its API. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleLoginIT {
    @AutoClose
    private final ClusterHarness secured = ClusterHarness.start(
            "console-users", spec -> spec.withHttp().secured().withBrokerKey("electionTimeoutMs", "2000"));

    @Test
    void aClusterWithUsersShowsNothingBeforeALogin() throws IOException {

        try (Chromium chromium = new Chromium();
                ConsoleTab tab =
                        chromium.tab("https://" + secured.cluster().spec().httpAddress(0))) {
            ClusterSpec spec = secured.cluster().spec();
            tab.open("rings");
            logIn(tab, Credentials.of("admin", "a mistyped secret"));
            tab.sees("The login was refused.");
            tab.inspect("login");

            logIn(tab, Credentials.read(spec.security().userFile()));
            tab.sees("lacks the right Get on Cluster");
            assertThat(tab.named(AriaRole.BUTTON, "Transfer leadership")).isHidden();
            aConsumerSeesItsTopicsAndGroups(tab);
            tab.ask(() -> tab.reload("settings"), "You may not do this");
            tab.press("Log out");

            logIn(tab, Credentials.read(spec.security().superUserFile()));
            tab.follow("Rings");
            assertThat(tab.named(AriaRole.BUTTON, "Transfer leadership")).isVisible();
            tab.page().context().clearCookies();
            assertThat(tab.field("Secret")).isVisible();
            tab.sees("Your session has ended.");
        }
    }

    private void aConsumerSeesItsTopicsAndGroups(ConsoleTab tab) throws IOException {
        secured.cluster().createTopic("t", 1);
        ApiClient owner = new ApiClient(secured.cluster(), 0);
        owner.post("session", credentials(secured.cluster().spec().security().superUserFile()));
        owner.until(
                "POST",
                "actions/create-group",
                "{'name':'billing'}",
                response -> response.at("/error/code").asText().equals("exists"));
        tab.follow("Overview");
        tab.sees("These statistics cover only your topics and groups.");
        assertThat(tab.fact("Topics")).hasText("1");
        tab.inspect("own-overview");
        tab.follow("Topics");
        assertThat(tab.row("Topics", "t")).isVisible();
        tab.follow("Groups");
        tab.follow("billing");
        assertThat(tab.fact("Clients")).hasText("0");
        tab.sees("need the right Get on the group.");
        tab.inspect("own-group");
    }

    private static void logIn(ConsoleTab tab, Credentials user) {
        tab.field("User").fill(user.accessKey());
        tab.field("Secret").fill(user.secretKey());
        tab.press("Log in");
    }

    @Test
    void theApiGivesAUserOnlyTheirRights() throws IOException {
        LocalCluster guarded = secured.cluster();
        guarded.createTopic("t", 1);
        ApiClient person = new ApiClient(guarded, 1);
        person.error("GET", "rings", "", "login-required");
        person.error("POST", "session", "{'user':'admin','secret':'guessed'}", "login-failed");
        person.post("session", credentials(guarded.spec().security().userFile()));
        assertEquals(List.of(), person.get("messages/tail?topic=t").findValuesAsText("text"));
        List.of("rings", "settings", "timers").forEach(target -> person.error("GET", target, "", "forbidden"));
        person.error("POST", "actions/reset-offsets", "{'group':'g','topic':'t','to':'latest'}", "forbidden");
        person.error("POST", "actions/transfer-leader", "{'ring':'ring-0','to':'n2'}", "forbidden");
        person.until("topics", "/items/0/name", "t");
        JsonNode ownOverview = person.until("overview", "/topics", 1);
        assertEquals(1, ownOverview.path("ringsLed").asInt());
        assertTrue(
                ownOverview.path("ownOnly").asBoolean()
                        && ownOverview.path("timers").isNull(),
                ownOverview::toString);

        person.post("session", credentials(guarded.spec().security().superUserFile()));
        person.until("topics", "/items/0/name", "t");
        person.until(
                "GET",
                "overview",
                "",
                response -> response.at("/data/history").findValuesAsText("lag").contains("0"));
        ApiClient normal = new ApiClient(guarded, 1);
        normal.post("session", credentials(guarded.spec().security().userFile()));
        assertEquals("[]", normal.get("overview?since=1").path("history").toString());
        person.post("actions/maintenance", "{'node':'n2','on':true}");
        person.until("rings", "/nodes/2/maintenance", true);
        person.post("actions/maintenance", "{'node':'n2','on':false}");
    }

    private static String credentials(Path file) throws IOException {
        Credentials user = Credentials.read(file);
        return "{'user':'%s','secret':'%s'}".formatted(user.accessKey(), user.secretKey());
    }
}
