package io.ringmq.simulation.model;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;

/** Keys of a compacted topic that get one value each. It outlasts retention, and a tombstone goes in the end. */
public final class RowsModel implements Model {
    private final String ring;

    private final Restores restores;
    private final IntSupplier oldTombstones;

    /** The keys that a reader must find, with the interval in which each was sent. */
    private final Map<String, Interval> owed = new LinkedHashMap<>();

    private final Set<String> found = new HashSet<>();

    private record Interval(long beganMs, long endedMs) {}

    /**
     * Creates the model.
     *
     * @param oldTombstones counts the tombstones that the leader keeps although they have left its log
     */
    public RowsModel(String ring, Restores restores, IntSupplier oldTombstones) {
        this.ring = ring;

        this.restores = restores;
        this.oldTombstones = oldTombstones;
    }

    public void acknowledged(String text, long beganMs, long endedMs) {
        owed.put(text, new Interval(beganMs, endedMs));
    }

    /** Records that the transaction of a value has used up its checks. */
    public void abandoned(String text) {
        owed.remove(text);
    }

    /** Records that a value was found by a reader that began after the faults. */
    public void found(String text) {
        found.add(text);
    }

    @Override
    public Optional<String> violation() {
        return Optional.empty();
    }

    @Override
    public Optional<String> pending() {
        return owed.entrySet().stream()
                .filter(sent -> !found.contains(sent.getKey()))
                .filter(sent -> !restores.mayHaveLost(ring, sent.getValue().beganMs, sent.getValue().endedMs))
                .findFirst()
                .map(sent -> "the compacted topic lacks " + sent.getKey().strip())
                .or(() -> Optional.of("the ring keeps tombstones beyond their time")
                        .filter(text -> oldTombstones.getAsInt() > 0));
    }
}
