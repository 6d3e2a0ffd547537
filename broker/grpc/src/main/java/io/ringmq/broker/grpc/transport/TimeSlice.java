package io.ringmq.broker.grpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.ringmq.remoting.transport.SharedMemoryPool;
import io.ringmq.remoting.transport.YieldQueue;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Shares an event loop fairly between connections. gRPC serves all calls in the bytes that it is given, and one read
 * may contain a thousand. This handler therefore passes on one HTTP/2 frame at a time, and stops reading from a
 * connection that has used up its time slice until its next turn. Connections that send more than a small call also
 * share one slice, so that a thousand of them do not take a thousand slices in one pass. Confined to the event loop.
 */
final class TimeSlice extends ChannelDuplexHandler {
    static final long SLICE_MS = 10;

    /** The bytes that a connection may send in one pass regardless of the shared slice. */
    private static final int SMALL_READ_BYTES = 4 << 10;

    private static final long NO_SLICE = Long.MIN_VALUE;

    private final YieldQueue turns;
    private final SharedMemoryPool memory;
    private final LongSupplier uptimeMs;
    private final TimeoutClock timeoutClock;
    private final FrameScanner frames;
    private final Queue<ByteBuf> unread = new ArrayDeque<>(1);
    private final AtomicLong heldBytes = new AtomicLong();
    private long beganMs = NO_SLICE;
    private long passBytes;
    private boolean hasYielded;

    /**
     * Creates the handler of one connection.
     *
     * @param memory counts the bytes that are read but not yet served. If it is exhausted they are served immediately,
     *     and their calls then find little memory too
     */
    TimeSlice(
            YieldQueue turns,
            SharedMemoryPool memory,
            LongSupplier uptimeMs,
            TimeoutClock timeoutClock,
            FrameScanner frames) {
        this.timeoutClock = timeoutClock;
        this.frames = frames;
        this.turns = turns;
        this.memory = memory;
        this.uptimeMs = uptimeMs;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        ByteBuf in = (ByteBuf) bytes;
        unread.add(in);
        passBytes += in.readableBytes();
        if (passBytes <= SMALL_READ_BYTES) {
            serve(context);
            return;
        }
        if (!hasYielded && turns.isSpent() && turns.addShared(() -> charged(() -> resume(context)))) {
            pauseReading(context);
        }
        charged(() -> serve(context));
    }

    private void charged(Runnable work) {
        long sinceMs = uptimeMs.getAsLong();
        work.run();
        turns.charge(TimeUnit.MILLISECONDS.toNanos(uptimeMs.getAsLong() - sinceMs));
    }

    private void serve(ChannelHandlerContext context) {
        beganMs = beganMs == NO_SLICE ? uptimeMs.getAsLong() : beganMs;
        while (!unread.isEmpty() && !(hasYielded && reserveUnread())) {
            ByteBuf in = unread.element();
            ByteBuf piece = in.readRetainedSlice(frames.toEndOfFrame(in));
            if (!in.isReadable()) {
                unread.remove().release();
            }
            context.fireChannelRead(piece);
            if (!hasYielded && uptimeMs.getAsLong() - beganMs >= SLICE_MS && turns.add(() -> resume(context))) {
                pauseReading(context);
            }
        }
    }

    private void pauseReading(ChannelHandlerContext context) {
        hasYielded = true;
        timeoutClock.setReadingPaused(true);
        context.channel().config().setAutoRead(false);
    }

    private boolean reserveUnread() {
        releaseMemory();
        return memory.take(
                heldBytes, unread.stream().mapToLong(ByteBuf::capacity).sum(), 0);
    }

    private void releaseMemory() {
        memory.release(heldBytes, heldBytes.get());
    }

    private void resume(ChannelHandlerContext context) {
        hasYielded = false;
        timeoutClock.setReadingPaused(false);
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
        passBytes = 0;
        context.fireChannelReadComplete();
    }

    /** Suppresses reads while yielded, because the HTTP/2 handler requests more data whenever reading is paused. */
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
