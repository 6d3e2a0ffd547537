package io.ringmq.simulation.fault;

import io.ringmq.simulation.Simulation;
import java.util.random.RandomGenerator;

/** Crashes the next push consumer that gets a message. The workload asks in its listener, and ends the consumer. */
public final class ConsumerCrashes {
    public static final String NAME = "crash-consumer";

    private boolean due;

    public static Runnable inject(Simulation simulation, RandomGenerator random) {
        ConsumerCrashes crashes = simulation.model(ConsumerCrashes.class);
        crashes.due = true;
        return () -> crashes.due = false;
    }

    /** Returns whether the caller must crash, which is true once for each occurrence. */
    public boolean take() {
        boolean wasDue = due;
        due = false;
        return wasDue;
    }
}
