package io.ringmq.chaos.workload;

import io.ringmq.chaos.history.Entry;
import io.ringmq.chaos.history.Place;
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
 * {@link Way} on one topic of every ring, all in this process, all writing one history. Starts with
 * {@link #start}; {@link #finish} ends the sends and completes the history.
 */
public final class Workload implements AutoCloseable {
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);

    private final LocalCluster cluster;
    private final Setting setting;
    private final Progress progress;
    private final Wire wire;
    private final Producer producer;
    private final Transactions transactions;
    private final PushConsumer consumer;
    private final List<Loop> senders = new ArrayList<>();
    /** They write to the log as they consume. */
    private final List<Loop> poppers = new ArrayList<>();

    private final List<Loop> readers = new ArrayList<>();
    private @Nullable TableLoad tables;
    private @Nullable ZoneLoad zones;

    private Workload(LocalCluster cluster, Setting setting, Progress progress) {
        this.cluster = cluster;
        this.setting = setting;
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
        wire = new Wire(cluster.await().clock(), user);
        producer = sending.group(Wire.GROUP).build();
        transactions = new Transactions(setting, transacting);
        consumer = consuming
                .group(Wire.GROUP)
                .subscribe(setting.queues().get(0).topic(), "*")
                .startAt(StartPosition.EARLIEST)
                .listener(this::delivered)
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
     * @param nanos the clock of the history, nanoseconds, never going back
     * @param random makes everything that is drawn by lot; each client gets its own seed from it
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
        Progress progress = new Progress(history);
        Setting setting = new Setting(cluster.view(), cluster.await(), List.copyOf(queues), nanos, progress);
        Workload workload = new Workload(cluster, setting, progress);
        workload.startLoops(options, random);
        workload.startOtherWays(random);
        return workload;
    }

    private void startLoops(WorkloadOptions options, RandomGenerator random) {
        for (int i = 0; i < options.singleSenders(); i++) {
            String name = "single" + i;
            RandomGenerator own = new Random(random.nextLong());
            senders.add(Loop.start(name, new SingleSender(name, setting, wire, own, options.between())));
        }
        for (int i = 0; i < options.sdkSenders(); i++) {
            String name = "sdk" + i;
            RandomGenerator own = new Random(random.nextLong());
            senders.add(Loop.start(name, new SdkSender(name, setting, producer, own, options.between())));
        }
        Random forTimed = new Random(random.nextLong());
        senders.add(Loop.start("timed", new TimedSender("timed", setting, wire, forTimed, options.betweenFates())));
        Random forTransactions = new Random(random.nextLong());
        senders.add(Loop.start("transactions", () -> transactions.run(forTransactions, options.betweenFates())));
        for (String name : List.of("leader-reader", "replica-reader")) {
            RandomGenerator own = new Random(random.nextLong());
            boolean anyReplica = name.startsWith("replica");
            readers.add(Loop.start(name, new QueueReader(name, setting, wire, own, anyReplica)));
        }
    }

    private void startOtherWays(RandomGenerator random) {
        readers.add(Loop.start("filter", SelectingReader.filtering(setting, wire, new Random(random.nextLong()))));
        readers.add(Loop.start("retries", SelectingReader.retrying(setting, wire, new Random(random.nextLong()))));
        for (Way way : List.of(Way.POP, Way.ORDERED_POP)) {
            poppers.add(Loop.start(way.label(), new Popper(way, setting, wire, new Random(random.nextLong()))));
        }
        // It sends messages back, so it ends with the senders.
        senders.add(Loop.start("rereader", new Rereader(setting, wire, new Random(random.nextLong()), progress::end)));
    }

    /** Adds the writers, the watcher and the counters of tables. The ring needs their feature level, and must have no users. */
    public void addTables(WorkloadOptions options, RandomGenerator random) {
        tables = new TableLoad(
                cluster,
                setting,
                random,
                options.betweenFates().plus(options.between().multipliedBy(5)));
    }

    /** Adds a consumer group in each zone. The cluster must be {@link ZoneLoad#inZones}, and have no users. */
    public void addZones() {
        ZoneLoad.SDK_GROUPS.forEach(progress::addGroup);
        progress.addGroup(ZoneLoad.STOCK_GROUP);
        zones = new ZoneLoad(cluster, setting);
    }

    /** How much was read at followers and compressed, for people; empty without {@link #addZones}. */
    public String zoneFigures() {
        return zones == null ? "" : zones.figures();
    }

    private ConsumeOutcome delivered(ReceivedMessage message) {
        progress.accept(new Entry.Delivered(
                setting.nowNs(),
                Wire.GROUP,
                new Place(Setting.name(message.queue()), message.queueOffset()),
                Payload.id(message.body()),
                Payload.crc(message.body(), message.properties())));
        return ConsumeOutcome.CONSUMED;
    }

    /** Writes a note into the history; returns its time. */
    public long note(String text) {
        long nowNs = setting.nowNs();
        progress.accept(new Entry.Note(nowNs, text));
        return nowNs;
    }

    /** Nanoseconds on the clock of the history. */
    public long nowNs() {
        return setting.nowNs();
    }

    /** Sends that have begun so far. */
    public long sends() {
        return progress.invoked();
    }

    /** Sends that have been acknowledged so far. */
    public long acknowledged() {
        return progress.acknowledged();
    }

    /** The longest time between two acknowledgements of a ring that touches {@code [fromNs, toNs)}, in milliseconds. */
    public long longestGapMs(long fromNs, long toNs) {
        return Duration.ofNanos(progress.longestGapNs(fromNs, toNs)).toMillis();
    }

    /**
     * Waits until every queue of every ring has acknowledged a send that was answered after now.
     *
     * @throws AwaitException if one does not in time
     */
    public void awaitServed(Duration within) {
        long sinceNs = setting.nowNs();
        List<String> queues = setting.queues().stream().map(Setting::name).toList();
        cluster.await()
                .until("sends to every queue to succeed", within, () -> progress.allAcknowledgedAfter(queues, sinceNs));
    }

    /**
     * Ends the sends, waits until the group has been given everything that was acknowledged or settled, and every other
     * way what it is owed, and adds to the history what each
     * replica holds. All nodes must run.
     *
     * @throws AwaitException if the replicas do not become equally far
     */
    public void finish() {
        senders.forEach(Loop::stop);
        if (tables != null) {
            tables.stop();
        }
        senders.forEach(Loop::awaitEnd);
        cluster.await().pause(TimedSender.ALL_DELIVERED_AFTER);
        // If it does not come to that, the check names the messages.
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
        new Inventory(cluster, setting, wire).take();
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
