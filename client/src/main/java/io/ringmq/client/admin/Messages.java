package io.ringmq.client.admin;

import io.ringmq.client.admin.AdminException.Reason;
import io.ringmq.client.internal.Failures;
import io.ringmq.remoting.body.ReportBody;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageHeader;
import io.ringmq.remoting.header.QueryHeaders.ViewMessageHeader;
import io.ringmq.remoting.message.MalformedMessageException;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The operations that look up stored messages, without a group and without moving any offset. A timed or half message
 * can be found only after it has been delivered, and the archive is not searched. Calls behave as {@link Admin} describes. This class is thread-safe.
 */
public final class Messages {
    /** The maximum number of messages that a search returns. Each ring also stops after 8 MiB. */
    public static final int MAX_FOUND = 64;

    private final RingExecutor cluster;

    Messages(RingExecutor cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns up to {@link #MAX_FOUND} messages of a topic that have the given key, newest first. Fails with {@link
     * Reason#NOT_FOUND} if the topic does not exist.
     */
    public List<StoredMessage> byKey(String topic, String key) {
        return search(topic, key, false, 0, Long.MAX_VALUE);
    }

    /**
     * Like {@link #byKey(String, String)}, but searches only the messages that were stored between two times, both
     * inclusive.
     */
    public List<StoredMessage> byKey(String topic, String key, Instant from, Instant to) {
        if (to.isBefore(from)) {
            throw new IllegalArgumentException("the time range ends at " + to + ", before its start at " + from);
        }
        return search(topic, key, false, Math.max(0, from.toEpochMilli()), Math.max(0, to.toEpochMilli()));
    }

    /**
     * Returns the messages of a topic that have the {@code messageId} of a receipt. There is more than one if the send
     * was retried. Otherwise this behaves like {@link #byKey}.
     */
    public List<StoredMessage> byId(String topic, String messageId) {
        return search(topic, messageId, true, 0, Long.MAX_VALUE);
    }

    private List<StoredMessage> search(String topic, String key, boolean unique, long fromMs, long toMs) {
        NameChecks.existingTopic(topic);
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the " + (unique ? "id" : "key") + " to look for is empty");
        }
        Command request = Command.request(
                RequestCode.QUERY_MESSAGE,
                new QueryMessageHeader(topic, key, MAX_FOUND, fromMs, toMs, unique, null, null));
        RingResults<Optional<List<StoredMessage>>> rings = cluster.each(ring ->
                Optional.of(search(ring, request)).filter(found -> !found.isEmpty() || Topics.exists(ring, topic)));
        return RingResults.allFound(rings, "topic", topic).values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(StoredMessage::storedAt).reversed())
                .limit(MAX_FOUND)
                .toList();
    }

    private static List<StoredMessage> search(RingAdminClient ring, Command request) {
        return ring.find(request).map(body -> MessageLayout.readAll(body.duplicate())).orElse(List.of()).stream()
                .map(wire -> new StoredMessage(ring.name(), wire))
                .toList();
    }

    /**
     * Returns the message with the {@code offsetMessageId} of a receipt, in any topic. The address in the id only
     * identifies the ring. The client never connects to it, and its node need not exist any more.
     *
     * @throws IllegalArgumentException if the text is not an offset id
     */
    public Optional<StoredMessage> byOffsetId(String offsetMessageId) {
        MessageIds.StoredAt location;
        try {
            location = MessageIds.decode(offsetMessageId);
        } catch (MalformedMessageException e) {
            throw new IllegalArgumentException(
                    Failures.withReason("'" + offsetMessageId + "' is not an offset id", e), e);
        }
        RingResults<Optional<StoredMessage>> rings = cluster.each(ring -> at(ring, location.physicalOffset())
                .filter(message -> ring.hasReplicaAt(location.host()) || wasStoredAs(ring, message, offsetMessageId)));
        Optional<StoredMessage> found =
                rings.values().values().stream().flatMap(Optional::stream).findFirst();
        if (found.isEmpty()) {
            rings.requireAllRings();
        }
        return found;
    }

    /**
     * Compares an id with the one that the leader assigned when it stored the message. A fetched message carries the
     * address of the responding replica instead.
     */
    private static boolean wasStoredAs(RingAdminClient ring, StoredMessage message, String id) {
        return locate(ring, message)
                .filter(report -> report.text("offsetId").equalsIgnoreCase(id))
                .isPresent();
    }

    /** Returns the metadata that a ring reports for a message. */
    static Optional<ReportBody> locate(RingAdminClient ring, StoredMessage message) {
        String topic = message.queue().topic().equals(TopicNames.SCHEDULE)
                ? message.topic()
                : message.queue().topic();
        return ring.inspect(
                        RequestCode.LOCATE_MESSAGE,
                        Map.of("topic", topic, "position", message.position(), "bodyBytes", 0))
                .map(logged -> logged.object("message"));
    }

    /** Returns the message that starts at a position in the log. */
    static Optional<StoredMessage> at(RingAdminClient ring, long position) {
        Command response =
                ring.query(Command.request(RequestCode.VIEW_MESSAGE_BY_ID, new ViewMessageHeader(null, position)));
        // The protocol has no response code for a position without a message, only this remark.
        return response.code() == ResponseCode.SYSTEM_ERROR
                        && String.valueOf(response.remark()).startsWith("can not find message")
                ? Optional.empty()
                : Optional.of(new StoredMessage(
                        ring.name(),
                        MessageLayout.read(
                                RingAdminClient.successful(response).body().duplicate())));
    }
}
