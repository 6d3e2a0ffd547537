package io.ringmq.bench.load.main;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.Endpoint;
import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.client.Tuning.Style;
import io.ringmq.bench.load.feature.Backlog;
import io.ringmq.bench.load.feature.FeatureClient;
import io.ringmq.bench.load.feature.FeatureLoad;
import io.ringmq.bench.load.feature.Features;
import io.ringmq.bench.load.measure.Timeline;
import io.ringmq.bench.load.report.Commands;
import io.ringmq.bench.load.report.Events;
import io.ringmq.bench.load.report.IdLog;
import io.ringmq.bench.load.workload.ClosedLoop;
import io.ringmq.bench.load.workload.ConsumerGroups;
import io.ringmq.bench.load.workload.Drain;
import io.ringmq.bench.load.workload.Fill;
import io.ringmq.bench.load.workload.Flow;
import io.ringmq.bench.load.workload.OpenLoop;
import io.ringmq.bench.load.workload.PacedStream;
import io.ringmq.bench.load.workload.Phases;
import io.ringmq.bench.load.workload.ReadBack;
import io.ringmq.bench.load.workload.Schedule;
import io.ringmq.bench.load.workload.SendStream;
import io.ringmq.bench.load.workload.Senders;
import io.ringmq.bench.load.workload.Workload;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Builds and runs the load that the options describe. */
@Command(
        name = "load",
        mixinStandardHelpOptions = true,
        description = "One load with one client library; reports events as JSON lines on standard output.")
final class LoadCommand implements Callable<Integer> {
    private static final int BATCH_THREADS = 16;
    private static final int STREAM_THREADS = 4;
    private static final int FLOW_MAX_LAG = 2_000;

    @Mixin
    private LoadOptions options = new LoadOptions();

    private final Events events;
    private final Commands commands;
    private final Timeline timeline;
    private final int session;

    /** @param session number of this process, which no other that sends to the topic has */
    LoadCommand(Events events, Commands commands, Timeline timeline, int session) {
        this.events = events;
        this.commands = commands;
        this.timeline = timeline;
        this.session = session;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, SendFailedException {
        switch (options.workload) {
            case PACED -> paced();
            case STREAM -> stream();
            case READ -> read();
            case BACKLOG -> fillBacklog();
            case SYNC, ASYNC, BATCH, FLOW, LATENCY, FILL, DRAIN, PUT, GET, FEATURE -> {
                try (Workload workload = workload()) {
                    Commands stdinCommands = options.pauseOnStdin ? commands : null;
                    new Windows(events, stdinCommands, options.runs(), words -> prepare(workload, words)).run(workload);
                }
            }
        }
        events.emit("done");
        return 0;
    }

    /** Applies the words after {@code go}: topics, a rate for a flow, or a brief window for a feature. */
    private void prepare(Workload workload, List<String> words) {
        if (workload instanceof Flow flow && words.get(0).startsWith("@")) {
            flow.pace(Integer.parseUnsignedInt(words.get(0).substring(1)));
        } else if (words.equals(List.of("@brief"))) {
            // A burst has no length.
            if (workload instanceof FeatureLoad loop) {
                loop.shortenNextWindow();
            }
        } else {
            options.turns().next(words);
        }
    }

    private void fillBacklog() throws SendFailedException, InterruptedException {
        Features parts = features();
        try (FeatureClient client = parts.client()) {
            parts.backlog().fill(client, parts.bodies());
        }
    }

    private Features features() throws SendFailedException, InterruptedException {
        Endpoint endpoint = options.endpoint();
        return new Features(
                options.connectForFeatures("load-" + Integer.toHexString(session)),
                new Backlog(endpoint.topic(), options.count, endpoint.queues(), options.oneIn),
                new Bodies(session, options.bytes, options.bodies),
                new Features.Shape(options.threads(1), options.topics, options.burst, options.preparedGroups),
                timeline,
                Clock.systemUTC());
    }

    private Workload workload() throws SendFailedException, InterruptedException {
        Phases phases = options.phases();
        return switch (options.workload) {
            case SYNC ->
                ClosedLoop.sync(senders(Style.PROMPT), phases, timeline, options.threads(1))
                        .with(options.turns());
            case ASYNC ->
                ClosedLoop.pipelines(senders(Style.PIPELINED), phases, timeline, options.threads(1), options.inFlight)
                        .with(options.turns());
            case BATCH ->
                ClosedLoop.groups(
                                senders(Style.GROUPED), phases, timeline, options.threads(BATCH_THREADS), options.batch)
                        .with(options.turns());
            case FLOW ->
                new Flow(
                        senders(Style.PROMPT),
                        client(),
                        new Flow.Shape(options.threads(1), groups(0), FLOW_MAX_LAG),
                        phases,
                        timeline);
            case LATENCY -> latency(phases);
            case FILL ->
                new Fill(
                        senders(Style.GROUPED),
                        timeline,
                        options.threads(BATCH_THREADS),
                        options.batch,
                        options.requiredCount());
            case DRAIN -> new Drain(client(), this::groups, options.requiredCount(), timeline);
            case PUT, GET ->
                ClosedLoop.table(
                        client().openTable(),
                        new Bodies(session, options.bytes, options.bodies),
                        phases,
                        timeline,
                        new ClosedLoop.TableUse(
                                options.threads(1), options.keys, options.workload == WorkloadKind.GET));
            case FEATURE -> features().open(options.feature, phases, client());
            case PACED, STREAM, READ, BACKLOG -> throw new IllegalStateException(options.workload + " has no windows");
        };
    }

    private Workload latency(Phases phases) {
        return new OpenLoop(
                senders(Style.PROMPT),
                ConsumerGroups.open(client(), groups(0), session, timeline),
                new Schedule(options.rate, phases, options.endpoint().queues()),
                timeline);
    }

    /** Each {@code go RATE} ends a window and sets the next rate. */
    private void paced() throws IOException, InterruptedException {
        try (PacedStream stream =
                PacedStream.start(senders(Style.PIPELINED), timeline, options.rate, options.inFlight)) {
            events.emit("ready");
            while (commands.awaitGo(words -> options.rate = Integer.parseUnsignedInt(words.get(0)))) {
                events.emit("window-end", stream.cut(options.rate).numbers());
            }
        }
    }

    private void stream() throws IOException, InterruptedException {
        IdLog acked = new IdLog(events, "acked");
        IdLog failed = new IdLog(events, "failed");
        try (SendStream stream = SendStream.start(
                        senders(Style.DEFAULTS), options.threads(STREAM_THREADS), timeline, acked, failed);
                Flusher flusher = Flusher.start(List.of(acked, failed))) {
            events.emit("ready");
            commands.awaitStop();
            long attempted = stream.stop();
            acked.flush();
            failed.flush();
            events.emit("stopped", Map.of("attempted", attempted));
        }
    }

    private void read() throws InterruptedException {
        IdLog read = new IdLog(events, "read");
        Duration quiet = Duration.ofSeconds(options.seconds);
        long ids = new ReadBack(client(), timeline, options.count, quiet)
                .run(groups(0).get(0), read);
        events.emit("stopped", Map.of("ids", ids));
    }

    private LoadClient client() {
        return options.connect();
    }

    private Senders senders(Style style) {
        Bodies bodies = new Bodies(session, options.bytes, options.bodies);
        return Senders.open(client(), options.tuning(style), bodies, options.connections);
    }

    /** Returns names that no other process and no other window uses. */
    private List<String> groups(int window) {
        return IntStream.range(0, options.groups)
                .mapToObj(i -> "load-" + Integer.toHexString(session) + "-" + window + "-" + i)
                .toList();
    }
}
