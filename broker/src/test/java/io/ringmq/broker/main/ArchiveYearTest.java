package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.ArchiveCommand;
import io.ringmq.broker.state.Block;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.WireMessages;
import io.ringmq.raft.Polling;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.FrameInput;
import io.ringmq.store.commitlog.FrameType;
import io.ringmq.store.disk.NioDisk;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.record.RecordFormat;
import io.ringmq.store.state.RocksOptions;
import io.ringmq.store.state.RocksStateStore;
import io.ringmq.store.state.StateStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares two nodes with heaps of 256 MiB whose logs got a message a day for each of 10,000 queues, for 395 days. One
 * log also has the records of a daily round, whose packs are sparse files. Each node applies its log and deletes it, and the
 * one with the archive expires the first 30 days and sweeps them from the store.
 */
@EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
class ArchiveYearTest {
    private static final int TOPICS = 100;
    private static final int QUEUES = 100;
    private static final int KEPT_DAYS = 365;
    private static final int DAYS = KEPT_DAYS + 30;
    private static final int STARTS = 5;
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final String MEASURED = "measured ";

    private final Random random = new Random(1);

    @TempDir
    Path directory;

    /** The time until a node leads its ring and has registered it, and the processor time that it has used by then. */
    private record Start(long wallMs, long cpuMs) {}

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void theHeapAndTheStartDoNotGrowWithTheArchive() throws IOException {
        try (Site without = new Site(false);
                Site with = new Site(true)) {
            for (int i = 1; i <= STARTS; i++) {
                with.restart(i == STARTS);
                without.restart(i == STARTS);
            }
            System.out.println("without an archive: " + without + "\nwith it: " + with);

            assertTrue(with.heapBytes - without.heapBytes <= 4 << 20, "the blocks must take no heap");
            assertTrue(with.median(Start::cpuMs) <= without.median(Start::cpuMs) * 1.3, "a start must not read them");
        }
    }

    /** A ring of one node, and its store. */
    private final class Site implements AutoCloseable {
        private final boolean archives;
        private final Nodes nodes;
        private final Path settings;
        private final Path ring;
        private final Path packs;
        private final int[] topicIds = new int[TOPICS];
        private final List<Start> starts = new ArrayList<>();
        private long heapBytes;

        Site(boolean archives) throws IOException {
            this.archives = archives;
            Path root = Files.createDirectory(directory.resolve(archives ? "with" : "without"));
            Path store = Files.createDirectory(root.resolve("store"));
            nodes = new Nodes(root, "maxLogBytes=16MiB", "archiveUrl=" + (archives ? "file:" + store : "none"));
            nodes.startAlone();
            for (int topic = 0; topic < TOPICS; topic++) {
                nodes.topic("t" + topic, QUEUES, archives ? Map.of("ringmq.retention", KEPT_DAYS + "d") : Map.of());
            }
            // A stop does not flush the state, and a snapshot does.
            nodes.untilDone("snapshot");
            nodes.stop(0);
            settings = nodes.writeSettings(0);
            ring = nodes.dataDir(0).resolve("ring-0");
            try (StateStore state = RocksStateStore.open(ring.resolve("state"), RocksOptions.defaults(), () -> {})) {
                SharedState shared = RingParts.load(state, ApplyListener.NONE).shared();
                Arrays.setAll(
                        topicIds,
                        topic ->
                                Objects.requireNonNull(shared.find("t" + topic)).id());
                packs = Files.createDirectories(store.resolve("ring-0/archive/"
                        + shared.history().origin() + "-" + shared.history().incarnation()));
            }
            appendTheYear();
            applyAndDeleteTheLog();
        }

        private void appendTheYear() throws IOException {
            long firstMs = System.currentTimeMillis() - DAYS * DAY_MS + DAY_MS / 2;
            long[] positions = new long[TOPICS];
            try (CommitLog log = CommitLog.open(
                    new NioDisk(ring.resolve("raft")), RingHosting.logOptions(config(settings)), Runnable::run)) {
                long term = log.term(log.lastIndex());
                for (int day = 0; day < DAYS; day++) {
                    for (int topic = 0; topic < TOPICS; topic++) {
                        long nowMs = firstMs + day * DAY_MS;
                        List<ProposedRecord> records = new ArrayList<>();
                        for (int queueId = 0; queueId < QUEUES; queueId++) {
                            records.add(Records.message(WireMessages.message("t" + topic, queueId, nowMs, "")));
                        }
                        if (archives) {
                            Pack.Point start = new Pack.Point(positions[topic], (long) day * QUEUES);
                            List<Block> blocks = blocks(start, day, nowMs, log.endOffset());
                            Pack pack = upload(topic, start, blocks);
                            records.add(new ArchiveCommand.AddPack(term, "t" + topic, pack, blocks).toRecord());
                            positions[topic] += pack.sizeBytes();
                        }
                        append(log, term, records);
                    }
                }
                log.force();
            }
        }

        private Pack upload(int topic, Pack.Point start, List<Block> blocks) throws IOException {
            int bytes = blocks.stream().mapToInt(Block::sizeBytes).sum();
            Pack pack = new Pack(topicIds[topic], start, bytes, random.nextLong());
            String name =
                    String.format(Locale.ROOT, "%010d-%019d-%s.zst", pack.topicId(), pack.position(), pack.label());
            try (RandomAccessFile file =
                    new RandomAccessFile(packs.resolve(name).toFile(), "rw")) {
                file.setLength(bytes);
            }
            return pack;
        }

