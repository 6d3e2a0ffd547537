package io.ringmq.console.api;

import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Inquiry;
import io.ringmq.console.cluster.Reply;
import io.ringmq.console.cluster.Topology;
import io.ringmq.console.cluster.Topology.Identity;
import io.ringmq.console.inspect.Json;
import io.ringmq.console.inspect.Message;
import io.ringmq.console.inspect.Queries;
import io.ringmq.console.inspect.Queries.BrowseQuery;
import io.ringmq.console.inspect.Queries.MessageQuery;
import io.ringmq.console.inspect.Queries.QueueQuery;
import io.ringmq.console.inspect.Queries.TopicQuery;
import io.ringmq.console.inspect.Queries.WaitingQuery;
import io.ringmq.console.inspect.Reports.Backlog;
import io.ringmq.console.inspect.Reports.Found;
import io.ringmq.console.inspect.Reports.Logged;
import io.ringmq.console.inspect.Reports.Waiting;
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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The endpoints that find messages. */
final class Messages {
    /** A ring answers a search by key with no more messages, and may stop early beyond this many bytes. */
    private static final int MAX_BY_KEY = 64;

    private static final int SURE_BYTES_BY_KEY = 4 << 20;
    private static final Comparator<Message> OLDEST_FIRST =
            Comparator.comparingLong(Message::storedAt).thenComparingLong(Message::position);

    record Batch(
            List<Message> items, boolean more, @Nullable String cursor) {}

    record Located(
            Message message,
            @Json.Int64 long logIndex,
            @Json.Int64 long term,
            List<Copy> replicas) {}

    record Copy(
            String node,
            @Nullable String zone,
            @Nullable Boolean stored,
            @Nullable Boolean forced) {}

    private Messages() {}

    /** The two kinds of ids look alike, so both are tried. */
    static Batch byId(Inquiry inquiry, Parameters given) {
        String id = given.text("id").strip();
        MessageIds.StoredAt place = place(id);
        List<Message> stored = place == null ? List.of() : byOffsetId(inquiry, id, place);
        if (!stored.isEmpty()) {
            return new Batch(stored, false, null);
        }
        if (given.has("topic")) {
            return search(inquiry, given, id, true);
        }
        inquiry.requireComplete();
        throw ApiException.badParameter("topic", "is needed, because no message has the offset id " + id);
    }

    private static MessageIds.@Nullable StoredAt place(String id) {
        try {
            return MessageIds.decode(id);
        } catch (MalformedMessageException noOffsetId) {
            return null;
        }
    }

    /** The address in an id is compared, and never connected to. */
    private static List<Message> byOffsetId(Inquiry inquiry, String id, MessageIds.StoredAt place) {
        Map<String, Command> requests = new HashMap<>();
        topicsAt(inquiry, place.physicalOffset())
                .forEach((ring, topic) -> requests.put(
                        ring,
                        Json.request(
                                RequestCode.LOCATE_MESSAGE,
                                new MessageQuery(topic, place.physicalOffset(), Message.PREVIEW_BYTES))));
        String address = place.host().getHostString() + ":" + place.host().getPort();
        return inquiry
                .leaders(
                        requests.keySet(),
                        requests::get,
                        body -> Json.decode(body, Logged.class).message())
                .values()
                .stream()
                .filter(message -> message.offsetId().equalsIgnoreCase(id)
                        || inquiry.topology().ring(message.ring()).replicas().stream()
                                .anyMatch(replica -> replica.address().equals(address)))
                .toList();
    }

    /** Rights go by topic, which an id does not tell. */
    private static Map<String, String> topicsAt(Inquiry inquiry, long position) {
        Map<String, CompletableFuture<Reply>> asked = new TreeMap<>();
        inquiry.ringNames().forEach(ring -> asked.put(ring, view(inquiry, ring, position)));
        Map<String, String> topics = new HashMap<>();
        asked.forEach((ring, pending) -> {
            Reply reply = pending.join();
            if (reply.succeeded()) {
                topics.put(ring, destination(reply));
            } else if (reply.code() != ResponseCode.SYSTEM_ERROR && reply.code() != ResponseCode.NO_PERMISSION) {
                inquiry.lacks(ring, reply.remark());
            }
        });
        if (topics.isEmpty()) {
            asked.values().forEach(pending -> Inquiry.allowed(pending.join()));
        }
        return topics;
    }

    private static CompletableFuture<Reply> view(Inquiry inquiry, String ring, long position) {
        return inquiry.leader(
                ring, Command.request(RequestCode.VIEW_MESSAGE_BY_ID, Map.of("offset", Long.toString(position))));
    }

