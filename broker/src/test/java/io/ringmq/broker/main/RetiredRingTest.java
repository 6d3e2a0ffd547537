package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.Polling;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that still host a retired ring. */
@Timeout(180)
@Tag("slow")
class RetiredRingTest {
    @Test
    void itIsNotCopiedAndDelaysNeitherReadinessNorAStop(@TempDir Path dir) throws Exception {
        try (Nodes nodes =
                new Nodes(dir, "rejoinVolume=/", "stopWaitSec=7d").rings(2).startAll()) {
            retire(nodes);
            nodes.stop(2);
            nodes.wipe(2);
            nodes.start(2);

            Polling.until("n2 is ready", () -> nodes.http(2, "/ready").status() == 200);
            Polling.until(
                    "a balancer that checks the retired ring uses n2",
                    () -> nodes.http(2, "/ready?ring=ring-1").status() == 200);
            nodes.signal(0).get(60, TimeUnit.SECONDS);
            assertEquals(0, nodes.status(2, 1).progress().storedIndex());
            nodes.rings(1).start(0);
        }
    }

    private static void retire(Nodes nodes) {
        for (String stage : List.of("closed", "retired")) {
            Command change = Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                    .withBody(("ringStage=" + stage).getBytes(StandardCharsets.UTF_8));
            Polling.until(
                    "ring-1 is " + stage,
                    () -> nodes.remoting(nodes.awaitLeader(1), 1, change).code() == ResponseCode.SUCCESS);
        }
    }

    @Test
    void itStaysRetiredAfterACrashAlthoughItHasNoLeader(@TempDir Path dir) throws Exception {
        try (Nodes nodes = new Nodes(dir).rings(2).startAll()) {
            retire(nodes);
            Path ring = nodes.dataDir(0).resolve("ring-1");
            Polling.until("n0 has recorded it", () -> Files.exists(ring.resolve("RETIRED")));
            // A crash leaves only what was flushed.
            Path crashed = Files.createDirectory(dir.resolve("crashed"));
            for (Path file : nodes.files(0, "ring-1/state")) {
                Files.copy(file, crashed.resolve(file.getFileName()));
            }
            IntStream.range(0, 3).forEach(nodes::stop);
            Files.move(ring.resolve("state"), dir.resolve("stopped"));
            Files.move(crashed, ring.resolve("state"));

            nodes.start(0);

            assertTrue(Files.exists(ring.resolve("RETIRED")));
        }
    }

    @Test
    void aRingThatIsNotRetiredIsDroppedOnlyIfItHasNeverStarted(@TempDir Path dir) throws Exception {
        try (Nodes nodes = new Nodes(dir, "rejoinVolume=/").rings(2).startAll()) {
            nodes.stop(2);
            nodes.rings(3).start(2);
            nodes.stop(2);
            nodes.rings(2).start(2);
            nodes.stop(2);

            String refusal = assertThrows(
                            UncheckedIOException.class, () -> nodes.rings(1).start(2))
                    .toString();

            assertTrue(refusal.contains("ring-1, which is not retired"), refusal);
            nodes.set("rejoinVolume=none").start(2);
        }
    }
}
