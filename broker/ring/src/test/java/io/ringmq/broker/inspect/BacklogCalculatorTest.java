package io.ringmq.broker.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.offset.GroupClient;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.SharedState;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BacklogCalculatorTest {
    private static final int QUEUES = 8 * BacklogCalculator.FEW_QUEUES;

    private final TestRing ring = new TestRing();
    private final SharedState view = (SharedState) ring.view();

    @BeforeEach
    void sendTwoMessagesToEachQueue() {
        ring.createTopic("wide", QUEUES + 1);
        for (int i = 0; i < 2 * QUEUES; i++) {
            ring.handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("wide", i % QUEUES, ""))
                            .withBody(new byte[1]))
                    .response(ResponseCode.SUCCESS);
        }
        ring.propose(Records.commitOffsets(List.of(
                new OffsetCommit("g", "wide", 0, 1),
                new OffsetCommit("g", "wide", 1, 9),
                new OffsetCommit("g", "wide", QUEUES, 0))));
    }

    private BacklogCalculator backlogs() {
        return new BacklogCalculator(view, new GroupClient(ring, "g").counts(1 << 20));
    }

    @AfterEach
    void close() {
        ring.close();
    }

    @Test
    void backlogOfAWideTopicIsTheSumOverItsQueues() {
        assertEquals(2L * QUEUES - 3, view.backlog("g", "wide"));
        for (String group : List.of("g", "newcomer")) {
            assertEquals(Map.of("wide", view.backlog(group, "wide")), backlogs().lagByTopic(group, Set.of("wide")));
        }
    }

    @Test
    void theSearchForAgesEndsWhenItHasTakenTooLong() {
        long nowMs = view.storeTimeMs("wide", 2, 0).orElseThrow() + 7;
        assertEquals(
                7,
                new BacklogAges(view, () -> 0, nowMs)
                        .ageMs("g", Set.of("wide"), backlogs().counts()));

        AtomicLong uptimeMs = new AtomicLong();
        BacklogAges slow = new BacklogAges(view, () -> uptimeMs.addAndGet(10), nowMs);
        assertEquals(7, slow.ageMs("g", Set.of("wide"), backlogs().counts()));
        assertNull(slow.ageMs("g", Set.of("wide"), backlogs().counts()));
        assertTrue(uptimeMs.get() < 10 * QUEUES);
    }

    @Test
    void queuesOfAWideTopicAreNotScannedAgainForEachGroup() {
        BacklogCalculator backlogs = backlogs();
        assertTimeout(Duration.ofSeconds(15), () -> {
            for (int i = 0; i < 300_000; i++) {
                assertEquals(
                        2L * QUEUES - 3,
                        backlogs.lagByTopic("g", Set.of("wide")).get("wide"));
            }
        });
    }
}
