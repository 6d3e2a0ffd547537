package io.ringmq.server.explain;

import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.StorageBody.Forecast;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one replica sees coming: the response to INSPECT_OUTLOOK.
 *
 * @param nowMs the time by the node's clock
 * @param stockClients whether stock remoting clients have sent or read lately
 * @param disk its limit is the level at which it counts as full, and only other files than messages count as its growth; null if its size is unknown
 * @param expiring the backlogs that retention deletes first; only from the leader
 * @param behind the groups with the oldest backlogs; only from the leader
 * @param connected some other groups, those whose members have different subscriptions first; only from the leader
 * @param complete false if the lists of backlogs lack groups, for lack of time or space
 * @param storage only from the leader, and null from release 0.4.0
 * @param unchecked only from the leader, if there are any
 * @param pauses the applications that would wait for their route poll after a failover; only from the leader, and null from release 0.4.0
 * @param failedLogins those of clients that keep trying; null from release 0.4.0
 */
public record Outlook(
        String node,
        long nowMs,
        boolean leads,
        boolean oneAddress,
        boolean stockClients,
        @Nullable Usage disk,
        List<Usage> budgets,
        List<Expiring> expiring,
        List<String> behind,
        List<String> connected,
        boolean complete,
        @Nullable Storage storage,
        @Nullable Unchecked unchecked,
        @Nullable List<Pause> pauses,
        @Nullable List<GroupFacts.FailedLogin> failedLogins) {

    /** The most groups in each list. */
    public static final int MAX_GROUPS = 20;

    /** Disks that a backlog fills within this time, a week, need attention. */
    public static final long FORECAST_HORIZON_MS = 7 * 24 * 3_600_000L;

    /**
     * The use of a disk or a budget.
     *
     * @param fullInMs null unless it has grown steadily, and would be full within a day
     */
    public record Usage(
            String name,
            long usedBytes,
            long limitBytes,
            @Nullable Long fullInMs) {
        public long percent() {
            return Math.round(100.0 * usedBytes / Math.max(1, limitBytes));
        }
    }

    /**
     * What the ring must keep.
     *
     * @param forecast null unless the disks will be full within a week
     * @param refused the largest topics whose sends are refused
     * @param largest who holds the most
     * @param pinned who holds the oldest message, if the ring cannot move it out of the log and the disk fills for that reason
     */
    public record Storage(
            @Nullable Forecast forecast,
            List<Refusal> refused,
            @Nullable Held largest,
            @Nullable Held pinned) {}

    /** The transactions of the producer group whose check has waited longest for a producer. */
    public record Unchecked(String group, String topic, long transactions, long waitedMs) {}

    /** A consumer group or a producer group that would wait for its route poll after a failover. */
    public record Pause(String group, Kind kind) {
        /** The kinds of such applications, by their shortest cure. */
        public enum Kind {
            /** Push consumers that lack watch queues only because the ring has none. */
            NO_WATCH_QUEUES,
            /** Push consumers whose release of the Java client gets no watch queues. */
            OLD_CONSUMER,
            /** Consumers that no watch queue can help, such as ordered ones. */
            CONSUMER,
            /** Producers whose release of the Java client gets no standby name. */
            OLD_PRODUCER,
            /** Producers that no standby name can help, such as those that send by key. */
            PRODUCER
        }
    }

    /** Why the sends to a topic are refused. */
    public record Refusal(String topic, String reason) {}

    /** A holder of a topic's messages. */
    public record Held(String topic, Holder holder) {}

    /** A backlog whose oldest message is near the end of its retention. */
    public record Expiring(String group, String topic, long lag, long remainingMs) {}
}
