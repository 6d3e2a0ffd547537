package io.ringmq.simulation.check;

import io.ringmq.simulation.Check;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.model.ClockModel;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.TimerModel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A timed message comes once and never early, on time after the faults, and never after a recall. */
public final class TimersOnTime implements Check {
    @Override
    public @Nullable String violation(Simulation simulation) {
        TimerModel timers = simulation.model(TimerModel.class);
        QueueModel queues = simulation.model(QueueModel.class);
        List<String> found = new ArrayList<>(timers.forbidden(queues, simulation.model(ClockModel.class)));
        simulation
                .quietSinceMs()
                .ifPresent(
                        sinceMs -> found.addAll(timers.late(queues, sinceMs, simulation.cluster.scheduler.millis())));

        return DeliveryChecks.first(found);
    }

    @Override
    public @Nullable String pending(Simulation simulation) {
        return DeliveryChecks.first(simulation
                .model(TimerModel.class)
                .missing(simulation.model(QueueModel.class), simulation.cluster.scheduler.millis()));
    }
}
