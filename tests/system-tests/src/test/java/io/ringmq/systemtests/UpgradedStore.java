package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Distribution;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The backup and the archive of a cluster, in one directory to which two releases write in turn. */
final class UpgradedStore {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TOPIC = "archived";
    private static final int KEYS_OF_A_STEP = 100;

    /** A time, and the keys that had been archived by then. */
    record Point(Instant time, List<String> keys) {}

    private final LocalCluster cluster;
    private final Path directory;
    private final BackupTool tool;
    private final List<String> keys = new ArrayList<>();

    UpgradedStore(LocalCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
        this.tool = new BackupTool(directory);
        try (Admin admin = admin()) {
            admin.topics().create(TOPIC, TopicOptions.none().withQueues(1).withRetention(Duration.ofDays(30)));
        }
    }

    private Admin admin() {
        return Admin.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .timeout(TIMEOUT)
                .build();
    }

    /** Lets the present leaders archive more messages and back them up. The cluster must be under load. */
    Point archiveMore() throws IOException {
        List<String> rings = cluster.spec().ringNames();
        List<Long> packs = rings.stream().map(this::packs).toList();
        try (Producer producer = Producer.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .timeout(TIMEOUT)
                .build()) {
            for (int i = 0; i < KEYS_OF_A_STEP; i++) {
                keys.add("key-%04d".formatted(keys.size()));
                producer.send(Message.of(TOPIC, keys.getLast()).withKeys(keys.getLast()));
            }
        }
        ShortLog.fill(cluster);
        for (String ring : rings) {
            cluster.await().until("a new pack of " + ring, TIMEOUT, () -> packs(ring) > packs.get(rings.indexOf(ring)));
        }
        var _ = tool.awaitPoint();
        return new Point(cluster.await().clock().instant(), List.copyOf(keys));
    }

    private long packs(String ring) {
        Path archive = directory.resolve(ring).resolve("archive");
        if (Files.notExists(archive)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(archive)) {
            return files.filter(file -> file.toString().endsWith(".zst")).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks every object with the command of a release. */
    void assertIsVerifiedBy(Distribution release) throws IOException {
        tool.of(release).run(cluster.spec().dir(), "verify").ok();
    }

    /** Reads all messages once the rings have released their logs. */
    void assertIsReadFromTheArchive() {
        try (Admin admin = admin()) {
            assertEquals(0, admin.topics().describe(TOPIC).size().localBytes());
        }
        assertEquals(keys, UpgradedBacklog.keys(cluster, TOPIC));
    }

    /** Restores a point into a new cluster of this release, and reads the archived topic and the backlog there. */
    void assertRestores(Point point) throws IOException {
        ClusterSpec lost = cluster.spec();
        try (ClusterHarness harness = ClusterHarness.prepare(
                "upgrade-restored", spec -> spec.withRings(lost.rings()).withBrokerKeys(lost.brokerKeys()))) {
            LocalCluster restored = harness.cluster();
            Files.write(restored.spec().adminKeyFile(), Files.readAllBytes(lost.adminKeyFile()));
            var _ = tool.restore(restored.spec(), "--at", point.time().toString());
            harness.startProcesses();
            assertEquals(point.keys(), UpgradedBacklog.keys(restored, TOPIC));
            UpgradedBacklog.assertCompleteIn(restored);
        }
    }
}
