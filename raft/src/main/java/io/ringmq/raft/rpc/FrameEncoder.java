package io.ringmq.raft.rpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.ringmq.store.FatalErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.CRC32C;

/**
 * Writes a message as a frame. All integers are big-endian.
 *
 * <pre>
 *  offset  size  field
 *  0       4     length of the message in bytes, n
 *  4       4     CRC32C over bytes 8..15+n
 *  8       1     1 request, 2 response
 *  9       1     message code
 *  10      1     1 if the message is compressed, see {@link FrameCompressor}; else 0
 *  11      1     0
 *  12      4     correlation: a response carries that of its request
 *  16      n     the message, protobuf
 * </pre>
 *
 * <p>The message is copied into the frame on the calling thread. The replicator may reuse its entries' buffer as soon as
 * the call ends, even by a timeout, at which point a frame that referred to that buffer might still be unsent.
 */
final class FrameEncoder {

    static final int HEADER_BYTES = 16;
    static final int CHECKED_FROM = 8;
    static final int FLAGS = 10;
    static final byte COMPRESSED = 1;
    static final byte REQUEST = 1;
    static final byte RESPONSE = 2;

    private FrameEncoder() {}

    static ByteBuf encode(ByteBufAllocator allocator, byte direction, MessageKind kind, int correlation, Message body) {
        int bodyBytes = body.getSerializedSize();
        ByteBuf frame = allocate(allocator, HEADER_BYTES + bodyBytes);
        frame.writeZero(CHECKED_FROM);
        frame.writeByte(direction).writeByte(kind.code()).writeShort(0).writeInt(correlation);
        writeBody(frame, bodyBytes, body);
        return seal(frame);
    }

    /** Fills in the length and the checksum. */
    static ByteBuf seal(ByteBuf frame) {
        int bodyBytes = frame.readableBytes() - HEADER_BYTES;
        CRC32C crc = new CRC32C();
        crc.update(frame.nioBuffer(CHECKED_FROM, HEADER_BYTES - CHECKED_FROM + bodyBytes));
        return frame.setInt(0, bodyBytes).setInt(4, (int) crc.getValue());
    }

    static ByteBuf allocate(ByteBufAllocator allocator, int bytes) {
        try {
            return allocator.directBuffer(bytes, bytes);
        } catch (OutOfMemoryError e) {
            // Report the error here, because the caller may be JRaft, which would ignore it and continue.
            FatalErrors.report(e);
            throw e;
        }
    }

    private static void writeBody(ByteBuf frame, int bodyBytes, Message body) {
        CodedOutputStream output = CodedOutputStream.newInstance(frame.nioBuffer(HEADER_BYTES, bodyBytes));
        try {
            body.writeTo(output);
            output.checkNoSpaceLeft();
        } catch (IOException e) {
            frame.release();
            throw new UncheckedIOException("a message does not have the size it announced", e);
        }
        frame.writerIndex(HEADER_BYTES + bodyBytes);
    }
}
