package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.raft.Polling;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how long nodes wait after the signal to stop. */
@Timeout(120)
class StopWaitTest {
    private static final int SEVERAL_CHECKS_MS = 600;

    @Test
    void aNodeWaitsForAMissingPeerUnlessAllNodesStop(@TempDir Path dir) throws Exception {
        try (Nodes nodes = new Nodes(dir, "stopWaitSec=3600", "adminKeyFile=none", "electionTimeoutMs=500")) {
            IntStream.range(0, Nodes.FOUNDERS).forEach(nodes::start);
            nodes.awaitLeader(0);
            IntStream.range(0, Nodes.FOUNDERS)
                    .forEach(node -> Polling.until(
                            "it is ready", () -> nodes.http(node, "/ready").status() == 200));
            nodes.signal(0).get(60, TimeUnit.SECONDS);
            CompletableFuture<Void> second = nodes.signal(1);
            Polling.staysTrue(SEVERAL_CHECKS_MS, () -> !second.isDone());
            nodes.start(0);
            second.get(60, TimeUnit.SECONDS);

            CompletableFuture.allOf(nodes.signal(0), nodes.signal(2)).get(60, TimeUnit.SECONDS);
            assertEquals(Map.of(), nodes.failures());
        }
    }

    @Test
    void theWaitEndsInTimeEvenIfACheckHangs() {
        CompletableFuture<List<String>> hanging = new CompletableFuture<>();
        try {
            StopWait.await(List.of(), first -> hanging.join(), 1);
        } finally {
            hanging.complete(List.of());
        }
    }

    @Test
    void aCheckThatHangsEndsAWaitOfAWeek() {
        CompletableFuture<List<String>> hanging = new CompletableFuture<>();
        try {
            StopWait.await(List.of(), first -> first ? List.of("a peer is down") : hanging.join(), 604_800, 1);
        } finally {
            hanging.complete(List.of());
        }
    }
}
