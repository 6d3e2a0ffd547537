package io.ringmq.systemtests;

import static io.ringmq.admin.access.Account.allow;
import static io.ringmq.systemtests.ShopClients.USER;
import static io.ringmq.systemtests.ShopClients.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.simple.Delivery;
import io.ringmq.client.simple.SimpleConsumer;
import io.ringmq.client.table.Tables;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every kind of write from the SDK, a stock remoting client and a gRPC client, with the times of each call and its
 * acknowledgement. The id of a write is its kind and a number. {@link RestoredTraffic} checks what a restore has of it.
 */
final class MixedTraffic implements AutoCloseable {
    static final String TOPIC = "orders";
    static final String COMPACTED_TOPIC = "prices";
    static final String TABLE = "inventory";
    static final List<String> PULL_GROUPS = List.of("readers", "stock-readers");
    static final List<String> POP_GROUPS = List.of("poppers", "grpc-poppers");

    /** The producer groups whose acknowledged transactions can still be open, and are committed by a check. */
    static final List<String> CHECKED_GROUPS = List.of("undecided", "stock-transaction");

    /** The kinds of transactions that only their own call ends, because no checker decides them. */
    private static final List<String> UNCHECKED_KINDS = List.of("committed", "aborted", "grpc-committed");

    private static final List<String> STOCK_KINDS =
            List.of("stock.sync", "stock.async", "stock.batch", "stock.ordered", "stock.transaction");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration DELAY = Duration.ofSeconds(8);
    private static final Duration INVISIBLE = Duration.ofSeconds(5);
    private static final int QUEUES = 2;
    private static final int KEYS = 8;

    private final ClusterHarness harness;
    private final LocalCluster cluster;
    private final Await await;
    private final ShopClients clients;
    private final CallHistory writes;
    private final Map<String, CallHistory> consumed;
    private final Set<String> kinds = new HashSet<>(STOCK_KINDS);
    private final List<CompletableFuture<Void>> tasks = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();
    private volatile boolean stopping;

    /** Creates the traffic of a cluster that serves gRPC, and has the settings of {@link #supportedBy}. */
    MixedTraffic(ClusterHarness harness) {
        this.harness = harness;
        cluster = harness.cluster();
        await = cluster.await();
        clients = new ShopClients(cluster.spec(), CALL_TIMEOUT);
        writes = new CallHistory(await.clock());
        consumed = Stream.concat(PULL_GROUPS.stream(), POP_GROUPS.stream())
                .collect(Collectors.toMap(group -> group, group -> new CallHistory(await.clock())));
    }

    /** Returns a cluster with the settings that the traffic needs. */
    static ClusterSpec supportedBy(ClusterSpec spec) {
        return ClusterHarness.calm(spec)
                .withBrokerKey("accessControl", "enforcing")
                .withBrokerKey("transactionCheckInterval", "5000");
    }

