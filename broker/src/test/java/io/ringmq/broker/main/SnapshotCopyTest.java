package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica that lacks entries which the leader has truncated reaches the leader's state while a producer sends. */
@Timeout(180)
@Tag("slow")
class SnapshotCopyTest {
    private static final int SEGMENT_BYTES = 8 << 20;
    private static final int MESSAGE_BYTES = 64 << 10;
    private static final int ROUND = 100;
    private static final int JOINER = Nodes.FOUNDERS;

    private Nodes nodes;
    private RingClient client;
    private int follower;

    @BeforeEach
    void start(@TempDir Path dir) {
        nodes = new Nodes(dir, "snapshotEveryBytes=4MiB").startAll();
        client = new RingClient(nodes, "snapshots");
        client.createTopic(0);
        client.send("before", ROUND, MESSAGE_BYTES);
        follower = (nodes.awaitLeader(0) + 1) % Nodes.FOUNDERS;
    }

    @AfterEach
    void stop() {
        client.close();
        nodes.close();
    }

    @Test
    void aFollowerThatWasStoppedCatchesUp() {
        nodes.stop(follower);
        truncateTheLog();

        client.sendDuring(MESSAGE_BYTES, () -> {
            nodes.start(follower);
            nodes.awaitHealthy();
        });

        assertHasEverything(follower);
    }

    @Test
    void anEmptyNodeReplacesAFollower() {
        truncateTheLog();

        client.sendDuring(MESSAGE_BYTES, () -> {
            nodes.start(JOINER);
            nodes.done("replace", Nodes.name(follower), nodes.raftAddress(JOINER), "--yes");
            assertTrue(hasSnapshot(JOINER), "it got its log without a copy");
            nodes.stop(follower);
        });

        assertHasEverything(JOINER);
    }

    /** A snapshot truncates the log up to the snapshot before it. */
    private void truncateTheLog() {
        for (String round : List.of("missed1", "missed2")) {
            client.send(round, ROUND, MESSAGE_BYTES);
            nodes.untilDone("snapshot", "--node", Nodes.name(nodes.awaitLeader(0)));
        }
        assertTrue(hasSnapshot(nodes.awaitLeader(0)));
    }

    /** Asserts that the replica serves its copy once the former leader is gone. */
    private void assertHasEverything(int replica) {
        int leader = nodes.awaitLeader(0);
        Polling.until("both have the same log", () -> {
            Map<Path, Long> checksums = checksums(leader);
            return !checksums.isEmpty() && checksums.equals(checksums(replica));
        });
        if (leader != replica) {
            nodes.untilDone("transfer-leader", "ring-0", "--to", Nodes.name(replica));
            nodes.stop(leader);
        }
        assertEquals(client.acknowledged(), client.stored());
    }

    private boolean hasSnapshot(int node) {
        return nodes.files(node, "ring-0/snapshots").stream()
                .anyMatch(path -> String.valueOf(path.getFileName()).matches("\\d{20}"));
    }

    /** Returns the checksums of the non-empty segments. A segment that is not full is padded with zeros. */
    private Map<Path, Long> checksums(int node) {
        Map<Path, Long> checksums = new TreeMap<>();
        for (Path segment : nodes.files(node, "ring-0/raft/commitlog")) {
            try {
                checksums.put(segment.getFileName(), checksum(Files.readAllBytes(segment)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        checksums.values().removeAll(Set.of(checksum(new byte[0])));
        return checksums;
    }

    private static long checksum(byte[] segment) {
        CRC32C crc = new CRC32C();
        crc.update(Arrays.copyOf(segment, SEGMENT_BYTES));
        return crc.getValue();
    }
}
