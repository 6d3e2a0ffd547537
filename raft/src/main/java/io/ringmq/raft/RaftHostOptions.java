package io.ringmq.raft;

import io.ringmq.raft.rpc.ZoneCompression;
import io.ringmq.raft.tls.RaftTls;

/**
 * What the Raft server of a process needs.
 *
 * @param self how the other members reach this process
 * @param bindAddress local address to listen on; the port is that of {@code self}
 * @param ioThreads threads that move bytes
 * @param rpcThreads threads that answer votes and read barriers, for each group
 * @param maxFrameBytes largest request or response accepted
 * @param guards what keeps this process from leading when it should not
 * @param tls how connections with other nodes are encrypted
 * @param compression which of them are compressed
 */
public record RaftHostOptions(
        RaftPeer self,
        String bindAddress,
        int ioThreads,
        int rpcThreads,
        int maxFrameBytes,
        Guards guards,
        RaftTls tls,
        ZoneCompression compression) {

    /** Room for one entry above the largest body of an AppendEntries request. */
    static final int DEFAULT_MAX_FRAME_BYTES = 18 << 20;

    public RaftHostOptions {
        if (bindAddress.isBlank()) {
            throw new IllegalArgumentException("bindAddress is empty: use an address of this machine, or 0.0.0.0");
        }
        if (ioThreads < 1 || ioThreads > 64 || rpcThreads < 1 || rpcThreads > 64) {
            throw new IllegalArgumentException(
                    "ioThreads " + ioThreads + " and rpcThreads " + rpcThreads + " must be in 1..64");
        }
        if (maxFrameBytes < DEFAULT_MAX_FRAME_BYTES) {
            throw new IllegalArgumentException(
                    "maxFrameBytes " + maxFrameBytes + " is below " + DEFAULT_MAX_FRAME_BYTES);
        }
    }

    /** One thread that moves bytes, so that wake-ups and connections are on the same one, and two that answer; plain text. */
    public static RaftHostOptions of(RaftPeer self, String bindAddress) {
        return new RaftHostOptions(
                self,
                bindAddress,
                1,
                2,
                DEFAULT_MAX_FRAME_BYTES,
                Guards.defaults(),
                RaftTls.NONE,
                ZoneCompression.in(""));
    }

    public RaftHostOptions withGuards(Guards other) {
        return new RaftHostOptions(self, bindAddress, ioThreads, rpcThreads, maxFrameBytes, other, tls, compression);
    }

    public RaftHostOptions withTls(RaftTls other) {
        return new RaftHostOptions(self, bindAddress, ioThreads, rpcThreads, maxFrameBytes, guards, other, compression);
    }

    public RaftHostOptions withCompression(ZoneCompression other) {
        return new RaftHostOptions(self, bindAddress, ioThreads, rpcThreads, maxFrameBytes, guards, tls, other);
    }
}
