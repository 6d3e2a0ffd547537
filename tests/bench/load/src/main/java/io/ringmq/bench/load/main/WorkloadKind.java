package io.ringmq.bench.load.main;

/** What the program can do. */
enum WorkloadKind {
    SYNC,
    ASYNC,
    BATCH,
    FLOW,
    LATENCY,
    FILL,
    DRAIN,
    PUT,
    GET,
    PACED,
    STREAM,
    READ
}
