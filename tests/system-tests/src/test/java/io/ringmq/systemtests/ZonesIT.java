package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.SendException;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.HttpGetResult;
import io.ringmq.cluster.stock.StockVersion;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Consumers with default settings in the zone of the second node, and the same without zones. They miss nothing when nodes are killed.
 * Prints their latencies and pauses, for docs/how-to/zones.md.
 */
@LongRun
@Isolated
class ZonesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TOPIC = "zoned";
    private static final int LEADER = 0;
    private static final int NEAR = 1;
    private static final int SEND_EVERY_MS = 10;
    private static final int WARMING_MESSAGES = 1_000;
    private static final int TIMED_MESSAGES = 1_000;

    private final Await await = new Await(Clock.systemUTC());
    private final Map<String, Group> groups = new TreeMap<>();
    private final Map<Long, Long> sentMicros = new ConcurrentHashMap<>();
    private final AtomicLong end = new AtomicLong();
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final List<AutoCloseable> clients = new ArrayList<>();

    /** Records when a group first received each offset, and how many messages it received in total. */
    private static final class Group {
        final Map<Long, Long> micros = new ConcurrentHashMap<>();
        final AtomicLong deliveries = new AtomicLong();

        void got(long offset, long atMicros) {
            micros.putIfAbsent(offset, atMicros);
            deliveries.incrementAndGet();
        }
    }

    @Test
    void consumersReadInTheirZone() throws Exception {
        try (ClusterHarness harness = start("127.0.0.0/8=n" + NEAR);
                AutoCloseable _ = this::stop) {
            LocalCluster cluster = harness.cluster();
            load(harness);
            awaitReadsAtTheFollower(cluster);
            latencies("in the zone");
            resetsEnd(cluster);
            pauses("in the zone, leader killed", () -> cluster.kill(LEADER));
            cluster.startNode(LEADER);
            awaitAll(500);
            lead(cluster);
            awaitReadsAtTheFollower(cluster);
            pauses("in the zone, follower killed", () -> cluster.kill(NEAR));
        }
    }

    @Test
    void withoutATableTheyReadFromTheLeader() throws Exception {
        try (ClusterHarness harness = start("none");
                AutoCloseable _ = this::stop) {
            LocalCluster cluster = harness.cluster();
            load(harness);
            latencies("at the leader");
            assertEquals(0, handedOut(cluster, NEAR, "") + handedOut(cluster, NEAR + 1, ""));
            pauses("at the leader, leader killed", () -> cluster.kill(LEADER));
        }
    }

    private static ClusterHarness start(String table) {
        return ClusterHarness.start(
                "zones", spec -> spec.withHttp().withBrokerKey("zone", "{node}").withBrokerKey("zoneNetworks", table));
    }

    private void stop() throws Exception {
        sender.shutdownNow();
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    private void lead(LocalCluster cluster) {
        cluster.awaitAllRegistered();
        if (cluster.awaitLeader(0) != LEADER) {
            try (AdminClient admin = cluster.admin()) {
                admin.transferLeader(
                        admin.ring(cluster.spec().ringName(0)), cluster.spec().raftAddress(LEADER));
            }
        }
        await.until("the first node to lead", TIMEOUT, () -> cluster.awaitLeader(0) == LEADER);
    }

    private void load(ClusterHarness harness) {
        LocalCluster cluster = harness.cluster();
        // While the nodes start, the first leader may stall and lose its term.
        cluster.createTopic(TOPIC, 1);
        await.until("a healthy ring", TIMEOUT, cluster::isHealthy);
        lead(cluster);
        String nameserver = cluster.spec().namesrvAddress();
        for (StockVersion version : StockVersion.values()) {
            for (String kind : List.of("Push", "Orderly", "LitePull")) {
                String name = kind + "-" + version.toString().replace('.', '_');
                Group group = groups.computeIfAbsent(name, any -> new Group());
                clients.add(harness.hosted(version)
                        .start(
                                "Stock" + kind + "Consumer",
                                event -> {
                                    if (event.is("consumed")) {
                                        // The store's clock has a resolution of milliseconds.
                                        group.got(event.number("offset"), event.timeMs() * 1_000 + 500);
                                    }
                                },
                                "--topic",
                                TOPIC,
                                "--group",
                                name));
            }
        }
        Group sdk = groups.computeIfAbsent("SDK", any -> new Group());
        clients.add(PushConsumer.builder()
                .nameservers(nameserver)
                .group("SDK")
                .subscribe(TOPIC, "*")
                .startAt(StartPosition.EARLIEST)
                .listener(message -> {
                    sdk.got(message.queueOffset(), nowMicros());
                    return ConsumeOutcome.CONSUMED;
                })
                .start());
        Producer producer = Producer.builder().nameservers(nameserver).build();
        clients.add(producer);
        var _ = sender.scheduleWithFixedDelay(() -> send(producer), 0, SEND_EVERY_MS, TimeUnit.MILLISECONDS);
        awaitAll(WARMING_MESSAGES);
    }

    private void send(Producer producer) {
        long beginMicros = nowMicros();
        try {
            long offset = producer.send(Message.of(TOPIC, new byte[1_024])).queueOffset();
            sentMicros.put(offset, beginMicros);
            end.set(offset + 1);
        } catch (SendException e) {
            System.out.println("a send has failed: " + e.getMessage());
        }
    }

    private long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, await.clock().instant());
    }

    /** Waits until every group has all existing messages and some more, and returns the next offset. */
    private long awaitAll(int more) {
        long until = end.get() + more;
        groups.forEach((name, group) -> await.until(
                name + " to get all up to " + until,
                TIMEOUT,
                () -> group.micros.containsKey(until)
                        && LongStream.range(0, until).allMatch(group.micros::containsKey)));
        return until;
    }

    private static double handedOut(LocalCluster cluster, int node, String group) {
        return HttpGetResult.get(cluster.spec().httpAddress(node), "/metrics")
                .body()
                .lines()
                .filter(line ->
                        line.startsWith("rocketmq_messages_out_total") && line.contains("consumer_group=\"" + group))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private void awaitReadsAtTheFollower(LocalCluster cluster) {
        for (String group : groups.keySet()) {
            double before = handedOut(cluster, NEAR, group);
            await.until(group + " to read at the follower", TIMEOUT, () -> handedOut(cluster, NEAR, group) > before);
        }
        double atLeader = handedOut(cluster, LEADER, "");
        awaitAll(100);
        assertEquals(atLeader, handedOut(cluster, LEADER, ""), "nobody returns to the leader");
    }

    private void resetsEnd(LocalCluster cluster) {
        try (Admin admin =
                Admin.builder().nameservers(cluster.spec().namesrvAddress()).build()) {
            long from = end.get();
            List<String> names = List.of("SDK", "Push-4_9_8", "Push-5_5_0");
            names.forEach(name -> admin.groups().reset(name, TOPIC, ResetTarget.earliest()));
            for (String name : names) {
                Group group = groups.getOrDefault(name, new Group());
                await.until(
                        name + " to get all again",
                        TIMEOUT,
                        () -> group.deliveries.get() - group.micros.size() >= from);
                await.until(
                        "commits of " + name + " to count",
                        TIMEOUT,
                        () -> admin.groups().describe(name).queues().stream().allMatch(queue -> queue.lag() < from));
            }
        }
    }

    private void latencies(String title) {
        long from = end.get();
        long until = awaitAll(TIMED_MESSAGES);
        groups.forEach((name, group) -> {
            long[] micros = LongStream.range(from, until)
                    .filter(sentMicros::containsKey)
                    .map(offset -> group.micros.getOrDefault(offset, 0L) - sentMicros.getOrDefault(offset, 0L))
                    .sorted()
                    .toArray();
            System.out.printf(
                    Locale.ROOT,
                    "zones: %s: %s: latency p50 %.1f ms, p99 %.1f ms%n",
                    title,
                    name,
                    micros[micros.length / 2] / 1e3,
                    micros[micros.length * 99 / 100] / 1e3);
        });
    }

    private void pauses(String title, Runnable fault) {
        long from = awaitAll(1);
        fault.run();
        long until = awaitAll(300);
        groups.forEach((name, group) -> {
            long[] micros = LongStream.range(from, until)
                    .map(offset -> group.micros.getOrDefault(offset, 0L))
                    .sorted()
                    .toArray();
            long longest = IntStream.range(1, micros.length)
                    .mapToLong(i -> micros[i] - micros[i - 1])
                    .max()
                    .orElseThrow();
            System.out.printf(Locale.ROOT, "zones: %s: %s: pause %.2f s%n", title, name, longest / 1e6);
        });
    }
}
