package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class YieldQueueTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final YieldQueue queue = new YieldQueue(channel.eventLoop());

    private void advance(int ms) {
        for (int i = 0; i < ms; i++) {
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }
    }

    @Test
    void onlyLargeFramesPauseAfterASlowOne() {
        channel.freezeTime();
        List<String> resumed = new ArrayList<>();
        queue.charge(TimeUnit.MILLISECONDS.toNanos(300));
        queue.addLarge(() -> resumed.add("first"));
        queue.addLarge(() -> resumed.add("second"));
        queue.add(() -> resumed.add("small"));
        advance(290);
        assertEquals(List.of("small"), resumed);
        advance(20);
        assertEquals(List.of("small", "first", "second"), resumed);
        assertFalse(queue.isSpent());
    }
}
