package io.ringmq.bench.report;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The parts of the report that show comparisons. Each is the empty string if it has nothing to show. */
final class ComparisonSections {
    private static final List<Metric> BY_WINDOW =
            List.of(Metric.MESSAGES_PER_SECOND, Metric.BROKER_CPU_US, Metric.P99_US, Metric.ERRORS);
    private static final String SYSTEM = "system (client)";
    private static final int COPIES = 3;
    private static final int APPENDS = 3;
    private static final double KIB_PER_GIB = 1 << 20;
    private static final double US_PER_SECOND = 1e6;

    private ComparisonSections() {}

    /** For each workload a heading, and a table with the medians of both sides and their ratios. */
    static String byWorkload(List<Comparison> comparisons) {
        StringBuilder text = new StringBuilder();
        comparisons.stream()
                .collect(Collectors.groupingBy(c -> title(c.key()), TreeMap::new, Collectors.toList()))
                .forEach((title, group) -> text.append("### " + title + "\n\n" + medians(group) + "\n"));
        return text.toString();
    }

    private static String title(Comparison.Key key) {
        String axis = key.axis().isEmpty() ? "" : ", by " + key.axis().replaceFirst("=.*", "");
        return key.workload() + ", " + key.sizeBytes() + " B, flush " + key.flush() + axis;
    }

    private static String medians(List<Comparison> comparisons) {
        List<Metric> metrics = comparisons.stream()
                .flatMap(c -> c.a().spreads().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        MarkdownTable table = new MarkdownTable();
        for (Comparison c : comparisons) {
            int pairs =
                    c.ratios().values().stream().findFirst().map(Spread::count).orElse(0);
            table.row().cell(SYSTEM, c.a().name() + axisValue(c, 0)).medians(metrics, c.a().spreads());
            table.row().cell(SYSTEM, c.b().name() + axisValue(c, 1)).medians(metrics, c.b().spreads());
            table.row()
                    .cell(SYSTEM, "ratio of " + pairs + " pairs")
                    .cells(metrics, c.ratios(), (metric, ratio) -> ratio.asRatio());
            c.addIntervals(table, SYSTEM, metrics);
        }
        return table.text();
    }

    /** The value of the axis on the first or second side; the axis is {@code name=first:second}. */
    static String axisValue(Comparison comparison, int side) {
        String axis = comparison.key().axis();
        String[] values = axis.substring(axis.indexOf('=') + 1).split(":");
        return axis.isEmpty() || side >= values.length
                ? ""
                : ", " + axis.substring(0, axis.indexOf('=')) + " " + values[side];
    }

    /** Lists each window separately, for a workload whose windows differ. */
    static String byWindow(List<Comparison> comparisons) {
        return MarkdownTable.of(
                        comparisons.stream().flatMap(c -> c.sides().stream()).toList(), (side, row) -> {
                            row.cell(SYSTEM, side.name());
                            BY_WINDOW.forEach(metric -> row.cell(metric.heading(), series(metric, side.windows())));
                        })
                .text();
    }

    private static String series(Metric metric, Results windows) {
        return windows.all().stream()
                .map(window -> window.value(metric.field()))
                .map(value -> value.isPresent() ? metric.format(value.getAsDouble()) : "-")
                .collect(Collectors.joining(" / "));
    }

    /** Broker CPU for a message of 1 KiB beside this machine's minimum: copies over loopback and appends to files. */
    static String floor(List<Comparison> comparisons, Results results) {
        Results raw = results.ofType("raw").ofNewestRun();
        Optional<Spread> copy = raw.with("name", "loopback-copy streams=3").spread("cpuSecondsPerGib");
        Optional<Spread> append = raw.with("name", "append-channel").spread("cpuSecondsPerMillion");
        if (copy.isEmpty() || append.isEmpty()) {
            return "";
        }
        // CPU seconds per million are microseconds each.
        double floorUs = COPIES * copy.get().median() * US_PER_SECOND / KIB_PER_GIB
                + APPENDS * append.get().median();
        List<Cost> costs = comparisons.stream()
                .filter(c -> c.key().sizeBytes() == Targets.SIZE_BYTES
                        && !c.key().workload().equals("drain"))
                .flatMap(Cost::ofSides)
                .distinct()
                .sorted(Comparator.comparing(Cost::text))
                .toList();
        return MarkdownTable.of(
                        costs,
                        (cost, row) -> row.cell("workload", cost.workload())
                                .cell(SYSTEM, cost.system())
                                .cell("broker CPU us/msg", "%,.1f", cost.cpuUs())
                                .cell("floor us/msg", "%,.1f", floorUs)
                                .cell("times the floor", "%,.1f", cost.cpuUs() / floorUs))
                .text();
    }

    private record Cost(String workload, String system, double cpuUs) {
        static Stream<Cost> ofSides(Comparison c) {
            String workload = c.key().workload() + ", flush " + c.key().flush();
            return c.sides().stream()
                    .flatMap(side -> Stream.ofNullable(side.spreads().get(Metric.BROKER_CPU_US))
                            .map(cpu -> new Cost(workload, side.name(), cpu.median())));
        }

        String text() {
            return workload + ", " + system + ", " + Numbers.withSeparators(cpuUs, 1);
        }
    }
}
