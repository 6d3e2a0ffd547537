package io.ringmq.broker.grpc;

import apache.rocketmq.v2.DeadLetterQueue;
import apache.rocketmq.v2.Digest;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.RowProperties;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Language;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Converts stored messages to gRPC messages. A remoting producer may have put any text into a property and any number
 * into a timestamp. Values that would make a client throw are omitted or clamped, since the client would lose the
 * entire response.
 */
final class OutgoingMessages {
    /** An upper bound for the size of the system properties that are not stored as properties. */
    private static final int FIELDS_BYTES = 512;

    private static final int MAX_CHAR_BYTES = 3;

    /** The end of the year 9999, beyond which protobuf has no timestamps. */
    private static final long LAST_MS = 253_402_300_799_999L;

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final HexFormat UPPER_HEX = HexFormat.of().withUpperCase();

    private OutgoingMessages() {}

    /**
     * Converts a message without a receipt handle, under its stored topic. A body that cannot be decompressed is
     * omitted. May be slow.
     */
    static Message standalone(ByteBuffer stored, Language language) {
        WireMessage message = MessageLayout.read(stored.duplicate());
        OutgoingBody body = OutgoingBody.of(message, language);
        Resource topic = Resource.newBuilder().setName(message.topic()).build();
        if (body == null || maxBytes(message, body, topic) > ReceiveLimit.bytes(language)) {
            body = new OutgoingBody.AsStored(ByteBuffer.allocate(0), Encoding.IDENTITY);
        }
        return of(message, body, topic, language).build();
    }

    /** Returns an upper bound for the size of a response with this message. */
    static long maxBytes(WireMessage message, OutgoingBody body, Resource topic) {
        return (long) body.bytes()
                + (long) MAX_CHAR_BYTES * message.properties().length()
                + topic.getSerializedSize()
                + FIELDS_BYTES;
    }

    /**
     * Converts a message.
     *
     * @param topic the topic as the client named it
     */
    static Message.Builder of(WireMessage message, OutgoingBody body, Resource topic, Language language) {
        Map<String, String> properties = MessageProperties.parse(message.properties());
        ByteString content = body.content();
        Message.Builder out = Message.newBuilder().setTopic(topic).setBody(content);
        properties.forEach((name, value) -> {
            if (!PropertyNames.isReserved(name)) {
                out.putUserProperties(name, value);
            }
        });
        SystemProperties.Builder system = out.getSystemPropertiesBuilder()
                .setMessageId(id(message, properties))
                .setMessageType(type(properties))
                .setBodyEncoding(body.encoding())
                .setBodyDigest(digest(content, language))
                .setBornTimestamp(timestamp(message.bornTimestampMs()))
                .setBornHost(text(properties, PropertyNames.BORN_HOST).orElseGet(() -> host(message.bornHost())))
                .setStoreTimestamp(timestamp(message.storeTimestampMs()))
                .setStoreHost(
                        host(message.storeHost()) + ":" + message.storeHost().getPort())
                .setQueueId(message.queueId())
                .setQueueOffset(message.queueOffset())
                .setDeliveryAttempt(attempt(message, 0));
        addOptional(system, properties);
        if (TopicNames.isDeadLetter(message.topic())) {
            text(properties, PropertyNames.RETRY_TOPIC)
                    .ifPresent(origin -> system.setDeadLetterQueue(
                            DeadLetterQueue.newBuilder().setTopic(origin).setMessageId(system.getMessageId())));
        }
        return out;
    }

    /**
     * Returns the number of the delivery attempt, starting at 1.
     *
     * @param deliveries how often the message was popped in order before
     */
    static int attempt(WireMessage message, int deliveries) {
        return (int) Math.min(Math.max(0L, message.reconsumeTimes()) + deliveries + 1, Integer.MAX_VALUE);
    }

