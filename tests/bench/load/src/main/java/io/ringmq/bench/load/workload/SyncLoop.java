package io.ringmq.bench.load.workload;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.client.Sender;
import io.ringmq.bench.load.measure.LatencySamples;
import io.ringmq.bench.load.measure.Timeline;

/** Sends one message at a time, synchronously. */
final class SyncLoop implements Loop {
    /** The pause after a failure. Clients that fail immediately would otherwise spin. */
    static final long PAUSE_AFTER_FAILURE_NS = 1_000_000;

    private final Sender sender;
    private final Bodies.Source bodies;
    private final Timeline timeline;

    SyncLoop(Sender sender, Bodies.Source bodies, Timeline timeline) {
        this.sender = sender;
        this.bodies = bodies;
        this.timeline = timeline;
    }

    @Override
    public void once(LatencySamples samples) throws InterruptedException {
        sendOne(samples, timeline.nowNs());
    }

    /** Returns whether the message was acknowledged. Its latencies count from {@code startNs}. */
    boolean sendOne(LatencySamples samples, long startNs) throws InterruptedException {
        try {
            sender.send(bodies.next(startNs));
            samples.record(timeline.nowNs() - startNs);
            return true;
        } catch (SendFailedException e) {
            samples.fail(SendFailedException.reason(e));
            timeline.waitUntil(timeline.nowNs() + PAUSE_AFTER_FAILURE_NS);
            return false;
        }
    }

    @Override
    public void finish() {
        // A synchronous send leaves nothing in flight.
    }
}
