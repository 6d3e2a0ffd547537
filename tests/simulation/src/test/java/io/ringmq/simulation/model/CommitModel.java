package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Commits of rising offsets in one queue, and queries, one after the other: "Progress of consumer groups" in
 * docs/guarantees.md. An offset moves back only to a commit that was under way when a later one began.
 */
public final class CommitModel implements Model {
    /** Whether each commit is known to have reached the leader. One that is not may arrive at any time. */
    private final NavigableMap<Long, Boolean> arrived = new TreeMap<>();

    private final Map<Long, BooleanSupplier> direct = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    /** The lowest offset that a query may return, unless it returns that of a late commit. */
    private long floor = -1;

    private boolean queried;

    /**
     * Records the beginning of a commit.
     *
     * @param isDirect whether its replica has led ever since, so that no node has forwarded it and may do so again
     */
    public void begin(long offset, BooleanSupplier isDirect) {
        arrived.put(offset, false);
        direct.put(offset, isDirect);
    }

    /** Records that the latest commit was acknowledged, or has reached the leader before a query. */
    public void arrived(long offset) {
        arrived.put(offset, true);
        floor = offset;
    }

    /** Records that the ring may have lost all commits, or gone back to any of them. */
    public void lost() {
        arrived.replaceAll((offset, known) -> false);
        direct.clear();
        floor = -1;
    }

    /** Records the result of a query, which is -1 if the ring has no offset. */
    public void queried(long offset) {
        queried = true;
        Boolean known = arrived.get(offset);
        if (known == null && offset > 0) {
            violations.add("a query has returned offset " + offset + ", which nobody committed");
        } else if (offset < floor && (known == null || known)) {
            violations.add("a query has returned offset " + offset + " after offset " + floor);
        }
        if (direct.getOrDefault(offset, () -> false).getAsBoolean()) {
            arrived.put(offset, true);
        }
        floor = offset;
    }

    @Override
    public Optional<String> violation() {
        return violations.stream().findFirst();
    }

    @Override
    public Optional<String> pending() {
        return queried ? Optional.empty() : Optional.of("no query of an offset has succeeded");
    }
}
