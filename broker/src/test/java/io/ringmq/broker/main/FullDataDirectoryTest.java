package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.namesrv.kv.KvConfig;
import io.ringmq.namesrv.kv.KvFile;
import io.ringmq.server.access.AuditLog.Trail;
import io.ringmq.server.process.AuditFiles;
import io.ringmq.store.disk.TmpfsMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The small files of a node on a real file system that another program fills. */
class FullDataDirectoryTest {
    private static final long RESERVE_BYTES = 4 << 20;

    @TempDir
    private Path directory;

    private final Closer resources = new Closer();
    private TmpfsMount disk;
    private DataDirectory data;

    @BeforeEach
    void open() throws IOException {
        disk = resources.add(TmpfsMount.at(directory.resolve("disk"), 16));
        data = resources.add(DataDirectory.lock(disk.root()));
        data.openReserve(2 * RESERVE_BYTES);
        data.claim("cluster", "node");
    }

    @AfterEach
    void close() {
        resources.close();
    }

    private void fill() throws IOException {
        data.reserve().refill();
        disk.fill();
    }

    @Test
    void theReserveCountsAsFree() throws IOException {
        DiskUsage before = data.usage();
        data.reserve().refill();
        assertEquals(before, data.usage());
        disk.fill();
        assertEquals(RESERVE_BYTES, data.usage().usableBytes());
    }

    @Test
    void startsAreRecordedAndMaintenanceBegins() throws IOException {
        for (int start = 0; start < 3; start++) {
            fill();
            data.checkForRestore(List.of("ring"));
        }
        assertFalse(RestoredData.markOf(data.ring("ring")).isSet());
        disk.fill();
        data.maintenance(Clock.systemUTC()).set(true);
        assertTrue(data.maintenance(Clock.systemUTC()).isOn());
    }

    @Test
    void theNameserverSavesItsSettings() throws IOException {
        fill();
        KvFile file = new KvFile(data.nameserver().resolve("kv.json"), data.space());
        KvConfig table = KvConfig.EMPTY.with("shop", "city", "Oslo");
        file.save(table);
        assertEquals(table, file.load());
    }

    @Test
    void theAuditLogKeepsItsChangesAndHasNoTornLine() throws IOException {
        String longLine = "x".repeat(10_000);
        try (AuditFiles audit = new AuditFiles(data.audit(), Clock.systemUTC(), data.space())) {
            Files.writeString(data.audit().resolve("changes.log"), "first\n");
            Files.writeString(data.audit().resolve("refusals.log"), "first\n");
            fill();
            audit.append(Trail.REFUSALS, longLine);
            audit.append(Trail.CHANGES, longLine);
        }
        assertEquals("first\n", Files.readString(data.audit().resolve("refusals.log")));
        assertEquals(List.of("first", longLine), Files.readAllLines(data.audit().resolve("changes.log")));
    }
}
