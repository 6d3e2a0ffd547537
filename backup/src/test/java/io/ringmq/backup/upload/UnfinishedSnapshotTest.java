package io.ringmq.backup.upload;

import static io.ringmq.backup.upload.BackedUpRing.NO_FAULTS;
import static io.ringmq.backup.upload.BackedUpRing.WINDOW_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.backup.restore.PointSelector;
import io.ringmq.backup.store.MemoryObjectStore.Call;
import io.ringmq.backup.store.ObjectStoreException;
import io.ringmq.backup.store.ObjectStoreException.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnfinishedSnapshotTest {
    private static final int WINDOW_SECONDS = (int) (WINDOW_MS / 1000);

    private final BackedUpRing ring = new BackedUpRing(1, null);

    UnfinishedSnapshotTest() throws IOException {}

    private List<String> names(String directory) {
        return ring.store.names(ring.id.directory() + directory);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFilesOfAnUnfinishedSnapshotStayForTheWindow(boolean descriptionArrives) throws IOException {
        ring.run(WINDOW_SECONDS + 200, 8);
        List<Runnable> late = delayDescriptions();
        ring.leader().retainFrom(0);
        ring.run(5, 8);
        ring.setFaults(NO_FAULTS);
        ring.leader().retainFrom(0);
        ring.run(WINDOW_SECONDS / 2, 8);
        assertEquals(1, late.size());
        assertEquals(2, names("snapshots/").size());

        if (descriptionArrives) {
            late.forEach(Runnable::run);
        }
        assertEquals(List.of(), PointSelector.problems(ring.points()));

        ring.run(WINDOW_SECONDS, 0);
        ring.assertComplete();
        assertEquals(1, names("snapshots/").size());
        assertEquals(2, names("files/").size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLogThatWasAddedForAnUnfinishedSnapshotStaysForTheWindow(boolean descriptionArrives) throws IOException {
        ring.run(30, 10_000);
        ring.leader().retainFrom(ring.leader().backup.pendingOffset());
        ring.run(WINDOW_SECONDS + 400, 8);
        List<Runnable> late = delayDescriptions();
        ring.elect(1);
        ring.leader().retainFrom(0);
        ring.run(10, 8);
        ring.setFaults(NO_FAULTS);
        ring.elect(0);
        ring.run(200, 8);
        assertEquals(1, late.size());

        if (descriptionArrives) {
            late.forEach(Runnable::run);
        }
        assertEquals(List.of(), PointSelector.problems(ring.points()));

        ring.run(WINDOW_SECONDS, 0);
        ring.assertComplete();
        assertEquals(descriptionArrives, ring.points().log().get(0).afterIndex() == 0);
    }

    /** Lets the uploads of descriptions time out, and returns the list that collects their effects. */
    private List<Runnable> delayDescriptions() {
        List<Runnable> late = new ArrayList<>();
        ring.setFaults((call, name, effect) -> {
            if (call == Call.PUT && name.startsWith(ring.id.snapshotDirectory())) {
                late.add(effect);
                throw new ObjectStoreException(Reason.UNAVAILABLE, "the request has timed out", null);
            }
        });
        return late;
    }
}
