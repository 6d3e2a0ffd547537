package io.ringmq.simulation.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A put or a delete in a {@link TableModel}. A put is known by its unique value. */
public final class TableWrite {
    /** What the writer knows. */
    public enum Outcome {
        IN_FLIGHT,
        DONE,
        CONFLICT,
        /** Nothing was stored, for a reason other than a condition on the table. */
        REFUSED,
        UNKNOWN
    }

    /** The version that a key must have; 0 if it must be absent. */
    public record Condition(String key, long version) {}

    final String key;
    final @Nullable String value;
    final long ttlMs;
    final List<Condition> conditions;
    final Moment begin;

    /** The highest version that anybody had seen when the write began. */
    final long floor;

    Outcome outcome = Outcome.IN_FLIGHT;

    /** The end of the call, or its beginning while it is in flight. */
    Moment end;

    /** The version at which the write was acknowledged or seen, or 0. */
    long version;

    /** Whether the ring was restored during the call. The write may take effect in both histories, and still fail. */
    boolean spansRestore;

    TableWrite(String key, @Nullable String value, long ttlMs, List<Condition> conditions, Moment begin, long floor) {
        this.key = key;
        this.value = value;
        this.ttlMs = ttlMs;
        this.conditions = conditions;
        this.begin = begin;
        this.end = begin;
        this.floor = floor;
    }

    boolean hasFailed() {
        return outcome == Outcome.CONFLICT || outcome == Outcome.REFUSED;
    }

    /** Returns whether the write may have taken effect between two versions of its key, and by a moment. */
    boolean mayLieIn(long after, long upTo, Moment by) {
        if (spansRestore) {
            return begin.isBefore(by);
        }
        if (hasFailed() || !begin.isBefore(by)) {
            return false;
        }
        return version == 0
                ? conditions.stream().allMatch(condition -> !condition.key.equals(key) || condition.version >= after)
                : after < version && version <= upTo;
    }

    boolean mayHaveExpired(Moment by) {
        return ttlMs > 0 && by.ms() + by.clockJumpMs() >= begin.ms() + begin.clockJumpMs() + ttlMs;
    }

    @Override
    public String toString() {
        return (value == null ? "the delete of " + key : "the put of " + key + "=" + value)
                + (ttlMs == 0 ? "" : " for " + ttlMs + " ms") + (conditions.isEmpty() ? "" : " if " + conditions)
                + " (begun at " + begin.ms() + " ms, " + outcome + ")";
    }
}
