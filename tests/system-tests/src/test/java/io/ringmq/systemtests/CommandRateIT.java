package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Times {@code ringmq produce} and {@code ringmq consume} beside {@link SdkLines}, each from the start of its process to the end. */
@LongRun
@Isolated
class CommandRateIT {
    private static final int ROUNDS = Integer.getInteger("ringmq.rate.rounds", 1);

    /** The number of messages and the bytes of each, for every input. */
    private static final String INPUTS =
            System.getProperty("ringmq.rate.inputs", "1000x100,1000000x100,200000x1024,4000x65536");

    @TempDir
    Path dir;

    @Test
    void measuresEachInput() throws IOException, InterruptedException {
        try (ClusterHarness harness = ClusterHarness.start(
                "command-rate",
                spec -> ClusterHarness.calm(spec.withFlush("async").withBrokerKey("segmentBytes", "256MiB")))) {
            harness.cluster().createTopic("warm-up", 8);
            sdk(harness.cluster(), "produce", "warm-up", new SdkLines(1_000_000, 100, true));
            for (String input : INPUTS.split(",", -1)) {
                int[] sizes =
                        Stream.of(input.split("x")).mapToInt(Integer::parseInt).toArray();
                measure(harness.cluster(), new SdkLines(sizes[0], sizes[1], false));
                measure(harness.cluster(), new SdkLines(sizes[0], sizes[1], true));
            }
        }
    }

    private void measure(LocalCluster cluster, SdkLines work) throws IOException, InterruptedException {
        Path input = dir.resolve("in");
        try (PrintWriter lines = new PrintWriter(Files.newBufferedWriter(input))) {
            work.lines().forEach(lines::println);
        }
        double[][] seconds = new double[4][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            String topic = work.count() + "-" + work.bytes() + "-" + work.json() + "-" + round;
            cluster.createTopic(topic, 8);
            cluster.createTopic(topic + "-sdk", 8);
            seconds[0][round] = command(cluster, work, "produce", topic, "--file", input.toString());
            seconds[1][round] = sdk(cluster, "produce", topic + "-sdk", work);
            seconds[2][round] = command(cluster, work, "consume", topic);
            assertEquals(digest(input), digest(dir.resolve("out")), "the bodies of " + topic);
            seconds[3][round] = sdk(cluster, "consume", topic + "-sdk", work);
            assertTrue(Files.readString(dir.resolve("out")).startsWith((long) work.count() * work.bytes() + " "));
        }
        print("produce", work, median(seconds[0]), median(seconds[1]));
        print("consume", work, median(seconds[2]), median(seconds[3]));
    }

    /** Returns a sum over the bodies of all lines, which does not depend on their order. */
    private static long digest(Path file) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.mapToLong(line ->
                            line.substring(line.indexOf("\"body\":") + 1).hashCode())
                    .sum();
        }
    }

    private static double median(double[] values) {
        return Arrays.stream(values).sorted().toArray()[values.length / 2];
    }

    private static void print(String verb, SdkLines work, double seconds, double sdkSeconds) {
        System.out.printf(
                Locale.ROOT,
                "%s %s: %,.0f a second, the SDK %,.0f, ratio %.2f%n",
                verb,
                work,
                work.count() / seconds,
                work.count() / sdkSeconds,
                sdkSeconds / seconds);
    }

    /** Runs a command as {@code scripts/ringmq} does, but without its build. */
    private double command(LocalCluster cluster, SdkLines work, String... words)
            throws IOException, InterruptedException {
        String script = ". scripts/lib/classpath.sh; run_command_line \"$@\" --timeout 1m";
        List<String> command = new ArrayList<>(List.of("bash", "-c", script + (work.json() ? " --json" : ""), "-"));
        command.addAll(List.of(words));
        return time(cluster, command);
    }

    private double sdk(LocalCluster cluster, String verb, String topic, SdkLines work)
            throws IOException, InterruptedException {
        String path = "tests/system-tests/target/test-classes:"
                + cluster.distribution().commandLine();
        List<String> command = new ArrayList<>(List.of("java", "-Xmx512m", "-cp", path));
        command.add("-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider");
        command.addAll(List.of(SdkLines.class.getName(), verb, topic));
        command.addAll(List.of("" + work.count(), "" + work.bytes(), "" + work.json()));
        return time(cluster, command);
    }

    /** Runs a process with its output in a file, and returns the seconds that it took. */
    private double time(LocalCluster cluster, List<String> command) throws IOException, InterruptedException {
        Files.deleteIfExists(dir.resolve("out"));
        ProcessBuilder process = new ProcessBuilder(command)
                .directory(cluster.distribution().home().toFile())
                .redirectOutput(dir.resolve("out").toFile())
                .redirectError(dir.resolve("err").toFile());
        process.environment().keySet().removeIf(name -> name.startsWith("RINGMQ_"));
        process.environment().put("RINGMQ_CONFIG_DIR", dir.toString());
        process.environment().put("RINGMQ_NAMESRV", cluster.spec().namesrvAddress());
        long startNs = System.nanoTime();
        int exitCode = process.start().waitFor();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        assertEquals(0, exitCode, Files.readString(dir.resolve("err")));
        return seconds;
    }
}
