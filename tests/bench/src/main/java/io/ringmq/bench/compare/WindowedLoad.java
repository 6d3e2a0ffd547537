package io.ringmq.bench.compare;

import io.ringmq.bench.zone.Traffic;
import io.ringmq.bench.zone.ZoneNetwork;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.process.Signal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A load generator that lives through all windows, so that its code is warm in each. Not thread-safe. */
final class WindowedLoad implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /** The time allowed beyond a window's length, for sends in flight and for slow backlogs. */
    private static final Duration WINDOW_SLACK = Duration.ofMinutes(5);

    private final SystemUnderTest contestant;
    private final LoadPlan plan;
    private final WindowWatch watch;
    private final EventProcess load;
    private int windows;

    private WindowedLoad(SystemUnderTest contestant, LoadPlan plan, WindowWatch watch, EventProcess load) {
        this.contestant = contestant;
        this.plan = plan;
        this.watch = watch;
        this.load = load;
    }

    /**
     * Starts a load against a running system, and waits until it is ready.
     *
     * @param generator starts it with arguments and a listener
     */
    static WindowedLoad start(
            SystemUnderTest contestant,
            Workload workload,
            LoadPlan plan,
            String topic,
            BiFunction<List<String>, Consumer<Event>, EventProcess> generator) {
        List<String> arguments = new ArrayList<>(
                plan.arguments(contestant.client(), contestant.system().address(), topic, workload));
        arguments.add("--pause-on-stdin");
        WindowWatch watch = new WindowWatch(
                contestant.system().brokerPids(), contestant.setup().zones(), plan.sizeBytes());
        WindowedLoad load = new WindowedLoad(contestant, plan, watch, generator.apply(arguments, watch::onEvent));
        load.awaitReady();
        return load;
    }

    private void awaitReady() {
        load.until(
                "the load generator of " + contestant.label() + " to get ready",
                START_TIMEOUT,
                contestant.await(),
                () -> watch.ready.get() > windows);
    }

    /** Runs one window with a topic, and returns its result. A rate of 0 is no limit. */
    Map<String, Double> window(String topic, int perSecond) {
        return run(perSecond == 0 ? topic : "@" + perSecond).metrics();
    }

    /** Returns whether it was started to alternate between topics within a window. */
    boolean hasTurns() {
        return plan.more().containsKey(LoadPlan.TURN_MS);
    }

    /** Runs one window with two topics in turn, and returns the result of each. */
    List<Map<String, Double>> turns(String topicA, String topicB) {
        Event end = run(topicA + " " + topicB).end();
        return List.of(WindowMetrics.ofTurns(end, "A"), WindowMetrics.ofTurns(end, "B"));
    }

    /** Runs one window, with the words that follow the load generator's {@code go}. */
    Window run(String words) {
        awaitReady();
        windows++;
        load.tell(("go " + words).strip());
        Duration within = WINDOW_SLACK.plusSeconds((long) plan.warmupSeconds() + plan.seconds());
        load.until("the end of a window", within, contestant.await(), () -> watch.ended() >= windows);
        return watch.window(windows - 1);
    }

    /** A finished window: the load generator's report, and the metrics derived from it. */
    record Window(Event end, Map<String, Double> metrics) {}

    /**
     * Stops or continues the load generator along with its system. A client of a stopped system would connect again and
     * again, and RocketMQ then counts one consumer several times and leaves queues unread.
     */
    void signal(Signal signal) {
        if (!contestant.system().keepsRunning()) {
            load.signal(signal);
        }
    }

    long pid() {
        return load.pid();
    }

    @Override
    public void close() {
        load.close();
    }

    /**
     * Takes CPU samples when the load generator reports that a window has started and has been measured. Its final
     * report may come later, when everything in flight has completed.
     */
    private static final class WindowWatch {
        private final List<Long> brokerPids;
        private final @Nullable ZoneNetwork zones;
        private final int sizeBytes;
        private final AtomicInteger ready = new AtomicInteger();
        private final List<Window> windows = new ArrayList<>();
        private @Nullable CpuSample atStart;
        private @Nullable CpuSample atEnd;
        private @Nullable Traffic traffic;

        WindowWatch(List<Long> brokerPids, @Nullable ZoneNetwork zones, int sizeBytes) {
            this.brokerPids = List.copyOf(brokerPids);
            this.zones = zones;
            this.sizeBytes = sizeBytes;
        }

        synchronized void onEvent(Event event) {
            switch (event.kind()) {
                case "ready" -> ready.incrementAndGet();
                case "window-start" -> atStart = sample();
                case "window-measured" -> atEnd = sample();
                case "window-end" -> end(event);
                case "failed" -> System.out.println("    first error: " + event.fields());
                default -> {
                    // done adds nothing to the exit of the process
                }
            }
        }

        private CpuSample sample() {
            traffic = zones == null ? null : zones.take();
            return CpuSample.now(brokerPids);
        }

        private void end(Event event) {
            if (atStart == null || atEnd == null) {
                throw new IllegalStateException("a window ended that did not start, or was not measured: " + event);
            }
            CpuSample cpu = atEnd.since(atStart);
            windows.add(new Window(
                    event,
                    traffic == null ? WindowMetrics.of(event, cpu) : WindowMetrics.of(event, cpu, traffic, sizeBytes)));
            atStart = null;
            atEnd = null;
        }

        synchronized int ended() {
            return windows.size();
        }

        synchronized Window window(int index) {
            if (index >= windows.size()) {
                throw new AwaitException("the load generator skipped a window");
            }
            return windows.get(index);
        }
    }
}
