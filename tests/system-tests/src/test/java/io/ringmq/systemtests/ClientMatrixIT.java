package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringmq.chaos.fault.FaultContext;
import io.ringmq.chaos.fault.FaultKind;
import io.ringmq.chaos.fault.Namespaces;
import io.ringmq.cluster.Balancer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.OlderVersion;
import io.ringmq.cluster.stock.StockRelease;
import io.ringmq.cluster.stock.StockVersion;
import io.ringmq.remoting.body.PopBodies.RequestMode;
import io.ringmq.remoting.body.PopBodies.SetRequestModeBody;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.systemtests.MatrixCell.State;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Measures what applications see during faults. Every supported client sends and consumes in every mode concurrently,
 * while one fault after another hits the ring. Prints the tables that docs/reference/compatibility.md summarizes.
 *
 * <p>With {@code -Dringmq.long=true} each fault lasts longer than clients cache a route; without it a sample runs.
 * docs/development/testing.md lists the properties that select clients and columns.
 */
@Isolated
class ClientMatrixIT {
    private static final boolean WHOLE = "whole".equals(System.getProperty("ringmq.matrix"));
    private static final boolean LONG = WHOLE || LongRun.ENABLED;

    /**
     * The pause of a sender after each message. The 70 senders of a long run must leave the processors idle time, or
     * the nodes stall and raise their election timeout.
     */
    static final int PAUSE_MS = Integer.getInteger("ringmq.matrix.pause", LONG ? 300 : 150);

    /** The pause of the feed and of sends by key. It limits how exactly the pauses of a consumer or a key are measured. */
    static final int SHORT_PAUSE_MS = LONG ? 100 : 150;

    static final int QUEUES = 8;

    /** One queue under the ring's name and one under the standby name. More would hide short pauses of one of them. */
    static final int FEED_QUEUES = 2;

    private static final int ROUNDS = Integer.getInteger("ringmq.matrix.rounds", 1);
    /** A new group has its watch queues after a route poll and a rebalance. */
    private static final Duration AT_REST = Duration.ofSeconds(LONG ? 45 : 4);

    private static final Duration FAULT =
            Duration.ofSeconds(Integer.getInteger("ringmq.matrix.seconds", LONG ? 36 : 9));
    private static final Duration AFTERWARDS = Duration.ofSeconds(LONG ? 8 : 3);
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** The time in which the sends of the previous state end. A fault that interrupted them would count there. */
    private static final Duration BEFORE_FAULT = Duration.ofMillis(500);

    /** The sample shares the processors with the rest of the build. */
    private static final long SLACK_MS = LONG ? 0 : 3_000;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    /**
     * Clients without a standby name need up to a minute to become known to a new leader, which checks a transaction 15
     * times.
     */
    private static final String CHECK_INTERVAL_MS = "5000";

    private static final Duration CHECKED_WITHIN = Duration.ofSeconds(100);
    private static final int WARM_UP_SENDS = 40;
    private static final String TOPIC = "matrix";
    private static final String FEED = "matrix-feed-";
    private static final String TRANSACTIONS = "matrix-transactions";
    private static final String REQUESTS = "matrix-requests";

    private final Map<String, MatrixLog> books = new LinkedHashMap<>();
    private final List<EventProcess> programs = new ArrayList<>();
    private final List<EmulatedProducer> foreign = new ArrayList<>();
    private final List<State> states = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** A release with settings of its own. */
    private record Client(String name, StockRelease release, List<String> settings) {
        List<String> consumers() {
            if (release == OlderVersion.V4_4_0) {
                return List.of("push", "ordered");
            }
            return name.startsWith("4")
                    ? List.of("push", "ordered", "lite")
                    : List.of("push", "ordered", "lite", "pop");
        }
    }

    private static List<Client> clients() {
        return List.of(
                new Client("4_4_0", OlderVersion.V4_4_0, List.of()),
                new Client("4_9_3", OlderVersion.V4_9_3, List.of()),
                new Client("4_9_8", StockVersion.V4_9_8, List.of()),
                new Client("5_0_0", OlderVersion.V5_0_0, List.of()),
                new Client("5_5_0", StockVersion.V5_5_0, List.of()),
                new Client("4_9_8-latency-fault", StockVersion.V4_9_8, List.of("--latency-fault", "true")),
                new Client("5_5_0-latency-fault", StockVersion.V5_5_0, List.of("--latency-fault", "true")),
                new Client("5_5_0-attempt-1s", StockVersion.V5_5_0, List.of("--attempt-ms", "1000")),
                new Client("5_5_0-poll-1s", StockVersion.V5_5_0, List.of("--poll-ms", "1000")),
                new Client("5_5_0-async-retries-5", StockVersion.V5_5_0, List.of("--async-retries", "5")));
    }

