package io.ringmq.remoting.cluster;

import io.ringmq.remoting.body.BacklogBody.State;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.message.TopicSizeLimit;
import java.util.Map;

/** The backlogs that a ring may delete after a change, although it would have kept them before. */
public enum BacklogRisk {
    NONE,
    /** Those that are kept only for {@code fileReservedTime}, because no group reads them or their group broadcasts. */
    UNNEEDED,
    ALL;

    /** Returns whether a backlog is at risk, given its topic and the {@linkplain State#label label} of its state. */
    public boolean covers(String topic, String state) {
        boolean isUnneeded = state.equals(State.UNREAD.label())
                ? !topic.equals(TopicNames.CHECKED_TOO_OFTEN)
                : state.equals(State.BROADCASTING.label()) && !TopicNames.isRetry(topic);
        return this == ALL || (this == UNNEEDED && isUnneeded);
    }

    /**
     * Returns the risk of a change of a topic's attributes.
     *
     * @param reservedMs the ring's {@code fileReservedTime}
     * @param defaultMs the ring's {@code defaultTopicRetention}, or {@link TopicRetention#NONE}
     */
    public static BacklogRisk ofChange(
            Map<String, String> before, Map<String, String> requested, long reservedMs, long defaultMs) {
        if (TopicConfig.requestsCompaction(before)) {
            return NONE;
        }
        Map<String, String> after = TopicRetention.translateAliases(before, requested);
        long beforeMs = TopicRetention.parse(before.get(TopicRetention.ATTRIBUTE));
        long afterMs = TopicRetention.parse(after.get(TopicRetention.ATTRIBUTE));
        // No ring knows in advance which messages of a segment are damaged.
        boolean skipsSegment = TopicRetention.newlySkipped(before, after).stream()
                .anyMatch(label -> label.startsWith(TopicRetention.SEGMENT_LABEL_PREFIX));
        if (maxAgeMs(afterMs, defaultMs) < maxAgeMs(beforeMs, defaultMs)
                || TopicSizeLimit.loweredTo(before, after) != null
                || LiteTopics.expiresSooner(before, after)
                || skipsSegment) {
            return ALL;
        }
        return afterMs == TopicRetention.NONE && beforeMs > reservedMs ? UNNEEDED : NONE;
    }

    private static long maxAgeMs(long ownMs, long defaultMs) {
        long ms = ownMs == TopicRetention.NONE ? defaultMs : ownMs;
        return ms == TopicRetention.NONE ? Long.MAX_VALUE : ms;
    }
}
