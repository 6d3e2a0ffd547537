package io.ringmq.broker.failover;

import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.state.WatchedGroups;
import io.ringmq.broker.time.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Sends the requests by which consumers with watch queues fetch their routes and leave a frozen leader. Thread-safe. */
final class RouteRefresh {
    /** When {@linkplain ConsumerKind#fetchesWhenAsked older clients} are asked. The first fetch may go to a nameserver that has failed too. */
    private static final List<Long> QUERIES_MS = List.of(0L, 500L, 4_000L);

    /**
     * When the consumers are made to rebalance, which newer clients do once a second at most. A rebalance may ask the former leader for the members.
     * If that is dead, the rebalance fails and must be repeated. If it is frozen, the request times out and closes the connection, which ends the
     * pulls that wait there.
     */
    private static final List<Long> NOTICES_MS =
            List.of(300L, 1_100L, 1_600L, 2_100L, 3_100L, 4_100L, 5_100L, 6_100L, 7_100L, 8_100L, 9_100L, 12_000L);

    private final GroupMembers membership;
    private final WatchedGroups watched;
    private final Timer timer;
    private final Executor executor;
    private final RunningInfoQueries queries = new RunningInfoQueries();

    /** The steps that follow the last change; guarded by this. */
    private final List<Timer.Timeout> steps = new ArrayList<>();

    RouteRefresh(GroupMembers membership, WatchedGroups watched, Timer timer, Executor executor) {
        this.membership = membership;
        this.watched = watched;
        this.timer = timer;
        this.executor = executor;
    }

    /** Handles a new leader of any ring. */
    synchronized void leaderChanged() {
        cancel();
        QUERIES_MS.forEach(delayMs -> steps.add(after(delayMs, this::query)));
        NOTICES_MS.forEach(delayMs ->
                steps.add(after(delayMs, () -> watched.groups().forEach(membership::notifyMembers))));
    }

    private Timer.Timeout after(long delayMs, Runnable step) {
        return timer.after(delayMs, () -> executor.execute(step));
    }

    /** Makes the older clients fetch their routes. */
    void query() {
        for (String group : watched.groups()) {
            membership.consumers().members(group).values().stream()
                    .filter(member -> ConsumerKind.fetchesWhenAsked(member.version()))
                    .forEach(member -> queries.ask(group, member, response -> {}));
        }
    }

    synchronized void cancel() {
        steps.forEach(Timer.Timeout::cancel);
        steps.clear();
    }
}
