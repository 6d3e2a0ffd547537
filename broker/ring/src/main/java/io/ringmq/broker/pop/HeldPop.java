package io.ringmq.broker.pop;

import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.pop.PopResult.Empty;
import io.ringmq.broker.quota.Delivery;

/** A pop that may have to wait. It has taken nothing, so other pops may take its messages meanwhile. */
abstract class HeldPop implements Delivery.Reader, WaitingRequests.Held {
    static final Refusal FULL = new Refusal(Refusal.Reason.POLLING_FULL, WaitingRequests.FULL);

    final PendingPop pop;

    HeldPop(PendingPop pop) {
        this.pop = pop;
    }

    /** Selects again. A pop that lost its access right while waiting is refused, so that it hides no messages from its group. */
    abstract void resume();

    @Override
    public final void retry() {
        pop.outcome().guard(this::resume);
    }

    @Override
    public final void woken() {
        retry();
    }

    @Override
    public final void dropped() {
        pop.outcome().done(Empty.TIMED_OUT);
    }

    @Override
    public final void giveUp(Delivery.Obstacle obstacle) {
        switch (obstacle) {
            case NO_MEMORY -> pop.outcome().done(Empty.NO_MEMORY);
            case OVER_QUOTA -> pop.outcome().done(pop.request().waitMs() <= 0 ? Empty.NO_MATCH : Empty.TIMED_OUT);
            case TOO_MANY_WAITING -> pop.outcome().refused(FULL);
        }
    }

    @Override
    public final Object consumer() {
        return pop.request().group();
    }
}
