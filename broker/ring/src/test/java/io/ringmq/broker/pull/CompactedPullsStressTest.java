package io.ringmq.broker.pull;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.filter.TagFilter;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.ring.CompactedTopic;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.traffic.TrafficStats;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.store.commitlog.OffsetRemovedException;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** One thread replaces rows and deletes segments while another repeatedly reads from the beginning. */
class CompactedPullsStressTest {
    private static final int KEYS = 8;
    private static final int WRITES = 3_000;
    private static final String VALUE = "x".repeat(20_000);

    private final TestRing ring = new TestRing();
    private final StoredMessages stored = new StoredMessages(ring.group().log(), ring.view());
    private final QueueScanner reader = new QueueScanner(
            ring.view(),
            stored,
            PullLimits.defaults(),
            TrafficStats.startingNow(ring.timer, ring.timer, 1 << 20, used -> () -> 0));

    @Test
    void aReaderAtTheEndHasEveryKey() {
        CompactedTopic topic = CompactedTopic.createIn(ring);
        for (int key = 0; key < KEYS; key++) {
            topic.put("k" + key, VALUE);
        }
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> reading = CompletableFuture.runAsync(
                () -> {
                    do {
                        assertEquals(KEYS, keysUpToTheEnd().size());
                    } while (writing.get());
                },
                task -> new Thread(task).start());
        try (ring) {
            Random random = new Random(1);
            for (int i = 0; i < WRITES && !reading.isDone(); i++) {
                topic.put("k" + random.nextInt(KEYS), VALUE);
                ring.deleteSegments();
                ring.parts().shared().trimIndex();
            }
            writing.set(false);
            reading.join();
        } finally {
            writing.set(false);
        }
    }

    private Set<String> keysUpToTheEnd() {
        Set<String> keys = new HashSet<>();
        long next = 0;
        long end = 1;
        while (next < end) {
            PullRequest request = new PullRequest(
                    "cg",
                    new TopicQueue("t", 0),
                    next,
                    new PullRequest.Size(3, 1 << 20, true),
                    new PullRequest.Filter(null, "*", 0),
                    0,
                    -1);
            QueueReadResult found = reader.read(request, TagFilter.ALL, next);
            try {
                for (WireMessage message : MessageLayout.readAll(stored.read(found.entries()))) {
                    assertTrue(message.queueOffset() >= next);
                    keys.add(CompactedTopic.key(message));
                }
                next = found.nextOffset();
                end = found.maxOffset();
            } catch (OffsetRemovedException e) {
                assertTrue(ring.view().firstInLog("t", 0) > next, e::toString);
            }
        }
        return keys;
    }
}
