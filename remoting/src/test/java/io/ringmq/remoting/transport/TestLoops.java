package io.ringmq.remoting.transport;

import io.netty.util.concurrent.Ticker;

/** Event loops for tests that load a server heavily. */
final class TestLoops {
    private TestLoops() {}

    /** Returns loops whose servers never refuse a send as stale, however long a busy machine stalls them. */
    static EventLoops ignoringPauses(int threads, ProcessLimits limits) {
        return new EventLoops("test", threads, limits, Ticker.newMockTicker());
    }
}
