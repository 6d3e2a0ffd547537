package io.ringmq.remoting.transport;

/** The cost of a handler's most expensive request, which determines the threads that run the handler. */
public enum Cost {
    /** The handler never blocks and takes microseconds. It runs on the connection's event loop, and may continue on a worker. */
    EVENT_LOOP,

    /** The handler may wait for the disk, or changes something. It reads a bounded amount, some MiB at most. It runs on a worker. */
    BOUNDED,

    /**
     * The handler changes nothing, and its time or memory grows with the data on the server: lists, statistics and
     * searches. Surveys run one at a time on a dedicated thread, and are skipped if nobody would receive the response
     * or if they have waited too long.
     */
    SURVEY
}
