package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The use of small budgets, and what rings may forget with them: "Budgets" in docs/reference/limits.md. */
public final class LimitsModel {
    /**
     * The bound of a budget.
     *
     * @param baseBytes the limit, or the size that the ring had when the limit began to hold
     * @param holds whether everything that was admitted under another limit has been applied
     */
    private record Bound(long limitBytes, long baseBytes, boolean holds) {}

    private final Map<String, Bound> bounds = new HashMap<>();
    private final List<String> forbidden = new ArrayList<>();
    private long smallSinceMs = Long.MAX_VALUE;
    private long smallUntilMs = Long.MAX_VALUE;

    /** Records that a member has a small heap and disk from now on, until the faults end. */
    public void becameSmall(long nowMs) {
        smallSinceMs = Math.min(smallSinceMs, nowMs);
    }

    /** Records the time by which the leaders know that all members have their usual size again. */
    public void becomesLarge(long atMs) {
        smallUntilMs = atMs;
    }

    /** Returns whether the budgets were small at some time in an interval. */
    public boolean wasSmall(long fromMs, long toMs) {
        return smallSinceMs <= toMs && fromMs <= smallUntilMs;
    }

    /** Returns whether a ring may have dropped tombstones early. */
    public boolean wasSmall() {
        return smallSinceMs != Long.MAX_VALUE;
    }

    /**
     * Records the figures of a leader. A budget may exceed its limit by an eighth, and that of lite topics by a half.
     * One that was already larger may grow
     * by as much under each leader. The archive index also takes all that is already in the log.
     *
     * @param budget a name that ends with that of the ring
     * @param stable whether this leader has had this limit for longer than a proposal takes
     */
    public void sample(String budget, long usedBytes, long limitBytes, boolean stable) {
        Bound bound = bounds.get(budget);
        if (bound == null
                || !bound.holds
                || bound.limitBytes != limitBytes
                || usedBytes <= limitBytes
                || (!stable && bound.baseBytes > limitBytes)) {
            boolean holds = bound != null && bound.limitBytes == limitBytes && (stable || bound.holds);
            bounds.put(budget, new Bound(limitBytes, Math.max(limitBytes, usedBytes), holds));
        } else if (usedBytes > bound.baseBytes + limitBytes / (budget.contains("lite topics") ? 2 : 8)
                && !budget.contains("archive index")) {
            forbidden.add(budget + " has grown to " + usedBytes + " bytes, with a limit of " + limitBytes);
        }
    }

    /** Records that a restore has brought back what a ring held under earlier limits. */
    public void restored(String ring) {
        bounds.keySet().removeIf(budget -> budget.endsWith(ring));
    }

    /** Describes the budgets that were exceeded by more than is allowed. */
    public List<String> forbidden() {
        return forbidden;
    }
}
