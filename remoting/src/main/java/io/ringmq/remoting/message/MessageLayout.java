package io.ringmq.remoting.message;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a message in pull, query and view bodies. All integers big-endian, all text UTF-8.
 *
 * <pre>
 *   0  4  total size, this field included      48  8/20 born host: address 4 or 16, port 4
 *   4  4  magic: V1 or V2                       .  8    store timestamp, ms
 *   8  4  CRC-32 of the body, without sign bit  .  8/20 store host: address 4 or 16, port 4
 *  12  4  queue id                              .  4    reconsume times
 *  16  4  flag                                  .  8    prepared transaction offset
 *  20  8  queue offset                          .  4+n  body
 *  28  8  physical offset                       .  1+n  topic; 2+n under V2
 *  36  4  sysFlag: 0x10, 0x20 = 16-byte hosts   .  2+n  properties
 *  40  8  born timestamp, ms
 * </pre>
 *
 * V2 is written when the topic takes more than 127 bytes; clients before 5.0 do not read it. A CRC of 0 is not
 * checked: stock encoders other than the broker's leave it out.
 */
public final class MessageLayout {
    public static final int MAGIC_V1 = 0xDAA320A7;
    public static final int MAGIC_V2 = 0xDAA320AB;
    public static final int BODY_CRC_POSITION = 8;
    public static final int QUEUE_ID_POSITION = 12;
    public static final int QUEUE_OFFSET_POSITION = 20;
    public static final int PHYSICAL_OFFSET_POSITION = 28;
    public static final int SYS_FLAG_POSITION = 36;
    public static final int BORN_TIMESTAMP_POSITION = 40;
    public static final int BORN_HOST_POSITION = 48;

    /** The maximum length in bytes of a topic in the V1 layout. */
    public static final int MAX_V1_TOPIC_BYTES = 127;

    /** The maximum length in bytes of a topic in the V2 layout. */
    public static final int MAX_TOPIC_BYTES = Short.MAX_VALUE;

    private static final int MAGIC_POSITION = 4;
    private static final int FLAG_POSITION = 16;
    private static final int IPV4_HOST_BYTES = 8;
    private static final int IPV6_HOST_BYTES = 20;
    /** The size of all fixed-size fields except the two hosts and the topic's length field. */
    private static final int FIXED_BYTES = 48 + 8 + 4 + 8 + 4 + 2;

    private static final int SMALLEST_BYTES = FIXED_BYTES + 2 * IPV4_HOST_BYTES + 1;
    private static final int MAX_PORT = 65535;

    private MessageLayout() {}

    /** Returns the number of bytes that {@link #write} writes for this message. */
    public static int sizeOf(WireMessage message) {
        return sizeOf(message, Utf8.sizeOf(message.topic()), Utf8.sizeOf(message.properties()));
    }

    private static int sizeOf(WireMessage message, int topicBytes, int propertiesBytes) {
        return FIXED_BYTES
                + hostBytes(message.bornHost())
                + hostBytes(message.storeHost())
                + message.body().remaining()
                + (topicBytes > MAX_V1_TOPIC_BYTES ? 2 : 1)
                + topicBytes
                + propertiesBytes;
    }

    /**
     * Writes the message at the buffer's position and advances it. The body's position is unchanged.
     *
     * @throws IllegalArgumentException if the topic or the properties exceed their limits, or a host is unresolved
     * @throws BufferOverflowException if the buffer has fewer than {@link #sizeOf} bytes left; its position is then
     *     undefined
     */
    public static void write(WireMessage message, ByteBuffer dst) {
        write(message, topicBytes(message), propertiesBytes(message), dst);
    }

    private static byte[] topicBytes(WireMessage message) {
        return bounded("topic", message.topic(), MAX_TOPIC_BYTES);
    }

    private static byte[] propertiesBytes(WireMessage message) {
        return bounded("properties", message.properties(), MessageProperties.MAX_BYTES);
    }

