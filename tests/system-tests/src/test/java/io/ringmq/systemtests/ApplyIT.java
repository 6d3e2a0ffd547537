package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code ringmq apply} and {@code ringmq export}, on nodes with two rings and access control. */
class ApplyIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String SECRET = "secret-of-shop";
    private static final String MATCHES = "The cluster matches the files.\n";
    private static final String PER_RING = """
            ---
            rings: [ring-1]
            settings: {groupExpirySec: 1d}
            topics: {local: {queues: 1}}
            tables: {locks: }
            """;

    private final Distribution distribution = Distribution.fromSystemProperty();
    private final Await await = new Await(Clock.systemUTC());
    private final Path dir = ClusterHarness.directory("apply", await).toAbsolutePath();
    private final List<Daemon> processes = new ArrayList<>();

    @AfterEach
    void stop() {
        processes.forEach(Daemon::kill);
    }

    private Path file(String name, String text) throws IOException {
        Files.createDirectories(dir);
        return Files.setPosixFilePermissions(
                Files.writeString(dir.resolve(name), text), PosixFilePermissions.fromString("rw-------"));
    }

    /** Starts a cluster with an admin key of its own, and does not wait for its rings. */
    private CommandShell start(String name) throws IOException {
        int port = Ports.freeBase(base -> List.of(base, base + 1, base + 12, base + 20, base + 22));
        Daemon node = new Daemon(dir.resolve(name), "n0");
        processes.add(node);
        Path root = file("root.yml", "accessKey: root\nsecretKey: secret-of-root\n");
        List<String> settings = List.of(
                "accessControl=enforcing",
                "rings=ring-0:" + (port + 12) + ",ring-1:" + (port + 22),
                "adminKeyFile=" + file(name + ".key", name.repeat(16)),
                "superUserFile=" + root);
        OneNode.start(distribution, node, port, port + 1, settings).awaitReady("is led by", TIMEOUT, await);
        return CommandShell.of("127.0.0.1:" + port)
                .with("RINGMQ_CREDENTIALS", root)
                .with("ROOT_SECRET", "secret-of-root")
                .with("SHOP_SECRET", SECRET);
    }

    private String apply(String text) throws IOException {
        return "apply " + file("cluster.yaml", text);
    }

    @Test
    void aClusterIsExportedCopiedAndChanged() throws IOException {
        String sample = Files.readString(distribution.home().resolve("tools/cli/src/test/resources/apply/cluster.yaml"))
                + PER_RING;
        CommandShell first = start("first");
        String plan = first.ok(apply(sample));
        assertTrue(plan.contains("create topic 007 ") && plan.contains("create table locks in ring-1"), plan);
        assertEquals(MATCHES, first.ok(apply(sample)));
        String exported = first.ok("export");
        assertFalse((plan + exported).contains(SECRET) || exported.contains("sealed:"), exported);
        stop();

        CommandShell second = start("second");
        second.fails(3, apply(exported) + " --check");
        second.ok(apply(exported));
        assertEquals(exported, second.ok("export"));
        assertEquals(MATCHES, second.ok(apply(sample) + " --prune --check"));
        assertEquals(
                5, second.json("group describe billing").findValue("maxRetries").asInt());
        assertEquals(1, second.json("topic describe prices").get("settings").size());
        assertEquals(1, second.json("topic describe chats").get("queues").size());
        assertEquals("ring-1", second.json("table describe locks").get("ring").asText());

        errorsChangeNothing(second, exported);
        secrets(second, sample);
        secrets(second.with("RINGMQ_KEY_FILE", dir.resolve("second.key")), sample);
        losses(second, sample);
        generatedSecrets(second);
    }

    private void generatedSecrets(CommandShell shell) throws IOException {
        String line = apply("""
                topics: {first: , second: }
                users:
                  mailer:
                    secretFile: mailer.yml
                    rules: [{resource: ["Topic:first", "Topic:second"], allow: Pub}]
                """);
        Path secret = dir.resolve("mailer.yml");
        shell.fails(1, line, "--generate-secrets creates it");
        shell.fails(3, line + " --generate-secrets --check");
        assertFalse(Files.exists(secret));

        shell.ok(line + " --generate-secrets");

        assertEquals(MATCHES, shell.ok(line + " --generate-secrets"));
        CommandShell mailer = shell.with("RINGMQ_CREDENTIALS", secret);
        mailer.ok("produce first hello");
        mailer.ok("produce second hello");
        Files.delete(secret);
        shell.fails(1, line + " --generate-secrets", "mailer.yml");
        assertFalse(Files.exists(secret), "the applications of a user keep its secret");
        shell.fails(
                1,
                apply("users: {a: {secretFile: same}, b: {secretFile: same}}") + " --generate-secrets",
                "give each user its own");
    }

    private void errorsChangeNothing(CommandShell shell, String exported) throws IOException {
        String valid = "groups: {new: }\n";
        shell.fails(1, apply(valid + "topics: {prices: {queues: 3, compacted: true}}"), "yaml:2: ", "in place");
        shell.fails(1, apply(valid + "topics: {no: {compacted: true}}"), "in place");
        shell.fails(1, apply(valid + "tables: {locks: }\nrings: ring-0"), "in place");
        shell.fails(1, apply(valid + "topics: {a: {retention: 30d}}"), "archiveUrl");
        shell.fails(1, apply(valid + "topics: {TBW102: }"), "belongs to the brokers");
        shell.fails(1, apply(valid + "rings: ring-7"), "there is no ring 'ring-7'");
        shell.fails(1, apply(valid + "users: {a: }"), "needs a secret");
        shell.fails(1, apply(valid + "users: {a: {secretVariable: NO_SUCH}}"), "NO_SUCH is not set");
        shell.fails(1, apply(valid + "users: {root: }"), "lock itself out");
        shell.fails(1, apply("groups: {new: , billing: {attributes: {unknown: 1}}}"), "a ring stores only");
        shell.fails(1, apply("groups: {new: , assistants: }"), "lose its progress");
        shell.fails(1, apply(valid + "topics: {chats: {queues: 1}}"), "in place");
        shell.fails(1, apply(valid + "topics: {a: {type: lite, queues: 2}}"), "one queue");
        assertEquals(exported, shell.ok("export"));
    }

    private void secrets(CommandShell shell, String sample) throws IOException {
        CommandShell shop = CommandShell.of(
                        Objects.requireNonNull(shell.variables().get("RINGMQ_NAMESRV")))
                .with("RINGMQ_ACCESS_KEY", "shop");
        String rotated = sample.replace(
                "secretVariable: SHOP_SECRET",
                "secretFile: " + file("shop", "the next one\n").getFileName());
        assertEquals(MATCHES, shell.ok(apply(rotated) + " --keep-secrets"));
        shell.fails(3, apply(rotated) + " --check");
        shop.with("RINGMQ_SECRET_KEY", SECRET).ok("produce orders hello");
        assertEquals("change user shop (a new secret)\nMade 1 change. " + MATCHES, shell.ok(apply(rotated)));
        shop.with("RINGMQ_SECRET_KEY", "the next one").ok("produce orders hello");
        shop.with("RINGMQ_SECRET_KEY", SECRET).fails(1, "produce orders hello");
        shell.ok(apply(sample));
    }

    private void losses(CommandShell shell, String sample) throws IOException {
        shell.run("produce no --queue ring-0:7", "a\nb\nc\n").ok();
        shell.ok("group create reader");
        shell.ok("consume no --group reader --from first --count 1");
        String loss = "Loss: 2 messages of topic no for group reader";
        shell.fails(1, apply("topics: {no: {queues: 4}}"), "group reader may consume in order", "--unordered no");
        shell.fails(1, apply("topics: {no: {queues: 4}}") + " --unordered no", loss, "--yes");
        assertTrue(shell.run(apply("topics: {no: {queues: 9}}") + " --ordered no", "")
                .out()
                .contains("pauses sends"));
        assertTrue(shell.run(apply("topics: {no: {queues: 9}}") + " --unordered no", "")
                .out()
                .contains("moves keys"));
        shell.fails(1, apply("topics: {no: {retention: 1h}}"), "At risk: 2 messages of topic no");
        shell.fails(1, apply("settings: {defaultTopicRetention: 1h}"), "At risk: 2 messages of topic no");
        shell.fails(
                1, apply("topics: {no: {sizeLimit: 1g, whenFull: drop-oldest}}"), "At risk: 2 messages of topic no");
        shell.fails(1, apply("groups: {billing: , audit: }") + " --prune", loss);

        shell.ok("produce chats hello --lite-topic a");
        shell.fails(
                1,
                apply("topics: {chats: {type: lite, attributes: {lite.topic.expiration: 1}}}"),
                "At risk: 1 message of topic chats");

        String less =
                sample.replace("  no:\n", "").replaceAll("(?m)^.*(Group:billing|bytesOut|deleteWhen|audit).*\n", "");
        shell.fails(1, apply(less), "--yes");
        assertTrue(shell.ok(apply(less) + " --yes").contains("still has denials or quotas"));
        assertFalse(shell.ok("acl list shop").contains("Group:billing"));
        shell.fails(3, apply(less) + " --check");
        shell.ok(apply(less) + " --prune-rules --yes");
        assertEquals(MATCHES, shell.ok(apply(less) + " --check"));
        assertTrue(shell.run(apply("topics: {zero: {queues: 0}}") + " --check", "")
                .out()
                .contains("has no queues"));
        shell.fails(1, apply(less) + " --prune", loss, "3 retained messages of topic no");
        assertEquals(3, shell.json("topic describe no").get("messages").asInt());
        assertEquals(
                List.of("reader"),
                shell.json(apply(less) + " --prune --yes").get("lost").findValuesAsText("group"));
        String left = shell.ok("export");
        assertTrue(left.contains("  root:\n") && left.contains("  config:\n"), left);
        Stream.of("'no'", "Group:billing", "bytesOut", "deleteWhen", "audit", "reader")
                .forEach(pruned -> assertFalse(left.contains(pruned), left));
    }

    @Test
    @LongRun
    void aKilledRunOfTenThousandTopicsIsCompletedByTheNext() throws IOException {
        CommandShell shell = start("large");
        String line = apply(IntStream.range(0, 10_000)
                .mapToObj(i -> "  topic-" + (10_000 + i) + ": {queues: 2}\n")
                .collect(Collectors.joining("", "topics:\n", "")));
        shell.fails(3, line + " --check");
        Daemon tool = new Daemon(dir, "tool");
        processes.add(tool);
        String options = " -n " + shell.variables().get("RINGMQ_NAMESRV") + " --credentials " + dir.resolve("root.yml");
        tool.start(JavaCommand.of(
                List.of("-Xmx256m", "-Duser.home=" + dir),
                distribution.commandLine(),
                "io.ringmq.cli.main.RingmqMain",
                List.of((line + options).split(" "))));
        await.until(
                "the first topic",
                TIMEOUT,
                () -> shell.run("topic describe topic-10000", "").exitCode() == 0);
        tool.kill();
        shell.fails(3, line + " --check");

        long startMs = await.clock().millis();
        shell.ok(line);
        assertTrue(await.clock().millis() - startMs < 60_000);
        assertEquals(MATCHES, shell.ok(line));
        assertEquals(
                10_000,
                shell.ok("export").lines().filter("    queues: 2"::equals).count());
    }
}
