package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.Backlog;
import io.ringmq.client.admin.BacklogReport;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.cluster.process.Await;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The commands that show who holds messages, limit and purge topics, and report losses. Cures run as they are printed. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StorageCommandsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern COMMAND = Pattern.compile("'ringmq ([^']+)'");

    private final Await await;
    private final String nameservers;
    private final CommandShell ringmq;
    private final Producer producer;
    private final Random random = new Random(1);

    StorageCommandsIT(ClusterHarness harness) {
        await = harness.cluster().await();
        nameservers = harness.cluster().spec().namesrvAddress();
        ringmq = CommandShell.of(nameservers);
        producer = Producer.builder()
                .nameservers(nameservers)
                .group("storage")
                .timeout(TIMEOUT)
                .build();
    }

    @AfterEach
    void close() {
        producer.close();
    }

    /** Sends messages of 100 KiB that do not compress. */
    private void send(String topic, int count) {
        for (int i = 0; i < count; i++) {
            byte[] body = new byte[100 << 10];
            random.nextBytes(body);
            producer.send(Message.of(topic, body));
        }
    }

    /** Leaves a stopped group that has consumed one message and has a backlog. */
    private void fallBehind(String topic, String group, int backlog) {
        ringmq.ok("topic create " + topic + " -q 1");
        producer.send(Message.of(topic, "read"));
        ringmq.ok("consume " + topic + " --group " + group);
        send(topic, backlog);
    }

    private JsonNode describe(String topic) {
        return ringmq.json("topic describe " + topic);
    }

    private List<String> cures(String topic) {
        return COMMAND.matcher(describe(topic).at("/holders/0/cure").asText())
                .results()
                .map(command -> command.group(1))
                .toList();
    }

    @Test
    void aShorterRetentionOfTheLogEndangersOnlyWhatNoGroupNeeds() {
        fallBehind("log-needed", "log-slow", 1);
        ringmq.ok("topic create log-unread -q 1");
        send("log-unread", 2);
        try (Admin admin = Admin.builder().nameservers(nameservers).build()) {
            assertEquals(
                    List.of(new Backlog("log-unread", "nobody", "unread", 2)),
                    admin.backlogs().ofLogRetention(Duration.ofHours(1)).backlogs().stream()
                            .filter(backlog -> backlog.topic().startsWith("log-"))
                            .toList());
            assertEquals(BacklogReport.NONE, admin.backlogs().ofLogRetention(Duration.ofDays(3650)));
        }
    }

    @Test
    void aSizeLimitRefusesOrDropsAndTheLossIsRecorded() {
        fallBehind("disk-limited", "disk-slow", 15);
        ringmq.fails(1, "topic change disk-limited --when-full drop-oldest", "without a size limit");
        assertEquals(
                "",
                ringmq.run("topic change disk-limited --size-limit 1MiB", "").err());
        await.until(
                "the refusal",
                TIMEOUT,
                () -> describe("disk-limited").at("/refusals/0/reason").asText().contains("group disk-slow (stopped)"));
        assertEquals("1MiB", describe("disk-limited").get("sizeLimit").asText());
        await.until(
                "the list",
                TIMEOUT,
                () -> ringmq.json("topic list disk-limited").size() == 1);
        CommandRun list = ringmq.run("topic list disk-limited", "");
        assertTrue(list.out().contains("1.5MiB  disk-slow (stopped)"), list.out());
        assertTrue(list.err().contains("Sends are refused to disk-limited"), list.err());

        String backlog = " messages of topic disk-limited for group disk-slow (stopped).";
        String drop = "topic change disk-limited --when-full drop-oldest";
        ringmq.fails(1, drop, "Loss: 5" + backlog, "At risk: 15" + backlog, "--yes");
        ringmq.fails(1, "setting change defaultTopicRetention=1y", "At risk: 15" + backlog, "--yes");
        assertFalse(ringmq.run("setting change fileReservedTime=1", "").err().contains("disk-slow"));
        ringmq.ok(drop + " --yes");
        await.until(
                "the loss",
                TIMEOUT,
                () -> ringmq.json("loss list disk-slow").at("/0/messages").asInt() == 5);
        assertEquals("Dismissed the loss of 5 messages.\n", ringmq.ok("loss dismiss disk-slow --topic disk-limited"));
        assertEquals(0, ringmq.json("loss list --topic disk-limited").size());
        assertEquals(
                "Changed topic disk-limited: 1 queue, read and write.\n",
                ringmq.ok("topic change disk-limited --size-limit none"));
    }

    @Test
    void theCuresForAStoppedGroupAndAnUnreadTopicWork() {
        fallBehind("disk-purged", "disk-gone", 2);
        List<String> cures = cures("disk-purged");
        assertEquals(List.of("group delete disk-gone", "topic purge disk-purged"), cures);
        ringmq.fails(1, cures.get(1), "Loss: 2 messages of topic disk-purged for group disk-gone", "--yes");
        assertEquals(
                2, ringmq.json(cures.get(1) + " --yes").at("/lost/0/messages").asInt());
        assertEquals(0, describe("disk-purged").get("messages").asInt());
        assertEquals("purge", ringmq.json("loss list disk-gone").at("/0/reason").asText());
        ringmq.ok("loss dismiss disk-gone");

        send("disk-purged", 1);
        ringmq.ok(cures.get(0) + " --yes");
        ringmq.fails(1, "group delete expired:0123456789abcdef --yes", "there is no group");
        assertEquals("unread", describe("disk-purged").at("/holders/0/state").asText());
        ringmq.ok(cures("disk-purged").get(0).replace("TIME", "1s") + " --yes");
        await.until(
                "the message to expire",
                TIMEOUT,
                () -> describe("disk-purged").get("heldBytes").asLong() == 0);
    }

    @Test
    void deadLettersAndRetriesAreFoundAndFreed() {
        ringmq.ok("topic create disk-failing -q 1");
        producer.send(Message.of("disk-failing", "poison"));
        makeDeadLetter("disk-resent");
        makeDeadLetter("disk-dismissed");
        makeDeadLetter("disk-emptied");
        String note = ringmq.run("topic list disk-resent", "").err();
        assertTrue(note.contains("%DLQ%disk-resent (") && note.contains("--internal"), note);

        ringmq.ok(cures("%DLQ%disk-resent").get(0) + " --yes");
        ringmq.ok(cures("%DLQ%disk-dismissed").get(1) + " --yes");
        assertEquals(
                "dead-letters",
                ringmq.json("topic purge %DLQ%disk-emptied --yes")
                        .at("/lost/0/state")
                        .asText());
        assertTrue(describe("%RETRY%disk-resent").get("heldBytes").asLong() > 0);
        ringmq.ok("topic purge %RETRY%disk-resent --yes");
        for (String topic :
                List.of("%DLQ%disk-resent", "%DLQ%disk-dismissed", "%DLQ%disk-emptied", "%RETRY%disk-resent")) {
            assertEquals(0, describe(topic).get("heldBytes").asLong(), topic);
        }
        List.of("disk-resent", "disk-emptied").forEach(group -> ringmq.ok("loss dismiss " + group));
        ringmq.fails(1, "topic purge TRANS_CHECK_MAX_TIME_TOPIC", "Delete all messages", "--yes");
    }

    private void makeDeadLetter(String group) {
        ringmq.ok("group create " + group);
        try (PushConsumer consumer = PushConsumer.builder()
                .nameservers(nameservers)
                .group(group)
                .subscribe("disk-failing", "*")
                .startAt(StartPosition.EARLIEST)
                .maxReconsumeTimes(0)
                .listener(message -> ConsumeOutcome.RETRY_LATER)
                .start()) {
            await.until(
                    "the dead letter",
                    TIMEOUT,
                    () -> ringmq.ok("dead-letters list " + group).contains("poison"));
        }
    }
}
