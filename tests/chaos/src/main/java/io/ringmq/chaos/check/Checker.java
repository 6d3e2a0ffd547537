package io.ringmq.chaos.check;

import io.ringmq.chaos.history.Entry;
import io.ringmq.chaos.history.HistoryFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks a history against everything that {@link Anomaly.Kind} lists. Every check takes time that grows with the
 * history as n log n at most.
 */
public final class Checker {
    private Checker() {}

    /**
     * What is wrong with a history of finished sends and compared replicas.
     *
     * @throws IllegalArgumentException if it is no history: an outcome without a send, or two sends of one id
     */
    public static Report check(List<Entry> history) {
        Run run = new Run(history);
        Findings findings = new Findings();
        Messages.check(run, findings);
        Queues.check(run, findings);
        RealTimeOrder.check(run, findings);
        Readers.check(run, findings);
        Replicas.check(run, findings);
        Map<String, Long> ways = run.seen().stream()
                .collect(Collectors.groupingBy(Entry.Seen::way, TreeMap::new, Collectors.counting()));
        ways.putAll(Tables.check(history, findings));
        return new Report(counts(run, history), findings.counts(), findings.examples(), ways);
    }

    /**
     * The same for the file of a history.
     *
     * @throws IllegalStateException if the heap is too small for it
     */
    public static Report check(Path history) {
        try {
            return check(HistoryFile.read(history));
        } catch (OutOfMemoryError e) {
            throw new IllegalStateException(
                    "the heap is too small to check the history. Set RINGMQ_TOOL_HEAP to five times the size of the"
                            + " file, such as 8g, and run: scripts/chaos --check " + history,
                    e);
        }
    }

    private static Report.Counts counts(Run run, List<Entry> history) {
        return new Report.Counts(
                run.sends().size(),
                run.sends().stream().filter(Send::isAcknowledged).count(),
                run.sends().stream().filter(Send::isSettled).count(),
                run.sends().stream().filter(Send::isRefused).count(),
                history.stream().filter(Entry.Unknown.class::isInstance).count(),
                run.reads().size() + run.deliveries().size() + run.seen().size(),
                Messages.copies(run),
                run.replicas().size());
    }
}
