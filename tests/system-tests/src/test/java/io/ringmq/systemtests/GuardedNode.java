package io.ringmq.systemtests;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.PushConsumerBuilder;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockRelease;
import io.ringmq.remoting.access.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** One node with console and access control. All its users have the same secret. */
final class GuardedNode implements AutoCloseable {
    static final String SECRET = "a secret of all";
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    final Await await = new Await(Clock.systemUTC());
    private final Path dir;
    private final int port = Ports.freeBase(base -> List.of(base, base + 1, base + 2, base + 12));
    private final Daemon node;
    private final ApiClient admin;

    /** @param more further lines for its settings */
    GuardedNode(String name, String... more) {
        dir = ClusterHarness.directory(name, await).toAbsolutePath();
        node = new Daemon(dir, "n0");
        try {
            List<String> settings = new ArrayList<>(List.of(
                    "httpPort=" + (port + 2),
                    "accessControl=enforcing",
                    "adminKeyFile=" + secretFile("admin.key", "0123456789abcdef".repeat(4)),
                    "superUserFile=" + secretFile("admin.yml", "accessKey: admin\nsecretKey: " + SECRET)));
            settings.addAll(List.of(more));
            OneNode.start(Distribution.fromSystemProperty(), node, port, port + 1, settings)
                    .awaitReady("ring-0 is led by", TIMEOUT, await);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        admin = session("admin");
        admin.until("overview", "/ringsLed", 1);
    }

    private Path secretFile(String name, String content) throws IOException {
        Path file = Files.writeString(Files.createDirectories(dir).resolve(name), content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    String origin() {
        return "http://127.0.0.1:" + (port + 2);
    }

    /** A session of the super user. */
    ApiClient admin() {
        return admin;
    }

    /** Returns an SDK client of the super user, which the caller closes. */
    Admin adminClient() {
        return Admin.builder()
                .nameservers("127.0.0.1:" + port)
                .credentials(Credentials.of("admin", SECRET))
                .timeout(TIMEOUT)
                .build();
    }

    ApiClient session(String user) {
        ApiClient api = new ApiClient("127.0.0.1:" + (port + 2), null, await);
        api.post("session", "{'user':'%s','secret':'%s'}".formatted(user, SECRET));
        return api;
    }

    /** Creates a user and logs it in. A right is like {@code Pub,Sub Topic:orders}. */
    ApiClient user(String name, String... rights) {
        admin.post("actions/create-user", "{'name':'%s','secret':'%s'}".formatted(name, SECRET));
        for (String right : rights) {
            String[] parts = right.split(" ");
            admin.post(
                    "actions/set-policy",
                    "{'user':'%s','resource':'%s','actions':['%s']}"
                            .formatted(name, parts[1], parts[0].replace(",", "','")));
        }
        return session(name);
    }

    /** Starts a consumer whose every failure produces a dead letter. */
    PushConsumer consumer(String group, String topic, String tags, Function<String, ConsumeOutcome> listener) {
        return consumerOf(group, topic, tags)
                .maxReconsumeTimes(0)
                .listener(message -> listener.apply(message.text()))
                .start();
    }

    PushConsumerBuilder consumerOf(String group, String topic, String tags) {
        return PushConsumer.builder()
                .nameservers("127.0.0.1:" + port)
                .credentials(Credentials.of("admin", SECRET))
                .group(group)
                .subscribe(topic, tags)
                .startAt(StartPosition.EARLIEST);
    }

    TransactionalProducer undecided(String group) {
        return TransactionalProducer.builder()
                .nameservers("127.0.0.1:" + port)
                .credentials(Credentials.of("admin", SECRET))
                .group(group)
                .timeout(TIMEOUT)
                .checker(open -> Decision.UNKNOWN)
                .build();
    }

    /** Returns the stock programs of a release, which need the options {@code user} and {@code secret}. */
    StockClient stock(StockRelease version) {
        return new StockClient(
                Distribution.fromSystemProperty(), version, "127.0.0.1:" + port, dir.resolve("client-" + version));
    }

    boolean hasRoute(String topic) {
        try (ClusterView view = new ClusterView("127.0.0.1:" + port)) {
            return view.hasRoute(topic);
        }
    }

    /** The lines of the audit log's files with this name. */
    List<String> audit(String name) {
        try (Stream<Path> files = Files.walk(dir.resolve("n0").resolve("audit"))) {
            Path log = files.filter(file -> file.endsWith(name)).findFirst().orElse(null);
            return log == null ? List.of() : Files.readAllLines(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        node.stop(TIMEOUT);
    }
}
