package io.ringmq.backup.store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileObjectStoreTest extends ObjectStoreContract {
    private final Path directory;

    FileObjectStoreTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Override
    protected ObjectStore open() {
        return new FileObjectStore(directory.resolve("backup"));
    }

    @Test
    void theUploadOfAKilledProcessIsDeletedAfterADay() throws IOException {
        Path uploads = Files.createDirectories(directory.resolve("backup/.uploads"));
        Path old = Files.setLastModifiedTime(Files.createFile(uploads.resolve("old")), FileTime.fromMillis(1000));
        Path recent = Files.createFile(uploads.resolve("recent"));

        open().put("a", Content.of(new byte[1]));

        assertFalse(Files.exists(old));
        assertTrue(Files.exists(recent));
    }
}
