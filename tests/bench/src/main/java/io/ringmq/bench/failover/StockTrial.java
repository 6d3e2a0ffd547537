package io.ringmq.bench.failover;

import io.ringmq.bench.system.RingReplicas;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.ledger.Ledger;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A {@link FailoverTrial} of ring-0 under stock producers and a stock push consumer.
 *
 * @param topic a new topic for each trial
 * @param threads the number of synchronous senders
 * @param pauseMs the pause of each sender after each message
 * @param pollNameserverMs how often the stock clients refresh the route
 * @param loadBeforeKill the time from the first consumed message to the kill
 * @param loadAfterKill the time with two nodes, and again with three
 */
public record StockTrial(
        String topic, int threads, int pauseMs, int pollNameserverMs, Duration loadBeforeKill, Duration loadAfterKill) {
    /** The default of the stock client. */
    static final int DEFAULT_POLL_MS = 30_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int QUEUES = 4;

    /** The newest stock client, with its logs in the directory of a cluster. */
    static StockClient newestClient(LocalCluster cluster) {
        ClusterSpec spec = cluster.spec();
        return new StockClient(
                cluster.distribution(),
                StockVersion.V5_5_0,
                spec.namesrvAddress(),
                spec.dir().resolve("client"));
    }

    /** Runs the trial as {@link FailoverTrial#run} does, and waits until every acknowledged message is consumed. */
    public TrialResult run(
            LocalCluster cluster, StockClient client, boolean awaitsConsumer, Consumer<String> progress) {
        cluster.createTopic(topic, QUEUES);
        String group = "group-" + topic;
        String poll = "--poll-ms " + pollNameserverMs;
        Ledger ledger = new Ledger();
        Await await = cluster.await();
        try (OffsetWatch offsets =
                        new OffsetWatch(cluster.view(), cluster.spec().ringName(0), group, topic, QUEUES);
                EventProcess consumer = start(client, "StockPushConsumer", ledger, poll + " --group " + group);
                EventProcess producer = start(
                        client, "StockStream", ledger, poll + " --threads " + threads + " --pause-ms " + pauseMs)) {
            consumer.until("a first consumed message", TIMEOUT, await, () -> ledger.consumed() > 0);
            long killMs = new FailoverTrial(new RingReplicas(cluster), ledger, producer, await, progress)
                    .run(topic, loadBeforeKill, loadAfterKill, awaitsConsumer);
            progress.accept("producer ended; waiting for the consumer");
            boolean drained = await.holds(TIMEOUT, () -> ledger.verdict().lost() == 0);
            progress.accept(drained ? "everything acknowledged was consumed" : "timed out waiting for the consumer");
            consumer.end(TIMEOUT);
            return new TrialResult(
                    ledger.verdict(),
                    ledger.longestGapMs(killMs),
                    ledger.longestGapMs(killMs, killMs + loadAfterKill.toMillis()),
                    ledger.longestPauseMs(killMs),
                    ledger.failedSends(),
                    offsets.rewinds(),
                    ledger.failureReasons());
        }
    }

    private EventProcess start(StockClient client, String program, Ledger ledger, String options) {
        return client.start(program, ledger, ("--topic " + topic + " " + options).split(" "));
    }
}
