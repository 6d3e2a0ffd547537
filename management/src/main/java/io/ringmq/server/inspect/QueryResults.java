package io.ringmq.server.inspect;

import io.ringmq.remoting.body.StorageBody.Forecast;
import io.ringmq.server.inspect.RecordJson.Int64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The responses of a ring to the console's queries. Their items appear unchanged in the HTTP API, so a field may be
 * added, but never changed or removed.
 */
public final class QueryResults {
    private QueryResults() {}

    /**
     * The statistics of a replica. Only a leader reports totals.
     *
     * @param ownOnly whether they cover only the caller's topics and groups, because the caller may not see the entire
     *     ring
     */
    public record Summary(
            String node,
            double inPerSecond,
            double outPerSecond,
            @Nullable Long usedBytes,
            @Nullable Long freeBytes,
            @Nullable Totals totals,
            @Nullable Storage storage,
            boolean ownOnly) {}

    /**
     * What a ring's leader knows about its disks. Release 0.4.0 does not report it.
     *
     * @param refusedTopics the largest few
     * @param lostMessages those whose loss nobody has dismissed
     */
    public record Storage(String ring, @Nullable Forecast forecast, List<String> refusedTopics, long lostMessages) {}

    /** The totals of a ring. */
    public record Totals(
            long topics,
            long groups,
            long lag,
            long deadLetters,
            @Nullable Long timers,
            @Nullable Long transactions) {}

    /**
     * The first rows of a list.
     *
     * @param namesHash a hash of all names in the list, which is equal in rings that have the same names
     */
    public record Listing<R>(List<R> rows, int total, long namesHash) {}

    /** A topic or group with one page of its {@code total} queues. */
    public record Detail<R, Q>(R row, List<Q> queues, int total) {}

    /** A queue of a topic. */
    public record QueueSpan(
            String ring,
            int queue,
            boolean readable,
            boolean writable,
            @Int64 long minOffset,
            @Int64 long maxOffset,
            @Nullable Long firstAt,
            @Nullable Long lastAt,
            @Nullable Long messages) {}

    /** A group's progress in one queue. */
    public record QueueLag(
            String ring,
            String topic,
            int queue,
            @Int64 long minOffset,
            @Int64 long maxOffset,
            @Int64 @Nullable Long offset,
            long lag,
            @Nullable Long lagMs,
            boolean expired) {}

    /** One page of a group's {@code total} connected consumers. */
    public record Consumers(
            @Nullable String model, List<TopicSubscription> subscriptions, List<Client> clients, int total) {}

    /** A group's subscription to a topic. */
    public record TopicSubscription(String topic, String type, String expression) {}

    /** A connected consumer. */
    public record Client(String id, String address, String language, int version) {}

    /** The effect of an offset reset on the queues of a topic. */
    public record OffsetResets(List<OffsetReset> queues) {}

    /** The effect of an offset reset on one queue. */
    public record OffsetReset(
            String ring,
            int queue,
            @Int64 @Nullable Long from,
            @Int64 long to,
            long again,
            long skipped) {}

    /**
     * Messages in log order.
     *
     * @param end the last log position that the query could see, inclusive
     * @param scanned where the scan of a topic ended; null for a queue
     */
    public record MessageBatch(
            List<MessageView> messages,
            boolean more,
            long end,
            @Nullable ScanEnd scanned) {}

    /**
     * The last message that a scan has examined, whether or not it matched.
     *
     * @param position the log position past which the scan continues
     * @param storedAt the store time of the message; 0 if the scan found none
     */
    public record ScanEnd(long position, long storedAt) {}

    /** A message and the log entry that holds it. */
    public record LoggedMessage(MessageView message, long logIndex, long term) {
        /** The index of a message that survives only as a row of a compacted topic. Its term is 0. */
        public static final long NO_ENTRY = 0;
    }

    /** The first few of {@code total} timed messages or transactions. */
    public record Backlog(List<Waiting> items, long total) {}

    /** A timed message or an open transaction. */
    public record Waiting(
            String ring,
            @Int64 long position,
            String topic,
            @Nullable String id,
            long bornAt,
            int bytes,
            long dueAt,
            @Nullable String producerGroup,
            @Nullable Integer checks,
            boolean recallable) {}

    /**
     * The result of a search among timed messages or transactions.
     *
     * @param resumeAt the due time at which the search stopped, because it had enough matches or reached its work
     *     limit; null if it scanned everything
     */
    public record Matches(List<Waiting> items, @Nullable Long resumeAt) {}

    /**
     * A ring's {@link Matches}, with what a tool needs to read on among messages of one due time. Release 0.4.0 sends only those.
     *
     * @param counted the number of matches that are not among the items
     * @param resumePosition the position of the message at which the search stopped
     */
    public record WaitingPage(
            List<Waiting> items,
            long counted,
            @Nullable Long resumeAt,
            @Nullable Long resumePosition) {}

    /** A timed message or an open transaction with its content. */
    public record WaitingDetail(Waiting waiting, MessageView message) {}

    /** The settings of a ring on a node. */
    public record Configuration(String node, List<SettingValue> settings) {}

    /** A setting on a node. */
    public record SettingValue(
            String key,
            @Nullable String group,
            String meaning,
            @Nullable String defaultValue,
            boolean perNode,
            boolean live,
            String value,
            String source) {}
}
