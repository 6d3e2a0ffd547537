package io.ringmq.client.admin;

import io.ringmq.remoting.body.ReportBody;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A description of a topic across all its rings.
 *
 * @param summary the topic's statistics
 * @param settings the settings by ring name, sorted
 * @param queues the queues, sorted by ring and queue id
 */
public record TopicDescription(TopicSummary summary, Map<String, TopicSettings> settings, List<QueueRange> queues) {
    /**
     * The range of messages that a queue holds.
     *
     * @param firstOffset the offset of the oldest message
     * @param endOffset the offset that the next message will get
     * @param firstAt the store time of the oldest message; null if the queue is empty
     * @param lastAt the store time of the newest message; null if the queue is empty
     * @param messages the number of messages, which in a compacted topic can be less than the number of offsets in the
     *     range
     */
    public record QueueRange(
            String ring,
            int queue,
            long firstOffset,
            long endOffset,
            @Nullable Instant firstAt,
            @Nullable Instant lastAt,
            long messages) {
        /** Creates the range of a queue without gaps in its offsets. */
        public QueueRange(
                String ring,
                int queue,
                long firstOffset,
                long endOffset,
                @Nullable Instant firstAt,
                @Nullable Instant lastAt) {
            this(ring, queue, firstOffset, endOffset, firstAt, lastAt, endOffset - firstOffset);
        }

        static QueueRange of(ReportBody item) {
            long offsets = item.number("maxOffset") - item.number("minOffset");
            return new QueueRange(
                    item.text("ring"),
                    item.integer("queue"),
                    item.number("minOffset"),
                    item.number("maxOffset"),
                    RingReports.time(item, "firstAt"),
                    RingReports.time(item, "lastAt"),
                    item.has("messages") ? item.number("messages") : offsets);
        }
    }
}
