package io.ringmq.broker.failover;

import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.state.WatchedGroups;
import io.ringmq.broker.time.Timer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Makes the consumers that have watch queues fetch their routes, by asking for their running info. No replica knows which nameserver a client asks,
 * or when that has the change, so the query is repeated. Thread-safe.
 */
final class RouteRefresh {
    /** When a new leader asks. It registers at time 0. */
    private static final List<Long> LEADER_QUERIES_MS = List.of(50L, 500L, 2_000L, 6_000L);

    /** When a follower asks. The new leader may have started too recently to be known to the consumers. */
    private static final List<Long> FOLLOWER_QUERIES_MS = List.of(800L, 4_000L);

    /**
     * When every replica makes the consumers rebalance. Their pulls wait at a frozen leader until a request there times out and closes the
     * connection. Each rebalance asks the former leader for the members with a chance of one half, and a client rebalances once a second at most.
     */
    private static final List<Long> NOTICES_MS =
            List.of(0L, 1_000L, 2_000L, 3_000L, 4_000L, 5_000L, 6_000L, 7_000L, 8_000L, 9_000L);

    /** When the leader asks after a change of the watch queues. A rebalance follows. */
    private static final List<Long> CHANGE_QUERIES_MS = List.of(200L, 700L);

    private static final long CHANGE_NOTICE_MS = 1_200;

    private final GroupMembers membership;
    private final WatchedGroups watched;
    private final Timer timer;
    private final Executor executor;
    private final RunningInfoQueries queries = new RunningInfoQueries();

    /** The steps that follow the last change of the leader; guarded by this. */
    private final List<Timer.Timeout> steps = new ArrayList<>();

    RouteRefresh(GroupMembers membership, WatchedGroups watched, Timer timer, Executor executor) {
        this.membership = membership;
        this.watched = watched;
        this.timer = timer;
        this.executor = executor;
    }

    synchronized void leaderChanged(boolean leads) {
        cancel();
        if (!watched.groups().isEmpty()) {
            (leads ? LEADER_QUERIES_MS : FOLLOWER_QUERIES_MS)
                    .forEach(delayMs -> steps.add(after(delayMs, () -> query(watched.groups()))));
            NOTICES_MS.forEach(delayMs ->
                    steps.add(after(delayMs, () -> watched.groups().forEach(membership::notifyMembers))));
        }
    }

    /** Handles a change of the number or the address of some groups' watch queues. */
    void queuesChanged(Collection<String> groups) {
        CHANGE_QUERIES_MS.forEach(delayMs -> after(delayMs, () -> query(groups)));
        var _ = after(CHANGE_NOTICE_MS, () -> groups.forEach(membership::notifyMembers));
    }

    private Timer.Timeout after(long delayMs, Runnable step) {
        return timer.after(delayMs, () -> executor.execute(step));
    }

    private void query(Collection<String> groups) {
        for (String group : groups) {
            membership
                    .consumers()
                    .members(group)
                    .values()
                    .forEach(member -> queries.ask(group, member, response -> {}));
        }
    }

    synchronized void cancel() {
        steps.forEach(Timer.Timeout::cancel);
        steps.clear();
    }
}
