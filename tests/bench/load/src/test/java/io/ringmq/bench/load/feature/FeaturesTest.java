package io.ringmq.bench.load.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient.Selection;
import io.ringmq.bench.load.measure.WindowResult;
import io.ringmq.bench.load.workload.Operation;
import io.ringmq.bench.load.workload.Workload;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class FeaturesTest {
    /** Two pulls long. */
    private static final int MESSAGES = 2 * FeatureClient.BATCH;

    private final FakeBroker broker = new FakeBroker();
    private final Backlog backlog = new Backlog("topic", MESSAGES, 1, 4);
    private final Reads reads = new Reads(broker, backlog);
    private final Features parts = new Features(
            broker, backlog, new Bodies(1, 100), new Features.Shape(2, 0, FakeBroker.BURST, 0), broker, broker.clock());

    @BeforeEach
    void fill() throws SendFailedException, InterruptedException {
        backlog.fill(broker, parts.bodies());
    }

    @Test
    void aPassOfPullsMustHaveEveryMessageOfItsFilter() throws Exception {
        long rare = backlog.numbersIn(0).filter(backlog::isRare).count();
        assertEquals(2 * MESSAGES, run(reads.pull(0, Selection.ALL), 4));
        assertEquals(2 * rare, run(reads.pull(0, Backlog.RARE_TAG), 4));

        broker.loses = backlog::isRare;
        assertWrong("0 of " + rare, () -> run(reads.pull(0, Backlog.RARE_TAG), 2));
        assertWrong("of " + MESSAGES, () -> run(reads.pull(0, Selection.ALL), 2));
    }

    @Test
    void searchesMustFindTheirAnswers() throws Exception {
        assertEquals(10, run(reads.queryByKey(0), 10));
        assertEquals(10, run(reads.offsetByTime(0), 10));

        broker.lateMs = 1;
        assertWrong("instead of", () -> reads.offsetByTime(0).run());
        broker.loses = _ -> true;
        assertWrong("[] for order-", () -> reads.queryByKey(0).run());
    }

    @Test
    void aBodyMustBeWhole() {
        ByteBuffer body = ByteBuffer.wrap(Backlog.number(new byte[100], 7));
        assertEquals(7, Received.numberOf(body));
        assertWrong("wrong end", () -> Received.numberOf(body.limit(99)));
        assertWrong("wrong end", () -> Received.numberOf(body.limit(8)));
    }

    @Test
    void aKeyThatWasSentMustBeFound() throws Exception {
        Writes writes = new Writes(broker, "topic", parts.bodies());
        assertEquals(1, run(writes.keysAndProperties(3), 1));
        writes.requireLastKey(broker);
        broker.loses = _ -> true;
        assertWrong("no query finds", () -> writes.requireLastKey(broker));
    }

    @Test
    void popsTakeAnotherGroupForEachPassAndSkipNoOffset() throws Exception {
        AtomicInteger groups = new AtomicInteger();
        try (Pops pops = new Pops(reads, () -> "group-" + groups.incrementAndGet(), 0, false)) {
            assertEquals(2 * MESSAGES, run(pops, 4));
            assertEquals(3, groups.get());

            broker.loses = number -> number == 5;
            assertWrong("instead of offset 5", pops::run);
        }
    }

    @Test
    void timersAreMeasuredFromTheirTime() throws Exception {
        broker.lateMs = 250;
        WindowResult result = window(new TimerFiring(parts, broker));

        assertEquals(FakeBroker.BURST, result.messages());
        assertEquals(250_000, result.elapsedUs());
        assertEquals(250, result.latencyUs().getMaxValue() / 1_000);
    }

    @Test
    void aBurstThatIsSentTooSlowlyIsRepeatedWithMoreTime() throws Exception {
        broker.sendMs = 200;
        broker.lateMs = 10;

        assertEquals(10_000, window(new TimerFiring(parts, broker)).elapsedUs());
    }

    @Test
    void anEarlyOrMissingTimerFails() {
        broker.lateMs = -100;
        assertWrong("ms early", () -> window(new TimerFiring(parts, broker)));

        broker.lateMs = 0;
        broker.loses = number -> number == 3;
        assertWrong("1 of 20 due messages are missing", () -> window(new TimerFiring(parts, broker)));
    }

    @Test
    void theRateOfRedeliveriesLeavesTheirDelayOut() throws Exception {
        broker.lateMs = 300;
        Redelivery load = new Redelivery(parts);
        for (int i = 0; i < 5; i++) {
            WindowResult result = window(load);

            assertEquals(FakeBroker.BURST, result.messages());
            assertEquals(300_000, result.elapsedUs());
            assertEquals(1_300_000, result.details().get("fromStartUs"));
        }
    }

    @Test
    void anEarlyRedeliveryFails() {
        broker.lateMs = -500;

        assertWrong("500 ms early", () -> window(new Redelivery(parts)));
    }

    @Test
    void aMissingRedeliveryFails() throws Exception {
        Redelivery load = new Redelivery(parts);
        broker.loses = _ -> true;

        assertWrong("20 of 20 due messages are missing", () -> window(load));
    }

    private static WindowResult window(Workload load) throws InterruptedException {
        return load.window(() -> {});
    }

    private static long run(Operation operation, int times) throws SendFailedException, InterruptedException {
        long messages = 0;
        for (int i = 0; i < times; i++) {
            messages += operation.run();
        }
        return messages;
    }

    private static void assertWrong(String text, Executable work) {
        String message =
                String.valueOf(assertThrows(IllegalStateException.class, work).getMessage());
        assertTrue(message.startsWith("wrong result") && message.contains(text), message);
    }
}
