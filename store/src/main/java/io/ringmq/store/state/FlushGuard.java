package io.ringmq.store.state;

import io.ringmq.store.FatalErrors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.FlushReason;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forces the log before RocksDB writes a memtable to disk. A RocksDB listener cannot veto a flush, so a failure is
 * recorded and makes all later writes and flushes fail. It also asks for the disk space that the flush needs, and limits the compactions that follow it.
 */
final class FlushGuard extends AbstractEventListener {

    private static final Logger LOG = LoggerFactory.getLogger(FlushGuard.class);

    private final Runnable beforeFlush;
    private final StateSpace space;
    private final CompactionLimit compactions;
    private final AtomicInteger lastJob = new AtomicInteger(-1);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    FlushGuard(Runnable beforeFlush, StateSpace space, CompactionLimit compactions) {
        super(EnabledEventCallback.ON_FLUSH_BEGIN);
        this.beforeFlush = beforeFlush;
        this.space = space;
        this.compactions = compactions;
    }

    /**
     * Returns whether RocksDB can call a listener. Its threads create the arguments from the classes of the system class loader, and an
     * object of another copy of RocksDB crashes the JVM. Only rings for tests, whose data are temporary, and tools run in another loader.
     */
    static boolean isCallable() {
        return ClassLoader.getSystemClassLoader().equals(RocksDB.class.getClassLoader());
    }

    @Override
    public void onFlushBegin(RocksDB db, FlushJobInfo info) {
        try {
            beforeFlush.run();
        } catch (RuntimeException | Error e) {
            // The caller is RocksDB, which ignores exceptions.
            failure.compareAndSet(null, e);
            LOG.error("The log could not be forced before a flush of the state; the state rejects further writes", e);
            FatalErrors.report(e);
        }
        // One flush calls this for each of its families.
        if (lastJob.getAndSet(info.getJobId()) != info.getJobId()) {
            makeRoom(db);
            if (info.getFlushReason() == FlushReason.ERROR_RECOVERY) {
                compactions.lackedSpace();
            }
            compactions.update();
        }
    }

    private void makeRoom(RocksDB db) {
        try {
            space.makeRoom(RocksInstance.memtableBytes(db));
        } catch (RocksDBException e) {
            LOG.warn("The size of a flush of the state is not known", e);
        }
    }

    CompactionLimit compactions() {
        return compactions;
    }

    /** Forces the log on the calling thread. */
    void forceLog() {
        requireIntact();
        try {
            beforeFlush.run();
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
            requireIntact();
        }
    }

    void requireIntact() {
        Throwable cause = failure.get();
        if (cause != null) {
            throw new StateStoreException(
                    "the log could not be forced before a flush of the state; stop the node and check its disk", cause);
        }
    }
}
