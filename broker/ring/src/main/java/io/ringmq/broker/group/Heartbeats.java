package io.ringmq.broker.group;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.offset.OffsetCommits;
import io.ringmq.broker.traffic.ConsumerActivity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The operations by which a client joins its groups, stays in them and leaves them. They run on any replica.
 * Thread-safe.
 */
public final class Heartbeats {
    private final GroupMembers membership;
    private final GroupCreation creation;
    private final OffsetCommits commits;
    private final ConsumerActivity activity;
    private final Consumer<Runnable> whenShared;

    public record Heartbeat(ClientInfo client, List<String> producerGroups, List<ConsumerGroup> consumerGroups) {}

    /**
     * A consumer group of a heartbeat.
     *
     * @param profile null if it is unchanged
     */
    public record ConsumerGroup(String group, @Nullable ConsumerProfile profile) {}

    /** A client's request to leave a producer group, a consumer group, or one of each. */
    public record Unregistration(
            ClientInfo client,
            @Nullable String producerGroup,
            @Nullable String consumerGroup) {}

    /**
     * The result of a heartbeat or an unregistration.
     *
     * @param warning why the producer groups of a consumer's heartbeat were refused; null if nothing was refused
     */
    public record Accepted(@Nullable String warning) {}

    /**
     * Creates the operations.
     *
     * @param whenShared runs a task once every replica would list the same members as this one
     */
    Heartbeats(
            GroupMembers membership,
            GroupCreation creation,
            OffsetCommits commits,
            ConsumerActivity activity,
            Consumer<Runnable> whenShared) {
        this.membership = membership;
        this.creation = creation;
        this.commits = commits;
        this.activity = activity;
        this.whenShared = whenShared;
    }

    /**
     * Handles a heartbeat. Each group is accepted or refused separately, so a refused heartbeat may still have joined
     * its other groups.
     */
    void heartbeat(Call call, Heartbeat heartbeat, Outcome<Accepted> outcome) {
        List<String> joined = new ArrayList<>();
        long changes = membership.changes();
        Accepted accepted;
        String overBudget;
        try {
            accepted = new Accepted(membership.recordHeartbeat(call, heartbeat, joined::add));
        } finally {
            overBudget = creation.ensure(call.caller(), joined);
        }
        if (!heartbeat.consumerGroups().isEmpty()) {
            activity.identifies(call, heartbeat.client().id());
        }
        if (overBudget != null) {
            throw new RefusedException(Reason.OVER_BUDGET, overBudget);
        }
        if (membership.changes() == changes) {
            outcome.done(accepted);
        } else {
            joined.forEach(group -> activity.joins()
                    .joined(group, heartbeat.client().id(), call.client().id()));
            whenShared.accept(() -> outcome.done(accepted));
        }
    }

    /**
     * Handles an unregistration. The group is notified, and the consumer gets its response, only once the leader has
     * the offsets that the consumer committed here. Its successors then resume from those offsets.
     */
    void unregister(Call call, Unregistration request, Outcome<Accepted> outcome) {
        if (request.producerGroup() != null) {
            membership.producerLeft(request.producerGroup(), request.client().id(), call.client());
        }
        String group = request.consumerGroup();
        if (group == null) {
            outcome.done(new Accepted(null));
            return;
        }
        commits.beforeLeaving(() -> {
            membership.consumerLeft(call, group, request.client());
            activity.leaves(call, group);
            whenShared.accept(() -> outcome.done(new Accepted(null)));
        });
    }
}
