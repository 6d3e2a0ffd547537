package io.ringmq.bench.compare;

import java.util.List;
import java.util.Map;

/** One of the systems that take turns, ready to be measured under one workload. Not thread-safe. */
interface Side extends AutoCloseable {
    /** What identifies it in results: system, client and what else distinguishes it. */
    Map<String, String> labels();

    /** Lets it go on; returns when it serves. */
    void resume();

    /** Makes it cost nothing until it is resumed. */
    void pause();

    /**
     * Measures one window of a resumed side.
     *
     * @return numbers by the fields of {@link io.ringmq.bench.report.Metric}
     */
    Map<String, Double> measure();

    /**
     * Measures one window in which this side and another one have turns of less than a second.
     *
     * @return the numbers of both, this one first; empty if they cannot, or were not told to
     */
    default List<Map<String, Double>> measureInTurnsWith(Side other) {
        return List.of();
    }

    /** The processes of its brokers and its load generator; empty if it has no continuous load. */
    default List<Long> loadedPids() {
        return List.of();
    }

    /** Ends its load; the system runs on. */
    @Override
    void close();
}
