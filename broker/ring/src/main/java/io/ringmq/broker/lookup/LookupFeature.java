package io.ringmq.broker.lookup;

import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusalCodec;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.group.Subscription;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.raft.RaftGroup;
import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.body.StatsBodies.QueueIndexBody;
import io.ringmq.remoting.body.StatsBodies.QueueIndexBody.Entry;
import io.ringmq.remoting.header.QueryHeaders.QueryConsumeQueueHeader;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageHeader;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageResponseHeader;
import io.ringmq.remoting.header.QueryHeaders.ViewMessageHeader;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.store.queue.QueueEntry;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks up messages by key, id or position for operators and tools. Its handlers read the log, so they run on worker
 * threads.
 *
 * <p>Returned messages carry this replica's address as their store host. Tools derive the message id for their next
 * request from that address, and the node that originally stored the message may no longer exist.
 */
public final class LookupFeature implements Feature {
    /** The maximum number of messages in a response, the same as in stock brokers. */
    static final int MAX_MESSAGES = 64;

    /** The maximum number of queue entries in a response. */
    static final int MAX_ENTRIES = 1_000;

    private static final String BY_TAG = "T";

    private final RaftGroup group;
    private final Proposals proposals;
    private final RingView view;
    private final StoredMessages stored;
    private final GroupMembers membership;
    private final InetSocketAddress ownAddress;
    private final TopicRights rights;
    private final LeaderForwarder forwarder;

    /**
     * Creates the feature.
     *
     */
    public LookupFeature(RingServices ring, GroupMembers membership) {
        forwarder = ring.forwarder();
        group = ring.group();
        proposals = ring.proposals();
        view = ring.view();
        stored = ring.stored();
        this.membership = membership;
        ownAddress = ring.identity().address();
        rights = ring.rights();
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(RequestCode.QUERY_MESSAGE, this::byKey);
        table.on(RequestCode.VIEW_MESSAGE_BY_ID, this::byId);
        table.on(RequestCode.QUERY_CONSUME_QUEUE, ColdReadException.repeating(this::queue));
    }

    /**
     * Handles VIEW_MESSAGE_BY_ID (33): returns one message by its physical offset, which is part of its id and is the
     * same on every replica.
     */
    private void byId(Command request, Responder responder) {
        ViewMessageHeader header = ViewMessageHeader.parse(request);
        long physicalOffset = header.physicalOffset();
        ByteBuffer message = stored.at(header.topic(), physicalOffset);
        if (message == null) {
            throw new CommandException(
                    ResponseCode.SYSTEM_ERROR, "can not find message by the offset, " + physicalOffset);
        }
        String topic = TopicNames.destination(MessageLayout.topic(message, 0), MessageLayout.properties(message, 0));
        rights.require(new RemotingCall(request, responder), topic, Action.SUB, Action.GET);
        MessageLayout.stampStoreHost(message, 0, ownAddress);
        responder.reply(request.reply(ResponseCode.SUCCESS, null).withBody(message));
    }

    /**
     * Handles QUERY_MESSAGE (12): returns a topic's messages with a key or unique id that were stored in a time range,
     * newest first. A follower that knows the leader refers the client to it. Otherwise every message would be reported
     * twice, because a route lists a ring under two names and clients query both.
     */
    private void byKey(Command request, Responder responder) {
        QueryMessageHeader header = validate(QueryMessageHeader.parse(request));
        Refusal refusal = group.leader() == null || forwarder.isBehindOneAddress() ? null : proposals.notLeading();
        if (refusal != null) {
            responder.reply(RefusalCodec.toResponse(request, refusal));
            return;
        }
        int max = Math.min(header.maxMessages(), MAX_MESSAGES);
        List<ByteBuffer> found = new MessageSearch(header, view, stored).run(max);
        if (found.isEmpty()) {
            throw new CommandException(
                    ResponseCode.QUERY_NOT_FOUND,
                    "can not find message, maybe time range not correct: topic " + header.topic() + ", key "
                            + header.key());
        }
        found.forEach(message -> MessageLayout.stampStoreHost(message, 0, ownAddress));
        responder.reply(response(request, found));
    }

    private static QueryMessageHeader validate(QueryMessageHeader header) {
        if (header.key().isEmpty()) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, "the key is empty: name the key to look up");
        }
        if (header.maxMessages() < 1) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER, "maxNum must be at least 1 but is " + header.maxMessages());
        }
        if (BY_TAG.equals(header.indexType())) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "messages are not indexed by their tags: look them up by key, or consume with the tag as filter");
        }
        if (header.lastKey() != null && !header.lastKey().isEmpty()) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "paging by lastKey is not supported: set endTimestamp to the store time of the oldest message found");
        }
        return header;
    }

    private static Command response(Command request, List<ByteBuffer> found) {
        ByteBuffer body = ByteBuffer.allocate(
                found.stream().mapToInt(ByteBuffer::remaining).sum());
        found.forEach(message -> body.put(message.duplicate()));
        ByteBuffer newest = found.get(0);
        return request.reply(ResponseCode.SUCCESS, null)
                .withHeader(new QueryMessageResponseHeader(
                        MessageLayout.storeTimestampMs(newest, 0), MessageLayout.physicalOffset(newest, 0)))
                .withBody(body.flip());
    }

    /**
     * Handles QUERY_CONSUME_QUEUE (321): returns a queue's index entries from an offset on, and whether each matches
     * the group's tag filter.
     */
    private void queue(Command request, Responder responder) {
        QueryConsumeQueueHeader header = QueryConsumeQueueHeader.parse(request);
        String topic = header.topic();
        requireQueue(topic, header.queueId());
        if (header.fromOffset() < 0 || header.count() < 1) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "index must be at least 0 and count at least 1, not " + header.fromOffset() + " and "
                            + header.count());
        }
        SubscriptionBody subscription = subscription(header.consumerGroup(), topic);
        int count = Math.min(header.count(), MAX_ENTRIES);
        List<Entry> entries = view.read(topic, header.queueId(), header.fromOffset(), count).stream()
                .map(entry -> entry(entry, subscription))
                .toList();
        QueueIndexBody body = new QueueIndexBody(
                subscription,
                entries,
                view.maxOffset(topic, header.queueId()),
                view.minOffset(topic, header.queueId()));
        responder.reply(request.reply(ResponseCode.SUCCESS, null).withBody(body.encode()));
    }

    private void requireQueue(String topic, int queueId) {
        TopicConfig config = view.topic(topic);
        if (config == null) {
            throw new CommandException(ResponseCode.TOPIC_NOT_EXIST, "topic[" + topic + "] not exist");
        }
        if (queueId < 0 || queueId >= config.queues()) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "topic[" + topic + "] has the queues 0 to " + (config.queues() - 1) + ", not " + queueId);
        }
    }

    private @Nullable SubscriptionBody subscription(@Nullable String group, String topic) {
        ConsumerProfile profile = group == null ? null : membership.consumers().profile(group);
        Subscription subscription =
                profile == null ? null : profile.subscriptions().get(topic);
        return subscription == null ? null : subscription.body();
    }

    private static Entry entry(QueueEntry entry, @Nullable SubscriptionBody subscription) {
        boolean matches = subscription == null
                || subscription.codeSet().isEmpty()
                || subscription.codeSet().contains((int) entry.tagHash());
        return new Entry(
                entry.physicalOffset(),
                entry.sizeBytes(),
                entry.tagHash(),
                matches,
                "queue offset " + entry.queueOffset() + ", stored at " + entry.storeTimestampMs());
    }
}
