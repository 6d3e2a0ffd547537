package io.ringmq.broker.offset;

import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.SharedState;
import java.util.function.ToLongFunction;

/**
 * Determines on a follower to which epoch of a group's progress a commit belongs. While the commit waits there, the leader
 * may send the consumer back, after a reset, a restore or the recreation of the topic. The leader ignores a commit of an
 * earlier epoch, because the group would skip messages. Thread-safe.
 */
public record CommitEpochs(SharedState state, StalePositions stale) implements ToLongFunction<OffsetCommit> {
    /** The epoch of a commit whose consumer may not have gone back yet. It precedes every real epoch. */
    private static final long PAST = -1;

    @Override
    public long applyAsLong(OffsetCommit commit) {
        long epoch = state.progressEpoch(commit.group(), commit.topic());
        long reset = state.pendingReset(commit.group(), commit.topic(), commit.queueId());
        boolean isCurrent = reset >= 0
                ? reset == commit.offset()
                : !stale.isUnconfirmed(commit.group(), commit.topic(), commit.queueId());
        return isCurrent ? epoch : PAST;
    }
}
