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
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The backlog of a stopped group, which an earlier release has written into the first segment of a ring. */
final class UpgradedBacklog {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TOPIC = "backlog";
    private static final String GROUP = "stopped";
    private static final Map<String, String> SHORT_LOG = Map.of("maxLogBytes", "16MiB");
    private static final List<String> KEYS =
            IntStream.range(0, 200).mapToObj(number -> "key-" + number).toList();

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
        List<String> read = new ArrayList<>();
        try (Reader reader = Reader.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .topic(TOPIC)
                .startAt(StartPosition.EARLIEST)
                .timeout(TIMEOUT)
                .open()) {
            cluster.await().until("the end of the backlog", TIMEOUT, () -> {
                reader.poll(Duration.ofMillis(100)).forEach(message -> read.addAll(message.keys()));
                return reader.isAtEnd();
            });
        }
        assertEquals(KEYS, read);
    }

    /** Checks that upgraded nodes, before {@code finalize}, neither delete the backlog nor move it into files that the way back would ignore. */
    void assertKeepsItsSegment() {
        cluster.createTopic("filler", 1);
        try (Admin admin = admin();
                Producer producer = producer()) {
            admin.settings().change(SHORT_LOG);
            for (int snapshot = 0; snapshot < 3; snapshot++) {
                IntStream.range(0, 20).forEach(any -> producer.send(Message.of("filler", new byte[1 << 20])));
                new AdminTool(cluster).untilDone("snapshot");
            }
            assertFalse(cluster.await()
                    .holds(
                            Duration.ofSeconds(15),
                            () -> nodes().anyMatch(node -> !hasFirstSegment(node) || hasPacks(node))));
            admin.settings().reset(List.copyOf(SHORT_LOG.keySet()));
        }
    }

    /** Lets a finalized ring release its log, and reads the backlog from the packs of each node. */
    void assertIsMoved() {
        try (Admin admin = admin()) {
            admin.settings().change(SHORT_LOG);
            ShortLog.lose(cluster);
            AdminTool tool = new AdminTool(cluster);
            nodes().forEach(node -> {
                assertTrue(!hasFirstSegment(node) && hasPacks(node));
                tool.untilDone(
                        "transfer-leader", "ring-0", "--to", cluster.spec().nodeName(node));
                assertComplete();
                assertEquals(1, admin.messages().byKey(TOPIC, KEYS.get(0)).size());
            });
            tool.untilDone("verify");
        }
    }

    private static IntStream nodes() {
        return IntStream.range(0, ClusterSpec.NODES);
    }

    private boolean hasFirstSegment(int node) {
        return Files.exists(cluster.spec().dataDir(node).resolve("ring-0/raft/commitlog/%020d".formatted(0)));
    }

    private boolean hasPacks(int node) {
        return Stream.of(Objects.requireNonNull(cluster.spec()
                        .dataDir(node)
                        .resolve("ring-0/state")
                        .toFile()
                        .list()))
                .anyMatch(name -> name.endsWith(".pack"));
    }
}
