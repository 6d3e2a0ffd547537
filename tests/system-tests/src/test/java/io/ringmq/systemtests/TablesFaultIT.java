package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.table.ConflictException;
import io.ringmq.client.table.Table;
import io.ringmq.client.table.Tables;
import io.ringmq.client.table.Watch;
import io.ringmq.client.table.WatchEvent;
import io.ringmq.client.table.Write;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.examples.ExactCounter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Steps, a counter and a watch while leaders are killed. */
@LongRun
class TablesFaultIT {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final int WRITERS = 4;

    private final AtomicLong steps = new AtomicLong();
    private final AtomicBoolean writing = new AtomicBoolean(true);
    private final AtomicBoolean counting = new AtomicBoolean(true);
    private final Queue<WatchEvent> events = new ConcurrentLinkedQueue<>();

    @Test
    void stepsCountsAndWatchesAreExactUnderFaults() {
        try (ClusterHarness harness =
                ClusterHarness.start("tables", spec -> ClusterHarness.calm(spec).withRings(2))) {
            LocalCluster cluster = harness.cluster();
            String nameservers = cluster.spec().namesrvAddress();
            create(cluster);
            try (Tables tables =
                    Tables.builder().nameservers(nameservers).timeout(LONG).open()) {
                assertThrows(
                        IllegalArgumentException.class,
                        () -> tables.step()
                                .write(tables.table("outbox"), Write.put("k", "v"))
                                .write(tables.table("elsewhere"), Write.put("k", "v"))
                                .commit());
                Watch watch = tables.table("outbox").watch("", events::add);
                ExactCounter counter = new ExactCounter(tables, tables.table("counts"), "all");
                List<CompletableFuture<Void>> counters = List.of(
                        onThread(() -> count(counter, nameservers)), onThread(() -> count(counter, nameservers)));
                writeThroughKills(cluster, tables);

                cluster.await().until("all messages are counted", LONG, () -> counter.count() >= steps.get());
                cluster.await().until("the watch has all changes", LONG, () -> events.size() >= steps.get() + 2);
                counting.set(false);
                counters.forEach(CompletableFuture::join);
                watch.close();
                assertEquals(steps.get(), counter.count());
                assertEquals(
                        LongStream.rangeClosed(0, steps.get()).boxed().toList(),
                        events.stream().skip(1).map(WatchEvent::version).toList());
                watchAcrossRings(cluster, tables);
            }
        }
    }

    private static void create(LocalCluster cluster) {
        String nameservers = cluster.spec().namesrvAddress();
        try (Admin all = Admin.builder().nameservers(nameservers).timeout(LONG).build();
                Admin first = Admin.builder()
                        .nameservers(nameservers)
                        .rings(List.of(cluster.spec().ringName(0)))
                        .timeout(LONG)
                        .build()) {
            first.topics().create("stream");
            all.tables().create("outbox");
            all.tables().create("counts");
            assertTrue(all.tables().create("elsewhere", cluster.spec().ringName(1)));
        }
    }

    private static void watchAcrossRings(LocalCluster cluster, Tables tables) {
        Table table = tables.table("elsewhere");
        long oldVersion = table.put("old", "value");
        try (Admin admin = Admin.builder()
                        .nameservers(cluster.spec().namesrvAddress())
                        .timeout(LONG)
                        .build();
                Watch watch = table.watch("")) {
            assertEquals(3, watch.poll(LONG).size());
            admin.tables().delete(table.name());
            admin.tables().create(table.name(), cluster.spec().ringName(0));
            assertEquals(WatchEvent.Kind.BEGIN, watch.poll(LONG).get(0).kind());
            assertEquals("[ready at version 0]", watch.poll(LONG).toString());
            assertEquals(oldVersion + 1, table.put("new", "value"));
        }
    }

    private void writeThroughKills(LocalCluster cluster, Tables tables) {
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            String key = "writer-" + i;
            writers.add(onThread(() -> write(tables, key)));
        }
        for (int kill = 0; kill < 2; kill++) {
            awaitSteps(cluster);
            int leader = cluster.awaitLeader(0);
            cluster.kill(leader);
            awaitSteps(cluster);
            cluster.launchNode(leader);
            cluster.await().until("the cluster is whole", LONG, cluster::isHealthy);
        }
        writing.set(false);
        writers.forEach(CompletableFuture::join);
    }

    private void awaitSteps(LocalCluster cluster) {
        long wanted = steps.get() + 100;
        cluster.await().until("steps are committed", LONG, () -> steps.get() >= wanted);
    }

    /** A retry that the ring mistook for a new step would conflict with its own first attempt. */
    private void write(Tables tables, String key) {
        Table outbox = tables.table("outbox");
        long version = 0;
        while (writing.get()) {
            version = tables.step()
                    .write(outbox, Write.put(key, "value").ifVersion(version))
                    .send(Message.of("stream", key))
                    .commit()
                    .versions()
                    .get(0);
            steps.incrementAndGet();
        }
    }

    private void count(ExactCounter counter, String nameservers) {
        try (Reader reader = Reader.builder()
                .nameservers(nameservers)
                .topic("stream")
                .group("counters")
                .startAt(StartPosition.EARLIEST)
                .timeout(LONG)
                .open()) {
            while (counting.get()) {
                try {
                    counter.countNext(reader, Duration.ofMillis(100));
                } catch (ConflictException otherWasFaster) {
                    assertFalse(reader.isAtEnd());
                }
            }
        }
    }

    private static CompletableFuture<Void> onThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            thread.start();
        });
    }
}
