package io.ringmq.simulation.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/** The errors of the nodes' wall clocks, and the exceptions that "Clocks" in docs/guarantees.md makes for them. */
public final class ClockModel {
    /** The widening of each interval, which covers the age of a ring's latest reading and the pause between samples. */
    private static final long MARGIN_MS = 1_000;

    private record Errors(long minMs, long maxMs) {}

    private final NavigableMap<Long, Errors> changes = new TreeMap<>();
    private final NavigableSet<Long> electionsAfterRestart = new TreeSet<>();
    private final Map<String, Long> leaderSinceMs = new HashMap<>();
    private int guesses;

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
    public void electedAfterRestart(long nowMs) {
        electionsAfterRestart.add(nowMs);
        guesses += changes.size() > 1 ? 1 : 0;
    }

    /** Records that a ring has a new leader, or none. */
    public void leaderChanged(String ring, long nowMs) {
        leaderSinceMs.put(ring, nowMs);
    }

    /** Returns the time since which a ring has had its leader, or the time of the last sample if it has none. */
    public long leaderSinceMs(String ring) {
        return leaderSinceMs.getOrDefault(ring, 0L);
    }

    /** Returns the number of leaders that were elected soon after their start, while or after a clock was wrong. */
    public int guesses() {
        return guesses;
    }

    /** Returns whether a duration that began no earlier than {@code fromMs} cannot have ended at {@code nowMs}. */
    public boolean isEarly(long fromMs, long durationMs, long nowMs) {
        return nowMs < fromMs + durationMs && !mayJump(fromMs, nowMs);
    }

    /** Returns whether a ring may have taken the error of a clock for downtime in an interval. */
    public boolean mayJump(long fromMs, long toMs) {
        return !electionsAfterRestart.subSet(fromMs, toMs + MARGIN_MS).isEmpty()
                && during(fromMs, toMs).stream().anyMatch(errors -> errors.minMs != 0 || errors.maxMs != 0);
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
