package io.ringmq.systemtests;

import static java.util.stream.Collectors.groupingBy;

import io.ringmq.cluster.process.Event;
import io.ringmq.systemtests.LiteTraffic.Send;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What was sent to lite topics and what one group did with it, and the checks of that.
 *
 * @param stored the ids in each lite topic, in the order of the parent's queue
 * @param events those of the group's consumers
 */
record LiteHistory(List<Send> sends, Map<String, List<String>> stored, List<Event> events) {
    /** A consumer's subscription to a lite topic, which was confirmed at a time. */
    record Subscription(String lite, String consumer, long confirmedMs) {}

    private Map<String, List<Event>> byLiteTopic(String kind) {
        return events.stream()
                .filter(event -> event.is(kind))
                .sorted(Comparator.comparingLong(Event::timeMs))
                .collect(groupingBy(event -> event.get("lite")));
    }

    /** Returns the acknowledged messages that are not stored, or are stored before one that was acknowledged before their send began. */
    List<String> misplaced() {
        List<String> found = new ArrayList<>();
        sends.stream().collect(groupingBy(Send::lite)).forEach((lite, ofName) -> {
            List<String> ids = stored.getOrDefault(lite, List.of());
            for (Send send : ofName) {
                int offset = ids.indexOf(send.id());
                if (offset < 0
                        || ofName.stream()
                                .anyMatch(earlier -> earlier.respondedMs() < send.requestedMs()
                                        && ids.indexOf(earlier.id()) > offset)) {
                    found.add(send + " is at " + offset + " in " + ids);
                }
            }
        });
        return found;
    }

    /**
     * Returns the deliveries that overtake a message, that are not what is stored at their offset, or that repeat one without a higher
     * attempt.
     */
    List<String> disordered() {
        List<String> found = new ArrayList<>();
        byLiteTopic("consumed").forEach((lite, deliveries) -> {
            List<String> ids = stored.getOrDefault(lite, List.of());
            Map<Long, Long> attempts = new HashMap<>();
            long previous = -1;
            for (Event delivery : deliveries) {
                long offset = delivery.number("offset");
                long attempt = delivery.number("attempt");
                if (offset > previous + 1
                        || offset >= ids.size()
                        || !ids.get((int) offset).equals(delivery.get("id"))
                        || attempt <= attempts.getOrDefault(offset, 0L)) {
                    found.add(delivery + " among " + deliveries);
                }
                attempts.put(offset, attempt);
                previous = offset;
            }
        });
        return found;
    }

    /** Returns the calls of listeners that began while another one was running for the same lite topic. */
    List<String> overlapping() {
        List<String> found = new ArrayList<>();
        byLiteTopic("left").values().forEach(calls -> {
            for (int i = 1; i < calls.size(); i++) {
                if (calls.get(i).number("since") < calls.get(i - 1).timeMs()) {
                    found.add(calls.get(i) + " overlaps " + calls.get(i - 1));
                }
            }
        });
        return found;
    }

    /**
     * Returns the deliveries to a consumer of messages that were sent after another had subscribed in its place.
     *
     * @param subscriptions in the order of time; no consumer subscribes twice to a lite topic
     */
    List<String> deliveredAfterEviction(List<Subscription> subscriptions) {
        Map<String, Long> evictedMs = new HashMap<>();
        Map<String, String> owners = new HashMap<>();
        for (Subscription next : subscriptions) {
            String former = owners.put(next.lite, next.consumer);
            evictedMs.put(former + " " + next.lite, next.confirmedMs);
        }
        Map<String, Long> sentMs = new HashMap<>();
        sends.forEach(send -> sentMs.put(send.id(), send.requestedMs()));
        return events.stream()
                .filter(event -> event.is("consumed")
                        && sentMs.getOrDefault(event.get("id"), 0L)
                                > evictedMs.getOrDefault(event.get("name") + " " + event.get("lite"), Long.MAX_VALUE))
                .map(Event::toString)
                .toList();
    }

    /** Returns the number of subscriptions that were confirmed while a listener of another consumer had a message of the lite topic. */
    long contested(List<Subscription> subscriptions) {
        Map<String, List<Event>> calls = byLiteTopic("left");
        return subscriptions.stream()
                .filter(next -> calls.getOrDefault(next.lite, List.of()).stream()
                        .anyMatch(call -> !call.get("name").equals(next.consumer)
                                && call.number("since") < next.confirmedMs
                                && next.confirmedMs < call.timeMs()))
                .count();
    }
}
