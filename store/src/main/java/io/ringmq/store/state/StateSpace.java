package io.ringmq.store.state;

/** The help that a {@link RocksStateStore} gets when its disk is full. Any thread may call it. */
public interface StateSpace {
    /** No help: a write fails while RocksDB lacks space. */
    StateSpace NONE = new StateSpace() {
        @Override
        public void makeRoom(long bytes) {}

        @Override
        public boolean admitsFlush(long bytes) {
            return true;
        }

        @Override
        public boolean awaitRetry() {
            return false;
        }
    };

    /** Frees space, if it can, because RocksDB is about to write up to this many bytes of data. Must not throw. */
    void makeRoom(long bytes);

    /** Makes room for work that can be put off but must not fail, and returns whether to begin it. May pause. */
    boolean admitsFlush(long bytes);

    /**
     * Pauses because a write lacks space. If a flush has found the disk full, RocksDB repeats it every five seconds,
     * and then accepts writes again.
     *
     * @return whether to repeat the write
     */
    boolean awaitRetry();
}
