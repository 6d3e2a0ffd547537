package io.ringmq.broker.inspect;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.retention.Survey;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.StorageBody.Forecast;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.explain.Outlook.Held;
import io.ringmq.server.explain.Outlook.Refusal;
import io.ringmq.server.explain.Outlook.Usage;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what fills a replica's disk and is not freed by the ring: other files, backlogs, and a log that cannot be released. Thread-safe. */
final class DiskInspector {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    /** A connected group that lags by less is taken to keep up. */
    private static final long BEHIND_MS = TimeUnit.MINUTES.toMillis(10);

    /** The least part of the disk that is worth freeing, as a divisor. */
    private static final int SIGNIFICANT_DIVISOR = 100;

    private final RingServices ring;
    private final RetentionPolicy policy;
    private final RetentionFeature retention;
    private final Growth logGrowth = new Growth();

    /** Indexes grow and shrink with the messages, by up to half their size. Other files have grown only if both of these have. */
    private final Growth withoutMessages = new Growth();

    private final Growth withoutIndexes = new Growth();

    DiskInspector(RingServices ring, RetentionPolicy policy, RetentionFeature retention) {
        this.ring = ring;
        this.policy = policy;
        this.retention = retention;
    }

    synchronized void sample(long nowMs) {
        logGrowth.add(nowMs, ring.group().log().endOffset());
        DiskUsage disk = ring.runtime().gate().disk();
        if (disk != null) {
            long storedBytes = storedBytes();
            withoutMessages.add(nowMs, disk.usedBytes() - storedBytes);
            withoutIndexes.add(nowMs, disk.usedBytes() - storedBytes - storedBytes / 2);
        }
    }

    /** Returns the size of the logs and packs of all rings on the disk. */
    private long storedBytes() {
        return Math.max(retention.storedBytes(), ring.runtime().gate().storedBytes());
    }

    /** Returns null if the size of the disk is unknown. The rings yield what they need not keep, of which a follower knows only its packs. */
    synchronized @Nullable Usage usage() {
        DiskReport report = retention.disk();
        if (report.diskBytes() == 0) {
            return null;
        }
        long usedBytes =
                report.diskBytes() - report.roomBytes() - ring.runtime().gate().minFreeBytes();
        long heldBytes =
                Math.max(retention.survey().heldBytes(), ring.view().packs().sizeBytes());
        long roomBytes = report.untilFullBytes() + Math.max(0, storedBytes() - heldBytes);
        return new Usage(
                "disk",
                usedBytes,
                usedBytes + report.untilFullBytes(),
                withoutIndexes.msToGrowBy(roomBytes) == null ? null : withoutMessages.msToGrowBy(roomBytes, DAY_MS));
    }

    /** Only the leader knows this. */
    Outlook.Storage storage() {
        Survey survey = retention.survey();
        Forecast forecast = retention.forecast();
        // A disk without any room refuses every topic, and deleting a small one is no cure.
        DiskReport report = retention.disk();
        long minBytes = report.roomBytes() < 0 ? report.diskBytes() / SIGNIFICANT_DIVISOR : 0;
        return new Outlook.Storage(
                forecast == null || forecast.fullInMs() > Outlook.FORECAST_HORIZON_MS ? null : forecast,
                survey.topics().stream()
                        .filter(topic -> topic.heldBytes() >= minBytes)
                        .flatMap(topic -> Stream.ofNullable(retention.refusal(topic.topic()))
                                .map(reason -> new Refusal(topic.topic(), reason)))
                        .limit(Outlook.MAX_GROUPS)
                        .toList(),
                holders(survey)
                        .max(Comparator.comparingLong(held -> held.holder().bytes()))
                        .orElse(null),
                ring.view().retention().isActive() ? null : pinned(survey));
    }

    private static Stream<Held> holders(Survey survey) {
        return survey.topics().stream()
                .flatMap(topic -> topic.holders().stream().map(holder -> new Held(topic.topic(), holder)));
    }

    /** Below feature level 6, a replica deletes nothing after the first message that it must keep. */
    private @Nullable Held pinned(Survey survey) {
        DiskReport report = retention.disk();
        if (report.log().sizeBytes() - survey.heldBytes() < report.diskBytes() / SIGNIFICANT_DIVISOR) {
            return null;
        }
        return holders(survey)
                .filter(held -> held.holder().kind() != Holder.Kind.CONNECTED
                        || held.holder().ageMs() >= BEHIND_MS)
                .filter(held -> fillsWhileHeld(report, held.holder()))
                .max(Comparator.comparingLong(held -> held.holder().ageMs()))
                .orElse(null);
    }

    /** Messages that nobody needs are kept only for their age. */
    private synchronized boolean fillsWhileHeld(DiskReport report, Holder holder) {
        long heldMs =
                holder.kind().needsMessages() ? Outlook.FORECAST_HORIZON_MS : policy.logRetentionMs() - holder.ageMs();
        return report.watermark() != DiskReport.Watermark.NONE
                || logGrowth.msToGrowBy(report.untilFullBytes(), Math.min(Outlook.FORECAST_HORIZON_MS, heldMs)) != null;
    }
}
