package io.ringmq.simulation;

import io.ringmq.broker.state.FeatureLevel;
import java.util.Set;

/**
 * The feature levels that workloads and faults need. A cluster starts at a level that all its workloads can use, and a
 * fault waits until the rings have its level. Whatever is not listed needs the latest level.
 */
final class LowestLevels {
    private static final Set<String> LEVEL_1 = Set.of(
            "bucket",
            "busy-processors",
            "closed-ring",
            "commits",
            "copy",
            "crash",
            "crash-all",
            "crash-consumer",
            "crash-nameserver",
            "deduplicated-sends",
            "full-disk",
            "keyed-sends",
            "lists",
            "lookups",
            "lost-disk",
            "lost-responses",
            "maintenance",
            "operator-requests",
            "ordered-consumers",
            "partition",
            "planned-stop",
            "pops",
            "raw-sends",
            "remove-member",
            "replies",
            "resends",
            "retries",
            "sends",
            "slow-apply",
            "slow-link",
            "slow-workers",
            "stale-leader",
            "timers",
            "transactions",
            "transfer",
            "unreadable-topic",
            "upgrade",
            "users");
    private static final Set<String> LEVEL_3 = Set.of(
            "compacted",
            "counter",
            "grpc-push",
            "grpc-sends",
            "grpc-simple",
            "grpc-timers",
            "grpc-transactions",
            "leases",
            "lite",
            "tables");

    /** docs/how-to/upgrades.md promises nothing about wrong clocks, restores, resets and recreated tables below this level. */
    private static final Set<String> LEVEL_4 = Set.of(
            "abandoned",
            "archive",
            "backlogs",
            "change-group",
            "change-topic",
            "delete-group",
            "filling-disk",
            "group-expiry",
            "grpc-ordered",
            "hot-key",
            "interrupted-uploads",
            "live-settings",
            "missing-store",
            "moved-table",
            "moves",
            "one-address",
            "quotas",
            "raw-pops",
            "recreate-topic",
            "reset-offsets",
            "resize-topic",
            "restore",
            "retention",
            "returning-group",
            "small-budgets",
            "tools",
            "waiting-rows",
            "wrong-clock");

    private LowestLevels() {}

    static int of(String name) {
        if (LEVEL_1.contains(name)) {
            return FeatureLevel.LEVEL_1;
        }
        if (LEVEL_3.contains(name)) {
            return FeatureLevel.LEVEL_3;
        }
        return LEVEL_4.contains(name) ? FeatureLevel.LEVEL_4 : FeatureLevel.LATEST;
    }
}
