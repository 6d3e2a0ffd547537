package io.ringmq.broker.timer;

import io.ringmq.broker.feature.DeadlineScheduler;
import io.ringmq.broker.feature.Proposals;
import io.ringmq.broker.feature.RingRuntime;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.timer.Timers.PendingTimer;
import io.ringmq.broker.timer.Timers.Upcoming;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers timed messages when they are due by the leader's clock, on the leader, in the order of their times: for each
 * it proposes the end of its wait and, on condition of that, the message. What is delivered is decided when that is
 * applied, so it does no harm that two leaders propose the same. While the disk is too full for messages they wait on.
 * Thread-safe.
 */
public final class TimerDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(TimerDelivery.class);

    /** Of one proposal. */
    private static final int MAX_MESSAGES = 256;

    private static final int MAX_BYTES = 256 << 10;

    /** From one look at a full disk to the next. */
    private static final long FULL_PAUSE_MS = 1_000;

    private final Proposals proposals;
    private final Timers timers;
    private final MessageRecords records;
    private final DeadlineScheduler work;

    public TimerDelivery(Proposals proposals, Timers timers, MessageRecords records, RingRuntime runtime) {
        this.proposals = proposals;
        this.timers = timers;
        this.records = records;
        this.work = new DeadlineScheduler(
                "timed messages", proposals, new Waiting(), runtime.clock(), runtime.timer(), runtime.executor());
    }

    /** This node leads: what was set before may be due. */
    public void leaderStarted() {
        work.leaderStarted();
    }

    /** Messages wait since just now, the first of which is due then. Cheap, and may be called often. */
    public void timersSet(long dueMs) {
        if (proposals.isLeader()) {
            work.wakeBy(dueMs);
        }
    }

    /** One look tells both what is due and when the next one is. */
    private final class Waiting implements DeadlineScheduler.Source {
        private volatile long nextDueMs = Timers.NOTHING_WAITS;

        @Override
        public long earliestMs() {
            return nextDueMs;
        }

        @Override
        public DeadlineScheduler.Round look(long nowMs) {
            if (!proposals.hasRoom()) {
                nextDueMs = nowMs + FULL_PAUSE_MS;
                return new DeadlineScheduler.Round(List.of(), results -> {});
            }
            Upcoming upcoming = timers.upcoming(nowMs, MAX_MESSAGES, MAX_BYTES);
            nextDueMs = upcoming.nextDueMs();
            return new DeadlineScheduler.Round(deliveries(upcoming.due()), TimerDelivery::reportRejected);
        }
    }

    private List<ProposedRecord> deliveries(List<PendingTimer> due) {
        List<ProposedRecord> proposed = new ArrayList<>(2 * due.size());
        for (PendingTimer timer : due) {
            proposed.add(new TimerCommand.Fire(timer.key(), timer.idHash(), 1).toRecord());
            proposed.add(records.ofWaited(MessageLayout.read(timer.message())));
        }
        return proposed;
    }

    /** Messages whose topic was deleted while they waited are gone with it. */
    private static void reportRejected(List<@Nullable Object> results) {
        for (Object result : results) {
            if (result instanceof ApplyResult.Rejected rejected) {
                LOG.warn("a timed message could not be delivered: {}", rejected.detail());
            }
        }
    }
}
