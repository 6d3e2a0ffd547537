package io.ringmq.raft.stats;

import java.time.Clock;
import java.util.function.LongSupplier;

/**
 * The statistics of a replica since it was opened. They are measured per log entry, not per message.
 *
 * @param fsync the latency of forcing the log's files
 * @param quorum on the leader, the time from proposing an entry until it is committed and about to be applied
 * @param oldData on the leader, the pace of copies and backlogs, which follows from that time
 */
public record GroupStats(
        Latencies fsync, Latencies quorum, AppendTimes appends, LeaderHistory leaders, OldDataPacer oldData) {
    public static GroupStats startingNow(Clock clock, LongSupplier nanoClock, long electionTimeoutMs) {
        return new GroupStats(
                new Latencies(nanoClock),
                new Latencies(nanoClock),
                new AppendTimes(nanoClock),
                new LeaderHistory(clock, nanoClock, electionTimeoutMs),
                new OldDataPacer(nanoClock));
    }

    /** Records the commit of an entry that this node has proposed. */
    public void committed(long proposedNanos, int bytes) {
        quorum.ended(proposedNanos);
        oldData.committed(proposedNanos, bytes);
    }
}
