package io.ringmq.console.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.console.cluster.Topology;
import io.ringmq.console.cluster.Topology.Identity;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageHeader;
import io.ringmq.remoting.message.MalformedMessageException;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.admin.ReplicaStatusBody.LogView;
import io.ringmq.server.admin.ReplicaStatusBody.PeerView;
import io.ringmq.server.inspect.BrowseFilter;
import io.ringmq.server.inspect.MessageView;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.Queries.BrowseQuery;
import io.ringmq.server.inspect.Queries.MessageQuery;
import io.ringmq.server.inspect.Queries.QueueQuery;
import io.ringmq.server.inspect.Queries.TopicQuery;
import io.ringmq.server.inspect.Queries.WaitingQuery;
import io.ringmq.server.inspect.QueryResults.Backlog;
import io.ringmq.server.inspect.QueryResults.LoggedMessage;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.RecordJson;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The endpoints that find messages. */
final class MessageEndpoints {
    /** A ring returns at most this many messages for a query by key, and may stop early after this many bytes. */
    private static final int KEY_QUERY_MAX_MESSAGES = 64;

    private static final int KEY_QUERY_SOFT_LIMIT_BYTES = 4 << 20;
    private static final Comparator<MessageView> OLDEST_FIRST =
            Comparator.comparingLong(MessageView::storedAt).thenComparingLong(MessageView::position);

    /**
     * A page of messages.
     *
     * @param stoppedAt the store time at which a ring stopped scanning before the page was full
     */
    record Batch(
            List<MessageView> items,
            boolean more,
            @Nullable String cursor,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Long stoppedAt) {
        Batch(List<MessageView> items, boolean more, @Nullable String cursor) {
            this(items, more, cursor, null);
        }
    }

    record MessageDetails(
            MessageView message,
            @RecordJson.Int64 long logIndex,
            @RecordJson.Int64 long term,
            List<ReplicaCopy> replicas) {}

    record ReplicaCopy(
            String node,
            @Nullable String zone,
            @Nullable Boolean stored,
            @Nullable Boolean forced) {}

    private MessageEndpoints() {}

    /** Finds a message by its offset id or its unique id. The two look alike, so both are tried. */
    static Batch byId(RequestScopedClient client, Parameters params) {
        String id = params.text("id").strip();
        MessageIds.StoredAt location = decodeOffsetId(id);
        List<MessageView> stored = location == null ? List.of() : byOffsetId(client, id, location);
        if (!stored.isEmpty()) {
            return new Batch(stored, false, null);
        }
        if (params.has("topic")) {
            Batch found = search(client, params, id, true);
            // Clients write their ids in upper case.
            return found.items().isEmpty() && id.matches("[0-9a-f]*[a-f][0-9a-f]*")
                    ? search(client, params, id.toUpperCase(Locale.ROOT), true)
                    : found;
        }
        client.requireComplete();
        throw ApiException.badParameter("topic", "is needed, because no message has the offset id " + id);
    }

    private static MessageIds.@Nullable StoredAt decodeOffsetId(String id) {
        try {
            return MessageIds.decode(id);
        } catch (MalformedMessageException noOffsetId) {
            return null;
        }
    }

    /** Finds a message by its offset id. The address in the id is only compared, never connected to. */
    private static List<MessageView> byOffsetId(RequestScopedClient client, String id, MessageIds.StoredAt location) {
        Map<String, Command> requests = new HashMap<>();
        topicsAt(client, location.physicalOffset())
                .forEach((ring, topic) -> requests.put(
                        ring,
                        RecordJson.request(
                                RequestCode.LOCATE_MESSAGE,
                                new MessageQuery(topic, location.physicalOffset(), MessageView.PREVIEW_BYTES))));
        String address = location.host().getHostString() + ":" + location.host().getPort();
        return client
                .queryLeaders(
                        requests.keySet(),
                        requests::get,
                        body -> RecordJson.decode(body, LoggedMessage.class).message())
                .values()
                .stream()
                .filter(message -> message.offsetId().equalsIgnoreCase(id)
                        || client.topology().ring(message.ring()).replicas().stream()
                                .anyMatch(replica -> replica.address().equals(address)))
                .toList();
    }

