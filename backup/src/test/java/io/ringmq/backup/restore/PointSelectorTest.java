package io.ringmq.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.format.BackupException;
import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.store.Content;
import io.ringmq.backup.store.MemoryObjectStore;
import io.ringmq.store.commitlog.ChainPoint;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PointSelectorTest {
    private long storeMs;
    private final MemoryObjectStore store = new MemoryObjectStore(() -> storeMs);

    private RestorePoints backup(long origin, long beginMs, long lastUploadMs) throws IOException {
        BackupId id = new BackupId("ring-a", origin, beginMs * 1000);
        store.put(new LogObject(0, 0, new ChainPoint(1, 1, 1, 64), lastUploadMs).name(id), Content.of(new byte[0]));
        return RestorePoints.read(store, id);
    }

    @Test
    void aTimeChoosesTheIncarnationThatRanThen() throws IOException {
        List<RestorePoints> backups = List.of(backup(1, 100, 200), backup(1, 300, 400));
        assertEquals(backups.get(0), PointSelector.backupAt(backups, 299));
        assertEquals(backups.get(1), PointSelector.backupAt(backups, 300));
        assertEquals(backups.get(1), PointSelector.backupAt(backups, PointSelector.LATEST));
    }

    @Test
    void aRehearsalOrAnotherClusterIsNeverChosenUnasked() throws IOException {
        List<RestorePoints> rehearsed = List.of(backup(1, 100, 900), backup(1, 300, 400));
        assertEquals(rehearsed.get(0), PointSelector.backupAt(rehearsed, 299));
        for (List<RestorePoints> backups : List.of(rehearsed, List.of(backup(2, 100, 200), backup(3, 300, 400)))) {
            BackupException refusal =
                    assertThrows(BackupException.class, () -> PointSelector.backupAt(backups, PointSelector.LATEST));
            assertTrue(String.valueOf(refusal.getMessage()).matches(".*--incarnation: 100000 .* 300000 .*"));
        }
    }

    @Test
    void aTimeBeforeTheFirstPointNamesThatPoint() throws IOException {
        WrittenBackup backup = new WrittenBackup(1, 9, 50, 4096);
        backup.putSnapshot(5, 0);
        backup.putLog(0, 9);
        BackupException refusal =
                assertThrows(BackupException.class, () -> PointSelector.pointAt(backup.points(), 8_999));
        assertTrue(String.valueOf(refusal.getMessage()).endsWith("is 1970-01-01T00:00:09Z"));
    }

    @Test
    void anIncarnationWhoseClockWasAheadIsNotPassedOver() throws IOException {
        RestorePoints first = backup(1, 100, 200);
        storeMs = 100_000;
        List<RestorePoints> backups = List.of(first, backup(1, 900_000, 900_100));

        assertEquals(first, PointSelector.backupAt(backups, 50_000));
        BackupException refusal = assertThrows(BackupException.class, () -> PointSelector.backupAt(backups, 200_000));
        assertTrue(String.valueOf(refusal.getMessage()).contains("a clock was wrong; choose one with --incarnation"));
    }
}
