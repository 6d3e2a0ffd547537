package io.ringmq.broker.retention;

import io.ringmq.broker.state.LocalPack;
import io.ringmq.broker.state.LocalPacks;
import io.ringmq.broker.state.PackFile;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies the checksums of a replica's packs, ten minutes after its start and then once a day. Not thread-safe. */
final class PackScrub {
    /** The pause between two steps, which limits the rate to 8 MiB a second. */
    static final long PAUSE_MS = 125;

    static final long FIRST_DELAY_MS = TimeUnit.MINUTES.toMillis(10);

    private static final Logger LOG = LoggerFactory.getLogger(PackScrub.class);
    private static final long INTERVAL_MS = TimeUnit.DAYS.toMillis(1);
    private static final int STEP_BYTES = 1 << 20;

    private final LocalPacks packs;
    private long dueMs;
    private long position;
    private @Nullable LocalPack current;
    private int block;

    PackScrub(LocalPacks packs, long nowMs) {
        this.packs = packs;
        dueMs = nowMs + FIRST_DELAY_MS;
    }

    /** Verifies the next blocks if that is due, and returns whether more are. */
    boolean step(long nowMs) {
        if (nowMs < dueMs) {
            return false;
        }
        LocalPack pack = packs.from(position);
        if (pack == null) {
            position = 0;
            dueMs = nowMs + INTERVAL_MS;
            return false;
        }
        block = pack.equals(current) ? block : 0;
        current = pack;
        try (PackFile file = packs.open(pack)) {
            if (block == 0) {
                file.verifyDirectory();
            }
            for (int bytes = 0; bytes < STEP_BYTES && block < file.blocks(); block++) {
                bytes += file.verifyBlock(block);
            }
            if (block < file.blocks()) {
                return true;
            }
        } catch (IOException e) {
            LOG.warn("the pack {} is damaged, and is written again; check the disk", pack.name(), e);
            packs.suspect(pack.from());
        }
        position = pack.to();
        current = null;
        return true;
    }
}
