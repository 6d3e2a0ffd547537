package io.ringmq.bench.report;

import java.util.List;

/** The part of the report that shows the deployed configuration: speed, and bytes between zones. */
public final class DeployedSection {
    private static final List<Metric> SPEED = List.of(
            Metric.MESSAGES_PER_SECOND,
            Metric.DELIVERY_P50_US,
            Metric.DELIVERY_P99_US,
            Metric.P50_US,
            Metric.P99_US,
            Metric.BROKER_CPU_US,
            Metric.CLIENT_CPU_US,
            Metric.ERRORS);
    private static final List<Metric> NETWORK = List.of(
            Metric.PRODUCER_BYTES,
            Metric.REPLICATION_BYTES,
            Metric.CONSUMER_BYTES,
            Metric.ZONE_BYTES,
            Metric.ROUND_TRIP_P50_US,
            Metric.ROUND_TRIP_P99_US,
            Metric.NETWORK_CORES,
            Metric.OTHER_CORES);
    private static final String WHAT = "median (min..max)";

    private final Results results;

    /** Leaves out results of other configurations. */
    public DeployedSection(List<Result> all) {
        this.results = new Results(all).with(Result.SETUP, Result.DEPLOYED);
    }

    /** Two tables with the newest run of each measurement; the empty string if there is none. */
    public String text() {
        String speed = table(SPEED);
        return speed.isEmpty() ? "" : speed + "\n" + table(NETWORK);
    }

    private String table(List<Metric> metrics) {
        MarkdownTable table = new MarkdownTable();
        for (Comparison c : Comparison.newest(results)) {
            for (int i = 0; i < c.sides().size(); i++) {
                Comparison.Side side = c.sides().get(i);
                table.row()
                        .cell(WHAT, name(side.windows()) + ComparisonSections.axisValue(c, i))
                        .cells(metrics, side.spreads(), DeployedSection::range);
            }
            table.row()
                    .cell(WHAT, "ratio of " + c.a().windows().all().size() + " pairs")
                    .cells(metrics, c.ratios(), (metric, ratio) -> ratio.asRatio());
            c.addIntervals(table, WHAT, metrics);
        }
        for (Results windows : results.ofType("window").with("side", "").newestOfEach(ResultSections::measurement)) {
            String axis = windows.first().label("axis");
            table.row()
                    .cell(WHAT, name(windows) + " alone" + (axis.isEmpty() ? "" : ", " + axis))
                    .cells(metrics, windows.spreads(), DeployedSection::range);
        }
        return table.text();
    }

    private static String name(Results windows) {
        Result window = windows.first();
        return window.label("workload") + ", "
                + Numbers.plain(window.value("sizeBytes").orElse(0)) + " B: " + window.label("system") + " ("
                + window.label("client") + ")";
    }

    private static String range(Metric metric, Spread spread) {
        String min = metric.format(spread.min());
        String max = metric.format(spread.max());
        return metric.format(spread.median()) + (min.equals(max) ? "" : " (" + min + ".." + max + ")");
    }
}
