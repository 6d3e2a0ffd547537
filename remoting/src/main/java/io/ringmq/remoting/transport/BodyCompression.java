package io.ringmq.remoting.transport;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.util.Native;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.MalformedFrameException;
import io.ringmq.remoting.transport.RequestSpec.Trait;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compresses the bodies of sends for the way to the server, which restores them before it checks a signature. An
 * instance belongs to one connection, and is confined to its event loop.
 *
 * <pre>
 *  0  4  size of the plain body
 *  4  4  size of the Zstandard frame
 *  8  n  the frame
 *  .     zeros, up to a sixteenth of the plain size
 * </pre>
 *
 * <p>The padding limits the memory that the bytes of one read can claim. A body that does not shrink by an eighth is
 * sent as it is, and so are the following ones, twice as many each time.
 */
final class BodyCompression {
    static final int MIN_BYTES = 512;
    static final int MAX_BYTES = 1 << 20;
    static final int MAX_RATIO = 16;

    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int LEVEL = 1;
    private static final int MIN_SAVING_DIVISOR = 8;
    private static final int MAX_SKIPPED = 64;

    private int toSkip;
    private int nextSkip = 1;

    /** Returns whether Zstandard works in this process. The first call loads its native library. */
    static boolean isAvailable() {
        return Library.LOADED;
    }

    /** Returns a request with its body compressed, or unchanged if that is not worthwhile. */
    Command compress(Command request) {
        int plainBytes = request.body().remaining();
        if (plainBytes < MIN_BYTES || plainBytes > MAX_BYTES || !RequestSpec.has(request.code(), Trait.MESSAGE_BODY)) {
            return request;
        }
        if (toSkip > 0) {
            toSkip--;
            return request;
        }
        ByteBuffer plain = withArray(request.body());
        byte[] body = new byte[HEAD_BYTES + Math.toIntExact(Zstd.compressBound(plainBytes))];
        int start = plain.arrayOffset() + plain.position();
        int frameBytes = (int) Zstd.compressByteArray(
                body, HEAD_BYTES, body.length - HEAD_BYTES, plain.array(), start, plainBytes, LEVEL);
        if (Zstd.isError(frameBytes) || HEAD_BYTES + frameBytes > plainBytes - plainBytes / MIN_SAVING_DIVISOR) {
            toSkip = nextSkip;
            nextSkip = Math.min(2 * nextSkip, MAX_SKIPPED);
            return request;
        }
        nextSkip = 1;
        int paddedBytes = Math.max(HEAD_BYTES + frameBytes, plainBytes / MAX_RATIO + 1);
        Arrays.fill(body, HEAD_BYTES + frameBytes, paddedBytes, (byte) 0);
        return request.withCompressedBody(
                ByteBuffer.wrap(body, 0, paddedBytes).putInt(0, plainBytes).putInt(Integer.BYTES, frameBytes));
    }

    /**
     * Returns the size that the body of a compressed request declares.
     *
     * @throws MalformedFrameException if the request may not be compressed, or the size is beyond a limit
     */
    static int plainBytes(Command request) {
        ByteBuffer body = request.body();
        int plainBytes = body.remaining() < HEAD_BYTES ? -1 : body.getInt(body.position());
        if (!RequestSpec.has(request.code(), Trait.MESSAGE_BODY) || !isAvailable()) {
            throw malformed(request, "request code " + request.code() + " cannot be compressed here");
        }
        if (plainBytes < 0 || plainBytes > Math.min(MAX_BYTES, (long) MAX_RATIO * body.remaining())) {
            throw malformed(
                    request,
                    "a compressed body may grow " + MAX_RATIO + "-fold and to " + MAX_BYTES + " bytes, but this one of "
                            + body.remaining() + " bytes declares " + plainBytes);
        }
        return plainBytes;
    }

    /**
     * Returns a compressed request with its plain body.
     *
     * @throws MalformedFrameException if the body is damaged
     */
    static Command decompress(Command request) {
        byte[] plain = new byte[plainBytes(request)];
        ByteBuffer body = withArray(request.body());
        int frameBytes = body.getInt(body.position() + Integer.BYTES);
        if (frameBytes < 0 || frameBytes > body.remaining() - HEAD_BYTES) {
            throw malformed(request, "the compressed body is cut off");
        }
        int start = body.arrayOffset() + body.position() + HEAD_BYTES;
        long bytes;
        try {
            bytes = Zstd.decompressByteArray(plain, 0, plain.length, body.array(), start, frameBytes);
        } catch (RuntimeException e) {
            throw malformed(request, "the compressed body is damaged: " + e.getMessage());
        }
        if (bytes != plain.length) {
            throw malformed(request, "the compressed body does not have the " + plain.length + " bytes it declares");
        }
        return request.withPlainBody(ByteBuffer.wrap(plain));
    }

    private static MalformedFrameException malformed(Command request, String reason) {
        return new MalformedFrameException(reason, request.withPlainBody(Command.EMPTY_BODY), null);
    }

    private static ByteBuffer withArray(ByteBuffer bytes) {
        return bytes.hasArray()
                ? bytes
                : ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    private static final class Library {
        private static final Logger LOG = LoggerFactory.getLogger(BodyCompression.class);
        static final boolean LOADED = load();

        private static boolean load() {
            try {
                Native.load();
                return true;
            } catch (LinkageError e) {
                LOG.warn("Sends are not compressed in transit, because Zstandard does not load: {}", e.toString());
                return false;
            }
        }
    }
}
