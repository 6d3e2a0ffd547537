package io.ringmq.client.admin;

import io.ringmq.remoting.cluster.LossRules;
import io.ringmq.remoting.cluster.LossRules.Total;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lists and dismisses the losses that the rings record when they delete a needed message. This class is thread-safe. */
public final class Losses {
    private final RingExecutor cluster;

    Losses(RingExecutor cluster) {
        this.cluster = cluster;
    }

    /** Returns the losses of the groups and topics that the user may see. A ring that does not respond is named as unknown. */
    public LossReport list() {
        return list(null, null);
    }

    /**
     * Like {@link #list()}, with a filter.
     *
     * @param group null for all groups
     * @param topic null for all topics
     */
    public LossReport list(@Nullable String group, @Nullable String topic) {
        LossRules.Report report =
                LossRules.totals(RingResults.orUnknown(cluster.each(ring -> LossRules.read(ring::queryIfSupported))));
        return new LossReport(
                report.losses().stream()
                        .filter(loss -> loss.isOf(group, topic))
                        .map(Loss::of)
                        .toList(),
                report.unknownRings());
    }

    /** Dismisses the losses of a report. A loss that has grown since it was listed stays, with its whole count. */
    public void dismiss(LossReport report) {
        List<Total> shown = Objects.requireNonNull(report, "the report is null").losses().stream()
                .map(Loss::toTotal)
                .toList();
        List<String> rings = shown.stream()
                .flatMap(loss -> loss.sequences().keySet().stream())
                .toList();
        var unused = cluster.each(
                        rings,
                        ring -> LossRules.dismiss(ring.name(), shown).stream()
                                .map(ring::change)
                                .toList())
                .changed();
    }
}
