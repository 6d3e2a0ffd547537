package io.ringmq.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ArchiveModelTest {
    private final ArchiveModel model = new ArchiveModel("t/0", 1_000, true);

    @Test
    void onlyAnExpiredMessageMayBeSkipped() {
        model.stored(0, "a", 0);
        model.stored(1, "b", 500);
        model.skipped(0, 1, 1_000);
        assertEquals(Optional.empty(), model.violation());
        model.skipped(1, 2, 1_000);
        assertEquals(Optional.of("t/0 has skipped b at offset 1"), model.violation());
    }

    @Test
    void anOffsetHasOneMessageUnlessARestoreTookItBack() {
        model.stored(0, "a", 0);
        model.restored(0);
        model.stored(0, "b", 0);
        assertEquals(Optional.empty(), model.violation());
        model.stored(0, "c", 0);
        assertTrue(model.violation().isPresent());
    }

    @Test
    void aQueueMustBeReadToItsEndAndExpire() {
        model.stored(0, "a", 0);
        model.passed(0, List.of(), 100);
        assertEquals(Optional.of("t/0 has not been read to its end"), model.pending());
        model.passed(1, List.of(0L), 100);
        assertEquals(Optional.of("t/0 still has expired messages"), model.pending());
        model.passed(1, List.of(), 100);
        assertEquals(Optional.empty(), model.pending());
    }

    @Test
    void onlyStoreTimesInTheFutureKeepMessages() {
        model.passed(2, List.of(0L, 100L), 100);
        assertTrue(model.pending().isPresent());
        model.passed(2, List.of(100L, 0L), 100);
        assertTrue(model.pending().isPresent());
        model.passed(2, List.of(100L, 101L), 100);
        assertEquals(Optional.empty(), model.pending());
    }
}
