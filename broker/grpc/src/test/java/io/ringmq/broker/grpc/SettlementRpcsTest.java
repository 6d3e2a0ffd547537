package io.ringmq.broker.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Status;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.grpc.transport.Carrier;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.remoting.transport.Workers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettlementRpcsTest {
    private static final long ENTRY_MS = 100;

    private final TestRing ring = new TestRing();
    private final AtomicLong nowMs = new AtomicLong();

    @ParameterizedTest
    @CsvSource({"3000, 16", "4000, 32", "5000, 48"})
    void noBatchOfAcknowledgementsStartsThatWouldEndAfterTheDeadline(long deadlineMs, int acknowledged) {
        assertEquals(acknowledged, acknowledge(deadlineMs, () -> nowMs.addAndGet(ENTRY_MS)));
    }

    @Test
    void aChangeOfLeaderDoesNotCountAsTheTimeOfABatch() {
        assertEquals(48, acknowledge(3_000, () -> {
            if (nowMs.compareAndSet(0, 2_000)) {
                ring.stepDown();
            }
        }));
    }

    /** Runs three batches, and returns the number of entries that have succeeded. */
    private int acknowledge(long deadlineMs, Runnable onEntry) {
        Consumer<Outcome<Status>> entry = outcome -> {
            onEntry.run();
            outcome.done(Statuses.OK);
        };
        CompletableFuture<List<Status>> response = new CompletableFuture<>();
        try (Workers workers = new Workers("test", 1, 16)) {
            SettlementRpcs.inBatches(
                    TestRingCalls.admit(
                            ring, workers, TestRingCalls.runtime(ring, nowMs::get), deadlineMs, Carrier.NONE),
                    Collections.nCopies(48, entry),
                    new ArrayList<>(),
                    Statuses.outcome(response::complete, status -> response.complete(List.of(status))));

            assertEquals(48, response.join().size());
            return Collections.frequency(response.join(), Statuses.OK);
        }
    }
}