    /**
     * Returns the topic of the message at a position, for each ring. Permissions are per topic, and an id does not name
     * the topic.
     */
    private static Map<String, String> topicsAt(RequestScopedClient client, long position) {
        Map<String, CompletableFuture<Reply>> futures = new TreeMap<>();
        client.ringNames().forEach(ring -> futures.put(ring, view(client, ring, position)));
        Map<String, String> topics = new HashMap<>();
        futures.forEach((ring, pending) -> {
            Reply reply = pending.join();
            if (reply.succeeded()) {
                topics.put(ring, destination(reply));
            } else if (reply.code() != ResponseCode.SYSTEM_ERROR && reply.code() != ResponseCode.NO_PERMISSION) {
                client.markMissing(ring, reply.remark());
            }
        });
        if (topics.isEmpty()) {
            futures.values().forEach(pending -> RequestScopedClient.requireAllowed(pending.join()));
        }
        return topics;
    }

    private static CompletableFuture<Reply> view(RequestScopedClient client, String ring, long position) {
        return client.sendToLeader(
                ring, Command.request(RequestCode.VIEW_MESSAGE_BY_ID, Map.of("offset", Long.toString(position))));
    }

    private static String destination(Reply viewed) {
        WireMessage message = MessageLayout.read(viewed.body().duplicate());
        return TopicNames.destination(message.topic(), message.properties());
    }

    static Batch byKey(RequestScopedClient client, Parameters params) {
        return search(client, params, params.text("key"), false);
    }

    private static Batch search(RequestScopedClient client, Parameters params, String key, boolean unique) {
        String topic = params.text("topic");
        BrowseCursor cursor = BrowseCursor.of(params);
        // A later page begins at the time of the last message, so the response repeats the messages of that
        // millisecond.
        int wanted =
                params.has("cursor") ? KEY_QUERY_MAX_MESSAGES : Math.min(params.limit() + 1, KEY_QUERY_MAX_MESSAGES);
        Command request = Command.request(
                RequestCode.QUERY_MESSAGE,
                new QueryMessageHeader(
                        topic,
                        key,
                        wanted,
                        params.time("from", 0),
                        Math.min(cursor.untilMs(), params.time("to", Long.MAX_VALUE)),
                        unique,
                        null,
                        null));
        Set<String> rings = client.requireFound(
                        client.queryLeaders(
                                RecordJson.request(RequestCode.INSPECT_TOPIC, new TopicQuery(topic, 0, 0)),
                                Object.class),
                        "topic",
                        topic)
                .keySet();
        Map<String, MessageBatch> found = new TreeMap<>();
        client.queryLeaders(rings, any -> request, body -> body).forEach((ring, body) -> {
            List<WireMessage> messages = MessageLayout.readAll(body.duplicate());
            List<MessageView> unseen = messages.stream()
                    .map(message -> MessageView.of(ring, message, MessageView.PREVIEW_BYTES))
                    .filter(message -> message.position() < cursor.positionFromEnd(ring))
                    .sorted(Comparator.comparingLong(MessageView::position))
                    .toList();
            boolean more = messages.size() == wanted || body.remaining() > KEY_QUERY_SOFT_LIMIT_BYTES;
            found.put(ring, new MessageBatch(unseen, more, 0, null));
        });
        Batch page = MessageMerge.page(found, cursor, params.limit(), true);
        if (unique || !page.more() || page.items().isEmpty()) {
            return new Batch(page.items(), page.more(), null);
        }
        cursor.endAt(page.items().getLast().storedAt());
        return new Batch(page.items(), true, cursor.toString());
    }