    private static String destination(Reply viewed) {
        WireMessage message = MessageLayout.read(viewed.body().duplicate());
        return TopicNames.destination(message.topic(), message.properties());
    }

    static Batch byKey(Inquiry inquiry, Parameters given) {
        return search(inquiry, given, given.text("key"), false);
    }

    private static Batch search(Inquiry inquiry, Parameters given, String key, boolean unique) {
        String topic = given.text("topic");
        int wanted = Math.min(given.limit() + 1, MAX_BY_KEY);
        Command request = Command.request(
                RequestCode.QUERY_MESSAGE,
                new QueryMessageHeader(
                        topic,
                        key,
                        wanted,
                        given.time("from", 0),
                        given.time("to", Long.MAX_VALUE),
                        unique,
                        null,
                        null));
        Set<String> rings = inquiry.found(
                        inquiry.leaders(
                                Json.request(RequestCode.INSPECT_TOPIC, new TopicQuery(topic, 0, 0)), Object.class),
                        "topic",
                        topic)
                .keySet();
        List<Message> found = new ArrayList<>();
        boolean more = false;
        for (Map.Entry<String, ByteBuffer> ring :
                inquiry.leaders(rings, any -> request, body -> body).entrySet()) {
            List<WireMessage> messages = MessageLayout.readAll(ring.getValue().duplicate());
            messages.forEach(message -> found.add(Message.of(ring.getKey(), message, Message.PREVIEW_BYTES)));
            more |= messages.size() == wanted || ring.getValue().remaining() > SURE_BYTES_BY_KEY;
        }
        return new Batch(
                found.stream()
                        .sorted(OLDEST_FIRST.reversed())
                        .limit(given.limit())
                        .toList(),
                more || found.size() > given.limit(),
                null);
    }

    static Batch byTime(Inquiry inquiry, Parameters given) {
        String topic = given.text("topic");
        Cursor cursor = Cursor.of(given);
        return merge(
                inquiry.found(
                                browse(inquiry, cursor, span(given, topic, given.limit(), Message.PREVIEW_BYTES)),
                                "topic",
                                topic)
                        .values(),
                cursor,
                given.limit());
    }

    /** Makes the query for the messages between {@code from} and {@code to} that lie behind a position. */
    static LongFunction<BrowseQuery> span(Parameters given, String topic, int limit, int bodyBytes) {
        long fromMs = given.time("from", 0);
        long toMs = given.time("to", Long.MAX_VALUE);
        if (toMs < fromMs) {
            throw ApiException.badParameter("to", "is earlier than from");
        }
        return after -> new BrowseQuery(topic, after, fromMs, toMs, false, limit, bodyBytes);
    }

    private static Map<String, Found> browse(Inquiry inquiry, Cursor cursor, LongFunction<BrowseQuery> behind) {
        return inquiry.leaders(
                inquiry.ringNames(),
                ring -> Json.request(RequestCode.BROWSE_TOPIC, behind.apply(cursor.in(ring))),
                body -> Json.decode(body, Found.class));
    }

    /**
     * Merges by time and moves the cursor. Each ring keeps the order of its log, also where a clock went back. Stops when a ring
     * that has more runs out, for its next message may be the oldest.
     */
    static Batch merge(Collection<Found> rings, Cursor cursor, int limit) {
        record Head(Found ring, int index) {}
        Queue<Head> heads = new PriorityQueue<>(
                Comparator.comparing(head -> head.ring().messages().get(head.index()), OLDEST_FIRST));
        rings.stream().filter(ring -> !ring.messages().isEmpty()).forEach(ring -> heads.add(new Head(ring, 0)));
        List<Message> merged = new ArrayList<>();
        while (!heads.isEmpty() && merged.size() < limit) {
            Head head = heads.remove();
            Message message = head.ring().messages().get(head.index());
            merged.add(message);
            cursor.advance(message.ring(), message.position());
            if (head.index() + 1 < head.ring().messages().size()) {
                heads.add(new Head(head.ring(), head.index() + 1));
            } else if (head.ring().more()) {
                return new Batch(merged, true, cursor.toString());
            }
        }
        return new Batch(merged, !heads.isEmpty(), cursor.toString());
    }

