package io.ringmq.remoting.body;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The messages that a stock push consumer has pulled and not finished, from a response to GET_CONSUMER_RUNNING_INFO. Other clients, and
 * consumers that pop, report no queues.
 *
 * @param finishing the topics of which the listener has finished a message in the last minute
 * @param failing the topics on which the listener has failed in the last minute
 * @param filtered the topics whose subscription leaves messages out
 */
public record ConsumerBuffers(
        Map<MessageQueue, Buffer> queues, Set<String> finishing, Set<String> failing, Set<String> filtered) {
    public static final ConsumerBuffers NONE = new ConsumerBuffers(Map.of(), Set.of(), Set.of(), Set.of());

    /**
     * The buffer of one queue. Times are by the client's clock.
     *
     * @param count the messages from {@code minOffset} to {@code maxOffset}; for an ordered consumer, those that its listener does not have
     * @param takenCount the messages that an ordered listener has, from {@code takenOffset} on
     * @param takenAtMs when an ordered listener last got messages, or else when the client got the queue
     */
    public record Buffer(
            long minOffset,
            long maxOffset,
            long count,
            long takenOffset,
            long takenCount,
            long takenAtMs,
            long pulledAtMs) {}

    /**
     * Reads a response.
     *
     * @throws MalformedBodyException if it has another form
     */
    public static ConsumerBuffers decode(ByteBuffer json) {
        return JsonIn.decodeWithObjectKeys("ConsumerRunningInfo", json, ConsumerBuffers::read);
    }

    private static ConsumerBuffers read(JsonIn in) {
        Map<MessageQueue, Buffer> queues = Map.of();
        Map<String, Map<String, Object>> rates = Map.of();
        Set<String> filtered = new HashSet<>();
        in.beginObject();
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            switch (name) {
                case "mqTable" -> queues = in.queues(queue -> buffer(queue.map(JsonIn::tree)));
                case "statusTable" -> rates = in.map(topic -> topic.map(JsonIn::tree));
                case "subscriptionSet" -> {
                    List<Map<String, Object>> subscriptions = in.list(each -> each.map(JsonIn::tree));
                    subscriptions.stream()
                            .filter(each -> !"*".equals(each.get("subString")))
                            .forEach(each -> filtered.add(String.valueOf(each.get("topic"))));
                }
                default -> in.skip();
            }
        }
        return new ConsumerBuffers(queues, with(rates, "consumeOKTPS"), with(rates, "consumeFailedTPS"), filtered);
    }

    private static Buffer buffer(Map<String, Object> fields) {
        return new Buffer(
                (long) number(fields, "cachedMsgMinOffset"),
                (long) number(fields, "cachedMsgMaxOffset"),
                (long) number(fields, "cachedMsgCount"),
                (long) number(fields, "transactionMsgMinOffset"),
                (long) number(fields, "transactionMsgCount"),
                (long) number(fields, "lastConsumeTimestamp"),
                (long) number(fields, "lastPullTimestamp"));
    }

    private static Set<String> with(Map<String, Map<String, Object>> rates, String rate) {
        return rates.entrySet().stream()
                .filter(topic -> number(topic.getValue(), rate) > 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static double number(Map<String, Object> fields, String name) {
        try {
            return Double.parseDouble(fields.getOrDefault(name, "0").toString());
        } catch (NumberFormatException e) {
            throw new MalformedBodyException(name + " is not a number", e);
        }
    }
}
