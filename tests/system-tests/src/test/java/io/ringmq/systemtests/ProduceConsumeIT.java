package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the commands produce and consume. {@link CommandProcessIT} covers what needs a real process: pipes and signals.
 */
@ExtendWith(SharedCluster.class)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProduceConsumeIT {
    private final CommandShell ringmq;

    ProduceConsumeIT(ClusterHarness harness) {
        ringmq = CommandShell.of(harness.cluster().spec().namesrvAddress());
    }

    @Test
    void linesAreProducedInOrderUntilAnInvalidLine() {
        ringmq.ok("topic create cli-lines --queues 4");
        assertEquals(
                "Sent 3 messages to cli-lines.\n",
                ringmq.run("produce cli-lines", "\uFEFFone\r\n\r\n订单\r\n\033[2J")
                        .ok());
        CommandRun bad = ringmq.run(
                "produce cli-lines --json", "{\"body\":\"four\"}\n\n{\"body\":\"five\"}\nsix\n{\"body\":\"seven\"}\n");
        assertEquals(1, bad.exitCode());
        assertTrue(bad.err().matches("ringmq: line 4: no JSON .* 2 messages were sent before it\n"), bad.err());
        assertEquals("one\n订单\n\\x1b[2J\nfour\nfive\n", ringmq.ok("consume cli-lines"));
        assertEquals("one\n", ringmq.ok("consume cli-lines --from first --count 1"));
        assertTrue(ringmq.ok("consume cli-lines --from -1").endsWith("five\n"));
        assertEquals("", ringmq.ok("consume cli-lines --from 2999-01-01"));
        ringmq.fails(1, "consume cli-lines --count 6 --idle 1ms", "got 5 of 6 messages");
        assertEquals(0, ringmq.json("topic describe cli-lines").get("groups").size(), "nothing is left behind");
    }

    @Test
    void produceReadsTheOutputOfConsume(@TempDir Path directory) throws IOException {
        byte[] binary = new byte[256];
        for (int i = 0; i < binary.length; i++) {
            binary[i] = (byte) i;
        }
        ringmq.ok("topic create cli-original --queues 1");
        ringmq.ok("produce cli-original --whole --file " + Files.write(directory.resolve("binary"), binary));
        ringmq.run("produce cli-original -t paid -k a -k b --ordering-key o -p region=eu=west", "", "two\nlines\u009b")
                .ok();
        String printed = ringmq.ok("consume cli-original --json");
        ringmq.ok("topic create cli-copy --queues 1");
        ringmq.run("produce cli-copy --json", printed).ok();
        assertEquals(contents(printed), contents(ringmq.ok("consume cli-copy --json")));
        assertTrue(printed.contains("\"bodyBase64\":\"AAECAwQF"), printed);
        assertTrue(
                printed.contains(
                        "\"tag\":\"paid\",\"keys\":[\"a\",\"b\"],\"orderingKey\":\"o\",\"properties\":{\"region\":\"eu=west\"}"),
                printed);
        assertFalse(printed.contains("\u009b"));
    }

    @Test
    void aCopyKeepsTheOrderOfEachQueue() {
        ringmq.ok("topic create cli-queues cli-queues-same --queues 4");
        ringmq.ok("topic create cli-queues-fewer --queues 3");
        for (int queue = 0; queue < 4; queue++) {
            String prefix = queue + "-";
            String lines = IntStream.range(0, 700)
                    .mapToObj(number -> (number % 2 == 0 ? prefix + number : "") + ":" + prefix + number + "\n")
                    .collect(Collectors.joining());
            ringmq.run("produce cli-queues -K: --queue " + queue, lines).ok();
        }
        String printed = ringmq.ok("consume cli-queues --json");

        ringmq.run("produce cli-queues-same --json --keep-queues", printed).ok();
        ringmq.run("produce cli-queues-fewer --json --keep-queues", printed).ok();

        for (int queue = 0; queue < 4; queue++) {
            String prefix = queue + "-";
            String original = ringmq.ok("consume cli-queues --queue " + queue);
            assertEquals(700, original.lines().count());
            assertEquals(original, ringmq.ok("consume cli-queues-same --queue " + queue));
            assertEquals(
                    original.lines().toList(),
                    ringmq.ok("consume cli-queues-fewer --queue " + queue % 3)
                            .lines()
                            .filter(line -> line.startsWith(prefix))
                            .toList());
        }
        ringmq.fails(2, "produce cli-queues --keep-queues", "add --json");
        CommandRun bare = ringmq.run("produce cli-queues --json --keep-queues", "{\"body\":\"x\"}\n");
        assertTrue(
                bare.exitCode() == 1 && bare.err().contains("line 1: the object has no number in queue"),
                bare::toString);
    }

    @Test
    void aCopyOfATableHasItsKeysAndValues() throws IOException {
        ringmq.ok("table create cli-shop");
        for (String key : List.of("green tea", "tea", "tea ", " milk", "Jan  5", " ", "tab\t\n", "\uFEFF茶")) {
            ringmq.run("table put cli-shop", "", key, "of " + key).ok();
        }
        ringmq.run("table put cli-shop empty", "", "").ok();
        ringmq.run("table put cli-shop binary --file -", "\0\1").ok();
        ringmq.ok("table put cli-shop lease holder --ttl 1h");
        ringmq.ok("table delete cli-shop tea");
        ringmq.ok("produce cli-shop x --key urgent --priority 3 --tag paid --property region=eu");
        ringmq.ok("produce cli-shop y --key urgent --ordering-key o");
        String printed = ringmq.ok("consume cli-shop --json");
        ringmq.ok("table create cli-shop-copy");
        ringmq.run("produce cli-shop-copy --json", printed).ok();
        assertEquals(ringmq.ok("table range cli-shop"), ringmq.ok("table range cli-shop-copy"));
        assertEquals(contents(printed), contents(ringmq.ok("consume cli-shop-copy --json")));
        assertTrue(ringmq.json("table get cli-shop-copy lease").hasNonNull("expiresAt"));
    }

    private static List<ObjectNode> contents(String lines) throws IOException {
        List<ObjectNode> messages = new ArrayList<>();
        for (String line : lines.lines().toList()) {
            messages.add(((ObjectNode) new ObjectMapper().readTree(line))
                    .remove(List.of("topic", "id", "storedAt", "systemProperties")));
        }
        return messages;
    }

    @Test
    void anEmptyMessageDeletesAKeyOnlyOnRequest() {
        ringmq.ok("table create cli-prices");
        ringmq.ok("table put cli-prices tea 3");
        CommandRun unset = ringmq.run("produce cli-prices --key tea", "", "");
        assertTrue(unset.exitCode() != 0 && unset.err().contains("TOMBSTONE=true"), unset.err());
        assertEquals(1, ringmq.run("produce cli-prices -K:", "cup:5\ntea:\n").exitCode());
        ringmq.ok("table get cli-prices tea");
        ringmq.run("produce cli-prices --key tea -p TOMBSTONE=true", "", "").ok();
        assertEquals(4, ringmq.run("table get cli-prices tea", "").exitCode());

        ringmq.ok("topic create cli-empty --queues 1");
        ringmq.run("produce cli-empty -K:", "tea:\n").ok();
    }

    @Test
    void aCsvRecordIsNotSplit(@TempDir Path directory) throws IOException {
        ringmq.ok("topic create cli-csv --queues 1");
        Path file = Files.writeString(directory.resolve("a.csv"), "a,b\nc,\"d\ne\"\n");
        ringmq.fails(1, "produce cli-csv --file " + file, "line 2", "add --csv");
        assertEquals("a,b\n", ringmq.ok("consume cli-csv"));
    }

    @Test
    void aGroupWithRunningConsumersKeepsItsOffsets(ClusterHarness harness) {
        ringmq.ok("topic create cli-running --queues 1");
        try (PushConsumer consumer = PushConsumer.builder()
                .nameservers(harness.cluster().spec().namesrvAddress())
                .group("cli-running")
                .subscribe("cli-running", "*")
                .listener(message -> ConsumeOutcome.CONSUMED)
                .start()) {
            harness.cluster()
                    .await()
                    .until(
                            "the consumer to join",
                            Duration.ofSeconds(30),
                            () -> ringmq.run("group describe cli-running", "")
                                    .out()
                                    .contains("JAVA"));
            ringmq.fails(1, "consume cli-running --group cli-running", "has running consumers");
        }
        ringmq.ok("consume cli-running --group cli-running");
    }

    @Test
    void filtersAndGroups() {
        ringmq.ok("topic create cli-groups --queues 2");
        ringmq.ok("produce cli-groups a b c --tag paid -p amount=7");
        ringmq.ok("produce cli-groups d --tag refunded -p amount=3");
        assertEquals("d\n", ringmq.ok("consume cli-groups --tag refunded --tag other"));
        assertEquals("a\nb\nc\n", ringmq.ok("consume cli-groups --sql amount>5"));
        assertEquals("a\nb\n", ringmq.ok("consume cli-groups --group cli-readers --count 2"));
        assertEquals("c\nd\n", ringmq.ok("consume cli-groups --group cli-readers"));
        ringmq.ok("produce cli-groups late --delay 200ms");
        assertEquals("late\n", ringmq.ok("consume cli-groups --group cli-readers --count 1"));
    }
}
