package io.ringmq.broker.timer;

import io.ringmq.broker.call.Operation;
import io.ringmq.broker.compaction.RowBudget;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.message.TraceFields;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.message.DelayLevels;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.RequestHandler;

/**
 * Serves messages that are delivered later, either after a delay level or at their own time. Timed messages can be
 * recalled until then.
 */
public final class TimerFeature implements Feature.ArrivalListener {
    private final DelayDelivery delayed;
    private final TimerDelivery timed;
    private final DeadlineScheduler backfill;
    private final Operation<RecallOperation.Request, RecallOperation.Result> recall;
    private final RequestHandler recallHandler;
    private final TimerState timers;
    private final DelayedMessageRecords later;

    /**
     * Creates the feature.
     *
     * @param maxDelayMs the longest delay that a message may request
     */
    public TimerFeature(RingServices ring, TimerState timers, MessageRecords records, RowBudget rows, long maxDelayMs) {
        Proposals proposals = ring.proposals();
        RingView view = ring.view();
        LeaderForwarder forwarder = ring.forwarder();
        RingRuntime runtime = ring.runtime();

        this.timers = timers;
        later = new DelayedMessageRecords(records, timers, proposals.budgets(), proposals.clock());
        DeliveryRecords deliveries = new DeliveryRecords(view, ring.stored(), records, timers, rows, runtime.gate());
        delayed = new DelayDelivery(proposals, view, deliveries, records, runtime, DelayLevels.MAX_LEVELS);
        timed = new TimerDelivery(proposals, timers, deliveries, runtime);
        timers.onAdded(timed::timersAdded);
        backfill = new DeadlineScheduler(
                "row reservations of waiting messages",
                proposals,
                new ReservationBackfill(view, timers, deliveries),
                runtime.monotonicClock(),
                runtime.timer(),
                runtime.executor());
        timers.held().onCounting(() -> {
            if (proposals.isLeader()) {
                backfill.wakeForLaterItem();
            }
        });
        RecallOperation recalls =
                new RecallOperation(proposals, view, ring.identity().ringName(), maxDelayMs);
        recall = forwarder.forward(RequestCode.RECALL_MESSAGE, recalls, new RecallWire());
        recallHandler = RecallWire.handler(recalls);
    }

    /** Returns the operation that recalls a timed message, on any node. */
    public Operation<RecallOperation.Request, RecallOperation.Result> recall() {
        return recall;
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(RequestCode.RECALL_MESSAGE, recallHandler, TraceFields::withTraceFields);
    }

    @Override
    public void leaderStarted() {
        delayed.leaderStarted();
        timed.leaderStarted();
        if (timers.held().isCounting()) {
            backfill.leaderStarted();
        }
    }

    @Override
    public void messagesArrived(String topic, int queueId, long maxOffset) {
        delayed.messagesArrived(topic, queueId);
    }

    /** See {@link DelayDelivery#oldestPendingOffset}. */
    public long oldestPendingOffset() {
        // Read in this order: a message's placeholder is visible before the progress of its level has passed it.
        long atLevels = delayed.oldestPendingOffset();
        return Math.min(atLevels, timers.placeholdersFrom());
    }

    /** Returns a physical offset before which no message waits that its delay level has passed. Read it after the level's progress. */
    public long deferredFrom() {
        return timers.placeholdersFrom();
    }

    public DelayedMessageRecords later() {
        return later;
    }
}
