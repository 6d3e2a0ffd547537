package io.ringmq.store.state;

/** The help that a {@link RocksStateStore} gets when its disk is full. Any thread may call it. */
public interface StateSpace {
    /** No help: a write fails while RocksDB lacks space. */
    StateSpace NONE = new StateSpace() {
        @Override
        public void makeRoom(long bytes) {}

        @Override
        public boolean awaitRetry() {
            return false;
        }
    };

    /** Frees space, if it can, because RocksDB is about to write up to this many bytes of data. Must not throw. */
    void makeRoom(long bytes);

    /**
     * Pauses after a write was rejected because a flush has found the disk full. RocksDB repeats that flush every five
     * seconds, and then accepts writes again.
     *
     * @return whether to repeat the write
     */
    boolean awaitRetry();
}
