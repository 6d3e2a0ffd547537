package io.ringmq.broker.proposal;

import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.budget.ByteCost;
import io.ringmq.broker.budget.WriteGate;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusalCodec;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.LeaderAddress;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.RingTime;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.time.RingClock;
import io.ringmq.raft.ProposalCallback;
import io.ringmq.raft.ProposalException;
import io.ringmq.raft.ProposalException.BusyException;
import io.ringmq.raft.ProposalException.NotLeaderException;
import io.ringmq.raft.ProposalException.TooLargeException;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes records to the log and reports their outcome. This is the only place that translates Raft's results into an
 * {@link Outcome}.
 *
 * <pre>
 *  in Raft, or before it                     outcome
 *  applied                                   done, with a result for each record
 *  not the leader                            refused: NOT_LEADER, with the leader if it is known
 *  stopped, restored or at an old level      refused: UNAVAILABLE
 *  too many bytes pending                    refused: BUSY
 *  over a budget                             refused: OVER_BUDGET
 *  above the feature level of the ring       refused: FEATURE_LEVEL
 *  too large for one entry                   refused: TOO_LARGE
 *  leadership lost meanwhile                 unknown: a retry may store the message twice
 * </pre>
 */
public final class Proposals implements Proposer {
    private static final String RESTORING = "service not available now: the ring is starting after a restore";
    private static final String STARTING = "service not available now: the ring is starting";
    private static final String STOPPING = "service not available now: the node is stopping";

    private final RaftGroup group;
    private final RingView view;
    private final WriteGate gate;
    private final Budgets budgets;
    private final FeatureLevelGuard levels;
    private final RingClock clock;
    private final BooleanSupplier restoring;
    private volatile boolean stopped;

    /**
     * Creates the proposer of a ring.
     *
     * @param restoring whether the ring was restored and has not begun its new incarnation yet
     */
    public Proposals(
            RaftGroup group,
            RingClock clock,
            WriteGate gate,
            Budgets budgets,
            FeatureLevelGuard levels,
            BooleanSupplier restoring) {
        this.restoring = restoring;
        this.group = group;
        this.view = levels.view();
        this.gate = gate;
        this.budgets = budgets;
        this.levels = levels;
        this.clock = clock;
    }

    /** Returns the clock for deadlines in the state. This class adds its readings to the log. */
    public RingClock clock() {
        return clock;
    }

    /** Returns the feature level guard, against which this class checks records. */
    public FeatureLevelGuard levels() {
        return levels;
    }

    /**
     * Returns the registry in which features create their budgets. This class checks the {@linkplain ByteCost#attachTo costs of
     * records}.
     */
    public Budgets budgets() {
        return budgets;
    }

    @Override
    public boolean isLeader() {
        return group.isLeader();
    }

    /** Returns the index of the last entry that this replica has applied. */
    public long appliedIndex() {
        return view.appliedIndex();
    }

    /** Returns the current term known to this node. */
    public long term() {
        return group.term();
    }

    /**
     * Returns the refusal of a node that is not the leader, or null on the leader. Call it first, because a follower's
     * state may be stale.
     */
    public @Nullable Refusal notLeading() {
        return group.isLeader() ? null : notLeader();
    }

    /**
     * Returns the refusal for messages while the disk is too full, or null if there is space. Small changes, mainly
     * consumer offsets and deletions, skip this check and use the reserved space.
     */
    public @Nullable Refusal diskFullRefusal() {
        String closed = gate.refusalReason();
        return closed == null ? null : new Refusal(Reason.NO_ROOM, "service not available now: " + closed);
    }

    /** Throws the refusal of {@link #diskFullRefusal()}, if there is one. */
    public void requireDiskSpace() {
        Refusal refusal = diskFullRefusal();
        if (refusal != null) {
            throw new RefusedException(refusal);
        }
    }

    /** Like {@link #requireDiskSpace}, for what a consumer must store before it can go on, which may use half of the reserved space. */
    public void requireReserve() {
        if (!hasDiskSpace() && !gate.hasReserve()) {
            requireDiskSpace();
        }
    }

    /** Proposes records for a call, in one entry with those of the calls that arrived together with it. */
    public void propose(Call call, List<? extends ProposedRecord> records, Outcome<List<ApplyResult>> outcome) {
        submit(records, outcome, call::afterPass);
    }

    /** Proposes the messages of a producer, to whom the readers of old data yield. */
    public void produce(Call call, List<? extends ProposedRecord> records, Outcome<List<ApplyResult>> outcome) {
        group.stats().oldData().producing();
        propose(call, records, outcome);
    }

    @Override
    public void propose(List<? extends ProposedRecord> records, Outcome<List<ApplyResult>> outcome) {
        submit(records, outcome, Runnable::run);
    }

    /**
     * Performs a linearizable read, on any replica.
     *
     * @param reading reads the state; runs on a thread of the Raft group, so it must read only memory
     */
    public <T> void read(Outcome<T> outcome, Supplier<T> reading) {
        Outcome<Boolean> caughtUp = outcome.from(any -> reading.get());
        group.readBarrier().whenComplete((done, failure) -> {
            if (failure == null) {
                caughtUp.done(true);
            } else {
                outcome.refused(new Refusal(
                        Reason.UNAVAILABLE,
                        "this replica cannot confirm the committed state now, try again: " + failure.getMessage(),
                        leaderAddress()));
            }
        });
    }

