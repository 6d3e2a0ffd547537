package io.ringmq.bench.compare;

import io.ringmq.bench.system.BrokerGroup;
import io.ringmq.bench.system.RingSystem;
import io.ringmq.cluster.process.CpuTime;
import io.ringmq.cluster.process.EventProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the rows of features share on one system: its backlog and its load generator. Not thread-safe. */
final class FeatureStage implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    /** RocketMQ's brokers take a fifth of a processor at rest. */
    private static final double QUIET_CORES = 0.4;

    private static final Duration QUIET_PROBE = Duration.ofMillis(400);
    private static final Duration QUIET_TIMEOUT = Duration.ofSeconds(30);

    private static final int FILLER_BYTES = 512 << 10;

    /** The lowest value of {@code maxLogBytes}. */
    private static final long LEAST_LOG_BYTES = 16 << 20;

    private @Nullable LoadSeries series;
    private @Nullable Filled backlog;

    /** @param logEnd the position in the log before which all its messages are */
    private record Filled(String topic, long logEnd) {}

    /** Returns the load generator of a running system, which has ended its previous load. */
    LoadSeries idleGenerator(SystemUnderTest contestant) {
        if (series == null) {
            series = new LoadSeries(contestant);
        }
        series.stop();
        return series;
    }

    /** Returns the topic of the backlog, which the stock client fills at the first call. */
    String backlogTopic(SystemUnderTest contestant, LoadPlan plan) {
        return backlog(contestant, plan).topic();
    }

    private Filled backlog(SystemUnderTest contestant, LoadPlan plan) {
        if (backlog == null) {
            Instant start = contestant.await().clock().instant();
            String topic = send(contestant, LoadClientKind.STOCK, plan, "backlog", Workload.PULL.arguments());
            backlog = new Filled(topic, contestant.brokers().logEnd());
            report(contestant, "has its backlog", start);
        }
        return backlog;
    }

    /** Runs a program of the load generator on a new topic, and returns that. */
    private static String send(
            SystemUnderTest contestant, LoadClientKind client, LoadPlan plan, String program, List<String> more) {
        BrokerGroup brokers = contestant.brokers();
        String topic = contestant.newTopicName(program);
        brokers.createTopics(List.of(topic), plan.queues(), "");
        List<String> arguments = plan.once().arguments(client, brokers.namesrvAddress(), topic, program, more);
        try (EventProcess fill = contestant.startGenerator(client, contestant.withAccess(arguments), _ -> {})) {
            fill.awaitSuccess(TIMEOUT);
        }
        return topic;
    }

    /**
     * Makes RingMQ move the backlog into packs, and returns once every replica has deleted the segments that had it. Whatever is read of it
     * afterwards can only come from packs. Other systems keep it in their logs.
     */
    void moveBacklog(SystemUnderTest contestant, LoadPlan plan) {
        if (!(contestant.system() instanceof RingSystem)) {
            return;
        }
        Filled filled = backlog(contestant, plan);
        Instant start = contestant.await().clock().instant();
        BrokerGroup ring = contestant.brokers();
        // Only messages that a group needs are moved.
        ring.createGroups(List.of(filled.topic() + "-holder"), false, filled.topic(), plan.queues());
        long segmentsEnd = Math.ceilDiv(filled.logEnd(), RingSystem.SEGMENT_BYTES) * RingSystem.SEGMENT_BYTES;
        long lackingBytes = segmentsEnd + LEAST_LOG_BYTES - ring.logEnd();
        if (lackingBytes > 0) {
            String count = Long.toString(Math.ceilDiv(lackingBytes, FILLER_BYTES));
            LoadPlan filler = new LoadPlan(1, FILLER_BYTES, 0, 1, Map.of("count", count, "threads", "4", "batch", "1"));
            send(contestant, LoadClientKind.SDK, filler, "fill", List.of());
        }
        // The ring releases each segment that begins further than this from the end of its log.
        ring.changeSetting("maxLogBytes", Long.toString(ring.logEnd() - segmentsEnd + RingSystem.SEGMENT_BYTES / 2));
        contestant.await().until("the move of the backlog", TIMEOUT, () -> ring.deletedEnd() >= segmentsEnd);
        ring.changeSetting("maxLogBytes", "unlimited");
        report(contestant, "has moved its backlog, and deleted its log before " + ring.deletedEnd(), start);
    }

    /** Lets the brokers finish what earlier work has left, such as the indexing of keys or timers. */
    static void awaitQuiet(SystemUnderTest contestant) {
        Instant start = contestant.await().clock().instant();
        List<Long> pids = contestant.system().brokerPids();
        boolean isQuiet = contestant.await().holds(QUIET_TIMEOUT, () -> {
            long beforeUs = CpuTime.micros(pids);
            contestant.await().pause(QUIET_PROBE);
            return CpuTime.micros(pids) - beforeUs < QUIET_CORES * 1_000 * QUIET_PROBE.toMillis();
        });
        report(contestant, isQuiet ? "is at rest" : "is NOT at rest", start);
    }

    private static void report(SystemUnderTest contestant, String what, Instant start) {
        Duration time = Duration.between(start, contestant.await().clock().instant());
        System.out.printf(Locale.ROOT, "  %s %s after %.1f s%n", contestant.label(), what, time.toMillis() / 1e3);
    }

    @Override
    public void close() {
        if (series != null) {
            series.close();
        }
    }
}
