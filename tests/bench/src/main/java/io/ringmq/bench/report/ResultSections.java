package io.ringmq.bench.report;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

/** Tables of plain results, for the report and for the commands that measure. Each is the empty string without results. */
public final class ResultSections {
    private static final List<Map.Entry<String, String>> RAW_HEADINGS = List.of(
            Map.entry("perSecond", "per second"),
            Map.entry("mibPerSecond", "MiB/s"),
            Map.entry("p50Us", "p50 us"),
            Map.entry("p99Us", "p99 us"),
            Map.entry("p999Us", "p99.9 us"),
            Map.entry("cpuSecondsPerMillion", "CPU-s per million"),
            Map.entry("cpuSecondsPerGib", "CPU-s per GiB"));
    private static final Set<String> NOT_FACTS = Set.of("run", "side", "system", "client", "flush");
    private static final double MIB_PER_GIB = 1024;
    private static final int WITHOUT_DECIMALS_FROM = 100;

    private final Results results;

    public ResultSections(List<Result> results) {
        this.results = new Results(results);
    }

    /** The ratios of one workload's pairs beside their targets, their intervals and the medians of both sides. */
    public String ratios() {
        Results pairs = results.ofType("pair");
        return MarkdownTable.of(pairs.spreads().entrySet(), (ratio, row) -> {
                    Metric metric = ratio.getKey();
                    row.cell("ratio a : b", metric.heading())
                            .cell("median (min..max)", ratio.getValue().asRatio())
                            .cell(
                                    "target",
                                    verdict(
                                            pairs.first(),
                                            metric,
                                            ratio.getValue().median()))
                            .cell(Interval.HEADING, pairs.interval(metric))
                            .cell("a", median("a", metric))
                            .cell("b", median("b", metric));
                })
                .text();
    }

    private String median(String side, Metric metric) {
        return results.ofType("window")
                .with("side", side)
                .spread(metric.field())
                .map(spread -> metric.format(spread.median()))
                .orElse("");
    }

    private static String verdict(Result pair, Metric metric, double ratio) {
        return Targets.all().stream()
                .filter(t -> t.metric() == metric && t.workload().equals(pair.label("workload")))
                .filter(t -> t.peer().equals(pair.label("b")) && pair.label("a").equals("ringmq"))
                .map(t -> t.text() + (t.isReachedBy(ratio) ? ", reached" : ", MISSED"))
                .findFirst()
                .orElse("");
    }

