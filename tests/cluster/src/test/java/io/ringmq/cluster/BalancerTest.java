package io.ringmq.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class BalancerTest {
    private final ClusterSpec spec = ClusterSpec.defaults(Path.of("/c"))
            .withOneAddress()
            .withPorts(9876, 20_000)
            .withRings(2)
            .withPlacement(new Placement("10.1.0.1", List.of("10.1.0.11", "10.1.0.12", "10.1.0.13"), ""));

    @Test
    void substitutesAllExampleValuesForEachRing() throws IOException {
        List<String> lines = lines(spec);
        assertEquals(
                List.of(),
                lines.stream()
                        .filter(line -> line.matches(".*(192\\.0\\.2|5557|1091|ssl|/opt).*"))
                        .toList());
        assertTrue(
                lines.containsAll(List.of(
                        "frontend ring-1",
                        "bind 10.1.0.1:20025",
                        "bind 10.1.0.1:20023",
                        "server n2 10.1.0.13:20221 port 20201",
                        "option httpchk GET /leader?ring=ring-1",
                        "server n2 10.1.0.13:20201")),
                lines::toString);
        assertTrue(lines(spec.secured()).stream().anyMatch(line -> line.endsWith("ca-file '/c/tls/authority.pem'")));
    }

    @Test
    void healthChecksFollowTheElectionTimeout() throws IOException {
        assertTrue(lines(spec).contains("timeout check 500ms"));
        List<String> lines = lines(spec.withBrokerKey("electionTimeoutMs", "3000"));
        assertTrue(
                lines.containsAll(List.of(
                        "timeout connect 3000ms",
                        "timeout check 3000ms",
                        "default-server check inter 3000ms fall 1 rise 1")),
                lines::toString);
    }

    @Test
    void brokersAdvertiseAndTrustTheBalancer() {
        String config = spec.brokerConfig(1);
        assertTrue(config.contains("ringAddress=ring-0=10.1.0.1:20015;ring-1=10.1.0.1:20025\n"), config);
        assertTrue(config.contains("proxyProtocolFrom=10.1.0.1\n"), config);
        assertFalse(ClusterSpec.defaults(Path.of("/c")).brokerConfig(1).contains("proxyProtocolFrom"));
    }

    @Test
    void incompatibleSettingsAreRejected() {
        ClusterSpec plain = ClusterSpec.defaults(Path.of("/c"));
        assertThrows(IllegalArgumentException.class, plain.withBrokerKey("httpPort", "none")::withOneAddress);
        assertThrows(IllegalArgumentException.class, plain.withBrokerKey("ringAddress", "mq")::withOneAddress);
        assertThrows(IllegalStateException.class, () -> Balancer.requireSuccessor(spec, plain, true));
        Balancer.requireSuccessor(spec, plain, false);
    }

    private static List<String> lines(ClusterSpec spec) throws IOException {
        return Balancer.config(Path.of("../.."), spec)
                .lines()
                .map(String::strip)
                .filter(line -> !line.startsWith("#"))
                .toList();
    }
}
