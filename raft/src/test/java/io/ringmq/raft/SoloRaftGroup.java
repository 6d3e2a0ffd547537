package io.ringmq.raft;

import io.ringmq.raft.GroupMembership.MembershipView;
import io.ringmq.raft.LogApplier.CommittedEntry;
import io.ringmq.raft.ProposalException.BusyException;
import io.ringmq.raft.ProposalException.NotLeaderException;
import io.ringmq.raft.ProposalException.OutcomeUnknownException;
import io.ringmq.raft.ProposalException.TooLargeException;
import io.ringmq.raft.snapshot.Snapshots;
import io.ringmq.raft.stats.GroupStats;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.FrameInput;
import io.ringmq.store.commitlog.FramePosition;
import io.ringmq.store.commitlog.FrameSource;
import io.ringmq.store.commitlog.FrameType;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.record.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A single-member group without Raft. A proposal is appended to a real log, applied and completed on the calling thread
 * before {@code propose} returns. The group leads from its construction, in the term after the last one in the log.
 *
 * <p>The constructor applies the log entries beyond the applier's applied index, as a restart does. {@link
 * RaftGroupContract} checks that it behaves like the real group.
 */
public final class SoloRaftGroup implements RaftGroup {

    private static final RaftPeer SELF = new RaftPeer("127.0.0.1", 9911);

    private final String name;
    private final CommitLog log;
    private final LogApplier applier;
    private final long term;
    private final Candidacy candidacy = new NoCandidacy();

    /** The clock of the statistics, which only tests advance. */
    public final AtomicLong nanos = new AtomicLong();

    private final GroupStats stats = GroupStats.startingNow(Clock.systemUTC(), nanos::get, 1);
    public final FakeIntroductions introductions = new FakeIntroductions();

    /** The snapshots, if the test needs any. */
    public @Nullable Snapshots snapshots;
    /** Members that this group lists but never contacts. */
    public final List<RaftPeer> learners = new ArrayList<>();

    private long appliedIndex;
    private volatile boolean leading;
    private volatile boolean member = true;
    private volatile @Nullable RaftPeer followed;
    private List<? extends ProposedRecord> lacking = List.of();
    private volatile @Nullable Throwable failure;
    private volatile boolean closed;
    private volatile boolean losesNextResult;
    private volatile boolean isBusyOnce;
    private volatile boolean deposed;
    private @Nullable Runnable first;
    private List<FrameSource> replicas = List.of();

    /** Creates a group that owns the log; {@link #close()} closes it. */
    public SoloRaftGroup(String name, CommitLog log, LogApplier applier) {
        this(name, log, applier, true);
    }

    /** Creates a group that, unless it leads at once, applies nothing until {@link #elect}. */
    public SoloRaftGroup(String name, CommitLog log, LogApplier applier, boolean leads) {
        this.name = name;
        this.log = log;
        this.applier = applier;
        this.term = log.term(log.lastIndex()) + 1;
        this.appliedIndex = applier.appliedIndex();
        if (leads) {
            elect();
        }
    }

    /** Applies the rest of the log, and begins to lead. */
    public void elect() {
        leading = true;
        replay();
        append(FrameType.NOOP, 0, ByteBuffer.allocate(0));
        applier.leaderChanged(SELF, term);
        applier.leaderStarted(term);
    }

    private synchronized void replay() {
        for (long index = Math.max(appliedIndex + 1, log.firstIndex()); index <= log.lastIndex(); index++) {
            Frame frame = Objects.requireNonNull(log.read(index));
            if (frame.type() == FrameType.DATA) {
                applier.apply(
                        new CommittedEntry(index, frame.term(), frame.bodyOffset(), frame.body(), frame.recordCount()),
                        (ordinal, result) -> {});
            }
            appliedIndex = index;
        }
        applier.endOfRun();
    }

    private long append(FrameType type, int recordCount, ByteBuffer body) {
        long index = log.lastIndex() + 1;
        log.append(List.of(new FrameInput(index, term, type, recordCount, body)));
        return index;
    }

    @Override
    public void propose(List<? extends ProposedRecord> records, ProposalCallback callback, Executor departures) {
        if (records.isEmpty()) {
            throw new IllegalArgumentException("a proposal needs at least one record");
        }
        int sizeBytes = records.stream().mapToInt(RecordFormat::sizeOf).sum();
        int maxBytes = GroupLifecycle.maxProposalBytes(log.segmentBytes());
        if (sizeBytes > maxBytes) {
            callback.rejected(new TooLargeException(sizeBytes, maxBytes));
            return;
        }
        if (!leading) {
            callback.rejected(new NotLeaderException(name, null));
            return;
        }
        if (isBusyOnce) {
            isBusyOnce = false;
            callback.rejected(new BusyException("too many proposals wait"));
            return;
        }
        Runnable before = first;
        first = null;
        if (before != null) {
            before.run();
        }
        ByteBuffer body = ByteBuffer.allocate(sizeBytes);
        records.forEach(record -> RecordFormat.write(record, body));
        List<@Nullable Object> results = new ArrayList<>(Collections.nCopies(records.size(), null));
        try {
            appendAndApply(body.flip(), results);
        } catch (RuntimeException e) {
            failure = e;
            leading = false;
            applier.failed(e);
            callback.unknown(new OutcomeUnknownException("applying the log failed: " + e));
            return;
        }
        if (losesNextResult) {
            losesNextResult = false;
            callback.unknown(new OutcomeUnknownException("the leader stepped down"));
        } else {
            callback.applied(results);
        }
    }

