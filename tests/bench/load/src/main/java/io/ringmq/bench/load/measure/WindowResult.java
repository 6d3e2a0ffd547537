package io.ringmq.bench.load.measure;

import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The result of a measured window.
 *
 * @param messages the messages that reached the workload's destination
 * @param errors the messages that did not
 * @param firstError the reason of the first error, or null if there is none
 * @param clientCpuUs the processor time of this process
 * @param details the measurements specific to this kind of workload; times are in microseconds
 */
public record WindowResult(
        long messages,
        long errors,
        @Nullable String firstError,
        long elapsedUs,
        Histogram latencyUs,
        long clientCpuUs,
        Map<String, Long> details) {

    /** Returns a copy with other details. */
    public WindowResult withDetails(Map<String, Long> newDetails) {
        return new WindowResult(messages, errors, firstError, elapsedUs, latencyUs, clientCpuUs, newDetails);
    }

    /** Returns the values, keyed by their names in reports. */
    public Map<String, Long> numbers() {
        Map<String, Long> numbers = new LinkedHashMap<>();
        numbers.put("messages", messages);
        numbers.put("errors", errors);
        numbers.put("elapsedUs", elapsedUs);
        numbers.put("p50Us", latencyUs.getValueAtPercentile(50));
        numbers.put("p99Us", latencyUs.getValueAtPercentile(99));
        numbers.put("p999Us", latencyUs.getValueAtPercentile(99.9));
        numbers.put("maxUs", latencyUs.getMaxValue());
        numbers.put("clientCpuUs", clientCpuUs);
        numbers.putAll(details);
        return numbers;
    }
}