    static Batch byTime(RequestScopedClient client, Parameters params) {
        String topic = params.text("topic");
        BrowseCursor cursor = BrowseCursor.of(params);
        boolean newestFirst = params.choice("order", "asc", "desc").equals("desc");
        BrowseQuery range = timeRangeQuery(params, topic, params.limit(), MessageView.PREVIEW_BYTES)
                .apply(-1);
        BrowseFilter filter = new BrowseFilter(
                Long.MAX_VALUE, params.text("tag", ""), params.text("text", ""), params.text("liteTopic", ""));
        Map<String, MessageBatch> rings = client.queryLeaders(
                client.ringNames(),
                ring -> searchRequest(
                        range,
                        filter,
                        newestFirst,
                        newestFirst ? cursor.positionFromEnd(ring) : cursor.positionIn(ring)),
                body -> RecordJson.decode(body, MessageBatch.class));
        return MessageMerge.page(client.requireFound(rings, "topic", topic), cursor, params.limit(), newestFirst);
    }

    /** Returns the request for the messages beyond a position, in the direction of the search. */
    private static Command searchRequest(BrowseQuery range, BrowseFilter filter, boolean newestFirst, long position) {
        BrowseQuery query = new BrowseQuery(
                range.topic(),
                newestFirst ? -1 : position,
                range.fromMs(),
                range.toMs(),
                newestFirst,
                range.limit(),
                range.bodyBytes());
        return new BrowseFilter(
                        newestFirst ? position : Long.MAX_VALUE, filter.tag(), filter.text(), filter.liteTopic())
                .addTo(RecordJson.request(RequestCode.BROWSE_TOPIC, query));
    }

    /**
     * Returns a function that builds the query for the messages between {@code from} and {@code to} after a given
     * position.
     */
    static LongFunction<BrowseQuery> timeRangeQuery(Parameters params, String topic, int limit, int bodyBytes) {
        long fromMs = params.time("from", 0);
        long toMs = params.time("to", Long.MAX_VALUE);
        if (toMs < fromMs) {
            throw ApiException.badParameter("to", "is earlier than from");
        }
        return after -> new BrowseQuery(topic, after, fromMs, toMs, false, limit, bodyBytes);
    }

    private static Map<String, MessageBatch> browse(
            RequestScopedClient client, BrowseCursor cursor, LongFunction<BrowseQuery> queryAfter) {
        return client.queryLeaders(
                client.ringNames(),
                ring -> RecordJson.request(RequestCode.BROWSE_TOPIC, queryAfter.apply(cursor.positionIn(ring))),
                body -> RecordJson.decode(body, MessageBatch.class));
    }

    static Batch tail(RequestScopedClient client, Parameters params) {
        String topic = params.text("topic");
        int limit = params.limit();
        BrowseCursor cursor = BrowseCursor.of(params);
        Map<String, MessageBatch> rings = client.requireFound(
                browse(
                        client,
                        cursor,
                        after -> new BrowseQuery(
                                topic, after, 0, Long.MAX_VALUE, true, limit, MessageView.PREVIEW_BYTES)),
                "topic",
                topic);
        rings.forEach((ring, found) -> cursor.advance(ring, found.end()));
        List<MessageView> all = rings.values().stream()
                .flatMap(ring -> ring.messages().stream())
                .sorted(OLDEST_FIRST)
                .toList();
        return new Batch(
                all.subList(Math.max(0, all.size() - limit), all.size()),
                all.size() > limit || rings.values().stream().anyMatch(MessageBatch::more),
                cursor.toString());
    }

    static Batch byPosition(RequestScopedClient client, Parameters params) {
        QueueQuery query = new QueueQuery(
                params.text("topic"),
                (int) params.number("queue", 0, Integer.MAX_VALUE),
                params.number(params.has("cursor") ? "cursor" : "offset", 0, Long.MAX_VALUE),
                params.limit());
        MessageBatch found = queryRing(
                client,
                params,
                RecordJson.request(RequestCode.BROWSE_QUEUE, query),
                MessageBatch.class,
                "queue",
                query.topic() + "/" + query.queueId());
        long next = found.messages().stream()
                .mapToLong(message -> message.offset() + 1)
                .max()
                .orElse(query.offset());
        return new Batch(found.messages(), found.more(), Long.toString(next));
    }