    static Batch tail(Inquiry inquiry, Parameters given) {
        String topic = given.text("topic");
        int limit = given.limit();
        Cursor cursor = Cursor.of(given);
        Map<String, Found> rings = inquiry.found(
                browse(
                        inquiry,
                        cursor,
                        after -> new BrowseQuery(topic, after, 0, Long.MAX_VALUE, true, limit, Message.PREVIEW_BYTES)),
                "topic",
                topic);
        rings.forEach((ring, found) -> cursor.advance(ring, found.end()));
        List<Message> all = rings.values().stream()
                .flatMap(ring -> ring.messages().stream())
                .sorted(OLDEST_FIRST)
                .toList();
        return new Batch(
                all.subList(Math.max(0, all.size() - limit), all.size()),
                all.size() > limit || rings.values().stream().anyMatch(Found::more),
                cursor.toString());
    }

    static Batch byPosition(Inquiry inquiry, Parameters given) {
        QueueQuery query = new QueueQuery(
                given.text("topic"),
                (int) given.number("queue", 0, Integer.MAX_VALUE),
                given.number(given.has("cursor") ? "cursor" : "offset", 0, Long.MAX_VALUE),
                given.limit());
        Found found = ofRing(
                inquiry,
                given,
                Json.request(RequestCode.BROWSE_QUEUE, query),
                Found.class,
                "queue",
                query.topic() + "/" + query.queueId());
        long next = found.messages().stream()
                .mapToLong(message -> message.offset() + 1)
                .max()
                .orElse(query.offset());
        return new Batch(found.messages(), found.more(), Long.toString(next));
    }

    static <T> T ofRing(Inquiry inquiry, Parameters given, Command request, Class<T> type, String kind, String name) {
        Map<String, T> answers =
                inquiry.leaders(List.of(given.text("ring")), ring -> request, body -> Json.decode(body, type));
        return inquiry.found(answers, kind, name).values().iterator().next();
    }

    static Located locate(Inquiry inquiry, Parameters given) {
        String topic = given.text("topic");
        long position = given.number("position", 0, Long.MAX_VALUE);
        Topology topology = inquiry.replicas(0);
        // Lists show a delayed message in the topic where it waits, on which its owner has no right.
        Reply delayed = topic.equals(TopicNames.SCHEDULE)
                ? view(inquiry, given.text("ring"), position).join()
                : null;
        MessageQuery query = new MessageQuery(
                delayed != null && delayed.succeeded() ? destination(delayed) : topic,
                position,
                Queries.MAX_BODY_BYTES);
        Logged logged = ofRing(
                inquiry,
                given,
                Json.request(RequestCode.LOCATE_MESSAGE, query),
                Logged.class,
                "message",
                query.topic() + "@" + query.position());
        RingStatus ring = topology.ring(given.text("ring"));
        return new Located(
                logged.message(),
                logged.logIndex(),
                logged.term(),
                topology.membersOf(ring).stream()
                        .map(member -> copy(ring, member, topology.at(member), logged))
                        .toList());
    }

    /** An entry at that index is this one only if it is committed there, or the leader has matched it. */
    private static Copy copy(RingStatus ring, String member, Identity node, Logged logged) {
        LogView log = Topology.status(ring, member).map(ReplicaStatusBody::log).orElse(null);
        if (log == null || logged.logIndex() == Logged.NO_ENTRY) {
            return new Copy(node.id(), node.zone(), null, null);
        }
        long matched = ring.leader()
                .flatMap(leader -> ring.peer(member))
                .map(PeerView::matchIndex)
                .orElse(0L);
        boolean stored = Math.min(log.storedIndex(), Math.max(matched, log.committedIndex())) >= logged.logIndex()
                && log.startOffset() <= logged.message().position();
        return new Copy(node.id(), node.zone(), stored, stored && log.forcedIndex() >= logged.logIndex());
    }

    static Page<Waiting> timers(Inquiry inquiry, Parameters given) {
        return waiting(inquiry, given, RequestCode.LIST_TIMERS);
    }

    static Page<Waiting> transactions(Inquiry inquiry, Parameters given) {
        return waiting(inquiry, given, RequestCode.LIST_TRANSACTIONS);
    }

    private static Page<Waiting> waiting(Inquiry inquiry, Parameters given, int code) {
        int offset = given.integer("offset", 0, Queries.MAX_WAITING - Queries.MAX_ITEMS, 0);
        Collection<Backlog> rings = inquiry.leaders(
                        Json.request(code, new WaitingQuery(offset + given.limit())), Backlog.class)
                .values();
        List<Waiting> items = rings.stream()
                .flatMap(ring -> ring.items().stream())
                .sorted(Comparator.comparingLong(Waiting::dueAt))
                .skip(offset)
                .limit(given.limit())
                .toList();
        return Page.of(items, offset, rings.stream().mapToLong(Backlog::total).sum(), inquiry.isComplete());
    }
}
