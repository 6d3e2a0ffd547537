package io.ringmq.bench.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.Placement;
import io.ringmq.cluster.process.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SystemKindTest {
    @ParameterizedTest
    @EnumSource
    void isFoundByItsLabel(SystemKind kind) {
        assertEquals(kind, SystemKind.forLabel(kind.label()));
    }

    @Test
    void anUnknownLabelFailsWithTheListOfLabels() {
        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> SystemKind.forLabel("rocketmq"));
        assertEquals(
                "'rocketmq' is not a known system; choose one of ringmq, rocketmq-dledger, rocketmq-controller, rocketmq-proxy, kafka, kafka-recommended, nats, etcd",
                e.getMessage());
    }

    @Test
    void rejectsUnsupportedFlushModeBeforeStarting(@TempDir Path dir) {
        assertTrue(SystemKind.KAFKA.supports(FlushMode.SYNC));
        assertFalse(SystemKind.KAFKA_RECOMMENDED.supports(FlushMode.SYNC));
        assertFalse(SystemKind.NATS.supports(FlushMode.SYNC));
        Await await = new Await(Clock.systemUTC());
        assertThrows(
                IllegalArgumentException.class,
                () -> SystemKind.ROCKETMQ_DLEDGER.start(dir, FlushMode.SYNC, false, Placement.LOOPBACK, false, await));
        assertFalse(Files.exists(dir.resolve("rocketmq-dledger-sync")));
    }

    @Test
    void rejectsSecuredRunOfSystemWithoutSecurity(@TempDir Path dir) {
        Await await = new Await(Clock.systemUTC());
        IllegalArgumentException e = assertThrows(
                IllegalArgumentException.class,
                () -> SystemKind.NATS.start(dir, FlushMode.ASYNC, true, Placement.LOOPBACK, false, await));
        assertEquals(
                "--secure is for ringmq, rocketmq-controller and kafka, as is --deployed; leave it out for nats",
                e.getMessage());
    }
}
