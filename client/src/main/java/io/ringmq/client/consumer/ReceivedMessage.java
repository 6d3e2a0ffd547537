package io.ringmq.client.consumer;

import io.ringmq.client.compression.CompressedBody;
import io.ringmq.client.internal.Internal;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.Priorities;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A message that a consumer has received. Instances are immutable.
 *
 * <p>The body is a view of the broker's response, so keeping a message keeps all messages of that response in memory.
 * To retain the content, keep the result of {@link #copyBody()} or {@link #text()} instead.
 */
public final class ReceivedMessage {
    /** The largest decompressed body. A larger message is not consumed. */
    static final int MAX_BODY_BYTES = 64 << 20;

    private final MessageQueue queue;
    private final WireMessage wire;
    private final ByteBuffer body;
    private final long lockEpoch;

    private ReceivedMessage(MessageQueue queue, WireMessage wire, ByteBuffer body, long lockEpoch) {
        this.queue = queue;
        this.wire = wire;
        this.body = body;
        this.lockEpoch = lockEpoch;
    }

    /**
     * Creates a message from its wire form.
     *
     * @throws io.ringmq.remoting.message.MalformedMessageException if its body cannot be decompressed
     */
    @Internal
    public static ReceivedMessage of(MessageQueue queue, WireMessage wire) {
        return of(queue, wire, 0);
    }

    /** Creates a message that was read under a queue lock with the given epoch. */
    static ReceivedMessage of(MessageQueue queue, WireMessage wire, long lockEpoch) {
        ByteBuffer body = CompressedBody.plain(wire.sysFlag(), wire.body(), MAX_BODY_BYTES);
        return new ReceivedMessage(queue, wire, body.asReadOnlyBuffer(), lockEpoch);
    }

    /** Returns the topic that the message was sent to, even if this delivery is a retry. */
    public String topic() {
        String topic = wire.topic();
        String origin = TopicNames.isRetry(topic) ? property(PropertyNames.RETRY_TOPIC) : null;
        return origin == null ? topic : origin;
    }

    /** Returns the queue that the message was read from. For a retry, this is a queue of the group's retry topic. */
    public MessageQueue queue() {
        return queue;
    }

    /** Returns the offset in {@link #queue()}, starting at 0. */
    public long queueOffset() {
        return wire.queueOffset();
    }

    /**
     * Returns the unique id that the producer assigned, or an empty string if there is none. It is the same in every
     * delivery.
     */
    public String messageId() {
        String id = property(PropertyNames.UNIQ_KEY);
        return id == null ? "" : id;
    }

    /** Returns a read-only view of the decompressed body. Each view has its own position. */
    public ByteBuffer body() {
        return body.duplicate();
    }

    /** Returns the body in a new array. */
    public byte[] copyBody() {
        byte[] copy = new byte[body.remaining()];
        body.duplicate().get(copy);
        return copy;
    }

    /** Returns the body decoded as UTF-8. */
    public String text() {
        return StandardCharsets.UTF_8.decode(body.duplicate()).toString();
    }

    /** Returns the tag, or null if there is none. */
    public @Nullable String tag() {
        return property(PropertyNames.TAGS);
    }

    /** Returns the lite topic, or null if there is none. */
    public @Nullable String liteTopic() {
        return property(PropertyNames.LITE_TOPIC);
    }

    /** Returns the keys, or an empty list if there are none. */
    public List<String> keys() {
        String keys = property(PropertyNames.KEYS);
        if (keys == null || keys.isEmpty()) {
            return List.of();
        }
        return keys.indexOf(' ') < 0
                ? List.of(keys)
                : Arrays.stream(keys.split(" ")).filter(key -> !key.isEmpty()).toList();
    }

    /** Returns the priority that the producer set, or empty if there is none. A retry keeps the priority. */
    public OptionalInt priority() {
        int priority = Priorities.of(wire.properties());
        return priority == Priorities.NONE ? OptionalInt.empty() : OptionalInt.of(priority);
    }

    /** Returns the value of a property, or null if the message does not have it. */
    public @Nullable String property(String name) {
        return MessageProperties.find(wire.properties(), name);
    }

    /** Returns all properties, including those that the producer and the broker set. Each call parses them again. */
    public Map<String, String> properties() {
        return Collections.unmodifiableMap(MessageProperties.parse(wire.properties()));
    }

    /** Passes on the {@link #properties} without building a map. A name may occur more than once. */
    @Internal
    public void forEachProperty(BiConsumer<String, String> action) {
        MessageProperties.forEach(wire.properties(), any -> true, action);
    }

    /** Returns the bytes of the body plus the characters of the properties, without parsing those. */
    @Internal
    public int sizeBytes() {
        return body.remaining() + wire.properties().length();
    }

    /** Returns the application-defined flag that the producer set, or 0 by default. */
    public int flag() {
        return wire.flag();
    }

    /** Returns the number of earlier failed deliveries to the group, which is 0 for the first delivery. */
    public int reconsumeTimes() {
        return wire.reconsumeTimes();
    }

    /**
     * Returns the epoch of the queue lock under which an {@linkplain PushConsumerBuilder#ordered ordered} consumer
     * received the message, or 0 for other consumers. The epoch increases whenever another member of the group acquires
     * {@link #queue()}, so it can be used as a fencing token. A store that rejects writes with an epoch lower than the
     * last one is safe from a member that stalled and lost its lock.
     */
    public long lockEpoch() {
        return lockEpoch;
    }

    /** Returns the time when the message was sent, in milliseconds since 1970, according to the producer's clock. */
    public long bornTimestampMs() {
        return wire.bornTimestampMs();
    }

    /** Returns the time when the message was stored, in milliseconds since 1970, according to the broker's clock. */
    public long storeTimestampMs() {
        return wire.storeTimestampMs();
    }

    @Override
    public String toString() {
        return "message " + messageId() + " at " + queueOffset() + " of " + queue;
    }
}
