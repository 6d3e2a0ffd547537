package io.ringmq.chaos.workload;

import io.ringmq.chaos.history.Entry;
import io.ringmq.chaos.history.QueuePosition;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.PushConsumerBuilder;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.ProducerBuilder;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.client.transaction.TransactionalProducerBuilder;
import io.ringmq.cluster.ClusterSecurity;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.protocol.RequestCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Senders, also of transactions and of delayed and timed messages, readers, a consumer group and a consumer for every other
 * {@link DeliveryPath} on one topic of every ring, all in this process, all writing one history. Starts with
 * {@link #start}; {@link #finish} ends the sends and completes the history.
 */
public final class Workload implements AutoCloseable {
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);

    private final LocalCluster cluster;
    private final WorkloadContext context;
    private final ProgressTracker progress;
    private final SingleAttemptClient wire;
    private final Producer producer;
    private final Transactions transactions;
    private final PushConsumer consumer;
    private final List<Loop> senders = new ArrayList<>();
    /** The pop consumers, which write to the log as they consume. */
    private final List<Loop> poppers = new ArrayList<>();

    private final List<Loop> readers = new ArrayList<>();
    private @Nullable TableLoad tables;
    private @Nullable ZoneLoad zones;

    private Workload(LocalCluster cluster, WorkloadContext context, ProgressTracker progress) {
        this.cluster = cluster;
        this.context = context;
        this.progress = progress;
        String nameservers = cluster.spec().namesrvAddress();
        ProducerBuilder sending = Producer.builder().nameservers(nameservers);
        TransactionalProducerBuilder transacting =
                TransactionalProducer.builder().nameservers(nameservers);
        PushConsumerBuilder consuming = PushConsumer.builder().nameservers(nameservers);
        Credentials user = user(cluster);
        if (user != null) {
            sending = sending.credentials(user);
            transacting = transacting.credentials(user);
            consuming = consuming.credentials(user);
        }
        wire = new SingleAttemptClient(cluster.await().clock(), user);
        producer = sending.group(SingleAttemptClient.GROUP).build();
        transactions = new Transactions(context, transacting);
        consumer = consuming
                .group(SingleAttemptClient.GROUP)
                .subscribe(context.queues().get(0).topic(), "*")
                .startAt(StartPosition.EARLIEST)
                .listener(this::recordDelivery)
                .start();
    }

    /** Null for a cluster without users. */
    private static @Nullable Credentials user(LocalCluster cluster) {
        ClusterSecurity security = cluster.spec().security();
        try {
            return security.hasUsers() ? Credentials.read(security.userFile()) : null;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + security.userFile(), e);
        }
    }

    /**
     * Creates the topic and starts every client.
     *
     * @param nanos the monotonic clock of the history, in nanoseconds
     * @param random the source of all randomness, from which each client gets its own seed
     */
    public static Workload start(
            LocalCluster cluster,
            String topic,
            WorkloadOptions options,
            RandomGenerator random,
            LongSupplier nanos,
            Consumer<Entry> history) {
        cluster.createTopic(topic, options.queues());
        List<MessageQueue> queues = new ArrayList<>();
        for (int ring = 0; ring < cluster.spec().rings(); ring++) {
            for (int queue = 0; queue < options.queues(); queue++) {
                queues.add(new MessageQueue(topic, cluster.spec().ringName(ring), queue));
            }
        }
        ProgressTracker progress = new ProgressTracker(history);
        WorkloadContext context =
                new WorkloadContext(cluster.view(), cluster.await(), List.copyOf(queues), nanos, progress);
        Workload workload = new Workload(cluster, context, progress);
        workload.startLoops(options, random);
        workload.startOtherDeliveryPaths(random);
        return workload;
    }

    private void startLoops(WorkloadOptions options, RandomGenerator random) {
        for (int i = 0; i < options.singleSenders(); i++) {
            String name = "single" + i;
            RandomGenerator threadRandom = new Random(random.nextLong());
            senders.add(Loop.start(name, new SingleSender(name, context, wire, threadRandom, options.between())));
        }
        for (int i = 0; i < options.sdkSenders(); i++) {
            String name = "sdk" + i;
            RandomGenerator threadRandom = new Random(random.nextLong());
            senders.add(Loop.start(name, new SdkSender(name, context, producer, threadRandom, options.between())));
        }
        Random forTimed = new Random(random.nextLong());
        senders.add(Loop.start("timed", new TimedSender("timed", context, wire, forTimed, options.betweenDeferred())));
        Random forTransactions = new Random(random.nextLong());
        senders.add(Loop.start("transactions", () -> transactions.run(forTransactions, options.betweenDeferred())));
        for (String name : List.of("leader-reader", "replica-reader")) {
            RandomGenerator threadRandom = new Random(random.nextLong());
            boolean anyReplica = name.startsWith("replica");
            readers.add(Loop.start(name, new QueueReader(name, context, wire, threadRandom, anyReplica)));
        }
    }

    private void startOtherDeliveryPaths(RandomGenerator random) {
        readers.add(Loop.start("filter", SelectingReader.filtering(context, wire, new Random(random.nextLong()))));
        readers.add(Loop.start("retries", SelectingReader.retrying(context, wire, new Random(random.nextLong()))));
        for (DeliveryPath path : List.of(DeliveryPath.POP, DeliveryPath.ORDERED_POP)) {
            poppers.add(Loop.start(path.label(), new Popper(path, context, wire, new Random(random.nextLong()))));
        }
        // It sends messages back, so it ends with the senders.
        senders.add(Loop.start("rereader", new Rereader(context, wire, new Random(random.nextLong()), progress::end)));
    }

    /** Adds a group that consumes nothing, so that a full disk must keep every message for the {@link Inventory}. */
    public void addStoppedGroup(Duration timeout) {
        for (MessageQueue queue : context.queues()) {
            var commit = new UpdateConsumerOffsetHeader(queue.topic() + "-stopped", queue.topic(), queue.queueId(), 0);
            cluster.await()
                    .until(
                            "an offset in " + queue,
                            timeout,
                            () -> context.view()
                                    .leader(queue.brokerName())
                                    .flatMap(leader -> wire.call(leader, RequestCode.UPDATE_CONSUMER_OFFSET, commit))
                                    .filter(SingleAttemptClient::isSuccess)
                                    .isPresent());
        }
    }

    /**
     * Adds the writers, the watcher and the counters of tables. The ring needs their feature level, and must have no
     * users.
     */
    public void addTables(WorkloadOptions options, RandomGenerator random) {
        tables = new TableLoad(
                cluster,
                context,
                random,
                options.betweenDeferred().plus(options.between().multipliedBy(5)));
    }

    /** Adds a consumer group in each zone. The cluster must be {@link ZoneLoad#inZones}, and have no users. */
    public void addZones() {
        ZoneLoad.SDK_GROUPS.forEach(progress::addGroup);
        progress.addGroup(ZoneLoad.STOCK_GROUP);
        zones = new ZoneLoad(cluster, context);
    }

    /**
     * Returns a human-readable summary of how much was read at followers and compressed; empty without {@link
     * #addZones}.
     */
    public String zoneStatistics() {
        return zones == null ? "" : zones.statistics();
    }

    private ConsumeOutcome recordDelivery(ReceivedMessage message) {
        progress.accept(new Entry.Delivered(
                context.nowNs(),
                SingleAttemptClient.GROUP,
                new QueuePosition(WorkloadContext.name(message.queue()), message.queueOffset()),
                Payload.id(message.body()),
                Payload.crc(message.body(), message.properties())));
        return ConsumeOutcome.CONSUMED;
    }

    /** Writes a note into the history; returns its time. */
    public long note(String text) {
        long nowNs = context.nowNs();
        progress.accept(new Entry.Note(nowNs, text));
        return nowNs;
    }

    /** Returns the time of the history's clock in nanoseconds. */
    public long nowNs() {
        return context.nowNs();
    }

    /** Returns the number of sends started so far. */
    public long sends() {
        return progress.invoked();
    }

    /** Returns the number of sends acknowledged so far. */
    public long acknowledged() {
        return progress.acknowledged();
    }

    /** The longest time between two acknowledgements of a ring that touches {@code [fromNs, toNs)}, in milliseconds. */
    public long longestGapMs(long fromNs, long toNs) {
        return Duration.ofNanos(progress.longestGapNs(fromNs, toNs)).toMillis();
    }

    /**
     * Waits until every queue of every ring has acknowledged a send after this call.
     *
     * @throws AwaitException if one does not in time
     */
    public void awaitServed(Duration within) {
        long sinceNs = context.nowNs();
        List<String> queues =
                context.queues().stream().map(WorkloadContext::name).toList();
        cluster.await()
                .until("sends to every queue to succeed", within, () -> progress.allAcknowledgedAfter(queues, sinceNs));
    }

    /**
     * Stops the sends, waits until the group has received everything that was acknowledged or settled and every other
     * path has delivered what it must, and adds each replica's content to the history. All nodes must be running.
     *
     * @throws AwaitException if the replicas do not converge
     */
    public void finish() {
        senders.forEach(Loop::stop);
        if (tables != null) {
            tables.stop();
        }
        senders.forEach(Loop::awaitEnd);
        cluster.await().pause(TimedSender.ALL_DELIVERED_AFTER);
        // On timeout, the check names the missing messages.
        cluster.await()
                .holds(
                        DRAIN_TIMEOUT,
                        () -> progress.undelivered() == 0
                                && !progress.isAnyOwed()
                                && progress.groupsBehind().isEmpty());
        poppers.forEach(Loop::stop);
        poppers.forEach(Loop::awaitEnd);
        consumer.close();
        if (zones != null) {
            zones.close();
        }
        if (tables != null) {
            tables.finish();
        }
        new Inventory(cluster, context, wire).take();
        readers.forEach(Loop::stop);
        readers.forEach(Loop::awaitEnd);
    }

    @Override
    public void close() {
        senders.forEach(Loop::stop);
        poppers.forEach(Loop::stop);
        readers.forEach(Loop::stop);
        consumer.close();
        if (zones != null) {
            zones.close();
        }
        if (tables != null) {
            tables.close();
        }
        transactions.close();
        producer.close();
        wire.close();
    }
}
