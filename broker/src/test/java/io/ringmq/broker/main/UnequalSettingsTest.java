package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.raft.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes in this JVM found a ring, and one of them has a different binding setting. */
@Timeout(180)
@Tag("slow")
class UnequalSettingsTest {
    @ParameterizedTest
    @CsvSource({"segmentBytes, 8MiB, 16MiB", "clusterName, Test, Prod"})
    void theDifferingNodeIsRefusedAndJoinsOnceItIsCorrected(String key, String right, String odd, @TempDir Path dir) {
        try (Nodes nodes = new Nodes(dir, key + "=" + right)) {
            nodes.start(0);
            nodes.start(1);
            nodes.set(key + "=" + odd).start(2);
            Polling.until("the third node is refused", () -> nodes.failures().containsKey(2));
            nodes.stop(2);
            Throwable refusal = assertInstanceOf(
                    BrokerProcess.SettingsConflictException.class,
                    nodes.failures().remove(2));
            assertTrue(
                    String.valueOf(refusal.getMessage()).contains(key + " is " + odd + " here and " + right + " on"));

            nodes.set(key + "=" + right).start(2);

            Polling.until("a new ring with the latest level", () -> hasLatestLevel(nodes.dataDir(2)));
            assertEquals(Map.of(), nodes.failures());
        }
    }

    private static boolean hasLatestLevel(Path data) {
        try {
            return Files.readString(data.resolve("IDENTITY")).startsWith("ringmq-node " + FeatureLevel.LATEST + "\n");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
