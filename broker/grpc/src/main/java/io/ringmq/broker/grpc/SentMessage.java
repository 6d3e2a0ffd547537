package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.ringmq.broker.lite.LiteChecks;
import io.ringmq.broker.message.BrokerProperties;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPInputStream;

/**
 * A gRPC client's message, converted to the stored form in the same way as by Apache RocketMQ's proxy.
 *
 * @param system the system properties as the client sent them
 * @param properties the properties in their stored form
 */
record SentMessage(SystemProperties system, MessageType type, int sysFlag, String properties, ByteBuffer body) {
    private static final int MAX_ID_CHARS = 255;
    private static final int PROPERTIES_CHARS = 160;

    /** The range of protocol buffers: years 1 to 9999. */
    private static final long MIN_SECONDS = -62_135_596_800L;

    private static final long MAX_SECONDS = 253_402_300_799L;
    private static final int NANOS_PER_MS = 1_000_000;

    /**
     * Validates and converts a message. This is slow if it {@link #isGzip}.
     *
     * @param message a message whose {@link #plainBytes} have been checked
     * @throws CodedException if it is illegal
     */
    static SentMessage of(Message message) {
        SystemProperties system = message.getSystemProperties();
        ByteBuffer body = isGzip(message)
                ? gunzip(message)
                : message.getBody().asReadOnlyByteBuffer().slice();
        if (!body.hasRemaining()) {
            throw new CodedException(Code.MESSAGE_BODY_EMPTY, "a message needs a body of at least one byte");
        }
        // The C++ client sends zlib under the label GZIP, and zlib is what remoting consumers read.
        boolean isZlib = system.getBodyEncoding() == Encoding.GZIP && !isGzip(message);
        MessageType type = TopicTypes.of(system);
        int sysFlag = (isZlib ? SysFlags.COMPRESSED | SysFlags.COMPRESSION_ZLIB : 0)
                | (type == MessageType.TRANSACTION ? SysFlags.TRANSACTION_PREPARED : 0);
        return new SentMessage(system, type, sysFlag, properties(message, type), body);
    }

    /** Returns whether the body is in gzip format, which remoting consumers cannot read. */
    static boolean isGzip(Message message) {
        ByteString body = message.getBody();
        return message.getSystemProperties().getBodyEncoding() == Encoding.GZIP
                && body.size() > 1
                && body.byteAt(0) == 0x1f
                && body.byteAt(1) == (byte) 0x8b;
    }

    /**
     * Returns the decompressed size of the body, as stated in the last four bytes of gzip. A body of a different actual
     * size is refused later.
     */
    static long plainBytes(Message message) {
        ByteString body = message.getBody();
        return isGzip(message) && body.size() > Integer.BYTES
                ? Integer.toUnsignedLong(body.substring(body.size() - Integer.BYTES)
                        .asReadOnlyByteBuffer()
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .getInt())
                : body.size();
    }

    private static ByteBuffer gunzip(Message message) {
        byte[] body = new byte[Math.toIntExact(plainBytes(message))];
        try (InputStream plain = new GZIPInputStream(message.getBody().newInput())) {
            if (plain.readNBytes(body, 0, body.length) < body.length || plain.read() >= 0) {
                throw new IOException("its size differs from the one in its trailer");
            }
            return ByteBuffer.wrap(body);
        } catch (IOException e) {
            throw new CodedException(
                    Code.MESSAGE_CORRUPTED, "the body is not in the format gzip: " + e.getMessage(), e);
        }
    }

    private static String properties(Message message, MessageType type) {
        SystemProperties system = message.getSystemProperties();
        StringBuilder out = new StringBuilder(PROPERTIES_CHARS);
        message.getUserPropertiesMap().forEach((name, value) -> {
            if (name.isEmpty() || PropertyNames.isReserved(name) || hasSeparator(name) || hasSeparator(value)) {
                throw new CodedException(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        "a property needs a name that is not one of RocketMQ's own, and must not hold U+0001 or U+0002: "
                                + name);
            }
            add(out, name, value);
        });
        addNames(out, system);
        addDeliveryProperties(out, system, type, message.getTopic().getName());
        add(out, PropertyNames.TRACE_CONTEXT, text(system.getTraceContext(), Code.BAD_REQUEST, "the trace context"));
        add(out, PropertyNames.BORN_HOST, text(system.getBornHost(), Code.BAD_REQUEST, "the born host"));
        String properties = out.toString();
        if (properties.length() > BrokerProperties.MAX_SENT_BYTES / 3
                && properties.getBytes(StandardCharsets.UTF_8).length > BrokerProperties.MAX_SENT_BYTES) {
            throw new CodedException(
                    Code.MESSAGE_PROPERTIES_TOO_LARGE,
                    "the properties of a message take more than " + BrokerProperties.MAX_SENT_BYTES
                            + " bytes; move some of them into the body");
        }
        return properties;
    }

