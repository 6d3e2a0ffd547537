package io.ringmq.broker.pop;

import io.ringmq.broker.feature.DeadlineScheduler;
import io.ringmq.broker.feature.Proposals;
import io.ringmq.broker.feature.RingRuntime;

/** Has popped messages delivered again whose invisible time is over, on the leader. Thread-safe. */
public final class Revival {
    /** Batches looked at in one go. */
    private static final int MAX_BATCHES = 64;

    private final DeadlineScheduler work;

    public Revival(Proposals proposals, PopView pops, RevivedMessages messages, RingRuntime runtime) {
        work = new DeadlineScheduler(
                "popped messages",
                proposals,
                new InFlight(pops, messages),
                runtime.clock(),
                runtime.timer(),
                runtime.executor());
    }

    /** This node leads: what was popped from the one before may be due. */
    public void leaderStarted() {
        work.leaderStarted();
    }

    /** Something is in flight whose invisible time is over then. Cheap, and may be called often. */
    void wakeBy(long dueMs) {
        work.wakeBy(dueMs);
    }

    private record InFlight(PopView pops, RevivedMessages messages) implements DeadlineScheduler.Source {
        @Override
        public long earliestMs() {
            return pops.earliestDueMs();
        }

        @Override
        public DeadlineScheduler.Round look(long nowMs) {
            return new DeadlineScheduler.Round(
                    messages.records(pops.due(nowMs, MAX_BATCHES)), messages::reportRejected);
        }
    }
}
