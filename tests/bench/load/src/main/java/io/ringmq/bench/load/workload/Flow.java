package io.ringmq.bench.load.workload;

import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.Receiver;
import io.ringmq.bench.load.measure.Samples;
import io.ringmq.bench.load.measure.Timeline;
import io.ringmq.bench.load.measure.WindowResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Synchronous producers, and consumer groups that read while they write. Producers wait while a group lags too far, so the
 * rate is that at which messages are both stored and consumed. Latencies are those of the sends.
 */
public final class Flow implements Workload {
    private static final long LOOK_FOR_THE_END_MS = 50;

    /** For each group, how many more messages it may lag. */
    private final List<Semaphore> room = new ArrayList<>();

    private final List<Receiver> receivers = new ArrayList<>();
    private final ClosedLoop producers;

    /**
     * The clients of a flow.
     *
     * @param maxLag messages that were sent and that a group has not received
     */
    public record Shape(int threads, List<String> groups, int maxLag) {}

    /** Takes over the senders, and closes them. */
    public Flow(Senders senders, LoadClient client, Shape shape, Phases phases, Timeline timeline) {
        for (String group : shape.groups()) {
            Semaphore ofGroup = new Semaphore(shape.maxLag());
            room.add(ofGroup);
            receivers.add(client.openReceiver(group, body -> ofGroup.release()));
        }
        List<FollowedLoop> loops = senders.forThreads(
                shape.threads(), (sender, bodies) -> new FollowedLoop(new SyncLoop(sender, bodies, timeline)));
        producers = new ClosedLoop(senders::close, loops, 1, phases, timeline);
    }

    @Override
    public WindowResult window(Marks marks) throws InterruptedException {
        return producers.window(marks);
    }

    @Override
    public void close() {
        receivers.forEach(Receiver::close);
        producers.close();
    }

    private final class FollowedLoop implements Loop {
        private final SyncLoop sends;
        private int groupsWithRoom;

        FollowedLoop(SyncLoop sends) {
            this.sends = sends;
        }

        @Override
        public void once(Samples samples) throws InterruptedException {
            for (; groupsWithRoom < room.size(); groupsWithRoom++) {
                if (!room.get(groupsWithRoom).tryAcquire(LOOK_FOR_THE_END_MS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            if (sends.sendOne(samples)) {
                groupsWithRoom = 0;
            }
        }

        @Override
        public void finish() {
            sends.finish();
        }
    }
}
