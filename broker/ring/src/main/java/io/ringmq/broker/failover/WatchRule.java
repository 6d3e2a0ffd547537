package io.ringmq.broker.failover;

import io.ringmq.broker.failover.ConsumerKinds.Census;
import java.util.Set;

/** Decides for how many members a group's route needs watch queues. */
final class WatchRule {
    private static final int MIN_MEMBERS = 2;

    /** Each change of the number reaches the members at different times, so it falls only when it is this many times too large. */
    private static final int MAX_EXCESS = 4;

    private WatchRule() {}

    /**
     * Returns a power of two above the number of members, or 0 for no watch queues. Members that allocate from different lists would disagree on the
     * real queues, so all must be able to watch. A group without members keeps its watch queues, which then protect it from its next start on.
     *
     * @param current the present number
     */
    static int members(int current, Census census) {
        if (!Set.of(ConsumerKind.WATCHES).containsAll(census.kinds())) {
            return 0;
        }
        if (current == 0 && (census.members() == 0 || !census.isComplete())) {
            return 0;
        }
        int needed = Math.max(MIN_MEMBERS, 2 * Integer.highestOneBit(census.members()));
        return current >= needed && current <= MAX_EXCESS * needed ? current : needed;
    }
}
