package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageResponseHeader;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.RecallHandle;
import io.ringmq.remoting.message.UniqueMessageIds;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.RecordJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The endpoint that sends a message with the user's permissions. It never creates a topic. Thread-safe. */
final class SendEndpoint {
    private static final String PRODUCER_GROUP = "RINGMQ_CONSOLE";
    private static final int MAX_RECENT_REQUESTS = 4_096;
    private static final Pattern WHITESPACE = Pattern.compile("\\s");

    private final ClusterView cluster;
    private final UniqueMessageIds ids;

    /** The latest requests that have an id. Each takes about 300 bytes and the name of its user. */
    private final SequencedMap<RequestKey, Request> recent = new LinkedHashMap<>();

    /** A request's user and the digest of its body. Users choose their ids independently of each other. */
    private record RequestKey(@Nullable String user, String digest) {}

    /** A request that may be repeated. Its repetitions have the same message id, by which a topic can deduplicate them. */
    private final class Request {
        private final String id = ids.next();
        private @Nullable Sent sent;

        synchronized Sent send(RequestScopedClient client, Parameters params) {
            if (sent == null) {
                sent = store(client, params, id);
            }
            return sent;
        }
    }

    /**
     * The location of a stored message.
     *
     * @param offset the queue offset, or null for a timed message, which gets one on delivery
     * @param dueAt the delivery time of a timed message, otherwise null
     */
    record Sent(
            String ring,
            @RecordJson.Int64 long position,
            String id,
            int queue,
            @RecordJson.Int64 @Nullable Long offset,
            @Nullable Long dueAt)
            implements AuditedResult {
        @Override
        public boolean hadEffect() {
            return true;
        }

        @Override
        public String outcome() {
            return ring + ": stored as " + id;
        }
    }

    SendEndpoint(ClusterView cluster) {
        this.cluster = cluster;
        ids = cluster.messageIds();
    }

    /** Sends a message, unless this node has recently stored it for the same user, request and {@code requestId}. */
    Sent send(RequestScopedClient client, Parameters params) {
        Request request =
                params.has("requestId") ? remembered(new RequestKey(client.user(), params.digest())) : new Request();
        return request.send(client, params);
    }

    private synchronized Request remembered(RequestKey key) {
        Request request = recent.computeIfAbsent(key, any -> new Request());
        if (recent.size() > MAX_RECENT_REQUESTS) {
            recent.pollFirstEntry();
        }
        return request;
    }

    /** The next ring is tried only if the current one has certainly not stored the message. */
    private Sent store(RequestScopedClient client, Parameters params, String id) {
        String topic = params.topic("topic");
        Command request = request(topic, id, params);
        List<String> rings = params.has("ring") ? List.of(params.text("ring")) : client.ringNames();
        ApiException failure = null;
        for (String ring : rings) {
            Reply reply = client.sendToLeader(ring, request).join();
            if (reply.succeeded()) {
                return sent(ring, id, reply);
            }
            if (!reply.isNotFound()) {
                failure = ApiException.of(reply);
                if (reply.code() != ResponseCode.NO_PERMISSION
                        && client.topology().leaders().containsKey(ring)) {
                    break;
                }
            }
        }
        throw failure == null ? client.topology().notFound("topic", topic) : failure;
    }

    private Command request(String topic, String id, Parameters params) {
        int queue = params.integer("queue", 0, Integer.MAX_VALUE, -1);
        String properties = MessageProperties.encode(properties(id, params));
        // The topic is named as its own template, so a missing topic cannot be created automatically.
        SendMessageHeader header = new SendMessageHeader(
                PRODUCER_GROUP, topic, topic, 0, queue, 0, cluster.nowMs(), 0, properties, 0, false, null, false);
        return Command.request(RequestCode.SEND_MESSAGE_V2, header).withBody(body(params));
    }

    private static Map<String, String> properties(String id, Parameters params) {
        Map<String, String> properties = new LinkedHashMap<>(params.pairs("properties"));
        for (String name : properties.keySet()) {
            if (PropertyNames.isReserved(name)) {
                throw ApiException.badParameter("properties", name + " is reserved; choose another name");
            }
        }
        properties.put(PropertyNames.UNIQ_KEY, id);
        if (params.has("tag")) {
            properties.put(PropertyNames.TAGS, params.text("tag"));
        }
        if (params.has("liteTopic")) {
            String reason = LiteTopics.reasonInvalid(params.text("liteTopic"));
            if (reason != null) {
                throw ApiException.badParameter("liteTopic", reason);
            }
            properties.put(PropertyNames.LITE_TOPIC, params.text("liteTopic"));
        }
        List<String> keys = params.optionalTexts("keys");
        if (keys.stream().anyMatch(key -> key.contains(" "))) {
            throw ApiException.badParameter("keys", "a key has no space");
        }
        if (!keys.isEmpty()) {
            properties.put(PropertyNames.KEYS, String.join(" ", keys));
        }
        int delaySeconds = params.seconds("delaySeconds", Integer.MAX_VALUE, 0);
        if (delaySeconds > 0) {
            properties.put(PropertyNames.TIMER_DELAY_SEC, Integer.toString(delaySeconds));
        }
        return properties;
    }

    private static byte[] body(Parameters params) {
        String body = params.contentOrJson("body");
        try {
            return params.choice("encoding", "text", "base64").equals("text")
                    ? body.getBytes(StandardCharsets.UTF_8)
                    : Base64.getDecoder().decode(WHITESPACE.matcher(body).replaceAll(""));
        } catch (IllegalArgumentException e) {
            throw ApiException.badParameter("body", "is not Base64");
        }
    }

    private static Sent sent(String ring, String id, Reply reply) {
        SendMessageResponseHeader stored =
                SendMessageResponseHeader.parse(Command.request(RequestCode.SEND_MESSAGE_V2, reply.fields()));
        String handle = stored.recallHandle();
        return new Sent(
                ring,
                MessageIds.decode(stored.messageId()).physicalOffset(),
                id,
                stored.queueId(),
                handle == null ? Long.valueOf(stored.queueOffset()) : null,
                handle == null ? null : RecallHandle.parse(handle).dueMs());
    }
}
