package io.ringmq.bench.failover;

import io.ringmq.cluster.ledger.TrialCounts;
import java.util.List;
import java.util.Map;

/**
 * The result of a {@link StockTrial}.
 *
 * @param gapMs longest time without any acknowledgement from the kill on
 * @param failoverGapMs the same while the killed node is down. Its cold JVM can cause a longer gap when it returns
 * @param pauseMs longest pause from producer to consumer from the kill on
 * @param rewinds committed offsets of the consumer group that went back, in words
 * @param failureReasons why sends failed, and how often
 */
public record TrialResult(
        TrialCounts verdict,
        long gapMs,
        long failoverGapMs,
        long pauseMs,
        long failedSends,
        List<String> rewinds,
        Map<String, Integer> failureReasons) {
    /** Returns whether no message was lost and no offset went back. */
    public boolean passed() {
        return verdict.lost() == 0 && verdict.acked() > 0 && rewinds.isEmpty();
    }
}
