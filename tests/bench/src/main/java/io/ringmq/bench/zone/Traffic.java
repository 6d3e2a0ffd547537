package io.ringmq.bench.zone;

import org.HdrHistogram.Histogram;

/**
 * What went from one zone to another in some time. Bytes are those of both directions, with the headers of IP and TCP.
 *
 * @param replicationBytes between nodes, whatever they were for
 * @param networkCpuUs of the processes that make the network
 * @param roundTripsUs of pings between two nodes
 */
public record Traffic(
        long producerBytes, long replicationBytes, long consumerBytes, long networkCpuUs, Histogram roundTripsUs) {
    public long bytes() {
        return producerBytes + replicationBytes + consumerBytes;
    }

    /** From totals at two moments; the round trips are those of the later one. */
    Traffic since(Traffic earlier) {
        return new Traffic(
                producerBytes - earlier.producerBytes,
                replicationBytes - earlier.replicationBytes,
                consumerBytes - earlier.consumerBytes,
                networkCpuUs - earlier.networkCpuUs,
                roundTripsUs);
    }
}
