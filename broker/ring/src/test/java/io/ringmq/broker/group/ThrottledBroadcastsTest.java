package io.ringmq.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ThrottledBroadcastsTest {
    private final List<String> sent = new ArrayList<>();
    private final Queue<Runnable> timer = new ArrayDeque<>();
    private long nowMs;
    private final ThrottledBroadcasts broadcasts = new ThrottledBroadcasts(this::send, () -> nowMs, timer::add);

    private int send(String group) {
        sent.add(group + " at " + nowMs);
        return group.equals("large") ? 2 * ThrottledBroadcasts.RECEIVERS_PER_SECOND : 1;
    }

    private void request(String... groups) {
        List.of(groups).forEach(group -> broadcasts.request(group, () -> true));
    }

    private void runTimer() {
        while (!timer.isEmpty()) {
            nowMs += ThrottledBroadcasts.INTERVAL_MS;
            timer.remove().run();
        }
    }

    @Test
    void belowTheRateEveryBroadcastIsImmediate() {
        request("small", "small");

        assertEquals(List.of("small at 0", "small at 0"), sent);
    }

    @Test
    void aboveTheRateEachGroupGetsOneBroadcastInItsTurn() {
        request("large", "small", "large", "large", "small");
        runTimer();

        assertEquals(List.of("large at 0", "small at 1000", "large at 1100"), sent);
    }

    @Test
    void aGroupWithoutReceiversLeavesTheQueue() {
        request("large", "small");
        broadcasts.request("small", () -> false);
        runTimer();

        assertEquals(List.of("large at 0"), sent);
    }
}
