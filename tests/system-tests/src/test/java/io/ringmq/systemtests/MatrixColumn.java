package io.ringmq.systemtests;

import io.ringmq.chaos.fault.FaultContext;
import io.ringmq.chaos.fault.FaultKind;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockVersion;
import java.time.Duration;

/** The fault in one column of the matrix, and how long a client may pause for it. */
enum MatrixColumn {
    REST("at rest"),
    STOPPED("leader stopped"),
    RESTARTED("leader killed and started again"),
    TRANSFER("leadership handed over"),
    KILLED("leader killed"),
    FROZEN("leader frozen"),
    UNREACHABLE("leader's host cut off"),
    ISOLATED("leader cut off from its peers"),
    BEHIND("follower far behind returns"),
    MAJORITY("majority lost and back");

    /** Equal to RestartSec of the systemd unit. */
    private static final Duration RESTART_AFTER = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String BULK = "matrix-bulk";
    private static final long NO_PAUSE_MS = 2_000;
    private static final long FAILOVER_MS = 5_000;
    private static final long ANY_MS = 3_600_000;

    /** A stock consumer renews its locks every 20 s and trusts them for 30 s, so they can expire during a longer outage. */
    private static final long LOCKS_OUTLAST_MS = 10_000;

    /** A stock consumer waits 1 s for a lock, and 3 s before it asks again. */
    private static final long LOCK_RETRY_MS = 4_000;

    private final String title;

    MatrixColumn(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    boolean needsNetwork() {
        return this == UNREACHABLE || this == ISOLATED;
    }

    /**
     * Returns whether no send may fail. A balancer cuts the connections of a stopping node, with their in-flight sends.
     */
    boolean isHarmless(boolean oneAddress) {
        return this == REST || (this == STOPPED && !oneAddress);
    }

    /** Returns whether {@link #inject} returns before clients have refreshed their routes. */
    boolean isShort() {
        return this == RESTARTED || this == TRANSFER;
    }

    /** @param troubleMs how long {@link #inject} took */
    long allowedPauseMs(boolean oneAddress, long troubleMs) {
        return switch (this) {
            case REST -> NO_PAUSE_MS;
            case STOPPED, TRANSFER -> oneAddress ? FAILOVER_MS : NO_PAUSE_MS;
            case RESTARTED -> FAILOVER_MS + (oneAddress ? 0 : troubleMs);
            case KILLED, FROZEN, UNREACHABLE, ISOLATED -> oneAddress ? FAILOVER_MS : ANY_MS;
            case BEHIND, MAJORITY -> ANY_MS;
        };
    }

    /**
     * Returns how much longer an ordered consumer may pause. If its locks have expired, it asks the node that has just
     * started, whose first response can be late.
     */
    long relockingMs(boolean oneAddress, long troubleMs) {
        return this == RESTARTED && !oneAddress && troubleMs > LOCKS_OUTLAST_MS ? LOCK_RETRY_MS : 0;
    }

    /**
     * Returns how long a consumer with watch queues may pause. The client asks a random node at each rebalance, so these bounds allow for several
     * unlucky choices.
     */
    long watchedPauseMs() {
        return switch (this) {
            case KILLED, RESTARTED -> 4_500;
            case FROZEN -> 17_000;
            default -> ANY_MS;
        };
    }

    /** Injects the fault. All nodes are running when this returns. */
    void inject(ClusterHarness harness, FaultContext arena, Duration lasting) {
        LocalCluster cluster = harness.cluster();
        arena.fixDuration(lasting);
        switch (this) {
            case REST -> cluster.await().pause(lasting);
            case STOPPED -> takeLeaderDown(cluster, true, lasting);
            case RESTARTED -> takeLeaderDown(cluster, false, RESTART_AFTER);
            case TRANSFER -> new AdminTool(cluster).untilDone("transfer-leader", "ring-0");
            case KILLED -> FaultKind.KILL_LEADER.inject(arena);
            case FROZEN -> FaultKind.PAUSE_LEADER.inject(arena);
            case UNREACHABLE -> FaultKind.LEADER_UNREACHABLE.inject(arena);
            case ISOLATED -> FaultKind.PARTITION_LEADER.inject(arena);
            case BEHIND -> returnFarBehind(harness, arena);
            case MAJORITY -> FaultKind.KILL_TWO.inject(arena);
        }
    }

    private static void takeLeaderDown(LocalCluster cluster, boolean inOrder, Duration down) {
        int leader = cluster.awaitLeader(0);
        if (inOrder) {
            cluster.terminate(leader);
        } else {
            cluster.kill(leader);
        }
        cluster.await().pause(down);
        cluster.startNode(leader);
    }

    private static void returnFarBehind(ClusterHarness harness, FaultContext arena) {
        harness.cluster().createTopic(BULK, ClientMatrixIT.QUEUES);
        EventLog written = new EventLog();
        String[] arguments = {"--topic", BULK, "--threads", "2", "--bytes", "65536", "--pause-ms", "20"};
        try (EventProcess bulk = harness.stock(StockVersion.V5_5_0).start("StockStream", written, arguments)) {
            bulk.until("large messages", TIMEOUT, harness.cluster().await(), () -> written.has("acked"));
            int before = written.of("acked").size();
            FaultKind.KILL_FOLLOWER.inject(arena);
            System.out.println("matrix: it missed " + (written.of("acked").size() - before) / 16 + " MiB");
            bulk.end(TIMEOUT);
        }
    }
}
