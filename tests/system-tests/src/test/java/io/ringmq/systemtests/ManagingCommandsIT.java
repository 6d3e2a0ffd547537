package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.client.compression.Compression;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.SendReceipt;
import io.ringmq.cluster.process.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The commands topic, group, dead-letters and message, on a cluster without access control. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ManagingCommandsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Await await;
    private final String nameservers;
    private final CommandShell ringmq;
    private final Producer producer;

    ManagingCommandsIT(ClusterHarness harness) {
        await = harness.cluster().await();
        nameservers = harness.cluster().spec().namesrvAddress();
        ringmq = CommandShell.of(nameservers);
        producer = Producer.builder()
                .nameservers(nameservers)
                .group("managing")
                .timeout(TIMEOUT)
                .compression(Compression.ZSTD)
                .build();
    }

    @AfterEach
    void close() {
        producer.close();
    }

    @Test
    void aTopicIsCreatedChangedAndDeleted() {
        assertEquals("Created topic cmd-life.\n", ringmq.ok("topic create cmd-life --queues 201"));
        producer.send(
                Message.of("cmd-life", "one"),
                producer.defaultOptions().withSelector((queues, message) -> queues.get(200)));
        assertEquals("Topic cmd-life exists already.\n", ringmq.ok("topic create cmd-life"));
        ringmq.fails(1, "topic create cmd-life -q 2", "201 queues", "ringmq topic change");
        assertEquals(
                1,
                ringmq.json("topic describe cmd-life")
                        .at("/queues/200/messages")
                        .asInt());
        await.until(
                "the list has it",
                TIMEOUT,
                () -> ringmq.json("topic list CMD-LIFE").at("/0/messages").asInt() == 1);

        ringmq.fails(1, "topic change cmd-life -q 2", "hold 1 message", "--yes", "Loss: 1 message");
        ringmq.fails(1, "topic change cmd-life -a deduplication=maybe", "true, false");
        for (String invalid : List.of("-a deduplication=maybe", "--retention 3650d", "--type lite", "-a dedup=true")) {
            var run = ringmq.run("topic change cmd-life -q 2 " + invalid, "");
            assertTrue(
                    run.exitCode() != 0
                            && !run.err().contains("Loss:")
                            && !run.err().contains("--yes"),
                    run.err());
        }
        ringmq.ok("topic change cmd-life -a deduplication=true -a message.type=FIFO");
        ringmq.fails(1, "topic change cmd-life -q 2", "Pause topic cmd-life", "--yes");
        assertEquals(
                "Changed topic cmd-life: 2 queues, read only, deduplication=true.\n",
                ringmq.ok("topic change cmd-life -q 2 --access read-only -a message.type= --route-interval 1s --yes"));
        assertEquals(
                "{\"deduplication\":\"true\"}",
                ringmq.json("topic describe cmd-life")
                        .at("/settings/0/attributes")
                        .toString());

        ringmq.fails(1, "topic delete cmd-life", "--yes");
        ringmq.fails(1, "topic delete cmd-life cmd-typo --yes", "there is no topic 'cmd-typo'", "ringmq topic list");
        assertEquals(
                "Deleted topic cmd-life.\nThere is no topic cmd-typo.\n",
                ringmq.ok("topic delete cmd-life cmd-typo --if-exists -y"));
        ringmq.fails(1, "topic describe cmd-life", "there is no topic");
    }

    @Test
    void deletionsNameTheBacklogThatTheyDrop() {
        ringmq.ok("topic create cmd-dropped -q 1");
        producer.send(Message.of("cmd-dropped", "read"));
        List.of("cmd-daily", "cmd-monthly").forEach(group -> ringmq.ok("consume cmd-dropped --group " + group));
        producer.send(Message.of("cmd-dropped", "unread"));
        ringmq.fails(1, "setting change defaultTopicRetention=60m flush=async", "is read when a node starts");
        ringmq.fails(1, "setting change defaultTopicRetention=60m maxMessageSize=large", "accepted");
        String backlog = "1 message of topic cmd-dropped for group cmd-daily (stopped).\n";
        ringmq.fails(1, "setting change defaultTopicRetention=60m", "At risk: " + backlog);
        ringmq.fails(1, "setting change groupExpirySec=6M", "minutes or months");
        assertEquals(
                "Loss: " + backlog, ringmq.run("group delete cmd-daily -y", "").err());
        assertEquals(
                "[{'topic':'cmd-dropped','group':'cmd-monthly','state':'stopped','messages':1}]",
                ringmq.json("topic delete cmd-dropped -y")
                        .get("lost")
                        .toString()
                        .replace('"', '\''));
    }

    @Test
    void aTopicGetsARetention() {
        ringmq.fails(1, "topic create cmd-kept --retention 3650d", "archiveUrl");
        ringmq.fails(2, "topic create cmd-kept --retention 500ms", "from 1s");
        ringmq.fails(2, "topic create cmd-kept --retention banana", "--retention");
        ringmq.ok("topic create cmd-kept -q 1 --retention 90m");
        producer.send(Message.of("cmd-kept", "one"));
        long sentMs = await.clock().millis();
        JsonNode topic = ringmq.json("topic describe cmd-kept");
        assertEquals("90m", topic.at("/settings/0/attributes/ringmq.retention").asText());
        assertTrue(
                topic.get("localBytes").asLong() > 0
                        && topic.get("archivedBytes").asLong() == 0,
                topic::toString);
        await.until(
                "the message to be a second old", TIMEOUT, () -> await.clock().millis() - sentMs > 1_000);
        ringmq.fails(
                1,
                "topic change cmd-kept --attribute retention.ms=1000",
                "--yes",
                "Loss: 1 message",
                "At risk: 1 message");
        ringmq.fails(1, "topic change cmd-kept -a ringmq.retention=1s", "Loss: 1 message");
        for (String attribute :
                List.of("reserve.time=1", "retention.ms=3000000", "ringmq.retention=40m", "archive.skip=log-0")) {
            var run = ringmq.run("topic change cmd-kept -a " + attribute, "");
            assertEquals(
                    "At risk: 1 message of topic cmd-kept, which no group reads (unread).\n", run.err(), attribute);
            assertTrue(run.out().startsWith("Changed topic"), attribute);
        }
        ringmq.ok("topic change cmd-kept --retention 1s -a archive.skip= --yes");
        await.until(
                "the message to expire",
                TIMEOUT,
                () -> ringmq.json("topic describe cmd-kept").get("messages").asInt() == 0);
        assertEquals(
                "Changed topic cmd-kept: 1 queue, read and write.\n",
                ringmq.ok("topic change cmd-kept --retention default"));
    }

    @Test
    void optionsSelectSplitAndFormatMessages() {
        new MessageOptionsWalk(ringmq).run();
    }

    @Test
    void aSettingIsChangedAndReset() {
        new MessageOptionsWalk(ringmq).settings();
    }

    @Test
    void aGroupIsResetAfterAPreview() {
        ringmq.ok("topic create cmd-reset -q 1");
        IntStream.range(0, 5).forEach(i -> producer.send(Message.of("cmd-reset", "m" + i)));
        ringmq.fails(
                1, "group reset cmd-resetting cmd-reset --to first -y", "there is no group", "ringmq group create");
        ringmq.ok("group create cmd-resetting --max-retries 3");
        assertEquals(
                "Changed group cmd-resetting: enabled, 3 retries after 10s 1m.\n",
                ringmq.ok("group change cmd-resetting --retry-delays 10s,1m"));

        ringmq.ok("group reset cmd-resetting cmd-reset --to first -y");
        assertEquals(
                5,
                ringmq.json("group reset cmd-resetting cmd-reset --to last --dry-run")
                        .get("skipped")
                        .asInt());
        ringmq.fails(
                1,
                "group reset cmd-resetting cmd-reset --to last",
                "SKIPPED",
                "skip 5 messages",
                "--yes",
                "Loss: 5 messages of topic cmd-reset for group cmd-resetting (stopped).");
        assertEquals(
                5,
                ringmq.json("group reset cmd-resetting --to last --dry-run")
                        .at("/lost/0/messages")
                        .asInt());
        assertEquals(5, ringmq.json("group describe cmd-resetting").get("lag").asInt());
        ringmq.fails(1, "group reset cmd-resetting cmd-reset --queue 0 --offset 6 -y", "must be 0 to 5");
        assertEquals(
                2,
                ringmq.json("group reset cmd-resetting cmd-reset --queue 0 --offset 2 -y")
                        .get("skipped")
                        .asInt());
        assertEquals(
                3,
                ringmq.json("group describe cmd-resetting").at("/queues/0/lag").asInt());
        assertEquals(
                2,
                ringmq.json("group reset cmd-resetting cmd-reset --to 1d -y")
                        .get("again")
                        .asInt());

        ringmq.ok("group delete cmd-resetting -y");
        ringmq.fails(1, "group describe cmd-resetting", "there is no group");
    }

    @Test
    void aResetOfAGroupWithoutOffsetsNamesItsNewBacklog() {
        ringmq.ok("topic create cmd-unread --queues 2");
        ringmq.ok("group create cmd-unread-group");
        ringmq.ok("produce cmd-unread a b c");

        String reset = "group reset cmd-unread-group cmd-unread --to first";
        ringmq.fails(1, reset, "no offset in 2 queues", "a backlog of 3 messages", "--yes");
        ringmq.ok(reset + " --yes");
        assertEquals("", ringmq.run(reset + " --dry-run", "").err());
    }

    @Test
    void timedMessagesAreListedCountedAndRecalled() {
        ringmq.ok("topic create cmd-timed cmd-timed-other --queues 2");
        // More than two pages are due in the same millisecond.
        Instant due = await.clock().instant().plus(Duration.ofHours(1));
        List<String> ids = IntStream.range(0, 450)
                .mapToObj(number -> producer.sendAsync(Message.of("cmd-timed", "x")
                        .withKeys("k" + number % 150)
                        .withDeliveryTime(due)))
                .toList()
                .stream()
                .map(sent -> sent.join().messageId())
                .toList();
        String early = ringmq.ok("produce cmd-timed x --delay 30m --ids").strip();
        String level =
                producer.send(Message.of("cmd-timed", "x").withDelayLevel(18)).messageId();
        ringmq.ok("produce cmd-timed-other x --delay 30m");

        List<String> listed = ringmq.ok("timed list cmd-timed --json").lines().toList();
        assertEquals(452, Set.copyOf(listed).size());
        assertEquals(452, listed.size());
        assertTrue(listed.getFirst().contains(early) && listed.getLast().contains(level));
        assertEquals(101, ringmq.ok("timed list cmd-timed").lines().count());
        assertEquals("452\n", ringmq.ok("timed count cmd-timed"));
        assertEquals("3\n", ringmq.ok("timed count cmd-timed --key k7"));
        assertEquals(
                452,
                ringmq.json("topic describe cmd-timed").get("timedMessages").asInt());

        String byId = "timed recall cmd-timed --id " + ids.getLast();
        assertEquals("Recalled 1 timed message of topic cmd-timed.\n", ringmq.ok(byId));
        ringmq.fails(1, byId, "no timed message with the id");
        ringmq.fails(1, "timed recall cmd-timed --key k7", "Recall 3 timed messages", "--yes");
        assertEquals(
                3,
                ringmq.json("timed recall cmd-timed --key k7 --yes")
                        .get("recalled")
                        .asInt());
        ringmq.fails(2, "timed recall cmd-timed", "give one of");
        ringmq.fails(2, "timed recall cmd-timed --key= --yes", "is empty");
        ringmq.fails(1, "timed count cmd-timed-typo", "there is no topic");
        ringmq.fails(1, "timed recall cmd-timed --all --yes", "1 message with a delay level");
        assertEquals("1\n", ringmq.ok("timed count cmd-timed"));
        assertEquals("1\n", ringmq.ok("timed count cmd-timed-other"));
    }

    @Test
    void messagesAreFoundByKeyAndByBothIds() {
        ringmq.ok("topic create cmd-found");
        String text = "\033[2J" + "long and compressed ".repeat(1_000);
        SendReceipt first = producer.send(
                Message.of("cmd-found", text).withKeys("k1", "both").withProperty("region", "eu"));
        producer.send(Message.of("cmd-found", new byte[] {0, -1}).withKeys("k2", "both"));

        JsonNode found = ringmq.json("message cmd-found --id " + first.messageId());
        assertEquals(text, found.get("body").asText());
        assertEquals("{\"region\":\"eu\"}", found.get("properties").toString());
        assertEquals(found, ringmq.json("message --id " + first.offsetMessageId()));
        assertEquals(found, ringmq.json("message cmd-found --id " + first.offsetMessageId()));
        assertEquals(
                "AP8=",
                ringmq.json("message cmd-found --key k2").get("bodyBase64").asText());
        assertEquals(2, ringmq.ok("message cmd-found --key both --json").lines().count());
        assertFalse(ringmq.ok("message cmd-found --key k1").contains("\033"));
        ringmq.fails(1, "message cmd-found --key k1 --until 1d", "no message with the key k1");
        ringmq.fails(1, "message --id " + first.messageId(), "name the topic");
        ringmq.fails(1, "message --id 0A000001" + first.offsetMessageId().substring(8), "no message has the offset id");

        ringmq.fails(1, "message cmd-found --key k3", "check the spelling");
        ringmq.ok("group create cmd-loser");
        ringmq.ok("group reset cmd-loser cmd-found --to first -y");
        ringmq.ok("topic purge cmd-found -y");
        ringmq.fails(1, "message cmd-found --key k1", "cmd-loser has lost 2 messages", "among the lost messages");
        ringmq.fails(1, "message cmd-found --key k1 --group other", "check the spelling");
        ringmq.ok("loss dismiss cmd-loser");
    }

    @Test
    void deadLettersAreListedResentOnceAndDismissed() {
        ringmq.ok("topic create cmd-dead -q 1");
        ringmq.ok("group create cmd-dying");
        List<String> ids =
                IntStream.range(0, 203)
                        .mapToObj(i -> producer.sendAsync(Message.of("cmd-dead", "m" + i)))
                        .toList()
                        .stream()
                        .map(sent -> sent.join().messageId())
                        .toList();
        AtomicBoolean mended = new AtomicBoolean();
        List<String> consumed = new CopyOnWriteArrayList<>();
        try (PushConsumer consumer = PushConsumer.builder()
                .nameservers(nameservers)
                .group("cmd-dying")
                .subscribe("cmd-dead", "*")
                .startAt(StartPosition.EARLIEST)
                .maxReconsumeTimes(0)
                .listener(message -> mended.get() && consumed.add(message.messageId())
                        ? ConsumeOutcome.CONSUMED
                        : ConsumeOutcome.RETRY_LATER)
                .start()) {
            await.until(
                    "all are dead",
                    TIMEOUT,
                    () -> ringmq.json("group describe cmd-dying")
                                    .get("deadLetters")
                                    .asInt()
                            == ids.size());
            mended.set(true);
            dismissTheFirstAndResendTheOthers(ids);
            await.until("the others are consumed", TIMEOUT, () -> consumed.size() >= ids.size() - 1);
            assertEquals(
                    ids.stream().skip(1).sorted().toList(),
                    consumed.stream().sorted().toList());
        }
        assertEquals("", ringmq.ok("dead-letters list cmd-dying --json"));
        assertTrue(ringmq.json("dead-letters list cmd-dying --handled --count 1")
                .get("handled")
                .asBoolean());
        ringmq.ok("group delete cmd-dying -y");
        ringmq.fails(1, "topic describe %DLQ%cmd-dying", "there is no topic");
        ringmq.fails(1, "dead-letters list cmd-dying", "there is no group");
    }

    private void dismissTheFirstAndResendTheOthers(List<String> ids) {
        assertEquals(
                ids.size(),
                ringmq.ok("dead-letters list cmd-dying --json")
                        .lines()
                        .distinct()
                        .count());
        assertEquals(
                "cmd-dead",
                ringmq.json("dead-letters list cmd-dying --count 1")
                        .get("topic")
                        .asText());
        assertTrue(ringmq.run("dead-letters list cmd-dying", "").err().contains("There are more"));

        ringmq.fails(
                1, "dead-letters resend cmd-dying " + ids.get(7) + " nonsense", "no dead letter with the id nonsense");
        assertEquals(
                1,
                ringmq.json("dead-letters resend cmd-dying " + ids.get(7))
                        .get("resent")
                        .asInt());
        assertEquals(
                0,
                ringmq.json("dead-letters resend cmd-dying " + ids.get(7))
                        .get("resent")
                        .asInt());
        ringmq.ok("dead-letters dismiss cmd-dying " + ids.get(0));
        ringmq.fails(1, "dead-letters resend cmd-dying --all", "Resend 201 dead letters", "--yes");
        assertEquals(
                201,
                ringmq.json("dead-letters resend cmd-dying --all -y")
                        .get("resent")
                        .asInt());
    }

    @Test
    void errorsNameTheRemedy() {
        ringmq.fails(1, "user list", "accessControl");
        ringmq.fails(1, "topic list --ring north", "no ring 'north'", "ring-0");
        ringmq.fails(1, "topic create a.b", "a.b");
        ringmq.fails(2, "topic change orders", "--queues");
        ringmq.fails(2, "group reset g t --to yesterday", "first, last or a time");
        ringmq.fails(2, "dead-letters resend g", "--all");
        ringmq.fails(2, "acl allow shop Write Topic:orders", "Pub, Sub");
        ringmq.fails(2, "acl allow shop Pub orders", "Topic:NAME");
    }
}
