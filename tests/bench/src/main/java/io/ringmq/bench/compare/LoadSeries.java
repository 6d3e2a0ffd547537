package io.ringmq.bench.compare;

import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.process.Signal;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A load generator that runs one load after another on a system, so that the client stays as warm as the brokers. Not thread-safe. */
final class LoadSeries implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    private final SystemUnderTest contestant;
    private final EventProcess process;
    private volatile Consumer<Event> listener = _ -> {};
    private volatile boolean hasLoad;

    LoadSeries(SystemUnderTest contestant) {
        this.contestant = contestant;
        process = contestant.startGenerator(contestant.client(), List.of("--series"), this::onEvent);
    }

    private void onEvent(Event event) {
        listener.accept(event);
        if (event.kind().equals("done")) {
            hasLoad = false;
        }
    }

    /** Ends the current load, if there is one. The system must be running, because clients take leave of it. */
    void stop() {
        process.signal(Signal.CONT);
        if (hasLoad) {
            process.tell("stop");
            process.until("the end of the previous load", STOP_TIMEOUT, contestant.await(), () -> !hasLoad);
        }
    }

    /** Starts the next load after {@link #stop}, and returns the process, which the caller must not close. */
    EventProcess next(List<String> arguments, Consumer<Event> newListener) {
        listener = newListener;
        hasLoad = true;
        process.tell(String.join("\t", contestant.withAccess(arguments)));
        return process;
    }

    @Override
    public void close() {
        process.close();
    }
}
