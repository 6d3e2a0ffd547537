package io.ringmq.client.table;

import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.QueueSelector;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.route.TopicRouting;
import io.ringmq.remoting.body.MessageQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The single ring of a step, and the queues of its messages in that ring.
 *
 * @param topic one of the step's topics, whose route lists the ring's nodes
 */
record StepPlacement(String ring, String topic, List<Integer> queueIds) {

    /**
     * Selects the ring and the queues for a step.
     *
     * @param routes the routes of all its topics
     * @param turn a counter that spreads the messages of different steps over queues
     * @throws IllegalArgumentException if no ring has all parts of the step
     */
    static StepPlacement of(StepCommitter.StepContents step, Map<String, TopicRouting> routes, int turn) {
        Map<String, Set<String>> ringsByPart = new LinkedHashMap<>();
        step.writes()
                .forEach(write -> ringsByPart.put(
                        "table '" + write.topic() + "'", Set.of(TableCalls.ringOf(route(routes, write.topic())))));
        step.read()
                .forEach(queue -> ringsByPart.put(
                        "a queue of the reader (topic '" + queue.topic() + "', " + queue.brokerName() + ")",
                        Set.of(queue.brokerName())));
        List<List<MessageQueue>> choices = new ArrayList<>();
        Map<String, String> closedTopicByRing = new HashMap<>();
        for (Message message : step.messages()) {
            TopicRouting route = route(routes, message.topic());
            List<MessageQueue> queues = choices(message, route);
            Set<String> closed = new TreeSet<>(route.replicas().keySet());
            closed.removeAll(ringsOf(route.writable()));
            closed.forEach(ring -> closedTopicByRing.put(ring, route.topic()));
            Set<String> rings = ringsOf(queues);
            rings.addAll(closed);
            String key = message.orderingKey();
            choices.add(queues);
            ringsByPart.put(
                    (key == null ? "" : "ordering key '" + key + "' of ") + "topic '" + message.topic() + "'", rings);
        }
        List<String> rings = open(common(ringsByPart), closedTopicByRing);
        String ring = pick(rings, turn);
        List<Integer> queueIds = new ArrayList<>();
        for (List<MessageQueue> queues : choices) {
            List<MessageQueue> here = queues.stream()
                    .filter(queue -> queue.brokerName().equals(ring))
                    .toList();
            queueIds.add(pick(here, turn / rings.size()).queueId());
        }
        return new StepPlacement(ring, step.topics().get(0), queueIds);
    }

    /** Returns the rings that a step's tables and reader allow, or else those of its topics if it has neither. */
    static Set<String> candidates(StepCommitter.StepContents step, Map<String, TopicRouting> routes) {
        Set<String> rings = ringsOf(step.read());
        step.writes().forEach(write -> rings.add(TableCalls.ringOf(route(routes, write.topic()))));
        if (rings.isEmpty()) {
            routes.values().forEach(route -> rings.addAll(route.replicas().keySet()));
            return rings;
        }
        return rings.size() == 1 ? rings : Set.of();
    }

    private static Set<String> ringsOf(List<MessageQueue> queues) {
        return queues.stream().map(MessageQueue::brokerName).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the rings in which all topics of the step are writable. There is at least one. */
    private static List<String> open(List<String> rings, Map<String, String> closedTopicByRing) {
        List<String> open = rings.stream()
                .filter(ring -> !closedTopicByRing.containsKey(ring))
                .toList();
        if (open.isEmpty()) {
            throw new ClientException(
                    "nothing was sent: " + rings.get(0) + " does not allow writing to topic '"
                            + closedTopicByRing.get(rings.get(0)) + "' at present",
                    null);
        }
        return open;
    }

    private static TopicRouting route(Map<String, TopicRouting> routes, String topic) {
        return Objects.requireNonNull(routes.get(topic));
    }

    private static List<MessageQueue> choices(Message message, TopicRouting route) {
        if (route.writable().isEmpty()) {
            throw new ClientException(
                    "nothing was sent: no broker allows writing to topic '" + route.topic() + "' at present", null);
        }
        QueueSelector selector = message.orderingSelector();
        return selector == null ? route.writable() : List.of(selector.select(route.writable(), message));
    }

    private static List<String> common(Map<String, Set<String>> ringsByPart) {
        List<String> common = new ArrayList<>(ringsByPart.values().iterator().next());
        ringsByPart.values().forEach(common::retainAll);
        if (common.isEmpty()) {
            throw new IllegalArgumentException("a step works within one ring, but "
                    + ringsByPart.entrySet().stream()
                            .map(part -> part.getKey() + " is in " + String.join(" and ", part.getValue()))
                            .collect(Collectors.joining(", "))
                    + "; create its tables and topics in the same ring");
        }
        return common;
    }

    private static <T> T pick(List<T> choices, int turn) {
        return choices.get(Math.floorMod(turn, choices.size()));
    }
}
