package io.ringmq.remoting.message;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The property string of a message.
 *
 * <pre>
 * name 0x01 value 0x02 name 0x01 value 0x02 ...
 * </pre>
 *
 * The last separator may be missing when read and is always written. As in stock clients, an entry without a name or
 * without a value does not count, and a value may contain 0x01. Everything here takes time in proportion to the text.
 */
public final class MessageProperties {
    public static final char NAME_VALUE_SEPARATOR = '\u0001';
    public static final char ENTRY_SEPARATOR = '\u0002';

    /** The maximum size in bytes of a message's property string. */
    public static final int MAX_BYTES = Short.MAX_VALUE;

    private MessageProperties() {}

    /** Returns the entries in order. If a name occurs more than once, the last value wins. */
    public static Map<String, String> parse(String encoded) {
        return parse(encoded, any -> true);
    }

    /** Like {@link #parse(String)}, but returns only the entries whose first character passes a test. */
    public static Map<String, String> parse(String encoded, IntPredicate initial) {
        Map<String, String> properties = new LinkedHashMap<>();
        forEach(encoded, initial, properties::put);
        return properties;
    }

    /** Passes on the entries that {@link #parse(String, IntPredicate)} reads, in order and with repeated names. */
    public static void forEach(String encoded, IntPredicate initial, BiConsumer<String, String> action) {
        int start = 0;
        while (start < encoded.length()) {
            int end = entryEnd(encoded, start);
            int separator = initial.test(encoded.charAt(start)) ? nameEnd(encoded, start, end) : start;
            if (separator > start && separator < end - 1) {
                action.accept(encoded.substring(start, separator), encoded.substring(separator + 1, end));
            }
            start = end + 1;
        }
    }

    /**
     * Returns the property string of these entries, in the map's order.
     *
     * @throws IllegalArgumentException if a name is empty, or a name or value contains a separator that would end it
     */
    public static String encode(Map<String, String> properties) {
        StringBuilder encoded = new StringBuilder(properties.size() * 32);
        properties.forEach((name, value) -> append(encoded, name, value));
        return encoded.toString();
    }

    /** Returns the value of the first entry with that name, or null if there is none. */
    public static @Nullable String find(String encoded, String name) {
        int start = entryStart(encoded, name, 0);
        return start < 0 ? null : encoded.substring(start + name.length() + 1, entryEnd(encoded, start));
    }

    /** Returns the property string with this entry appended and any old entry of that name removed. */
    public static String with(String encoded, String name, String value) {
        StringBuilder changed = new StringBuilder(encoded.length() + name.length() + value.length() + 3);
        changed.append(without(encoded, name));
        if (changed.length() > 0 && changed.charAt(changed.length() - 1) != ENTRY_SEPARATOR) {
            changed.append(ENTRY_SEPARATOR);
        }
        append(changed, name, value);
        return changed.toString();
    }

    /** Returns the property string without the entries of that name. */
    public static String without(String encoded, String name) {
        int found = entryStart(encoded, name, 0);
        if (found < 0) {
            return encoded;
        }
        StringBuilder rest = new StringBuilder(encoded.length());
        int kept = 0;
        while (found >= 0) {
            rest.append(encoded, kept, found);
            kept = Math.min(entryEnd(encoded, found) + 1, encoded.length());
            found = entryStart(encoded, name, kept);
        }
        return rest.append(encoded, kept, encoded.length()).toString();
    }

    /** Returns the hash that consume queues and tag subscriptions compare: Java's string hash, or 0 without a tag. */
    public static int tagHash(@Nullable String tag) {
        return tag == null ? 0 : tag.hashCode();
    }

    private static int entryStart(String encoded, String name, int from) {
        int start = from;
        while (start < encoded.length()) {
            int separator = start + name.length();
            if (encoded.startsWith(name, start)
                    && separator < encoded.length()
                    && encoded.charAt(separator) == NAME_VALUE_SEPARATOR) {
                return start;
            }
            start = entryEnd(encoded, start) + 1;
        }
        return -1;
    }

    /**
     * Returns the end of the entry that begins at {@code start}: the index of its separator, or the length of the
     * string.
     */
    public static int entryEnd(String encoded, int start) {
        int end = encoded.indexOf(ENTRY_SEPARATOR, start);
        return end < 0 ? encoded.length() : end;
    }

    /**
     * Returns the end of the name of the entry from {@code start} to {@code end}: the index of its separator, or {@code
     * end}.
     */
    public static int nameEnd(String encoded, int start, int end) {
        int nameEnd = start;
        while (nameEnd < end && encoded.charAt(nameEnd) != NAME_VALUE_SEPARATOR) {
            nameEnd++;
        }
        return nameEnd;
    }

    private static void append(StringBuilder encoded, String name, String value) {
        if (name.isEmpty()
                || name.indexOf(NAME_VALUE_SEPARATOR) >= 0
                || name.indexOf(ENTRY_SEPARATOR) >= 0
                || value.indexOf(ENTRY_SEPARATOR) >= 0) {
            throw new IllegalArgumentException("property '" + name
                    + "' has no name, or U+0002 in its name or value, or U+0001 in its name; rename or encode it");
        }
        encoded.append(name).append(NAME_VALUE_SEPARATOR).append(value).append(ENTRY_SEPARATOR);
    }
}