    /** Adds the properties by which a message is looked up and filtered. */
    private static void addNames(StringBuilder out, SystemProperties system) {
        String id = text(system.getMessageId(), Code.ILLEGAL_MESSAGE_ID, "the message id");
        if (id.isEmpty() || id.length() > MAX_ID_CHARS || id.contains(" ")) {
            throw new CodedException(
                    Code.ILLEGAL_MESSAGE_ID,
                    "a message needs an id of 1 to " + MAX_ID_CHARS + " characters without spaces");
        }
        add(out, PropertyNames.UNIQ_KEY, id);
        String tag = text(system.getTag(), Code.ILLEGAL_MESSAGE_TAG, "the tag");
        if (tag.contains("|") || (!tag.isEmpty() && tag.isBlank())) {
            throw new CodedException(Code.ILLEGAL_MESSAGE_TAG, "a tag must not be blank or hold '|'");
        }
        add(out, PropertyNames.TAGS, tag);
        if (system.getKeysList().stream().anyMatch(String::isBlank)) {
            throw new CodedException(Code.ILLEGAL_MESSAGE_KEY, "a key must not be blank");
        }
        add(out, PropertyNames.KEYS, text(String.join(" ", system.getKeysList()), Code.ILLEGAL_MESSAGE_KEY, "a key"));
        add(
                out,
                PropertyNames.SHARDING_KEY,
                text(system.getMessageGroup(), Code.ILLEGAL_MESSAGE_GROUP, "the message group"));
    }

    /** Adds the properties that determine when a message is delivered. */
    private static void addDeliveryProperties(
            StringBuilder out, SystemProperties system, MessageType type, String topic) {
        if (type == MessageType.LITE) {
            add(out, PropertyNames.LITE_TOPIC, liteTopic(system));
        }
        if (type == MessageType.TRANSACTION) {
            add(out, PropertyNames.TRAN_MSG, "true");
            add(out, PropertyNames.PGROUP, topic);
            if (system.hasOrphanedTransactionRecoveryDuration()) {
                add(
                        out,
                        PropertyNames.CHECK_IMMUNITY_TIME_IN_SECONDS,
                        Long.toString(
                                system.getOrphanedTransactionRecoveryDuration().getSeconds()));
            }
        }
        if (system.hasDeliveryTimestamp()) {
            Timestamp due = system.getDeliveryTimestamp();
            if (due.getSeconds() < MIN_SECONDS || due.getSeconds() > MAX_SECONDS) {
                throw new CodedException(
                        Code.ILLEGAL_DELIVERY_TIME, "the delivery time is not within the years 1 to 9999");
            }
            // Round up, so that a message is never delivered early.
            add(
                    out,
                    PropertyNames.TIMER_DELIVER_MS,
                    Long.toString(due.getSeconds() * 1_000 - Math.floorDiv(-(long) due.getNanos(), NANOS_PER_MS)));
        }
        if (system.hasPriority()) {
            if (system.getPriority() < 0) {
                throw new CodedException(
                        Code.BAD_REQUEST, "the priority is " + system.getPriority() + ", it must be 0 or more");
            }
            add(out, PropertyNames.PRIORITY, Integer.toString(system.getPriority()));
        }
    }

    private static String liteTopic(SystemProperties system) {
        if (system.getMessageType() == MessageType.TRANSACTION
                || system.hasDeliveryTimestamp()
                || system.hasPriority()
                || !system.getMessageGroup().isEmpty()) {
            throw new CodedException(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "a message of a lite topic has no message group, delivery time, priority or transaction");
        }
        return LiteChecks.requireName(system.getLiteTopic());
    }

    private static String text(String value, Code code, String what) {
        for (int at = 0; at < value.length(); at++) {
            if (Character.isISOControl(value.charAt(at))) {
                throw new CodedException(code, what + " must not hold control characters");
            }
        }
        return value;
    }

    private static boolean hasSeparator(String text) {
        return text.indexOf(MessageProperties.NAME_VALUE_SEPARATOR) >= 0
                || text.indexOf(MessageProperties.ENTRY_SEPARATOR) >= 0;
    }

    private static void add(StringBuilder out, String name, String value) {
        if (!value.isEmpty()) {
            out.append(name)
                    .append(MessageProperties.NAME_VALUE_SEPARATOR)
                    .append(value)
                    .append(MessageProperties.ENTRY_SEPARATOR);
        }
    }

    boolean hasGroup() {
        return !system.getMessageGroup().isEmpty();
    }

    /** Returns whether the message may be part of a batch. */
    boolean isBatchable() {
        return type != MessageType.TRANSACTION && type != MessageType.DELAY;
    }

    long bornTimestampMs() {
        Timestamp born = system.getBornTimestamp();
        return Math.max(0, Math.min(born.getSeconds(), MAX_SECONDS)) * 1_000 + born.getNanos() / NANOS_PER_MS;
    }
}
