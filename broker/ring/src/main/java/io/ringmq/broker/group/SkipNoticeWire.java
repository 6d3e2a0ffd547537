package io.ringmq.broker.group;

import io.ringmq.broker.call.RemotingEndpoint;
import io.ringmq.broker.lock.LockView;
import io.ringmq.broker.lock.QueueLock;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.remoting.body.MessageQueue;

/**
 * Tells an ordered stock consumer that an operator has moved its queue past a message. Such a consumer learns of a reset
 * from its next pull, but it does not pull while its buffer is full, and a pull at the new offset looks as if it knew.
 */
public record SkipNoticeWire(RingServices ring, LockView locks, ConsumerGroups consumers) {
    /**
     * Notifies the owner of the queue's lock, if it is connected to this replica and no waiting pull of it reveals the reset.
     * Does not block.
     */
    public void skipped(OffsetCommit reset) {
        String group = reset.group();
        QueueLock lock = locks.lock(group, reset.topic(), reset.queueId());
        GroupMember owner = lock == null ? null : consumers.members(group).get(lock.owner());
        long end = ring.view().maxOffset(reset.topic(), reset.queueId());
        boolean pullReveals = reset.offset() < end
                && ring.traffic().consumers().pullerOf(group, reset.topic(), reset.queueId(), end - 1) != null;
        if (owner != null && !pullReveals && owner.endpoint() instanceof RemotingEndpoint endpoint) {
            MessageQueue queue = new MessageQueue(reset.topic(), ring.identity().ringName(), reset.queueId());
            unlessOutdated(reset, () -> endpoint.resetOffset(group, queue, reset.offset(), owner.language()));
        }
    }

    /** A replica that lags may apply a skip that a later reset has undone, and its notice would make the consumer lose messages. */
    private void unlessOutdated(OffsetCommit reset, Runnable notice) {
        long epoch = ring.view().progressEpoch(reset.group(), reset.topic());
        Runnable ifCurrent = () -> {
            long committed = ring.view().committedOffset(reset.group(), reset.topic(), reset.queueId());
            boolean isPending =
                    ring.view().pendingReset(reset.group(), reset.topic(), reset.queueId()) == reset.offset();
            if (isPending
                    || (committed <= reset.offset()
                            && ring.view().progressEpoch(reset.group(), reset.topic()) == epoch)) {
                notice.run();
            }
        };
        ring.runtime().timer().delayedBy(0).execute(() -> ring.proposals().afterBarrier(ifCurrent, () -> {}));
    }
}
