package io.ringmq.remoting.body;

import io.ringmq.remoting.body.ClientBodies.ClientConnection;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parts of Apache RocketMQ's answers that only a move from it needs.
 *
 * <p>Every method reads a whole body and leaves the buffer's position as it was. It throws {@link MalformedBodyException} for a body
 * of another kind.
 */
public final class ForeignBodies {
    private ForeignBodies() {}

    /** The static topics in an answer to GET_ALL_TOPIC_CONFIG. */
    public static Set<String> staticTopics(ByteBuffer json) {
        return table(json, "topicQueueMappingDetailMap", ForeignBodies::skipped).keySet();
    }

    /** The groups in an answer to GET_ALL_SUBSCRIPTIONGROUP_CONFIG that are forbidden to read some topic. */
    public static Set<String> restrictedGroups(ByteBuffer json) {
        Map<String, Map<String, Long>> flags = table(json, "forbiddenTable", in -> in.map(JsonIn::number));
        flags.values().removeIf(topics -> topics.values().stream().allMatch(flag -> flag == 0));
        return flags.keySet();
    }

    /** The answer to GET_ALL_CONSUMER_OFFSET: by {@code topic@group}, then by queue id. */
    public static Map<String, Map<Integer, Long>> consumerOffsets(ByteBuffer json) {
        return table(json, "offsetTable", in -> numbered(in.map(JsonIn::number)));
    }

    /** The answer to GET_ALL_DELAY_OFFSET, by delay level. */
    public static Map<Integer, Long> delayOffsets(ByteBuffer json) {
        return numbered(table(json, "offsetTable", JsonIn::number));
    }

    /** The clients in an answer to GET_ALL_PRODUCER_INFO, once for each of their groups. */
    public static List<ClientConnection> producers(ByteBuffer json) {
        return table(json, "data", in -> in.list(ForeignBodies::producer)).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    /** The queues that a client consumes, in an answer to GET_CONSUMER_RUNNING_INFO, with its offsets; -1 where it has none yet. */
    public static Map<MessageQueue, Long> consumedQueues(ByteBuffer json) {
        return JsonIn.decodeWithObjectKeys(
                "ConsumerRunningInfo",
                json,
                in -> member(
                        in,
                        "mqTable",
                        Map.of(),
                        table -> table.queues(queue -> member(queue, "commitOffset", -1L, JsonIn::number))));
    }

    private static ClientConnection producer(JsonIn in) {
        Map<String, String> fields = in.map(JsonIn::string);
        return new ClientConnection(
                fields.getOrDefault("clientId", ""),
                fields.getOrDefault("remoteIP", ""),
                fields.getOrDefault("language", "OTHER"),
                integer(fields.getOrDefault("version", "0")));
    }

    private static <V> Map<String, V> table(ByteBuffer json, String name, JsonIn.Reader<V> value) {
        return JsonIn.decode(
                name, json, in -> member(in.ofAnyLength(), name, new HashMap<>(), table -> table.map(value)));
    }

    private static <T> T member(JsonIn in, String wanted, T ifAbsent, JsonIn.Reader<T> reader) {
        T value = ifAbsent;
        in.beginObject();
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            if (name.equals(wanted)) {
                value = reader.read(in);
            } else {
                in.skip();
            }
        }
        return value;
    }

    private static boolean skipped(JsonIn in) {
        in.skip();
        return true;
    }

    private static Map<Integer, Long> numbered(Map<String, Long> named) {
        Map<Integer, Long> numbered = new HashMap<>();
        named.forEach((name, value) -> numbered.put(integer(name), value));
        return numbered;
    }

    private static int integer(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new MalformedBodyException("'" + text + "' is not a 32-bit number", e);
        }
    }
}
