package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.LiveHeap;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Shows that the number of keys is limited only by the disk, with a million keys on nodes with 256 MiB of heap. Prints
 * the measurements for docs/performance.md.
 */
@LongRun
@Isolated
class MillionKeysIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int KEYS = 1_000_000;
    private static final int BATCH = 500;
    private static final int STARTS = 5;
    private static final String TOPIC = "keys";

    private final ClusterHarness harness =
            ClusterHarness.start("million-keys", spec -> ShortLog.of(spec).withHeap("256m"));
    private final LocalCluster cluster = harness.cluster();
    private final AdminTool admin = new AdminTool(cluster);
    private final Producer producer = Producer.builder()
            .nameservers(cluster.spec().namesrvAddress())
            .timeout(TIMEOUT)
            .build();

    /** Medians of the time until a node is ready and of the CPU time that it has used by then, and its live heap. */
    private record Start(long wallMs, long cpuMs, long heapBytes) {}

    @AfterEach
    void close() {
        producer.close();
        harness.close();
    }

    @Test
    void startupTimeIsUnaffectedAndANewMemberCopiesTheKeys() {
        cluster.createTopic(TOPIC, 1, "+cleanup.policy=COMPACTION");
        Start empty = starts();
        timed("writing", () -> write(number -> "key-" + number));
        ShortLog.lose(cluster);

        Start full = starts();
        System.out.println("empty: " + empty + ", with the keys: " + full);
        assertTrue(full.cpuMs < 2 * empty.cpuMs, full + " against " + empty);
        assertTrue(full.heapBytes < empty.heapBytes + (8 << 20), full + " against " + empty);

        ClusterSpec spec = cluster.spec();
        int joiner = ClusterSpec.NODES;
        cluster.startJoiner(joiner);
        timed("adding a member", () -> admin.untilDone("add", spec.raftAddress(joiner)));
        admin.untilDone("verify");
        admin.untilDone("transfer-leader", "ring-0", "--to", spec.nodeName(joiner));
        timed("reading", this::readEveryKey);
    }

    @Test
    void aGapOfAMillionOffsetsIsCrossedInOnePull() {
        cluster.createTopic(TOPIC, 1, "+cleanup.policy=COMPACTION");
        producer.send(Message.of(TOPIC, "before the gap").withKeys("cold"));
        Instant between = cluster.await().clock().instant().plusMillis(1);
        write(number -> "hot");
        ShortLog.lose(cluster);

        try (Reader reader = reader()) {
            assertEquals(List.of(0L, (long) KEYS), offsets(reader));
            for (int i = 0; i < STARTS; i++) {
                timed("a pull in the gap", () -> {
                    reader.seek(reader.queues().get(0), 1);
                    assertEquals(List.of((long) KEYS), offsets(reader));
                });
                timed("a search by time", () -> reader.seek(between));
                assertEquals(List.of((long) KEYS), offsets(reader));
            }
        }
    }

    private static List<Long> offsets(Reader reader) {
        return reader.poll(TIMEOUT).stream().map(ReceivedMessage::queueOffset).toList();
    }

    private void write(IntFunction<String> key) {
        for (int from = 0; from < KEYS; from += BATCH) {
            producer.sendBatch(IntStream.range(from, from + BATCH)
                    .mapToObj(number -> Message.of(TOPIC, value(number)).withKeys(key.apply(number)))
                    .toList());
        }
    }

    private static String value(int number) {
        return String.valueOf(1_000_000_000 + number).repeat(10);
    }

    private Reader reader() {
        return Reader.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .topic(TOPIC)
                .startAt(StartPosition.EARLIEST)
                .open();
    }

    private void readEveryKey() {
        BitSet seen = new BitSet();
        try (Reader reader = reader()) {
            do {
                for (ReceivedMessage message : reader.poll(Duration.ofSeconds(1))) {
                    int number = Integer.parseInt(message.keys().get(0).substring("key-".length()));
                    assertEquals(value(number), message.text());
                    seen.set(number);
                }
            } while (!reader.isAtEnd());
        }
        assertEquals(KEYS, seen.cardinality());
    }

    /** Measures the starts of a follower after {@code kill -9}. */
    private Start starts() {
        int node = (cluster.awaitLeader(0) + 1) % ClusterSpec.NODES;
        long[] wallMs = new long[STARTS];
        long[] cpuMs = new long[STARTS];
        for (int i = 0; i < STARTS; i++) {
            cluster.kill(node);
            wallMs[i] = timed("a start", () -> cluster.startNode(node));
            cpuMs[i] = ProcessHandle.of(cluster.pid(node))
                    .flatMap(process -> process.info().totalCpuDuration())
                    .orElseThrow()
                    .toMillis();
        }
        return new Start(median(wallMs), median(cpuMs), LiveHeap.bytes(cluster.pid(node)));
    }

    private static long median(long[] values) {
        return LongStream.of(values).sorted().toArray()[values.length / 2];
    }

    private long timed(String what, Runnable work) {
        long startMs = cluster.await().clock().millis();
        work.run();
        long tookMs = cluster.await().clock().millis() - startMs;
        System.out.println(what + " took " + tookMs + " ms");
        return tookMs;
    }
}
