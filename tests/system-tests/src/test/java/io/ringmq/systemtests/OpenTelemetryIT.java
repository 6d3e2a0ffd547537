package io.ringmq.systemtests;

import static io.ringmq.systemtests.GuardedNode.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.process.JavaCommand;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockRelease;
import io.ringmq.cluster.stock.StockVersion;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Follows traces from stock producers through {@code OpenTelemetryExample} to stock consumers. All run with
 * OpenTelemetry's Java agent, which logs their spans, and the example has the JARs that applications get.
 */
@LongRun
class OpenTelemetryIT {
    private static final String EXPORTED = "OtlpJsonLoggingSpanExporter - ";

    @AutoClose
    private final ClusterHarness harness =
            ClusterHarness.start("opentelemetry", spec -> ClusterHarness.calm(spec.withGrpc()));

    private final LocalCluster cluster = harness.cluster();
    private final Path logs = cluster.spec().dir().resolve("traced");

    /** @param label the service, the kind and the topic */
    private record Span(String label, String traceId, String parentId) {}

    @Test
    void theSdkAndStockClientsShareOneTrace() throws IOException {
        Files.createDirectories(logs);
        cluster.createTopic("orders", 1);
        cluster.createTopic("invoices", 1);
        try (EventProcess sdk = startExample();
                EventProcess consumer = stock(StockVersion.V5_5_0, "remoting")
                        .start("StockPushConsumer", event -> {}, "--topic", "invoices", "--group", "mailing");
                GrpcProgram grpc = new GrpcProgram(
                        GrpcLibrary.JAVA_5_2_2,
                        cluster.await(),
                        events -> stock(GrpcLibrary.JAVA_5_2_2, "grpc")
                                .start(
                                        "StockGrpcClient",
                                        events,
                                        "--endpoints",
                                        cluster.spec().grpcAddress(0)))) {
            grpc.call("push", "name", "archive", "group", "archive", "topic", "invoices");
            grpc.call("producer", "topic", "orders");
            grpc.call("send", "topic", "orders", "id", "g-0");
            stock(StockVersion.V4_9_8, "remoting-4").run("StockProducer", TIMEOUT, "--topic", "orders");

            Set<String> expected = new TreeSet<>();
            for (String producer : List.of("grpc", "remoting-4")) {
                for (String last : List.of("grpc", "remoting")) {
                    expected.add(producer + " sends orders > sdk processes orders > sdk sends invoices > " + last
                            + " processes invoices");
                }
            }
            cluster.await().holds(TIMEOUT, () -> chains().equals(expected));
            assertEquals(expected, chains());
        }
    }

    private List<String> agent(String service) {
        return List.of(
                "-javaagent:"
                        + cluster.distribution()
                                .home()
                                .resolve("tests/system-tests/target/opentelemetry-javaagent.jar"),
                // The agent cannot instrument the classes in the archives that the stock programs start with.
                "-Xshare:off",
                "-Dotel.service.name=" + service,
                "-Dotel.traces.exporter=logging-otlp",
                "-Dotel.metrics.exporter=none",
                "-Dotel.logs.exporter=none",
                "-Dotel.bsp.schedule.delay=200");
    }

    private StockClient stock(StockRelease version, String service) {
        return new StockClient(cluster.distribution(), version, cluster.spec().namesrvAddress(), logs, "256m")
                .withOptions(agent(service).toArray(String[]::new));
    }

    private EventProcess startExample() throws IOException {
        Path client = cluster.distribution().home().resolve("client");
        List<String> classPath = new ArrayList<>(
                List.of(client.resolve("examples/target/classes").toString()));
        try (Stream<Path> libraries = Files.list(client.resolve("examples/target/lib"))) {
            libraries
                    .filter(jar -> !jar.getFileName().toString().matches("(netty|jackson|ringmq-remoting).*"))
                    .map(jar -> jar.getFileName().toString().startsWith("ringmq-client")
                            ? client.resolve("shaded/target").resolve(jar.getFileName())
                            : jar)
                    .forEach(jar -> classPath.add(jar.toString()));
        }
        List<String> options = new ArrayList<>(agent("sdk"));
        options.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
        return EventProcess.start(
                JavaCommand.of(
                        options,
                        String.join(File.pathSeparator, classPath),
                        "io.ringmq.examples.OpenTelemetryExample",
                        List.of(cluster.spec().namesrvAddress())),
                logs.resolve("example.log"),
                event -> {});
    }

    /** Returns the ancestors in the same trace of each span that processes an invoice. */
    private Set<String> chains() {
        Map<String, Span> spans = spans();
        Set<String> chains = new TreeSet<>();
        for (Span last : spans.values()) {
            if (last.label().endsWith("processes invoices")) {
                List<String> chain = new ArrayList<>();
                for (Span span = last;
                        span != null && span.traceId().equals(last.traceId());
                        span = spans.get(span.parentId())) {
                    chain.add(0, span.label());
                }
                chains.add(String.join(" > ", chain));
            }
        }
        return chains;
    }

    private Map<String, Span> spans() {
        Map<String, Span> spans = new HashMap<>();
        try (Stream<Path> files = Files.list(logs)) {
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                String text = Files.readString(log);
                text.substring(0, text.lastIndexOf('\n') + 1)
                        .lines()
                        .filter(line -> line.contains(EXPORTED))
                        .forEach(line -> add(OpenApiClient.parse(line.split(EXPORTED, 2)[1]), spans));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return spans;
    }

    private static void add(JsonNode export, Map<String, Span> spans) {
        String service = attribute(export.path("resource"), "service.name");
        for (JsonNode scope : export.path("scopeSpans")) {
            for (JsonNode span : scope.path("spans")) {
                String verb = Map.of(4, " sends ", 5, " processes ")
                        .getOrDefault(span.path("kind").asInt(), " calls ");
                spans.put(
                        span.path("spanId").asText(),
                        new Span(
                                service + verb + attribute(span, "messaging.destination.name"),
                                span.path("traceId").asText(),
                                span.path("parentSpanId").asText()));
            }
        }
    }

    private static String attribute(JsonNode owner, String key) {
        return owner.path("attributes")
                .valueStream()
                .filter(attribute -> attribute.path("key").asText().equals(key))
                .map(attribute -> attribute.at("/value/stringValue").asText())
                .findFirst()
                .orElse("");
    }
}
