package io.ringmq.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.SerializedString;
import io.ringmq.cli.terminal.JsonValue;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.remoting.message.PropertyNames;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the JSON object that {@code consume --json} prints for a message. Not thread-safe. */
public final class MessageJsonWriter {
    private static final SerializableString TOPIC = new SerializedString("topic");
    private static final SerializableString RING = new SerializedString("ring");
    private static final SerializableString QUEUE = new SerializedString("queue");
    private static final SerializableString OFFSET = new SerializedString("offset");
    private static final SerializableString ID = new SerializedString("id");
    private static final SerializableString STORED_AT = new SerializedString("storedAt");
    private static final SerializableString TAG = new SerializedString("tag");
    private static final SerializableString KEYS = new SerializedString("keys");
    private static final SerializableString ORDERING_KEY = new SerializedString("orderingKey");
    private static final SerializableString PROPERTIES = new SerializedString("properties");
    private static final SerializableString SYSTEM_PROPERTIES = new SerializedString("systemProperties");
    private static final SerializableString FLAG = new SerializedString("flag");
    private static final SerializableString PRIORITY = new SerializedString("priority");
    private static final SerializableString BODY = new SerializedString("body");

    /** The last store time and its text. The messages of a batch share it, and formatting is slow. */
    private long storedMs = 0;

    private SerializableString storedAt = new SerializedString(Instant.EPOCH.toString());

    /**
     * Returns all fields of a message. System properties, which brokers and clients set, are separated from application
     * properties.
     */
    public JsonValue of(ReceivedMessage message) {
        return json -> {
            json.writeStartObject();
            writePosition(json, message);
            writeAttributes(json, message);
            writeBody(json, message);
            json.writeEndObject();
        };
    }

    private void writePosition(JsonGenerator json, ReceivedMessage message) throws IOException {
        named(json, TOPIC).writeString(message.topic());
        named(json, RING).writeString(message.queue().brokerName());
        named(json, QUEUE).writeNumber(message.queue().queueId());
        named(json, OFFSET).writeNumber(message.queueOffset());
        named(json, ID).writeString(message.messageId());
        if (message.storeTimestampMs() != storedMs) {
            storedMs = message.storeTimestampMs();
            storedAt = new SerializedString(Instant.ofEpochMilli(storedMs).toString());
        }
        named(json, STORED_AT).writeString(storedAt);
    }

    private static void writeAttributes(JsonGenerator json, ReceivedMessage message) throws IOException {
        Map<String, String> all = message.properties();
        named(json, TAG).writeString(message.tag());
        named(json, KEYS).writeStartArray();
        for (String key : message.keys()) {
            json.writeString(key);
        }
        json.writeEndArray();
        named(json, ORDERING_KEY).writeString(all.get(PropertyNames.SHARDING_KEY));
        writeProperties(json, all);
        named(json, FLAG).writeNumber(message.flag());
        named(json, PRIORITY).writeObject(MessageJson.priority(all));
        writeIfPresent(json, "liteTopic", message.liteTopic());
        writeIfPresent(json, "key", MessageJson.spacedKey(all.get(PropertyNames.KEYS)));
    }

    private static void writeProperties(JsonGenerator json, Map<String, String> all) throws IOException {
        List<String> application = new ArrayList<>();
        List<String> system = new ArrayList<>();
        for (String name : all.keySet()) {
            switch (name) {
                case PropertyNames.UNIQ_KEY, PropertyNames.TAGS, PropertyNames.KEYS, PropertyNames.SHARDING_KEY -> {
                    // These have members of their own.
                }
                default -> (PropertyNames.isReserved(name) ? system : application).add(name);
            }
        }
        writeSorted(named(json, PROPERTIES), application, all);
        writeSorted(named(json, SYSTEM_PROPERTIES), system, all);
    }

    private static void writeSorted(JsonGenerator json, List<String> names, Map<String, String> values)
            throws IOException {
        names.sort(null);
        json.writeStartObject();
        for (String name : names) {
            json.writeStringField(name, values.get(name));
        }
        json.writeEndObject();
    }

    private static void writeBody(JsonGenerator json, ReceivedMessage message) throws IOException {
        byte[] body = message.copyBody();
        if (BodyText.isPrintableAscii(body)) {
            named(json, BODY).writeUTF8String(body, 0, body.length);
            return;
        }
        String text = BodyText.text(message.body());
        if (text == null) {
            json.writeBinaryField("bodyBase64", body);
        } else {
            named(json, BODY).writeString(text);
        }
    }

    private static void writeIfPresent(JsonGenerator json, String name, @Nullable String value) throws IOException {
        if (value != null) {
            json.writeStringField(name, value);
        }
    }

    private static JsonGenerator named(JsonGenerator json, SerializableString name) throws IOException {
        json.writeFieldName(name);
        return json;
    }
}
