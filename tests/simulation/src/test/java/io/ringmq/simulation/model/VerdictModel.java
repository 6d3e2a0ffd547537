package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The verdicts on a group whose trouble is known. A group that stands still is never called healthy, and one that works is not
 * blamed. In the end its trouble has been named, the cure has worked, and each parked message is a dead letter exactly once.
 */
public final class VerdictModel implements Model {
    /** The time for which a finished message counts as evidence, with a margin for its commit. */
    private static final long STANDING_MS = 70_000;

    /** The time after a trouble or a fault in which findings may still refer to it. */
    public static final long AFTERMATH_MS = 50_000;

    private final String group;
    private final Set<String> causes;
    private final Map<String, Long> waitingSinceMs = new TreeMap<>();
    private final Set<String> finished = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private long finishedMs = Long.MIN_VALUE;
    private long curedMs = Long.MAX_VALUE;
    private boolean isNamed;
    private boolean isWell;
    private List<String> lastCodes = List.of();

    /** @param causes the codes of which one must be the verdict; none for a group that works */
    public VerdictModel(String group, Set<String> causes) {
        this.group = group;
        this.causes = causes;
        if (causes.isEmpty()) {
            isNamed = true;
            curedMs = Long.MIN_VALUE / 2;
        }
    }

    /** Records that a message which the group wants is stored. */
    public void sent(String message, long nowMs) {
        if (!finished.contains(message)) {
            waitingSinceMs.put(message, nowMs);
        }
    }

    /** Records that a listener has finished a message, or that it is parked. */
    public void finished(String message, long nowMs) {
        finished.add(message);
        waitingSinceMs.remove(message);
        finishedMs = nowMs;
    }

    public void cured(long nowMs) {
        curedMs = nowMs;
    }

    public boolean isIdle() {
        return waitingSinceMs.isEmpty();
    }

    public boolean isNamed() {
        return isNamed;
    }

    /**
     * Records a verdict.
     *
     * @param codes those of the findings, the verdict first, and {@code healthy} if the explanation's field says so
     * @param askedMs the time at which it was asked for
     * @param isCalm whether no fault of the cluster can have held the group up
     */
    public void verdict(List<String> codes, boolean needsAttention, long askedMs, boolean isCalm) {
        lastCodes = codes;
        boolean stands = finishedMs < askedMs - STANDING_MS
                && waitingSinceMs.values().stream().anyMatch(sinceMs -> sinceMs < askedMs - STANDING_MS);
        if (stands && (codes.contains("healthy") || codes.contains("idle-group") || (isCalm && !needsAttention))) {
            violations.add(group + " has left " + waitingSinceMs.keySet() + " waiting, but is " + codes);
        }
        if (isCalm && needsAttention && curedMs < askedMs - AFTERMATH_MS) {
            violations.add(group + " works, but is " + codes);
        }
        isNamed |= causes.contains(codes.getFirst());
        isWell = curedMs < askedMs && !needsAttention && !codes.contains("settling");
    }

    /** Records the dead letters of the group, which must be the messages that were parked. */
    public void deadLetters(long stored, long parked) {
        if (stored != parked) {
            violations.add(group + " has " + stored + " dead letters after " + parked + " were parked");
        }
    }

    public void blamed(String message, String poison) {
        if (!message.equals(poison)) {
            violations.add(group + " is blocked by " + poison + ", but the verdict names " + message);
        }
    }

    @Override
    public Optional<String> violation() {
        return violations.stream().findFirst();
    }

    @Override
    public Optional<String> pending() {
        if (!isNamed) {
            return Optional.of(group + " is " + lastCodes + " instead of one of " + new TreeSet<>(causes));
        }
        return isWell && waitingSinceMs.isEmpty()
                ? Optional.empty()
                : Optional.of(group + " is not cured: it is " + lastCodes + ", and lacks " + waitingSinceMs.keySet());
    }
}
