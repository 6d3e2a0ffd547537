package io.ringmq.client.producer;

import java.util.ArrayList;
import java.util.List;

/**
 * The unanswered requests of a lane, and whether another may go out eagerly: however little it holds. Not thread-safe.
 *
 * <p>A small request costs a ring nearly as much as a full one, and rings share machines. So all brokers together get as many eager
 * requests as a single one. Those that have taken {@link #SLOW_MS} make room for more, up to that many for each broker, so that a
 * ring in trouble holds up no other.
 */
final class RequestsUnderWay {
    /** More would make batches smaller, fewer would leave the broker idle while an answer travels. */
    static final int EAGER = 2;

    static final int SLOW_MS = 5;
    static final long NEVER = Long.MAX_VALUE;

    /** Ascending. */
    private final List<Long> startsMs = new ArrayList<>();

    void started(long nowMs) {
        startsMs.add(nowMs);
    }

    void ended(long startMs) {
        startsMs.remove(Long.valueOf(startMs));
    }

    int count() {
        return startsMs.size();
    }

    /** When a request may go out eagerly, unless an answer comes before: now at the earliest, or {@link #NEVER}. */
    long eagerFromMs(int brokers, long nowMs) {
        if (count() >= brokers * EAGER) {
            return NEVER;
        }
        int beyond = count() - EAGER;
        return beyond < 0 ? nowMs : Math.max(nowMs, startsMs.get(beyond) + SLOW_MS);
    }
}
