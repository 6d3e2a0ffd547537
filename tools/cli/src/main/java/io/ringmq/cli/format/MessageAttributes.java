package io.ringmq.cli.format;

import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.producer.Message;
import io.ringmq.remoting.message.PropertyNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a message, other than its body, that a user can set. A null or empty component leaves the message
 * unchanged.
 */
public record MessageAttributes(
        @Nullable String tag,
        List<String> keys,
        @Nullable String orderingKey,
        @Nullable Integer priority,
        Map<String, String> properties) {
    private static final int MAX_SHOWN_CHARS = 40;

    /**
     * Returns a copy of the message with these attributes.
     *
     * @throws IllegalArgumentException if the attributes are not valid for a message
     */
    public Message applyTo(Message message) {
        Message changed = withProperties(message);
        if (orderingKey != null && !orderingKey.isEmpty()) {
            changed = changed.withOrderingKey(orderingKey);
        }
        if (priority != null) {
            changed = changed.withPriority(priority);
        }
        return changed;
    }

    /** Adds tag, keys and properties in one copy, because each method of {@link Message} copies the existing properties. */
    private Message withProperties(Message message) {
        boolean hasTag = tag != null && !tag.isEmpty();
        if (!hasTag && keys.isEmpty() && properties.isEmpty()) {
            return message;
        }
        Map<String, String> all = new HashMap<>(message.properties());
        if (hasTag) {
            all.put(PropertyNames.TAGS, tag);
        }
        if (!keys.isEmpty()) {
            keys.forEach(MessageAttributes::checkKey);
            all.put(PropertyNames.KEYS, keys.size() == 1 ? keys.getFirst() : String.join(" ", keys));
        }
        properties.forEach((name, value) -> {
            checkProperty(name, value);
            all.put(name, value);
        });
        return new Message(message.topic(), message.body(), all, message.flag());
    }

    private static void checkKey(String key) {
        if (key.contains(" ")) {
            throw new IllegalArgumentException("the key '" + TerminalText.truncate(key, MAX_SHOWN_CHARS)
                    + "' has a space, which separates keys; give each key by itself");
        }
    }

    private static void checkProperty(String name, String value) {
        Message.checkPropertyName(name);
        if (value.isEmpty()) {
            throw new IllegalArgumentException("the property '" + TerminalText.truncate(name, MAX_SHOWN_CHARS)
                    + "' is empty, and the protocol carries no empty value; give it one or leave it out");
        }
    }
}
