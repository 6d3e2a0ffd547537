package io.ringmq.bench.report;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of {@code scripts/bench features}: a table for each case, with the newest run of each kind of work. */
public final class FeatureTable {
    /** The label with the title of a row, which only the results of features have. */
    public static final String WORK = "work";

    private static final String FAILED = "failed";

    private static final List<Metric> BOTH_SIDES =
            List.of(Metric.MESSAGES_PER_SECOND, Metric.P50_US, Metric.P99_US, Metric.BROKER_CPU_US);

    private final Results results;

    /** Leaves out the results of other commands. */
    public FeatureTable(List<Result> all) {
        results = new Results(
                all.stream().filter(result -> !result.label(WORK).isEmpty()).toList());
    }

    /** Returns the line that keeps the earlier windows of a row out of the tables. */
    public static Result failure(String run, String workload, String work, String reason) {
        return new Result(FAILED, Map.of("run", run), Map.of())
                .withLabel("workload", workload)
                .withLabel(WORK, work)
                .withLabel("reason", reason);
    }

    /** Returns the tables in Markdown, each with its means below it; the empty string if there are none. */
    public String text() {
        return cases().entrySet().stream()
                .map(each -> "### " + each.getKey() + "\n\n" + table(each.getValue()) + "\n" + means(each.getValue()))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the rows of all tables. */
    List<Comparison> comparisons() {
        return cases().values().stream().flatMap(List::stream).toList();
    }

    private Map<String, List<Comparison>> cases() {
        List<String> order = results.all().stream()
                .map(result -> result.label("workload"))
                .distinct()
                .toList();
        return results.groups(result -> result.label(Result.SETUP)).stream()
                .flatMap(setup -> Comparison.newest(setup).stream())
                .filter(this::hasPassed)
                .sorted(Comparator.comparingInt(row -> order.indexOf(row.key().workload())))
                .collect(Collectors.groupingBy(FeatureTable::title, TreeMap::new, Collectors.toList()));
    }

    private boolean hasPassed(Comparison row) {
        return ratio(row, Metric.MESSAGES_PER_SECOND) > 0
                && about(row, FAILED).all().isEmpty();
    }

    private Results about(Comparison row, String type) {
        return results.ofType(type)
                .with("run", row.run())
                .with("workload", row.key().workload());
    }

    private static String title(Comparison row) {
        return Stream.of(
                        row.a().name() + " : " + row.b().name(),
                        row.key().axis(),
                        "flush " + row.key().flush(),
                        row.pairs().first().label(Result.SETUP))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }

    private String table(List<Comparison> rows) {
        return MarkdownTable.of(rows, (row, cells) -> {
                    cells.cell(WORK, row.pairs().first().label(WORK))
                            .cell("rate, " + Interval.HEADING, row.pairs().interval(Metric.MESSAGES_PER_SECOND))
                            .cell("broker CPU", Numbers.ratio(ratio(row, Metric.BROKER_CPU_US)));
                    BOTH_SIDES.forEach(metric ->
                            cells.cell(metric.heading(), both(row, side -> metric.format(median(side, metric)))));
                    cells.cell("client's share of CPU", both(row, FeatureTable::clientShare))
                            .cell("steady", steady(row, "a") + " : " + steady(row, "b"))
                            .cell("run", row.run());
                })
                .text();
    }

    private static String both(Comparison row, Function<Comparison.Side, String> text) {
        return text.apply(row.a()) + " : " + text.apply(row.b());
    }

    private static double median(Comparison.Side side, Metric metric) {
        Spread spread = side.spreads().get(metric);
        return spread == null ? 0 : spread.median();
    }

    private static String clientShare(Comparison.Side side) {
        double client = median(side, Metric.CLIENT_CORES);
        double all = client + median(side, Metric.BROKER_CORES);
        return all == 0 ? "-" : String.format(Locale.ROOT, "%.0f %%", 100 * client / all);
    }

    private String steady(Comparison row, String side) {
        Results warmups = about(row, "warmup").with("side", side);
        return warmups.all().isEmpty() ? "no" : warmups.last().label("steady");
    }

    /** Returns 0 if there are too few pairs. */
    private static double ratio(Comparison row, Metric metric) {
        return Interval.of(row.pairs().all(), metric).map(Interval::mean).orElse(0.0);
    }

    private static String means(List<Comparison> rows) {
        return "Geometric mean of " + rows.size() + " rows: " + geometricMean(rows, Metric.MESSAGES_PER_SECOND)
                + " the rate, at " + geometricMean(rows, Metric.BROKER_CPU_US) + " the brokers' CPU time.\n";
    }

    private static String geometricMean(List<Comparison> rows, Metric metric) {
        return Numbers.ratio(Math.exp(rows.stream()
                .mapToDouble(row -> Math.log(ratio(row, metric)))
                .average()
                .orElseThrow()));
    }
}
