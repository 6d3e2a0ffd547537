package io.ringmq.store.commitlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.store.BytesRead;
import io.ringmq.store.disk.NioDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScatteredReadsTest {

    private static final int MIB = 1 << 20;

    @Test
    void aScatteredSourceActsLikeTheLog(@TempDir Path directory) throws IOException {
        CommitLogOptions options =
                CommitLogOptions.defaults().withSegmentBytes(12 * MIB).withFlushMode(FlushMode.ASYNC);
        try (CommitLog log = CommitLog.open(new NioDisk(directory), options, Runnable::run)) {
            for (int index = 1; index <= 33; index++) {
                log.append(List.of(Frames.data(index, 1, MIB - FrameHeader.BYTES)));
            }
            Random random = new Random(1);
            for (int round = 0; round < 300; round++) {
                long from = random.nextLong(log.endOffset() - 3 * MIB);
                ByteSource source = log.scattered(from, from + 2 * MIB);
                for (int read = 0; read < 20; read++) {
                    long at = from + random.nextInt(3 * MIB - 100_000);
                    ByteBuffer expected = ByteBuffer.allocate(1 + random.nextInt(100_000));
                    ByteBuffer found = ByteBuffer.allocate(expected.capacity());
                    log.readFully(at, expected);
                    long before = BytesRead.total();
                    source.readFully(at, found);
                    assertEquals(expected.flip(), found.flip());
                    assertEquals(found.capacity(), BytesRead.total() - before);
                }
            }

            ByteSource source = log.scattered(0, MIB);
            log.force();
            log.truncatePrefix(20);
            log.deleteSegmentsBefore(12 * MIB);
            assertThrows(OffsetRemovedException.class, () -> source.readFully(0, ByteBuffer.allocate(100)));
        }
    }
}
