package io.ringmq.remoting.transport;

/**
 * The arrival rate of a connection's incomplete frame. Time during which reading is paused does not count against it.
 * Confined to the connection's loop.
 */
final class ArrivalRate {
    /** A tick is slow if less than the frame's size divided by this number arrives in it. */
    private static final int MIN_PROGRESS_DIVISOR = 20;

    private final FrameDecoder decoder;
    private long bytes;
    private long frame;
    private long bytesAtTick;
    private long bytesAtStep;
    private int waitedTicks;
    private int slowTicks;
    private int ticksSinceStep;

    ArrivalRate(FrameDecoder decoder) {
        this.decoder = decoder;
    }

    void add(int arrivedBytes) {
        bytes += arrivedBytes;
    }

    void restart() {
        frame = decoder.frames();
        bytesAtTick = bytes;
        bytesAtStep = bytes;
        waitedTicks = 0;
        slowTicks = 0;
        ticksSinceStep = 0;
    }

    void tick(boolean isReading) {
        if (frame != decoder.frames()) {
            restart();
            return;
        }
        waitedTicks = decoder.needsMemory() ? waitedTicks + 1 : 0;
        if (!isReading) {
            return;
        }
        slowTicks = bytes - bytesAtTick < decoder.announcedBytes() / MIN_PROGRESS_DIVISOR ? slowTicks + 1 : 0;
        bytesAtTick = bytes;
        ticksSinceStep++;
        if (bytes - bytesAtStep >= Inbox.SMALL_FRAME_BYTES) {
            bytesAtStep = bytes;
            ticksSinceStep = 0;
        }
    }

    /** Returns how long the frame has waited for memory. */
    int waitedTicks() {
        return waitedTicks;
    }

    int slowTicks() {
        return slowTicks;
    }

    /** Returns how long ago the frame last grew by {@link Inbox#SMALL_FRAME_BYTES}. */
    int ticksSinceStep() {
        return ticksSinceStep;
    }
}
