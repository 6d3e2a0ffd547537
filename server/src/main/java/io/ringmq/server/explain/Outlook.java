package io.ringmq.server.explain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one replica sees coming: the response to INSPECT_OUTLOOK.
 *
 * @param nowMs the time by the node's clock
 * @param stockClients whether stock remoting clients have sent or read lately
 * @param disk its limit is the level at which unread messages are deleted; null if the size of the disk is unknown
 * @param expiring the backlogs that retention deletes first; only from the leader
 * @param behind the groups with the oldest backlogs; only from the leader
 * @param connected some other groups, those whose members have different subscriptions first; only from the leader
 * @param complete false if the lists of backlogs lack groups, for lack of time or space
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
        boolean complete) {

    /** The most groups in each list. */
    public static final int MAX_GROUPS = 20;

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

    /** A backlog whose oldest message is near the end of its retention. */
    public record Expiring(String group, String topic, long lag, long remainingMs) {}
}
