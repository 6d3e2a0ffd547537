package io.ringmq.server.explain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one replica knows about a consumer group: the response to EXPLAIN_GROUP. All times are ages in milliseconds, so that
 * the facts of different nodes can be compared.
 *
 * @param allMembers false if {@code members} is cut off
 * @param joinsMs the times since members joined, including those that have left; null from release 0.4.0
 * @param failedLogins null from release 0.4.0
 * @param progress the replicated state; null unless this replica leads
 */
public record GroupFacts(
        boolean oneAddress,
        List<Member> members,
        boolean allMembers,
        List<Reader> readers,
        List<QueueRead> reads,
        List<Denial> denials,
        List<QuotaUse> quotas,
        List<Conflict> conflicts,
        @Nullable List<Long> joinsMs,
        @Nullable List<FailedLogin> failedLogins,
        @Nullable Progress progress) {

    /** A queue id that stands for a whole topic, in the group's last pop. */
    public static final int ANY_QUEUE = -1;

    /** The age from which a backlog is worth explaining. Stock consumers commit within 10 s. */
    public static final long BEHIND_MS = 20_000;

    /** Stands for a name that is unknown, or that the user may not see. */
    public static final String UNKNOWN = "?";

    /** The header of the request. */
    public record Query(String consumerGroup) {}

    /**
     * A consumer that has sent a heartbeat.
     *
     * @param formerAddress the connection that had this client id before, if it was still open then
     * @param broadcasts null if that is unknown
     */
    public record Member(
            String id,
            String address,
            @Nullable String formerAddress,
            @Nullable String user,
            String language,
            long joinedMs,
            @Nullable Boolean broadcasts) {}

    /**
     * A connection that has asked for messages.
     *
     * @param id the client id, if the requests name one
     * @param open null if another node has the connection
     * @param member the client id, if only the connection's heartbeats name one
     */
    public record Reader(
            String address,
            @Nullable String id,
            long firstMs,
            long lastMs,
            @Nullable Boolean open,
            @Nullable String member) {}

    /**
     * The last read of a queue.
     *
     * @param sinceMs the time for which this client has been reading the queue
     * @param pull the last pull, if there was one
     */
    public record QueueRead(
            String topic,
            int queue,
            String address,
            long lastMs,
            long sinceMs,
            @Nullable Pull pull) {}

    /** The last pull of a queue. The rival is another connection that pulls the same queue by turns, or null. */
    public record Pull(
            String address, long lastMs, @Nullable String rival) {}

    /**
     * A client whose credentials were refused.
     *
     * @param user empty unless it has named a user that exists
     * @param namesGroup whether its request has named a consumer group
     */
    public record FailedLogin(String user, String address, String reason, boolean namesGroup, long lastMs) {
        public Draft toDraft(Cause cause) {
            return cause.with("user", user.isEmpty() ? "?" : user, "address", address, "reason", reason);
        }
    }

    /** A refused request whose user still lacks the right. */
    public record Denial(String user, String address, String action, String resource, long lastMs) {}

    /** A quota on deliveries that is nearly used up. The rate is named as the option of {@code quota set}. */
    public record QuotaUse(String kind, String name, String rate, long limit) {}

    /**
     * Two members that disagree about a topic.
     *
     * @param otherFilter null if the other member does not subscribe to it
     */
    public record Conflict(
            String topic,
            String client,
            String filter,
            String otherClient,
            @Nullable String otherFilter) {}

    /**
     * The group's settings and progress.
     *
     * @param leaderMs the time since this replica became the leader
     * @param acknowledgedMs the time since the last acknowledgement of a popped message, at most {@code leaderMs}
     * @param lateAcknowledgements the recent acknowledgements of messages that were no longer in flight
     * @param overflowing whether the leader has had to forget the progress of queues that are in use
     * @param queues the queues with a lag first; at most a few thousand of {@code totalQueues}
     * @param archiveProblem why the archive cannot be read, or null
     * @param lite null unless the group is bound to a parent of lite topics
     * @param mismatch null if all members fit the group
     */
    public record Progress(
            boolean exists,
            boolean enabled,
            boolean broadcasts,
            boolean mayBroadcast,
            long leaderMs,
            long acknowledgedMs,
            long lateAcknowledgements,
            boolean overflowing,
            List<TopicFacts> topics,
            List<QueueFacts> queues,
            int totalQueues,
            @Nullable Retries retries,
            @Nullable String archiveProblem,
            @Nullable LiteFacts lite,
            @Nullable Mismatch mismatch) {}

    /**
     * A member that receives nothing, because its group is bound to another parent or to none.
     *
     * @param topic one that it subscribes to
     */
    public record Mismatch(String client, String topic) {}

    /**
     * The state of a group that is bound to a parent of lite topics.
     *
     * @param isParent false if this ring lacks the topic, or has it as an ordinary one
     * @param unclaimed the messages in lite topics of which the ring knows no subscription of the group
     * @param oldest the lite topics with the oldest batches in flight and with the oldest backlogs; a few hundred at most
     */
    public record LiteFacts(
            String parent,
            boolean isParent,
            boolean wildcard,
            long subscriptions,
            long unclaimed,
            List<LiteTopicFacts> oldest) {}

    /**
     * A lite topic in which the group has unfinished messages.
     *
     * @param name {@link #UNKNOWN} unless the user may read the parent
     * @param parentOffset the parent's offset of the message at {@code offset}
     * @param lagMs the age of that message; 0 if it is unknown
     * @param subscribers some client ids; {@code *} stands for all members of a wildcard group
     * @param finished the messages of the batch that precede the one at {@code offset}
     */
    public record LiteTopicFacts(
            String name,
            long offset,
            long parentOffset,
            long lag,
            long lagMs,
            List<String> subscribers,
            long finished,
            @Nullable Batch batch) {}

    /**
     * A topic that the group subscribes to or has offsets in.
     *
     * @param queues the number of read queues; null if this ring lacks the topic
     * @param subscribed also true while the members have not reported their subscriptions
     * @param started whether the group has a position in it
     * @param kept the messages that the ring keeps for the offsets of a group that has changed to broadcasting
     * @param inPerSecond the recent rate of sends; measured only if the group is behind
     * @param delivered whether this leader has delivered any of its messages to the group
     */
    public record TopicFacts(
            String name,
            @Nullable Integer queues,
            boolean readable,
            boolean subscribed,
            boolean pops,
            boolean started,
            long lag,
            long kept,
            double inPerSecond,
            double outPerSecond,
            boolean delivered,
            @Nullable UnmatchedFilter unmatched) {}

    /** A filter that rejects all of a topic's newest messages, with some of their tags. */
    public record UnmatchedFilter(String filter, int messages, List<String> tags) {}

    /**
     * The group's position in a queue.
     *
     * @param offset the oldest message that the group has not finished
     * @param nextOffset the first of these that passes the group's filter; {@code endOffset} if none does, -1 if that is
     *     unknown, and null if it is the one at the offset
     * @param lagMs the age of that message; null if there is none, or if it is unknown
     * @param stillMs the time since a commit or a reset last moved the offset, at most {@code leaderMs}
     * @param wasReset whether that was a reset
     * @param arrived the messages since the oldest unfinished one of the topic; measured only if the group is behind
     * @param archived whether only the archive has the message at the offset
     * @param batch set if that message is in flight
     */
    public record QueueFacts(
            String topic,
            int queue,
            long offset,
            @Nullable Long nextOffset,
            long endOffset,
            long lag,
            @Nullable Long lagMs,
            long stillMs,
            boolean wasReset,
            long arrived,
            boolean archived,
            @Nullable String lockOwner,
            @Nullable Batch batch) {}

    /**
     * A popped message that is in flight.
     *
     * @param holder the client id that the log names, if any
     * @param address the connection that popped it, if this leader knows that
     * @param deliveries the number of its earlier deliveries, if it is ordered
     * @param inFlight the queue's messages in flight
     * @param overtaken the later messages of the queue that are finished
     */
    public record Batch(
            long ageMs,
            long visibleInMs,
            @Nullable String holder,
            @Nullable String address,
            boolean ordered,
            int deliveries,
            int inFlight,
            long overtaken) {}

    /**
     * The messages that the group has failed on.
     *
     * @param waiting the messages that wait for another attempt, or are in one
     * @param failures the most failed attempts among a sample of them
     * @param topic the topic of that message; null if the caller may not read it
     * @param message the id of that message; null if the caller may not read it
     * @param deadLetters the open dead letters of the last ten minutes
     */
    public record Retries(
            long waiting,
            int failures,
            @Nullable String topic,
            @Nullable String message,
            long deadLetters) {}
}
