package io.ringmq.cli.format;

import static io.ringmq.cli.terminal.JsonLine.syntax;

import io.ringmq.cli.terminal.JsonLine;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.remoting.message.PropertyNames;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the JSON object that {@code consume --json} prints for a message. System properties, which brokers and clients set, are separated
 * from application properties. Not thread-safe.
 */
public final class MessageJsonWriter {
    private static final byte[] TOPIC = syntax("{\"topic\":");
    private static final byte[] RING = member("ring");
    private static final byte[] QUEUE = member("queue");
    private static final byte[] OFFSET = member("offset");
    private static final byte[] ID = member("id");
    private static final byte[] TAG = member("tag");
    private static final byte[] KEYS = syntax(",\"keys\":[");
    private static final byte[] ORDERING_KEY = syntax("],\"orderingKey\":");
    private static final byte[] PROPERTIES = syntax(",\"properties\":{");
    private static final byte[] SYSTEM_PROPERTIES = syntax("},\"systemProperties\":{");
    private static final byte[] FLAG = syntax("},\"flag\":");
    private static final byte[] PRIORITY = member("priority");
    private static final byte[] LITE_TOPIC = member("liteTopic");
    private static final byte[] KEY = member("key");
    private static final byte[] BODY = member("body");
    private static final byte[] BODY_BASE64 = member("bodyBase64");
    private static final byte[] COMMA = syntax(",");
    private static final byte[] COLON = syntax(":");
    private static final byte[] END = syntax("}");

    /** The last store time and its member. The messages of a batch share it, and formatting is slow. */
    private long storedMs = 0;

    private byte[] storedAt = storedAt(0);

    /** The properties of a message, sorted into their members in one pass. */
    private static final class Properties {
        private final Map<String, String> application = new TreeMap<>();
        private final Map<String, String> system = new TreeMap<>();
        private @Nullable String id;
        private @Nullable String tag;
        private @Nullable String keys;
        private @Nullable String orderingKey;

        void add(String name, String value) {
            switch (name) {
                case PropertyNames.UNIQ_KEY -> id = id == null ? value : id;
                case PropertyNames.TAGS -> tag = tag == null ? value : tag;
                case PropertyNames.KEYS -> keys = keys == null ? value : keys;
                case PropertyNames.SHARDING_KEY -> orderingKey = value;
                default -> (PropertyNames.isReserved(name) ? system : application).put(name, value);
            }
        }
    }

    private static byte[] member(String name) {
        return syntax(",\"" + name + "\":");
    }

    private static byte[] storedAt(long timeMs) {
        return syntax(",\"storedAt\":\"" + Instant.ofEpochMilli(timeMs) + "\"");
    }

    /** Returns all fields of a message. */
    public JsonLine.Content of(ReceivedMessage message) {
        return json -> {
            Properties properties = new Properties();
            message.forEachProperty(properties::add);
            writePosition(json, message, properties);
            writeKeys(json, message, properties);
            writeAttributes(json, message, properties);
            writeBody(json, message);
            json.append(END);
        };
    }

    private void writePosition(JsonLine json, ReceivedMessage message, Properties properties) throws IOException {
        json.append(TOPIC).string(message.topic());
        json.append(RING).string(message.queue().brokerName());
        json.append(QUEUE).number(message.queue().queueId());
        json.append(OFFSET).number(message.queueOffset());
        json.append(ID).string(Objects.requireNonNullElse(properties.id, ""));
        if (message.storeTimestampMs() != storedMs) {
            storedMs = message.storeTimestampMs();
            storedAt = storedAt(storedMs);
        }
        json.append(storedAt);
    }

    private static void writeKeys(JsonLine json, ReceivedMessage message, Properties properties) throws IOException {
        json.append(TAG).string(properties.tag).append(KEYS);
        if (properties.keys != null && properties.keys.indexOf(' ') < 0) {
            json.string(properties.keys);
        } else if (properties.keys != null) {
            List<String> keys = message.keys();
            for (int i = 0; i < keys.size(); i++) {
                (i == 0 ? json : json.append(COMMA)).string(keys.get(i));
            }
        }
        json.append(ORDERING_KEY).string(properties.orderingKey);
    }

    private static void writeAttributes(JsonLine json, ReceivedMessage message, Properties properties)
            throws IOException {
        writeMembers(json.append(PROPERTIES), properties.application);
        writeMembers(json.append(SYSTEM_PROPERTIES), properties.system);
        json.append(FLAG).number(message.flag()).append(PRIORITY);
        Integer priority = MessageJson.priority(properties.system);
        if (priority == null) {
            json.string(null);
        } else {
            json.number(priority);
        }
        writeIfPresent(json, LITE_TOPIC, properties.system.get(PropertyNames.LITE_TOPIC));
        writeIfPresent(json, KEY, MessageJson.spacedKey(properties.keys));
    }

    private static void writeMembers(JsonLine json, Map<String, String> members) throws IOException {
        boolean isFirst = true;
        for (Map.Entry<String, String> member : members.entrySet()) {
            (isFirst ? json : json.append(COMMA))
                    .string(member.getKey())
                    .append(COLON)
                    .string(member.getValue());
            isFirst = false;
        }
    }

    private static void writeBody(JsonLine json, ReceivedMessage message) throws IOException {
        byte[] body = message.copyBody();
        if (BodyText.isPrintableAscii(body)) {
            json.append(BODY).printableAscii(body);
            return;
        }
        String text = BodyText.text(message.body());
        json.append(text == null ? BODY_BASE64 : BODY).value(text == null ? body : text);
    }

    private static void writeIfPresent(JsonLine json, byte[] member, @Nullable String value) throws IOException {
        if (value != null) {
            json.append(member).string(value);
        }
    }
}
