package io.ringmq.raft.stats;

import java.time.Clock;
import java.util.function.LongSupplier;

/**
 * The measurements of a replica since it was opened. They are taken per log entry, not per message.
 *
 * @param fsync forces of the log's files
 * @param quorum on the leader, from the departure of an entry until it is committed and its turn to be applied
 */
public record GroupStats(Latencies fsync, Latencies quorum, AppendTimes appends, LeaderHistory leaders) {
    public static GroupStats startingNow(Clock clock, LongSupplier nanoClock, long electionTimeoutMs) {
        return new GroupStats(
                new Latencies(nanoClock),
                new Latencies(nanoClock),
                new AppendTimes(nanoClock),
                new LeaderHistory(clock, nanoClock, electionTimeoutMs));
    }
}
