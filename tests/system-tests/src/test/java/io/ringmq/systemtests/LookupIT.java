package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that stock clients find messages, including traces, by key, by id and by time under any leader. */
@ParameterizedClass
@MethodSource(Releases.TESTED)
@ExtendWith(SharedCluster.class)
class LookupIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LocalCluster cluster;
    private final Await await;
    private final StockClient stock;
    private final StockClient admin;
    private final String suffix;

    LookupIT(StockVersion version, ClusterHarness harness) {
        this.cluster = harness.cluster();
        this.await = cluster.await();
        this.stock = harness.hosted(version);
        this.admin = harness.stock(StockVersion.V5_5_0);
        this.suffix = "-" + version.name();
    }

    @InScenario
    void messagesAreFoundAlsoByTheNextLeader(Scenario scenario) {
        String topic = "lookup" + suffix;
        cluster.createTopic(topic, 4);
        List<Event> sent = send(topic, "--count", "6").of("sent");
        Event third = sent.get(2);
        String stored = assertFound(topic, third);

        EventLog byTime = lookup(topic, "--key", third.get("id"), "--to", Long.toString(Long.parseLong(stored) - 1));
        assertEquals(List.of(), byTime.of("found"));
        assertEquals(1, byTime.of("failed").size(), byTime.toString());
        EventLog byOffset = lookup(
                topic, "--key", third.get("id"), "--from", stored, "--to", stored, "--id", third.get("offsetMsgId"));
        assertEquals(List.of(third.get("id")), byOffset.ids("found"));
        assertEquals(List.of(third.get("id")), byOffset.ids("viewed"));

        scenario.await(Disturbance.LEADER_KILLED);
        assertEquals(stored, assertFound(topic, third));
    }

    /** Finds a message once by key and once by its unique id, and returns its store time. */
    private String assertFound(String topic, Event sent) {
        EventLog log = lookup(topic, "--key", sent.get("id"), "--id", sent.get("msgId"));
        assertEquals(List.of(sent.get("id")), log.ids("found"), log.toString());
        assertEquals(List.of(sent.get("id")), log.ids("viewed"), log.toString());
        Event found = log.of("found").get(0);
        assertEquals(sent.get("msgId"), found.get("msgId"));
        assertEquals(sent.get("offset"), found.get("offset"));
        return found.get("stored");
    }

    /** Clients drop their unsent traces when they shut down, so they keep running until everything is found. */
    @Test
    void sendingAndConsumingLeaveTraces() {
        String topic = "traced" + suffix;
        cluster.createTopic(topic, 4);
        EventLog sent = new EventLog();
        EventLog consumed = new EventLog();
        try (EventProcess producer = trace("StockProducer", sent, topic, "--count", "3", "--stay", "true");
                EventProcess consumer = trace("StockPushConsumer", consumed, topic);
                AdminProgram mqadmin = AdminProgram.mqadmin(admin, await)) {
            producer.until("sends", TIMEOUT, await, () -> sent.has("all-sent"));
            consumer.until(
                    "messages", TIMEOUT, await, () -> consumed.ids("consumed").containsAll(sent.ids("sent")));
            String traces = mqadmin.until(
                    TIMEOUT, "queryMsgTraceById -i " + sent.of("sent").get(0).get("msgId"), "Pub", "Sub");
            assertTrue(traces.contains("success"), traces);
            assertFalse(traces.contains("Exception"), traces);
            String command =
                    "message " + topic + " --id " + sent.of("sent").get(0).get("msgId");
            await.until("the traces in the story", TIMEOUT, () -> {
                String story = CommandShell.of(cluster.spec().namesrvAddress()).ok(command);
                return Stream.of(topic + "StockProducer at", "began attempt 1", "consumed it in")
                        .allMatch(story::contains);
            });
            producer.end(TIMEOUT);
            consumer.end(TIMEOUT);
        }
        assertEquals(3, sent.ids("sent").size(), sent.toString());
    }

    private EventProcess trace(String program, EventLog log, String topic, String... more) {
        return stock.start(
                program, log, Arguments.of(more, "--topic", topic, "--group", topic + program, "--trace", "true"));
    }

    private EventLog send(String topic, String... more) {
        EventLog log = stock.run("StockProducer", TIMEOUT, Arguments.of(more, "--topic", topic));
        assertEquals(List.of(), log.of("failed"));
        return log;
    }

    private EventLog lookup(String topic, String... more) {
        return stock.run("StockLookup", TIMEOUT, Arguments.of(more, "--topic", topic));
    }
}