    /**
     * Returns whether the state meets a requirement. If not, refuses the outcome after a read barrier, because a deposed
     * leader may lack what its successor has created, and clients take such a refusal as final.
     *
     * @param requirement throws the refusal; runs like a {@linkplain #read read}
     */
    public boolean meets(Runnable requirement, Outcome<?> outcome) {
        try {
            requirement.run();
            return true;
        } catch (RefusedException unconfirmed) {
            read(outcome, () -> {
                requirement.run();
                throw new RefusedException(Reason.UNAVAILABLE, "the ring's state has just changed; try again");
            });
            return false;
        }
    }

    /** Returns whether this node has disk space for messages; see {@link #diskFullRefusal}. */
    public boolean hasDiskSpace() {
        return gate.refusalReason() == null;
    }

    /** Returns whether the ring was restored and has not begun its new incarnation yet. */
    public boolean isRestoring() {
        return restoring.getAsBoolean();
    }

    /** Throws the refusal for a write until a leader's announcement has raised an old level, or the incarnation after a restore. */
    public void requireStarted() {
        String reason = notStarted();
        if (reason != null) {
            throw new RefusedException(Reason.UNAVAILABLE, reason);
        }
    }

    private @Nullable String notStarted() {
        return restoring.getAsBoolean() ? RESTORING : levels.current() < FeatureLevel.OLDEST_SERVED ? STARTING : null;
    }

    /** Refuses all further records, because the ring is about to close. */
    public void stop() {
        stopped = true;
    }

    private void submit(
            List<? extends ProposedRecord> records, Outcome<List<ApplyResult>> outcome, Executor submitExecutor) {
        String unavailable = stopped ? STOPPING : notStarted();
        if (unavailable != null) {
            refuse(outcome, Reason.UNAVAILABLE, unavailable);
            return;
        }
        boolean hasCost = false;
        for (ProposedRecord record : records) {
            String tooNew = levels.refusal(record.type());
            if (tooNew != null) {
                refuse(outcome, Reason.FEATURE_LEVEL, tooNew);
                return;
            }
            hasCost |= record instanceof ByteCost.CostedRecord;
        }
        if (!hasCost) {
            append(records, outcome, submitExecutor);
            return;
        }
        Reservation reservation = new Reservation(outcome);
        String overBudget = reservation.reserve(records);
        if (overBudget == null) {
            append(records, reservation, submitExecutor);
        } else {
            refuse(outcome, Reason.OVER_BUDGET, overBudget);
        }
    }

    /** Prepends a clock reading to the records if one is due. The outcome receives only the results of the records. */
    private void append(
            List<? extends ProposedRecord> records, Outcome<List<ApplyResult>> outcome, Executor submitExecutor) {
        RingTime.ClockReading reading = group.isLeader() ? clock.dueReading() : null;
        if (reading == null || records.isEmpty() || records.get(0).type() == RecordType.RING_TIME) {
            group.propose(records, new OutcomeCallback(outcome, 0), submitExecutor);
            return;
        }
        List<ProposedRecord> timed = new ArrayList<>(1 + records.size());
        timed.add(reading.toRecord());
        timed.addAll(records);
        group.propose(timed, new OutcomeCallback(outcome, 1), submitExecutor);
    }

    /** Refuses with the given reason on the leader, and with NOT_LEADER on a follower, whose state may be stale. */
    private void refuse(Outcome<?> outcome, Reason reason, String text) {
        outcome.refused(group.isLeader() ? new Refusal(reason, text) : notLeader());
    }

    /**
     * Runs the task once this replica has applied everything committed so far. Runs {@code otherwise} if the read
     * barrier fails.
     */
    public void afterBarrier(Runnable task, Runnable otherwise) {
        group.readBarrier().whenComplete((done, failure) -> (failure == null ? task : otherwise).run());
    }

    /** Returns the refusal for a proposal of which nothing was stored. */
    public Refusal refusal(ProposalException cause) {
        if (cause instanceof NotLeaderException) {
            return notLeader();
        }
        if (cause instanceof BusyException) {
            return new Refusal(
                    Reason.BUSY, "[REJECTREQUEST]system busy, start flow control for a while: " + cause.getMessage());
        }
        Reason reason = cause instanceof TooLargeException ? Reason.TOO_LARGE : Reason.UNAVAILABLE;
        return new Refusal(reason, "service not available now: " + cause.getMessage());
    }

    private Refusal notLeader() {
        return RefusalCodec.notLeader(leaderAddress());
    }

    private @Nullable String leaderAddress() {
        RaftPeer leader = group.leader();
        LeaderAddress address = view.leaderAddress();
        // During a leadership transfer this node is still the known leader, but its address is of no use to the client.
        boolean known = leader != null && !leader.equals(group.self());
        return known && address != null && address.term() == group.term() ? address.hostAndPort() : null;
    }

    private final class OutcomeCallback implements ProposalCallback {
        private final Outcome<List<ApplyResult>> outcome;
        private final int readings;

        OutcomeCallback(Outcome<List<ApplyResult>> outcome, int readings) {
            this.outcome = outcome;
            this.readings = readings;
        }

        @Override
        @SuppressWarnings("unchecked") // the state gives every record an ApplyResult
        public void applied(List<@Nullable Object> results) {
            outcome.done((List<ApplyResult>)
                    (List<?>) (readings == 0 ? results : results.subList(readings, results.size())));
        }

        @Override
        public void rejected(ProposalException cause) {
            outcome.refused(refusal(cause));
        }

        @Override
        public void unknown(ProposalException cause) {
            outcome.unknown(
                    "nobody knows yet whether this was stored, a retry may store it twice: " + cause.getMessage());
        }
    }
}
