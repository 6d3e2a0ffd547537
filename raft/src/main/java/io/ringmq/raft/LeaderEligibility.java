package io.ringmq.raft;

import io.ringmq.raft.Guards.Limits;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether this node should lead while another can. It should not while its disk stalls, for a minute after it led without
 * progress, and as long as its owner or an operator has a reason against it. Raft itself asks only whether followers answer
 * heartbeats; a leader whose disk hangs, or whose replication has died inside, passes that test and commits nothing.
 *
 * <p>A node that is not eligible stands for election all the same when the group has had no leader for so long that no eligible
 * one seems able to win: it may be the only one that has everything that was committed.
 *
 * <p>One thread looks, some fraction of a second apart; any thread asks.
 */
final class LeaderEligibility {
    /** A gap between two looks that is longer means that the whole process stood still, which proves nothing. */
    private static final int PAUSE_LOOKS = 4;

    /** A disk that has stalled once is likely to do so again. */
    private static final long REST_MS = 60_000;

    /** An eligible node wins within two or three election timeouts. */
    private static final int RELUCTANT_TIMEOUTS = 10;

    /** An owner's reason that comes and goes is no reason to change leaders. */
    private static final int PATIENT_LOOKS = 4;

    private final Limits limits;
    private final long reluctanceMs;
    private final Supplier<@Nullable String> ownersReason;
    private final Set<String> withheld = new ConcurrentSkipListSet<>();
    private volatile @Nullable String seenReason;
    private volatile boolean impatient;

    private @Nullable Sight progress;
    private long lookedMs = -1;
    private long progressMs;
    private long pausedInWriteMs;
    private long stuckAdviceMs;
    private long reasonAdviceMs = Long.MIN_VALUE / 2;
    private long restUntilMs = Long.MIN_VALUE;
    private long leaderlessSinceMs = -1;
    private long reasonSinceMs = -1;

    /**
     * @param electionTimeoutMs of the group
     * @param ownersReason why the owner would rather not have this node lead, or null; asked at every look
     */
    LeaderEligibility(Limits limits, int electionTimeoutMs, Supplier<@Nullable String> ownersReason) {
        this.limits = limits;
        this.ownersReason = ownersReason;
        reluctanceMs = (long) RELUCTANT_TIMEOUTS * electionTimeoutMs;
    }

    /**
     * What there is to see at one moment.
     *
     * @param nowMs by a clock that only moves forward
     * @param leadingTerm the term this node leads in, 0 if it does not
     * @param pendingBytes proposed and not answered
     * @param writeMs how long the write to the log that is under way has taken, 0 if there is none
     * @param leaderKnown whether the group has a leader, as far as this node knows
     */
    record Sight(
            long nowMs,
            long leadingTerm,
            long pendingBytes,
            long committedIndex,
            long appliedIndex,
            long writeMs,
            boolean leaderKnown) {}

    /** What a node that leads should do. */
    enum Advice {
        GO_ON,
        /** Another node should lead, because there is a reason. Given again from time to time while nothing changes. */
        MAKE_WAY,
        /** Another node should lead, because this one makes no progress. Given again likewise. */
        HAND_OVER,
        /** This process should end and start again: it makes no progress, and nobody took over. */
        STOP
    }

    /** Looks, and advises. */
    Advice look(Sight sight) {
        Advice advice = adviceOnProgress(sight);
        if (advice != Advice.GO_ON) {
            restUntilMs = sight.nowMs + REST_MS;
        }
        seenReason = reason(sight);
        reasonSinceMs = since(reasonSinceMs, !mayLead(), sight.nowMs);
        leaderlessSinceMs = since(leaderlessSinceMs, !sight.leaderKnown, sight.nowMs);
        impatient = leaderlessSinceMs >= 0 && sight.nowMs - leaderlessSinceMs >= reluctanceMs;
        return advice == Advice.GO_ON && sight.leadingTerm != 0 && reasonHasLasted(sight.nowMs)
                ? Advice.MAKE_WAY
                : advice;
    }

    private Advice adviceOnProgress(Sight sight) {
        forgivePause(sight.nowMs, sight.writeMs);
        if (isProgress(sight)) {
            progress = sight;
            progressMs = sight.nowMs;
        }
        if (sight.leadingTerm == 0) {
            return Advice.GO_ON;
        }
        long stuckMs = sight.nowMs - progressMs;
        if (stuckMs >= limits.stopAfterMs()) {
            return Advice.STOP;
        }
        boolean stuck = stuckMs >= limits.handOverAfterMs() || writeHangs(sight);
        if (!stuck || sight.nowMs - stuckAdviceMs < limits.handOverAfterMs()) {
            return Advice.GO_ON;
        }
        stuckAdviceMs = sight.nowMs;
        return Advice.HAND_OVER;
    }

    private void forgivePause(long nowMs, long writeMs) {
        long gapMs = lookedMs < 0 ? 0 : nowMs - lookedMs;
        long pauseMs = gapMs > PAUSE_LOOKS * limits.everyMs() ? gapMs : 0;
        progressMs += pauseMs;
        boolean sameWrite = writeMs > gapMs;
        pausedInWriteMs = Math.min(writeMs, pauseMs + (sameWrite ? pausedInWriteMs : 0));
        if (lookedMs < 0) {
            stuckAdviceMs = nowMs - limits.handOverAfterMs();
        }
        lookedMs = nowMs;
    }

    private boolean writeHangs(Sight sight) {
        return sight.writeMs - pausedInWriteMs >= limits.handOverAfterMs();
    }

    private boolean isProgress(Sight sight) {
        Sight before = progress;
        return before == null
                || sight.leadingTerm != before.leadingTerm
                || sight.pendingBytes == 0
                || sight.committedIndex != before.committedIndex
                || sight.appliedIndex != before.appliedIndex;
    }

    private @Nullable String reason(Sight sight) {
        if (writeHangs(sight)) {
            return "a write to its log has been under way for " + sight.writeMs + " ms";
        }
        return sight.nowMs < restUntilMs ? "it could not make progress a moment ago" : ownersReason.get();
    }

    private static long since(long sinceMs, boolean holds, long nowMs) {
        if (!holds) {
            return -1;
        }
        return sinceMs < 0 ? nowMs : sinceMs;
    }

    /** Whether there has been a reason for some looks; true again from time to time. */
    private boolean reasonHasLasted(long nowMs) {
        boolean due = reasonSinceMs >= 0
                && nowMs - reasonSinceMs >= PATIENT_LOOKS * limits.everyMs()
                && nowMs - reasonAdviceMs >= limits.handOverAfterMs();
        if (due) {
            reasonAdviceMs = nowMs;
        }
        return due;
    }

    /** Adds a reason against leading, which counts at once; returns whether it is new. */
    boolean withhold(String reason) {
        return withheld.add(reason);
    }

    /** Takes back what {@link #withhold} gave; returns whether there was such a reason. */
    boolean resume(String reason) {
        return withheld.remove(reason);
    }

    /** Each reason why another node should lead; empty if this one may. */
    Set<String> reasons() {
        Set<String> all = new TreeSet<>(withheld);
        String seen = seenReason;
        if (seen != null) {
            all.add(seen);
        }
        return all;
    }

    /** Whether leadership may be handed to this node. */
    boolean mayLead() {
        return reasons().isEmpty();
    }

    /** Whether it stands for election when the leader is silent. */
    boolean mayStand() {
        return impatient || mayLead();
    }
}