    /** Rejects the next proposal, like a leader that has too many. */
    public void rejectNextProposal() {
        isBusyOnce = true;
    }

    /** Makes the next proposal report an unknown outcome although it is applied. */
    public void loseNextResult() {
        losesNextResult = true;
    }

    /**
     * Registers an action that proposes something between the decision to make the next proposal and its append to the
     * log.
     */
    public void beforeNextProposal(Runnable proposal) {
        first = proposal;
    }

    private synchronized void appendAndApply(ByteBuffer body, List<@Nullable Object> results) {
        long index = append(FrameType.DATA, results.size(), body);
        FramePosition position = Objects.requireNonNull(log.position(index));
        applier.apply(new CommittedEntry(index, term, position.bodyOffset(), body, results.size()), results::set);
        applier.endOfRun();
        appliedIndex = index;
    }

    /** Stops leading, like a leader that has lost its majority. Proposals are rejected from now on. */
    public synchronized void stepDown() {
        leading = false;
        applier.leaderStopped(term);
        applier.leaderChanged(null, term);
    }

    /** Fails read barriers from now on, like a leader that does not know of its successor yet. */
    public void depose() {
        deposed = true;
    }

    /** Lags behind an entry that is committed, until the next read barrier. */
    public void lagBehind(List<? extends ProposedRecord> records) {
        lacking = records;
    }

    /** Appends and applies an entry, as if a leader had sent it. */
    public void replicate(List<? extends ProposedRecord> records) {
        ByteBuffer body = ByteBuffer.allocate(
                records.stream().mapToInt(RecordFormat::sizeOf).sum());
        records.forEach(record -> RecordFormat.write(record, body));
        appendAndApply(body.flip(), new ArrayList<>(Collections.nCopies(records.size(), null)));
    }

    /** Follows another node from now on, or none, in the same term and with all committed entries. */
    public void follow(@Nullable RaftPeer leader) {
        stepDown();
        followed = leader;
        applier.leaderChanged(leader, term);
    }

    /** Stops being a member, as if a leader had removed this node. */
    public void leave() {
        stepDown();
        member = false;
        applier.votersChanged();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public RaftPeer self() {
        return SELF;
    }

    @Override
    public CommitLog log() {
        return log;
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
        if (closed || failure != null) {
            return CompletableFuture.failedFuture(
                    new ReadBarrierException(ReadBarrierException.Reason.STOPPED, "group " + name));
        }
        if (leader() != null && !lacking.isEmpty()) {
            replicate(lacking);
            lacking = List.of();
        }
        return leader() != null && !deposed
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(
                        new ReadBarrierException(ReadBarrierException.Reason.NO_LEADER, "group " + name));
    }

    @Override
    public boolean isLeader() {
        return leading;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public @Nullable RaftPeer leader() {
        return leading ? SELF : followed;
    }

    @Override
    public synchronized RaftStatus status() {
        return new RaftStatus(
                role(),
                term,
                leader(),
                List.of(SELF),
                new RaftStatus.Progress(
                        log.firstIndex(), log.storedIndex(), log.forcedIndex(), appliedIndex, appliedIndex, 0),
                Objects.toString(failure, null));
    }

    private RaftRole role() {
        if (closed) {
            return RaftRole.CLOSED;
        }
        if (failure != null) {
            return RaftRole.FAILED;
        }
        return leading ? RaftRole.LEADER : RaftRole.FOLLOWER;
    }

    @Override
    public Snapshots snapshots() {
        return Objects.requireNonNullElseGet(snapshots, () -> new NoSnapshots(name));
    }

    @Override
    public GroupStats stats() {
        return stats;
    }

    @Override
    public Candidacy candidacy() {
        return candidacy;
    }

    /** A candidacy that records the reasons but does not act on them. */
    private static final class NoCandidacy implements Candidacy {
        private final Set<String> reasons = ConcurrentHashMap.newKeySet();

        @Override
        public CompletableFuture<Void> withhold(String reason) {
            reasons.add(reason);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void resume(String reason) {
            reasons.remove(reason);
        }

        @Override
        public Set<String> reasons() {
            return Set.copyOf(reasons);
        }
    }

    /** Makes these frames available for repairs, as if another replica had them. */
    public void repairFrom(FrameSource replica) {
        replicas = List.of(replica);
    }

    @Override
    public boolean repair(long damagedOffset) {
        try {
            var _ = log.repair(damagedOffset, replicas);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public boolean tryRepair(long damagedOffset) {
        return repair(damagedOffset);
    }

    @Override
    public GroupMembership membership() {
        return new GroupMembership() {
            @Override
            public Introductions introductions() {
                return introductions;
            }

            @Override
            public List<RaftPeer> voters() {
                return member ? List.of(SELF) : List.of();
            }

            @Override
            public MembershipView view() {
                return new MembershipView(voters(), List.copyOf(learners), List.of());
            }

            @Override
            public CompletableFuture<Void> addLearner(RaftPeer peer) {
                return alone();
            }

            @Override
            public CompletableFuture<Void> promote(RaftPeer peer) {
                return alone();
            }

            @Override
            public CompletableFuture<Void> remove(RaftPeer peer) {
                return alone();
            }

            @Override
            public CompletableFuture<Void> transferLeadership(@Nullable RaftPeer target) {
                return alone();
            }
        };
    }

    private CompletableFuture<Void> alone() {
        return CompletableFuture.failedFuture(new RaftException("group " + name + " has one member for good"));
    }

    @Override
    public void close() {
        closed = true;
        if (leading) {
            leading = false;
            applier.leaderStopped(term);
        }
        log.close();
    }
}
