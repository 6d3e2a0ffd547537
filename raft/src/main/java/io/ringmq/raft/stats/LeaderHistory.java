package io.ringmq.raft.stats;

import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A replica's record of its leaders since it was opened: its last contact with them, and the elections between them.
 * Thread-safe.
 */
public final class LeaderHistory {
    /** The value of an unknown duration or index. */
    public static final long UNKNOWN = -1;

    /** Beyond this number, the oldest elections are dropped. */
    static final int MAX_ELECTIONS = 64;

    private static final long COMMIT_GRACE_MS = 1_000;

    /**
     * The cause of an election. The winner knows it, and the other nodes infer it from how long they had no contact
     * with the former leader.
     */
    public enum Cause {
        /** The winner had known no leader since it was opened. */
        START,
        /** The leader became unreachable or lost its majority. */
        TIMEOUT,
        /** The leader transferred leadership. */
        TRANSFER
    }

    /**
     * A change of the leader or of its term.
     *
     * @param atMs the time when this replica learned of it, in milliseconds since the epoch
     * @param cause the cause, or null for the first leader that a follower finds, which may have been elected long
     *     before
     * @param leaderlessMs the time since this replica's last contact with the previous leader, or {@link #UNKNOWN} if
     *     there was none
     */
    public record Election(
            long term,
            long atMs,
            String leader,
            @Nullable String previous,
            @Nullable Cause cause,
            long leaderlessMs) {}

    private final Clock clock;
    private final LongSupplier nanoClock;
    private final long openedNanos;
    private final long electionTimeoutMs;
    private volatile LongSupplier currentTimeoutMs;
    private final Deque<Election> elections = new ArrayDeque<>();
    private final Map<Cause, Long> won = new EnumMap<>(Cause.class);
    private @Nullable String leader;
    private boolean leads;
    private long leaderTerm;
    private long transferredTerm = UNKNOWN;
    private long deadTerm = UNKNOWN;
    private long leaderlessTotalMs;

    private long contactTerm;
    private long lastContactMs = UNKNOWN;
    private long lastContactInEarlierTermMs = UNKNOWN;

    private long dueIndex = UNKNOWN;
    private long nextDueIndex;
    private long nextDueMs;

    LeaderHistory(Clock clock, LongSupplier nanoClock, long electionTimeoutMs) {
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.electionTimeoutMs = electionTimeoutMs;
        currentTimeoutMs = () -> electionTimeoutMs;
        openedNanos = nanoClock.getAsLong();
    }

    /** Sets the source of the election timeout, which otherwise stays as configured. */
    public void followTimeout(LongSupplier timeoutMs) {
        currentTimeoutMs = timeoutMs;
    }

    /** Returns the election timeout that this replica uses now. */
    public long electionTimeoutMs() {
        return currentTimeoutMs.getAsLong();
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - openedNanos);
    }

    /** Records that entries or a heartbeat arrived from the leader of a term. */
    public synchronized void recordContact(long term, long committedIndex) {
        if (recordAlive(term) && committedIndex > 0 && lastContactMs >= nextDueMs) {
            boolean contactWasLost = dueIndex == UNKNOWN || lastContactMs >= nextDueMs + COMMIT_GRACE_MS;
            dueIndex = contactWasLost ? committedIndex : nextDueIndex;
            nextDueIndex = committedIndex;
            nextDueMs = lastContactMs + COMMIT_GRACE_MS;
        }
    }

    private boolean recordAlive(long term) {
        if (term < contactTerm) {
            return false;
        }
        if (term > contactTerm) {
            lastContactInEarlierTermMs = lastContactMs;
            contactTerm = term;
        }
        lastContactMs = nowMs();
        return true;
    }

    /** Records that the leader of a term is transferring leadership, either from or to this node. */
    public synchronized void transferring(long term) {
        transferredTerm = term;
    }

    /** Records that the leader of a term is dead, so that a quick election is not taken for a transfer. */
    public synchronized void leaderDied(long term) {
        deadTerm = term;
    }

    /** Records that this node has stopped leading. */
    public synchronized void stoppedLeading(long term) {
        if (!recordAlive(term)) {
            // The successor made contact first, so this node does not know when the others stopped following it.
            lastContactInEarlierTermMs = UNKNOWN;
        }
    }

    /**
     * Records a known leader. That includes the first one that a follower finds, so that its term is still known after
     * it dies.
     */
    public synchronized void elected(String winner, boolean self, long term) {
        if (term > leaderTerm) {
            long previousContactMs = contactTerm < term ? lastContactMs : lastContactInEarlierTermMs;
            long leaderlessMs = previousContactMs == UNKNOWN ? UNKNOWN : nowMs() - previousContactMs;
            remember(new Election(term, clock.millis(), winner, leader, cause(self, leaderlessMs), leaderlessMs), self);
        }
        leader = winner;
        leads = self;
        leaderTerm = term;
        transferredTerm = UNKNOWN;
    }

    private @Nullable Cause cause(boolean self, long leaderlessMs) {
        if (leader == null) {
            return self ? Cause.START : null;
        }
        boolean tookPart = self || leads;
        boolean transfer =
                tookPart ? transferredTerm == leaderTerm : leaderlessMs < electionTimeoutMs && deadTerm != leaderTerm;
        return transfer ? Cause.TRANSFER : Cause.TIMEOUT;
    }

    private void remember(Election election, boolean self) {
        if (elections.size() == MAX_ELECTIONS) {
            elections.removeFirst();
        }
        elections.addLast(election);
        if (self && election.cause() != null) {
            won.merge(election.cause(), 1L, Long::sum);
            leaderlessTotalMs += Math.max(0, election.leaderlessMs());
        }
    }

    /** Returns the most recent elections, oldest first. */
    public synchronized List<Election> elections() {
        return List.copyOf(elections);
    }

    /**
     * Returns the number of elections that this replica has won. In a sum over all replicas, each election counts once.
     */
    public synchronized long won(Cause cause) {
        return won.getOrDefault(cause, 0L);
    }

    /** Returns the total time without a leader before the elections that this replica has won. */
    public synchronized long leaderlessMs() {
        return leaderlessTotalMs;
    }

    /** Returns whether this follower has had contact with a leader within two election timeouts. */
    public synchronized boolean hasLeaderContact() {
        return lastContactMs != UNKNOWN && nowMs() - lastContactMs <= 2 * electionTimeoutMs();
    }

    /**
     * Returns whether this replica, which does not lead, has a leader or can expect one after an election. A leader
     * that stepped down without a transfer has lost its majority, and expects none.
     */
    public synchronized boolean expectsLeader() {
        boolean deposed = leads && contactTerm <= leaderTerm && transferredTerm != leaderTerm;
        return !deposed && hasLeaderContact() && (dueIndex != UNKNOWN || !won.isEmpty());
    }

    /** Returns whether a member whose last contact was this long ago counts as reachable. */
    public boolean isRecent(long sinceContactMs) {
        return sinceContactMs <= 2 * electionTimeoutMs;
    }

    /**
     * Returns the leader's commit index of a second or two ago, which a follower that keeps up has applied, or {@link
     * #UNKNOWN}.
     */
    public synchronized long dueIndex() {
        return dueIndex;
    }
}
