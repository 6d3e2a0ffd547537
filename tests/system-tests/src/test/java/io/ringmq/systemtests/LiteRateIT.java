package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.apache.ApacheCluster;
import io.ringmq.cluster.apache.ApacheMode;
import io.ringmq.cluster.apache.ApacheSpec;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.CpuTime;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Measures lite topics with {@code StockLiteLoad}, first on a ring of three nodes and then on Apache's broker and proxy. Every server has 1
 * GiB of heap and the same compiler, and none forces its log before it acknowledges. docs/development/testing.md has the options.
 */
@LongRun
@Isolated
class LiteRateIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String HEAP = "1g";
    private static final int SECONDS = Integer.getInteger("ringmq.lite.seconds", 1);
    private static final int COMPILER_LEVEL = Integer.getInteger("ringmq.cluster.compilerLevel", 4);
    private static final ApacheMode MODE = ApacheMode.valueOf(System.getProperty("ringmq.lite.apache", "SINGLE"));

    /** The flow comes first because it runs the most code. */
    private static final List<String> WARM_UP =
            List.of("flow", "flow", "flow", "flow", "plain", "lite", "flow", "flow");

    /** The order is symmetric, so that a steady drift favours no kind. */
    private static final List<String> MEASURED =
            List.of("flow", "plain", "lite", "lite", "plain", "flow", "flow", "plain", "lite", "lite", "plain", "flow");

    /** Restores the defaults for files, and has the settings of the other benchmarks for threads and replicas. */
    private static final List<String> APACHE_SETTINGS = List.of(
            "mappedFileSizeCommitLog=1073741824",
            "mappedFileSizeConsumeQueue=6000000",
            "maxHashSlotNum=5000000",
            "maxIndexNum=20000000",
            "sendMessageThreadPoolNums=16",
            "allAckInSyncStateSet=" + (MODE == ApacheMode.CONTROLLER));

    /** @param messages those delivered in a flow, else those acknowledged */
    private record Window(
            String kind, long messages, long sent, long failed, long ms, long serverMicros, long clientMicros) {
        double rate() {
            return messages * 1_000.0 / ms;
        }
    }

    private final Await await = new Await(Clock.systemUTC());
    private final Distribution distribution = Distribution.fromSystemProperty();

    @Test
    void measuresBoth() {
        List<Window> ring = measureRing();
        List<Window> apache = measureApache();
        System.out.printf(
                Locale.ROOT,
                "compiler level %d, windows of %d s%nlite / plain sends: RingMQ %.2f, Apache %.2f%n"
                        + "delivered, RingMQ / Apache %s: %.2f%n",
                COMPILER_LEVEL,
                SECONDS,
                rate(ring, "lite") / rate(ring, "plain"),
                rate(apache, "lite") / rate(apache, "plain"),
                MODE,
                rate(ring, "flow") / rate(apache, "flow"));
    }

    private List<Window> measureRing() {
        try (ClusterHarness harness = ClusterHarness.start(
                "lite-rate",
                spec -> ClusterHarness.calm(
                        spec.withGrpc().withHeap(HEAP).withFlush("async").withBrokerKey("segmentBytes", "1GiB")))) {
            LocalCluster cluster = harness.cluster();
            EventLog log = new EventLog();
            List<Window> windows = measure(
                    "RingMQ",
                    LiteCatalog.of(cluster),
                    cluster.spec().dir(),
                    cluster.spec().grpcEndpoints(),
                    cluster.processIds().stream().skip(1).toList(),
                    log);
            Event counted = log.of("counted").get(0);
            assertEquals(0, counted.number("undelivered") + counted.number("skipped"), counted::toString);
            return windows;
        }
    }

    private List<Window> measureApache() {
        ApacheSpec spec = ApacheSpec.of(MODE, ClusterHarness.directory("lite-rate-apache", await))
                .withBrokerLines(LiteCatalog.APACHE_SETTINGS.toArray(String[]::new))
                .withBrokerLines(APACHE_SETTINGS.toArray(String[]::new));
        List<String> options =
                List.of("-Xms" + HEAP, "-Xmx" + HEAP, "-XX:+UseG1GC", "-XX:TieredStopAtLevel=" + COMPILER_LEVEL);
        try (ApacheCluster apache = ApacheCluster.start(spec, distribution, await, options)) {
            String proxy = apache.startProxy();
            return measure(
                    "Apache " + MODE,
                    LiteCatalog.of(apache, await),
                    spec.dir(),
                    proxy,
                    apache.processIds(),
                    new EventLog());
        }
    }

    private List<Window> measure(
            String system, LiteCatalog catalog, Path dir, String endpoints, List<Long> servers, EventLog log) {
        catalog.ordinaryTopic("plain");
        for (String parent : List.of("lite", "flow")) {
            catalog.parent(parent);
            catalog.group(parent, parent);
        }
        List<String> arguments = new ArrayList<>(List.of("--endpoints", endpoints, "--seconds", "" + SECONDS));
        arguments.addAll(List.of("--windows", String.join(",", WARM_UP) + "," + String.join(",", MEASURED)));
        for (String option : List.of("names", "bytes", "senders", "consumers")) {
            String value = System.getProperty("ringmq.lite." + option);
            arguments.addAll(value == null ? List.of() : List.of("--" + option, value));
        }
        StockClient client = new StockClient(distribution, GrpcLibrary.JAVA_5_2_2, "none", dir.resolve("load"), HEAP)
                .withOptions("-XX:TieredStopAtLevel=" + COMPILER_LEVEL);
        Meter meter = new Meter(servers);
        try (EventProcess load = client.start("StockLiteLoad", meter.andThen(log), arguments.toArray(String[]::new))) {
            meter.client = List.of(load.pid());
            load.awaitSuccess(TIMEOUT);
        }
        List<Window> windows = meter.windows.subList(WARM_UP.size(), meter.windows.size());
        List.of("plain", "lite", "flow").forEach(kind -> print(system, kind, ofKind(windows, kind)));
        System.out.println(system + ": " + log.of("counted").get(0).fields());
        return windows;
    }

    private static List<Window> ofKind(List<Window> windows, String kind) {
        return windows.stream().filter(window -> window.kind.equals(kind)).toList();
    }

    private static double rate(List<Window> windows, String kind) {
        List<Window> some = ofKind(windows, kind);
        return sum(some, Window::rate) / some.size();
    }

    private static double sum(List<Window> windows, ToDoubleFunction<Window> value) {
        return windows.stream().mapToDouble(value).sum();
    }

    private static void print(String system, String kind, List<Window> windows) {
        double messages = sum(windows, Window::messages);
        assertTrue(messages > 0, system + " has no messages in " + kind);
        System.out.printf(
                Locale.ROOT,
                "%s, %s: %.0f a second (%s); processor time per message: servers %.0f us, client %.0f us; %.0f of %.0f sent, and %.0f sends failed%n",
                system,
                kind,
                rate(windows, kind),
                windows.stream().map(window -> "" + Math.round(window.rate())).collect(Collectors.joining(" ")),
                sum(windows, Window::serverMicros) / messages,
                sum(windows, Window::clientMicros) / messages,
                messages,
                sum(windows, Window::sent),
                sum(windows, Window::failed));
    }

    /** Reads the processor times at both ends of each window. */
    private static final class Meter implements Consumer<Event> {
        private final List<Long> servers;
        private final List<Window> windows = new ArrayList<>();
        private volatile List<Long> client = List.of();
        private long begunMs;
        private long serverMicros;
        private long clientMicros;

        Meter(List<Long> servers) {
            this.servers = servers;
        }

        @Override
        public void accept(Event event) {
            if (event.is("begun")) {
                begunMs = event.timeMs();
                serverMicros = CpuTime.micros(servers);
                clientMicros = CpuTime.micros(client);
            } else if (event.is("ended")) {
                String kind = event.get("window");
                windows.add(new Window(
                        kind,
                        event.number(kind.equals("flow") ? "delivered" : "sent"),
                        event.number("sent"),
                        event.number("failed"),
                        event.timeMs() - begunMs,
                        CpuTime.micros(servers) - serverMicros,
                        CpuTime.micros(client) - clientMicros));
            }
        }
    }
}
