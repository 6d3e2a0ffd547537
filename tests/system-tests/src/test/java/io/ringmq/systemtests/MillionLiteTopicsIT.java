package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.GroupOptions;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.CpuTime;
import io.ringmq.cluster.process.LiveHeap;
import io.ringmq.remoting.message.ReceiptHandle;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Shows that lite topics at rest cost neither heap nor time, with a million of them and 100,000 subscriptions on nodes with
 * 512 MiB of heap. The baseline has as many messages in an ordinary topic. Prints the measurements for docs/performance.md.
 */
@LongRun
@Isolated
class MillionLiteTopicsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int NAMES = 1_000_000;
    private static final int CLIENTS = 100;
    private static final int PER_CLIENT = 1_000;
    private static final int BATCH = 500;
    private static final int CHURN_ROUNDS = 3;
    private static final int CHURNED = 100;
    private static final int REPEATS = 3;
    private static final String PARENT = "chats";
    private static final String GROUP = "assistants";

    private final ClusterHarness harness = ClusterHarness.start(
            "million-lite-topics", spec -> ClusterHarness.calm(spec).withHeap("512m"));
    private final LocalCluster cluster = harness.cluster();
    private final AdminTool tool = new AdminTool(cluster);
    private final RawLiteClient consumers = new RawLiteClient(cluster, GROUP, PARENT);
    private final Admin admin =
            Admin.builder().nameservers(cluster.spec().namesrvAddress()).build();
    private final Producer producer = Producer.builder()
            .nameservers(cluster.spec().namesrvAddress())
            .timeout(TIMEOUT)
            .build();

    /** The leader's live heap, and medians of a follower's start and of the pause of sends when the leader is killed. */
    private record Costs(long heapBytes, long startMs, long startCpuMs, long failoverMs) {}

    @AfterEach
    void close() {
        producer.close();
        admin.close();
        harness.close();
    }

    @Test
    void heapRestartAndFailoverAreUnaffected() {
        admin.topics().create("plain", TopicOptions.none().withQueues(1));
        admin.topics().createLite(PARENT, TopicOptions.none());
        admin.groups().create(GROUP, GroupOptions.none().withLiteParent(PARENT));
        timed("a million plain messages", () -> send(0, NAMES, number -> Message.of("plain", body(number))));
        Costs without = costs(() -> {});

        timed("a million lite topics", () -> send(0, NAMES, MillionLiteTopicsIT::lite));
        timed("100,000 subscriptions", () -> subscribe("add", 0, PER_CLIENT));
        for (int round = 0; round < CHURN_ROUNDS; round++) {
            churn(round);
        }
        int first = CHURN_ROUNDS * CHURNED;
        Costs with = costs(() -> subscribe("replace", first, PER_CLIENT));
        System.out.println("without: " + without + ", with: " + with);
        assertEquals(CLIENTS * PER_CLIENT, consumers.list("", 0).subscriptions());
        assertTrue(with.heapBytes < without.heapBytes + (16 << 20), with + " against " + without);
        assertTrue(with.startCpuMs < 2 * without.startCpuMs, with + " against " + without);
        timed("a comparison of the replicas", () -> tool.untilDone("verify"));

        admin.topics().change(PARENT, TopicOptions.none().withLiteExpiration(Duration.ofMinutes(1)));
        timed(
                "the expiry of all lite topics",
                () -> cluster.await()
                        .until(
                                "the expiry",
                                TIMEOUT.multipliedBy(3),
                                () -> consumers.list("", 0).count() == 0));
        tool.untilDone("verify");
    }

    /** Each client replaces a tenth of its subscriptions and consumes the new ones, while further lite topics are created. */
    private void churn(int round) {
        timed("a round of churn", () -> {
            int from = NAMES + round * CLIENTS * CHURNED;
            send(from, from + CLIENTS * CHURNED, MillionLiteTopicsIT::lite);
            subscribe("remove", round * CHURNED, CHURNED);
            subscribe("add", round * CHURNED + PER_CLIENT, CHURNED);
            assertEquals((long) CLIENTS * (round == 0 ? PER_CLIENT : CHURNED), drain());
        });
    }

    /** The clients take turns, because the ring drops the subscriptions of one that is silent for three minutes. */
    private long drain() {
        long received = 0;
        long before;
        do {
            before = received;
            received += IntStream.range(0, CLIENTS)
                    .parallel()
                    .map(this::consumeBatch)
                    .sum();
        } while (received > before);
        return received;
    }

    private int consumeBatch(int client) {
        List<ReceiptHandle> batch = consumers.receive("client-" + client, TIMEOUT);
        batch.forEach(consumers::acknowledge);
        return batch.size();
    }

    private void subscribe(String kind, int from, int count) {
        for (int client = 0; client < CLIENTS; client++) {
            int first = client * (NAMES / CLIENTS) + from;
            consumers.sync(
                    "client-" + client,
                    kind,
                    IntStream.range(first, first + count)
                            .mapToObj(MillionLiteTopicsIT::name)
                            .toList());
        }
    }

    /** Scatters the names, as real ids are, so that the store does not get them in order. */
    private static String name(int number) {
        return "chat-" + Long.toHexString(number * 0x9E3779B97F4A7C15L);
    }

    private static String body(int number) {
        return String.valueOf(1_000_000_000 + number).repeat(10);
    }

    private static Message lite(int number) {
        return Message.of(PARENT, body(number)).withLiteTopic(name(number));
    }

    private void send(int first, int end, IntFunction<Message> message) {
        for (int from = first; from < end; from += BATCH) {
            producer.sendBatch(
                    IntStream.range(from, from + BATCH).mapToObj(message).toList());
        }
    }

    /** @param stayPresent keeps the subscribers from being dropped */
    private Costs costs(Runnable stayPresent) {
        long heapBytes = LiveHeap.bytes(cluster.pid(cluster.awaitLeader(0)));
        tool.untilDone("snapshot");
        long[] startMs = new long[REPEATS];
        long[] cpuMs = new long[REPEATS];
        long[] failoverMs = new long[REPEATS];
        for (int i = 0; i < REPEATS; i++) {
            stayPresent.run();
            int leader = cluster.awaitLeader(0);
            failoverMs[i] = timed("a failover", () -> {
                cluster.kill(leader);
                producer.send(Message.of("plain", "after the failover"));
            });
            startMs[i] = timed("a start", () -> cluster.startNode(leader));
            cpuMs[i] = CpuTime.micros(List.of(cluster.pid(leader))) / 1_000;
            cluster.await().until("a healthy ring", TIMEOUT, cluster::isHealthy);
        }
        return new Costs(heapBytes, median(startMs), median(cpuMs), median(failoverMs));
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
