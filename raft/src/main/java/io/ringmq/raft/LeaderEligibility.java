package io.ringmq.raft;

import io.ringmq.raft.LeadershipGuards.WatchdogLimits;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node should lead while another node can. A node is ineligible while its disk stalls, for a
 * minute after it has led without progress, and while its owner or an operator gives a reason. Raft itself only checks
 * that followers respond to heartbeats. A leader whose disk hangs or whose replication has died passes that check but
 * commits nothing.
 *
 * <p>An ineligible node still stands for election once the group has had no leader for so long that no eligible node
 * seems able to win. It may be the only node that has all committed entries.
 *
 * <p>One thread runs the checks, a fraction of a second apart. Any thread may query the result.
 */
final class LeaderEligibility {
    /**
     * A gap between checks of more than this many intervals means that the entire process was paused, which does not
     * count as a stall.
     */
    private static final int PAUSE_THRESHOLD_CHECKS = 4;

    /**
     * The time for which a node stays ineligible after a stall, since a disk that has stalled once is likely to stall
     * again.
     */
    private static final long COOLDOWN_MS = 60_000;

    /**
     * The number of election timeouts without a leader after which an ineligible node stands anyway. An eligible node
     * wins within two or three.
     */
    private static final int FALLBACK_ELECTION_TIMEOUTS = 10;

    /** The same in timeouts that pauses have raised. Ten of those could leave the group without a leader for a minute. */
    private static final int FALLBACK_RAISED_TIMEOUTS = 3;

    /**
     * The number of checks for which a reason must persist, so that a flapping reason does not cause a leader change.
     */
    private static final int DEBOUNCE_CHECKS = 4;

    private final WatchdogLimits limits;
    private final long fallbackAfterMs;
    private final IntSupplier currentTimeoutMs;
    private final Supplier<@Nullable String> externalReason;
    private final BooleanSupplier waitsForSpace;
    private final Set<String> withheld = new ConcurrentSkipListSet<>();
    private volatile @Nullable String observedReason;
    private volatile boolean leaderlessTooLong;
    private volatile boolean followersUnfit;

    private @Nullable Observation lastProgress;
    private long lastCheckMs = -1;
    private long progressMs;
    private long excusedMs = Long.MIN_VALUE / 2;
    private long pausedInWriteMs;
    private long stuckAdviceMs;
    private long reasonAdviceMs = Long.MIN_VALUE / 2;
    private long cooldownUntilMs = Long.MIN_VALUE;
    private long leaderlessSinceMs = -1;
    private long reasonSinceMs = -1;

    /**
     * Creates an instance.
     *
     * @param electionTimeoutMs the group's configured election timeout
     * @param currentTimeoutMs supplies that timeout as recent pauses have raised it
     * @param externalReason supplies the owner's reason why this node should not lead, or null; it is called on every
     *     check
     * @param waitsForSpace tells whether a write is waiting for disk space
     */
    LeaderEligibility(
            WatchdogLimits limits,
            int electionTimeoutMs,
            IntSupplier currentTimeoutMs,
            Supplier<@Nullable String> externalReason,
            BooleanSupplier waitsForSpace) {
        this.waitsForSpace = waitsForSpace;
        this.limits = limits;
        this.currentTimeoutMs = currentTimeoutMs;
        this.externalReason = externalReason;
        fallbackAfterMs = (long) FALLBACK_ELECTION_TIMEOUTS * electionTimeoutMs;
    }

    /**
     * The state of the node at one check.
     *
     * @param nowMs the time by a monotonic clock
     * @param leadingTerm the term in which this node leads, or 0 if it does not
     * @param pendingBytes the size of the proposals that have not completed
     * @param writeMs the duration so far of the log write in progress, or 0 if there is none
     * @param leaderKnown whether this node knows of a leader
     */
    record Observation(
            long nowMs,
            long leadingTerm,
            long pendingBytes,
            long committedIndex,
            long appliedIndex,
            long writeMs,
            boolean leaderKnown) {}

    /** The action that a leader should take. */
    enum Advice {
        CONTINUE,
        /**
         * Transfer leadership, because this node is ineligible. The advice is repeated periodically while nothing
         * changes.
         */
        HAND_OVER_INELIGIBLE,
        /**
         * Transfer leadership, because this node makes no progress. The advice is repeated periodically while nothing
         * changes.
         */
        HAND_OVER,
        /** Restart this process, because it makes no progress and no other node has taken over. */
        STOP
    }

