package io.ringmq.broker.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.ArchiveCommand;
import io.ringmq.broker.state.ArchiveIndex;
import io.ringmq.broker.state.Block;
import io.ringmq.broker.state.Entry;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.ResultSink;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.WireMessages;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.state.RocksOptions;
import io.ringmq.store.state.RocksStateStore;
import io.ringmq.store.state.StateStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies a year of rounds for 10,000 queues to a state on RocksDB, and 30 more, in each of which the oldest expires. It compares the heap and the load time of that
 * state with those of one without an archive. Each step runs in a JVM of its own with a heap of 256 MiB.
 * {@code -Dringmq.archive.rounds=8760} makes the rounds hourly instead of daily.
 */
@EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
class ArchiveYearTest {
    private static final int TOPICS = 100;
    private static final int QUEUES = 100;
    private static final int EXPIRED_ROUNDS = 30;
    private static final long YEAR_MS = TimeUnit.DAYS.toMillis(365);
    private static final long START_MS = 1_700_000_000_000L;

    @TempDir
    Path directory;

    @Test
    void theHeapAndTheStartDoNotGrowWithTheArchive() throws Exception {
        int rounds = Integer.getInteger("ringmq.archive.rounds", 365);
        long[] without = measure(0);
        long[] with = measure(rounds);
        System.out.printf(
                "without and with %d rounds: heap %d and %d KiB, load %d and %d ms of processor time, state %d and %d MiB%n",
                rounds, without[0] >> 10, with[0] >> 10, without[1], with[1], without[2] >> 20, with[2] >> 20);
        assertTrue(with[0] - without[0] <= (long) TOPICS * QUEUES * 64, "only the queues may take heap");
        assertTrue(with[1] <= without[1] + 500, "loading must not read the blocks");
    }

    /** Returns the heap in bytes, the median load time in milliseconds, and the size on disk. */
    private long[] measure(int rounds) throws IOException, InterruptedException {
        Path state = directory.resolve("state-" + rounds);
        System.out.println(run("write", state, rounds));
        List<long[]> loads = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            loads.add(Arrays.stream(run("load", state, rounds).split(" "))
                    .mapToLong(Long::parseLong)
                    .toArray());
        }
        loads.sort(Comparator.comparingLong(figures -> figures[1]));
        try (Stream<Path> files = Files.list(state)) {
            return new long[] {
                loads.get(1)[0],
                loads.get(1)[1],
                files.mapToLong(file -> file.toFile().length()).sum()
            };
        }
    }

    private static String run(String step, Path state, int rounds) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ArchiveYearTest.class.getName(),
                        step,
                        state.toString(),
                        Integer.toString(rounds))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, process.waitFor(), output);
        return output.substring(output.lastIndexOf('\n') + 1);
    }

    public static void main(String[] args) {
        int rounds = Integer.parseInt(args[2]);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long startNanos = threads.getCurrentThreadCpuTime();
        try (StateStore store =
                RocksStateStore.open(Path.of(args[1]), new RocksOptions(32 << 20, 32 << 20), () -> {})) {
            RingParts state = RingParts.load(store, ApplyListener.NONE);
            long loadMs = TimeUnit.NANOSECONDS.toMillis(threads.getCurrentThreadCpuTime() - startNanos);
            if (args[0].equals("write")) {
                write(state, rounds);
                System.out.println(rounds + " rounds took "
                        + TimeUnit.NANOSECONDS.toMillis(threads.getCurrentThreadCpuTime()) + " ms to apply");
                return;
            }
            ManagementFactory.getMemoryMXBean().gc();
            long heapBytes =
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            assertFindsEveryRound(state, rounds);
            System.out.println(heapBytes + " " + loadMs);
        }
    }

    private static void assertFindsEveryRound(RingParts state, int rounds) {
        int topicId =
                Objects.requireNonNull(state.shared().find("t" + (TOPICS - 1))).id();
        assertEquals(
                rounds,
                state.shared()
                        .archive()
                        .index()
                        .blocks(topicId, QUEUES - 1, 0, rounds + 1)
                        .size());
    }

    private static void write(RingParts state, int rounds) {
        apply(state, List.of(new FeatureLevel.Raise(FeatureLevel.LEVEL_4).toRecord()));
        for (int topic = 0; topic < TOPICS; topic++) {
            TopicConfig config = TopicConfig.of("t" + topic, QUEUES);
            List<ProposedRecord> records = new ArrayList<>();
            records.add(Records.putTopic(
                    rounds == 0 ? config : config.withAttributes(Map.of("ringmq.retention", "365d")), false));
            // A queue cannot expire beyond its end.
            for (int i = 0; i < QUEUES * EXPIRED_ROUNDS; i++) {
                records.add(Records.message(WireMessages.message(config.name(), i % QUEUES, START_MS, "")));
            }
            apply(state, records);
        }
        Random random = new Random(1);
        for (int round = 0; round < rounds + EXPIRED_ROUNDS; round++) {
            for (RetainedTopic topic : state.shared().archive().topics()) {
                apply(
                        state,
                        List.of(pack(topic, round, YEAR_MS / rounds, random).toRecord()));
                if (round >= rounds) {
                    expire(state, topic, round - rounds + 1);
                }
            }
            if (round >= rounds) {
                state.fold().flush();
            }
        }
        state.fold().flush();
    }

    /** Expires the blocks before an offset, with the lookups that the leader needs for that. */
    private static void expire(RingParts state, RetainedTopic topic, long offset) {
        ArchiveIndex index = state.shared().archive().index();
        long position = Long.MAX_VALUE;
        List<ArchiveCommand.QueueStart> starts = new ArrayList<>();
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            position = Math.min(
                    position,
                    Objects.requireNonNull(index.blockFrom(topic.id(), queueId, offset))
                            .position());
            starts.add(new ArchiveCommand.QueueStart(queueId, offset));
        }
        Pack first = Objects.requireNonNull(index.packAt(topic.id(), position));
        apply(
                state,
                List.of(new ArchiveCommand.Expire(topic.name(), topic.revision(), first.start(), starts).toRecord()));
    }

    private static ArchiveCommand pack(RetainedTopic topic, long round, long roundMs, Random random) {
        Pack.Point start = topic.extent().end();
        List<Block> blocks = new ArrayList<>();
        int bytes = 0;
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            int size = 40_000 + random.nextInt(20_000);
            long firstMs = START_MS + round * roundMs + random.nextInt(60_000);
            long physicalOffset = (round << 30) + random.nextInt(1 << 20);
            blocks.add(new Block(
                    queueId,
                    round,
                    round + 1,
                    start.position() + bytes,
                    size,
                    2 * size,
                    random.nextInt(),
                    new Block.Span(firstMs, firstMs + random.nextInt(3_600_000)),
                    new Block.Span(physicalOffset, physicalOffset + random.nextInt(1 << 29))));
            bytes += size;
        }
        return new ArchiveCommand.AddPack(
                1, topic.name(), new Pack(topic.id(), start, bytes, random.nextLong()), blocks);
    }

    private static void apply(RingParts state, List<ProposedRecord> records) {
        long index = state.shared().appliedIndex() + 1;
        Entry.of(index, index << 20, records).applyTo(state, ResultSink.NONE);
        state.fold().endOfRun();
    }
}
