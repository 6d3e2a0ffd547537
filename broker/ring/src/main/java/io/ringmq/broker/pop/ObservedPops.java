package io.ringmq.broker.pop;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.traffic.ConsumerActivity;

/** Notes who pops, and who receives which messages, so that a stuck message can be traced to its consumer. */
record ObservedPops(Operation<PopRequest, PopResult> pops, RingView view, ConsumerActivity activity)
        implements Operation<PopRequest, PopResult> {

    @Override
    public void run(Call call, PopRequest request, Outcome<PopResult> outcome) {
        // A pop may wait for half a minute.
        if (view.group(request.group()) != null && view.topic(request.topic()) != null) {
            activity.pops(call, request.group(), request.topic());
        }
        pops.run(call, request, outcome.after(result -> {
            activity.pops(call, request.group(), request.topic());
            if (result instanceof PopResult.Popped popped && !request.isLite()) {
                popped.batches()
                        .forEach(batch ->
                                record(call, batch.deliveryId(), batch.offsets().get(0)));
            }
            outcome.done(result);
        }));
    }

    private void record(Call call, DeliveryId id, long firstOffset) {
        long unfinished = view.committedOffset(id.group(), id.topic(), id.queueId());
        activity.popped(call, id.group(), new TopicQueue(id.topic(), id.queueId()), firstOffset, unfinished);
    }
}
