package io.ringmq.bench.load.workload;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.KeyValues;
import io.ringmq.bench.load.measure.LatencySamples;
import io.ringmq.bench.load.measure.Timeline;
import io.ringmq.bench.load.measure.WindowResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * A load in which each thread sends again when its previous send has completed: synchronous sends, groups, or a pipeline of
 * bounded depth. A message belongs to the window in which it is acknowledged.
 */
public final class ClosedLoop implements Workload {

    private final Runnable closeClients;
    private final List<? extends Loop> loops;
    private final int messagesPerSample;
    private final Phases phases;
    private final Timeline timeline;
    private @Nullable Turns turns;

    ClosedLoop(
            Runnable closeClients,
            List<? extends Loop> loops,
            int messagesPerSample,
            Phases phases,
            Timeline timeline) {
        this.closeClients = closeClients;
        this.loops = loops;
        this.messagesPerSample = messagesPerSample;
        this.phases = phases;
        this.timeline = timeline;
    }

    /** Alternates between topics in the following windows. */
    public ClosedLoop with(Turns topics) {
        turns = topics;
        return this;
    }

    /** Creates a loop whose threads send one message at a time. */
    public static ClosedLoop sync(Senders senders, Phases phases, Timeline timeline, int threads) {
        return new ClosedLoop(
                senders::close,
                senders.forThreads(threads, (sender, bodies) -> new SyncLoop(sender, bodies, timeline)),
                1,
                phases,
                timeline);
    }

    /** Creates a loop with a thread for each operation, whose clients the caller closes. */
    public static ClosedLoop of(List<Operation> operations, Phases phases, Timeline timeline) {
        return new ClosedLoop(
                () -> {},
                operations.stream()
                        .map(each -> new OperationLoop(each, timeline))
                        .toList(),
                1,
                phases,
                timeline);
    }

    /** The users of a table and their operations. */
    public record TableUse(int threads, int keysPerThread, boolean reads) {}

    /** Creates a loop whose threads each put, or get, one of their own keys at a time. */
    public static ClosedLoop table(KeyValues table, Bodies values, Phases phases, Timeline timeline, TableUse use) {
        List<TableLoop> loops = IntStream.range(0, use.threads())
                .mapToObj(i -> new TableLoop(
                        table, values.source(i), timeline, new TableLoop.Share(i, use.keysPerThread(), use.reads())))
                .toList();
        return new ClosedLoop(table::close, loops, 1, phases, timeline);
    }

    /** Creates a loop whose threads send one group at a time. Latencies are measured per group. */
    public static ClosedLoop groups(
            Senders senders, Phases phases, Timeline timeline, int threads, int messagesPerGroup) {
        return new ClosedLoop(
                senders::close,
                senders.forThreads(
                        threads, (sender, bodies) -> new GroupLoop(sender, bodies, timeline, messagesPerGroup)),
                messagesPerGroup,
                phases,
                timeline);
    }

    /**
     * Creates a loop whose threads send asynchronously.
     *
     * @param maxInFlight the limit on each thread's sends in flight
     */
    public static ClosedLoop pipelines(
            Senders senders, Phases phases, Timeline timeline, int threads, int maxInFlight) {
        return new ClosedLoop(
                senders::close,
                senders.forThreads(
                        threads, (sender, bodies) -> new PipelineLoop(sender, bodies, timeline, maxInFlight)),
                1,
                phases,
                timeline);
    }

    @Override
    public WindowResult window(Marks marks) throws InterruptedException {
        LatencySamples samples = new LatencySamples();
        AtomicBoolean stopped = new AtomicBoolean();
        TaskThreads workers = new TaskThreads();
        loops.forEach(loop -> workers.start(() -> repeat(loop, samples, stopped)));
        try {
            timeline.waitUntil(timeline.nowNs() + phases.warmup().toNanos());
            return measure(samples, marks);
        } finally {
            stopped.set(true);
            workers.join();
        }
    }

    private WindowResult measure(LatencySamples samples, Marks marks) throws InterruptedException {
        marks.started();
        samples.reset();
        long startNs = timeline.nowNs();
        long startCpuNs = timeline.cpuNs();
        Map<String, Long> byTopic = run(startNs + phases.measured().toNanos(), samples);
        long elapsedNs = timeline.nowNs() - startNs;
        Histogram latencies = samples.take();
        WindowResult result = new WindowResult(
                latencies.getTotalCount() * messagesPerSample,
                samples.failures() * messagesPerSample,
                samples.firstFailure(),
                elapsedNs / 1_000,
                latencies,
                (timeline.cpuNs() - startCpuNs) / 1_000,
                byTopic);
        marks.measured();
        return result;
    }

    private Map<String, Long> run(long endNs, LatencySamples samples) throws InterruptedException {
        if (turns != null) {
            return turns.runUntil(endNs, samples, timeline);
        }
        timeline.waitUntil(endNs);
        return Map.of();
    }

    private static Void repeat(Loop loop, LatencySamples samples, AtomicBoolean stopped) throws InterruptedException {
        while (!stopped.get()) {
            loop.once(samples);
        }
        loop.finish();
        return null;
    }

    @Override
    public void close() {
        closeClients.run();
    }
}
