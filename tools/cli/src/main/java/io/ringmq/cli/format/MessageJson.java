package io.ringmq.cli.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.producer.Message;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.Priorities;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.Utf8;
import io.ringmq.server.value.NestedJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON object of a message, which {@link MessageJsonWriter} prints and {@code produce --json} reads.
 */
public final class MessageJson {
    private static final String MEMBERS =
            "body or bodyBase64, tag, keys or key, orderingKey, liteTopic, priority, properties and flag";
    private static final int MAX_NAME_CHARS = 40;

    /** Keeps a malformed file from filling the heap with member names. The length of a line is limited separately. */
    private static final int MAX_TOKENS = MessageProperties.MAX_BYTES * 2;

    /** The length of the largest body that a broker can accept, in Base64 with line breaks. */
    private static final int MAX_STRING_CHARS = 21 << 20;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(MAX_STRING_CHARS)
                    .maxTokenCount(MAX_TOKENS)
                    .build())
            .build();

    private final JsonParser json;
    private final String line;
    private final List<String> keys = new ArrayList<>();
    private final Map<String, String> properties = new TreeMap<>();
    private @Nullable ByteBuffer body;
    private @Nullable String tag;
    private @Nullable String key;
    private @Nullable String orderingKey;
    private @Nullable String liteTopic;
    private @Nullable Integer priority;
    private String ring = "";
    private @Nullable Integer queue;
    private int flag;
    private boolean hasId;
    private @Nullable String unknownMember;

    /**
     * A parsed line.
     *
     * @param ring the ring that stored the message; empty if the line does not say
     * @param queue the id of the queue that stored it; null if the line does not say
     */
    public record Line(
            Message message, String ring, @Nullable Integer queue) {}

    private MessageJson(JsonParser json, String line) {
        this.json = json;
        this.line = line;
    }

    /**
     * Returns the member {@code key}, which is null unless the list {@code keys} would lose spaces of the original text.
     * In a compacted topic the entire text is one key.
     *
     * @param keysText the value of the property KEYS
     */
    public static @Nullable String spacedKey(@Nullable String keysText) {
        return keysText != null && (keysText.startsWith(" ") || keysText.endsWith(" ") || keysText.contains("  "))
                ? keysText
                : null;
    }

    private static List<String> words(String text) {
        return Stream.of(text.split(" ")).filter(word -> !word.isEmpty()).toList();
    }

    /** Returns the priority in the properties of a message, or null if there is none. */
    public static @Nullable Integer priority(Map<String, String> properties) {
        int priority = Priorities.parse(properties.get(PropertyNames.PRIORITY));
        return priority == Priorities.NONE ? null : priority;
    }

    /** Returns the properties that are not reserved, sorted by name. */
    public static Map<String, String> applicationProperties(ReceivedMessage message) {
        Map<String, String> application = new TreeMap<>(message.properties());
        application.keySet().removeIf(PropertyNames::isReserved);
        return application;
    }

    /**
     * Parses a line. An unknown member is rejected as a typo,
     * unless the line has an {@code id}, which shows that a command printed it.
     *
     * @throws IllegalArgumentException if the line is invalid; the message is worded to follow "line 7: "
     */
    public static Line parse(String topic, String line) {
        try {
            return parseJson(topic, line);
        } catch (StreamConstraintsException e) {
            throw new IllegalArgumentException("the JSON is larger than any message that a broker accepts", e);
        } catch (JsonProcessingException e) {
            String column = e.getLocation() == null
                    ? ""
                    : " at column " + e.getLocation().getColumnNr();
            String reason = TerminalText.truncate(e.getOriginalMessage().split(": | \\(", 2)[0], 100);
            throw new IllegalArgumentException(
                    "no JSON" + column + " (" + reason + "); --json reads one object per line, as 'jq -c' writes them",
                    e);
        } catch (IOException e) {
            throw new IllegalStateException("reading from a string failed", e);
        }
    }

    private static Line parseJson(String topic, String line) throws IOException {
        try (JsonParser json = FACTORY.createParser(line)) {
            return new MessageJson(json, line).read(topic);
        } catch (JsonProcessingException e) {
            // A body may have any number of tokens and repeat its members, so the parser gets the line without them.
            NestedJson body = NestedJson.find(line, "body");
            if (body == null) {
                throw e;
            }
            try (JsonParser json = FACTORY.createParser(body.emptiedIn(line))) {
                return new MessageJson(json, line).read(topic);
            }
        }
    }

    private Line read(String topic) throws IOException {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException(
                    "not a JSON object; --json reads one per line, such as {\"body\":\"hello\"}; jq -c '.[]'"
                            + " splits an array");
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            if (json.nextToken() != JsonToken.VALUE_NULL) {
                readMember(name);
            }
        }
        if (json.nextToken() != null) {
            throw new IllegalArgumentException("unexpected text after the JSON object; write one object per line");
        }
        if (body == null) {
            throw new IllegalArgumentException(
                    "the object has neither body nor bodyBase64; to send each line as a body, leave out --json");
        }
        if (unknownMember != null && !hasId) {
            throw new IllegalArgumentException("the member '" + TerminalText.truncate(unknownMember, MAX_NAME_CHARS)
                    + "' is unknown; a message has " + MEMBERS);
        }
        return new Line(message(new Message(topic, body, Map.of(), flag)), ring, queue);
    }

    private Message message(Message bare) {
        if (key != null && !keys.isEmpty() && !keys.equals(words(key))) {
            throw new IllegalArgumentException(
                    "key and keys differ; key is the same text with all its spaces, so change both or keep one of them");
        }
        Message message =
                new MessageAttributes(tag, keys, hasId ? null : orderingKey, priority, properties).applyTo(bare);
        if (liteTopic != null) {
            message = message.withLiteTopic(liteTopic);
        }
        if (key == null && orderingKey == null) {
            return message;
        }
        Map<String, String> all = new HashMap<>(message.properties());
        if (key != null && !key.isEmpty()) {
            all.put(PropertyNames.KEYS, key);
        }
        // A stored message may have both a priority and an ordering key, which the SDK's methods refuse.
        if (orderingKey != null && !orderingKey.isEmpty()) {
            all.put(PropertyNames.SHARDING_KEY, orderingKey);
        }
        return new Message(bare.topic(), bare.body(), all, flag);
    }

    private void readMember(String name) throws IOException {
        switch (name) {
            case "body", "bodyBase64" -> readBody(name);
            case "tag" -> tag = scalar(name);
            case "orderingKey" -> orderingKey = scalar(name);
            case "liteTopic" -> liteTopic = scalar(name);
            case "key" -> key = scalar(name);
            case "keys" -> readKeys();
            case "properties" -> readProperties();
            case "priority" -> priority = readInt(name);
            case "flag" -> flag = readInt(name);
            case "ring", "queue" -> readPlace(name);
            case "topic", "offset", "storedAt", "systemProperties" -> json.skipChildren();
            default -> {
                hasId |= name.equals("id");
                unknownMember = name;
                json.skipChildren();
            }
        }
    }

    /** Skips a value of another type, because most commands do not use the place. */
    private void readPlace(String name) throws IOException {
        if (name.equals("ring") && json.currentToken() == JsonToken.VALUE_STRING) {
            ring = json.getText();
        } else if (name.equals("queue") && isInt() && json.getIntValue() >= 0) {
            queue = json.getIntValue();
        } else {
            json.skipChildren();
        }
    }

    private boolean isInt() throws IOException {
        return json.currentToken() == JsonToken.VALUE_NUMBER_INT && json.getNumberType() == JsonParser.NumberType.INT;
    }

    private void readBody(String name) throws IOException {
        if (body != null) {
            throw new IllegalArgumentException("the object has both body and bodyBase64; keep one of them");
        }
        if (name.equals("body")) {
            body = utf8(
                    json.currentToken().isStructStart()
                            ? NestedJson.read(json, line).text()
                            : scalar(name));
        } else if (json.currentToken() == JsonToken.VALUE_STRING) {
            body = base64(json.getText());
        } else {
            throw notAString(name);
        }
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String wellFormed(String what, String text) {
        if (!Utf8.afterRoundTrip(text).equals(text)) {
            throw new IllegalArgumentException(
                    what + " has half of a surrogate pair, which UTF-8 cannot hold; only bodyBase64 takes any bytes");
        }
        return text;
    }

    private static ByteBuffer base64(String text) {
        try {
            return ByteBuffer.wrap(
                    Base64.getDecoder().decode(text.replace("\n", "").replace("\r", "")));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "bodyBase64 is no Base64; use only letters, digits, + and /, and = at the end", e);
        }
    }

    private void readKeys() throws IOException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            keys.add(scalar("keys"));
            return;
        }
        while (json.nextToken() != JsonToken.END_ARRAY) {
            keys.add(scalar("a key"));
        }
    }

    private void readProperties() throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("properties must be an object, such as {\"region\":\"eu\"}");
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            JsonToken value = json.nextToken();
            if (!value.isScalarValue()) {
                throw notAString("the property '" + TerminalText.truncate(name, MAX_NAME_CHARS) + "'");
            }
            if (value != JsonToken.VALUE_NULL) {
                properties.put(wellFormed("a property", name), wellFormed("a property", json.getText()));
            }
        }
    }

    private int readInt(String name) throws IOException {
        if (!isInt()) {
            throw new IllegalArgumentException(name + " is not a 32-bit integer");
        }
        return json.getIntValue();
    }

    /** Returns the current scalar as text. A number keeps its digits as they were written. */
    private String scalar(String what) throws IOException {
        if (!json.currentToken().isScalarValue() || json.currentToken() == JsonToken.VALUE_NULL) {
            throw notAString(what);
        }
        return wellFormed(what, json.getText());
    }

    private static IllegalArgumentException notAString(String what) {
        return new IllegalArgumentException(what + " is not a string");
    }
}