    static <T> T queryRing(
            RequestScopedClient client, Parameters params, Command request, Class<T> type, String kind, String name) {
        Map<String, T> responses = client.queryLeaders(
                List.of(params.text("ring")), ring -> request, body -> RecordJson.decode(body, type));
        return client.requireFound(responses, kind, name).values().iterator().next();
    }

    static MessageDetails locate(RequestScopedClient client, Parameters params) {
        String topic = params.text("topic");
        long position = params.number("position", 0, Long.MAX_VALUE);
        Topology topology = client.topologyWithReplicas(0);
        // Lists show a delayed message under the schedule topic, on which its owner has no permission.
        Reply delayed = topic.equals(TopicNames.SCHEDULE)
                ? view(client, params.text("ring"), position).join()
                : null;
        MessageQuery query = new MessageQuery(
                delayed != null && delayed.succeeded() ? destination(delayed) : topic,
                position,
                Queries.MAX_BODY_BYTES);
        LoggedMessage logged = queryRing(
                client,
                params,
                RecordJson.request(RequestCode.LOCATE_MESSAGE, query),
                LoggedMessage.class,
                "message",
                query.topic() + "@" + query.position());
        RingStatus ring = topology.ring(params.text("ring"));
        return new MessageDetails(
                logged.message(),
                logged.logIndex(),
                logged.term(),
                topology.membersOf(ring).stream()
                        .map(member -> copy(ring, member, topology.identityAt(member), logged))
                        .toList());
    }

    /**
     * Returns the state of the message on one replica. The replica's entry at that index is this message only if it is
     * committed there or the leader has matched it.
     */
    private static ReplicaCopy copy(RingStatus ring, String member, Identity node, LoggedMessage logged) {
        LogView log = Topology.status(ring, member).map(ReplicaStatusBody::log).orElse(null);
        if (log == null || logged.logIndex() == LoggedMessage.NO_ENTRY) {
            return new ReplicaCopy(node.id(), node.zone(), null, null);
        }
        long matched = ring.leader()
                .flatMap(leader -> ring.peer(member))
                .map(PeerView::matchIndex)
                .orElse(0L);
        long firstPosition = Topology.status(ring, member)
                .map(ReplicaStatusBody::packs)
                .map(ReplicaStatusBody.PacksView::firstPosition)
                .orElse(log.startOffset());
        boolean stored = Math.min(log.storedIndex(), Math.max(matched, log.committedIndex())) >= logged.logIndex()
                && firstPosition <= logged.message().position();
        return new ReplicaCopy(node.id(), node.zone(), stored, stored && log.forcedIndex() >= logged.logIndex());
    }

    static ResultPage<Waiting> timers(RequestScopedClient client, Parameters params) {
        return waiting(client, params, RequestCode.LIST_TIMERS);
    }

    static ResultPage<Waiting> transactions(RequestScopedClient client, Parameters params) {
        return waiting(client, params, RequestCode.LIST_TRANSACTIONS);
    }

    private static ResultPage<Waiting> waiting(RequestScopedClient client, Parameters params, int code) {
        int offset = params.integer("offset", 0, Queries.MAX_WAITING - Queries.MAX_ITEMS, 0);
        Collection<Backlog> rings = client.queryLeaders(
                        RecordJson.request(code, new WaitingQuery(offset + params.limit())), Backlog.class)
                .values();
        List<Waiting> items = rings.stream()
                .flatMap(ring -> ring.items().stream())
                .sorted(Comparator.comparingLong(Waiting::dueAt))
                .skip(offset)
                .limit(params.limit())
                .toList();
        return ResultPage.of(
                items, offset, rings.stream().mapToLong(Backlog::total).sum(), client.isComplete());
    }
}
