package io.ringmq.remoting.message;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The names of lite topics, and the attributes of their parent topic. */
public final class LiteTopics {
    public static final int MAX_NAME_CHARS = 64;

    /** The attribute that holds the type of a topic's messages. A parent has the value {@link #TYPE}. */
    public static final String TYPE_ATTRIBUTE = "message.type";

    public static final String TYPE = "LITE";

    /** The attribute with the minutes after its last send at which a lite topic expires. 0 and -1 mean never. */
    public static final String EXPIRATION = "lite.topic.expiration";

    public static final int MAX_EXPIRATION_MINUTES = 43_200;

    /** The queue of a parent that stores all its messages. */
    public static final int QUEUE_ID = 0;

    private LiteTopics() {}

    /** Returns why a text is not the name of a lite topic, or null if it is one. This rule is part of {@code apply}. */
    public static @Nullable String reasonInvalid(String name) {
        boolean valid = !name.isEmpty() && name.length() <= MAX_NAME_CHARS;
        for (int i = 0; valid && i < name.length(); i++) {
            char c = name.charAt(i);
            valid = c == '_' || c == '-' || (c < 0x80 && Character.isLetterOrDigit(c));
        }
        return valid
                ? null
                : "the name of a lite topic has 1 to " + MAX_NAME_CHARS + " of the characters A-Z, a-z, 0-9, _ and -";
    }

    /** Returns whether the attributes of a topic ask for a parent of lite topics. */
    public static boolean requestsParent(Map<String, String> attributes) {
        return TYPE.equals(attributes.get(TYPE_ATTRIBUTE));
    }

    /** Returns whether a change of a topic's attributes may delete lite topics that would have stayed. */
    public static boolean expiresSooner(Map<String, String> before, Map<String, String> after) {
        int was = expirationMinutes(before);
        int is = expirationMinutes(after);
        return requestsParent(before) && is > 0 && (was <= 0 || is < was);
    }

    /** Returns the expiration of a parent's lite topics, 0 if they do not expire, or -1 if the attribute is invalid. */
    public static int expirationMinutes(Map<String, String> attributes) {
        String value = attributes.getOrDefault(EXPIRATION, "0");
        int minutes = value.matches("-1|\\d{1,5}") ? Math.max(0, Integer.parseInt(value)) : -1;
        return minutes > MAX_EXPIRATION_MINUTES ? -1 : minutes;
    }
}
