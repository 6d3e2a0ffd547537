package io.ringmq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

class DeterministicJvmTest {
    private static final String PREFIX = "digest ";

    /** Runs every workload and fault for each given seed, and prints the digests. */
    public static void main(String[] seeds) {
        DeterministicJvm.fixSalt();
        Stream.of(seeds).map(Long::parseLong).map(DeterministicJvmTest::digest).forEach(System.out::println);
    }

    private static String digest(long seed) {
        Catalog catalog = Catalog.all();
        Plan plan = new Plan(
                seed,
                List.copyOf(catalog.workloads().keySet()),
                List.copyOf(catalog.faults().keySet()),
                50);
        Result result = Simulation.run(plan, catalog);
        assertNull(result.failure());
        return PREFIX + result.trace().digest() + " " + orders();
    }

    /** Returns orders that differ between ordinary JVMs, whether or not a trace depends on one. */
    private static String orders() {
        return Set.of("a", "b", "c", "d", "e", "f", "g", "h") + " " + Set.of("a", "b") + " "
                + Set.of(TimeUnit.values());
    }

    @Test
    @EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
    void aSeedGivesTheSameTraceInEveryJvmWhateverRanBefore() throws IOException {
        Process fresh = start("1");
        try {
            // Maven's JVM has the flags, which saves the start of another.
            List<String> used = DeterministicJvm.hasFlags() ? List.of(digest(2), digest(1)) : digests(start("2", "1"));
            assertEquals(digests(fresh), used.subList(1, 2), "./scripts/simulate --twice finds the difference");
            assertNotEquals(used.get(0), used.get(1));
        } finally {
            fresh.destroy();
        }
    }

    private static Process start(String... seeds) throws IOException {
        return DeterministicJvm.builder(DeterministicJvmTest.class, List.of(seeds))
                .redirectErrorStream(true)
                .start();
    }

    private static List<String> digests(Process jvm) throws IOException {
        String output = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, jvm.onExit().join().exitValue(), output);
        return output.lines().filter(line -> line.startsWith(PREFIX)).toList();
    }
}