    /** Gives a new cluster the admin key and the files with secrets, which an operator keeps outside the backup. */
    void copySecretsTo(ClusterSpec spec) throws IOException {
        ClusterSpec old = cluster.spec();
        for (var file : List.of(
                old.adminKeyFile(),
                old.security().superUserFile(),
                old.security().userFile())) {
            Files.copy(file, spec.dir().resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Starts all clients, and waits until each kind of write and each group has made progress. */
    void start() throws IOException {
        var _ = new SecuredCluster(cluster)
                .user(USER.accessKey(), allow("Topic:*", "Pub", "Sub"), allow("Group:*", "Sub"));
        // Deduplication stores the retries of the gRPC client once.
        cluster.createTopic(TOPIC, QUEUES, "+deduplication=true");
        cluster.createTopic(COMPACTED_TOPIC, QUEUES, "+cleanup.policy=COMPACTION");
        try (Admin admin = new ShopClients(cluster.spec(), TIMEOUT).admin()) {
            assertTrue(admin.tables().create(TABLE));
        }
        startStockClients(harness.hosted(StockVersion.V5_5_0));
        startSdkWrites();
        startSdkConsumers();
        startGrpcClient();
        var _ = await.holds(TIMEOUT, () -> idle().isEmpty());
        assertEquals(Set.of(), idle(), "without progress");
    }

    private Set<String> idle() {
        Set<String> idle = new HashSet<>(kinds);
        writes.acknowledged().forEach(id -> idle.remove(kind(id)));
        consumed.forEach((group, history) -> {
            if (history.acknowledged().isEmpty()) {
                idle.add(group);
            }
        });
        return idle;
    }

    static String kind(String id) {
        return id.replaceFirst("[-.][0-9.]+$", "");
    }

    private void startSdkWrites() throws IOException {
        Producer producer = Producer.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .credentials(USER)
                .idempotent(true)
                .build();
        TransactionalProducer decided = clients.transactions("decided", Decision.UNKNOWN);
        TransactionalProducer undecided = clients.transactions("undecided", Decision.COMMIT);
        Tables tables = clients.tables();
        Admin admin = clients.admin();
        closers.addAll(List.of(producer::close, decided::close, undecided::close, tables::close, admin::close));
        write("plain", id -> producer.send(message(TOPIC, id)));
        write("ordered", id -> producer.send(message(TOPIC, id).withOrderingKey("key")));
        write("delayed", id -> producer.send(message(TOPIC, id).withDelayLevel(2)));
        write("timed", id -> producer.send(message(TOPIC, id).withDelay(DELAY)));
        write("committed", id -> decided.begin(message(TOPIC, id)).commit());
        write("aborted", id -> decided.begin(message(TOPIC, id)).rollback());
        write("undecided", id -> undecided.begin(message(TOPIC, id)).leaveOpen());
        write("compacted", id -> producer.send(message(COMPACTED_TOPIC, id).withKeys("key-" + id.hashCode() % KEYS)));
        write("row", id -> tables.table(TABLE).put(id, id));
        write(
                "user",
                id -> admin.users().create(id, SecuredCluster.credentials(id).secretKey()));
    }

    private void startSdkConsumers() {
        Reader reader = clients.reader("readers", TOPIC);
        SimpleConsumer popper = clients.popper("poppers", TOPIC);
        closers.addAll(List.of(reader::close, popper::close));
        repeat(() -> consumedBy("readers")
                .record(reader.poll(PAUSE).stream().map(ShopClients::id).toList(), reader::commit));
        repeat(() -> {
            for (Delivery delivery : popper.receive(16, INVISIBLE, PAUSE)) {
                if (!stopping) {
                    consumedBy("poppers")
                            .record(ShopClients.id(delivery.message()), () -> popper.acknowledge(delivery));
                }
            }
        });
    }

    private void startStockClients(StockClient stock) {
        EventProcess producers = stock.start(
                "StockWays",
                this::onStockSend,
                login("--prefix stock --topic %1$s --transactions %1$s --requests %1$s --pause-ms 500 --poll-ms 1000"
                                .formatted(TOPIC)
                        + " --retries 0 --async-retries 0 --timeout-ms 15000"));
        EventLog deliveries = new EventLog();
        EventProcess consumer = stock.start(
                "StockPushConsumer",
                deliveries,
                login("--group stock-readers --instance shop --poll-ms 1000 --persist-ms 500 --topic " + TOPIC));
        closers.addAll(List.of(producers::close, consumer::close));
        repeat(() -> observeStockConsumer(deliveries));
    }

    private static String[] login(String options) {
        return (options + " --user " + USER.accessKey() + " --secret " + USER.secretKey()).split(" ");
    }

    private void onStockSend(Event event) {
        if (event.is("begun")) {
            Stream.of(event.get("id").split(",")).forEach(id -> writes.called(id, event.timeMs()));
        } else if (event.is("acked")) {
            Stream.of(event.get("id").split(",")).forEach(id -> writes.acknowledged(id, event.timeMs()));
        }
    }

    /** A stock consumer gets no response to a commit, but an offset that a query has returned is replicated. */
    private void observeStockConsumer(EventLog deliveries) {
        CallHistory history = consumedBy("stock-readers");
        for (int queue = 0; queue < QUEUES; queue++) {
            long committed = cluster.view()
                    .committedOffset("ring-0", "stock-readers", TOPIC, queue)
                    .orElse(0);
            for (Event event : deliveries.of("consumed")) {
                history.called(event.get("id"), event.timeMs());
                if (event.number("queue") == queue && event.number("offset") < committed) {
                    history.acknowledged(event.get("id"), await.clock().millis());
                }
            }
        }
    }

    private void startGrpcClient() {
        ClusterSpec spec = cluster.spec();
        GrpcLibrary library = GrpcLibrary.JAVA_5_2_2;
        StockClient client = new StockClient(
                cluster.distribution(),
                library,
                spec.namesrvAddress(),
                spec.dir().resolve("grpc"),
                "256m");
        GrpcProgram grpc = new GrpcProgram(
                library,
                await,
                events -> client.start("StockGrpcClient", events, login("--endpoints " + spec.grpcEndpoints())));
        closers.add(grpc::close);
        grpc.call("producer", "topic", TOPIC);
        grpc.call("simple", "name", "c", "group", "grpc-poppers", "topic", TOPIC);
        write("grpc-plain", id -> attempt(grpc, "send", "topic", TOPIC, "id", id));
        write("grpc-fifo", id -> attempt(grpc, "send", "topic", TOPIC, "id", id, "group", "key"));
        write("grpc-timed", id -> {
            long atMs = await.clock().millis() + DELAY.toMillis();
            attempt(grpc, "send", "topic", TOPIC, "id", id, "at", atMs);
        });
        write(
                "grpc-committed",
                id -> attempt(grpc, "send", "topic", TOPIC, "id", id, "outcome", "commit", "end", true));
        repeat(() -> {
            String ids = attempt(grpc, "receive", "name", "c", "max", 16, "invisible-ms", INVISIBLE.toMillis());
            Stream.of(ids.split(","))
                    .filter(id -> !id.isEmpty() && !stopping)
                    .forEach(id ->
                            consumedBy("grpc-poppers").record(id, () -> attempt(grpc, "ack", "name", "c", "id", id)));
        });
    }

    private static String attempt(GrpcProgram grpc, String command, Object... namesAndValues) {
        return grpc.attempt(command, namesAndValues).orElseThrow(GrpcCallFailed::new);
    }

    private static final class GrpcCallFailed extends RuntimeException {}

    private void write(String kind, Consumer<String> call) {
        kinds.add(kind);
        AtomicInteger count = new AtomicInteger();
        repeat(() -> {
            String id = kind + "-" + count.getAndIncrement();
            writes.record(id, () -> call.accept(id));
        });
    }

    private void repeat(Runnable step) {
        tasks.add(inBackground(() -> {
            while (!stopping) {
                tolerateFailure(step);
                await.pause(PAUSE);
            }
        }));
    }

    private static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, runnable -> new Thread(runnable).start());
    }

    private static void tolerateFailure(Runnable call) {
        try {
            call.run();
        } catch (ClientException | GrpcCallFailed expected) {
            // The call stays in its history without an acknowledgement.
        }
    }

    CallHistory writes() {
        return writes;
    }

    /** Returns how many transactions a restore point may have left open for good. */
    long interruptedTransactions(Instant point) {
        Set<String> ended = writes.required(point.toEpochMilli());
        return writes.allowed(point.toEpochMilli()).stream()
                .filter(id -> UNCHECKED_KINDS.contains(kind(id)) && !ended.contains(id))
                .count();
    }

    /** Returns when a group began to commit or acknowledge each message, and when it had. */
    CallHistory consumedBy(String group) {
        return Objects.requireNonNull(consumed.get(group));
    }

    /** Waits until more writes have been acknowledged. */
    void awaitProgress(int more) {
        int before = writes.acknowledged().size();
        await.until(more + " more writes", TIMEOUT, () -> writes.acknowledged().size() >= before + more);
    }

    /** Kills all nodes and deletes their data, and then stops the clients. Returns the time of the loss. */
    Instant destroyCluster() {
        Instant time = await.clock().instant();
        cluster.discard();
        stop();
        return time;
    }

    /** Stops the clients, without waiting for their calls to time out. */
    private void stop() {
        if (!stopping) {
            stopping = true;
            CompletableFuture<Void> stopped = CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new));
            closers.forEach(closer -> tasks.add(inBackground(() -> {
                stopped.exceptionally(failure -> null).join();
                tolerateFailure(closer);
            })));
        }
    }

    @Override
    public void close() {
        stop();
        CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new)).join();
    }
}
