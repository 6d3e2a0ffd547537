package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.measure.Timeline;
import io.ringmq.bench.load.workload.Phases;
import io.ringmq.bench.load.workload.Workload;
import java.time.Clock;

/**
 * What the workloads of all features are made of.
 *
 * @param client which the workload closes
 * @param backlog its topic is also that of the workloads that only write, for which it is empty
 */
public record Features(
        FeatureClient client, Backlog backlog, Bodies bodies, Shape shape, Timeline timeline, Clock clock) {
    /**
     * The size of a load.
     *
     * @param topics for {@link Feature#TOPICS}
     * @param burst the messages that become due in one window
     * @param preparedGroups the number of groups that exist for pops, named TOPIC-FEATURE-N; 0 if consumers create their own
     */
    public record Shape(int threads, int topics, int burst, int preparedGroups) {}

    /** Prepares the workload of a feature; {@code consumers} is the same library, for its push consumer. */
    public Workload open(Feature feature, Phases phases, LoadClient consumers)
            throws SendFailedException, InterruptedException {
        return switch (feature) {
            case TIMER_FIRING -> new TimerFiring(this, consumers);
            case REDELIVERY -> new Redelivery(this);
            default -> new FeatureLoad(feature, this, phases);
        };
    }

    /** Returns a name that no other load uses. */
    String group() {
        return "load-" + Integer.toHexString(bodies.session()) + "-group";
    }
}
