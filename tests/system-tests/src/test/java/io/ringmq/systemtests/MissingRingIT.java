package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringmq.cli.main.CommandTree;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.HttpGetResult;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Runs every command, and the HTTP API, while the only node of ring-1 is down. Then the ring returns with differences. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MissingRingIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** The commands that name the ring, do not end with 0, and change nothing. A word with a dot is a file. */
    private static final List<String> INCOMPLETE =
            """
            produce only1 x; consume only1; consume both; consume both --count 1; consume both --ring ring-1; consume both -q ring-1:0
            table get locks1 a; table put locks1 a 1; table delete locks1 a; table range locks1; table watch locks1 --count 1
            lite list chats1; lite describe chats1 a; lite reset billing chats1 a --to first --yes; produce chats1 x --lite-topic a
            topic list; topic describe both; topic history both; topic senders both; topic purge both --yes; topic delete both --yes
            topic create fresh; topic create locks1 --ring ring-0; topic create fresh --lite --ring ring-0; topic change both --retention 30d --yes
            table list; table describe locks0; table create fresh; table create fresh --ring ring-0; table drop locks0 --yes
            group list; group describe billing; group explain billing; group history billing; group create fresh
            group change billing --max-retries 3; group reset billing both --to last --yes; group delete billing --yes
            dead-letters list; dead-letters resend billing --all --yes; dead-letters dismiss billing --all --yes
            group park billing both --ring ring-1 --queue 0 --offset 0; timed list both; timed count both; timed recall both --key k --yes
            loss list; loss dismiss; message both --key k
            user list; user describe shop; user create fresh --secret-file fresh.yml --generate; acl list; acl allow shop Pub Topic:both
            quota list; quota set topic both --messages-in 1000; quota delete topic both
            setting list; setting describe fileReservedTime; setting change fileReservedTime=100 --yes; setting reset fileReservedTime --yes
            apply cluster.yaml --yes; export; doctor; cluster status; cluster check-rings ring-0; cluster spread both --yes
            cluster add-ring ring-2; cluster retire-ring ring-0 --yes
            migrate plan; migrate prepare; migrate status; migrate switch both; migrate back both; migrate finish
            admin status; admin verify; admin snapshot; admin snapshot --ring ring-1; admin finalize --yes; admin rebalance-leaders
            admin rolling-restart --dry-run --wait; admin maintenance on n0; admin transfer-leader ring-1
            admin add 127.0.0.1:1; admin add-learner 127.0.0.1:1; admin promote n0; admin remove n0 --yes; admin replace n0 127.0.0.1:1 --yes
            admin users import --file acl.yml; admin users copy --to ring-0
            """.lines().flatMap(line -> Stream.of(line.split("; "))).toList();

    /** The commands that need only ring-0. */
    private static final List<String> COMPLETE = List.of(
            "produce both x",
            "consume both --ring ring-0",
            "consume both -q ring-0:0",
            "consume locks0",
            "table put locks0 a 1",
            "lite list chats0",
            "topic list --ring ring-0",
            "admin snapshot --ring ring-0",
            "admin maintenance off n0",
            "cluster status --ring ring-0",
            "cluster retire-ring ring-1 --lost --dry-run");

    /** The commands that change the running rings, name the missing one, and do not end with 0. */
    private static final List<String> URGENT = List.of(
            "acl deny shop Pub Topic:secret --yes",
            "acl remove shop Topic:other --yes",
            "user change shop --disable",
            "user delete shop --yes",
            "admin users set-super --file root.yml");

    /** The commands that ask no ring, with their subcommands. */
    private static final List<String> LOCAL = List.of(
            "dev",
            "broker",
            "namesrv",
            "jcmd",
            "version",
            "completion",
            "profile",
            "backup",
            "admin unsafe-recover",
            "admin users preview",
            "cluster init",
            "cluster add-node",
            "cluster haproxy",
            "cluster renew",
            "cluster secrets",
            "cluster metrics-token",
            "migrate settings");

    private final Await await = new Await(Clock.systemUTC());
    private final Path dir = ClusterHarness.directory("missing-ring", await).toAbsolutePath();
    private final int port = Ports.freeBase(base -> Stream.of(0, 1, 2, 3, 12, 20, 30, 31, 32, 42, 50)
            .map(offset -> base + offset)
            .toList());
    private final List<Daemon> nodes = List.of(new Daemon(dir, "n0"), new Daemon(dir, "n1"));
    private final CommandShell shell = CommandShell.of("127.0.0.1:" + port)
            .with("RINGMQ_CREDENTIALS", dir.resolve("root.yml"))
            .with("RINGMQ_KEY_FILE", dir.resolve("admin.key"));

    @BeforeAll
    void start() throws IOException {
        Files.createDirectories(dir);
        write("root.yml", "accessKey: root\nsecretKey: secret-of-root\n");
        write("admin.key", "0123456789abcdef".repeat(4));
        write("cluster.yaml", "topics: {fresh: }\n");
        write("acl.yml", "accounts:\n- {accessKey: imported, secretKey: secret-of-imported}\n");
        start(0);
        start(1);
        until("cluster status", run -> run.exitCode() == 0 && run.out().contains("ring-1"));
        for (int ring = 0; ring < 2; ring++) {
            shell.ok("table create locks" + ring + " --ring ring-" + ring);
            shell.ok("topic create chats" + ring + " --lite --ring ring-" + ring);
        }
        shell.ok("topic create both --queues 1");
        shell.ok("topic create only1 --ring ring-1");
        shell.ok("group create billing");
        shell.ok("user create shop --generate --secret-file " + dir.resolve("shop.yml"));
        shell.ok("acl allow shop Pub Topic:only1");
        shell.ok("acl allow shop Pub Topic:other");
        shell.ok("produce both first --queue ring-0:0");
    }

    @AfterAll
    void stop() {
        nodes.forEach(Daemon::kill);
    }

    private void write(String name, String text) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(dir.resolve(name), text), PosixFilePermissions.fromString("rw-------"));
    }

    private void start(int node) throws IOException {
        int base = port + 30 * node;
        List<String> settings = List.of(
                "rings=ring-" + node + ":" + (base + 12),
                "namesrvAddr=127.0.0.1:" + port,
                "httpPort=" + (base + 2),
                "accessControl=enforcing",
                "adminKeyFile=" + dir.resolve("admin.key"),
                "superUserFile=" + dir.resolve("root.yml"));
        OneNode.start(Distribution.fromSystemProperty(), nodes.get(node), base, base + 1, settings)
                .awaitReady("is led by", TIMEOUT, await);
    }

    /** Runs a command without {@code --timeout}, with which some would wait for the ring. */
    private CommandRun run(String line) {
        return CommandRun.of(
                shell.variables(),
                "",
                Stream.of(line.split(" "))
                        .map(word ->
                                word.matches("\\w+\\.ya?ml") ? dir.resolve(word).toString() : word)
                        .toArray(String[]::new));
    }

    private void until(String line, Predicate<CommandRun> wanted) {
        assertTrue(await.holds(TIMEOUT, () -> wanted.test(run(line))), () -> line + ": " + run(line));
    }

    private static boolean namesTheRing(CommandRun run) {
        return run.exitCode() != 0 && run.exitCode() != 2 && (run.out() + run.err()).contains("ring-1");
    }

    @Test
    @Order(1)
    void everyCommandHasAnEntry() {
        List<String> lines =
                Stream.of(INCOMPLETE, COMPLETE, URGENT).flatMap(List::stream).toList();
        assertEquals(
                List.of(),
                CommandTree.leaves()
                        .filter(command -> LOCAL.stream().noneMatch(local -> (command + " ").startsWith(local + " ")))
                        .filter(command -> lines.stream().noneMatch(line -> (line + " ").startsWith(command + " ")))
                        .toList());
    }

    @Test
    @Order(2)
    void topicsInOneRingAreNoDifferenceAndStayThere() {
        String report = run("doctor").out();
        assertFalse(
                report.contains("-differ]") || report.contains("[not-c") || report.contains("[topic-split]"), report);
        assertFalse(shell.ok("cluster status").contains("chats"));
        assertEquals(2, digests(0).size());
        assertEquals(digests(0), digests(1));
        shell.fails(1, "topic create locks1 --ring ring-0", "exists in ring ring-1");
        shell.fails(1, "topic create chats1 --ring ring-0", "exists in ring ring-1");
    }

    @Test
    @Order(3)
    void nothingIncompleteSucceeds() {
        String before = contents();
        nodes.get(1).kill();
        until("topic list", run -> run.err().contains("retire-ring ring-1 --lost"));

        // Some commands wait a few seconds for the ring.
        ExecutorService threads = Executors.newFixedThreadPool(32);
        List<String> wrong = INCOMPLETE.stream()
                .map(line -> CompletableFuture.supplyAsync(() -> Map.entry(line, run(line)), threads))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .filter(result -> !namesTheRing(result.getValue())
                        || result.getValue().err().contains("create it")
                        || (result.getKey().contains("create")
                                && result.getKey().startsWith("t")
                                && result.getValue().err().contains("use --ring")))
                .map(result -> "\n" + result)
                .toList();
        threads.shutdown();

        assertEquals(List.of(), wrong);
        assertEquals(before, contents());
        assertEquals("first\n", run("consume both").out());
        COMPLETE.forEach(shell::ok);
    }

    private List<String> digests(int node) {
        return HttpGetResult.get("127.0.0.1:" + (port + 30 * node + 2), "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("ringmq_digest"))
                .map(line -> line.substring(line.lastIndexOf(' ')))
                .toList();
    }

    private String contents() {
        return Stream.of("topic list", "group list", "user list", "quota list")
                        .map(list -> shell.json(list + " --ring ring-0").findValuesAsText("name"))
                        .toList()
                + shell.ok("acl list --ring ring-0")
                + shell.ok("setting list --ring ring-0")
                + shell.json("topic describe both --ring ring-0").path("settings");
    }

    @Test
    @Order(4)
    void theApiSaysTheSame() throws IOException {
        await.until(
                "the console's notice", TIMEOUT, () -> http("topics", "").body().contains("--lost"));
        String before = contents();
        for (String read : List.of(
                "topics",
                "groups",
                "users",
                "tables",
                "overview",
                "topic/history?name=both",
                "topic/backlogs?name=both",
                "group/backlogs?name=billing",
                "ring/backlogs",
                "group/explain?name=billing")) {
            assertTrue(unavailable(read, "", "incomplete").has("data"), read);
        }
        Map.of(
                        "create-topic", "{'name':'locks1','rings':['ring-0']}",
                        "delete-topic", "{'name':'both'}",
                        "create-group", "{'name':'fresh'}",
                        "change-setting", "{'key':'fileReservedTime','value':'100'}",
                        "change-user", "{'name':'shop','superUser':true}",
                        "set-policy", "{'user':'shop','resource':'Topic:both','actions':['Pub']}")
                .forEach((action, body) -> unavailable("actions/" + action, body, "unavailable"));
        assertEquals(before, contents());
        assertEquals(200, http("table?name=locks0", "").statusCode());
        assertTrue(http("actions/rolling-restart", "{'dryRun':true}")
                .body()
                .contains("ring-1: all of its nodes are down"));
        assertEquals(
                200,
                http("actions/change-group", "{'name':'billing','rings':['ring-0']}")
                        .statusCode());

        JsonNode partial =
                unavailable("actions/delete-policy", "{'user':'shop','resource':'Topic:only1'}", "incomplete");
        assertTrue(partial.at("/data/rings/0/error").isNull(), partial.toString());
    }

    private JsonNode unavailable(String target, String body, String code) {
        HttpResponse<String> response = http(target, body);
        assertEquals(503, response.statusCode(), target + ": " + response.body());
        try {
            JsonNode json = new ObjectMapper().readTree(response.body());
            assertEquals(code, json.at("/error/code").asText(), target);
            assertTrue(json.at("/error/text").asText().contains("ring-1"), response.body());
            return json;
        } catch (IOException e) {
            throw new AssertionError(response.body(), e);
        }
    }

    private HttpResponse<String> http(String target, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 2) + "/api/v1/" + target))
                .timeout(TIMEOUT)
                .header(
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString("root:secret-of-root".getBytes(StandardCharsets.UTF_8)))
                .header("Content-Type", "application/json")
                .method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return HttpClient.newHttpClient()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Test
    @Order(5)
    void rightsAreTakenAway() {
        for (String line : URGENT) {
            CommandRun run = run(line);
            assertTrue(namesTheRing(run), line + ": " + run);
        }
        assertFalse(shell.ok("user list --ring ring-0").contains("shop"));
    }

    @Test
    @Order(6)
    void doctorNamesWhatDiffersAfterALostRingHasReturned() throws IOException {
        // The restarted ring serves no user, and the shell has one beside the admin key.
        nodes.get(0).kill();
        start(0);
        until("topic list --ring ring-0", run -> run.err().contains("serves no users"));
        shell.ok("cluster retire-ring ring-1 --lost --yes");
        until("topic list", run -> run.exitCode() == 0);
        shell.ok("table create locks1");
        shell.ok("user create fresh --generate --secret-file " + dir.resolve("other.yml"));
        shell.ok("setting change fileReservedTime=100 --yes");
        start(1);

        List<String> findings = List.of(
                "[topic-split]",
                "parents locks1;",
                "[users-differ]",
                "ring-1 lacks the users fresh",
                "[ring-settings-differ]");
        until("doctor", run -> findings.stream().allMatch(run.out()::contains));
        await.until(
                "the console's findings",
                TIMEOUT,
                () -> http("doctor", "").body().contains("topic-split"));
    }

    @Test
    @Order(7)
    void alertsNameTheDifferencesAndARingThatPrometheusHasNeverSeen() throws IOException {
        Prometheus.assumeInstalled();
        try (Prometheus prometheus = new Prometheus(
                Files.createDirectories(dir.resolve("both")),
                port + 3,
                List.of("127.0.0.1:" + (port + 2), "127.0.0.1:" + (port + 32)),
                shell.ok("cluster metrics-token").strip())) {
            awaitAlert(prometheus, "RingsDiffer',kind='users");
            awaitAlert(prometheus, "RingsDiffer',kind='settings");
            awaitAlert(prometheus, "TopicSplit',topic='locks1");
            assertFalse(prometheus.fires("RingDown"));
        }
        nodes.get(1).kill();
        try (Prometheus prometheus = new Prometheus(
                Files.createDirectories(dir.resolve("first")), port + 3, List.of("127.0.0.1:" + (port + 2)))) {
            awaitAlert(prometheus, "RingDown',node_id='ring-1");
        }
    }

    private void awaitAlert(Prometheus prometheus, String nameAndLabel) {
        await.until(nameAndLabel, TIMEOUT, () -> prometheus.fires(nameAndLabel));
    }
}
