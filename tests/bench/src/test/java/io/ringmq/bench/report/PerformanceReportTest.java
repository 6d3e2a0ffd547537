package io.ringmq.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PerformanceReportTest {
    private static final Path DOCS = Path.of("..", "..", "docs");
    private static final Path PAGE = DOCS.resolve("results/performance.md");

    private final List<Result> results = new ArrayList<>();

    @Test
    void storedResultsReproduceTheCheckedInPageAndNothingElse(@TempDir Path directory) throws IOException {
        Path copy = Files.copy(PAGE, directory.resolve("performance.md"));

        assertEquals(Files.readString(PAGE), render(copy), "run scripts/bench report");
        assertFalse(Files.exists(directory.resolve("plots")));
    }

    @Test
    void aNewDocumentGetsAllSectionsAndPlots(@TempDir Path directory) throws IOException {
        Path document = directory.resolve("new/report.md");
        String report = render(document);

        assertTrue(Sections.has(report, "jmh") && Sections.has(report, "deployed"));
        assertTrue(Files.readString(document.resolveSibling("plots/latency-w2-async-1024B.svg"))
                .contains("ringmq (sdk)"));
        assertEquals(report, render(document));
    }

    @Test
    void theManualCitesEverySectionOfTheCheckedInPage() throws IOException {
        String manual = Files.readString(DOCS.resolve("performance.md"))
                + Files.readString(DOCS.resolve("development/benchmarks.md"))
                + Files.readString(DOCS.resolve("results/sizes-and-features.md"))
                        .replace("](performance.md#", "](results/performance.md#");
        List<String> uncited = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("## "))
                .map(line ->
                        line.substring("## ".length()).toLowerCase(Locale.ROOT).replace(' ', '-'))
                .filter(anchor -> !manual.contains("results/performance.md#" + anchor + ")"))
                .toList();

        assertEquals(List.of(), uncited);
    }

    @Test
    void ratiosAreShownNextToTheirTargets() {
        pair("r1", "kafka", 0, 3.4);
        pair("r1", "kafka", 1, 3.5);
        pair("r1", "kafka", 2, 3.6);
        results.add(new Result("window", Map.of("side", "a"), Map.of("messagesPerSecond", 700.0)));
        results.add(new Result("window", Map.of("side", "b"), Map.of("messagesPerSecond", 200.0)));

        assertEquals("""
                | ratio a : b | median (min..max) | target | geometric mean (95 % interval) | a | b |
                | --- | --- | --- | --- | --- | --- |
                | msg/s | **3.50x** (3.40x..3.60x) | at least 4x, MISSED | **3.50x** (3.26x to 3.76x) | 700 | 200 |
                """, new ResultSections(results).ratios());
    }

    @Test
    void rowsWithDifferentColumnsAreRefused() {
        MarkdownTable table = MarkdownTable.of(List.of("a", "b"), (heading, row) -> row.cell(heading, 1));

        assertThrows(IllegalStateException.class, table::text);
    }

    @Test
    void theFirstMinutesAreShownWindowByWindow() {
        Map<String, String> labels = labels("r1", "kafka", "cold");
        results.add(new Result("pair", labels, Map.of("sizeBytes", 1024.0)));
        for (double rate : List.of(300.0, 100.0, 200.0)) {
            Result window = new Result("window", labels, Map.of("messagesPerSecond", rate));
            results.add(window.withLabel("side", rate == 100 ? "b" : "a"));
        }
        String cold = PerformanceReport.of(results).sections().getOrDefault("cold", "");
        assertTrue(cold.contains("| 300 / 200 | - / - |") && cold.contains("| 100 | - |"), cold);
    }

    @Test
    void theNewestRunReplacesOlderOnes() {
        pair("r2", "kafka", 0, 7);
        window("r2", "kafka");
        pair("r1", "kafka", 0, 3);
        window("r1", "kafka");
        assertTrue(comparisons().contains("**7.00x** (7.00x..7.00x)"), comparisons());
    }

    @Test
    void theFloorIsThreeCopiesAndThreeAppends() {
        results.add(new Result(
                "raw", Map.of("run", "r0", "name", "loopback-copy streams=3"), Map.of("cpuSecondsPerGib", 1.048576)));
        results.add(
                new Result("raw", Map.of("run", "r0", "name", "append-channel"), Map.of("cpuSecondsPerMillion", 2.0)));
        pair("r1", "kafka", 0, 4.5);
        Map<String, String> window = labels("r1", "kafka", "w2");
        window.put("side", "a");
        results.add(new Result("window", window, Map.of("brokerCpuUsPerMessage", 90.0)));
        String floor = PerformanceReport.of(results).sections().getOrDefault("floor", "");
        assertTrue(floor.contains("| w2, flush async | ringmq (sdk) | 90.0 | 9.0 | 10.0 |"), floor);
    }

    @Test
    void axisValueIsShownNextToItsSide() {
        Map<String, String> labels = labels("r1", "ringmq", "w2");
        labels.put("axis", "queues=1000:8");
        results.add(new Result("pair", labels, Map.of("pair", 0.0, "sizeBytes", 1024.0, "p50Us", 1.1)));
        String scale = PerformanceReport.of(results).sections().getOrDefault("scale", "");
        assertTrue(scale.contains("| ringmq (sdk), queues 1000 |") && scale.contains(", queues 8 |"), scale);
    }

    @Test
    void theSameResultsGiveTheSameReport() {
        pair("r1", "kafka", 0, 4.5);
        pair("r1", "nats", 0, 1.5);
        assertEquals(PerformanceReport.of(results), PerformanceReport.of(results));
    }

    @Test
    void onlyTheTextBetweenTheMarkersChanges() {
        String document = "# Title\n\nBy hand.\n\n<!-- generated: raw -->\nold\n<!-- end: raw -->\n\nMore by hand.\n";
        assertEquals(
                "# Title\n\nBy hand.\n\n<!-- generated: raw -->\n\nnew $1\n\n<!-- end: raw -->\n\nMore by hand.\n",
                Sections.replace(document, Map.of("raw", "new $1\n")));
    }

    @Test
    void missingSectionIsAdded() {
        String replaced = Sections.replace("# Title\n", Map.of("raw", "text"));
        assertEquals("# Title\n\n<!-- generated: raw -->\n\ntext\n\n<!-- end: raw -->\n", replaced);
        assertEquals(replaced, Sections.replace(replaced, Map.of("raw", "text")));
    }

    @Test
    void unclosedMarkerIsRejected() {
        assertThrows(
                IllegalArgumentException.class,
                () -> Sections.replace("<!-- generated: raw -->\n", Map.of("raw", "text")));
    }

    @Test
    void aLogarithmicAxisHoldsAllValues() {
        LogScale scale = LogScale.over(List.of(0.02, 5.0), 0, 300);
        assertEquals(List.of(0.01, 0.1, 1.0, 10.0), scale.ticks());
        assertEquals(200, scale.at(1), 1e-9);
    }

    @Test
    void textInDrawingsIsEscaped() {
        Svg svg = new Svg(10, 10);
        svg.text(1, 2, Svg.Anchor.START, "a < b & c");
        assertTrue(svg.file().contains("a &lt; b &amp; c"), svg.file());
        assertFalse(svg.file().contains("\r"), "line ends are the same everywhere");
    }

    @Test
    void deployedResultsGetSeparateTables() {
        pair("r1", "kafka", 0, 4.5);
        window("r1", "kafka");
        Map<String, String> labels = labels("r2", "kafka", "w2");
        labels.put("setup", "deployed");
        results.add(new Result("pair", labels, Map.of("sizeBytes", 1024.0, "messagesPerSecond", 2.0)));
        for (String side : List.of("a", "b")) {
            for (double bytes : List.of(1.0, 2.0, 4.0)) {
                results.add(new Result("window", labels, Map.of("zoneBytesPerByte", bytes)).withLabel("side", side));
            }
        }
        String deployed = PerformanceReport.of(results).sections().getOrDefault("deployed", "");

        assertTrue(deployed.contains("**2.00x**") && deployed.contains("| 2.00 (1.00..4.00) |"), deployed);
        assertFalse(deployed.contains("4.50x"), deployed);
        assertTrue(comparisons().contains("**4.50x**"), comparisons());
    }

    @Test
    void aNewRunDoesNotLendItsBuildToOlderRuns() {
        for (List<String> run : List.of(
                List.of("r0", "kafka", "0.1"),
                List.of("r1", "kafka", "0.2"),
                List.of("r2", "nats", "0.2"),
                List.of("r3", "etcd", "0.4"))) {
            pair(run.get(0), run.get(1), 0, 2);
            results.add(new Result(
                    "system",
                    Map.of("run", run.get(0), "system", "ringmq", "flush", "async", "version", run.get(2)),
                    Map.of()));
        }

        assertEquals("""
                | system | runs | versions and flags |
                | --- | --- | --- |
                | ringmq, flush async | r1, r2 | version: 0.2 |
                | ringmq, flush async | r3 | version: 0.4 |
                """, PerformanceReport.of(results).sections().get("systems"));
    }

    @Test
    void featuresHaveATableForEachCaseWithTheNewestRunOfEachRow() {
        feature("r1", "pull", "backlog=10", 1);
        feature("r1", "pop", "backlog=10", 8);
        feature("r2", "pull", "backlog=10", 2);
        feature("r3", "pull", "backlog=100", 3);
        Map<String, String> sections = PerformanceReport.of(results).sections();
        String features = sections.getOrDefault("features", "");

        assertTrue(
                features.contains("| title of pull | **2.00x** (2.00x to 2.00x) | 0.50x | 200 : 100 | 1.00 : 1.00"
                        + " | 4.00 : 4.00 | 7.0 : 7.0 | 25 % : 25 % | no : no | r2 |\n| title of pop |"),
                features);
        assertTrue(features.contains("Geometric mean of 2 rows: 4.00x the rate, at 0.50x"), features);
        assertTrue(features.contains("### ringmq (sdk) : rocketmq (rocketmq), backlog=100, flush async"), features);
        assertEquals("Not measured yet.", sections.get("scale"));
    }

    @Test
    void aFeatureThatFailedAfterItsWindowsIsLeftOut() {
        feature("r1", "pull", "backlog=10", 2);
        feature("r1", "send", "backlog=10", 50);
        results.add(FeatureTable.failure("r1", "send", "title of send", "messages are missing"));

        assertTrue(new FeatureTable(results).text().contains("Geometric mean of 1 rows: 2.00x"));
    }

    private void feature(String run, String workload, String axis, double ratio) {
        Map<String, String> labels = labels(run, "rocketmq", workload);
        labels.put("axis", axis);
        labels.put(FeatureTable.WORK, "title of " + workload);
        Result pair = new Result("pair", labels, Map.of("messagesPerSecond", ratio, "brokerCpuUsPerMessage", 0.5));
        results.addAll(List.of(pair, pair));
        for (String side : List.of("a", "b")) {
            Map<String, Double> values = new LinkedHashMap<>(Map.of("p50Us", 1000.0, "p99Us", 4000.0));
            values.putAll(Map.of("brokerCpuUsPerMessage", 7.0, "brokerCores", 1.5, "clientCores", 0.5));
            values.put("messagesPerSecond", side.equals("a") ? 100 * ratio : 100);
            results.add(new Result("window", labels, values).withLabel("side", side));
        }
    }

    private static String render(Path document) throws IOException {
        Path stored = PAGE.resolveSibling("performance.jsonl");
        assertEquals(0, new CommandLine(new ReportCommand()).execute("--results=" + stored, "--document=" + document));
        return Files.readString(document);
    }

    private String comparisons() {
        return PerformanceReport.of(results).sections().getOrDefault("comparisons", "");
    }

    /** A pair of W2 with a throughput ratio. */
    private void pair(String run, String peer, int pair, double throughputRatio) {
        results.add(new Result(
                "pair",
                labels(run, peer, "w2"),
                Map.of("pair", (double) pair, "sizeBytes", 1024.0, "messagesPerSecond", throughputRatio)));
    }

    /** A window of RingMQ under W2, which gives the table its column for throughput. */
    private void window(String run, String peer) {
        Result window = new Result("window", labels(run, peer, "w2"), Map.of("messagesPerSecond", 700.0));
        results.add(window.withLabel("side", "a"));
    }

    private static Map<String, String> labels(String run, String peer, String workload) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("run", run);
        labels.put("flush", "async");
        labels.put("workload", workload);
        labels.put("a", "ringmq");
        labels.put("clientA", "sdk");
        labels.put("b", peer);
        labels.put("clientB", peer);
        return labels;
    }
}
