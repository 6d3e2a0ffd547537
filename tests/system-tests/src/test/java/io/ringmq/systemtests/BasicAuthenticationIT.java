package io.ringmq.systemtests;

import static io.ringmq.systemtests.GuardedNode.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.access.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** HTTP Basic with curl, on a cluster with TLS and access control. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BasicAuthenticationIT {
    private static final String SECRET = "geheim: größer 密码";

    @AutoClose
    private final ClusterHarness harness = ClusterHarness.start(
            "basic", spec -> ClusterHarness.calm(spec.withHttp().secured()));

    private final LocalCluster cluster = harness.cluster();
    private final ApiClient admin = new ApiClient(cluster, 0);

    @BeforeAll
    void createTopics() throws IOException {
        Credentials user = Credentials.read(cluster.spec().security().superUserFile());
        admin.post("session", "{'user':'%s','secret':'%s'}".formatted(user.accessKey(), user.secretKey()));
        cluster.createTopic("orders", 1);
        cluster.createTopic("salaries", 1);
    }

    private void createSender(String name) {
        admin.post("actions/create-user", "{'name':'%s','secret':'%s'}".formatted(name, SECRET));
        admin.post("actions/set-policy", "{'user':'%s','resource':'Topic:orders','actions':['Pub']}".formatted(name));
        for (int node = 0; node < ClusterSpec.NODES; node++) {
            int each = node;
            cluster.await()
                    .until(
                            "the user on each node",
                            TIMEOUT,
                            () -> send(each, name, SECRET, "orders").status() == 200);
        }
    }

    /** The secret is in a file, since the locale decides how Java passes arguments outside ASCII. */
    private Curl send(int node, String user, String secret, String topic, String... options) {
        try {
            Path config = Files.writeString(
                    cluster.spec().dir().resolve("curl.conf"), "user = \"" + user + ":" + secret + "\"\n");
            Stream<String> usual = Stream.of(
                    "--config",
                    config.toString(),
                    "--cacert",
                    cluster.spec().security().authority().toString(),
                    "--header",
                    "Content-Type: application/json",
                    "--data",
                    "{\"topic\": \"" + topic + "\", \"body\": \"from " + user + "\"}",
                    "https://" + cluster.spec().httpAddress(node) + "/api/v1/actions/send");
            return Curl.run(Stream.concat(usual, Stream.of(options)).toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> audit(int node, String file, String text) {
        try (Stream<Path> files = Files.walk(cluster.spec().dataDir(node).resolve("audit"))) {
            Path log = files.filter(each -> each.endsWith(file)).findFirst().orElse(null);
            return log == null
                    ? List.of()
                    : Files.readAllLines(log).stream()
                            .filter(line -> line.contains(text))
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String awaitAudit(int node, String file, String text) {
        cluster.await()
                .until(
                        text + " in " + file,
                        TIMEOUT,
                        () -> !audit(node, file, text).isEmpty());
        return audit(node, file, text).get(0);
    }

    @Test
    void oneRequestSendsOnAnyNodeWithTheUsersRights() {
        createSender("shop");
        assertEquals(
                3,
                admin.get("messages/by-time?topic=orders&text=shop")
                        .path("items")
                        .size());
        for (int node = 0; node < ClusterSpec.NODES; node++) {
            assertEquals("forbidden", send(node, "shop", SECRET, "salaries").at("/error/code"));
            String line = awaitAudit(node, "changes.log", "\"user\":\"shop\"");
            assertTrue(line.contains("POST /api/v1/actions/send") && !line.contains("from shop"), line);
            int at = node;
            cluster.await()
                    .until(
                            "the refusal in the audit log",
                            TIMEOUT,
                            () -> audit(at, "refusals.log", "POST /api/v1/actions/send").stream()
                                    .anyMatch(refusal -> refusal.contains("\"user\":\"shop\"")));
        }
        assertEquals(200, send(1, "shop", SECRET, "orders", "--anyauth").status());

        admin.post("actions/change-user", "{'name':'shop','enabled':false}");
        cluster.await()
                .until(
                        "a refusal",
                        TIMEOUT,
                        () -> send(2, "shop", SECRET, "orders").status() == 401);
    }

    @Test
    void wrongGuessesAreLimitedAndAudited() {
        createSender("guessed");
        List<Integer> statuses = IntStream.range(0, 25)
                .mapToObj(
                        guess -> send(1, "guessed", "guess " + guess, "orders").status())
                .toList();
        // The limit of ten starts again with each minute.
        assertTrue(statuses.contains(401) && statuses.contains(429) && !statuses.contains(200), statuses::toString);
        assertFalse(
                awaitAudit(1, "refusals.log", "wrong secret for user guessed").contains("guess 0"));
    }

    @Test
    void manySendsDoNotDisplaceOtherChangesFromTheAuditLog() {
        createSender("busy");
        String url = "https://" + cluster.spec().httpAddress(0) + "/api/v1/actions/send";
        Curl last = send(
                0,
                "busy",
                SECRET,
                "orders",
                Stream.generate(() -> url).limit(399).toArray(String[]::new));
        assertEquals(400, last.body().split("\"position\"").length - 1);
        admin.post("actions/delete-user", "{'name':'busy'}");
        awaitAudit(0, "changes.log", "actions/delete-user");
        assertTrue(audit(0, "changes.log", "\"user\":\"busy\"").size() < 300);
    }
}
