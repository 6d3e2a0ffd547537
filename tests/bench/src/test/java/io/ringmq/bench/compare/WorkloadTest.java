package io.ringmq.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    @Test
    void featuresRunInTheirOwnOrderWithTransactionsLast() {
        assertEquals(
                List.of(Workload.PULL, Workload.MOVED, Workload.TRANSACTION),
                Workload.features(LoadClientKind.STOCK, List.of(Workload.TRANSACTION, Workload.MOVED, Workload.PULL)));
        assertEquals(
                Workload.TRANSACTION,
                Workload.features(LoadClientKind.GRPC, List.of()).getLast());
    }

    @Test
    void noRowReadsTheBacklogAfterItHasBeenMoved() {
        List<Workload> readers = Workload.features(LoadClientKind.STOCK, List.of()).stream()
                .filter(Workload::needsBacklog)
                .toList();

        assertEquals(Workload.MOVED, readers.getLast());
    }

    @Test
    void aRowThatTheClientLacksIsRefused() {
        assertThrows(
                IllegalArgumentException.class,
                () -> Workload.features(LoadClientKind.GRPC, List.of(Workload.KEY_QUERY)));
        assertThrows(
                IllegalArgumentException.class, () -> Workload.features(LoadClientKind.STOCK, List.of(Workload.W2)));
        assertThrows(IllegalArgumentException.class, () -> Workload.features(LoadClientKind.KAFKA, List.of()));
    }
}
