package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.PushConsumerBuilder;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.remoting.message.ReceiptHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands of findings as they are printed. {@link ExplainIT} has those that depend on stock clients. */
@LongRun
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CuresIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @AutoClose
    private final ClusterHarness harness = ClusterHarness.start("cures", ClusterHarness::calm);

    private final String nameservers = harness.cluster().spec().namesrvAddress();
    private final CommandShell ringmq = CommandShell.of(nameservers);

    /** Returns a consumer of the topic with its group's name. */
    private PushConsumerBuilder member(String group) {
        return PushConsumer.builder()
                .nameservers(nameservers)
                .group(group)
                .subscribe(group, "*")
                .startAt(StartPosition.EARLIEST)
                .listener(message ->
                        message.text().equals("poison") ? ConsumeOutcome.RETRY_LATER : ConsumeOutcome.CONSUMED);
    }

    private void createWith(String topic, String messages) {
        ringmq.ok("topic create " + topic + " --queues 1");
        ringmq.ok("produce " + topic + " " + messages);
    }

    private JsonNode explain(String group) {
        try {
            return new ObjectMapper()
                    .readTree(
                            ringmq.run("group explain " + group + " --json", "").out());
        } catch (JsonProcessingException e) {
            throw new AssertionError(e);
        }
    }

    private JsonNode awaitFinding(String group, String code) {
        return awaitFinding(group, code, () -> {});
    }

    private JsonNode awaitFinding(String group, String code, Runnable meanwhile) {
        AtomicReference<JsonNode> found = new AtomicReference<>();
        boolean holds = harness.cluster().await().holds(TIMEOUT, Duration.ofSeconds(1), () -> {
            meanwhile.run();
            explain(group).path("findings").forEach(finding -> {
                if (finding.at("/text/code").asText().equals(code)) {
                    found.set(finding);
                }
            });
            return found.get() != null;
        });
        assertTrue(holds, () -> "no " + code + " in " + explain(group));
        return Objects.requireNonNull(found.get());
    }

    /** Runs a command, and agrees if it asks. */
    private void run(JsonNode command) {
        String line = command.asText().replaceFirst("^ringmq ", "");
        CommandRun run = ringmq.run(line, "");
        (run.exitCode() != 0 && run.err().contains("--yes") ? ringmq.run(line, "", "--yes") : run).ok();
    }

    private void cure(String group, String cause, String then) {
        run(awaitFinding(group, cause).path("command"));
        awaitFinding(group, then);
        JsonNode explanation = explain(group);
        assertFalse(explanation.findValuesAsText("code").contains(cause), explanation::toString);
    }

    @Test
    void aTopicIsSwitchedOnAndCreated() {
        createWith("topics", "first");
        try (PushConsumer _ = member("topics").start()) {
            awaitFinding("topics", "healthy");
            ringmq.ok("topic change topics --access write-only --yes");
            ringmq.ok("produce topics second");
            cure("topics", "topic-unreadable", "healthy");

            ringmq.ok("topic delete topics --yes");
            cure("topics", "missing-topic", "healthy");
        }
    }

    @Test
    void idleMembersGetQueues() {
        createWith("crowd", "first");
        try (PushConsumer _ = member("crowd").start();
                PushConsumer _ = member("crowd").start()) {
            cure("crowd", "idle-members", "healthy");
        }
    }

    @Test
    void aLossIsDismissed() {
        ringmq.ok("topic create losses --queues 1");
        consumeAndLeave("losses");
        ringmq.ok("produce losses lost");
        ringmq.ok("topic purge losses --yes");
        cure("losses", "messages-lost", "idle-group");
    }

    private void consumeAndLeave(String group) {
        ringmq.ok("produce " + group + " first");
        try (PushConsumer _ = member(group).start()) {
            awaitFinding(group, "healthy");
        }
    }

    @Test
    void aGroupThatBroadcastsGivesUpItsOffsets() {
        ringmq.ok("topic create news --queues 1");
        consumeAndLeave("news");
        try (PushConsumer _ = member("news").broadcast().start()) {
            ringmq.ok("produce news second");
            cure("news", "former-offsets", "broadcasts");
        }
    }

    @Test
    void theBlockerOfAnOrderedQueueIsDiscarded() {
        createWith("orders", "first poison last");
        try (PushConsumer _ =
                member("orders").ordered().retryPause(Duration.ofSeconds(1)).start()) {
            run(awaitFinding("orders", "ordered-fails").path("discardCommand"));
            harness.cluster()
                    .await()
                    .until(
                            "the last message",
                            TIMEOUT,
                            () -> explain("orders").path("lag").asLong(-1) == 0);
            awaitFinding("orders", "healthy");
        }
    }

    @Test
    void aParentIsCreated() {
        ringmq.ok("topic create parent --lite");
        ringmq.ok("group create orphans --lite parent");
        ringmq.ok("topic delete parent --yes");
        cure("orphans", "lite-no-parent", "idle-group");
    }

    @ParameterizedTest
    @CsvSource({"parked, command, 1", "discarded, discardCommand, 0"})
    void aLiteTopicGoesOnBehindItsBlocker(String group, String command, int deadLetters) {
        ringmq.ok("topic create " + group + " --lite");
        ringmq.ok("group create " + group + " --lite " + group + " --wildcard");
        ringmq.ok("produce " + group + " poison last --lite-topic chat");
        RawLiteClient client = new RawLiteClient(harness.cluster(), group, group);
        run(awaitFinding(group, "lite-blocked", () -> client.receive("one", Duration.ofSeconds(1)))
                .path(command));

        List<Long> offsets = new ArrayList<>();
        harness.cluster()
                .await()
                .until(
                        "the next message",
                        TIMEOUT,
                        () -> offsets.addAll(client.receive("one", TIMEOUT).stream()
                                .map(ReceiptHandle::offset)
                                .toList()));
        assertEquals(List.of(1L), offsets);
        assertEquals(
                deadLetters,
                ringmq.json("group describe " + group).path("deadLetters").asInt(-1));
    }
}
