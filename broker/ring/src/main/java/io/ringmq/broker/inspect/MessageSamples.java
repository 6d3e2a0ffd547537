package io.ringmq.broker.inspect;

import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.group.Subscription;
import io.ringmq.broker.message.Retry;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.Lag;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.server.explain.GroupFacts.Retries;
import io.ringmq.server.explain.GroupFacts.UnmatchedFilter;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks at a few messages, to see whether a filter matches and how often retries have failed. Serves one response. */
final class MessageSamples {
    private static final Logger LOG = LoggerFactory.getLogger(MessageSamples.class);

    private static final int MAX_READ_BYTES = 8 << 20;
    private static final int MAX_QUEUES = 16;
    private static final int ENTRIES_PER_QUEUE = 500;
    private static final int MESSAGES_PER_QUEUE = 16;
    private static final int MAX_TAGS = 5;
    private static final int MAX_TAG_CHARS = 60;
    private static final int MAX_RETRIES = 16;
    private static final long RECENT_DEAD_LETTERS_MS = 600_000;

    /** The charge for a read by position, which fetches the message's whole log entry. */
    private static final int ENTRY_COST_BYTES = 128 << 10;

    private final SharedState view;
    private final StoredMessages stored;
    private final FilterCompiler filters;
    private long readBytes;

    MessageSamples(SharedState view, StoredMessages stored, FilterCompiler filters) {
        this.view = view;
        this.stored = stored;
        this.filters = filters;
    }

    /** Returns the filter of a subscription, or null if it is invalid. */
    static @Nullable MessageFilter compile(FilterCompiler filters, Subscription subscription) {
        try {
            return filters.compile(subscription.topic(), subscription.expressionType(), subscription.expression());
        } catch (RefusedException e) {
            LOG.debug("the filter of {} is invalid, which its client has been told", subscription.topic(), e);
            return null;
        }
    }

    /** Returns null if the filter matches one of the topic's newest messages. */
    @Nullable
    UnmatchedFilter unmatched(Subscription subscription, boolean withTags) {
        MessageFilter filter = compile(filters, subscription);
        if (filter == null) {
            return null;
        }
        String topic = subscription.topic();
        List<QueueEntry> newest = Arrays.stream(view.usedQueues(topic))
                .limit(MAX_QUEUES)
                .mapToObj(
                        queue -> newest(topic, queue, filter.readsMessages() ? MESSAGES_PER_QUEUE : ENTRIES_PER_QUEUE))
                .flatMap(List::stream)
                .toList();
        for (QueueEntry entry : newest) {
            if (filter.mayMatch(entry.tagHash())) {
                ByteBuffer message = filter.readsMessages() ? read(entry) : null;
                if (message == null || filter.matches(message, 0)) {
                    return null;
                }
            }
        }
        return new UnmatchedFilter(
                GroupInspector.filterOf(subscription), newest.size(), withTags ? tags(newest) : List.of());
    }

    private List<QueueEntry> newest(String topic, int queue, int count) {
        long end = view.maxOffset(topic, queue);
        long from = Math.max(view.firstInLog(topic, queue), end - count);
        return from >= end ? List.of() : view.read(topic, queue, from, count);
    }

    private List<String> tags(List<QueueEntry> entries) {
        Set<Long> hashes = new HashSet<>();
        return entries.stream()
                .filter(entry -> entry.tagHash() != 0 && hashes.add(entry.tagHash()))
                .limit(MAX_TAGS)
                .map(this::read)
                .filter(Objects::nonNull)
                .map(message -> MessageProperties.find(MessageLayout.properties(message, 0), PropertyNames.TAGS))
                .filter(Objects::nonNull)
                .map(tag -> tag.substring(0, Math.min(tag.length(), MAX_TAG_CHARS)))
                .toList();
    }

    /** Returns null if the limit on reads is reached, or the message cannot be read now. */
    private @Nullable ByteBuffer read(QueueEntry entry) {
        return read(entry.sizeBytes(), () -> stored.read(List.of(entry)));
    }

    private @Nullable ByteBuffer read(int costBytes, Supplier<@Nullable ByteBuffer> reading) {
        if (readBytes >= MAX_READ_BYTES) {
            return null;
        }
        readBytes += costBytes;
        try {
            return reading.get();
        } catch (RefusedException | OffsetRemovedException e) {
            LOG.debug("a message is left out of a sample", e);
            return null;
        }
    }

    private boolean isUnfinished(String group, String topic, Lag lag, QueueEntry entry) {
        PopProgress popped = view.popProgress(group, topic, lag.queueId());
        return popped == null || entry.queueOffset() == lag.next() || entry.queueOffset() >= popped.endOffset();
    }

    /** Returns null if no message of the group waits for a retry or has lately become a dead letter. */
    @Nullable
    Retries retries(String group, MessageCounts counts, Map<String, Long> lags, long nowMs, Visibility visibility) {
        List<String> topics = lags.keySet().stream()
                .filter(topic -> TopicNames.isRetry(topic) && lags.getOrDefault(topic, 0L) > 0)
                .toList();
        long waiting =
                topics.stream().mapToLong(topic -> lags.getOrDefault(topic, 0L)).sum();
        long deadLetters = DeadLetterMarks.open(view, group, Long.MAX_VALUE)
                - DeadLetterMarks.open(view, group, nowMs - RECENT_DEAD_LETTERS_MS);
        if (waiting == 0 && deadLetters <= 0) {
            return null;
        }
        // The longer a retry has waited, the higher its delay level.
        Stream<@Nullable ByteBuffer> delayed = counts.delayedRetries(group)
                .sorted(Comparator.comparingLong(Retry::physicalOffset))
                .limit(MAX_RETRIES)
                .map(retry -> read(ENTRY_COST_BYTES, () -> stored.at(retry.physicalOffset())));
        Stream<@Nullable ByteBuffer> queued = topics.stream()
                .flatMap(topic -> view.lags(group, topic)
                        .flatMap(lag -> view.read(topic, lag.queueId(), lag.next(), MAX_RETRIES).stream()
                                .filter(entry -> isUnfinished(group, topic, lag, entry))))
                .limit(MAX_RETRIES)
                .map(this::read);
        WireMessage worst = Stream.concat(delayed, queued)
                .filter(Objects::nonNull)
                .map(MessageLayout::read)
                .max(Comparator.comparingInt(WireMessage::reconsumeTimes))
                .orElse(null);
        Retry retry = worst == null ? null : Retry.of(worst);
        boolean isVisible =
                worst != null && retry != null && !retry.topic().isEmpty() && visibility.topic(retry.topic());
        return new Retries(
                waiting,
                worst == null ? 0 : worst.reconsumeTimes(),
                isVisible ? Objects.requireNonNull(retry).topic() : null,
                isVisible
                        ? MessageProperties.find(Objects.requireNonNull(worst).properties(), PropertyNames.UNIQ_KEY)
                        : null,
                Math.max(0, deadLetters));
    }
}
