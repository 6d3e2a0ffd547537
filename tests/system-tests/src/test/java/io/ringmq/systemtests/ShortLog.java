package io.ringmq.systemtests;

import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.ProducerBuilder;
import io.ringmq.client.producer.SendOptions;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.MessageIds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Rings whose retention deletes the log after a few megabytes. */
final class ShortLog {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration BETWEEN_SNAPSHOTS = Duration.ofSeconds(3);
    private static final long SEGMENT_BYTES = 8 << 20;
    private static final int FILLERS = 40;
    private static final String FILLER = "filler";

    private ShortLog() {}

    static ClusterSpec of(ClusterSpec spec) {
        return ClusterHarness.calm(spec)
                .withBrokerKey("segmentBytes", Long.toString(SEGMENT_BYTES))
                .withBrokerKey("maxLogBytes", "16MiB");
    }

    /** Returns when the three first nodes have deleted all that was written before. */
    static void lose(LocalCluster cluster) {
        lose(cluster, sender(cluster));
    }

    /** @param sender a builder that has what the cluster requires of its clients */
    static void lose(LocalCluster cluster, ProducerBuilder sender) {
        try (Producer producer = fillerProducer(cluster, sender)) {
            for (String ring : cluster.spec().ringNames()) {
                Path segment = Path.of(ring, "raft", "commitlog", "%020d".formatted(fill(producer, ring)));
                BooleanSupplier lost = () -> IntStream.range(0, ClusterSpec.NODES)
                        .noneMatch(node ->
                                Files.exists(cluster.spec().dataDir(node).resolve(segment)));
                cluster.await().until("retention", TIMEOUT, () -> {
                    // Raft keeps the log that fewer than two snapshots cover.
                    producer.send(Message.of(FILLER, "between two snapshots"), toRing(producer, ring));
                    new AdminTool(cluster).untilDone("snapshot");
                    return cluster.await().holds(BETWEEN_SNAPSHOTS, lost);
                });
            }
        }
    }

    /** Completes the current segment of every ring, and several more. */
    static void fill(LocalCluster cluster) {
        try (Producer producer = fillerProducer(cluster, sender(cluster))) {
            cluster.spec().ringNames().forEach(ring -> fill(producer, ring));
        }
    }

    /** Returns the offset of the segment that was the last one before. */
    private static long fill(Producer producer, String ring) {
        Message filler = Message.of(FILLER, new byte[1 << 20]);
        SendOptions options = toRing(producer, ring);
        long end = MessageIds.decode(producer.send(filler, options).offsetMessageId())
                .physicalOffset();
        IntStream.range(0, FILLERS).forEach(_ -> producer.send(filler, options));
        return end - end % SEGMENT_BYTES;
    }

    private static SendOptions toRing(Producer producer, String ring) {
        return producer.defaultOptions().withSelector((_, _) -> new MessageQueue(FILLER, ring, 0));
    }

    private static ProducerBuilder sender(LocalCluster cluster) {
        return Producer.builder().nameservers(cluster.spec().namesrvAddress());
    }

    private static Producer fillerProducer(LocalCluster cluster, ProducerBuilder sender) {
        cluster.createTopic(FILLER, 1);
        return sender.timeout(TIMEOUT).compressFrom(Integer.MAX_VALUE).build();
    }
}
