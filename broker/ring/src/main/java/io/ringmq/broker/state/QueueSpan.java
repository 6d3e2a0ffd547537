package io.ringmq.broker.state;

import java.util.List;

/** The messages of a queue from one offset (inclusive) to another (exclusive). */
public record QueueSpan(Topic topic, int queueId, long from, long to) {
    /** Returns the number of messages in spans. */
    public static long messages(List<QueueSpan> spans) {
        return spans.stream().mapToLong(span -> span.to - span.from).sum();
    }

    public QueueSpan startingAt(long offset) {
        return new QueueSpan(topic, queueId, offset, to);
    }
}
