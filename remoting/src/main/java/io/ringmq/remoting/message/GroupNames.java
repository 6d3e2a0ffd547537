package io.ringmq.remoting.message;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The rules for the names of producer and consumer groups. */
public final class GroupNames {
    /** The maximum length of a group name, in characters. */
    public static final int MAX_LENGTH = 120;

    public static final String SYSTEM_PREFIX = "CID_RMQ_SYS_";

    /** The names that clients forbid their users, because two programs would share them by accident. */
    public static final String DEFAULT_PRODUCER = "DEFAULT_PRODUCER";

    public static final String DEFAULT_CONSUMER = "DEFAULT_CONSUMER";

    /** The group that readers without a group use in their pulls. Every broker has it, including RocketMQ's. */
    public static final String READERS = "TOOLS_CONSUMER";

    /** No group has a name with this prefix, because names cannot contain a colon. */
    private static final String EXPIRED_PREFIX = "expired:";

    private GroupNames() {}

    /** Returns the id of an expired group. A ring stores only the {@linkplain NameHash hash} of such a group's name. */
    public static String expiredId(String group) {
        return expiredId(NameHash.of(group));
    }

    public static String expiredId(long hash) {
        return EXPIRED_PREFIX + HexFormat.of().toHexDigits(hash);
    }

    public static boolean isExpiredId(String text) {
        return text.startsWith(EXPIRED_PREFIX) && text.matches(EXPIRED_PREFIX + "[0-9a-f]{16}");
    }

    /** Returns the hash of a group's name, given that name or the group's {@linkplain #expiredId id}. */
    public static long hash(String nameOrId) {
        return isExpiredId(nameOrId)
                ? HexFormat.fromHexDigitsToLong(nameOrId, EXPIRED_PREFIX.length(), nameOrId.length())
                : NameHash.of(nameOrId);
    }

    /** Returns whether the group belongs to the brokers rather than to a user. */
    public static boolean isSystem(String group) {
        return group.startsWith(SYSTEM_PREFIX);
    }

    /**
     * Returns why clients may not change the progress of a group, or null if they may. Brokers keep some of their own
     * progress in system groups.
     */
    public static @Nullable String reasonProgressReadOnly(String group) {
        return isSystem(group)
                ? "group " + group + " belongs to the brokers, and so does its progress; name a group of your own"
                : reasonInvalid(group);
    }

    /** Returns why the group name is invalid, or null if it is valid. */
    public static @Nullable String reasonInvalid(String group) {
        return NameRule.reasonInvalid("group", group, MAX_LENGTH);
    }
}
