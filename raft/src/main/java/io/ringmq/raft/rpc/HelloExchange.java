package io.ringmq.raft.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.ringmq.raft.rpc.FrameReader.MalformedFrameException;
import io.ringmq.store.FatalErrors;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first bytes of a connection, in both directions, after which frames follow. The side that connects says which
 * lane it wants and the highest version that it speaks; the other repeats the lane, and names the version that both use.
 *
 * <pre>
 *  offset  size  field
 *  0       4     magic "RQRF"
 *  4       2     protocol version, 1
 *  6       1     lane: 1 data, 2 control, 3 copy
 *  7       1     a mark of the sender's zone, see {@link ZoneCompression}; 0 for none
 * </pre>
 *
 * <p>Anything else, or nothing in time, closes the connection.
 */
final class HelloExchange extends ByteToMessageDecoder {

    static final int BYTES = 8;
    static final int MAGIC = 0x52515246;
    static final short VERSION = 1;
    /** How long the exchange may take in plain text. */
    static final int TIMEOUT_MS = 3000;

    /** Called on the event loop when the hello is good; what it returns receives the messages. */
    interface Established {
        FrameReader.Receiver on(Channel channel, Lane lane, FrameCompressor compressor);
    }

    private final @Nullable Lane wanted;
    private final int timeoutMs;
    private final int maxFrameBytes;
    private final ZoneCompression compression;
    private final Established established;
    private boolean done;

    /**
     * @param wanted the lane to ask for, or null to be asked
     * @param timeoutMs from the connection to the end of the exchange
     */
    HelloExchange(
            @Nullable Lane wanted,
            int timeoutMs,
            int maxFrameBytes,
            ZoneCompression compression,
            Established established) {
        this.compression = compression;
        this.wanted = wanted;
        this.timeoutMs = timeoutMs;
        this.maxFrameBytes = maxFrameBytes;
        this.established = established;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (wanted != null) {
            send(context, wanted);
        }
        context.executor()
                .schedule(
                        () -> {
                            if (!done) {
                                context.close();
                            }
                        },
                        timeoutMs,
                        TimeUnit.MILLISECONDS);
    }

    private void send(ChannelHandlerContext context, Lane lane) {
        ByteBuf hello = context.alloc().directBuffer(BYTES);
        hello.writeInt(MAGIC).writeShort(VERSION).writeByte(lane.code()).writeByte(compression.mark());
        context.writeAndFlush(hello);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
        if (bytes.readableBytes() < BYTES) {
            return;
        }
        if (bytes.readInt() != MAGIC) {
            throw new MalformedFrameException("the connection does not start with a Raft hello");
        }
        short version = bytes.readShort();
        if (wanted == null ? version < VERSION : version != VERSION) {
            throw new MalformedFrameException("Raft protocol version " + version + ", this node speaks " + VERSION);
        }
        Lane lane = Lane.of(bytes.readByte());
        byte peerMark = bytes.readByte();
        if (wanted == null) {
            send(context, lane);
        } else if (wanted != lane) {
            throw new MalformedFrameException("the peer answered for lane " + lane + " instead of " + wanted);
        }
        done = true;
        FrameCompressor compressor = compression.forConnection(lane, peerMark);
        FrameReader reader =
                new FrameReader(maxFrameBytes, compressor, established.on(context.channel(), lane, compressor));
        // Removing this decoder passes on what it has not consumed.
        context.pipeline().addAfter(context.name(), "frames", reader).remove(this);
    }

    /** The end of a peer connection's pipeline: an error ends the connection, and says why once. */
    static final class CloseOnError extends ChannelInboundHandlerAdapter {

        private static final Logger LOG = LoggerFactory.getLogger(CloseOnError.class);

        private final Refusals refusals;

        CloseOnError(Refusals refusals) {
            this.refusals = refusals;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
            Throwable cause =
                    thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
            if (cause instanceof IOException) {
                LOG.debug("Raft connection {} broke", context.channel(), cause);
            } else if (cause instanceof MalformedFrameException) {
                refusals.report(context.channel(), String.valueOf(cause.getMessage()));
            } else {
                LOG.error("Raft connection {} closed", context.channel(), cause);
            }
            context.close();
            FatalErrors.report(cause);
        }
    }
}
