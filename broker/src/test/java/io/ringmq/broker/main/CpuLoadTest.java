package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuLoadTest {
    private final Path proc;
    private final CpuLoad load;
    private DoubleSupplier byJvm = () -> 0.1;
    private long nowNanos;

    CpuLoadTest(@TempDir Path proc) {
        this.proc = proc;
        load = new CpuLoad(proc, () -> byJvm.getAsDouble(), () -> nowNanos);
    }

    @Test
    void aContainerThatItsNeighboursStarveIsSaturated() throws IOException {
        allow("0-2");
        ticks(1_000, 0, 0, 0);
        measure();
        ticks(1_100, 100, 80, 90);
        assertEquals(0.9, measure(), 1e-9);
    }

    @Test
    void processorsThatTheProcessMayNotUseDoNotCount() throws IOException {
        allow("0,2");
        ticks(100, 20, 100, 40);
        assertEquals(0.3, measure(), 1e-9);
    }

    @Test
    void aQuotaThatIsUsedUpCountsOnAnIdleMachine() throws IOException {
        byJvm = () -> 0.95;
        allow("0-2");
        ticks(100, 10, 10, 10);
        assertEquals(0.95, measure());
    }

    @Test
    void aMeasurementThatFailsThrowsNothing() {
        assertEquals(0.1, measure(), "without the kernel's counters");
        byJvm = () -> {
            throw new NumberFormatException("max");
        };
        assertEquals(0, measure());
    }

    private double measure() {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(250);
        return load.getAsDouble();
    }

    private void allow(String processors) throws IOException {
        Files.createDirectories(proc.resolve("self"));
        Files.writeString(proc.resolve("self/status"), "Cpus_allowed:\t7\nCpus_allowed_list:\t" + processors + "\n");
    }

    private void ticks(int all, int... busy) throws IOException {
        StringBuilder stat = new StringBuilder("cpu  1 1 1 1 1 1 1 1 0 0\n");
        for (int i = 0; i < busy.length; i++) {
            stat.append("cpu%d %d 0 0 %d 0 0 0 0 0 0\n".formatted(i, busy[i], all - busy[i]));
        }
        Files.writeString(proc.resolve("stat"), stat + "intr 5 0 0\n");
    }
}
