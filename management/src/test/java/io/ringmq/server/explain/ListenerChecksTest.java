package io.ringmq.server.explain;

import static io.ringmq.server.explain.Cause.LISTENER_BATCHES;
import static io.ringmq.server.explain.Cause.LISTENER_HANGS;
import static io.ringmq.server.explain.Cause.ORDERED_BLOCKED;
import static io.ringmq.server.explain.Cause.ORDERED_FAILS;
import static io.ringmq.server.explain.Cause.QUEUE_WAITS;
import static io.ringmq.server.explain.Cause.UNFINISHED_MESSAGE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.remoting.body.ConsumerBuffers;
import io.ringmq.server.explain.Draft.Blocked;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The group stands at offset 10, and some listener of its client is at the same place in both dumps. */
class ListenerChecksTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final Blocked MESSAGE = new Blocked("ring-0", "orders", 3, 10, "client");

    private boolean ordered = true;
    private boolean settled = true;
    private boolean isDense = true;
    private int batchSize = 1;
    private double finishedPerSecond = 0.5;
    private double failedPerSecond;
    private String filter = "*";
    private long takenAgoMs = 400_000;
    private long stillMs = 390_000;
    private int taken;
    private long minOffset = 10;
    private long maxOffset = 59;
    private int count = 50;
    private int threads = 1;

    @Test
    void anOrderedQueueThatWaitsForItsTurnIsNoFinding() {
        assertEquals(List.of(), refine(ORDERED_BLOCKED));
        failedPerSecond = 1;
        assertEquals(List.of(), refine(ORDERED_BLOCKED), "the failures are those of another queue");
        finishedPerSecond = 0;
        assertEquals(List.of(LISTENER_HANGS), refine(ORDERED_BLOCKED));
    }

    @Test
    void noQueueWaitsForItsTurnWhileAThreadIsFree() {
        threads = 2;
        assertEquals(List.of(QUEUE_WAITS), refine(ORDERED_BLOCKED));
    }

    @Test
    void aQueueWhoseTurnHasJustEndedIsNotBlamedForTheFailuresOfAnother() {
        failedPerSecond = 1;
        stillMs = 22_000;
        takenAgoMs = 26_000;
        assertEquals(List.of(), refine(QUEUE_WAITS));
        takenAgoMs = 6_000;
        assertEquals(List.of(QUEUE_WAITS), refine(QUEUE_WAITS), "the client's time may be early");
    }

    @Test
    void aFailedMessageIsNamedWhileItWaitsForItsNextAttempt() {
        takenAgoMs = 200_000;
        assertEquals(List.of(ORDERED_FAILS), refine(QUEUE_WAITS));
    }

    @Test
    void aFewUnorderedMessagesMayAllHang() {
        ordered = false;
        threads = 20;
        assertEquals(List.of(), refine(UNFINISHED_MESSAGE));
        maxOffset = 11;
        count = 2;
        assertEquals(List.of(QUEUE_WAITS), refine(UNFINISHED_MESSAGE));
    }

    @Test
    void anOrderedMessageHangsOnceItsListenerHasHadItForLong() {
        taken = 1;
        takenAgoMs = 2_000;
        assertEquals(List.of(QUEUE_WAITS), refine(ORDERED_BLOCKED));
        takenAgoMs = 20_000;
        assertEquals(List.of(LISTENER_HANGS), refine(QUEUE_WAITS));
    }

    @Test
    void aSlowListenerThatFailsDoesNotHang() {
        failedPerSecond = 0.3;
        takenAgoMs = 2_000;
        assertEquals(List.of(ORDERED_FAILS), refine(QUEUE_WAITS));
        taken = 1;
        assertEquals(List.of(ORDERED_FAILS), refine(ORDERED_BLOCKED));
        batchSize = 4;
        assertEquals(List.of(ORDERED_FAILS, LISTENER_BATCHES), refine(ORDERED_BLOCKED));
    }

    @Test
    void aNewMemberOfAGroupThatWorksIsNotBlamed() {
        settled = false;
        stillMs = 4_000;
        finishedPerSecond = 0;
        takenAgoMs = 5_000;
        assertEquals(List.of(QUEUE_WAITS), refine(ORDERED_BLOCKED));
        ordered = false;
        assertEquals(List.of(QUEUE_WAITS), refine(UNFINISHED_MESSAGE));
    }

    @Test
    void aQueueThatHasJustMovedIsNotBlamed() {
        minOffset = 11;
        assertEquals(List.of(QUEUE_WAITS), refine(ORDERED_BLOCKED));
        ordered = false;
        minOffset = 5_000;
        assertEquals(List.of(LISTENER_HANGS), refine(UNFINISHED_MESSAGE), "its commits do not arrive");
    }

    @Test
    void anUnorderedMessageHangsIfOthersOvertakeIt() {
        ordered = false;
        assertEquals(List.of(), refine(UNFINISHED_MESSAGE));
        count = 30;
        assertEquals(List.of(LISTENER_HANGS), refine(QUEUE_WAITS));
    }

    @Test
    void gapsInAQueueAreNoOvertakers() {
        ordered = false;
        count = 30;
        isDense = false;
        assertEquals(List.of(QUEUE_WAITS), refine(QUEUE_WAITS));
        isDense = true;
        filter = "paid";
        assertEquals(List.of(QUEUE_WAITS), refine(QUEUE_WAITS));
    }

    private List<Cause> refine(Cause cause) {
        String json = """
                {"mqTable":{{"brokerName":"ring-0","queueId":0,"topic":"orders"}:{"cachedMsgCount":500,"transactionMsgCount":1},
                {"brokerName":"ring-0","queueId":3,"topic":"orders"}:{"cachedMsgCount":%d,"cachedMsgMaxOffset":%d,
                "cachedMsgMinOffset":%d,"droped":false,"lastConsumeTimestamp":%d,"lastPullTimestamp":%d,"transactionMsgCount":%d,
                "transactionMsgMinOffset":10}},"statusTable":{"orders":{"consumeFailedTPS":%s,"consumeOKTPS":%s}},
                "subscriptionSet":[{"codeSet":[],"subString":"%s","topic":"orders"}]}""".formatted(
                        count,
                        maxOffset,
                        minOffset + taken,
                        NOW_MS - takenAgoMs,
                        NOW_MS,
                        taken,
                        failedPerSecond,
                        finishedPerSecond,
                        filter);
        Map<String, String> properties = Map.of(
                "PROP_CONSUMEORDERLY",
                Boolean.toString(ordered),
                "consumeMessageBatchMaxSize",
                Integer.toString(batchSize),
                "PROP_THREADPOOL_CORE_SIZE",
                Integer.toString(threads));
        ClientFacts client =
                new ClientFacts(properties, ConsumerBuffers.decode(StandardCharsets.UTF_8.encode(json)), "a stack");
        return new ListenerChecks(client, true, settled)
                .refine(cause.with(), MESSAGE, isDense, stillMs).stream()
                        .map(Draft::cause)
                        .toList();
    }
}
