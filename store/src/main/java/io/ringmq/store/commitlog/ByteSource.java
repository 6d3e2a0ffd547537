package io.ringmq.store.commitlog;

import java.nio.ByteBuffer;

/** Reads bytes of the log, with the contract of {@link CommitLog#readFully}. */
@FunctionalInterface
public interface ByteSource {

    void readFully(long physicalOffset, ByteBuffer dst);
}
