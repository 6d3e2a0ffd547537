package io.ringmq.bench.load.workload;

import io.ringmq.bench.load.body.MessageId;
import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.Receiver;
import io.ringmq.bench.load.measure.LatencySamples;
import io.ringmq.bench.load.measure.Timeline;
import io.ringmq.bench.load.measure.WindowResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Synchronous producers, and consumer groups that read while they write. Producers wait while a group lags too far, so the
 * rate is that at which messages are both stored and consumed. Latencies are those of the sends; the details have
 * those from a send to its arrival at a group.
 */
public final class Flow implements Workload {
    private static final long LOOK_FOR_THE_END_MS = 50;

    /** The remaining lag allowance of each group. */
    private final List<Semaphore> permits = new ArrayList<>();

    private final List<Receiver> receivers = new ArrayList<>();
    private final LatencySamples deliveries = new LatencySamples();
    private final ClosedLoop producers;
    private final Timeline timeline;

    /** The scheduled time of the next send, if there is an interval. */
    private final AtomicLong nextSendNs = new AtomicLong();

    private volatile long intervalNs;

    /**
     * The clients of a flow.
     *
     * @param maxLag messages that were sent and that a group has not received
     */
    public record Shape(int threads, List<String> groups, int maxLag) {}

    /** Takes ownership of the senders. */
    public Flow(Senders senders, LoadClient client, Shape shape, Phases phases, Timeline timeline) {
        this.timeline = timeline;
        for (String group : shape.groups()) {
            Semaphore groupPermits = new Semaphore(shape.maxLag());
            permits.add(groupPermits);
            receivers.add(client.openReceiver(group, body -> {
                deliveries.record(timeline.nowNs() - MessageId.timeNsOf(body));
                // A redelivered message must not increase the allowed lag permanently.
                if (groupPermits.availablePermits() < shape.maxLag()) {
                    groupPermits.release();
                }
            }));
        }
        List<FollowedLoop> loops = senders.forThreads(
                shape.threads(), (sender, bodies) -> new FollowedLoop(new SyncLoop(sender, bodies, timeline)));
        producers = new ClosedLoop(senders::close, loops, 1, phases, timeline);
    }

    /**
     * Makes the producers share a fixed rate in all later windows. Latencies then count from the scheduled time of a
     * send, as in an open loop.
     */
    public void pace(int perSecond) {
        intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
    }

    private long awaitTurn() throws InterruptedException {
        if (intervalNs == 0) {
            return timeline.nowNs();
        }
        long scheduledNs = nextSendNs.getAndAdd(intervalNs);
        timeline.waitUntil(scheduledNs);
        return scheduledNs;
    }

    @Override
    public WindowResult window(Marks marks) throws InterruptedException {
        nextSendNs.set(timeline.nowNs());
        Histogram latenciesUs = new Histogram(3);
        WindowResult sends = producers.window(new Marks() {
            @Override
            public void started() {
                marks.started();
                deliveries.reset();
            }

            @Override
            public void measured() {
                marks.measured();
                latenciesUs.add(deliveries.take());
            }
        });
        return new WindowResult(
                sends.messages(),
                sends.errors(),
                sends.firstError(),
                sends.elapsedUs(),
                sends.latencyUs(),
                sends.clientCpuUs(),
                latenciesUs.getTotalCount() == 0
                        ? Map.of()
                        : Map.of(
                                "deliveryP50Us",
                                latenciesUs.getValueAtPercentile(50),
                                "deliveryP99Us",
                                latenciesUs.getValueAtPercentile(99)));
    }

    @Override
    public void close() {
        receivers.forEach(Receiver::close);
        producers.close();
    }

    private final class FollowedLoop implements Loop {
        private final SyncLoop sends;
        private int groupsWithinLag;

        FollowedLoop(SyncLoop sends) {
            this.sends = sends;
        }

        @Override
        public void once(LatencySamples samples) throws InterruptedException {
            for (; groupsWithinLag < permits.size(); groupsWithinLag++) {
                if (!permits.get(groupsWithinLag).tryAcquire(LOOK_FOR_THE_END_MS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            if (sends.sendOne(samples, awaitTurn())) {
                groupsWithinLag = 0;
            }
        }

        @Override
        public void finish() {
            sends.finish();
        }
    }
}
