package io.ringmq.systemtests;

import io.ringmq.cluster.ledger.Ledger;
import io.ringmq.systemtests.MatrixCell.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The tables of a run of {@link ClientMatrixIT}, in Markdown.
 *
 * @param books the log of each client
 * @param stored the final content of the topics
 */
record MatrixReport(Map<String, MatrixLog> books, List<State> states, Map<String, ?> stored) {
    /** This release waits 3 s after every error, which would hide the pauses of the other consumers. */
    private static final String OLDEST_RELEASE = "4_4_0";

    /** Prints a summary and a table for each client, and saves them with the reasons of failures. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>(summary());
        lines.addAll(callTimes());
        books.forEach((client, book) -> lines.addAll(table(client, book)));
        System.out.println(String.join("\n", lines));
        lines.add("\nWhy sends failed, each with the first message:\n");
        books.values().forEach(book -> book.reasons().forEach((reason, id) -> lines.add("* " + id + " " + reason)));
        Files.write(file, lines);
    }

    private List<String> summary() {
        List<MatrixColumn> columns =
                states.stream().map(State::column).distinct().toList();
        List<String> lines = heading("The longest pause of each round", columns, MatrixColumn::title);
        longestPausesMs().forEach((kind, pauses) -> lines.add(row(kind, columns, column -> rounds(column, pauses))));
        return lines;
    }

    /** The longer a call takes, the likelier it is that a fault interrupts it. */
    private List<String> callTimes() {
        List<String> lines = heading("The median time of a successful call", states, State::name);
        for (String mode : List.of("sync", "request")) {
            lines.add(row(mode, states, state -> medianCallTime(mode, state)));
        }
        return lines;
    }

    private String medianCallTime(String mode, State state) {
        long[] timesMs = books.values().stream()
                .flatMap(book -> book.all().stream())
                .filter(send -> send.way().equals(mode) && state.has(send))
                .filter(send -> send.ending() == MatrixLog.Result.ACKNOWLEDGED)
                .mapToLong(send -> send.endedMs() - send.begunMs())
                .sorted()
                .toArray();
        return timesMs.length == 0 ? "-" : timesMs[timesMs.length / 2] + " ms";
    }

    private String rounds(MatrixColumn column, Map<State, Long> pausesMs) {
        return states.stream()
                .filter(state -> state.column() == column)
                .map(state -> seconds(pausesMs.getOrDefault(state, 0L)))
                .collect(Collectors.joining(", "));
    }

    /** Returns the longest pauses of each kind of client. */
    private Map<String, Map<State, Long>> longestPausesMs() {
        Map<String, Map<State, Long>> byKind = new TreeMap<>();
        books.forEach((client, book) -> {
            book.byWay()
                    .forEach((mode, sends) -> addPauses(
                            byKind,
                            mode.equals("request") ? "request and reply" : "senders",
                            state -> MatrixCell.of(state, sends, stored).longestPauseMs()));
            String kind = client.equals(OLDEST_RELEASE) ? "consumers of " + client : "consumers";
            book.consumers().values().forEach(receipts -> addPauses(byKind, kind, state -> pauseMs(receipts, state)));
        });
        return byKind;
    }

    private void addPauses(Map<String, Map<State, Long>> byKind, String kind, ToLongFunction<State> pauseMs) {
        Map<State, Long> longest = byKind.computeIfAbsent(kind, absent -> new HashMap<>());
        states.forEach(state -> longest.merge(state, pauseMs.applyAsLong(state), Math::max));
    }

    private List<String> table(String client, MatrixLog book) {
        List<String> lines = heading(client, states, State::name);
        book.byWay()
                .forEach((mode, sends) -> lines.add(row(
                        mode,
                        states,
                        state -> MatrixCell.of(state, sends, stored).toString())));
        book.consumers()
                .forEach((mode, receipts) ->
                        lines.add(row("consumer " + mode, states, state -> seconds(pauseMs(receipts, state)))));
        return lines;
    }

    private static <C> List<String> heading(String title, List<C> columns, Function<C, String> name) {
        return new ArrayList<>(
                List.of("\n### " + title + "\n", row("way", columns, name), row("---", columns, column -> "---")));
    }

    private static <C> String row(String name, List<C> columns, Function<C, String> cell) {
        return columns.stream().map(cell).collect(Collectors.joining(" | ", "| " + name + " | ", " |"));
    }

    private static long pauseMs(Ledger receipts, State state) {
        return receipts.longestQueueGap(state.fromMs(), state.toMs()).ms();
    }

    private static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1e3);
    }
}
