package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import io.ringmq.cluster.LocalCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Prints how fast a group drains a topic from the archive and from the log while producers write at half the ring's
 * limit, and what that does to their latency. {@code -Dringmq.drain.mib} sets the size of each topic, and
 * {@code -Dringmq.drain.runs} the number of drains. Each request to the store takes 30 ms longer, or {@code -Dringmq.drain.latencyMs}.
 */
@LongRun
@Isolated
class ArchiveDrainIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int MESSAGES = Integer.getInteger("ringmq.drain.mib", 128) << 10;
    private static final int RUNS = Integer.getInteger("ringmq.drain.runs", 3);
    private static final int STORE_LATENCY_MS = Integer.getInteger("ringmq.drain.latencyMs", 30);
    private static final int IN_FLIGHT = 512;
    private static final int QUEUES = 8;

    /** Bodies of 1 KiB, which compress to about half. */
    private final List<byte[]> bodies = new ArrayList<>();

    private volatile Window window = new Window();

    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    private record Drain(double perSecond, double p99Ms, String processors) {}

    /** The sends that began in one period. A late send counts here, and not in the period in which it ends. */
    private static final class Window {
        final AtomicInteger begun = new AtomicInteger();
        final Queue<Long> latencyNanos = new ConcurrentLinkedQueue<>();

        double p99Ms() {
            List<Long> sorted = latencyNanos.stream().sorted().toList();
            return sorted.get(sorted.size() * 99 / 100) / 1e6;
        }
    }

    @Test
    void aDrainFetchesAtMostTwiceItsBytes() throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < 4_096; i++) {
            byte[] half = new byte[512];
            random.nextBytes(half);
            bodies.add(HexFormat.of().formatHex(half).getBytes(StandardCharsets.US_ASCII));
        }
        try (S3Server server = S3Server.start(S3Server.Kind.GARAGE);
                FaultyProxy proxy = new FaultyProxy(server.port());
                ClusterHarness harness = ClusterHarness.start(
                        "archive-drain",
                        spec -> new BackupTool(proxy.port(), "drain")
                                .archiving(ShortLog.of(spec))
                                .withFlush("async"));
                Admin admin = Admin.builder()
                        .nameservers(harness.cluster().spec().namesrvAddress())
                        .timeout(TIMEOUT)
                        .build();
                Producer producer = Producer.builder()
                        .nameservers(harness.cluster().spec().namesrvAddress())
                        .idempotent(true)
                        .compressFrom(Integer.MAX_VALUE)
                        .timeout(TIMEOUT)
                        .build()) {
            TopicOptions options = TopicOptions.none().withQueues(QUEUES);
            admin.topics().create("cold", options.withRetention(Duration.ofDays(30)));
            admin.topics().create("local", options);
            admin.topics().create("live", options);
            fill(producer, "cold");
            ShortLog.lose(harness.cluster());
            admin.settings().change(Map.of("maxLogBytes", "unlimited"));
            double limitPerSecond = fill(producer, "local");
            assertEquals(0, admin.topics().describe("cold").size().localBytes());
            long archivedBytes = Objects.requireNonNull(
                    admin.topics().describe("cold").size().archivedBytes());
            proxy.delayRequests(Duration.ofMillis(STORE_LATENCY_MS));
            System.out.printf("the ring's limit is %.0f messages a second%n", limitPerSecond);
            measure(harness.cluster(), producer, limitPerSecond / 2, proxy, archivedBytes);
        }
    }

    /** Sends as fast as the ring accepts, and returns the rate. */
    private double fill(Producer producer, String topic) throws InterruptedException {
        Semaphore inFlight = new Semaphore(IN_FLIGHT);
        long start = System.nanoTime();
        for (int i = 0; i < MESSAGES; i++) {
            assertTrue(inFlight.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            producer.sendAsync(Message.of(topic, bodies.get(i % bodies.size()))).thenRun(inFlight::release);
        }
        assertTrue(inFlight.tryAcquire(IN_FLIGHT, TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        return MESSAGES * 1e9 / (System.nanoTime() - start);
    }

    private void measure(
            LocalCluster cluster, Producer producer, double perSecond, FaultyProxy proxy, long archivedBytes)
            throws InterruptedException {
        AtomicBoolean stopped = new AtomicBoolean();
        Thread load = new Thread(() -> sendSteadily(producer, perSecond, stopped));
        load.start();
        try {
            // The first drains warm up the compilers.
            for (int run = 0; run <= RUNS; run++) {
                Window alone = beginWindow(cluster);
                ProcessorTimes times = new ProcessorTimes();
                cluster.await().pause(Duration.ofSeconds(5));
                String idle = times.since();
                endWindow(cluster);
                Drain local = drain(cluster, "local", run);
                long before = proxy.responseBytes();
                Drain cold = drain(cluster, "cold", run);
                double fetched = (double) (proxy.responseBytes() - before) / archivedBytes;
                System.out.printf(
                        "%s: messages a second %.0f from the log, %.0f from the archive; p99 of sends %.0f ms alone, %.0f and %.0f ms"
                                + " beside those; fetched %.2f times the archived bytes%n",
                        run == 0 ? "warm-up" : "run " + run,
                        local.perSecond,
                        cold.perSecond,
                        alone.p99Ms(),
                        local.p99Ms,
                        cold.p99Ms,
                        fetched);
                System.out.printf("  alone: %s%n  log: %s%n  archive: %s%n", idle, local.processors, cold.processors);
                assertTrue(fetched >= 0.5 && fetched <= 2, "fetched " + fetched + " times the archived bytes");
                assertNull(failure.get());
            }
        } finally {
            stopped.set(true);
            load.join();
        }
    }

    /** Sends on a schedule, and measures from the time at which each send was due. */
    private void sendSteadily(Producer producer, double perSecond, AtomicBoolean stopped) {
        long start = System.nanoTime();
        for (long i = 0; !stopped.get(); i++) {
            long due = start + (long) (i * 1e9 / perSecond);
            LockSupport.parkNanos(due - System.nanoTime());
            Window current = window;
            current.begun.incrementAndGet();
            producer.sendAsync(Message.of("live", bodies.get((int) (i % bodies.size()))))
                    .whenComplete((receipt, cause) -> {
                        current.latencyNanos.add(System.nanoTime() - due);
                        failure.compareAndSet(null, cause);
                    });
        }
    }

    /** Begins a window after the producer has had time to work off the delays of the previous one. */
    private Window beginWindow(LocalCluster cluster) {
        cluster.await().pause(Duration.ofSeconds(2));
        endWindow(cluster);
        window = new Window();
        return window;
    }

    private void endWindow(LocalCluster cluster) {
        Window ended = window;
        window = new Window();
        cluster.await().until("the sends have ended", TIMEOUT, () -> ended.latencyNanos.size() == ended.begun.get());
    }

    private Drain drain(LocalCluster cluster, String topic, int run) {
        try (Reader reader = Reader.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .group(topic + run)
                .topic(topic)
                .startAt(StartPosition.EARLIEST)
                .timeout(TIMEOUT)
                .open()) {
            Window beside = beginWindow(cluster);
            ProcessorTimes times = new ProcessorTimes();
            long start = System.nanoTime();
            int read = 0;
            while (read < MESSAGES) {
                int polled = reader.poll(TIMEOUT).size();
                assertTrue(polled > 0, topic + " ends after " + read + " messages");
                read += polled;
            }
            assertEquals(MESSAGES, read);
            double seconds = (System.nanoTime() - start) / 1e9;
            String processors = times.since();
            endWindow(cluster);
            return new Drain(MESSAGES / seconds, beside.p99Ms(), processors);
        }
    }

    /** The processor time of this process, which has the clients and the proxy, and of its children by program. */
    private static final class ProcessorTimes {
        private final long startNanos = System.nanoTime();
        private final Map<String, Long> startMs = read();

        private static Map<String, Long> read() {
            Map<String, Long> times = new TreeMap<>(Map.of("clients", millis(ProcessHandle.current())));
            ProcessHandle.current()
                    .descendants()
                    .forEach(child -> times.merge(
                            child.info().command().orElse("").endsWith("garage") ? "store" : "nodes",
                            millis(child),
                            Long::sum));
            return times;
        }

        private static long millis(ProcessHandle process) {
            return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
        }

        String since() {
            Map<String, Long> times = read();
            times.replaceAll((name, ms) -> ms - startMs.getOrDefault(name, 0L));
            return times + " ms of processor time in " + (System.nanoTime() - startNanos) / 1_000_000 + " ms";
        }
    }
}
