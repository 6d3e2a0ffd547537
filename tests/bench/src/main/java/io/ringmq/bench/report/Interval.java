package io.ringmq.bench.report;

import java.util.List;
import java.util.Optional;

/**
 * The geometric mean of ratios with its 95 % confidence interval, which is Student's t interval of their logarithms. A
 * ratio and its inverse therefore have the same precision.
 *
 * @param factor the interval runs from the mean divided by this to the mean multiplied by it
 */
public record Interval(double mean, double factor) {
    static final String HEADING = "geometric mean (95 % interval)";

    /** The 97.5th percentile of Student's t for few degrees of freedom, from 1, where the series is inexact. */
    private static final double[] T = {12.706, 4.303, 3.182, 2.776, 2.571};

    /** The same percentile of the normal distribution. */
    private static final double Z = 1.959964;

    /** Returns the interval of a metric in pairs; empty for fewer than two, or if one has no positive ratio. */
    public static Optional<Interval> of(List<Result> pairs, Metric metric) {
        return of(pairs.stream().map(p -> p.value(metric.field()).orElse(0)).toList());
    }

    static Optional<Interval> of(List<Double> ratios) {
        int count = ratios.size();
        if (count < 2 || ratios.stream().anyMatch(ratio -> ratio <= 0)) {
            return Optional.empty();
        }
        double mean = ratios.stream().mapToDouble(Math::log).sum() / count;
        double squares = ratios.stream()
                .mapToDouble(ratio -> Math.pow(Math.log(ratio) - mean, 2))
                .sum();
        double standardError = Math.sqrt(squares / (count - 1) / count);
        return Optional.of(new Interval(Math.exp(mean), Math.exp(t(count - 1) * standardError)));
    }

    /** Beyond the table, this is the Cornish-Fisher expansion. */
    static double t(int degrees) {
        if (degrees <= T.length) {
            return T[degrees - 1];
        }
        double z2 = Z * Z;
        double first = (z2 + 1) / 4;
        double second = ((5 * z2 + 16) * z2 + 3) / 96;
        double third = (((3 * z2 + 19) * z2 + 17) * z2 - 15) / 384;
        return Z * (1 + (first + (second + third / degrees) / degrees) / degrees);
    }

    /** The mean with the ends. */
    public String text() {
        return "**" + Numbers.ratio(mean) + "** (" + Numbers.ratio(mean / factor) + " to "
                + Numbers.ratio(mean * factor) + ")";
    }
}
