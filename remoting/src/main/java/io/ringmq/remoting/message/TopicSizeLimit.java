package io.ringmq.remoting.message;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The most that a topic's messages may take on a replica of one ring, as its attributes state it.
 *
 * @param dropsOldest whether the oldest messages give way even if they are needed. Otherwise sends are refused
 */
public record TopicSizeLimit(long bytes, boolean dropsOldest) {
    /** The attribute with the limit, as a number of bytes. */
    public static final String ATTRIBUTE = "ringmq.sizeLimit";

    /** The attribute that is {@link #REFUSE}, which is the default, or {@link #DROP_OLDEST}. */
    public static final String WHEN_FULL = "ringmq.whenFull";

    public static final String REFUSE = "refuse";
    public static final String DROP_OLDEST = "drop-oldest";
    public static final long MIN_BYTES = 1 << 20;

    /** Returns the limit in a topic's attributes, or null if they have no valid one. */
    public static @Nullable TopicSizeLimit of(Map<String, String> attributes) {
        String bytes = attributes.get(ATTRIBUTE);
        return bytes == null || problem(attributes) != null
                ? null
                : new TopicSizeLimit(Long.parseLong(bytes), DROP_OLDEST.equals(attributes.get(WHEN_FULL)));
    }

    /** Returns the size above which a change of attributes makes a topic drop messages that it would have kept, or null. */
    public static @Nullable Long loweredTo(Map<String, String> before, Map<String, String> after) {
        TopicSizeLimit from = of(before);
        TopicSizeLimit to = of(after);
        return to != null && to.dropsOldest && (from == null || !from.dropsOldest || to.bytes < from.bytes)
                ? Long.valueOf(to.bytes)
                : null;
    }

    /** Returns what is wrong with these two attributes, or null. */
    public static @Nullable String problem(Map<String, String> attributes) {
        String bytes = attributes.get(ATTRIBUTE);
        String whenFull = attributes.get(WHEN_FULL);
        if (bytes == null) {
            return whenFull == null
                    ? null
                    : "the choice of what a full topic does (" + WHEN_FULL + ") has no effect without a size limit ("
                            + ATTRIBUTE + "); set one too, or leave out the choice";
        }
        if (!bytes.matches("[0-9]{1,18}") || Long.parseLong(bytes) < MIN_BYTES) {
            return "a size limit (" + ATTRIBUTE + ") is a number of bytes, at least " + MIN_BYTES + ", which is 1 MiB";
        }
        return whenFull == null || whenFull.equals(REFUSE) || whenFull.equals(DROP_OLDEST)
                ? null
                : "the attribute " + WHEN_FULL + " is " + REFUSE + " or " + DROP_OLDEST;
    }
}
