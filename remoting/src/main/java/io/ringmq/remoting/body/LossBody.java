package io.ringmq.remoting.body;

import io.ringmq.remoting.message.GroupNames;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;

/**
 * A row in the response to LIST_LOSSES: the messages of a topic that one ring has deleted for one reason before a group had finished them.
 *
 * @param group the group's name, the id of an expired group whose name is unknown, {@link Holder#NOBODY} for transactions that were
 *     given up, or {@link #OTHERS}
 * @param topic the topic's name, or {@link #OTHERS}
 * @param firstMs the time of the first loss since the last dismissal
 * @param lastMs the time of the latest loss
 * @param sequence rises in a ring with each loss
 */
public record LossBody(
        String group, String topic, Reason reason, long messages, long firstMs, long lastMs, long sequence) {
    /** Stands for the groups and topics of the losses beyond those that a ring records one by one. */
    public static final String OTHERS = "*";

    /** Why messages were deleted. Rings store the names. */
    public enum Reason {
        /** The topic's own retention. */
        RETENTION,
        /** The ring's {@code defaultTopicRetention}. */
        DEFAULT_RETENTION,
        /** The topic's size limit, with which it drops its oldest messages. */
        SIZE_LIMIT,
        PURGE,
        /** The expiration of a lite topic. */
        LITE_EXPIRATION,
        /** The group had expired, and the disks were nearly full. */
        DISK_FULL,
        /** The leader had deleted the messages before the ring recorded losses. */
        BEFORE_UPGRADE;

        /** Returns the name that tools show, such as {@code size-limit}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns whether this is a loss of a group, under its name or its id as an expired group. */
    public boolean isOf(String name) {
        return group.equals(name) || group.equals(GroupNames.expiredId(name));
    }

    public static List<LossBody> decodeList(ByteBuffer json) {
        return JsonIn.decode("List<Loss>", json, in -> in.list(TypeReader.of(LossBody.class)));
    }

    public static byte[] encode(List<LossBody> losses) {
        return new JsonOut().value(losses).toBytes();
    }
}
