package io.ringmq.chaos.check;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What a check found.
 *
 * @param counts how many of what the history holds
 * @param anomalies how often each promise was broken; promises that were kept are absent
 * @param examples the first {@value Findings#MAX_EXAMPLES} anomalies of each kind
 * @param ways how many messages came by each way that does not walk the queues, and how the calls on a table ended
 */
public record Report(Counts counts, Map<Anomaly.Kind, Long> anomalies, List<Anomaly> examples, Map<String, Long> ways) {
    /**
     * The size of a history.
     *
     * @param settled messages with a time or a transaction that consumers were to get
     * @param copies messages beyond the first of a send that its client tried several times
     * @param replicas that were compared in the end
     */
    public record Counts(
            long sends,
            long acknowledged,
            long settled,
            long refused,
            long unknown,
            long reads,
            long copies,
            int replicas) {}

    public Report {
        anomalies = anomalies.isEmpty() ? Map.of() : new EnumMap<>(anomalies);
        examples = List.copyOf(examples);
        ways = new TreeMap<>(ways);
    }

    /** Of a history without other ways. */
    public Report(Counts counts, Map<Anomaly.Kind, Long> anomalies, List<Anomaly> examples) {
        this(counts, anomalies, examples, Map.of());
    }

    public boolean isClean() {
        return anomalies.isEmpty();
    }

    /** All anomalies together. */
    public long anomalyCount() {
        return anomalies.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Numbers first, then examples, line by line. */
    @Override
    public String toString() {
        return counts + (ways.isEmpty() ? "" : "\nother ways " + ways) + "\nanomalies " + anomalies
                + examples.stream().map(example -> "\n  " + example).collect(Collectors.joining());
    }
}