    /** Medians of systems that were measured alone, from the newest run of each measurement. */
    public String alone() {
        List<Results> newest = windowsAlone().newestOfEach(ResultSections::measurement);
        List<Metric> metrics = newest.stream()
                .flatMap(windows -> windows.spreads().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        return MarkdownTable.of(
                        newest,
                        (windows, row) -> row.cell("system (client), workload", measurement(windows.first()))
                                .cell("windows", windows.all().size())
                                .medians(metrics, windows.spreads()))
                .text();
    }

    private Results windowsAlone() {
        return results.ofType("window").with("side", "");
    }

    static String measurement(Result window) {
        String axis = window.label("axis").isEmpty() ? "" : ", " + window.label("axis");
        return window.label("system") + " (" + window.label("client") + "), " + window.label("workload") + ", "
                + Numbers.plain(window.value("sizeBytes").orElse(0)) + " B, flush " + window.label("flush") + axis;
    }

    /** The limits of the machine: minimum, median and maximum over the rounds of the newest run. */
    public String raw() {
        return MarkdownTable.of(
                        results.ofType("raw").ofNewestRun().groups(round -> round.label("name")), (rounds, row) -> {
                            row.cell(
                                    "limit (min / **median** / max)",
                                    rounds.first().label("name"));
                            RAW_HEADINGS.forEach(field -> row.cell(
                                    field.getValue(),
                                    rounds.spread(field.getKey())
                                            .map(ResultSections::range)
                                            .orElse("")));
                        })
                .text();
    }

    private static String range(Spread spread) {
        return formatRounded(spread.min()) + " / **" + formatRounded(spread.median()) + "** / "
                + formatRounded(spread.max());
    }

    private static String formatRounded(double value) {
        return Numbers.withSeparators(value, value >= WITHOUT_DECIMALS_FROM ? 0 : 2);
    }

    /** The newest score of each JMH benchmark, with the error of its mean. */
    public String jmh() {
        List<Results> newest = results.ofType("jmh").newestOfEach(r -> r.label("name") + " " + r.label("parameters"));
        return MarkdownTable.of(
                        newest.stream().map(Results::last).toList(),
                        (score, row) -> row.cell("benchmark", score.label("name"))
                                .cell("parameters", score.label("parameters"))
                                .cell("score", hundredths(score.value("score")))
                                .cell("error (99.9 %)", hundredths(score.value("error")))
                                .cell("unit", score.label("unit")))
                .text();
    }

    private static String hundredths(OptionalDouble value) {
        return value.isPresent() ? Numbers.withSeparators(value.getAsDouble(), 2) : "";
    }

    /** How long each side was warmed, and whether it became steady. */
    public String warmups() {
        return MarkdownTable.of(
                        results.ofType("warmup").all(),
                        (warmup, row) -> row.cell(
                                        "system (client)", warmup.label("system") + " (" + warmup.label("client") + ")")
                                .cell("workload", warmup.label("workload") + ", flush " + warmup.label("flush"))
                                .cell("run", (warmup.label("run") + " " + warmup.label("side")).strip())
                                .cell(
                                        "seconds",
                                        Numbers.plain(warmup.value("seconds").orElse(0)))
                                .cell("steady", warmup.label("steady"))
                                .cell(
                                        "JIT, % of CPU at the end",
                                        Numbers.withSeparators(
                                                100
                                                        * warmup.value("compilerShare")
                                                                .orElse(0),
                                                1)))
                .text();
    }

    /** Versions and flags of the systems in some runs. Runs share a row only if all of these were the same. */
    String systems(Set<String> runs) {
        List<Result> started = results.ofType("system").all().stream()
                .filter(system -> runs.contains(system.label("run")))
                .sorted(Comparator.comparing(ResultSections::systemName))
                .toList();
        return MarkdownTable.of(
                        new Results(started).groups(system -> List.of(systemName(system), facts(system))),
                        (same, row) -> row.cell("system", systemName(same.first()))
                                .cell(
                                        "runs",
                                        same.all().stream()
                                                .map(system -> system.label("run"))
                                                .distinct()
                                                .collect(Collectors.joining(", ")))
                                .cell("versions and flags", facts(same.first())))
                .text();
    }

    private static String systemName(Result system) {
        return (system.label("system") + ", flush " + system.label("flush") + " " + system.label(Result.SETUP)).strip();
    }

    private static String facts(Result system) {
        return system.labels().entrySet().stream()
                .filter(label -> !NOT_FACTS.contains(label.getKey()))
                .map(label -> label.getKey() + ": " + label.getValue().replace("|", "\\|"))
                .collect(Collectors.joining("; "));
    }

    /** Returns the runs behind some comparisons, the systems measured alone and the raw limits. */
    Set<String> runsBehind(List<Comparison> comparisons) {
        Set<String> shown = new HashSet<>();
        comparisons.forEach(comparison -> shown.add(comparison.run()));
        windowsAlone().all().forEach(window -> shown.add(window.label("run")));
        results.ofType(OldDataSection.TYPE).ofNewestRun().all().forEach(phase -> shown.add(phase.label("run")));
        results.ofType("raw").all().forEach(limit -> shown.add(limit.label("run")));
        return shown;
    }

    /** Date, machine and command of some runs. */
    String runs(Set<String> shown) {
        List<Result> runs = results.ofType("run").all().stream()
                .filter(run -> shown.contains(run.label("run")))
                .toList();
        return MarkdownTable.of(
                        runs,
                        (run, row) -> row.cell("run", run.label("run"))
                                .cell("date", run.label("date"))
                                .cell("commit", run.label("commit"))
                                .cell("machine", machine(run))
                                .cell("kernel", run.label("kernel"))
                                .cell("JDK", run.label("jdk"))
                                .cell("command", "`" + run.label("command") + "`"))
                .text();
    }

    private static String machine(Result run) {
        return run.label("cpu") + ", " + Numbers.plain(run.value("cores").orElse(0)) + " cores, "
                + Numbers.withSeparators(run.value("memoryMiB").orElse(0) / MIB_PER_GIB, 1) + " GiB";
    }
}
