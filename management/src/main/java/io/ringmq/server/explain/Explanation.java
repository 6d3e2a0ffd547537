package io.ringmq.server.explain;

import io.ringmq.server.inspect.RecordJson.Int64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why a group is stuck, or that it is not.
 *
 * @param healthy false if a finding needs attention, and while it is too early to tell
 * @param findings at least one; the first is the verdict
 * @param lag null if a ring has not reported its part
 * @param queues the queues with the oldest backlog first; a very wide group has more than these
 * @param unreachable the replicas whose view is missing
 */
public record Explanation(
        String group,
        boolean healthy,
        List<Finding> findings,
        @Nullable Long lag,
        List<Consumer> consumers,
        List<QueueRow> queues,
        int totalQueues,
        List<String> unreachable) {

    public boolean needsAttention() {
        return findings.stream().anyMatch(Finding::needsAttention);
    }

    /** A member of the group, with the number of queues that it reads. */
    public record Consumer(
            String id, String address, @Nullable String user, String language, long queues) {}

    /**
     * A queue of the group.
     *
     * @param client the consumer that reads it. If the group pops, the one that has its oldest message or popped last
     */
    public record QueueRow(
            String topic,
            String ring,
            int queue,
            @Int64 long offset,
            @Int64 long endOffset,
            long lag,
            @Nullable Long lagMs,
            @Nullable Integer inFlight,
            @Nullable String client) {}
}
