package io.ringmq.simulation.model;

import java.util.List;

/**
 * A point in the history of a topic.
 *
 * @param order a number that rises from each moment of the topic to the next
 * @param ms the true time
 * @param generation the number of times that a deletion or creation of the topic has taken effect, or was undone
 * @param clockJumpMs the most that wrong wall clocks may have moved the ring's clock ahead so far
 * @param leaderSinceMs the time since which the ring has had its current leader; {@code ms} if it has none
 * @param restores the restores of the ring so far
 */
public record Moment(
        long order, long ms, int generation, long clockJumpMs, long leaderSinceMs, List<Restore> restores) {
    /** A restore, with the orders and generations of the moment of its backup and of the last moment before it. */
    public record Restore(long backupOrder, int backupGeneration, long order, int generation) {}

    /** Creates a moment of a ring that was never restored. */
    public Moment(long order, long ms, int generation, long clockJumpMs, long leaderSinceMs) {
        this(order, ms, generation, clockJumpMs, leaderSinceMs, List.of());
    }

    boolean isBefore(Moment other) {
        return order < other.order;
    }

    /** Returns whether the ring was restored between an earlier moment and this one. */
    boolean isRestoredSince(Moment earlier) {
        return restores.size() > earlier.restores.size();
    }

    /** Returns whether a restore before this moment may have undone something that took effect in an interval. */
    boolean mayHaveLost(Moment from, Moment to) {
        return restores.stream().anyMatch(restore -> from.order <= restore.order && to.order > restore.backupOrder);
    }

    /** Returns whether the topic of an earlier moment is deleted, and no restore up to {@code by} may have undone that. */
    boolean isDeletedSince(Moment earlier, Moment by) {
        return earlier.generation < generation
                && by.restores.stream()
                        .noneMatch(restore -> restore.backupGeneration < restore.generation
                                && restore.backupGeneration <= earlier.generation);
    }
}
