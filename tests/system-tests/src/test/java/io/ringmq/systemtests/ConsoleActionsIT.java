package io.ringmq.systemtests;

import static io.ringmq.systemtests.GuardedNode.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.producer.Message;
import io.ringmq.client.transaction.Transaction;
import io.ringmq.client.transaction.TransactionalProducer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The actions of the console on one node with access control, each with the least rights and without them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleActionsIT {
    @AutoClose
    private final GuardedNode node = new GuardedNode("console-actions");

    private final ApiClient admin = node.admin();

    /** A user who may change something else, so that the refusal depends on the resource. */
    private final ApiClient unauthorized = node.user("stranger", "All Topic:elsewhere");

    @Test
    void anOrderedTopicIsPausedWhileItsQueuesChange() {
        act(admin, "create-topic", "{'name':'parcels','queues':2}");
        String change = "{'name':'parcels','readQueues':3,'writeQueues':3,'order':'keep'}";
        node.user("parcels", "All Topic:parcels").error("POST", "actions/change-topic", change, "refused");
        assertEquals(
                "resizing",
                admin.post("actions/change-topic", change)
                        .at("/rings/0/error/code")
                        .asText());
        assertEquals(
                "2",
                admin.get("topic/config?name=parcels")
                        .at("/0/attributes/paused.queues")
                        .asText());
        node.await.until(
                "the end of the pause",
                Duration.ofMinutes(2),
                () -> admin.post("actions/change-topic", change).path("done").asBoolean());
        JsonNode config = admin.get("topic/config?name=parcels").get(0);
        assertEquals("3 {}", config.get("writeQueues") + " " + config.get("attributes"));
    }

    /** Checks that an action is refused for an unauthorized user and succeeds for the authorized one. */
    private JsonNode act(ApiClient user, String action, String body) {
        unauthorized.error("POST", "actions/" + action, body, "forbidden");
        return user.post("actions/" + action, body);
    }

    private void audited(String... parts) {
        node.await.until(
                "an audit line with " + List.of(parts),
                TIMEOUT,
                () -> node.audit("changes.log").stream()
                        .anyMatch(line -> List.of(parts).stream().allMatch(line::contains)));
    }

    @Test
    void aTopicIsCreatedChangedWrittenToAndDeleted() {
        ApiClient owner = node.user("owner", "Create,Get,Delete Topic:orders");
        ApiClient sender = node.user("sender", "Pub Topic:orders");
        sender.error("POST", "actions/send", "{'topic':'orders','body':'early'}", "not-found");
        assertEquals(
                "{\"done\":true,\"rings\":[{\"ring\":\"ring-0\",\"error\":null}]}",
                act(owner, "create-topic", "{'name':'orders','queues':2,'deduplication':true}")
                        .toString());
        owner.error("POST", "actions/create-topic", "{'name':'orders','queues':1}", "exists");
        owner.error("POST", "actions/create-topic", "{'name':'no good'}", "bad-parameter");

        String message =
                "{'topic':'orders','body':'two\\nlines 订单','tag':'paid','keys':['k'],'properties':{'a':'b'},'queue':1}";
        String id = act(sender, "send", message).path("id").asText();
        JsonNode stored = owner.get("messages/by-key?topic=orders&key=k").at("/items/0");
        assertEquals(
                List.of(id, "two\nlines 订单", "paid", "b", "1"),
                List.of("/id", "/body/text", "/tag", "/properties/a", "/queue").stream()
                        .map(field -> stored.at(field).asText())
                        .toList());
        sender.error(
                "POST", "actions/send", "{'topic':'orders','body':'x','properties':{'DELAY':'1'}}", "bad-parameter");
        audited("sender", "actions/send", id);
        assertFalse(node.audit("changes.log").toString().contains("lines"), "bodies stay out of the audit log");

        act(owner, "change-topic", "{'name':'orders','writable':false}");
        JsonNode config = owner.get("topic/config?name=orders").get(0);
        assertEquals(
                "2 true false true",
                "%s %s %s %s"
                        .formatted(
                                config.get("readQueues"),
                                config.get("readable"),
                                config.get("writable"),
                                config.get("deduplication")));
        sender.error("POST", "actions/send", message, "forbidden");

        JsonNode backlogs = owner.get("topic/backlogs?name=orders");
        assertEquals("nobody", backlogs.at("/items/0/group").asText(), backlogs::toString);
        assertEquals(backlogs, act(owner, "delete-topic", "{'name':'orders'}").get("lost"));
        owner.error("POST", "actions/change-topic", "{'name':'orders'}", "not-found");
        node.await.until("the route to go", TIMEOUT, () -> !node.hasRoute("orders"));
        audited("owner", "actions/delete-topic", "ring-0: done");
    }

    @Test
    void aTableIsCreatedWrittenReadAndWatched() {
        new TablesHttpWalk(node, unauthorized).run();
    }

    @Test
    void aGroupIsCreatedChangedAndDeleted() {
        ApiClient owner = node.user("grouper", "Create,Get,Delete Group:billing");
        act(owner, "create-group", "{'name':'billing','maxRetries':3}");
        owner.error("POST", "actions/create-group", "{'name':'billing'}", "exists");
        act(owner, "change-group", "{'name':'billing','consume':false}");
        assertEquals(
                "[{\"ring\":\"ring-0\",\"maxRetries\":3,\"consume\":false,\"broadcast\":true}]",
                owner.get("group/config?name=billing").toString());
        JsonNode partly = act(owner, "delete-group", "{'name':'billing','deadLetters':true}");
        assertEquals("forbidden", partly.at("/rings/0/error/code").asText(), "dead letters have rights of their own");
        assertTrue(owner.post("actions/delete-group", "{'name':'billing'}")
                .path("done")
                .asBoolean());
        owner.error("POST", "actions/change-group", "{'name':'billing'}", "not-found");
    }

    @Test
    void onlySuperUsersSeeAndChangeUsers() {
        unauthorized.error("GET", "users", "", "forbidden");
        act(admin, "create-user", "{'name':'ada','secret':'" + GuardedNode.SECRET + "'}");
        act(admin, "set-policy", "{'user':'ada','resource':'Cluster:*','actions':['Get'],'sources':['127.0.0.0/8']}");
        ApiClient ada = node.session("ada");
        ada.get("settings");
        assertEquals(
                "127.0.0.0/8",
                admin.get("user?name=ada").at("/policies/0/sources/0").asText());
        assertEquals(List.of("ada"), admin.get("users?search=ADA").findValuesAsText("name"));
        assertFalse(admin.get("users").toString().contains("sealed"));

        admin.error("POST", "actions/delete-policy", "{'user':'ada','resource':' '}", "bad-parameter");
        act(admin, "delete-policy", "{'user':'ada','resource':'Cluster:*'}");
        ada.error("GET", "settings", "", "forbidden");
        act(admin, "change-user", "{'name':'ada','secret':'another secret','keepSecret':true}");
        ada.get("topics");
        admin.post("actions/change-user", "{'name':'ada','secret':'another secret'}");
        ada.error("GET", "rings", "", "login-required");
        act(admin, "delete-user", "{'name':'ada'}");
        admin.error("GET", "user?name=ada", "", "not-found");
        admin.error("POST", "actions/delete-user", "{'name':'admin'}", "refused");

        audited("actions/delete-user", "ada");
        String logged = node.audit("changes.log").toString() + node.audit("refusals.log");
        assertFalse(logged.contains("another secret") || logged.contains(GuardedNode.SECRET));
    }

    @Test
    void aLiveSettingIsChangedAndReverted() {
        ApiClient operator = node.user("operator", "Get,Update Cluster:*");
        act(operator, "change-setting", "{'key':'fileReservedTime','value':'100'}");
        assertEquals(
                "{\"node\":\"n0\",\"value\":\"100\",\"source\":\"ring\"}",
                setting(operator).at("/values/0").toString());
        assertTrue(setting(operator).path("live").asBoolean());
        operator.error("POST", "actions/change-setting", "{'key':'fileReservedTime','value':'soon'}", "refused");
        operator.error("POST", "actions/change-setting", "{'key':'zone','value':'a'}", "forbidden");
        operator.post("actions/change-setting", "{'key':'fileReservedTime'}");
        assertEquals("default", setting(operator).at("/values/0/source").asText());
    }

    private static JsonNode setting(ApiClient user) {
        return user.get("settings").findParents("key").stream()
                .filter(setting -> setting.path("key").asText().equals("fileReservedTime"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void waitingMessagesAreFoundOpenedAndRecalled() {
        admin.post("actions/create-topic", "{'name':'reminders','queues':1}");
        ApiClient user = node.user("reminder", "Pub,Sub Topic:reminders");
        JsonNode sent =
                user.post("actions/send", "{'topic':'reminders','body':'later','keys':['r1'],'delaySeconds':3600}");
        JsonNode found = user.get("timers/find?topic=reminders&search=r1").at("/items/0");
        assertEquals(
                List.of(sent.get("id"), sent.get("position"), sent.get("dueAt")),
                List.of(found.get("id"), found.get("position"), found.get("dueAt")));
        String place =
                "?topic=reminders&ring=ring-0&position=" + sent.path("position").asText();
        String timer = "timer" + place + "&dueAt=" + sent.get("dueAt");
        user.until(timer, "/message/body/text", "later");
        user.error("GET", "message/groups" + place, "", "not-found");
        List.of(timer, "timers/find?topic=reminders")
                .forEach(target -> unauthorized.error("GET", target, "", "forbidden"));
        act(
                user,
                "recall",
                "{'topic':'reminders','ring':'ring-0','id':%s,'dueAt':%s}"
                        .formatted(sent.get("id"), sent.get("dueAt")));
        user.error("GET", timer, "", "not-found");

        try (TransactionalProducer checkout = node.undecided("checkout");
                Transaction transaction = checkout.begin(Message.of("reminders", "perhaps"))) {
            String half = "&ring=ring-0&position="
                    + user.get("transactions/find?topic=reminders")
                            .at("/items/0/position")
                            .asText();
            user.until("transaction?topic=reminders" + half, "/message/body/text", "perhaps");
            unauthorized.error("GET", "transaction?topic=elsewhere" + half, "", "not-found");
        }
    }

    @Test
    void deadLettersAreResentOrDismissedOnce() {
        admin.post("actions/create-topic", "{'name':'mail','queues':1}");
        ApiClient user = node.user("postman", "Get,Update Group:post", "Get Topic:%DLQ%post", "Get Topic:mail");
        String first = "message/groups?topic=mail&ring=ring-0&position=" + send("a");
        List.of("b", "c", "d").forEach(this::send);
        AtomicBoolean mended = new AtomicBoolean();
        Set<String> consumed = ConcurrentHashMap.newKeySet();
        try (PushConsumer consumer = node.consumer(
                "post",
                "mail",
                "*",
                body -> mended.get() && consumed.add(body) ? ConsumeOutcome.CONSUMED : ConsumeOutcome.RETRY_LATER)) {
            user.until("group?name=post", "/group/deadLetters", 4);
            user.until(first, "/items/0/state", "dead-letter");
            mended.set(true);
            JsonNode letters = user.get("dead-letters?group=post").path("items");
            assertEquals("mail", letters.at("/0/properties/RETRY_TOPIC").asText());
            unauthorized.error(
                    "POST",
                    "actions/dismiss",
                    "{'group':'post','messages':[{'ring':'ring-0','position':1}]}",
                    "forbidden");
            assertTrue(handle(user, "dismiss", letters.get(1)).isNull());
            assertTrue(handle(user, "resend", letters.get(2)).isNull());
            assertEquals(
                    List.of("false", "true", "true", "false"),
                    user.get("dead-letters?group=post").findValuesAsText("handled"));
            assertEquals(
                    2,
                    user.get("dead-letters?group=post&open=true").path("items").size());

            assertEquals(
                    2,
                    act(user, "resend-all", "{'group':'post','dryRun':true}")
                            .path("remaining")
                            .asInt());
            assertEquals(
                    2,
                    act(user, "resend-all", "{'group':'post'}").path("handled").asInt());
            assertEquals(
                    0,
                    act(user, "dismiss-all", "{'group':'post'}").path("handled").asInt());
            node.await.until("the resent letters", TIMEOUT, () -> consumed.size() == 3);
            assertFalse(consumed.contains(letters.at("/1/body/text").asText()));
            user.until("group?name=post", "/group/deadLetters", 0);
            assertFalse(admin.get("groups").toString().contains("CID_RMQ_SYS"));
        }
        String unread = "message/groups?topic=mail&ring=ring-0&position=" + send("e");
        user.until(unread, "/items/0/state", "waiting");
        admin.post("actions/reset-offsets", "{'group':'post','topic':'mail','to':'latest'}");
        user.until(unread, "/items/0/state", "consumed");
        unauthorized.error("GET", unread, "", "forbidden");
    }

    private String send(String body) {
        return admin.post("actions/send", "{'topic':'mail','body':'" + body + "'}")
                .path("position")
                .asText();
    }

    /** Returns the error. */
    private static JsonNode handle(ApiClient user, String action, JsonNode letter) {
        return user.post(
                        "actions/" + action,
                        "{'group':'post','messages':[{'ring':'ring-0','position':%s}]}"
                                .formatted(letter.get("position")))
                .at("/results/0/error");
    }

    @Test
    @LongRun
    void actionsWorkInTheBrowser() {
        try (Chromium chromium = new Chromium()) {
            new ConsoleActionsWalk(node, chromium).run();
        }
    }
}
