package io.ringmq.bench.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ringmq.cluster.Placement;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class KafkaConfigTest {
    private final KafkaConfig async =
            new KafkaConfig(Path.of("/run/kafka"), 20_000, FlushMode.ASYNC, Placement.LOOPBACK, true);
    private final KafkaConfig sync =
            new KafkaConfig(Path.of("/run/kafka"), 20_000, FlushMode.SYNC, Placement.LOOPBACK, false);

    @Test
    void portsAreUnique() throws IOException {
        List<Integer> ports = KafkaConfig.ports(20_000);
        assertEquals(6, new HashSet<>(ports).size());
        assertEquals("127.0.0.1:20000,127.0.0.1:20001,127.0.0.1:20002", async.bootstrapServers());
        assertEquals(
                "PLAINTEXT://127.0.0.1:20001,CONTROLLER://127.0.0.1:20011",
                properties(async, 1).getProperty("listeners"));
    }

    @Test
    void nodesDifferInIdAndDirectory() throws IOException {
        assertEquals("1", properties(async, 0).getProperty("node.id"));
        assertEquals("3", properties(async, 2).getProperty("node.id"));
        assertEquals("/run/kafka/data/n2", properties(async, 2).getProperty("log.dirs"));
        assertEquals(
                "1@127.0.0.1:20010,2@127.0.0.1:20011,3@127.0.0.1:20012",
                properties(async, 2).getProperty("controller.quorum.voters"));
        assertNotEquals(async.file(0), async.file(1));
    }

    @Test
    void flushesEveryAppendInSyncModeOnly() throws IOException {
        String key = "log.flush.interval.messages";
        assertEquals("1", properties(sync, 0).getProperty(key));
        assertEquals("default", properties(async, 0).getProperty(key, "default"));
    }

    @Test
    void nodesInZonesServeConsumersOfTheirRack() throws IOException {
        Placement zones = new Placement("10.0.3.1", List.of("10.0.0.1", "10.0.1.1", "10.0.2.1"), "");
        Properties node = properties(new KafkaConfig(Path.of("/run/kafka"), 20_000, FlushMode.SYNC, zones, false), 1);

        assertEquals("PLAINTEXT://10.0.1.1:20001,CONTROLLER://10.0.1.1:20011", node.getProperty("listeners"));
        assertEquals("n1", node.getProperty("broker.rack"));
        assertEquals("none", properties(sync, 1).getProperty("replica.selector.class", "none"));
    }

    @Test
    void keepsItsLivenessTimeoutsOnlyIfNodesAreKilled() throws IOException {
        String key = "broker.session.timeout.ms";
        assertEquals("3600000", properties(sync, 0).getProperty(key));
        assertEquals("default", properties(async, 0).getProperty(key, "default"));
    }

    private static Properties properties(KafkaConfig config, int node) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(config.server(node)));
        return properties;
    }
}