    /** Records an observation and returns the resulting advice. */
    Advice check(Observation observation) {
        Advice advice = adviceOnProgress(observation);
        if (advice != Advice.CONTINUE) {
            cooldownUntilMs = observation.nowMs + COOLDOWN_MS;
        }
        observedReason = reason(observation);
        reasonSinceMs = since(reasonSinceMs, !mayLead(), observation.nowMs);
        leaderlessSinceMs = since(leaderlessSinceMs, !observation.leaderKnown, observation.nowMs);
        long waitMs = Math.max(fallbackAfterMs, (long) FALLBACK_RAISED_TIMEOUTS * currentTimeoutMs.getAsInt());
        leaderlessTooLong = leaderlessSinceMs >= 0 && observation.nowMs - leaderlessSinceMs >= waitMs;
        return advice == Advice.CONTINUE && observation.leadingTerm != 0 && reasonHasLasted(observation.nowMs)
                ? Advice.HAND_OVER_INELIGIBLE
                : advice;
    }

    private Advice adviceOnProgress(Observation observation) {
        discountProcessPause(observation.nowMs, observation.writeMs);
        if (isProgress(observation)) {
            lastProgress = observation;
            progressMs = observation.nowMs;
        }
        if (observation.leadingTerm == 0) {
            return Advice.CONTINUE;
        }
        long stuckMs = observation.nowMs - progressMs;
        if (isRestartFutile(observation)) {
            excusedMs = observation.nowMs;
        }
        if (Math.min(stuckMs, observation.nowMs - excusedMs) >= limits.stopAfterMs()) {
            return Advice.STOP;
        }
        boolean stuck = stuckMs >= limits.handOverAfterMs() || writeHangs(observation);
        if (!stuck || observation.nowMs - stuckAdviceMs < limits.handOverAfterMs()) {
            return Advice.CONTINUE;
        }
        stuckAdviceMs = observation.nowMs;
        return Advice.HAND_OVER;
    }

    /** Returns whether the lack of progress is due to a full disk here, or to the disks of the followers. */
    private boolean isRestartFutile(Observation observation) {
        boolean waitsForFollowers = followersUnfit && observation.writeMs == 0;
        return waitsForSpace.getAsBoolean() || waitsForFollowers;
    }

    /** Records the result of {@link ParticipationRule#needsUnfitFollower}, after an advice to transfer leadership. */
    void followersUnfit(boolean unfit) {
        followersUnfit = unfit;
    }

    private void discountProcessPause(long nowMs, long writeMs) {
        long gapMs = lastCheckMs < 0 ? 0 : nowMs - lastCheckMs;
        long pauseMs = gapMs > PAUSE_THRESHOLD_CHECKS * limits.checkIntervalMs() ? gapMs : 0;
        progressMs += pauseMs;
        boolean sameWrite = writeMs > gapMs;
        pausedInWriteMs = Math.min(writeMs, pauseMs + (sameWrite ? pausedInWriteMs : 0));
        if (lastCheckMs < 0) {
            stuckAdviceMs = nowMs - limits.handOverAfterMs();
        }
        lastCheckMs = nowMs;
    }

    private boolean writeHangs(Observation observation) {
        return observation.writeMs - pausedInWriteMs >= limits.handOverAfterMs();
    }

    private boolean isProgress(Observation observation) {
        Observation before = lastProgress;
        return before == null
                || observation.leadingTerm != before.leadingTerm
                || observation.pendingBytes == 0
                || observation.committedIndex != before.committedIndex
                || observation.appliedIndex != before.appliedIndex;
    }

    private @Nullable String reason(Observation observation) {
        if (writeHangs(observation)) {
            return "a write to its log has been in progress for " + observation.writeMs + " ms";
        }
        return observation.nowMs < cooldownUntilMs ? "it could not make progress a moment ago" : externalReason.get();
    }

    private static long since(long sinceMs, boolean holds, long nowMs) {
        if (!holds) {
            return -1;
        }
        return sinceMs < 0 ? nowMs : sinceMs;
    }

    /** Returns whether a reason has persisted for several checks. After that, it returns true only periodically. */
    private boolean reasonHasLasted(long nowMs) {
        boolean due = reasonSinceMs >= 0
                && nowMs - reasonSinceMs >= DEBOUNCE_CHECKS * limits.checkIntervalMs()
                && nowMs - reasonAdviceMs >= limits.handOverAfterMs();
        if (due) {
            reasonAdviceMs = nowMs;
        }
        return due;
    }

    /** Adds a reason against leading, which takes effect immediately. Returns whether the reason is new. */
    boolean withhold(String reason) {
        return withheld.add(reason);
    }

    /** Removes a reason added by {@link #withhold}. Returns whether it was present. */
    boolean resume(String reason) {
        return withheld.remove(reason);
    }

    /** Returns the reasons why this node should not lead, or an empty set if it may. */
    Set<String> reasons() {
        Set<String> all = new TreeSet<>(withheld);
        String seen = observedReason;
        if (seen != null) {
            all.add(seen);
        }
        return all;
    }

    /** Returns whether leadership may be transferred to this node. */
    boolean mayLead() {
        return reasons().isEmpty();
    }

    /** Returns whether this node stands for election when the leader is unreachable. */
    boolean mayStand() {
        return leaderlessTooLong || mayLead();
    }
}
