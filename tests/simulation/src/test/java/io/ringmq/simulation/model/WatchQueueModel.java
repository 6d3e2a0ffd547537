package io.ringmq.simulation.model;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What a stock push consumer has seen of its watch queues. */
public final class WatchQueueModel implements Model {
    private final boolean isOrdered;
    private final BooleanSupplier areOffered;
    private boolean hasQueues;
    private @Nullable String violation;

    /** @param areOffered whether the rings' settings and feature levels allow watch queues now */
    public WatchQueueModel(boolean isOrdered, BooleanSupplier areOffered) {
        this.isOrdered = isOrdered;
        this.areOffered = areOffered;
    }

    /** Records whether the latest route has watch queues. */
    public void routed(boolean withWatchQueues) {
        hasQueues = withWatchQueues;
        if (withWatchQueues && isOrdered) {
            violation = "an ordered consumer has got watch queues";
        }
    }

    /** Records that the group has an offset in its retry queue, although it uses only watch queues. */
    public void stored() {
        violation = "a ring has stored the offset of a watch queue";
    }

    @Override
    public Optional<String> violation() {
        return Optional.ofNullable(violation);
    }

    @Override
    public Optional<String> pending() {
        return isOrdered || hasQueues == areOffered.getAsBoolean()
                ? Optional.empty()
                : Optional.of("a push consumer " + (hasQueues ? "still has" : "has no") + " watch queues");
    }
}
