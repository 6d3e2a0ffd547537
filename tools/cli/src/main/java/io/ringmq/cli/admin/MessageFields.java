package io.ringmq.cli.admin;

import io.ringmq.cli.format.BodyText;
import io.ringmq.cli.format.MessageJson;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.admin.StoredMessage;
import io.ringmq.client.route.ClientException;
import io.ringmq.remoting.message.PropertyNames;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Converts a stored message to the fields that the commands print. These are the JSON members of {@code consume
 * --json}, which {@code produce --json} reads, plus a few more.
 */
final class MessageFields {
    private static final int PREVIEW_CHARS = 40;
    private static final int PREVIEW_BYTES = 4 * (PREVIEW_CHARS + 1);
    private static final Set<String> PROPERTIES_SHOWN_AS_FIELDS =
            Set.of(PropertyNames.UNIQ_KEY, PropertyNames.TAGS, PropertyNames.KEYS, PropertyNames.SHARDING_KEY);

    private MessageFields() {}

    /**
     * Returns the fields of a message. A body that cannot be decompressed is reported in a field, so that the other
     * messages are still printed.
     */
    static Fields of(StoredMessage message, boolean json) {
        Map<String, String> application = new TreeMap<>();
        Map<String, String> system = new TreeMap<>();
        message.properties()
                .forEach((name, value) -> (PropertyNames.isReserved(name) ? system : application).put(name, value));
        system.keySet().removeAll(PROPERTIES_SHOWN_AS_FIELDS);
        application.keySet().removeAll(PROPERTIES_SHOWN_AS_FIELDS);
        Fields fields = new Fields()
                .with("topic", message.topic())
                .with("ring", message.queue().brokerName())
                .with("queue", message.queue().queueId())
                .with("offset", message.queueOffset())
                .with("id", message.messageId())
                .with("offsetId", message.offsetMessageId())
                .with("bornHost", message.bornHost())
                .with("storedAt", message.storedAt())
                .with("retries", message.reconsumeTimes())
                .with("tag", message.tag())
                .with("keys", message.keys())
                .with("orderingKey", message.properties().get(PropertyNames.SHARDING_KEY))
                .with("properties", application)
                .with("systemProperties", system)
                .with("flag", message.flag())
                .with("priority", MessageJson.priority(message.properties()));
        String key = MessageJson.spacedKey(message.properties().get(PropertyNames.KEYS));
        if (key != null) {
            fields = fields.with("key", key);
        }
        try {
            byte[] body = message.copyBody();
            String text = json ? BodyText.text(ByteBuffer.wrap(body)) : BodyText.readable(ByteBuffer.wrap(body));
            return text == null ? fields.with("bodyBase64", body) : fields.with("body", text);
        } catch (ClientException e) {
            return fields.with("bodyError", e.getMessage());
        }
    }

    /** Returns the beginning of the body, for a table cell. */
    static String preview(StoredMessage message) {
        try {
            byte[] body = message.copyBody();
            return TerminalText.truncate(
                    BodyText.readable(ByteBuffer.wrap(body, 0, Math.min(body.length, PREVIEW_BYTES))), PREVIEW_CHARS);
        } catch (ClientException e) {
            return "(can not be decompressed)";
        }
    }
}
