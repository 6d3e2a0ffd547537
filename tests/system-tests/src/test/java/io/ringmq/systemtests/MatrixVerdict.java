package io.ringmq.systemtests;

import io.ringmq.cluster.ledger.Gap;
import io.ringmq.cluster.ledger.Ledger;
import io.ringmq.systemtests.ClientMatrixIT.Place;
import io.ringmq.systemtests.MatrixCell.State;
import io.ringmq.systemtests.MatrixLog.Result;
import io.ringmq.systemtests.MatrixLog.Send;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Checks the conditions that must hold in every cell of the matrix. */
final class MatrixVerdict {
    /**
     * An asynchronous producer may have the sends of half a second in flight when a leader dies, and a synchronous
     * producer has one.
     */
    private static final int MORE_ASYNC_FAILURES = Math.ceilDiv(500, ClientMatrixIT.PAUSE_MS);

    /** A pull times out after 30 s. The client notices that within 2 s, and pulls again within 3 s. */
    private static final long ORPHANED_PULL_MS = 35_000;

    private static final double SHARES_DIFFER_PERCENT = 2;
    private static final Set<String> SPREAD_BY_THE_CLIENT = Set.of("sync", "async", "oneway");

    /** The consumers that get watch queues. */
    private static final Pattern WATCHING = Pattern.compile("(4_9_8|5_5_0)\\S* consumer (push|pop)");

    private final Map<String, MatrixLog> books;
    private final List<State> states;
    private final Map<String, Place> stored;
    private final List<String> problems = new ArrayList<>();

    /**
     * The states in which a consumer has paused for an orphaned pull. That is rare, so a second such consumer means that
     * connections end without a reset.
     */
    private final Set<State> withOrphanedPull = new HashSet<>();

    /**
     * @param stored the final content of the topics
     */
    MatrixVerdict(Map<String, MatrixLog> books, List<State> states, Map<String, Place> stored) {
        this.books = books;
        this.states = states;
        this.stored = stored;
    }

    /** Returns a description of each problem, or an empty list. */
    List<String> problems() {
        books.forEach((client, book) -> {
            Map<String, List<Send>> sendsByMode = book.byWay();
            sendsByMode.forEach((mode, sends) -> {
                checkCells(client + " " + mode, sends);
                checkKeys(client + " " + mode, sends);
            });
            states.stream()
                    .filter(state -> state.column() == MatrixColumn.KILLED)
                    .forEach(killed -> checkKilledLeader(client, sendsByMode, killed));
            checkShares(client, sendsByMode);
            book.consumers().forEach((mode, receipts) -> checkConsumer(client, mode, book));
        });
        return problems;
    }

    private void checkCells(String name, List<Send> sends) {
        for (State state : states) {
            MatrixCell cell = MatrixCell.of(state, sends, stored);
            if (cell.acknowledgedAndLost() > 0
                    || (state.harmless() && cell.failed() + cell.silentlyLost() > 0)
                    || cell.longestPauseMs() > state.allowedPauseMs()
                    || cell.sends() == 0) {
                problems.add(name + ", " + state.name() + ": " + cell);
            }
        }
    }

    private void checkConsumer(String client, String mode, MatrixLog book) {
        String name = client + " consumer " + mode;
        Ledger receipts = book.consumer(mode);
        List<String> missed = receipts.missing(Long.MAX_VALUE);
        if (!missed.isEmpty()) {
            problems.add(name + " has not got " + missed.size() + " acknowledged messages, such as " + missed.get(0));
        }
        if (book.hasPopped(mode) != mode.equals("pop")) {
            problems.add(name + " has consumed in another mode");
        }
        for (State state : states) {
            Gap pause = receipts.longestQueueGap(state.fromMs(), state.toMs());
            long unwatchedMs = mode.equals("ordered") ? state.orderedPauseMs() : state.allowedPauseMs();
            long allowedMs = WATCHING.matcher(name).matches() ? state.watchedPauseMs() : unwatchedMs;
            if (pause.ms() <= allowedMs) {
                continue;
            }
            if (pause.ms() <= ORPHANED_PULL_MS
                    && book.hadOrphanedRequest(mode, pause.fromMs(), pause.toMs())
                    && withOrphanedPull.add(state)) {
                System.out.println("matrix: " + name + ", " + state.name() + ": the client has orphaned a pull");
            } else {
                problems.add("%s, %s: %d ms without a message of a queue from %s; %d ms are allowed"
                        .formatted(name, state.name(), pause.ms(), Instant.ofEpochMilli(pause.fromMs()), allowedMs));
            }
        }
    }

    /** Checks that each key stays in one queue, with its acknowledged messages in send order. */
    private void checkKeys(String name, List<Send> sends) {
        Map<String, Set<Integer>> queues = new TreeMap<>();
        Map<String, Long> last = new TreeMap<>();
        for (Send send : sends) {
            Place place = stored.get(send.ids().get(0));
            if (!send.key().isEmpty() && place != null) {
                queues.computeIfAbsent(send.key(), key -> new TreeSet<>()).add(place.queue());
                if (send.ending() == Result.ACKNOWLEDGED
                        && last.merge(send.key(), place.offset(), Math::max) > place.offset()) {
                    problems.add(name + ": " + send.ids() + " lies before a message of its key that was sent earlier");
                }
            }
        }
        queues.values().removeIf(of -> of.size() == 1);
        if (!queues.isEmpty()) {
            problems.add(name + ": keys with several queues: " + queues);
        }
    }

    /** A synchronous producer fails slowly, so failures are checked one by one instead of being compared by count. */
    private void checkKilledLeader(String client, Map<String, List<Send>> sendsByMode, State killed) {
        NavigableMap<Long, Send> sync = new TreeMap<>();
        sendsByMode.getOrDefault("sync", List.of()).forEach(send -> sync.put(send.begunMs(), send));
        long more = sendsByMode.getOrDefault("async", List.of()).stream()
                .filter(send -> killed.has(send) && send.ending() == Result.FAILED)
                .map(send -> sync.floorEntry(send.begunMs()))
                .filter(beside -> beside != null && beside.getValue().ending() == Result.ACKNOWLEDGED)
                .count();
        if (more > MORE_ASYNC_FAILURES) {
            problems.add(client + ": when the leader was killed, " + more
                    + " asynchronous sends failed beside synchronous ones that did not");
        }
    }

    private void checkShares(String client, Map<String, List<Send>> sendsByMode) {
        State rest = states.get(0);
        Map<Integer, Integer> counts = new TreeMap<>();
        sendsByMode.forEach((mode, sends) -> sends.stream()
                .filter(send -> SPREAD_BY_THE_CLIENT.contains(mode) && rest.has(send))
                .map(send -> stored.get(send.ids().get(0)))
                .filter(place -> place != null)
                .forEach(place -> counts.merge(place.queue(), 1, Integer::sum)));
        int all = counts.values().stream().mapToInt(Integer::intValue).sum();
        int most = counts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        int least = counts.size() < ClientMatrixIT.QUEUES
                ? 0
                : counts.values().stream().mapToInt(Integer::intValue).min().orElse(0);
        // Each send mode cycles through the queues independently, so at any moment some queues have one more message.
        if (most - least > Math.max(SPREAD_BY_THE_CLIENT.size(), SHARES_DIFFER_PERCENT * all / 100)) {
            problems.add(client + ": queues have unequal shares at rest: " + counts);
        }
    }
}
