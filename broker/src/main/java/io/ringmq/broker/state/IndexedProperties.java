package io.ringmq.broker.state;

import io.ringmq.store.key.KeyHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The properties by which a message is found: TAGS, KEYS and UNIQ_KEY, looked up in one pass. Where a name comes more than
 * once, the first one counts. Reads from the message as long as it is used.
 */
public final class IndexedProperties {
    /** Words of KEYS by which one message is found. The leader refuses more; a log may hold more from release 0.1.0. */
    public static final int MAX_KEYS = 4_096;

    private static final byte[] TAGS = "TAGS\1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEYS = "KEYS\1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] UNIQUE_KEY = "UNIQ_KEY\1".getBytes(StandardCharsets.US_ASCII);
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

    /** @param message the properties are what lies between its position and limit; not changed */
    IndexedProperties(ByteBuffer message) {
        this.message = message;
        int start = message.position();
        while (start < message.limit()) {
            int end = endOf(start, message.limit(), PROPERTY_END);
            take(start, end);
            start = end + 1;
        }
    }

    private void take(int start, int end) {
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

    /** {@link String#hashCode} of the tag, 0 if it is absent or empty. */
    public long tagHash() {
        if (tags == ABSENT) {
            return 0;
        }
        return text(tags, tagsEnd).hashCode();
    }

    /**
     * Visits the hashes of the keys: the unique id, and the first {@value #MAX_KEYS} words of KEYS.
     *
     * @param seed of the message's topic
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

    /** All of KEYS; empty if it is absent. */
    public String wholeKeys() {
        return keys == ABSENT ? "" : text(keys, keysEnd);
    }

    /** All properties. */
    public String text() {
        return text(message.position(), message.limit());
    }

    private String text(int from, int to) {
        byte[] bytes = new byte[to - from];
        message.get(from, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** The unique id, null if there is none. */
    public @Nullable ClientMessageId uniqueId() {
        return uniqueKey == ABSENT ? null : ClientMessageId.of(uniqueKeyBytes());
    }

    /** Whether this is the unique id. */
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
