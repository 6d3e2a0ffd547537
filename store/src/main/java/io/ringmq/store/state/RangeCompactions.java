package io.ringmq.store.state;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the room of large ranges that were deleted. RocksDB does so only when further writes make it compact their family, and
 * these may never come. Works on a thread that exists while there is work. Thread-safe.
 */
final class RangeCompactions implements AutoCloseable {
    /** Further ranges, and those that wait when the store is closed, are left to RocksDB. */
    private static final int MAX_WAITING = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(RangeCompactions.class);

    private final RocksInstance rocks;
    private final CompactRangeOptions options = new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final List<Deleted> waiting = new ArrayList<>();
    private @Nullable CompletableFuture<Void> work;
    private boolean closed;

    /** A range with an upper bound. */
    record Deleted(Family family, KeyRange range) {}

    RangeCompactions(RocksInstance rocks) {
        this.rocks = rocks;
    }

    /** The deletion of a range is written. */
    synchronized void add(Deleted deleted) {
        if (waiting.size() < MAX_WAITING) {
            waiting.add(deleted);
        }
    }

    /** Begins with what waits. To be called after a flush, since a compaction would otherwise cause one. */
    synchronized void start() {
        if (work == null && !closed && !waiting.isEmpty()) {
            List<Deleted> ranges = List.copyOf(waiting);
            waiting.clear();
            work = CompletableFuture.runAsync(() -> compact(ranges), task -> {
                Thread thread = new Thread(task, "state-compaction");
                thread.setDaemon(true);
                thread.start();
            });
        }
    }

    private void compact(List<Deleted> ranges) {
        try {
            for (Deleted deleted : ranges) {
                rocks.db()
                        .compactRange(rocks.handle(deleted.family), deleted.range.from(), deleted.range.to(), options);
            }
        } catch (RocksDBException e) {
            if (!options.canceled()) {
                LOG.warn("the room of a deleted topic is not freed before the state compacts by itself", e);
            }
        } finally {
            synchronized (this) {
                work = null;
            }
        }
    }

    /** Ends the work, and waits for that. Idempotent. */
    @Override
    public void close() {
        CompletableFuture<Void> running;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            running = work;
            options.setCanceled(true);
        }
        if (running != null) {
            running.join();
        }
        options.close();
    }
}
