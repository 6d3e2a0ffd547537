package io.ringmq.remoting.body;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica has measured; a part of {@link ReplicaStatusBody}.
 *
 * @param fsync forces of its log; null if there was none lately
 * @param quorum from the departure of an entry to its commit; null if this replica has proposed none lately
 * @param elections the last ones that it saw since its start, oldest first
 */
public record ReplicaTimings(
        @Nullable Latency fsync, @Nullable Latency quorum, List<Election> elections) {
    public ReplicaTimings {
        elections = List.copyOf(elections);
    }

    /** Durations of the last 30 to 60 seconds. Percentiles are estimated from buckets. */
    public record Latency(long count, long meanMicros, long p50Micros, long p99Micros) {
        private static Latency read(JsonIn in) {
            in.beginObject();
            long count = 0;
            long meanMicros = 0;
            long p50Micros = 0;
            long p99Micros = 0;
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                switch (name) {
                    case "count" -> count = in.number();
                    case "meanMicros" -> meanMicros = in.number();
                    case "p50Micros" -> p50Micros = in.number();
                    case "p99Micros" -> p99Micros = in.number();
                    default -> in.skip();
                }
            }
            return new Latency(count, meanMicros, p50Micros, p99Micros);
        }

        private void write(JsonOut out) {
            out.beginObject()
                    .member("count", count)
                    .member("meanMicros", meanMicros)
                    .member("p50Micros", p50Micros)
                    .member("p99Micros", p99Micros)
                    .endObject();
        }
    }

    /**
     * An election as one replica saw it. The winner's account is the most exact.
     *
     * @param atMs milliseconds since 1970, by the replica's clock
     * @param leader the winner, host:port of its Raft server
     * @param previous the leader before, or null
     * @param cause start, timeout or transfer
     * @param leaderlessMs since the last sign of the previous leader, -1 if that is not known
     */
    public record Election(
            long term, long atMs, String leader, @Nullable String previous, String cause, long leaderlessMs) {
        private static Election read(JsonIn in) {
            in.beginObject();
            long term = 0;
            long atMs = 0;
            String leader = null;
            String previous = null;
            String cause = null;
            long leaderlessMs = -1;
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                switch (name) {
                    case "term" -> term = in.number();
                    case "atMs" -> atMs = in.number();
                    case "leader" -> leader = in.string();
                    case "previous" -> previous = in.string();
                    case "cause" -> cause = in.string();
                    case "leaderlessMs" -> leaderlessMs = in.number();
                    default -> in.skip();
                }
            }
            return new Election(
                    term,
                    atMs,
                    in.required(leader, "elections.leader"),
                    previous,
                    in.required(cause, "elections.cause"),
                    leaderlessMs);
        }

        private void write(JsonOut out) {
            out.beginObject()
                    .member("term", term)
                    .member("atMs", atMs)
                    .member("leader", leader)
                    .member("previous", previous)
                    .member("cause", cause)
                    .member("leaderlessMs", leaderlessMs)
                    .endObject();
        }
    }

    static ReplicaTimings read(JsonIn in) {
        in.beginObject();
        Latency fsync = null;
        Latency quorum = null;
        List<Election> elections = List.of();
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            switch (name) {
                case "fsync" -> fsync = Latency.read(in);
                case "quorum" -> quorum = Latency.read(in);
                case "elections" -> elections = in.list(Election::read);
                default -> in.skip();
            }
        }
        return new ReplicaTimings(fsync, quorum, elections);
    }

    void write(JsonOut out) {
        out.beginObject();
        if (fsync != null) {
            fsync.write(out.name("fsync"));
        }
        if (quorum != null) {
            quorum.write(out.name("quorum"));
        }
        out.list("elections", elections, (list, election) -> election.write(list))
                .endObject();
    }
}
