package io.ringmq.cli.migrate.step;

/** The clock of a step, and its way to wait. */
public interface Time {
    /** Milliseconds since the epoch. */
    long nowMs();

    /** Returns when the time has passed. An interrupt ends it with an exception, and stays set. */
    void pass(long ms);
}
