package io.ringmq.broker.grpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.ringmq.remoting.transport.Yielded;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Shares an event loop between connections. gRPC serves all calls in the bytes that it is given, and one read may hold a thousand.
 * So it is given one frame of HTTP/2 at a time, and a connection that has used up its slice waits for its turn, unread. Confined
 * to the loop.
 */
final class TimeSlice extends ChannelDuplexHandler {
    static final long SLICE_MS = 10;

    private static final long NO_SLICE = Long.MIN_VALUE;
    private static final int PREFACE_BYTES = 24;

    /** A frame begins with the length of its payload. */
    private static final int LENGTH_BYTES = 3;

    private static final int REST_OF_HEADER_BYTES = 6;

    private final Yielded turns;
    private final Allowance memory;
    private final LongSupplier uptimeMs;
    private final Queue<ByteBuf> unread = new ArrayDeque<>(1);
    private final AtomicLong heldBytes = new AtomicLong();
    private long beganMs = NO_SLICE;
    private boolean hasYielded;

    /** How much of the length of the current frame has passed. */
    private int lengthBytes = LENGTH_BYTES;

    /** That part of the length; once it is whole, the bytes up to the next frame. */
    private int left = PREFACE_BYTES;

    /** @param memory counts what has been read and waits; without room it is served at once, when its calls find little room too */
    TimeSlice(Yielded turns, Allowance memory, LongSupplier uptimeMs) {
        this.turns = turns;
        this.memory = memory;
        this.uptimeMs = uptimeMs;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        unread.add((ByteBuf) bytes);
        serve(context);
    }

    private void serve(ChannelHandlerContext context) {
        beganMs = beganMs == NO_SLICE ? uptimeMs.getAsLong() : beganMs;
        while (!unread.isEmpty() && !(hasYielded && keepsUnread())) {
            ByteBuf in = unread.element();
            ByteBuf piece = in.readRetainedSlice(toEndOfFrame(in));
            if (!in.isReadable()) {
                unread.remove().release();
            }
            context.fireChannelRead(piece);
            if (!hasYielded && uptimeMs.getAsLong() - beganMs >= SLICE_MS && turns.add(() -> resume(context))) {
                hasYielded = true;
                context.channel().config().setAutoRead(false);
            }
        }
    }

    /** The number of readable bytes that belong to the current frame, which count as passed. */
    private int toEndOfFrame(ByteBuf in) {
        int bytes = 0;
        while (lengthBytes < LENGTH_BYTES) {
            if (bytes == in.readableBytes()) {
                return bytes;
            }
            left = left << Byte.SIZE | in.getUnsignedByte(in.readerIndex() + bytes++);
            left += ++lengthBytes == LENGTH_BYTES ? REST_OF_HEADER_BYTES : 0;
        }
        int rest = Math.min(left, in.readableBytes() - bytes);
        left -= rest;
        lengthBytes = left == 0 ? 0 : LENGTH_BYTES;
        return bytes + rest;
    }

    private boolean keepsUnread() {
        releaseMemory();
        return memory.take(
                heldBytes, unread.stream().mapToLong(ByteBuf::capacity).sum());
    }

    private void releaseMemory() {
        memory.release(heldBytes, heldBytes.get());
    }

    private void resume(ChannelHandlerContext context) {
        hasYielded = false;
        releaseMemory();
        if (context.channel().isOpen()) {
            beganMs = NO_SLICE;
            serve(context);
            channelReadComplete(context);
            context.channel().config().setAutoRead(!hasYielded);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        beganMs = NO_SLICE;
        context.fireChannelReadComplete();
    }

    /** The handler of HTTP/2 asks for more whenever reading is paused. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!hasYielded) {
            context.read();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        unread.forEach(ByteBuf::release);
        unread.clear();
        releaseMemory();
        context.fireChannelInactive();
    }
}
