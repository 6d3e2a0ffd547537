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
 * @param size the space that the topic takes
 */
public record TopicDescription(
        TopicSummary summary, Map<String, TopicSettings> settings, List<QueueRange> queues, Size size) {

    /** Creates a description whose size is unknown. */
    public TopicDescription(TopicSummary summary, Map<String, TopicSettings> settings, List<QueueRange> queues) {
        this(summary, settings, queues, new Size(null, null));
    }

    /**
     * The space that a topic takes. A value is null if a ring has not reported it.
     *
     * @param localBytes its messages' size on one replica of each ring
     * @param archivedBytes the compressed size of its archive, which may have some of the same messages
     */
    public record Size(@Nullable Long localBytes, @Nullable Long archivedBytes) {
        static Size of(ReportBody row) {
            return new Size(number(row, "bytes"), number(row, "archivedBytes"));
        }

        private static @Nullable Long number(ReportBody row, String name) {
            return row.has(name) ? Long.valueOf(row.number(name)) : null;
        }

        Size plus(Size other) {
            return new Size(sum(localBytes, other.localBytes), sum(archivedBytes, other.archivedBytes));
        }

        private static @Nullable Long sum(@Nullable Long a, @Nullable Long b) {
            return a == null || b == null ? null : Long.valueOf(a + b);
        }
    }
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
