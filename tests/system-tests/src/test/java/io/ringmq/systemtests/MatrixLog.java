package io.ringmq.systemtests;

import io.ringmq.cluster.ledger.Ledger;
import io.ringmq.cluster.process.Event;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Records, from the events of StockWays, what one client of the matrix sent, how each send ended, and what its
 * consumers received. Thread-safe.
 */
final class MatrixLog implements Consumer<Event> {
    private final Map<String, Send> sends = new ConcurrentHashMap<>();
    private final Map<String, String> reasons = new ConcurrentHashMap<>();
    private final Map<String, Ledger> consumers = new ConcurrentSkipListMap<>();
    private final Set<String> popping = ConcurrentHashMap.newKeySet();
    private final Collection<Event> orphaned = new ConcurrentLinkedQueue<>();

    /** The result of a send, as the client reports it. */
    enum Result {
        UNKNOWN,
        ACKNOWLEDGED,
        /** A one-way send was written, and no response will follow. */
        HANDED_OVER,
        FAILED
    }

    /**
     * A call of the application.
     *
     * @param ids the ids of its messages
     * @param key the key whose messages belong in one queue; empty if any queue will do
     * @param endedMs 0 until the call has ended
     */
    record Send(List<String> ids, String way, String key, long begunMs, Result ending, long endedMs) {
        private Send ended(Result how, long atMs) {
            return new Send(ids, way, key, begunMs, how, atMs);
        }

        /** Returns the number of the send among those of its mode. */
        int number() {
            return Integer.parseInt(ids.get(0).split("\\.")[2]);
        }
    }

    @Override
    public void accept(Event event) {
        switch (event.kind()) {
            case "begun" ->
                sends.put(
                        event.get("id"),
                        new Send(
                                Arrays.asList(event.get("id").split(",")),
                                event.get("way"),
                                event.get("key"),
                                event.timeMs(),
                                Result.UNKNOWN,
                                0));
            case "acked" -> {
                end(event, Result.ACKNOWLEDGED);
                Send send = sends.get(event.get("id"));
                if (send != null && send.way.equals("feed")) {
                    consumers.values().forEach(consumer -> consumer.addAck(send.ids.get(0), event.timeMs()));
                }
            }
            case "handed-over" -> end(event, Result.HANDED_OVER);
            case "failed" -> {
                end(event, Result.FAILED);
                String way = event.get("id").split("\\.")[1];
                reasons.putIfAbsent(way + ": " + withoutDigits(event.get("message")), event.get("id"));
            }
            case "consumed" -> {
                consumer(event.get("way")).accept(event);
                if (Boolean.parseBoolean(event.get("popped"))) {
                    popping.add(event.get("way"));
                }
            }
            case "orphaned" -> orphaned.add(event);
            default -> {
                // Other events are not about a message.
            }
        }
    }

    private void end(Event event, Result ending) {
        sends.computeIfPresent(event.get("id"), (id, send) -> send.ended(ending, event.timeMs()));
    }

    private static String withoutDigits(String text) {
        String shortened = text.length() > 160 ? text.substring(0, 160) : text;
        return shortened.replaceAll("\\d+", "#");
    }

    /** Returns the modes that were used, each with its sends in order. */
    Map<String, List<Send>> byWay() {
        Map<String, List<Send>> ways = new LinkedHashMap<>();
        all().stream()
                .sorted(Comparator.comparingInt(Send::number))
                .forEach(send ->
                        ways.computeIfAbsent(send.way, way -> new ArrayList<>()).add(send));
        return ways;
    }

    /** Returns the ledger of the feed for the consumer of a mode. Call it for each mode before the client starts. */
    Ledger consumer(String way) {
        return consumers.computeIfAbsent(way, any -> new Ledger());
    }

    Map<String, Ledger> consumers() {
        return consumers;
    }

    boolean hasPopped(String way) {
        return popping.contains(way);
    }

    /** Returns whether the consumer of a mode waited for a response on a closed connection, which is a fault of the client. */
    boolean hadOrphanedRequest(String way, long fromMs, long toMs) {
        return orphaned.stream()
                .anyMatch(event -> event.get("client").contains("-consumer-" + way)
                        && event.timeMs() >= fromMs
                        && event.timeMs() < toMs);
    }

    Collection<Send> all() {
        return sends.values();
    }

    /** Returns how many sends of each mode have succeeded. */
    Map<String, Integer> arrived() {
        Map<String, Integer> counts = new TreeMap<>();
        all().forEach(send -> counts.merge(
                send.way,
                send.ending == Result.ACKNOWLEDGED || send.ending == Result.HANDED_OVER ? 1 : 0,
                Integer::sum));
        return counts;
    }

    /** Returns each kind of failure by mode, with the id of its first message. */
    Map<String, String> reasons() {
        return new TreeMap<>(reasons);
    }
}