        private void applyAndDeleteTheLog() throws IOException {
            try (Node node = new Node(settings)) {
                node.awaitStart();
                // Raft keeps the log that fewer than two snapshots cover.
                for (int snapshot = 0; snapshot < 2; snapshot++) {
                    nodes.remoting(0, 0, Nodes.topicRequest("between-snapshots-" + snapshot, 1, Map.of()));
                    nodes.untilDone("snapshot");
                }
                Polling.until(
                        "the log is deleted",
                        () -> nodes.files(0, "ring-0/raft/commitlog").size() <= 5);
                Polling.until("30 days have expired", () -> !archives || minOffset() == DAYS - KEPT_DAYS);
            }
        }

        private long minOffset() {
            Command request =
                    Command.request(RequestCode.GET_MIN_OFFSET, Map.of("topic", "t" + (TOPICS - 1), "queueId", "0"));
            return OffsetResponseHeader.parse(nodes.remoting(0, 0, request)).offset();
        }

        void restart(boolean measuresHeap) throws IOException {
            try (Node node = new Node(settings)) {
                starts.add(node.awaitStart());
                if (measuresHeap) {
                    Polling.until("the sweep has ended", () -> !archives || countPacks() == TOPICS * KEPT_DAYS);
                    assertEquals(archives, minOffset() == DAYS - KEPT_DAYS);
                    heapBytes = node.heapBytes();
                }
            }
        }

        private int countPacks() {
            // A listing takes long, and the node needs the processor.
            Polling.staysTrue(200, () -> true);
            return Objects.requireNonNull(packs.toFile().list()).length;
        }

        long median(ToLongFunction<Start> figure) {
            return starts.stream().mapToLong(figure).sorted().toArray()[starts.size() / 2];
        }

        @Override
        public String toString() {
            long stateBytes = nodes.files(0, "ring-0/state").stream()
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            return "heap " + (heapBytes >> 10) + " KiB, start " + median(Start::wallMs) + " ms with "
                    + median(Start::cpuMs) + " ms of processor time, state " + (stateBytes >> 20) + " MiB; " + starts;
        }

        @Override
        public void close() {
            nodes.close();
        }
    }

    private List<Block> blocks(Pack.Point start, int day, long nowMs, long physicalOffset) {
        List<Block> blocks = new ArrayList<>();
        long position = start.position();
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            int size = 40_000 + random.nextInt(20_000);
            blocks.add(new Block(
                    queueId,
                    day,
                    day + 1,
                    position,
                    size,
                    2 * size,
                    random.nextInt(),
                    new Block.Span(nowMs, nowMs + random.nextInt(3_600_000)),
                    new Block.Span(physicalOffset, physicalOffset + random.nextInt(10_000))));
            position += size;
        }
        return blocks;
    }

    private static void append(CommitLog log, long term, List<ProposedRecord> records) {
        ByteBuffer body = ByteBuffer.allocate(
                records.stream().mapToInt(RecordFormat::sizeOf).sum());
        records.forEach(record -> RecordFormat.write(record, body));
        log.append(List.of(new FrameInput(log.lastIndex() + 1, term, FrameType.DATA, records.size(), body.flip())));
    }

    private static BrokerConfig config(Path settings) throws IOException {
        return BrokerConfig.load(settings, NodeIdentity::owner);
    }

    /** A process that runs {@link #main}. */
    private static final class Node implements AutoCloseable {
        private final Process process;
        private final BufferedReader errors;

        Node(Path settings) throws IOException {
            process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx256m",
                            "-XX:+UseG1GC",
                            "-XX:+ExitOnOutOfMemoryError",
                            "-Dcom.google.protobuf.use_unsafe_pre22_gencode",
                            "-cp",
                            System.getProperty("java.class.path"),
                            ArchiveYearTest.class.getName(),
                            settings.toString())
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            settings.resolveSibling("node.log").toFile()))
                    .start();
            errors = process.errorReader(StandardCharsets.UTF_8);
        }

        Start awaitStart() throws IOException {
            return new Start(next(), next());
        }

        long heapBytes() throws IOException {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
            return next();
        }

        private long next() throws IOException {
            String line = "";
            while (!line.startsWith(MEASURED)) {
                System.out.print(line.isEmpty() ? "" : line + "\n");
                line = Objects.requireNonNull(errors.readLine(), "the node has ended");
            }
            return Long.parseLong(line.substring(MEASURED.length()));
        }

        @Override
        public void close() throws IOException {
            process.getOutputStream().close();
            assertEquals(0, process.onExit().join().exitValue());
        }
    }

    /** Runs a node until the input ends. Prints its {@link Start}, and then its live heap for each line of input. */
    public static void main(String[] args) throws IOException {
        try (BrokerProcess node = BrokerProcess.start(
                config(Path.of(args[0])), failure -> Runtime.getRuntime().halt(1))) {
            while (!node.isFoundByClients()) {
                Polling.staysTrue(20, () -> true);
            }
            System.err.println(MEASURED + ManagementFactory.getRuntimeMXBean().getUptime());
            System.err.println(MEASURED
                    + ProcessHandle.current()
                            .info()
                            .totalCpuDuration()
                            .orElseThrow()
                            .toMillis());
            while (System.in.read() >= 0) {
                ManagementFactory.getMemoryMXBean().gc();
                System.err.println(MEASURED
                        + ManagementFactory.getMemoryMXBean()
                                .getHeapMemoryUsage()
                                .getUsed());
            }
        }
        System.exit(0);
    }
}
