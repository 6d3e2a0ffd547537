package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.producer.Message;
import io.ringmq.client.transaction.Transaction;
import io.ringmq.client.transaction.TransactionalProducer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The explanations of groups, messages, topics and the cluster on one node with access control, by API and in Chromium. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleExplanationsIT {
    @AutoClose
    private final GuardedNode node = new GuardedNode("console-explanations");

    private final ApiClient admin = node.admin();

    /** Creates a topic with one message, and returns the route of its story. */
    private String topicWithMessage(String topic) {
        admin.post("actions/create-topic", "{'name':'%s','queues':1}".formatted(topic));
        JsonNode sent = admin.post("actions/send", "{'topic':'%s','body':'hello','tag':'paid'}".formatted(topic));
        return "message/story?topic=%s&ring=ring-0&position=%s"
                .formatted(topic, sent.path("position").asText());
    }

    @Test
    void aGroupIsExplainedWithItsCureAndItsReaders() {
        topicWithMessage("parcels");
        ApiClient watcher = node.user("watcher", "Get Group:shipping", "Get Topic:parcels");
        String explain = "group/explain?name=shipping";
        watcher.error("GET", explain, "", "not-found");
        try (PushConsumer consumer = node.consumer("shipping", "parcels", "*", body -> ConsumeOutcome.CONSUMED)) {
            watcher.until(explain, "/queues/0/client", consumer.clientId());
            assertTrue(watcher.until(explain, "/findings/0/text/code", "healthy")
                    .path("healthy")
                    .asBoolean());
        }
        admin.post("actions/change-group", "{'name':'shipping','consume':false}");
        JsonNode verdict = watcher.until(explain, "/findings/0/text/code", "consumption-off")
                .at("/findings/0");
        assertEquals(
                List.of("critical", "consumption-off-cure", "ringmq group change shipping --enable"),
                texts(verdict, "/severity", "/cure/code", "/command"));
    }

    @Test
    void aStoryHasOnlyTheGroupsThatItsReaderMaySee() {
        String story = topicWithMessage("mail");
        try (PushConsumer own = node.consumer("own", "mail", "*", body -> ConsumeOutcome.CONSUMED);
                PushConsumer foreign = node.consumer("foreign", "mail", "*", body -> ConsumeOutcome.RETRY_LATER)) {
            admin.until(story, "/groups/0/state", "dead-letter");
            JsonNode whole = admin.until(story, "/groups/1/state", "consumed");
            assertEquals(
                    List.of("foreign", "known", "own", "offset"),
                    texts(whole, "/groups/0/group", "/groups/0/basis", "/groups/1/group", "/groups/1/basis"));
            assertTrue(whole.path("events").findValuesAsText("code").containsAll(List.of("sent", "stored")));

            ApiClient reader = node.user("reader", "Sub Topic:mail", "Sub Group:own");
            JsonNode part = reader.get(story);
            assertEquals(List.of("own", "1"), texts(part, "/groups/0/group", "/totalGroups"));
            assertFalse(part.toString().contains("foreign"), part::toString);
            assertEquals(List.of("0"), texts(reader.get(story + "&group=foreign"), "/totalGroups"));
        }
    }

    @Test
    void timedMessagesAndOpenTransactionsHaveStories() {
        topicWithMessage("reminders");
        admin.post("actions/send", "{'topic':'reminders','body':'later','keys':['timed'],'delaySeconds':3600}");
        String search = "message/pending-stories?topic=reminders&search=";
        admin.until(search + "timed", "/0/events/1/text/code", "awaits-time");
        try (TransactionalProducer checkout = node.undecided("checkout");
                Transaction transaction =
                        checkout.begin(Message.of("reminders", "perhaps").withKeys("open"))) {
            admin.until(search + "open", "/0/events/1/text/args/group", "checkout");
        }
        assertEquals("[]", admin.get(search + "absent").toString());
    }

    @Test
    void aTopicNamesItsSenders() {
        admin.post("actions/create-topic", "{'name':'letters','queues':1}");
        node.user("writer", "Pub Topic:letters").post("actions/send", "{'topic':'letters','body':'hello'}");
        JsonNode senders = admin.until("topic/senders?name=letters", "/senders/0/user", "writer");
        assertEquals(List.of("1", "remoting"), texts(senders, "/senders/0/messages", "/senders/0/protocol"));
        admin.error("GET", "topic/senders?name=absent", "", "not-found");
    }

    @Test
    void theDoctorReportsFindingsAndABundle() {
        ApiClient operator = node.user("operator", "Get Cluster:*");
        JsonNode checkup = operator.get("doctor");
        assertFalse(checkup.path("healthy").asBoolean());
        assertTrue(
                checkup.findValuesAsText("code").containsAll(List.of("no-backup", "one-replica")), checkup::toString);
        String bundle = operator.text("GET", "doctor/bundle", "");
        assertTrue(bundle.startsWith("PK") && bundle.contains("findings.json"), bundle);
    }

    @Test
    void aUserWithoutRightsIsRefused() {
        String story = topicWithMessage("secrets");
        admin.post("actions/create-group", "{'name':'spies'}");
        ApiClient stranger = node.user("stranger", "All Topic:elsewhere");
        List.of(
                        "group/explain?name=spies",
                        "group/history?name=spies",
                        "topic/history?name=secrets",
                        "topic/senders?name=secrets",
                        story,
                        "message/pending-stories?topic=secrets&search=key",
                        "doctor",
                        "doctor/bundle")
                .forEach(target -> stranger.error("GET", target, "", "forbidden"));
    }

    /** The first point comes at the end of a minute. */
    @Test
    @LongRun
    void topicsAndGroupsHaveAHistory() {
        topicWithMessage("ticks");
        try (PushConsumer consumer = node.consumer("clock", "ticks", "*", body -> ConsumeOutcome.CONSUMED)) {
            for (String target : List.of("topic/history?name=ticks", "group/history?name=clock")) {
                JsonNode point = admin.until(
                                "GET",
                                target,
                                "",
                                response -> response.at("/data/points/0/at").isNumber())
                        .at("/data/points/0");
                assertEquals(0, point.path("at").asLong() % 60_000, point::toString);
                assertTrue(
                        point.path("perSecond").isNumber() && point.path("lag").isNumber(), point::toString);
            }
        }
    }

    @Test
    @LongRun
    void thePagesExplainInBothLanguages() throws IOException {
        try (Chromium chromium = new Chromium()) {
            new ExplanationsWalk(chromium, node).run();
        }
    }

    private static List<String> texts(JsonNode json, String... pointers) {
        return List.of(pointers).stream()
                .map(pointer -> json.at(pointer).asText())
                .toList();
    }

    /** A queue must stand for a while before it counts as blocked. */
    @Test
    @LongRun
    void aPoisonMessageIsParkedFromItsVerdict() {
        admin.post("actions/create-topic", "{'name':'steps','queues':1}");
        List.of("poison", "next")
                .forEach(body -> admin.post("actions/send", "{'topic':'steps','body':'%s'}".formatted(body)));
        try (Chromium chromium = new Chromium();
                ConsoleTab tab = chromium.tab(node.origin());
                ConsoleTab late = chromium.tab(node.origin());
                PushConsumer consumer = node.consumerOf("stepper", "steps", "*")
                        .ordered()
                        .listener(message ->
                                message.text().equals("poison") ? ConsumeOutcome.RETRY_LATER : ConsumeOutcome.CONSUMED)
                        .start()) {
            for (ConsoleTab each : List.of(tab, late)) {
                each.open("groups/stepper");
                each.logIn("admin", GuardedNode.SECRET);
                each.press("Park the message");
            }
            assertTrue(tab.confirm("offset 0 of steps", "Park the message", "is a dead letter."));
            admin.until("dead-letters?group=stepper", "/items/0/body/text", "poison");
            admin.until("group?name=stepper", "/group/lag", 0);
            assertTrue(late.confirm("offset 0 of steps", "Park the message", "Nothing was done"));
        }
    }
}
