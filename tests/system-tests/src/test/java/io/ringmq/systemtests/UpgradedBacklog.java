package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.body.MessageQueue;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The backlog of a stopped group, which an earlier release has written into the first segment of each ring. */
final class UpgradedBacklog {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TOPIC = "backlog";
    private static final String GROUP = "stopped";
    private static final Map<String, String> SHORT_LOG = Map.of("maxLogBytes", "16MiB");
    private static final List<String> KEYS =
            IntStream.range(0, 200).mapToObj("key-%03d"::formatted).toList();

    private final LocalCluster cluster;

    UpgradedBacklog(LocalCluster cluster) {
        this.cluster = cluster;
        try (Admin admin = admin();
                Producer producer = producer()) {
            admin.topics().create(TOPIC, TopicOptions.none().withQueues(1));
            admin.groups().create(GROUP);
            admin.groups().reset(GROUP, TOPIC, ResetTarget.earliest());
            KEYS.forEach(key -> producer.send(Message.of(TOPIC, key).withKeys(key)));
        }
    }

    private Admin admin() {
        return Admin.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .timeout(TIMEOUT)
                .build();
    }

    private Producer producer() {
        return Producer.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .timeout(TIMEOUT)
                .compressFrom(Integer.MAX_VALUE)
                .build();
    }

    /** Reads the backlog, and commits nothing. */
    void assertComplete() {
        assertCompleteIn(cluster);
    }

    static void assertCompleteIn(LocalCluster cluster) {
        assertEquals(KEYS, keys(cluster, TOPIC));
    }

    /** Reads the keys of a topic, which must ascend in each queue, and returns them sorted. */
    static List<String> keys(LocalCluster cluster, String topic) {
        Map<MessageQueue, List<String>> read = new HashMap<>();
        try (Reader reader = Reader.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .topic(topic)
                .startAt(StartPosition.EARLIEST)
                .timeout(TIMEOUT)
                .open()) {
            cluster.await().until("the end of " + topic, TIMEOUT, () -> {
                reader.poll(Duration.ofMillis(100))
                        .forEach(message -> read.computeIfAbsent(message.queue(), _ -> new ArrayList<>())
                                .addAll(message.keys()));
                return reader.isAtEnd();
            });
        }
        assertEquals(cluster.spec().rings(), read.size());
        read.values().forEach(keys -> assertEquals(keys.stream().sorted().toList(), keys));
        return read.values().stream().flatMap(List::stream).sorted().toList();
    }

    /** Checks that upgraded nodes, before {@code finalize}, neither delete the backlog nor move it into files that the way back would ignore. */
    void assertKeepsItsSegment() {
        try (Admin admin = admin()) {
            admin.settings().change(SHORT_LOG);
            for (int snapshot = 0; snapshot < 3; snapshot++) {
                ShortLog.fill(cluster);
                new AdminTool(cluster).untilDone("snapshot");
            }
            assertFalse(cluster.await()
                    .holds(
                            Duration.ofSeconds(15),
                            () -> nodes().anyMatch(node ->
                                    rings().anyMatch(ring -> !hasFirstSegment(node, ring) || hasPacks(node, ring)))));
            admin.settings().reset(List.copyOf(SHORT_LOG.keySet()));
        }
    }

    /** Lets the finalized rings release their logs, and reads the backlog from the packs of each node. */
    void assertIsMoved() {
        try (Admin admin = admin()) {
            admin.settings().change(SHORT_LOG);
            ShortLog.lose(cluster);
            AdminTool tool = new AdminTool(cluster);
            nodes().forEach(node -> {
                assertTrue(rings().allMatch(ring -> !hasFirstSegment(node, ring) && hasPacks(node, ring)));
                rings().forEach(ring -> tool.untilDone(
                        "transfer-leader", ring, "--to", cluster.spec().nodeName(node)));
                assertComplete();
                assertEquals(1, admin.messages().byKey(TOPIC, KEYS.get(0)).size());
            });
            tool.untilDone("verify");
        }
    }

    private static IntStream nodes() {
        return IntStream.range(0, ClusterSpec.NODES);
    }

    private Stream<String> rings() {
        return cluster.spec().ringNames().stream();
    }

    private boolean hasFirstSegment(int node, String ring) {
        return Files.exists(cluster.spec().dataDir(node).resolve("%s/raft/commitlog/%020d".formatted(ring, 0)));
    }

    private boolean hasPacks(int node, String ring) {
        return Stream.of(Objects.requireNonNull(cluster.spec()
                        .dataDir(node)
                        .resolve(ring + "/state")
                        .toFile()
                        .list()))
                .anyMatch(name -> name.endsWith(".pack"));
    }
}
