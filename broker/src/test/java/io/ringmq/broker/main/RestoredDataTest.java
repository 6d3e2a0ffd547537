package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.server.process.SpaceSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredDataTest {
    @TempDir
    private Path data;

    @TempDir
    private Path copy;

    @BeforeEach
    void firstStart() throws IOException {
        Files.createDirectory(data.resolve("ring"));
        Files.createFile(data.resolve("LOCK"));
        assertFalse(startsAsRestored(data));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void killedStartsAreNotMistakenForARestore(boolean afterWrite) throws IOException {
        killDuringStart(afterWrite);
        killDuringStart(afterWrite);

        assertFalse(startsAsRestored(data));
        assertFalse(startsAsRestored(data));
    }

    @Test
    void copyOfAKilledStartIsDetected() throws IOException {
        killDuringStart(true);
        awaitClockTick();
        try (Stream<Path> files = Files.list(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(data.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }

        assertTrue(startsAsRestored(copy));
    }

    /** A program like rsync puts back only the files that differ. */
    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void recordOfAnEarlierStartIsDetected(boolean wasKilled, boolean isDiskFull) throws IOException {
        if (wasKilled) {
            killDuringStart(true);
        }
        Path lastStart = data.resolve(RestoredData.LAST_START);
        byte[] backup = Files.readAllBytes(lastStart);
        if (isDiskFull) {
            Files.createDirectory(data.resolve(RestoredData.LAST_START + ".new"));
        }
        awaitClockTick();
        assertFalse(startsAsRestored(data));
        Files.write(lastStart, backup);

        assertTrue(startsAsRestored(data));
    }

    private static boolean startsAsRestored(Path root) throws IOException {
        RestoredData.check(root, () -> touchLock(root), List.of(root.resolve("ring")), SpaceSource.NONE);
        return RestoredData.markOf(root.resolve("ring")).isSet();
    }

    private void killDuringStart(boolean afterWrite) {
        RestoredData.LockFile killed = () -> {
            if (afterWrite) {
                touchLock(data);
            }
            throw new IllegalStateException("killed");
        };
        assertThrows(
                IllegalStateException.class,
                () -> RestoredData.check(data, killed, List.of(data.resolve("ring")), SpaceSource.NONE));
    }

    private void awaitClockTick() throws IOException {
        touchLock(copy);
        Files.delete(copy.resolve("LOCK"));
    }

    /** Writes until the file system's coarse clock has advanced. */
    private static void touchLock(Path root) throws IOException {
        Path lock = Files.writeString(root.resolve("LOCK"), "\n");
        Object before = Files.getAttribute(lock, "unix:ctime");
        while (before.equals(Files.getAttribute(lock, "unix:ctime"))) {
            Files.writeString(lock, "\n");
        }
    }
}
