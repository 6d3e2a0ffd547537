package io.ringmq.broker.state;

import io.ringmq.broker.state.KeptMessages.Size;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.function.ToLongFunction;

/** The messages of a queue from one offset (inclusive) to another (exclusive). Before its start, those are the {@link KeptMessages}. */
public record QueueSpan(Topic topic, int queueId, long from, long to) {
    /** Returns the number of messages in spans. */
    public static long messages(List<QueueSpan> spans) {
        return spans.stream()
                .mapToLong(span -> span.measure(Size::messages, (first, end) -> end - first))
                .sum();
    }

    /** Adds up a measure of the kept messages and one of the consecutive offsets after them. */
    long measure(ToLongFunction<Size> ofKept, LongBinaryOperator ofRange) {
        KeptMessages kept = topic.kept(queueId);
        long first = kept == null ? from : Math.max(from, Math.min(to, kept.start()));
        return (kept == null ? 0 : ofKept.applyAsLong(kept.measure(from, first))) + ofRange.applyAsLong(first, to);
    }

    public QueueSpan startingAt(long offset) {
        return new QueueSpan(topic, queueId, offset, to);
    }
}