    private static void write(WireMessage message, byte[] topic, byte[] properties, ByteBuffer dst) {
        boolean wide = topic.length > MAX_V1_TOPIC_BYTES;
        int start = dst.position();
        dst.putInt(0);
        dst.putInt(wide ? MAGIC_V2 : MAGIC_V1);
        dst.putInt(bodyCrc(message.body()));
        writeFixedFields(message, dst);
        dst.putInt(message.body().remaining());
        dst.put(message.body().duplicate());
        if (wide) {
            dst.putShort((short) topic.length);
        } else {
            dst.put((byte) topic.length);
        }
        dst.put(topic);
        dst.putShort((short) properties.length);
        dst.put(properties);
        dst.putInt(start, dst.position() - start);
    }

    /**
     * Returns a buffer that holds only this message, ready to be read.
     *
     * @throws IllegalArgumentException as {@link #write} does
     */
    public static ByteBuffer encode(WireMessage message) {
        byte[] topic = topicBytes(message);
        byte[] properties = propertiesBytes(message);
        ByteBuffer encoded = ByteBuffer.allocate(sizeOf(message, topic.length, properties.length));
        write(message, topic, properties, encoded);
        return encoded.flip();
    }

    private static void writeFixedFields(WireMessage message, ByteBuffer dst) {
        dst.putInt(message.queueId());
        dst.putInt(message.flag());
        dst.putLong(message.queueOffset());
        dst.putLong(message.physicalOffset());
        dst.putInt(sysFlagOf(message));
        dst.putLong(message.bornTimestampMs());
        writeHost(message.bornHost(), dst);
        dst.putLong(message.storeTimestampMs());
        writeHost(message.storeHost(), dst);
        dst.putInt(message.reconsumeTimes());
        dst.putLong(message.preparedTransactionOffset());
    }

    private static int sysFlagOf(WireMessage message) {
        int sysFlag = message.sysFlag() & ~(SysFlags.BORN_HOST_V6 | SysFlags.STORE_HOST_V6);
        if (hostBytes(message.bornHost()) == IPV6_HOST_BYTES) {
            sysFlag |= SysFlags.BORN_HOST_V6;
        }
        if (hostBytes(message.storeHost()) == IPV6_HOST_BYTES) {
            sysFlag |= SysFlags.STORE_HOST_V6;
        }
        return sysFlag;
    }

