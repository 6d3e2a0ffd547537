package io.ringmq.remoting.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Frames to commands and back. Pure functions; strict, and bounded by the constants below.
 *
 * <pre>
 * offset  size  field
 *      0     4  length of all that follows, big endian: 4 + H + B
 *      4     1  header encoding: 0 JSON, 1 binary
 *      5     3  H, length of the header
 *      8     H  header
 *  8 + H     B  body
 * </pre>
 *
 * <p>A decoded command owns one heap array with the frame's bytes, of which its body is a view. {@link #decode} allocates nothing
 * for a frame before all of it has arrived.
 */
public final class CommandCodec {
    /** Bytes of a whole frame, its length field included. */
    public static final int MAX_FRAME_BYTES = 16 << 20;

    /** Bytes of a header: the answer to a batch of 10,000 messages names the id of each. */
    public static final int MAX_HEADER_BYTES = 1 << 20;

    /** Fields of one header. */
    public static final int MAX_FIELDS = 128;

    /** Bytes of the length and the header mark, by which a frame is checked before the rest has come. */
    public static final int PREFIX_BYTES = 8;

    private static final int LENGTH_BYTES = 4;
    private static final int HEADER_MARK_BYTES = 4;
    private static final int HEADER_LENGTH_MASK = 0xFF_FFFF;
    private static final int TYPE_SHIFT = 24;
    private static final int FIXED_HEADER_CHARS = 160;
    private static final int FIELD_OVERHEAD_CHARS = 8;

    /** Type and major version of the first record of TLS. */
    private static final int TLS_HANDSHAKE = 0x1603;

    /** "PRI ", with which a client of HTTP/2 begins. */
    private static final int HTTP2_PREFACE = 0x5052_4920;

    private CommandCodec() {}

    /**
     * Takes one frame off the front of a buffer.
     *
     * @return the command, or null if the buffer does not hold a whole frame yet (it is left as it was)
     * @throws MalformedFrameException if the bytes are no frame; the stream must be closed
     */
    public static @Nullable Command decode(ByteBuf in) {
        int start = in.readerIndex();
        int readable = in.readableBytes();
        if (readable < LENGTH_BYTES) {
            return null;
        }
        int length = checkedLength(in.getInt(start));
        if (readable >= LENGTH_BYTES + HEADER_MARK_BYTES) {
            checkMark(in.getInt(start + LENGTH_BYTES), length);
        }
        if (readable - LENGTH_BYTES < length) {
            return null;
        }
        byte[] frame = new byte[length];
        in.skipBytes(LENGTH_BYTES).readBytes(frame);
        return decodeWhole(ByteBuffer.wrap(frame));
    }

    /**
     * The length of a frame without its length field, by its first {@link #PREFIX_BYTES}.
     *
     * @throws MalformedFrameException if no frame begins like that
     */
    public static int announcedBytes(ByteBuffer prefix) {
        int length = checkedLength(prefix.getInt(0));
        checkMark(prefix.getInt(LENGTH_BYTES), length);
        return length;
    }

    /**
     * Reads the beginning of a frame with a sound prefix, from its header mark on, in a buffer on the heap.
     *
     * @return the command without its body; null if the header is not all there
     * @throws MalformedFrameException if the header is none
     */
    public static @Nullable Command decodeHead(ByteBuffer beginning) {
        int mark = beginning.getInt(0);
        boolean whole = HEADER_MARK_BYTES + (mark & HEADER_LENGTH_MASK) <= beginning.limit();
        return whole ? decodeHeader(mark, beginning, Command.EMPTY_BODY) : null;
    }

    /** Appends a whole frame. */
    public static void encode(Command command, ByteBuf out) {
        encodeHead(command, out);
        out.writeBytes(command.body().duplicate());
    }

