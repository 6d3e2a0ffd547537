package io.ringmq.broker.group;

import io.ringmq.broker.call.ClientEndpoint.Query;
import io.ringmq.broker.call.ClientEndpoint.Response;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.call.RemotingEndpoint;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.cluster.FanOut;
import io.ringmq.broker.cluster.Peers;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.body.OffsetBodies.ClientOffsetsBody;
import io.ringmq.remoting.body.OffsetBodies.ConsumerStatusBody;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerRunningInfoHeader;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.GetConsumerStatusHeader;
import io.ringmq.remoting.header.QueryHeaders.ConsumeMessageDirectlyHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.message.MalformedMessageException;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.CommandTimeoutException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.access.Caller;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the queries of tools to a consumer that is connected to this node, and returns its response. Stock consumers
 * connect to every replica. Behind one address they connect to just one, and the query is routed through that replica.
 * Only {@link #consume} blocks. Thread-safe.
 */
final class ConsumerHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerHandlers.class);

    /** The ordinal of release 3.1.8, the first whose clients respond to these queries. */
    private static final int FIRST_VERSION = 62;

    private static final long TIMEOUT_MS = 10_000;

    /** The timeout of a status query. mqadmin waits 5 s for the responses of all consumers of a group. */
    private static final long STATUS_TIMEOUT_MS = 3_000;

    /** The extra time allowed when a status query goes through another replica. */
    private static final long HOP_MS = 500;
    /** The maximum number of clients that are queried concurrently. */
    private static final int MAX_CLIENTS = 1_000;

    /** The maximum number of concurrent queries for the status of a group. */
    static final int MAX_STATUS_QUERIES = 8;

    /**
     * The limit on all clients' responses to one status query. They are parsed on an event loop, and kept until the
     * last one arrives.
     */
    static final int MAX_STATUS_BYTES = 1 << 20;

    private static final ByteBuffer NO_MESSAGE = ByteBuffer.allocate(0);

    private final String ringName;
    private final StoredMessages stored;
    private final ConsumerGroups groups;
    private final TopicRights rights;
    private final Peers peers;
    private final Semaphore statusQueries = new Semaphore(MAX_STATUS_QUERIES);

    ConsumerHandlers(String ringName, StoredMessages stored, ConsumerGroups groups, TopicRights rights, Peers peers) {
        this.peers = peers;
        this.ringName = ringName;
        this.stored = stored;
        this.groups = groups;
        this.rights = rights;
    }

    /** GET_CONSUMER_RUNNING_INFO (307): returns a consumer's description of itself. */
    void runningInfo(Command request, Responder responder) {
        GetConsumerRunningInfoHeader header = GetConsumerRunningInfoHeader.parse(request);
        GroupMember member = member(header.consumerGroup(), header.clientId());
        if (tryForwardToReplica(request, responder, header.consumerGroup(), member)) {
            return;
        }
        CompletableFuture<Response> response =
                member.endpoint().query(Query.RUNNING_INFO, arguments(request), NO_MESSAGE, TIMEOUT_MS);
        respondWith(response, request, responder, header.consumerGroup(), member);
    }

    /**
     * CONSUME_MESSAGE_DIRECTLY (309): makes a consumer consume one message now, regardless of its progress. Reads the
     * log, so it must run on a worker.
     */
    void consume(Command request, Responder responder) {
        ConsumeMessageDirectlyHeader header = ConsumeMessageDirectlyHeader.parse(request);
        ByteBuffer message = message(header.messageId());
        String topic = MessageLayout.topic(message, 0);
        rights.require(new RemotingCall(request, responder), topic, Action.SUB, Action.GET);
        GroupMember member = member(header.consumerGroup(), header.clientId());
        if (tryForwardToReplica(request, responder, header.consumerGroup(), member)) {
            return;
        }
        if (!rights.mayConsume(member.endpoint(), header.consumerGroup(), topic)) {
            throw new CommandException(
                    ResponseCode.NO_PERMISSION,
                    "the user of consumer " + member.clientId() + " lacks the right Sub on its group or on " + topic);
        }
        Map<String, String> arguments =
                arguments(request.withField(ConsumeMessageDirectlyHeader.BROKER_NAME, ringName));
        CompletableFuture<Response> response = member.endpoint().query(Query.CONSUME, arguments, message, TIMEOUT_MS);
        respondWith(response, request, responder, header.consumerGroup(), member);
    }

    /**
     * Returns the other replica that has the member's connection, or null if this replica must respond. A request is
     * forwarded this way at most once.
     */
    private static @Nullable String replicaOf(GroupMember member, Command request) {
        return LeaderFields.isRelayed(request) ? null : RemoteEndpoint.nodeOf(member);
    }

    private static Command forReplica(Command request) {
        return LeaderFields.markRelayed(LeaderFields.redirectable(request.answered()));
    }

    private boolean tryForwardToReplica(Command request, Responder responder, String group, GroupMember member) {
        String replica = replicaOf(member, request);
        if (replica != null) {
            respondWith(
                    RemotingEndpoint.toResponse(peers.invoke(
                            replica, forReplica(request).withField("clientId", member.clientId()), TIMEOUT_MS)),
                    request,
                    responder,
                    group,
                    member);
        }
        return replica != null;
    }

    private ByteBuffer message(@Nullable String messageId) {
        ByteBuffer message = messageId == null ? null : stored.at(physicalOffset(messageId));
        if (message == null) {
            throw new CommandException(ResponseCode.SYSTEM_ERROR, "no message has the id " + messageId);
        }
        return message;
    }

    private static long physicalOffset(String messageId) {
        try {
            return MessageIds.decode(messageId).physicalOffset();
        } catch (MalformedMessageException e) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER, "'" + messageId + "' is not the id of a message", e);
        }
    }

    /**
     * INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223): queries one or all consumers of a group for their offsets in a topic
     * (GET_CONSUMER_STATUS_FROM_CLIENT, 221). Consumers that do not respond are omitted, as are responses beyond {@link
     * #MAX_STATUS_BYTES}.
     */
    void status(Command request, Responder responder) {
        GetConsumerStatusHeader header = GetConsumerStatusHeader.parse(request);
        List<GroupMember> members = members(header);
        if (members.isEmpty()) {
            throw new CommandException(
                    ResponseCode.SYSTEM_ERROR,
                    "No Any Consumer online in the consumer group: [" + header.consumerGroup() + "]");
        }
        if (!statusQueries.tryAcquire()) {
            throw new CommandException(
                    ResponseCode.SYSTEM_BUSY,
                    MAX_STATUS_QUERIES + " queries for the status of consumers are already in progress; try again");
        }
        AtomicLong remainingBytes = new AtomicLong(MAX_STATUS_BYTES);
        Map<String, String> fields =
                new GetConsumerStatusHeader(header.consumerGroup(), header.topic(), null).toFields();
        ConcurrentMap<String, Map<MessageQueue, Long>> responses = new ConcurrentHashMap<>();
        CompletableFuture<?>[] queries = Stream.concat(
                        members.stream().map(member -> query(member, fields, remainingBytes, responses)),
                        Stream.of(queryReplicas(members, request, remainingBytes, responses)))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(queries).whenComplete((done, failure) -> {
            statusQueries.release();
            String truncationRemark = remainingBytes.get() < 0
                    ? "responses beyond " + MAX_STATUS_BYTES + " bytes are omitted; query a single client"
                    : null;
            responder.reply(request.reply(ResponseCode.SUCCESS, truncationRemark)
                    .withBody(new ConsumerStatusBody(new TreeMap<>(responses)).encode()));
        });
    }

    private List<GroupMember> members(GetConsumerStatusHeader header) {
        String clientId = header.clientId();
        return groups.members(header.consumerGroup()).values().stream()
                .filter(member -> clientId == null
                        || clientId.isBlank()
                        || member.clientId().equals(clientId))
                .limit(MAX_CLIENTS)
                .toList();
    }

    private static CompletableFuture<Void> query(
            GroupMember member,
            Map<String, String> fields,
            AtomicLong remainingBytes,
            Map<String, Map<MessageQueue, Long>> responses) {
        return member.endpoint()
                .query(Query.PROGRESS, fields, NO_MESSAGE, STATUS_TIMEOUT_MS)
                .thenAccept(response -> {
                    if (response.isSuccess()
                            && remainingBytes.addAndGet(-response.body().remaining()) >= 0) {
                        offsets(member, response, responses);
                    }
                });
    }

    /** Queries the other replicas that have connections of these members. */
    private CompletableFuture<Void> queryReplicas(
            List<GroupMember> members,
            Command request,
            AtomicLong remainingBytes,
            Map<String, Map<MessageQueue, Long>> responses) {
        List<String> replicas = members.stream()
                .map(member -> replicaOf(member, request))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        return FanOut.to(peers, replicas).invokeAll(forReplica(request), STATUS_TIMEOUT_MS + HOP_MS, response -> {
            if (remainingBytes.addAndGet(-response.body().remaining()) >= 0) {
                responses.putAll(ConsumerStatusBody.decode(response.body()).offsetsByClient());
            }
        });
    }

    private static void offsets(GroupMember member, Response response, Map<String, Map<MessageQueue, Long>> responses) {
        try {
            Map<MessageQueue, Long> offsets = new LinkedHashMap<>(
                    ClientOffsetsBody.decode(response.body()).offsets());
            offsets.keySet().removeIf(queue -> queue.brokerName().endsWith(BrokerNames.WATCH_SUFFIX));
            responses.put(member.clientId(), offsets);
        } catch (MalformedBodyException e) {
            LOG.debug("client {} reported its offsets in an unknown format", member.clientId(), e);
        }
    }

    /** Returns the fields of a tool's request, without those that identify the caller. */
    private static Map<String, String> arguments(Command request) {
        return request.replacingFields(Caller::isIdentityField, Map.of()).fields();
    }

    private static void respondWith(
            CompletableFuture<Response> call, Command request, Responder responder, String group, GroupMember member) {
        call.whenComplete((response, failure) -> responder.reply(
                response == null
                        ? errorResponse(request, group, member, failure)
                        : request.reply(response.code(), response.remark())
                                .withFields(response.fields())
                                .withBody(response.body())));
    }

    /**
     * Returns the member to query.
     *
     * @param clientId null for any member of the group
     * @throws CommandException SYSTEM_ERROR if the client is not connected, or is too old
     */
    private GroupMember member(String group, @Nullable String clientId) {
        GroupMember member = clientId == null
                ? groups.members(group).values().stream().findAny().orElse(null)
                : groups.members(group).get(clientId);
        if (member == null) {
            throw new CommandException(
                    ResponseCode.SYSTEM_ERROR, "The Consumer <" + group + "> <" + clientId + "> not online");
        }
        if (member.version() < FIRST_VERSION) {
            throw new CommandException(
                    ResponseCode.SYSTEM_ERROR,
                    "The Consumer <" + member.clientId() + "> Version <" + member.version()
                            + "> too low to finish, please upgrade it to V3_1_8_SNAPSHOT");
        }
        return member;
    }

    private static Command errorResponse(
            Command request, String group, GroupMember member, @Nullable Throwable failure) {
        String consumer = "consumer <" + group + "> <" + member.clientId() + ">";
        return failure instanceof CommandTimeoutException
                ? request.reply(
                        ResponseCode.CONSUME_MSG_TIMEOUT, consumer + " Timeout: no answer within " + TIMEOUT_MS + " ms")
                : request.reply(ResponseCode.SYSTEM_ERROR, "invoke " + consumer + " Exception: " + failure);
    }
}
