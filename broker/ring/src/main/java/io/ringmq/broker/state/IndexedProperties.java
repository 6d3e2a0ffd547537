package io.ringmq.broker.state;

import io.ringmq.store.key.KeyHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Locates the indexed properties of a message, TAGS, KEYS and UNIQ_KEY, in one pass. If a name occurs more than once,
 * the first occurrence counts. An instance reads from the message's buffer for as long as it is used.
 */
public final class IndexedProperties {
    /**
     * The maximum number of words of KEYS that are indexed per message. The leader refuses more, but a log from release
     * 0.1.0 may contain more.
     */
    public static final int MAX_KEYS = 4_096;

    private static final byte[] TAGS = "TAGS\1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEYS = "KEYS\1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] UNIQUE_KEY = "UNIQ_KEY\1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LITE_TOPIC = "__LITE_TOPIC\1".getBytes(StandardCharsets.US_ASCII);
    private static final byte PROPERTY_END = 2;
    private static final byte KEY_END = ' ';
    private static final int ABSENT = -1;

    private final ByteBuffer message;
    private int tags = ABSENT;
    private int tagsEnd = ABSENT;
    private int keys = ABSENT;
    private int keysEnd = ABSENT;
    private int uniqueKey = ABSENT;
    private int uniqueKeyEnd = ABSENT;

    /**
     * Parses the properties.
     *
     * @param message a buffer with the properties between its position and limit; it is not modified
     */
    IndexedProperties(ByteBuffer message) {
        this.message = message;
        int start = message.position();
        while (start < message.limit()) {
            int end = endOf(start, message.limit(), PROPERTY_END);
            parseEntry(start, end);
            start = end + 1;
        }
    }

    private void parseEntry(int start, int end) {
        if (tags == ABSENT && startsWith(start, end, TAGS)) {
            tags = start + TAGS.length;
            tagsEnd = end;
        } else if (keys == ABSENT && startsWith(start, end, KEYS)) {
            keys = start + KEYS.length;
            keysEnd = end;
        } else if (uniqueKey == ABSENT && startsWith(start, end, UNIQUE_KEY)) {
            uniqueKey = start + UNIQUE_KEY.length;
            uniqueKeyEnd = end;
        }
    }

    /** Returns the {@link String#hashCode} of the tag, or 0 if the tag is absent or empty. */
    public long tagHash() {
        if (tags == ABSENT) {
            return 0;
        }
        return text(tags, tagsEnd).hashCode();
    }

    /**
     * Visits the hashes of the keys: the unique id and the first {@value #MAX_KEYS} words of KEYS.
     *
     * @param seed the hash seed of the message's topic
     */
    void forEachKey(long seed, LongConsumer visitor) {
        visitKey(seed, uniqueKey, uniqueKeyEnd, visitor);
        int start = keys;
        int words = 0;
        while (start < keysEnd && words < MAX_KEYS) {
            int end = endOf(start, keysEnd, KEY_END);
            words += end > start ? 1 : 0;
            visitKey(seed, start, end, visitor);
            start = end + 1;
        }
    }

    private void visitKey(long seed, int from, int to, LongConsumer visitor) {
        if (from < to) {
            visitor.accept(KeyHash.of(seed, message, from, to));
        }
    }

    /** Returns the complete value of KEYS, or an empty string if it is absent. */
    public String keysText() {
        return keys == ABSENT ? "" : text(keys, keysEnd);
    }

    /** Returns the name of the message's lite topic, or an empty string if it has none. */
    public String liteTopic() {
        int start = message.position();
        while (start < message.limit()) {
            int end = endOf(start, message.limit(), PROPERTY_END);
            if (startsWith(start, end, LITE_TOPIC)) {
                return text(start + LITE_TOPIC.length, end);
            }
            start = end + 1;
        }
        return "";
    }

    /** Returns all properties as text. */
    public String text() {
        return text(message.position(), message.limit());
    }

    private String text(int from, int to) {
        byte[] bytes = new byte[to - from];
        message.get(from, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Returns the unique id, or null if there is none. */
    public @Nullable ClientMessageId uniqueId() {
        return uniqueKey == ABSENT ? null : ClientMessageId.of(uniqueKeyBytes());
    }

    /** Returns whether the message has this unique id. */
    public boolean hasUniqueId(byte[] id) {
        return uniqueKey != ABSENT && uniqueKeyBytes().equals(ByteBuffer.wrap(id));
    }

    private ByteBuffer uniqueKeyBytes() {
        return message.slice(uniqueKey, uniqueKeyEnd - uniqueKey);
    }

    private int endOf(int from, int to, byte separator) {
        int end = from;
        while (end < to && message.get(end) != separator) {
            end++;
        }
        return end;
    }

    private boolean startsWith(int start, int end, byte[] name) {
        if (end - start < name.length) {
            return false;
        }
        for (int i = 0; i < name.length; i++) {
            if (message.get(start + i) != name[i]) {
                return false;
            }
        }
        return true;
    }
}
