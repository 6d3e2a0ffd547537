package io.ringmq.raft;

import io.ringmq.raft.ProposalException.BusyException;
import io.ringmq.store.commitlog.CommitLogOptions;
import io.ringmq.store.disk.Disk;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The options with which a group starts on a node.
 *
 * @param name the group's name, which is the same on all members; at most 64 letters, digits, dashes and underscores,
 *     as JRaft requires
 * @param members this node and its configured peers: the voters of a group that starts empty, or the nodes that a
 *     joining node is to be added to; the configuration in a non-empty log takes precedence
 * @param disk the root of this group's files, which nothing else may use
 * @param log the options of the group's log
 * @param timing the election timing
 * @param accumulator the limits on pending proposals
 */
public record RaftGroupOptions(
        String name,
        List<RaftPeer> members,
        Disk disk,
        CommitLogOptions log,
        RaftTiming timing,
        AccumulatorOptions accumulator) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");

    public RaftGroupOptions {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("group name '" + name
                    + "' must start with a letter and have at most 64 letters, digits, dashes, underscores");
        }
        if (members.isEmpty() || new HashSet<>(members).size() != members.size()) {
            throw new IllegalArgumentException("group " + name + ": members " + members + " are empty or repeated");
        }
        members = List.copyOf(members);
    }

    /**
     * The election timing of a group, which is the same on all members.
     *
     * <p>A leader whose port is closed is replaced at once, and a silent one after one to about two election timeouts.
     *
     * @param electionTimeoutMs the time without contact to the leader after which a follower starts an election
     * @param maxElectionDelayMs the upper bound of the random delay that is added to the timeout to avoid split votes
     * @param heartbeatFactor the number of heartbeats per election timeout
     * @param maxElectionTimeoutMs the limit up to which the timeout rises after pauses of the members
     */
    public record RaftTiming(
            int electionTimeoutMs, int maxElectionDelayMs, int heartbeatFactor, int maxElectionTimeoutMs) {
        /** Creates a timing with a fixed election timeout. */
        public RaftTiming(int electionTimeoutMs, int maxElectionDelayMs, int heartbeatFactor) {
            this(electionTimeoutMs, maxElectionDelayMs, heartbeatFactor, electionTimeoutMs);
        }

        public RaftTiming {
            if (electionTimeoutMs < 50) {
                throw new IllegalArgumentException("electionTimeoutMs " + electionTimeoutMs + " is below 50");
            }
            if (maxElectionTimeoutMs < electionTimeoutMs) {
                throw new IllegalArgumentException("maxElectionTimeoutMs " + maxElectionTimeoutMs
                        + " is below electionTimeoutMs " + electionTimeoutMs);
            }
            if (maxElectionDelayMs < 1) {
                throw new IllegalArgumentException("maxElectionDelayMs " + maxElectionDelayMs + " is below 1");
            }
            if (heartbeatFactor < 2 || heartbeatFactor > 100) {
                throw new IllegalArgumentException("heartbeatFactor " + heartbeatFactor + " is not in 2..100");
            }
        }

        /** Returns an election timeout of 500 ms to 5 s, a random delay of up to 150 ms and 5 heartbeats per timeout. */
        public static RaftTiming defaults() {
            return new RaftTiming(500, 150, 5, 5_000);
        }
    }

    /**
     * The limits of a group's proposal accumulator.
     *
     * @param maxInFlightBatches the maximum number of entries that are proposed but not yet applied; below it a
     *     proposal is flushed immediately, otherwise it joins the open batch
     * @param maxBatchBytes the size at which a batch takes no further proposals; a single proposal may be larger
     * @param maxPendingBytes the maximum size of the proposals that have not completed; beyond it proposals fail with
     *     {@link BusyException}
     */
    public record AccumulatorOptions(int maxInFlightBatches, int maxBatchBytes, long maxPendingBytes) {

        /** This limit keeps a batch within one AppendEntries request. */
        static final int LARGEST_BATCH_BYTES = 8 << 20;

        public AccumulatorOptions {
            if (maxInFlightBatches < 1 || maxInFlightBatches > 1024) {
                throw new IllegalArgumentException("maxInFlightBatches " + maxInFlightBatches + " is not in 1..1024");
            }
            if (maxBatchBytes < 1024 || maxBatchBytes > LARGEST_BATCH_BYTES) {
                throw new IllegalArgumentException(
                        "maxBatchBytes " + maxBatchBytes + " is not in 1024.." + LARGEST_BATCH_BYTES);
            }
            if (maxPendingBytes < maxBatchBytes) {
                throw new IllegalArgumentException(
                        "maxPendingBytes " + maxPendingBytes + " is below maxBatchBytes " + maxBatchBytes);
            }
        }

        /** Returns limits of 4 batches in flight, 512 KiB per batch and 64 MiB pending. */
        public static AccumulatorOptions defaults() {
            return new AccumulatorOptions(4, 512 << 10, 64L << 20);
        }
    }
}