    /** Returns the items that a property names, or else all in a long run, or else the sample. */
    private static <T> List<T> chosen(String property, List<T> all, Function<T, String> name, String sample) {
        String names = System.getProperty("ringmq.matrix." + property, LONG ? "" : sample);
        List<String> wanted = Arrays.asList(names.toUpperCase(Locale.ROOT).split(","));
        return all.stream()
                .filter(candidate ->
                        names.isEmpty() || wanted.contains(name.apply(candidate).toUpperCase(Locale.ROOT)))
                .toList();
    }

    @Test
    void clientsWorkWithDirectNodeAddresses() throws Exception {
        List<MatrixColumn> all = Stream.of(MatrixColumn.values())
                .filter(column -> column != MatrixColumn.ISOLATED)
                .toList();
        run(false, chosen("columns", all, Enum::name, "restarted"), "5_5_0,GO,CPP,NODE");
    }

    @Test
    void clientsWorkBehindOneAddress() throws Exception {
        assumeTrue(LONG || System.getProperty("ringmq.matrix.columns") != null, "not part of the sample");
        Balancer.reasonUnavailable().ifPresent(Assumptions::abort);
        List<MatrixColumn> all = Stream.of(MatrixColumn.values())
                .filter(column -> column != MatrixColumn.BEHIND && column != MatrixColumn.MAJORITY)
                .toList();
        run(true, chosen("columns", all, Enum::name, ""), "4_9_3,5_5_0");
    }

    private void run(boolean oneAddress, List<MatrixColumn> columns, String sample) throws Exception {
        assumeFalse(columns.isEmpty(), "ringmq.matrix.columns names none of its columns");
        boolean network = columns.stream().anyMatch(MatrixColumn::needsNetwork)
                && FaultKind.Need.NETWORK.reasonMissing().isEmpty();
        try (Namespaces namespaces = network ? Namespaces.create() : null;
                ClusterHarness harness =
                        ClusterHarness.start(oneAddress ? "matrix-one-address" : "matrix", servers(), spec -> {
                            ClusterSpec customized = spec.withBrokerKey("transactionCheckInterval", CHECK_INTERVAL_MS)
                                    .withBrokerKey("stopDrainSec", "35");
                            customized = oneAddress ? customized.withOneAddress() : customized;
                            return namespaces == null ? customized : customized.withPlacement(namespaces.placement());
                        })) {
            LocalCluster cluster = harness.cluster();
            List.of(TOPIC, TRANSACTIONS, REQUESTS).forEach(topic -> cluster.createTopic(topic, QUEUES));
            MatrixOffsets offsets = new MatrixOffsets(cluster);
            try {
                startClients(harness, sample);
                books.forEach((client, book) -> book.consumers()
                        .keySet()
                        .forEach(mode -> offsets.watch(client + "-consumer-" + mode, FEED + client)));
                offsets.start();
                FaultContext arena = new FaultContext(
                        cluster, namespaces, null, line -> System.out.println("matrix: " + line), () -> 0);
                during(MatrixColumn.REST, harness, arena, oneAddress);
                Collections.nCopies(ROUNDS, columns).stream()
                        .flatMap(List::stream)
                        .filter(column -> column != MatrixColumn.REST && (network || !column.needsNetwork()))
                        .forEach(column -> during(column, harness, arena, oneAddress));
                stopSending(cluster.await());
                problems.addAll(offsets.end());
                Map<String, Place> stored = read(harness);
                new MatrixReport(books, states, stored)
                        .write(cluster.spec().dir().resolve("matrix.md"));
                problems.addAll(new MatrixVerdict(books, states, stored).problems());
                assertEquals(List.of(), problems, () -> String.join("\n", problems));
            } finally {
                var _ = offsets.end();
                programs.forEach(EventProcess::close);
            }
        }
        assumeTrue(
                network || columns.stream().noneMatch(MatrixColumn::needsNetwork),
                "skipped: the faults of the network need root and ip");
    }

