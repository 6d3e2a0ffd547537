package io.ringmq.bench.compare;

import io.ringmq.bench.report.Metric;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A workload, which is the same for every system. It is defined once, in the load generator's terms. Features run in the order of this list,
 * in which those that leave the most behind come last.
 */
public enum Workload {
    W1("one synchronous producer", "sync", "--threads 1"),
    W2("64 synchronous producers", "sync", "--threads 64"),
    W3("one producer, asynchronous, 2,000 messages in flight", "async", "--in-flight 2000"),
    W4("16 threads, each sends 32 messages to one queue and waits for all", "batch", "--threads 16 --batch 32"),
    FLOW("64 synchronous producers, and consumer groups that keep up", "flow", "--threads 64"),
    LATENCY("open loop at 2,000 messages a second, from intended send to consumer", "latency", "--rate 2000"),
    DRAIN("a new consumer group reads a backlog of 500,000 messages", "drain", "--count 500000"),
    W6("kill -9 of the leader under four synchronous producers, default settings", "stream", "--threads 4"),
    PUT1("one thread puts keys of a table", "put", "--threads 1"),
    PUT("64 threads put keys of a table", "put", "--threads 64"),
    GET1("one thread gets keys of a table", "get", "--threads 1"),
    GET("64 threads get keys of a table", "get", "--threads 64"),
    KEY_QUERY("query by key", "feature", "--feature KEY_QUERY --threads 8 --count 200000"),
    TAG_FILTER("pull with a tag filter", "feature", "--feature TAG_FILTER --threads 8 --count 200000"),
    SQL_FILTER("pull with an SQL filter", "feature", "--feature SQL_FILTER --threads 8 --count 200000"),
    TIME_SEARCH("offset by time", "feature", "--feature TIME_SEARCH --threads 8 --count 200000"),
    PULL("pull of 32 messages", "feature", "--feature PULL --threads 8 --count 200000"),
    ORDERED_POP("ordered pop and acknowledgement", "feature", "--feature ORDERED_POP --threads 8 --count 200000"),
    POP("pop and acknowledgement", "feature", "--feature POP --threads 8 --count 200000"),
    REDELIVERY("redelivery of retries", "feature", "--feature REDELIVERY --threads 32 --burst 50000 --count 200000"),
    SEND_BACK("send back for a retry", "feature", "--feature SEND_BACK --threads 32 --count 200000"),
    SMALL("100 bytes, asynchronous", "feature", "--feature ASYNC_SEND --bytes 100 --threads 8"),
    KEYS("three keys and ten properties", "feature", "--feature KEYS --threads 32"),
    SEND("plain sends", "feature", "--feature SEND --threads 32"),
    REPLY("request and reply", "feature", "--feature REPLY --threads 32"),
    DELAYED("delay levels", "feature", "--feature DELAYED --threads 32"),
    TIMER_FIRING("firing of timers", "feature", "--feature TIMER_FIRING --burst 50000"),
    TIMED("timed sends", "feature", "--feature TIMED --threads 32"),
    MOVED("pull of a moved backlog", "feature", "--feature PULL --threads 8 --count 200000"),
    TOPICS("400 topics", "feature", "--feature TOPICS --threads 32 --topics 400"),
    LARGE("bodies of 512 KiB", "feature", "--feature SEND --bytes 524288 --threads 8"),
    TRANSACTION("transactions", "feature", "--feature TRANSACTION --threads 32"),
    COLD("64 synchronous producers from the start of the brokers, four windows of 30 s", "sync", "--threads 64"),
    IDLE("no load: the CPU of three brokers at rest", "", "");

    private final String title;
    private final String program;
    private final String arguments;

    Workload(String title, String program, String arguments) {
        this.title = title;
        this.program = program;
        this.arguments = arguments;
    }

    /** Returns a human-readable title. */
    String title() {
        return title;
    }

    /** Returns the workload's name in the load generator, or an empty string if it needs none. */
    String program() {
        return program;
    }

    /** Returns the arguments that are specific to this workload. */
    List<String> arguments() {
        return arguments.isEmpty() ? List.of() : List.of(arguments.split(" "));
    }

    /** Returns whether nothing consumes, so that a load generator can switch topics between windows. */
    boolean onlySends() {
        return this == W1 || this == W2 || this == W3 || this == W4;
    }

    /** Returns whether it sends messages for as long as a window lasts. */
    boolean sendsContinuously() {
        return onlySends() || this == FLOW || this == LATENCY;
    }

    /** Returns whether its windows are trials or phases of their own, which need no warm-up and cannot be short. */
    boolean isTrial() {
        return this == W6 || this == IDLE || this == COLD;
    }

    /** Returns the metric that a comparison is about. */
    Metric mainMetric() {
        return this == LATENCY ? Metric.DELIVERY_P50_US : Metric.MESSAGES_PER_SECOND;
    }

    /** Returns whether it is a row of {@code scripts/bench features}. */
    boolean isFeature() {
        return program.equals("feature");
    }

    /**
     * Returns the rows of a client in the order in which they run.
     *
     * @param named the rows to choose; none for all
     * @throws IllegalArgumentException if the client lacks one of these, or has no rows
     */
    static List<Workload> features(LoadClientKind client, List<Workload> named) {
        List<Workload> all =
                Arrays.stream(values()).filter(row -> row.isFeatureOf(client)).toList();
        if (all.isEmpty()) {
            throw new IllegalArgumentException("name stock, grpc or sdk for --client");
        }
        if (!all.containsAll(named)) {
            throw new IllegalArgumentException("the rows of the client " + client.label() + " are "
                    + all.stream().map(Workload::label).collect(Collectors.joining(",")));
        }
        return all.stream()
                .filter(row -> named.isEmpty() || named.contains(row))
                .toList();
    }

    private boolean isFeatureOf(LoadClientKind client) {
        return switch (client) {
            case STOCK -> isFeature();
            case SDK ->
                isFeature() && !EnumSet.of(ORDERED_POP, REDELIVERY, SEND_BACK).contains(this);
            case GRPC ->
                EnumSet.of(ORDERED_POP, POP, SMALL, KEYS, SEND, TIMER_FIRING, TIMED, TOPICS, LARGE, TRANSACTION)
                        .contains(this);
            default -> false;
        };
    }

    /** Returns whether it is a feature that works on the backlog, which all such features share. */
    boolean needsBacklog() {
        return isFeature() && arguments().contains("--count");
    }

    boolean needsTable() {
        return this == PUT1 || this == PUT || this == GET1 || this == GET;
    }

    /** Returns the workload's name in options and results. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
