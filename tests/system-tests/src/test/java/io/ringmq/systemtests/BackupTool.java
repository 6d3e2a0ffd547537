package io.ringmq.systemtests;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringmq.backup.ObjectStores;
import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.restore.PointSelector;
import io.ringmq.backup.store.ObjectStore;
import io.ringmq.backup.store.StoreUrl;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.Placement;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.JavaCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A prefix in the bucket of an {@link S3Server}, or a directory, and the program {@code ringmq backup} for it. */
record BackupTool(String url, String secretKey, Distribution distribution) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    BackupTool(int port, String prefix) {
        this(
                "s3://" + S3Server.BUCKET + "/" + prefix + "?region=" + S3Server.REGION + "&endpoint=http://127.0.0.1:"
                        + port + "&credentials=environment",
                S3Server.SECRET_KEY,
                Distribution.fromSystemProperty());
    }

    BackupTool(Path directory) {
        this("file:" + directory.toAbsolutePath(), S3Server.SECRET_KEY, Distribution.fromSystemProperty());
    }

    BackupTool withWrongKey() {
        return new BackupTool(url, "wrong", distribution);
    }

    /** Returns the program of another release. */
    BackupTool of(Distribution release) {
        return new BackupTool(url, secretKey, release);
    }

    private Map<String, String> variables() {
        return Map.of(
                "AWS_ACCESS_KEY_ID",
                S3Server.ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY",
                secretKey,
                "AWS_SESSION_TOKEN",
                "",
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    /** Returns a cluster that is backed up here. */
    ClusterSpec backedUp(ClusterSpec spec) {
        String launcher =
                variables().entrySet().stream().map(String::valueOf).collect(Collectors.joining(" ", "env ", ""));
        return spec.withBrokerKey("backupUrl", url())
                .withHeap("256m")
                .withPlacement(new Placement(Placement.LOOPBACK.namesrvHost(), List.of(), launcher));
    }

    /** Returns a cluster that has its archive here, and no backup. */
    ClusterSpec archiving(ClusterSpec spec) {
        return backedUp(spec).withBrokerKey("backupUrl", "none").withBrokerKey("archiveUrl", url());
    }

    ObjectStore open() throws IOException {
        return ObjectStores.open(StoreUrl.parse(url()), variables());
    }

    /** Returns the newest backup of the first ring, which must exist. */
    static RestorePoints newest(ObjectStore store) throws IOException {
        List<BackupId> all = BackupId.list(store, "ring-0");
        return RestorePoints.read(store, all.getLast());
    }

    /** Waits until every ring has a restore point with everything up to now. The rings must be under load. */
    Instant awaitPoint() throws IOException {
        return awaitPoint(() -> {});
    }

    /** Like {@link #awaitPoint()}, with a write for an idle ring, which otherwise has a point only once a minute. */
    Instant awaitPoint(Runnable write) throws IOException {
        Await await = new Await(Clock.systemUTC());
        long nowMs = await.clock().millis();
        write.run();
        try (ObjectStore store = open()) {
            await.until("a restore point", TIMEOUT, () -> {
                await.pause(Duration.ofMillis(500));
                return lastPointMs(store) > nowMs;
            });
            return Instant.ofEpochMilli(lastPointMs(store));
        }
    }

    private static long lastPointMs(ObjectStore store) {
        try {
            Map<String, Long> byRing = new HashMap<>();
            for (BackupId backup : BackupId.list(store)) {
                LogObject point = RestorePoints.read(store, backup).at(PointSelector.LATEST);
                byRing.put(backup.ring(), point == null ? 0 : point.timeMs());
            }
            return byRing.values().stream().min(Long::compare).orElse(0L);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a command on a heap of 256 MiB. Its output goes to the files {@code out} and {@code err} of a directory. */
    Process start(Path dir, String... args) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(JavaCommand.of(
                List.of(
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=" + Integer.getInteger("ringmq.cluster.compilerLevel", 4)),
                distribution.backupCommand(),
                "io.ringmq.backupcli.BackupMain",
                Stream.concat(Stream.of(args), Stream.of("--from", url())).toList()));
        builder.environment().putAll(variables());
        Process process = builder.directory(dir.toFile())
                .redirectOutput(dir.resolve("out").toFile())
                .redirectError(dir.resolve("err").toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return process;
    }

    CommandRun run(Path dir, String... args) throws IOException {
        int exitCode = start(dir, args).onExit().join().exitValue();
        return new CommandRun(exitCode, Files.readString(dir.resolve("out")), Files.readString(dir.resolve("err")));
    }

    /** Restores the first node of a cluster, and returns the time of the restore point. */
    Instant restore(ClusterSpec spec, String... more) throws IOException {
        String[] args = Stream.concat(
                        Stream.of(
                                "restore",
                                "--json",
                                "--config",
                                spec.configFile(0).toString()),
                        Stream.of(more))
                .toArray(String[]::new);
        JsonNode rings = new ObjectMapper().readTree(run(spec.dir(), args).ok());
        return Instant.parse(rings.get(0).get("point").asText());
    }
}