    private static Distribution servers() {
        String checkout = System.getProperty("ringmq.matrix.servers");
        return checkout == null ? Distribution.fromSystemProperty() : new Distribution(Path.of(checkout));
    }

    /** The location of a message. */
    record Place(int queue, long offset) {}

    private void startClients(ClusterHarness harness, String sample) {
        EventLog replies = new EventLog();
        EventProcess replier = harness.stock(StockVersion.V5_5_0)
                .start("StockReplier", replies, "--topic", REQUESTS, "--poll-ms", "1000");
        programs.add(replier);
        replier.until("the consumer of requests", TIMEOUT, harness.cluster().await(), () -> replies.has("ready"));
        boolean tuned = WHOLE || System.getProperty("ringmq.matrix.clients") != null;
        chosen("clients", clients(), Client::name, sample).stream()
                .filter(client -> tuned || client.settings.isEmpty())
                .forEach(client -> start(harness, client));
        for (EmulatedClient client : chosen("clients", List.of(EmulatedClient.values()), Enum::name, sample)) {
            MatrixLog book = new MatrixLog();
            books.put(client.name(), book);
            EmulatedRoute route = new EmulatedRoute(harness, client, TOPIC);
            client.sendModes().forEach(mode -> foreign.add(new EmulatedProducer(client, mode, TOPIC, route, book)));
        }
        assertFalse(books.isEmpty(), "ringmq.matrix.clients names no client");
        foreign.forEach(Thread::start);
        var _ = harness.cluster()
                .await()
                .holds(TIMEOUT, () -> areWarm() || !programs.stream().allMatch(EventProcess::isAlive));
        assertTrue(areWarm(), () -> "messages that arrived: " + arrived());
    }

    private boolean areWarm() {
        return books.values().stream()
                .allMatch(book -> hasArrived(book, WARM_UP_SENDS)
                        && book.consumers().values().stream()
                                .allMatch(consumer -> consumer.queues().size() == FEED_QUEUES));
    }

    private static boolean hasArrived(MatrixLog book, int perMode) {
        return !book.arrived().isEmpty() && book.arrived().values().stream().allMatch(count -> count >= perMode);
    }

    private void start(ClusterHarness harness, Client client) {
        MatrixLog book = new MatrixLog();
        books.put(client.name, book);
        client.consumers().forEach(book::consumer);
        String feed = FEED + client.name;
        harness.cluster().createTopic(feed, FEED_QUEUES);
        letPop(harness.cluster(), feed, client.name + "-consumer-pop");
        List<String> arguments = new ArrayList<>(List.of("--topic", TOPIC, "--transactions", TRANSACTIONS));
        arguments.addAll(List.of("--requests", REQUESTS, "--prefix", client.name));
        arguments.addAll(List.of("--feed", feed, "--consumers", String.join(",", client.consumers())));
        arguments.addAll(List.of("--shared", "true", "--pause-ms", Integer.toString(PAUSE_MS)));
        arguments.addAll(List.of("--short-pause-ms", Integer.toString(SHORT_PAUSE_MS)));
        arguments.addAll(client.settings);
        EventProcess program = harness.stock(client.release).start("StockWays", book, arguments.toArray(String[]::new));
        programs.add(program);
        // A consumer fails to start if its first connection takes 3 s, as it can while other clients load their
        // classes.
        program.until(client.name, TIMEOUT, harness.cluster().await(), () -> hasArrived(book, 1));
    }