    private static void addOptional(SystemProperties.Builder system, Map<String, String> properties) {
        text(properties, PropertyNames.TAGS).ifPresent(system::setTag);
        text(properties, PropertyNames.SHARDING_KEY).ifPresent(system::setMessageGroup);
        text(properties, PropertyNames.LITE_TOPIC).ifPresent(system::setLiteTopic);
        text(properties, PropertyNames.TRACE_CONTEXT).ifPresent(system::setTraceContext);
        text(properties, PropertyNames.PRIORITY)
                .flatMap(OutgoingMessages::number)
                .ifPresent(priority -> system.setPriority((int) Math.min(priority, Integer.MAX_VALUE)));
        text(properties, PropertyNames.TIMER_DELIVER_MS)
                .or(() -> text(properties, PropertyNames.TIMER_OUT_MS))
                .flatMap(OutgoingMessages::number)
                .ifPresent(dueMs -> system.setDeliveryTimestamp(timestamp(dueMs)));
        for (String key : properties.getOrDefault(PropertyNames.KEYS, "").split(" ", -1)) {
            if (!key.isEmpty()) {
                system.addKeys(key);
            }
        }
    }

    /**
     * Preserves the key of a compacted topic, in which spaces are significant. If splitting into a list of keys lost
     * any, the complete key becomes the list's only element.
     */
    static void keepWholeKey(SystemProperties.Builder system, WireMessage message) {
        String key = RowProperties.key(message.properties());
        if (key != null && !key.equals(String.join(" ", system.getKeysList()))) {
            system.clearKeys().addKeys(key);
        }
    }

    private static Optional<String> text(Map<String, String> properties, String name) {
        return Optional.ofNullable(properties.get(name)).filter(value -> !value.isEmpty());
    }

    private static Optional<Long> number(String text) {
        return NUMBER.matcher(text).matches() ? Optional.of(Long.parseLong(text)) : Optional.empty();
    }

    private static String id(WireMessage message, Map<String, String> properties) {
        return text(properties, PropertyNames.UNIQ_KEY)
                .or(() -> text(properties, PropertyNames.ORIGIN_MESSAGE_ID))
                .orElseGet(() -> MessageIds.encode(message.storeHost(), message.physicalOffset()));
    }

    private static MessageType type(Map<String, String> properties) {
        if (properties.containsKey(PropertyNames.LITE_TOPIC)) {
            return MessageType.LITE;
        }
        if (Boolean.parseBoolean(properties.get(PropertyNames.TRAN_MSG))) {
            return MessageType.TRANSACTION;
        }
        if (properties.containsKey(PropertyNames.TIMER_DELIVER_MS)
                || properties.containsKey(PropertyNames.TIMER_DELAY_MS)
                || properties.containsKey(PropertyNames.TIMER_DELAY_SEC)
                || properties.containsKey(PropertyNames.DELAY)) {
            return MessageType.DELAY;
        }
        if (properties.containsKey(PropertyNames.SHARDING_KEY)) {
            return MessageType.FIFO;
        }
        return properties.containsKey(PropertyNames.PRIORITY) ? MessageType.PRIORITY : MessageType.NORMAL;
    }

    private static String host(InetSocketAddress address) {
        return address.getAddress().getHostAddress();
    }

    static Timestamp timestamp(long epochMs) {
        long boundedMs = Math.max(0, Math.min(epochMs, LAST_MS));
        return Timestamp.newBuilder()
                .setSeconds(boundedMs / 1_000)
                .setNanos((int) (boundedMs % 1_000) * 1_000_000)
                .build();
    }

    /**
     * Returns CRC32 for Java clients and MD5 for the rest, because clients format CRC32 in three different ways but
     * agree on MD5.
     */
    private static Digest.Builder digest(ByteString content, Language language) {
        if (language == Language.JAVA) {
            CRC32 crc = new CRC32();
            crc.update(content.asReadOnlyByteBuffer());
            return Digest.newBuilder()
                    .setType(DigestType.CRC32)
                    .setChecksum(Long.toHexString(crc.getValue()).toUpperCase(Locale.ROOT));
        }
        try {
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            md5.update(content.asReadOnlyByteBuffer());
            return Digest.newBuilder().setType(DigestType.MD5).setChecksum(UPPER_HEX.formatHex(md5.digest()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no MD5", e);
        }
    }
}
