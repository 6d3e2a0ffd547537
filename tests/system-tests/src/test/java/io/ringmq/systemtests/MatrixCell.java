package io.ringmq.systemtests;

import io.ringmq.cluster.ledger.Gap;
import io.ringmq.systemtests.MatrixLog.Result;
import io.ringmq.systemtests.MatrixLog.Send;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The result for one client that sends in one mode while the ring is in one state.
 *
 * @param acknowledgedAndLost the messages that a broker confirmed but no queue has
 * @param silentlyLost the one-way sends that succeeded but that no queue has
 * @param failed the calls that failed or never completed
 * @param longestPauseMs the longest time in which no message arrived, or all sends of one key failed
 */
record MatrixCell(int sends, int acknowledgedAndLost, int silentlyLost, int failed, long longestPauseMs) {
    /**
     * A state of the ring, covering its duration and some time after it.
     *
     * @param allowedPauseMs the longest pause allowed for all other clients
     * @param watchedPauseMs the longest pause allowed for a consumer with watch queues
     * @param orderedPauseMs the longest pause allowed for an ordered consumer
     * @param harmless whether no send may fail
     */
    record State(
            MatrixColumn column,
            long fromMs,
            long toMs,
            long allowedPauseMs,
            long watchedPauseMs,
            long orderedPauseMs,
            boolean harmless) {
        String name() {
            return column.title();
        }

        boolean has(Send send) {
            return send.begunMs() >= fromMs && send.begunMs() < toMs;
        }
    }

    /**
     * Computes a cell.
     *
     * @param sends the sends of one client in one mode
     * @param stored the queue of each stored message
     */
    static MatrixCell of(State state, List<Send> sends, Map<String, ?> stored) {
        List<Send> counted = sends.stream().filter(state::has).toList();
        return new MatrixCell(
                counted.size(),
                count(counted, send -> send.ending() == Result.ACKNOWLEDGED && !isStored(send, stored)),
                count(counted, send -> send.ending() == Result.HANDED_OVER && !isStored(send, stored)),
                count(counted, send -> send.ending() == Result.FAILED || send.ending() == Result.UNKNOWN),
                Math.max(longestPause(state, counted, stored), longestOutageOfAKey(counted)));
    }

    private static int count(List<Send> sends, Predicate<Send> wanted) {
        return (int) sends.stream().filter(wanted).count();
    }

    private static boolean isStored(Send send, Map<String, ?> stored) {
        return stored.keySet().containsAll(send.ids());
    }

    private static long longestOutageOfAKey(List<Send> sends) {
        Map<String, Long> failingSinceMs = new HashMap<>();
        long longest = 0;
        for (Send send : sends) {
            if (send.ending() == Result.FAILED && !send.key().isEmpty()) {
                longest =
                        Math.max(longest, send.endedMs() - failingSinceMs.merge(send.key(), send.begunMs(), Math::min));
            } else {
                failingSinceMs.remove(send.key());
            }
        }
        return longest;
    }

    private static long longestPause(State state, List<Send> sends, Map<String, ?> stored) {
        Stream<Long> arrivals = sends.stream()
                .filter(send -> send.ending() == Result.ACKNOWLEDGED
                        || (send.ending() == Result.HANDED_OVER && isStored(send, stored)))
                .map(Send::endedMs);
        return Gap.longestWithin(arrivals, state.fromMs, state.toMs).ms();
    }

    /** Formats the cell, as in {@code 12 failed, 9.4 s}. An unnoticeable pause is omitted. */
    @Override
    public String toString() {
        if (sends == 0) {
            return "-";
        }
        StringBuilder text = new StringBuilder();
        append(text, acknowledgedAndLost, "ACKNOWLEDGED AND LOST");
        append(text, silentlyLost, "lost");
        append(text, failed, "failed");
        if (longestPauseMs >= 500) {
            text.append(text.isEmpty() ? "" : ", ").append(String.format(Locale.ROOT, "%.1f s", longestPauseMs / 1e3));
        }
        return text.isEmpty() ? "well" : text.toString();
    }

    private void append(StringBuilder text, int count, String what) {
        if (count > 0) {
            text.append(text.isEmpty() ? "" : ", ").append(count).append(' ').append(what);
        }
    }
}
