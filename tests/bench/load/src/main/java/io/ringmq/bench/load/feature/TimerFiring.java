package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.Receiver;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.measure.Timeline;
import io.ringmq.bench.load.measure.WindowResult;
import io.ringmq.bench.load.workload.Workload;
import java.time.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Sends a burst of timed messages with one time, and measures from that time until a push consumer has them all. The time is a whole second,
 * because RocketMQ rounds it up to one.
 */
final class TimerFiring implements Workload {
    private static final int IN_FLIGHT = 256;
    private static final long SECOND_MS = 1_000;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The least time between the last send and the firing, in which a system can finish its work on the sends. */
    private static final long REST_MS = 200;

    private static final int MAX_ATTEMPTS = 4;

    private final Features parts;
    private final Clock clock;
    private final Timeline timeline;
    private final Bodies.Source bodies;
    private final Receiver consumer;
    private volatile DueMessages due;
    private long sendingMs = SECOND_MS;

    TimerFiring(Features parts, LoadClient consumers) {
        this.parts = parts;
        clock = parts.clock();
        timeline = parts.timeline();
        bodies = parts.bodies().source(0);
        due = new DueMessages(clock, 0);
        // A push consumer may get a message twice, which counts once.
        consumer = consumers.openReceiver(parts.group(), body -> due.arrive(Received.numberOf(body)));
    }

    @Override
    public WindowResult window(Marks marks) throws InterruptedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            long dueMs = Math.ceilDiv(clock.millis() + sendingMs * 3 / 2 + REST_MS, SECOND_MS) * SECOND_MS;
            send(dueMs);
            if (clock.millis() + REST_MS <= dueMs) {
                return measure(dueMs, marks);
            }
            // The sends took too long, so their work would count as that of the firing.
            awaitAll();
        }
        throw new IllegalStateException(MAX_ATTEMPTS + " bursts were due before they had been sent");
    }

    private void send(long dueMs) throws InterruptedException {
        long startMs = clock.millis();
        int burst = parts.shape().burst();
        DueMessages expected = new DueMessages(clock, burst);
        due = expected;
        try {
            Calls.sendAll(parts.client(), burst, IN_FLIGHT, _ -> {
                long number = bodies.count();
                expected.expect(number, dueMs);
                return Outgoing.of(parts.backlog().topic(), Backlog.numbered(bodies, number))
                        .dueAt(dueMs);
            });
        } catch (SendFailedException e) {
            throw new IllegalStateException("a timed message was not sent", e);
        }
        sendingMs = clock.millis() - startMs;
    }

    private WindowResult measure(long dueMs, Marks marks) throws InterruptedException {
        timeline.waitUntil(timeline.nowNs() + TimeUnit.MILLISECONDS.toNanos(dueMs - clock.millis()) - POLL_NS);
        marks.started();
        long startCpuNs = timeline.cpuNs();
        awaitAll();
        marks.measured();
        return due.result(dueMs, timeline.cpuNs() - startCpuNs);
    }

    private void awaitAll() throws InterruptedException {
        while (!due.isComplete()) {
            timeline.waitUntil(timeline.nowNs() + POLL_NS);
        }
    }

    @Override
    public void close() {
        consumer.close();
        parts.client().close();
    }
}
