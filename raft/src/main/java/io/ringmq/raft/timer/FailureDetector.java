package io.ringmq.raft.timer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a dead leader from a slow one, for one replica (ADR 0053). A leader whose port refuses connections is dead. For
 * a silent peer, the election timeout follows the pauses that this replica has seen end. Only the time of an election
 * depends on this class, never its safety. Thread-safe.
 */
public final class FailureDetector {
    /** The interval at which {@link #tick} must be called. */
    public static final int TICK_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(FailureDetector.class);

    /** A longer time between two ticks is a pause of this process. */
    private static final int LATE_TICK_MS = TICK_MS * 3 / 2;
    /** The election timeout as a multiple of the longest recent pause. */
    private static final int MARGIN = 2;
    /** The time after which a pause counts half. */
    private static final double HALF_LIFE_MS = 120_000;
    /** The time in which the other followers also find the leader's port closed. */
    private static final int FIRST_TURN_MS = 15;
    /** The time between the followers' turns to stand for election. A round of pre-votes fits into it. */
    private static final int TURN_MS = 60;
    /** The number of turns of each follower. JRaft's own interval applies afterwards. */
    private static final int ROUNDS = 4;

    /** The most voters among which a dead leader and one rival leave a candidate without a majority. */
    private static final int SPLIT_BY_ONE_RIVAL = 4;

    private static final long NO_TERM = -1;

    private record Contact(long term, long atMs) {}

    /** A pause of this process, with its start on the clock that stands still during such pauses. */
    private record Pause(long runningMs, long lengthMs) {}

    private final String group;
    private final String self;
    private final List<String> turns = new ArrayList<>();
    private final int minTimeoutMs;
    private final int maxTimeoutMs;
    private final LongSupplier nanoClock;
    private final Map<String, Contact> contacts = new HashMap<>();
    private final Deque<Pause> ownPauses = new ArrayDeque<>();
    private boolean started;
    private long lastTickMs;
    private long runningMs;
    private double longestPauseMs;
    private @Nullable String leader;
    private long leaderTerm = NO_TERM;
    private long deadTerm = NO_TERM;
    private long deadSinceMs;

    /**
     * Creates a detector.
     *
     * @param members the configured members, including this node
     * @param maxTimeoutMs the limit of the election timeout; a longer silence is an outage rather than a pause
     */
    public FailureDetector(
            String group,
            String self,
            List<String> members,
            int minTimeoutMs,
            int maxTimeoutMs,
            LongSupplier nanoClock) {
        this.group = group;
        this.self = self;
        this.minTimeoutMs = minTimeoutMs;
        this.maxTimeoutMs = maxTimeoutMs;
        this.nanoClock = nanoClock;
        setVoters(members);
    }

    /** Sets the voters, who take turns to stand for election. */
    public synchronized void setVoters(List<String> voters) {
        turns.clear();
        turns.addAll(voters);
        Collections.sort(turns);
        // The groups of a dead node then go to different successors.
        Collections.rotate(turns, group.hashCode());
    }