    private static void letPop(LocalCluster cluster, String topic, String group) {
        Command request = Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE, Map.of())
                .withBody(new SetRequestModeBody(topic, group, RequestMode.POP, 0).encode());
        cluster.await()
                .until(
                        "the mode of " + group,
                        TIMEOUT,
                        () -> cluster.view()
                                .call(cluster.spec().clientAddress(cluster.awaitLeader(0), 0), request)
                                .filter(response -> response.code() == ResponseCode.SUCCESS)
                                .isPresent());
    }

    private String arrived() {
        return books.entrySet().stream()
                .map(book -> book.getKey() + " " + book.getValue().arrived() + " "
                        + book.getValue().consumers())
                .toList()
                .toString();
    }

    /**
     * A state lasts until the ring has been healthy again for a moment. If it does not recover, the tables are still
     * useful.
     */
    private void during(MatrixColumn column, ClusterHarness harness, FaultContext arena, boolean oneAddress) {
        LocalCluster cluster = harness.cluster();
        long from = cluster.await().clock().millis();
        System.out.println("matrix: " + column.title() + " from " + Instant.ofEpochMilli(from));
        long troubleMs = 0;
        try {
            cluster.await().pause(BEFORE_FAULT);
            column.inject(harness, arena, column == MatrixColumn.REST ? AT_REST : FAULT);
            troubleMs = cluster.await().clock().millis() - from - BEFORE_FAULT.toMillis();
            cluster.awaitAllRegistered();
            cluster.awaitLeaders();
            cluster.await().pause(AFTERWARDS);
            if (column.isShort()) {
                cluster.await().pause(LONG ? FAULT : FAULT.minus(AFTERWARDS));
                // A pause counts only until the state ends, which must not be before the pause can exceed its bound.
                long troubleEndMs = from + troubleMs;
                var _ = cluster.await().holds(FAULT, () -> haveConsumedUpTo(troubleEndMs));
            }
        } catch (AwaitException e) {
            problems.add(column.title() + ": " + e.getMessage());
        }
        System.out.println("matrix: the trouble lasted " + troubleMs + " ms");
        long allowedMs = column.allowedPauseMs(oneAddress, troubleMs) + SLACK_MS;
        states.add(new State(
                column,
                from,
                cluster.await().clock().millis(),
                allowedMs,
                LONG ? Math.min(allowedMs, column.watchedPauseMs()) : allowedMs,
                allowedMs + column.relockingMs(oneAddress, troubleMs),
                column.isHarmless(oneAddress)));
    }

    private boolean haveConsumedUpTo(long acknowledgedMs) {
        return books.values().stream()
                .flatMap(book -> book.consumers().values().stream())
                .allMatch(consumer -> consumer.missing(acknowledgedMs).isEmpty());
    }

    private void stopSending(Await await) throws InterruptedException {
        for (EventProcess program : programs.subList(1, programs.size())) {
            program.tell("stop");
        }
        for (EmulatedProducer producer : foreign) {
            producer.end();
        }
        // Stock clients never complete some asynchronous sends whose connection breaks. Those count as failures.
        await.holds(
                RESPONSE_TIMEOUT,
                () -> books.values().stream()
                        .flatMap(book -> book.all().stream())
                        .noneMatch(send -> send.ending() == MatrixLog.Result.UNKNOWN));
    }

    /**
     * Reads everything in the topics. For transactions, that is what is committed after the broker has checked the
     * undecided ones.
     */
    private Map<String, Place> read(ClusterHarness harness) {
        Map<String, Place> stored = new ConcurrentHashMap<>();
        read(harness, TOPIC, stored);
        read(harness, REQUESTS, stored);
        // The feeds are read by their consumers, and the verdict names what one of them has missed.
        harness.cluster().await().holds(CHECKED_WITHIN, () -> haveConsumedUpTo(Long.MAX_VALUE));
        books.values()
                .forEach(book -> book.consumers()
                        .values()
                        .forEach(consumer -> consumer.firstDeliveriesMs()
                                .keySet()
                                .forEach(id -> stored.putIfAbsent(id, new Place(0, 0)))));
        harness.cluster().await().holds(CHECKED_WITHIN, () -> {
            read(harness, TRANSACTIONS, stored);
            return books.values().stream()
                    .flatMap(book -> book.all().stream())
                    .filter(send -> send.way().equals("transaction") && send.ending() == MatrixLog.Result.ACKNOWLEDGED)
                    .allMatch(send -> stored.keySet().containsAll(send.ids()));
        });
        return stored;
    }

    private static void read(ClusterHarness harness, String topic, Map<String, Place> stored) {
        try (EventProcess reader = harness.stock(StockVersion.V5_5_0)
                .start("StockPullConsumer", event -> keep(event, stored), "--topic", topic, "--group", "counting")) {
            reader.awaitSuccess(TIMEOUT);
        }
    }

    private static void keep(Event event, Map<String, Place> stored) {
        if (event.is("consumed")) {
            stored.putIfAbsent(
                    event.get("id"), new Place(Integer.parseInt(event.get("queue")), event.number("offset")));
        }
    }
}
