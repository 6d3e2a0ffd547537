package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The errors of the nodes' wall clocks, and the exceptions that "Clocks" in docs/guarantees.md makes for them. */
public final class ClockModel {
    /** The widening of each interval, which covers the age of a ring's latest reading and the pause between samples. */
    private static final long MARGIN_MS = 1_000;

    private record Errors(long minMs, long maxMs) {}

    private record Election(String ring, long atMs, long maxJumpMs) {}

    private final NavigableMap<Long, Errors> changes = new TreeMap<>();
    private final List<Election> electionsAfterRestart = new ArrayList<>();
    private final Map<String, Long> leaderSinceMs = new HashMap<>();

    public ClockModel() {
        changes.put(Long.MIN_VALUE, new Errors(0, 0));
    }

    /** Records the errors of the slowest and of the fastest clock. */
    public void sample(long nowMs, long minErrorMs, long maxErrorMs) {
        Errors errors = new Errors(minErrorMs, maxErrorMs);
        if (!errors.equals(changes.lastEntry().getValue())) {
            changes.put(nowMs, errors);
        }
    }

    /** Records that a replica has become a leader soon after its start, or with a fast clock soon after a partition. */
    public void electedAfterRestart(String ring, long nowMs) {
        electionsAfterRestart.add(new Election(ring, nowMs, spreadMs(0, nowMs)));
    }

    /** Records that a ring has a new leader, or none. */
    public void leaderChanged(String ring, long nowMs) {
        leaderSinceMs.put(ring, nowMs);
    }

    /** Returns the time since which a ring has had its leader, or the time of the last sample if it has none. */
    public long leaderSinceMs(String ring) {
        return leaderSinceMs.getOrDefault(ring, 0L);
    }

    /** Returns the most that a ring's clock may have jumped ahead in the whole run. */
    public long maxJumpMs(String ring) {
        return electionsAfterRestart.stream()
                .filter(election -> election.ring.equals(ring))
                .mapToLong(Election::maxJumpMs)
                .sum();
    }

    /**
     * Returns how much of the errors of clocks a ring may have taken for downtime in an interval.
     *
     * @param ring null if the ring is unknown
     */
    public long maxJumpMs(@Nullable String ring, long fromMs, long toMs) {
        long elections = electionsAfterRestart.stream()
                .filter(election -> (ring == null || election.ring.equals(ring))
                        && election.atMs >= fromMs
                        && election.atMs - MARGIN_MS < toMs)
                .count();
        return elections == 0 ? 0 : elections * spreadMs(fromMs, toMs);
    }

    /** Returns whether a duration that began no earlier than {@code fromMs} cannot have ended at {@code nowMs}. */
    public boolean isEarly(@Nullable String ring, long fromMs, long durationMs, long nowMs) {
        long leftMs = durationMs - (nowMs - fromMs);
        return leftMs > 0 && leftMs > maxJumpMs(ring, fromMs, nowMs);
    }

    /** Returns whether a message may appear to have outlasted a retention. A fast clock counts only once it can have lasted as long. */
    public boolean mayAppearAsOld(String ring, long sentMs, long retentionMs, long nowMs) {
        boolean mayBeBelieved = retentionMs < nowMs && spreadMs(0, nowMs - retentionMs) > 0;
        long spreadMs = spreadMs(sentMs, nowMs);
        long errorMs = mayBeBelieved ? spreadMs : Math.min(spreadMs, behindMs(sentMs, nowMs) + maxJumpMs(ring));
        return nowMs - sentMs + errorMs >= retentionMs;
    }

    /** Returns the largest difference between the errors of any two readings of wall clocks in an interval. */
    public long spreadMs(long fromMs, long toMs) {
        Collection<Errors> errors = during(fromMs, toMs);
        return errors.stream().mapToLong(Errors::maxMs).reduce(0, Math::max)
                - errors.stream().mapToLong(Errors::minMs).reduce(0, Math::min);
    }

    /** Returns the most by which any wall clock was behind in an interval. */
    public long behindMs(long fromMs, long toMs) {
        return -during(fromMs, toMs).stream().mapToLong(Errors::minMs).reduce(0, Math::min);
    }

    /** Returns a time that no wall clock has exceeded in an interval. */
    public long latestShownMs(long fromMs, long toMs) {
        return toMs + during(fromMs, toMs).stream().mapToLong(Errors::maxMs).reduce(0, Math::max);
    }

    private Collection<Errors> during(long fromMs, long toMs) {
        return changes.subMap(Objects.requireNonNull(changes.floorKey(fromMs - MARGIN_MS)), toMs + MARGIN_MS)
                .values();
    }
}
