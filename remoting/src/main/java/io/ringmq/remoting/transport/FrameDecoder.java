package io.ringmq.remoting.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.MalformedFrameException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Cuts the stream into an {@link InboundFrame} each; after one MalformedFrameException the rest is thrown away. */
final class FrameDecoder extends ByteToMessageDecoder {
    /** Length and header mark, which the codec checks before the rest has come. */
    private static final int PREFIX_BYTES = 8;

    private final IntConsumer buffered;
    private final boolean allocatesAhead;

    /** The frame that is arriving, if it was allocated ahead. */
    private @Nullable ByteBuffer begun;

    private boolean malformed;

    /**
     * @param buffered told after each read how much of the receive buffers an incomplete frame takes
     * @param allocatesAhead whether a frame gets its array when its length is known, which saves copies of large ones. Not for
     *     servers: anybody could claim 16 MiB with eight bytes
     */
    FrameDecoder(IntConsumer buffered, boolean allocatesAhead) {
        this.buffered = buffered;
        this.allocatesAhead = allocatesAhead;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
        super.channelRead(context, bytes);
        buffered.accept(internalBuffer().capacity());
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (malformed) {
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            if (begun == null) {
                begin(in, out);
            } else {
                fill(begun, in, out);
            }
        } catch (MalformedFrameException e) {
            malformed = true;
            in.skipBytes(in.readableBytes());
            out.add(e);
        }
    }

    private void begin(ByteBuf in, List<Object> out) {
        int start = in.readerIndex();
        Command command = CommandCodec.decode(in);
        if (command != null) {
            out.add(new InboundFrame(command, in.readerIndex() - start));
        } else if (allocatesAhead && in.readableBytes() >= PREFIX_BYTES) {
            begun = ByteBuffer.allocate(in.readInt());
        }
    }

    private void fill(ByteBuffer frame, ByteBuf in, List<Object> out) {
        in.readBytes(frame.limit(Math.min(frame.capacity(), frame.position() + in.readableBytes())));
        if (frame.position() == frame.capacity()) {
            begun = null;
            out.add(new InboundFrame(CommandCodec.decodeWhole(frame.flip()), Integer.BYTES + frame.capacity()));
        }
    }
}
