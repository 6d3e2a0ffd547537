package io.ringmq.client.admin;

import io.ringmq.remoting.body.ReportBody;

/**
 * The statistics of a topic across all its rings.
 *
 * @param messages the number of messages that retention has not deleted
 * @param inPerSecond the recent rate of stored messages
 * @param groups the number of groups that have offsets in the topic
 * @param lag the number of unconsumed messages, summed over all groups
 * @param retention a period such as {@code 30d}, {@code default} for that of the rings, or {@code mixed} if the rings differ
 */
public record TopicSummary(
        String name, long queues, long messages, double inPerSecond, long groups, long lag, String retention) {
    private static final String DEFAULT = "default";

    /** Creates the statistics of a topic that has the retention of its rings. */
    public TopicSummary(String name, long queues, long messages, double inPerSecond, long groups, long lag) {
        this(name, queues, messages, inPerSecond, groups, lag, DEFAULT);
    }

    static TopicSummary of(ReportBody row) {
        return new TopicSummary(
                row.text("name"),
                row.number("queues"),
                row.number("messages"),
                row.real("inPerSecond"),
                row.number("groups"),
                row.number("lag"),
                row.has("retention") ? row.text("retention") : DEFAULT);
    }

    TopicSummary plus(TopicSummary other) {
        return new TopicSummary(
                name,
                queues + other.queues,
                messages + other.messages,
                inPerSecond + other.inPerSecond,
                Math.max(groups, other.groups),
                lag + other.lag,
                retention.equals(other.retention) ? retention : "mixed");
    }
}
