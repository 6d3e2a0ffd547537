package io.ringmq.broker.grpc.transport;

import io.ringmq.remoting.transport.SharedBytes;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The memory of the calls of a port. Thread-safe.
 *
 * @param requests of calls that are arriving or being served
 * @param waiting of long polls and Telemetry streams
 * @param unsent of answers that clients have not read, shared with the other ports of the process
 * @param open the calls that hold any
 * @param troubles how many calls the port has ended by itself
 */
record PortMemory(
        Allowance requests,
        Allowance waiting,
        SharedBytes unsent,
        Set<Exchange> open,
        Map<Method.Trouble, Long> troubles) {
    /** A stream with its metadata, and the objects of its call. */
    static final int CALL_BYTES = 8 << 10;

    /** No call counts for more, so that each legal one can be served. */
    static final int LARGEST_CALL_BYTES = 17 << 20;

    /** Half of it is room for the largest call. */
    private static final long MIN_REQUEST_BYTES = 36L << 20;

    private static final int WAITING_PART_OF_HEAP = 8;

    static PortMemory of(long maxRequestBytes, long heapBytes, SharedBytes unsent) {
        return new PortMemory(
                new Allowance(Math.max(MIN_REQUEST_BYTES, maxRequestBytes)),
                new Allowance(heapBytes / WAITING_PART_OF_HEAP),
                unsent,
                ConcurrentHashMap.newKeySet(),
                new ConcurrentHashMap<>());
    }

    /** Whether somebody may be waiting for room for an answer. */
    boolean isUnsentScarce() {
        return unsent.isContended() || unsent.isAbove(4);
    }
}
