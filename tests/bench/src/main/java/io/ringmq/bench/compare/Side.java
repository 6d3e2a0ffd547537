package io.ringmq.bench.compare;

import java.util.List;
import java.util.Map;

/** One of the systems that take turns, ready to be measured under one workload. Not thread-safe. */
interface Side extends AutoCloseable {
    /** Returns the labels that identify the side in results: system, client and anything else that distinguishes it. */
    Map<String, String> labels();

    /** Resumes the side, and returns when it serves. */
    void resume();

    /** Pauses the side, so that it uses no resources until it is resumed. */
    void pause();

    /**
     * Measures one window of a resumed side.
     *
     * @return numbers by the fields of {@link io.ringmq.bench.report.Metric}
     */
    Map<String, Double> measure();

    /** Measures one window of a warm-up, which may be shorter. */
    default Map<String, Double> measureForWarmUp() {
        return measure();
    }

    /**
     * Measures one window in which this side and another take turns of less than a second.
     *
     * @return the measurements of both, this one first; empty if they cannot take turns or were not configured to
     */
    default List<Map<String, Double>> measureInTurnsWith(Side other) {
        return List.of();
    }

    /** Returns the processes of its brokers and its load generator; empty if it has no continuous load. */
    default List<Long> loadedPids() {
        return List.of();
    }

    /** Stops the load. The system keeps running. */
    @Override
    void close();
}
