package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Replicas on small disks that need a copy, while the ring takes sends at its low watermark and much of its disks is packs. */
@LongRun
@Isolated
class RejoinIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int DISK_MIB = 512;
    private static final int BACKLOG_MIB = 250;
    private static final int MESSAGE_BYTES = 256 << 10;
    private static final int MESSAGES_OF_A_MIB = 4;

    /** The ring takes about 3 MiB a second during a copy, so the copy of the packs outlasts the room above the watermark. */
    private static final Duration BETWEEN_MEBIBYTES = Duration.ofMillis(300);

    private static final String COPY_RATE = "8MiB";

    private final Random random = new Random(1);
    private final List<String> orders = new ArrayList<>();

    @Test
    void aWipedNodeRejoinsAndNoSendIsRefused() throws Exception {
        try (NodeDisks disks = new NodeDisks("wiped-disks", DISK_MIB << 20);
                GrpcCluster grpc = start("wiped", disks, COPY_RATE);
                Producer producer = producer(grpc)) {
            LocalCluster cluster = grpc.cluster();
            sendOrders(producer);
            sendClicks(grpc, producer, DISK_MIB);
            int wiped = (cluster.awaitLeader(0) + 1) % ClusterSpec.NODES;
            cluster.kill(wiped);
            cluster.wipe(wiped);
            cluster.startNode(wiped);
            AdminTool tool = new AdminTool(cluster);
            tool.untilDone("remove", cluster.spec().raftAddress(wiped), "--yes");
            CompletableFuture<?> added = CompletableFuture.runAsync(
                    () -> tool.untilDone("add", cluster.spec().raftAddress(wiped)));
            sendClicksUntil(grpc, producer, added::isDone);
            added.join();

            assertServesTheBacklog(grpc, wiped);
        }
    }

    /** The first time, its old files are a log that no snapshot covers. The second time they are mostly the packs of an earlier backlog. */
    @Test
    void aStaleReplicaMakesRoomForItsCopy() throws Exception {
        try (NodeDisks disks = new NodeDisks("stale-disks", DISK_MIB << 20);
                GrpcCluster grpc = start("stale", disks, "64MiB");
                Producer producer = producer(grpc)) {
            LocalCluster cluster = grpc.cluster();
            sendOrders(producer);
            for (int round = 0; round < 2; round++) {
                int stale = (cluster.awaitLeader(0) + 1) % ClusterSpec.NODES;
                cluster.terminate(stale);
                assertTrue(disks.usedPercent(stale) > 45);
                if (round > 0) {
                    grpc.admin().topics().purge("orders");
                    orders.clear();
                    sendOrders(producer);
                }
                sendClicks(grpc, producer, DISK_MIB);
                long copies = count(cluster, stale, "replaces the local files");
                cluster.startNode(stale);
                sendClicksUntil(grpc, producer, () -> count(cluster, stale, "replaces the local files") > copies);

                assertServesTheBacklog(grpc, stale);
                assertEquals(round, count(cluster, stale, "deletes its packs"));
            }
        }
    }

    private static GrpcCluster start(String name, NodeDisks disks, String copyRate) throws Exception {
        GrpcCluster grpc = new GrpcCluster(
                name, false, spec -> disks.under(spec).withBrokerKey("snapshotCopyBytesPerSecond", copyRate));
        grpc.admin().groups().create("readers");
        for (String topic : List.of("orders", "clicks")) {
            grpc.admin().topics().create(topic, TopicOptions.none().withQueues(1));
            grpc.admin().groups().reset("readers", topic, ResetTarget.earliest());
        }
        return grpc;
    }

    private static Producer producer(GrpcCluster grpc) {
        return grpc.producer()
                .idempotent(true)
                .compressFrom(Integer.MAX_VALUE)
                .timeout(Duration.ofSeconds(20))
                .build();
    }

    private Message message(String topic) {
        byte[] body = new byte[MESSAGE_BYTES];
        random.nextBytes(body);
        return Message.of(topic, body);
    }

    private void sendOrders(Producer producer) {
        while (orders.size() < BACKLOG_MIB * MESSAGES_OF_A_MIB) {
            orders.add("order-" + orders.size());
            producer.send(message("orders").withProperty("systest_id", orders.getLast()));
        }
    }

    private void sendClicks(GrpcCluster grpc, Producer producer, int mebibytes) {
        for (int sent = 0; sent < mebibytes; sent++) {
            IntStream.range(0, MESSAGES_OF_A_MIB).forEach(any -> producer.send(message("clicks")));
            grpc.admin().groups().reset("readers", "clicks", ResetTarget.latest());
            grpc.cluster().await().pause(BETWEEN_MEBIBYTES.dividedBy(3));
        }
    }

    private void sendClicksUntil(GrpcCluster grpc, Producer producer, BooleanSupplier condition) {
        grpc.cluster().await().until("the copy", TIMEOUT, () -> {
            sendClicks(grpc, producer, 1);
            grpc.cluster().await().pause(BETWEEN_MEBIBYTES.dividedBy(3));
            return condition.getAsBoolean();
        });
    }

    private void assertServesTheBacklog(GrpcCluster grpc, int node) {
        LocalCluster cluster = grpc.cluster();
        AdminTool tool = new AdminTool(cluster);
        tool.untilDone("verify");
        tool.untilDone("transfer-leader", "ring-0", "--to", cluster.spec().nodeName(node));
        assertEquals(orders, grpc.stored("orders").ids("consumed"));
        assertEquals(List.of(), cluster.deadNodes());
        IntStream.range(0, ClusterSpec.NODES)
                .forEach(each -> assertEquals(0, count(cluster, each, "sends are refused")));
    }

    private static long count(LocalCluster cluster, int node, String text) {
        try (Stream<String> lines =
                Files.lines(cluster.spec().dir().resolve(cluster.spec().nodeName(node) + ".log"))) {
            return lines.filter(line -> line.contains(text)).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
