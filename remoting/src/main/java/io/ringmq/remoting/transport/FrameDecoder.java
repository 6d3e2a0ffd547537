package io.ringmq.remoting.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.MalformedFrameException;
import java.util.List;
import java.util.function.IntConsumer;

/** Cuts the stream into an {@link InboundFrame} each; after one MalformedFrameException the rest is thrown away. */
final class FrameDecoder extends ByteToMessageDecoder {
    private final IntConsumer buffered;
    private boolean malformed;

    /** @param buffered told after each read how much memory the incomplete frame takes */
    FrameDecoder(IntConsumer buffered) {
        this.buffered = buffered;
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
        int start = in.readerIndex();
        try {
            Command command = CommandCodec.decode(in);
            if (command != null) {
                out.add(new InboundFrame(command, in.readerIndex() - start));
            }
        } catch (MalformedFrameException e) {
            malformed = true;
            in.skipBytes(in.readableBytes());
            out.add(e);
        }
    }
}
