package io.ringmq.simulation.model;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The messages of a topic that moves between rings: all are consumed, and each key's in the order of their sends. */
public final class MoveModel implements Model {
    private final boolean keepsMessages;

    /** The keys of the acknowledged messages, by their numbers, which rise with time. */
    private final Map<Integer, String> acknowledged = new LinkedHashMap<>();

    /** The position of each message among the first deliveries. */
    private final Map<Integer, Integer> consumed = new HashMap<>();

    /** How many of the first acknowledged messages must be in order. */
    private int ordered;

    private boolean ended;

    /** Creates a model. Some faults lose messages, or change the queues of keys, without any move. */
    public MoveModel(boolean keepsMessages, boolean keepsOrder) {
        this.keepsMessages = keepsMessages;
        ordered = keepsOrder ? Integer.MAX_VALUE : 0;
    }

    public void acknowledged(String key, int number) {
        acknowledged.put(number, key);
    }

    public void consumed(int number) {
        consumed.putIfAbsent(number, consumed.size());
    }

    /** Records that all nodes are down. The rings return to the routes one by one, so keys may change their queues. */
    public void ringsLeftRoutes() {
        ordered = Math.min(ordered, acknowledged.size());
    }

    /** Records that the move is complete, and that sends have succeeded after it. */
    public void ended() {
        ended = true;
    }

    @Override
    public Optional<String> violation() {
        Map<String, Integer> previous = new HashMap<>();
        for (Map.Entry<Integer, String> message :
                acknowledged.entrySet().stream().limit(ordered).toList()) {
            Integer before = previous.put(message.getValue(), message.getKey());
            if (before != null && position(message.getKey()) < position(before)) {
                return Optional.of(
                        "message " + message.getKey() + " has overtaken " + before + " of " + message.getValue());
            }
        }
        return Optional.empty();
    }

    private int position(int number) {
        return consumed.getOrDefault(number, Integer.MAX_VALUE);
    }

    @Override
    public Optional<String> pending() {
        if (!keepsMessages) {
            return Optional.empty();
        }
        return !ended
                ? Optional.of("the move has not ended")
                : acknowledged.keySet().stream()
                        .filter(number -> !consumed.containsKey(number))
                        .findFirst()
                        .map(number -> "message " + number + " was acknowledged, but not consumed");
    }
}