    private static byte[] bounded(String what, String text, int maxBytes) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > maxBytes) {
            throw new IllegalArgumentException(
                    what + " takes " + bytes.length + " bytes, at most " + maxBytes + " fit");
        }
        return bytes;
    }

    private static int hostBytes(InetSocketAddress host) {
        return addressOf(host).getAddress().length == 4 ? IPV4_HOST_BYTES : IPV6_HOST_BYTES;
    }

    private static InetAddress addressOf(InetSocketAddress host) {
        InetAddress address = host.getAddress();
        if (address == null) {
            throw new IllegalArgumentException("host " + host + " is not resolved to an IP address");
        }
        return address;
    }

    private static void writeHost(InetSocketAddress host, ByteBuffer dst) {
        dst.put(addressOf(host).getAddress());
        dst.putInt(host.getPort());
    }

    private static int bodyCrc(ByteBuffer body) {
        CRC32 crc = new CRC32();
        crc.update(body.duplicate());
        return (int) crc.getValue() & Integer.MAX_VALUE;
    }

    /**
     * Reads the message at the buffer's position and advances it. The message's body is a view of the buffer.
     *
     * @throws MalformedMessageException if the bytes are not a message or the body fails its CRC; the position is
     *     unchanged
     */
    public static WireMessage read(ByteBuffer src) {
        return new RecordReader(src).next();
    }

    /**
     * Reads all messages in the buffer, such as the body of a pull response.
     *
     * @throws MalformedMessageException as {@link #read} does; the position is then at the bad message
     */
    public static List<WireMessage> readAll(ByteBuffer src) {
        List<WireMessage> messages = new ArrayList<>();
        RecordReader reader = new RecordReader(src);
        while (src.hasRemaining()) {
            messages.add(reader.next());
        }
        return messages;
    }

    /**
     * Returns the total size of the message that starts at {@code position}. The message ends within the buffer's
     * limit.
     *
     * @throws MalformedMessageException if no message starts there or it is truncated
     */
    public static int sizeAt(ByteBuffer buf, int position) {
        int available = buf.limit() - position;
        if (position < 0 || available < SMALLEST_BYTES) {
            throw new MalformedMessageException("message at " + position + " is cut off: " + available + " bytes left");
        }
        int magic = buf.getInt(position + MAGIC_POSITION);
        if (magic != MAGIC_V1 && magic != MAGIC_V2) {
            throw new MalformedMessageException(
                    "message at " + position + " has unknown magic 0x" + Integer.toHexString(magic));
        }
        int size = buf.getInt(position);
        if (size < SMALLEST_BYTES || size > available) {
            throw new MalformedMessageException(
                    "message at " + position + " claims " + size + " bytes, " + available + " are there");
        }
        return size;
    }

    /** Returns the queue id of the message that starts at {@code position}. */
    public static int queueId(ByteBuffer buf, int position) {
        return buf.getInt(position + QUEUE_ID_POSITION);
    }

    /** Returns the queue offset of the message that starts at {@code position}. */
    public static long queueOffset(ByteBuffer buf, int position) {
        return buf.getLong(position + QUEUE_OFFSET_POSITION);
    }

    /** Returns the physical offset of the message that starts at {@code position}. */
    public static long physicalOffset(ByteBuffer buf, int position) {
        return buf.getLong(position + PHYSICAL_OFFSET_POSITION);
    }

    /** Returns the sysFlag of the message that starts at {@code position}. */
    public static int sysFlag(ByteBuffer buf, int position) {
        return buf.getInt(position + SYS_FLAG_POSITION);
    }

    /** Returns the store timestamp, in ms, of the message that starts at {@code position}. */
    public static long storeTimestampMs(ByteBuffer buf, int position) {
        return buf.getLong(position + BORN_HOST_POSITION + bornHostBytes(sysFlag(buf, position)));
    }

    /** Returns the topic of the message that starts at {@code position}, without decoding the rest. */
    public static String topic(ByteBuffer buf, int position) {
        return new RecordReader(buf).topic(position);
    }

    /** Returns the encoded properties of the message that starts at {@code position}, without decoding the rest. */
    public static String properties(ByteBuffer buf, int position) {
        return new RecordReader(buf).properties(position);
    }

    /** Writes both offsets into the message that starts at {@code position}, without changing the buffer's position. */
    public static void stampOffsets(ByteBuffer buf, int position, long queueOffset, long physicalOffset) {
        buf.putLong(position + QUEUE_OFFSET_POSITION, queueOffset);
        buf.putLong(position + PHYSICAL_OFFSET_POSITION, physicalOffset);
    }

    /**
     * Writes the store host, to which clients send requests about the message, into the message that starts at {@code
     * position}. The buffer's position is unchanged. Does nothing if the address family differs from the one in the
     * message, because the field's length is fixed.
     */
    public static void stampStoreHost(ByteBuffer buf, int position, InetSocketAddress host) {
        int sysFlag = buf.getInt(position + SYS_FLAG_POSITION);
        int hostPosition = position + BORN_HOST_POSITION + bornHostBytes(sysFlag) + Long.BYTES;
        if (hostBytes(host) == storeHostBytes(sysFlag)) {
            buf.put(hostPosition, addressOf(host).getAddress());
            buf.putInt(hostPosition + hostBytes(host) - Integer.BYTES, host.getPort());
        }
    }

    private static int bornHostBytes(int sysFlag) {
        return (sysFlag & SysFlags.BORN_HOST_V6) == 0 ? IPV4_HOST_BYTES : IPV6_HOST_BYTES;
    }

    private static int storeHostBytes(int sysFlag) {
        return (sysFlag & SysFlags.STORE_HOST_V6) == 0 ? IPV4_HOST_BYTES : IPV6_HOST_BYTES;
    }

    /** Reads messages of one buffer in place. */
    private static final class RecordReader {
        private final ByteBuffer bytes;
        private final HostReader bornHosts = new HostReader();
        private final HostReader storeHosts = new HostReader();
        private int start;
        private int at;
        private int end;
        private int sysFlag;

        RecordReader(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        private void begin(int position) {
            start = position;
            end = position + sizeAt(bytes, position);
            at = position + BORN_HOST_POSITION;
            sysFlag = sysFlag(bytes, position);
        }

        /** Reads the message at the buffer's position and advances it. */
        WireMessage next() {
            begin(bytes.position());
            InetSocketAddress bornHost = host("born host", bornHostBytes(sysFlag), bornHosts);
            long storeTimestampMs = bytes.getLong(take("store timestamp", 8));
            InetSocketAddress storeHost = host("store host", storeHostBytes(sysFlag), storeHosts);
            int counters = take("reconsume times", 12);
            ByteBuffer body = body();
            String topic = text("topic", topicLength());
            String properties = text("properties", propertiesLength());
            if (at < end) {
                throw new MalformedMessageException((end - at) + " bytes follow the properties of a message");
            }
            bytes.position(end);
            return new WireMessage(
                    topic,
                    queueId(bytes, start),
                    bytes.getInt(start + FLAG_POSITION),
                    queueOffset(bytes, start),
                    physicalOffset(bytes, start),
                    sysFlag,
                    bytes.getLong(start + BORN_TIMESTAMP_POSITION),
                    bornHost,
                    storeTimestampMs,
                    storeHost,
                    bytes.getInt(counters),
                    bytes.getLong(counters + 4),
                    body,
                    properties);
        }

        String topic(int position) {
            seekTopic(position);
            return text("topic", topicLength());
        }

        String properties(int position) {
            seekTopic(position);
            take("topic", topicLength());
            return text("properties", propertiesLength());
        }

        private void seekTopic(int position) {
            begin(position);
            take("hosts", bornHostBytes(sysFlag) + 8 + storeHostBytes(sysFlag) + 12);
            take("body", bodyLength());
        }

        private ByteBuffer body() {
            int length = bodyLength();
            ByteBuffer body = bytes.slice(take("body", length), length);
            int expectedCrc = bytes.getInt(start + BODY_CRC_POSITION);
            if (expectedCrc != 0 && bodyCrc(body) != expectedCrc) {
                throw new MalformedMessageException("the body of a message does not match its CRC");
            }
            return body;
        }

        private int bodyLength() {
            return bytes.getInt(take("body length", 4));
        }

        private int topicLength() {
            return bytes.getInt(start + MAGIC_POSITION) == MAGIC_V2
                    ? bytes.getShort(take("topic length", 2))
                    : bytes.get(take("topic length", 1)) & 0xFF;
        }

        private int propertiesLength() {
            return bytes.getShort(take("properties length", 2));
        }

        private InetSocketAddress host(String what, int hostBytes, HostReader reader) {
            return reader.read(bytes, take(what, hostBytes), hostBytes);
        }

        private String text(String what, int lengthBytes) {
            return Utf8.decode(bytes.slice(take(what, lengthBytes), lengthBytes));
        }

        /** Skips a field and returns its start position. */
        private int take(String what, int lengthBytes) {
            if (lengthBytes < 0 || lengthBytes > end - at) {
                throw new MalformedMessageException(
                        what + " of " + lengthBytes + " bytes exceeds the " + (end - at) + " left in a message");
            }
            at += lengthBytes;
            return at - lengthBytes;
        }
    }

    /**
     * Reads hosts and caches the last IPv4 one. The next message usually has the same host, and creating one allocates
     * five objects.
     */
    private static final class HostReader {
        private @Nullable InetSocketAddress last;
        private long lastBits;

        InetSocketAddress read(ByteBuffer bytes, int position, int hostBytes) {
            boolean ipv4 = hostBytes == IPV4_HOST_BYTES;
            long bits = bytes.getLong(position);
            if (ipv4 && last != null && bits == lastBits) {
                return last;
            }
            byte[] address = new byte[hostBytes - Integer.BYTES];
            bytes.get(position, address);
            InetSocketAddress host = hostOf(address, bytes.getInt(position + address.length));
            last = ipv4 ? host : null;
            lastBits = bits;
            return host;
        }
    }

    static InetSocketAddress hostOf(byte[] address, int port) {
        if (port < 0 || port > MAX_PORT) {
            throw new MalformedMessageException("host has port " + port + ", allowed is 0 to " + MAX_PORT);
        }
        try {
            return new InetSocketAddress(InetAddress.getByAddress(address), port);
        } catch (UnknownHostException e) {
            throw new MalformedMessageException("host address of " + address.length + " bytes", e);
        }
    }
}
