package io.ringmq.simulation.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The promise that a ring stores no more than a quota allows, and gets the limits that its operator sets. */
public final class QuotaModel implements Model {
    /** The sends that may have been admitted, but not yet stored, when a quota takes effect. */
    private static final int IN_FLIGHT = 100;

    private final String ring;
    private final long perSecond;
    private @Nullable Object buckets;
    private long sinceMs;
    private long allowed;
    private Optional<String> violation = Optional.empty();
    private Optional<String> pending = Optional.empty();

    public QuotaModel(String ring, long perSecond) {
        this.ring = ring;
        this.perSecond = perSecond;
    }

    /**
     * Records the number of messages that the leader has stored.
     *
     * @param current equals its previous value unless the leader or the quota has changed, which allows a new burst;
     *     null if the leader has no quota
     */
    public void stored(long messages, @Nullable Object current, long nowMs) {
        if (buckets == null) {
            sinceMs = nowMs;
            allowed = messages + IN_FLIGHT;
        }
        if (current != null && !current.equals(buckets)) {
            allowed += 2 * perSecond + 1;
        }
        buckets = current;
        long limit = allowed + perSecond * (nowMs - sinceMs) / 1_000;
        if (messages > limit && violation.isEmpty()) {
            violation = Optional.of(ring + " has stored " + messages + " messages, and its quota allows " + limit);
        }
    }

    /** Records the limits that the leader has, and those that it should have. */
    public void limits(Object actual, Object intended) {
        pending = actual.equals(intended)
                ? Optional.empty()
                : Optional.of(ring + " has the limits " + actual + ", not " + intended);
    }

    @Override
    public Optional<String> violation() {
        return violation;
    }

    @Override
    public Optional<String> pending() {
        return pending;
    }
}