    /** Begins to expect ticks. The time that the node has needed to start is no pause. */
    public synchronized void start() {
        started = true;
        lastTickMs = nowMs();
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong());
    }

    /** Records that this process is running, and lets older pauses fade. */
    public synchronized void tick() {
        if (!started) {
            return;
        }
        long now = nowMs();
        long elapsedMs = now - lastTickMs;
        long pausedMs = elapsedMs > LATE_TICK_MS ? elapsedMs - TICK_MS : 0;
        lastTickMs = now;
        runningMs += elapsedMs - pausedMs;
        longestPauseMs *= Math.pow(0.5, elapsedMs / HALF_LIFE_MS);
        if (pausedMs > 0) {
            ownPauses.add(new Pause(runningMs, pausedMs));
            learn(elapsedMs, self);
        }
        ownPauses.removeIf(pause -> runningMs - pause.runningMs() > maxTimeoutMs);
        contacts.values().removeIf(contact -> now - contact.atMs() > maxTimeoutMs);
    }

    private void learn(long pauseMs, String node) {
        if (minTimeoutMs == maxTimeoutMs || pauseMs > maxTimeoutMs) {
            return;
        }
        int beforeMs = timeoutMs(minTimeoutMs);
        longestPauseMs = Math.max(longestPauseMs, (double) Math.min(pauseMs, maxTimeoutMs / MARGIN));
        int afterMs = timeoutMs(minTimeoutMs);
        // Pauses that only make up for the fading would fill the log.
        if (afterMs > beforeMs + beforeMs / 4) {
            String cause = hasPausedWithin(pauseMs) ? "this node stood still, and heard nothing" : node + " was silent";
            LOG.info("Group {}: {} for {} ms; the election timeout rises to {} ms", group, cause, pauseMs, afterMs);
        }
    }

    /** Returns whether this process has caused most of a silence that has just ended. The tick may not have run since. */
    private boolean hasPausedWithin(long silenceMs) {
        long pausedMs = (started ? nowMs() - lastTickMs : 0) + ownPausesMs(silenceMs);
        return 2 * pausedMs > silenceMs;
    }

    private long ownPausesMs(long withinMs) {
        long sumMs = 0;
        for (Pause pause : ownPauses) {
            sumMs += runningMs - pause.runningMs() < withinMs ? pause.lengthMs() : 0;
        }
        return sumMs;
    }

    /** Records a request from the leader of a term. */
    public synchronized void onRequest(String from, long term) {
        onContact(from, term, false);
        if (term >= leaderTerm) {
            leader = from;
            leaderTerm = term;
            deadTerm = NO_TERM;
        } else {
            // After a partition, TCP delivers a deposed leader's requests at long intervals, which are no pauses.
            contacts.remove(from);
        }
    }

    /** Records a response to a heartbeat that this node has sent as the leader of a term. */
    public synchronized void onResponse(String from, long term) {
        // If the previous leader responds, the election was needless, and the silence that caused it was a pause.
        onContact(from, term, from.equals(leader));
    }

    private void onContact(String from, long term, boolean wasExpected) {
        long now = nowMs();
        Contact previous = contacts.put(from, new Contact(term, now));
        // Followers do not talk to each other, so a silence across terms is no pause as a rule.
        if (previous != null && (previous.term() == term || (wasExpected && previous.term() == leaderTerm))) {
            learn(now - previous.atMs(), from);
        }
    }

    /**
     * Records that a peer's port has refused a connection. The silence of that peer is then no pause.
     *
     * @return whether that is the first sign that the last known leader is dead
     */
    public synchronized boolean onRefused(String peer) {
        contacts.remove(peer);
        if (!peer.equals(leader) || deadTerm == leaderTerm) {
            return false;
        }
        deadTerm = leaderTerm;
        deadSinceMs = nowMs();
        return true;
    }

    /** Returns whether the leader of a term is known to be dead. */
    public synchronized boolean isLeaderDead(long term) {
        return deadTerm == term;
    }

    /** Returns the election timeout, which is never below the configured one. */
    public synchronized int timeoutMs(int configuredMs) {
        return Math.max(configuredMs, (int) (MARGIN * longestPauseMs));
    }

    /** Returns the election timeout that the followers of a term wait for. Pauses do not matter once its leader is dead. */
    public synchronized int followersTimeoutMs(long term) {
        return isLeaderDead(term) ? minTimeoutMs : timeoutMs(minTimeoutMs);
    }

    /** Returns the silence after which a peer counts as lost: a timeout, and the time for which this process stood still within it. */
    public synchronized int silenceLimitMs(int timeoutMs) {
        // After a pause, JRaft's timers may run before the tick does.
        tick();
        return (int) Math.min(Integer.MAX_VALUE, timeoutMs + ownPausesMs(timeoutMs));
    }

    /**
     * Returns the delay of the election timer in a term. After the leader's death the followers take turns, so that they
     * do not split the vote, and so that one with a shorter log does not keep the others waiting.
     */
    synchronized long electionDelayMs(long term, long usualMs) {
        if (!isLeaderDead(term)) {
            return Math.min(usualMs, delayOfSilenceMs());
        }
        long sinceMs = nowMs() - deadSinceMs;
        for (int round = 0; round < ROUNDS; round++) {
            long turnMs = turnMs(round);
            if (turnMs > sinceMs) {
                return Math.min(usualMs, turnMs - sinceMs);
            }
        }
        return usualMs;
    }

    /** Returns when to look again at a leader that only a raised timeout protects. JRaft would wait for a whole interval. */
    private long delayOfSilenceMs() {
        Contact last = contacts.get(leader);
        long silenceMs = last == null ? 0 : nowMs() - last.atMs();
        long leftMs = timeoutMs(minTimeoutMs) - silenceMs;
        return silenceMs >= minTimeoutMs && leftMs > 0 ? leftMs + Math.max(0, turnMs(0)) : Long.MAX_VALUE;
    }

    private long turnMs(int round) {
        List<String> followers =
                turns.stream().filter(member -> !member.equals(leader)).toList();
        return FIRST_TURN_MS + (long) TURN_MS * (round * followers.size() + followers.indexOf(self));
    }

    /**
     * Returns how long this node remains a candidate once it knows of a rival in its term. The dead leader cannot decide between them, so one of them
     * stands again at once, and the other when that election should be over.
     */
    synchronized long splitVoteDelayMs(String rival, long term) {
        if (!isLeaderDead(term - 1) || turns.size() > SPLIT_BY_ONE_RIVAL) {
            return Long.MAX_VALUE;
        }
        return self.compareTo(rival) < 0 ? 0 : 3 * TURN_MS;
    }
}
