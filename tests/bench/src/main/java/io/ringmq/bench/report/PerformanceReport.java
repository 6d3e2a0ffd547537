package io.ringmq.bench.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that is generated from results. The same results give the same text.
 *
 * @param sections by name, see {@link Sections}
 * @param plots SVG files by file name
 */
record PerformanceReport(Map<String, String> sections, Map<String, String> plots) {
    private static final String PLOTS = "plots";
    private static final String NOTHING = "Not measured yet.";

    static PerformanceReport of(List<Result> recorded) {
        FeatureTable features = new FeatureTable(recorded);
        List<Result> measured =
                new Results(recorded).with(FeatureTable.WORK, "").all();
        Results results = new Results(measured).with(Result.SETUP, "");
        List<Comparison> all = Comparison.newest(results);
        List<Comparison> cold = all.stream()
                .filter(c -> c.key().workload().equals("cold") && c.key().axis().isEmpty())
                .toList();
        List<Comparison> peers = all.stream()
                .filter(c -> c.key().axis().isEmpty() && !cold.contains(c))
                .toList();
        List<Comparison> scale =
                all.stream().filter(c -> !c.key().axis().isEmpty()).toList();
        Map<String, String> plots = plots(peers);
        Map<String, String> sections = new LinkedHashMap<>();
        sections.put("deployed", new DeployedSection(measured).text());
        sections.put(PLOTS, images(plots));
        ResultSections plain = new ResultSections(measured);
        sections.put("cold", ComparisonSections.byWindow(cold));
        sections.put("comparisons", ComparisonSections.byWorkload(peers));
        sections.put("features", features.text());
        String secured = securedSection(new Results(measured).with(Result.SETUP, Result.SECURE));
        if (!secured.isEmpty()) {
            sections.put("secure", "## With TLS and access control, on loopback\n\n" + secured);
        }
        sections.put("scale", ComparisonSections.byWorkload(scale));
        sections.put("alone", new ResultSections(results.all()).alone());
        sections.put("old-data", OldDataSection.of(measured));
        sections.put("raw", plain.raw());
        sections.put("floor", ComparisonSections.floor(peers, results));
        sections.put("jmh", plain.jmh());
        sections.put("warmups", plain.warmups());
        Set<String> runs = plain.runsBehind(shownComparisons(measured, features));
        sections.put("systems", plain.systems(runs));
        sections.put("runs", plain.runs(runs));
        sections.replaceAll((name, text) -> text.isEmpty() ? NOTHING : text);
        return new PerformanceReport(sections, plots);
    }

    private static List<Comparison> shownComparisons(List<Result> measured, FeatureTable features) {
        return Stream.concat(
                        new Results(measured)
                                .groups(result -> result.label(Result.SETUP)).stream()
                                        .flatMap(setup -> Comparison.newest(setup).stream()),
                        features.comparisons().stream())
                .toList();
    }

    /** Returns the part of the report that a document has markers for, or the whole report if it has none. */
    PerformanceReport selectedBy(String document) {
        Map<String, String> selected = new LinkedHashMap<>(sections);
        selected.keySet().removeIf(name -> !Sections.has(document, name));
        return selected.isEmpty()
                ? this
                : new PerformanceReport(selected, selected.containsKey(PLOTS) ? plots : Map.of());
    }

    private static String securedSection(Results results) {
        return ComparisonSections.byWorkload(Comparison.newest(results)) + new ResultSections(results.all()).alone();
    }

    private static Map<String, String> plots(List<Comparison> comparisons) {
        Map<String, String> plots = new LinkedHashMap<>();
        latencies(comparisons)
                .forEach((name, groups) -> plots.put(
                        "latency-" + name + ".svg", LatencyPlot.draw("Latency, " + name.replace('-', ' '), groups)));
        return plots;
    }

    /** Groups of the systems that were measured with the same workload, flush mode and size; ours from its last run. */
    private static Map<String, List<LatencyPlot.Group>> latencies(List<Comparison> comparisons) {
        Map<String, Map<String, LatencyPlot.Group>> groups = new TreeMap<>();
        for (Comparison c : comparisons) {
            if (c.a().spreads().containsKey(Metric.P50_US)) {
                String name = c.key().workload() + "-" + c.key().flush() + "-"
                        + c.key().sizeBytes() + "B";
                Map<String, LatencyPlot.Group> namedGroups = groups.computeIfAbsent(name, n -> new TreeMap<>());
                put(namedGroups, c.a().name(), c.a().spreads());
                put(namedGroups, c.key().sides().b(), c.b().spreads());
            }
        }
        Map<String, List<LatencyPlot.Group>> lists = new TreeMap<>();
        groups.forEach((name, byLabel) -> lists.put(name, List.copyOf(byLabel.values())));
        return lists;
    }

    private static void put(Map<String, LatencyPlot.Group> groups, String label, Map<Metric, Spread> latencies) {
        groups.put(label, new LatencyPlot.Group(label, latencies));
    }

    private static String images(Map<String, String> plots) {
        return plots.keySet().stream()
                .map(name -> "![" + name.replace(".svg", "").replace('-', ' ') + "](plots/" + name + ")\n\n")
                .collect(Collectors.joining());
    }
}
