package io.ringmq.broker.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.call.TestCall;
import io.ringmq.broker.offset.GroupClient;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.traffic.TrafficStats;
import io.ringmq.broker.twin.Reply;
import io.ringmq.raft.stats.OldDataPacer;
import io.ringmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Topic t has a backlog of 6 MB, and producers have just written far beyond it. */
class BacklogThrottleTest {
    private static final int MESSAGES = 100;

    private final TestRing ring = new TestRing();
    private final GroupClient consumer = new GroupClient(ring, "g");

    BacklogThrottleTest() {
        ring.createTopic("t", 1);
        TestBacklogs.send(ring, "t", MESSAGES);
        TestBacklogs.produceBeyond(ring);
    }

    @AfterEach
    void close() {
        ring.close();
    }

    private Reply pull(String topic, long offset) {
        return ring.pull(TestRing.pullHeader(topic, offset, "*"));
    }

    private void assertNoPullWaits(String topic, long fromOffset) {
        for (int i = 0; i < 10; i++) {
            pull(topic, fromOffset).response(ResponseCode.SUCCESS);
        }
    }

    @Test
    void pullsOfOldMessagesWaitButGetEveryMessageAndThoseOfNewOnesDoNotWait() {
        ring.timer.advance(BacklogThrottle.OLD_MS);
        TestBacklogs.untilHeld(() -> pull("t", 0));
        int next = 0;
        while (next < MESSAGES) {
            Reply held = pull("t", next);
            assertNoPullWaits("later", ring.view().maxOffset("later", 0) - 10);
            TestBacklogs.send(ring, "t", 1);
            assertFalse(held.hasResponse());

            ring.timer.advance(OldDataPacer.MAX_DELAY_MS);
            var messages = TestRing.messages(held.response(ResponseCode.SUCCESS));
            assertEquals(next, messages.get(0).queueOffset());
            next += messages.size();
        }
    }

    @Test
    void aConsumerThatIsFarBehindInBytesButNotInTimeDoesNotWait() {
        ring.timer.advance(BacklogThrottle.OLD_MS - 1);
        assertNoPullWaits("t", 0);
    }

    @Test
    void aPopOfOldMessagesWaitsOnceAndBeforeItTakesThem() {
        ring.timer.advance(BacklogThrottle.OLD_MS);
        TestBacklogs.untilHeld(() -> consumer.pop("t", false, 0));
        long lastIndex = ring.group().log().lastIndex();
        Reply held = consumer.pop("t", false, 0);
        assertFalse(held.hasResponse());
        assertEquals(lastIndex, ring.group().log().lastIndex());
        new GroupClient(ring, "other").pop("t", false, 0).response(ResponseCode.SUCCESS);

        ring.timer.advance(OldDataPacer.MAX_DELAY_MS);
        held.response(ResponseCode.SUCCESS);
    }

    @Test
    void aHeldPopTakesNothingForAClientThatHasDisconnected() {
        ring.timer.advance(BacklogThrottle.OLD_MS);
        TestBacklogs.untilHeld(() -> consumer.pop("t", false, 0));
        long lastIndex = ring.group().log().lastIndex();

        ring.ring().disconnected(ring.connection.endpoint());
        ring.timer.advance(OldDataPacer.MAX_DELAY_MS);
        assertEquals(lastIndex, ring.group().log().lastIndex());
    }

    @Test
    void nothingWaitsOnARingWhoseOnlyRecordsAreThoseOfConsumers() {
        ring.timer.advance(BacklogThrottle.OLD_MS);
        consumer.pop("t", false, 0).response(ResponseCode.SUCCESS);
        TestBacklogs.endWindow(ring);
        assertNoPullWaits("t", 0);
        for (int i = 0; i < 10; i++) {
            consumer.pop("t", false, 0).response(ResponseCode.SUCCESS);
        }
    }

    @Test
    void aConsumerMayReadFasterThanItsTopicGrowsAndGetsItsResponseInTime() {
        TrafficStats traffic = TrafficStats.startingNow(ring.timer, ring.timer, ring.heapBytes, used -> () -> 0);
        traffic.stored("t", 1, 100_000_000);
        BacklogThrottle throttle = new BacklogThrottle(ring.group(), traffic, ring.timer);
        long bytes = 15_000_000;
        TestCall call = new TestCall();

        assertEquals(0, throttle.delayMs(call, "g", "t", bytes));
        long delayMs = throttle.delayMs(call, "g", "t", bytes);
        assertTrue(delayMs > 0 && delayMs <= 100, "15 MB take 100 ms at 150 MB/s, not " + delayMs);
        call.remainingMs = 50;
        assertEquals(25, throttle.delayMs(call, "g", "t", bytes));
    }
}
