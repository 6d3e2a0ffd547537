package io.ringmq.broker.time;

import java.util.HashMap;
import java.util.Map;

/** Counts the rings of a process that have steady traffic, and therefore compete for its processors. Thread-safe. */
public final class ActiveRings {
    private final Map<Moderation, Long> reportedMs = new HashMap<>();

    /** Records that a ring is active, and returns how many rings have been in the last two windows. */
    synchronized int report(Moderation ring, long uptimeMs) {
        reportedMs.put(ring, uptimeMs);
        reportedMs.values().removeIf(lastMs -> uptimeMs - lastMs >= 2 * Moderation.WINDOW_MS);
        return reportedMs.size();
    }
}
