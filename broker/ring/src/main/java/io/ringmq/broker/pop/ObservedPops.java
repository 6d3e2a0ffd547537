package io.ringmq.broker.pop;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.state.OffsetView;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.traffic.ConsumerActivity;

/** Notes who pops, and who receives which messages, so that a stuck message can be traced to its consumer. */
record ObservedPops(Operation<PopRequest, PopResult> pops, OffsetView offsets, ConsumerActivity activity)
        implements Operation<PopRequest, PopResult> {

    @Override
    public void run(Call call, PopRequest request, Outcome<PopResult> outcome) {
        pops.run(call, request, outcome.after(result -> {
            activity.pops(call, request.group());
            if (result instanceof PopResult.Popped popped && !request.isLite()) {
                popped.batches()
                        .forEach(batch ->
                                record(call, batch.deliveryId(), batch.offsets().get(0)));
            }
            outcome.done(result);
        }));
    }

    private void record(Call call, DeliveryId id, long firstOffset) {
        long unfinished = offsets.committedOffset(id.group(), id.topic(), id.queueId());
        activity.popped(call, id.group(), new TopicQueue(id.topic(), id.queueId()), firstOffset, unfinished);
    }
}
