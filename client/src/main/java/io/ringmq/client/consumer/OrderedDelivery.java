package io.ringmq.client.consumer;

import io.ringmq.client.consumer.ListenerPool.ListenerCall;
import io.ringmq.client.consumer.OffsetTracker.PulledMessages;
import io.ringmq.remoting.body.MessageQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of a queue to the listener one call at a time, and only while the lease is held. A failed call
 * is retried while the rest of the queue waits. Each call is a separate task in the pool, so that queues take turns and
 * a pause occupies no thread. No call starts after a stop. Thread-safe.
 */
final class OrderedDelivery implements QueueDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(OrderedDelivery.class);

    /** The pause before checking the lease again, or before retrying a dead letter that a ring did not accept. */
    private static final long WAIT_MS = 1_000;

    private final MessageQueue queue;
    private final ConsumerContext context;
    private final Lease lease;
    private final ProgressListener progress;
    /**
     * The remaining messages of each pull response, of which the first may have failed before. The queue's buffer
     * bounds them.
     */
    private final Deque<ListenerCall> waiting = new ArrayDeque<>();

    /** Whether a step is scheduled or running. There is at most one. */
    private boolean active;
    /** Whether a listener call has started and its outcome is not yet handled. */
    private boolean callInProgress;

    private boolean stopped;

    OrderedDelivery(MessageQueue queue, ConsumerContext context, Lease lease, ProgressListener progress) {
        this.queue = queue;
        this.context = context;
        this.lease = lease;
        this.progress = progress;
    }

    @Override
    public synchronized void add(PulledMessages pulled) {
        waiting.add(new ListenerCall(queue, pulled, 0, pulled.size(), 0, lease.epoch()));
        if (!active) {
            active = true;
            stepAfter(0);
        }
    }

    @Override
    public synchronized boolean reset() {
        waiting.clear();
        return true;
    }

    @Override
    public synchronized void stop() {
        stopped = true;
    }

    @Override
    public synchronized boolean isDrained(OffsetTracker offsets) {
        return !callInProgress;
    }

    private void stepAfter(long waitMs) {
        if (waitMs == 0) {
            context.listeners().execute(this::step);
        } else {
            context.thread().schedule(() -> stepAfter(0), waitMs, TimeUnit.MILLISECONDS);
        }
    }

    private void step() {
        ListenerCall call = begin();
        if (call == null) {
            return;
        }
        if (call.failures() > context.options().maxReconsumeTimes()) {
            onRetriesExhausted(call);
        } else if (context.listeners().call(call) == ConsumeOutcome.CONSUMED) {
            done(call);
        } else {
            failed(call);
        }
    }

    /** Returns the next call, or null if none can be made now. */
    private synchronized @Nullable ListenerCall begin() {
        ListenerCall first = waiting.peek();
        if (stopped || first == null) {
            active = false;
            return null;
        }
        if (!lease.isHeld()) {
            stepAfter(WAIT_MS);
            return null;
        }
        callInProgress = true;
        int count = Math.min(first.to() - first.from(), context.listeners().maxMessages());
        return first.part(first.from(), first.from() + count);
    }

    private void done(ListenerCall call) {
        progress.done(call.pulled(), call.from(), call.to());
        end(call, call.to(), 0, 0);
    }

    private void failed(ListenerCall call) {
        int failures = call.failures() == Integer.MAX_VALUE ? Integer.MAX_VALUE : call.failures() + 1;
        if (failures > 1 && Integer.bitCount(failures) == 1) {
            LOG.warn("{} failed {} times; later messages of its queue are blocked", call, failures);
        }
        boolean isLast = failures > context.options().maxReconsumeTimes();
        end(call, call.from(), failures, isLast ? 0 : context.options().retryPauseMs());
        progress.stalled();
    }

    private void onRetriesExhausted(ListenerCall call) {
        if (context.options().broadcast()) {
            LOG.warn("{} failed {} times and is skipped by this member", call, call.failures());
            done(call);
            return;
        }
        sendToDeadLetters(call, call.from());
    }

    /** Moves the messages of a call to the dead-letter topic, one after another. */
    private void sendToDeadLetters(ListenerCall call, int index) {
        if (index == call.to()) {
            LOG.warn("{} failed {} times and went to the dead-letter topic", call, call.failures());
            done(call);
            return;
        }
        if (!lease.isHeld() || isDropped(call)) {
            requeue(call, index);
            return;
        }
        context.redelivery()
                .sendToDeadLetters(queue, call.pulled().get(index))
                .whenCompleteAsync(
                        (response, failure) -> {
                            if (failure == null) {
                                sendToDeadLetters(call, index + 1);
                            } else {
                                LOG.warn(
                                        "{} could not be sent to the dead-letter topic yet, and its queue is blocked: {}",
                                        call,
                                        failure.toString());
                                requeue(call, index);
                                progress.stalled();
                            }
                        },
                        context.thread());
    }

    /**
     * Requeues the rest of a call as a separate entry. Otherwise the next call would include messages that have not
     * failed.
     */
    private synchronized void requeue(ListenerCall call, int index) {
        boolean isDropped = isDropped(call);
        progress.done(call.pulled(), call.from(), index);
        end(call, call.to(), 0, WAIT_MS);
        if (!isDropped) {
            waiting.addFirst(call.part(index, call.to()));
        }
    }

    /** Returns whether a reset has dropped the pull response of the call in progress. */
    private synchronized boolean isDropped(ListenerCall call) {
        ListenerCall first = waiting.peek();
        return first == null || !first.pulled().equals(call.pulled());
    }

    /**
     * Ends a call and schedules the next step.
     *
     * @param next the index of the first remaining message in the call's pull response
     * @param failures the failure count of the call that starts at that index
     */
    private synchronized void end(ListenerCall call, int next, int failures, long waitMs) {
        if (!isDropped(call)) {
            ListenerCall first = waiting.remove();
            if (next < first.to()) {
                waiting.addFirst(new ListenerCall(queue, first.pulled(), next, first.to(), failures, lease.epoch()));
            }
        }
        callInProgress = false;
        if (stopped) {
            progress.settled();
        } else {
            stepAfter(waitMs);
        }
    }
}
