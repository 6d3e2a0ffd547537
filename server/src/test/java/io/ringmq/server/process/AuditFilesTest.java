package io.ringmq.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.server.access.AuditLog.Trail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditFilesTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"audit", "data (old) 100%d"})
    void manyRefusalsTakeBoundedSpaceAndDisplaceNoChange(String name) throws IOException {
        Path directory = root.resolve(name);
        try (AuditFiles files = new AuditFiles(directory, Clock.systemUTC(), SpaceSource.NONE, 1_000)) {
            files.append(Trail.CHANGES, "ä");
            for (int i = 0; i < 200; i++) {
                files.append(Trail.REFUSALS, "r".repeat(99));
            }
        }
        assertEquals("ä\n", Files.readString(directory.resolve("changes.log")));
        try (Stream<Path> all = Files.list(directory)) {
            List<Long> sizes = all.map(file -> file.toFile().length()).toList();
            assertEquals(12, sizes.size());
            assertTrue(Collections.max(sizes) <= 1_100, sizes::toString);
        }
    }

    @Test
    void anUnwritableFileFailsStartup() throws IOException {
        Files.createDirectory(root.resolve("changes.log"));
        assertThrows(IOException.class, () -> new AuditFiles(root, Clock.systemUTC(), SpaceSource.NONE));
    }
}
