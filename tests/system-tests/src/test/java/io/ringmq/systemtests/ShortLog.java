package io.ringmq.systemtests;

import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.ProducerBuilder;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.message.MessageIds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A ring whose retention deletes the log after a few megabytes. */
final class ShortLog {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration BETWEEN_SNAPSHOTS = Duration.ofSeconds(3);
    private static final long SEGMENT_BYTES = 8 << 20;
    private static final int FILLERS = 40;

    private ShortLog() {}

    static ClusterSpec of(ClusterSpec spec) {
        return ClusterHarness.calm(spec)
                .withBrokerKey("segmentBytes", Long.toString(SEGMENT_BYTES))
                .withBrokerKey("maxLogBytes", "16MiB");
    }

    /** Returns when the three first nodes have deleted all that was written before. */
    static void lose(LocalCluster cluster) {
        lose(cluster, Producer.builder().nameservers(cluster.spec().namesrvAddress()));
    }

    /** @param sender a builder that has what the cluster requires of its clients */
    static void lose(LocalCluster cluster, ProducerBuilder sender) {
        cluster.createTopic("filler", 1);
        try (Producer producer =
                sender.timeout(TIMEOUT).compressFrom(Integer.MAX_VALUE).build()) {
            Message filler = Message.of("filler", new byte[1 << 20]);
            long end =
                    MessageIds.decode(producer.send(filler).offsetMessageId()).physicalOffset();
            IntStream.range(0, FILLERS).forEach(any -> producer.send(filler));
            Path segment = Path.of("ring-0", "raft", "commitlog", "%020d".formatted(end - end % SEGMENT_BYTES));
            BooleanSupplier lost = () -> IntStream.range(0, ClusterSpec.NODES)
                    .noneMatch(node -> Files.exists(cluster.spec().dataDir(node).resolve(segment)));
            cluster.await().until("retention", TIMEOUT, () -> {
                // Raft keeps the log that fewer than two snapshots cover.
                producer.send(Message.of("filler", "between two snapshots"));
                new AdminTool(cluster).untilDone("snapshot");
                return cluster.await().holds(BETWEEN_SNAPSHOTS, lost);
            });
        }
    }
}