    /**
     * Appends a frame without the bytes of its body, which the caller must send next.
     *
     * @throws CommandException with MESSAGE_ILLEGAL if the command is over a bound, for which the peer would close the connection
     */
    public static void encodeHead(Command command, ByteBuf out) {
        if (command.fields().size() > MAX_FIELDS) {
            throw new CommandException(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "command code " + command.code() + " with "
                            + command.fields().size() + " header fields (allowed " + MAX_FIELDS + ")");
        }
        int start = out.writerIndex();
        out.writeLong(0);
        if (command.encoding() == HeaderEncoding.BINARY) {
            BinaryHeader.encode(command, out);
        } else {
            JsonHeader.encode(command, out);
        }
        int headerLength = out.writerIndex() - start - LENGTH_BYTES - HEADER_MARK_BYTES;
        long length = (long) HEADER_MARK_BYTES + headerLength + command.body().remaining();
        if (headerLength > MAX_HEADER_BYTES || length > MAX_FRAME_BYTES - LENGTH_BYTES) {
            out.writerIndex(start);
            throw tooLong(command, headerLength);
        }
        out.setInt(start, (int) length);
        out.setInt(start + LENGTH_BYTES, command.encoding().typeByte() << TYPE_SHIFT | headerLength);
    }

    /** About as many bytes as the frame without its body will take: a hint for sizing buffers. */
    public static int estimatedHeadBytes(Command command) {
        String remark = command.remark();
        int chars = FIXED_HEADER_CHARS + (remark == null ? 0 : remark.length());
        for (var field : command.fields().entrySet()) {
            chars += field.getKey().length() + field.getValue().length() + FIELD_OVERHEAD_CHARS;
        }
        return chars;
    }

    private static int checkedLength(int length) {
        if (length < HEADER_MARK_BYTES || length > MAX_FRAME_BYTES - LENGTH_BYTES) {
            throw new MalformedFrameException("frame length " + length + " is not between " + HEADER_MARK_BYTES
                    + " and " + (MAX_FRAME_BYTES - LENGTH_BYTES) + otherProtocol(length));
        }
        return length;
    }

    /** What a peer speaks whose first four bytes are these; empty if that is not known. */
    private static String otherProtocol(int firstBytes) {
        String advice = "; a gRPC client belongs at the grpcPort of a broker";
        if (firstBytes >>> Short.SIZE == TLS_HANDSHAKE) {
            return ": the peer speaks TLS, which is not expected here" + advice;
        }
        return firstBytes == HTTP2_PREFACE ? ": the peer speaks HTTP/2, not the remoting protocol" + advice : "";
    }

    private static void checkMark(int mark, int length) {
        int headerLength = mark & HEADER_LENGTH_MASK;
        if (headerLength > Math.min(MAX_HEADER_BYTES, length - HEADER_MARK_BYTES)) {
            throw new MalformedFrameException(
                    "header of " + headerLength + " bytes in a frame of " + length + ", allowed " + MAX_HEADER_BYTES);
        }
        int type = mark >>> TYPE_SHIFT;
        if (type != HeaderEncoding.JSON.typeByte() && type != HeaderEncoding.BINARY.typeByte()) {
            throw new MalformedFrameException("unknown header encoding " + type);
        }
    }

    /**
     * Reads a whole frame without its length field, which fills a buffer on the heap. The command keeps the buffer.
     *
     * @throws MalformedFrameException if the bytes are no frame
     */
    public static Command decodeWhole(ByteBuffer frame) {
        int mark = frame.getInt();
        checkMark(mark, frame.capacity());
        int bodyStart = HEADER_MARK_BYTES + (mark & HEADER_LENGTH_MASK);
        return decodeHeader(mark, frame, frame.slice(bodyStart, frame.capacity() - bodyStart));
    }

    private static Command decodeHeader(int mark, ByteBuffer frame, ByteBuffer body) {
        ByteBuffer header = frame.slice(HEADER_MARK_BYTES, mark & HEADER_LENGTH_MASK);
        return mark >>> TYPE_SHIFT == HeaderEncoding.BINARY.typeByte()
                ? BinaryHeader.decode(header, body)
                : JsonHeader.decode(header, body);
    }

    private static CommandException tooLong(Command command, int headerLength) {
        return new CommandException(
                ResponseCode.MESSAGE_ILLEGAL,
                "command code " + command.code() + " with a header of " + headerLength + " bytes (allowed "
                        + MAX_HEADER_BYTES + ") and a body of " + command.body().remaining()
                        + " bytes (the frame is allowed "
                        + MAX_FRAME_BYTES + ")");
    }
}
