package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds a second ring to three nodes in this JVM, one node at a time. cloudformation/node/lib/rings.sh relies on this
 * behaviour.
 */
@Timeout(180)
@Tag("slow")
class AddedRingTest {
    private static final String NOT_FOUNDED = "\"ring\":\"ring-1\",\"code\":\"not_founded\"";

    @Test
    void ringIsFoundedOnceAllNodesAreConfigured(@TempDir Path dir) throws IOException {
        try (Nodes nodes = new Nodes(dir).startAll()) {
            awaitAllReady(nodes);

            nodes.rings(2);
            for (int node : List.of(0, 1)) {
                nodes.stop(node);
                nodes.start(node);
                Polling.until(
                        "the node is ready without the new ring",
                        () -> nodes.http(node, "/ready?caughtUp=true").status() == 200);
                assertTrue(nodes.http(node, "/health").body().contains(NOT_FOUNDED));
                assertEquals(503, nodes.http(node, "/ready?ring=ring-1").status());
                new Socket(InetAddress.getLoopbackAddress(), nodes.clientPort(node, 1)).close();
            }
            nodes.restart(2);

            awaitAllReady(nodes);
            nodes.awaitHealthy();
            assertEquals(Map.of(), nodes.failures());

            nodes.stop(2);
            Files.move(nodes.dataDir(2).resolve("ring-1"), dir.resolve("lost"));
            nodes.start(2);
            Polling.until("a lost ring is not taken for a new one", () -> {
                String ready = nodes.http(2, "/ready").body();
                return ready.contains("\"ring\":\"ring-1\",\"code\":\"held_back\"");
            });
        }
    }

    @Test
    void aNodeWhoseRingsAreAllNewIsNotReady(@TempDir Path dir) {
        try (Nodes nodes = new Nodes(dir).rings(2)) {
            nodes.start(0);
            Nodes.Page ready = nodes.http(0, "/ready");
            assertEquals(503, ready.status());
            assertTrue(ready.body().contains("\"ring\":\"ring-0\",\"code\":\"no_voter\""), ready.body());
        }
    }

    private static void awaitAllReady(Nodes nodes) {
        Polling.until(
                "all are ready",
                () -> IntStream.range(0, Nodes.FOUNDERS)
                        .allMatch(node -> nodes.http(node, "/ready").body().contains("\"ok\":true")));
    }
}
