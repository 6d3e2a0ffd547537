package io.ringmq.raft;

import io.ringmq.raft.rpc.Introduction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The safeguards that keep unfit nodes from leading or voting.
 *
 * @param watchdog the limits of the leader watchdog
 * @param ineligibility supplies the reason why this process should currently lead no group, such as a full disk, or
 *     null; it is called twice a second
 * @param bootId identifies the current boot of the operating system, such as the content of {@code
 *     /proc/sys/kernel/random/boot_id}; if it is null, a killed process is treated as if its machine had crashed
 * @param introduction supplies what this node reports about itself to its peers; it is called for each response
 * @param onRefused is called with the reason, once for each group that this node may neither found nor join because
 *     most of its peers have different binding settings. The node takes no part in that group
 * @param rejoins whether this node replaces its former self in a group whose log it has lost; see {@link RejoinRule}
 * @param waitsForSpace tells whether a write of this process is waiting for disk space, for which a restart does not help
 */
public record LeadershipGuards(
        WatchdogLimits watchdog,
        Supplier<@Nullable String> ineligibility,
        @Nullable String bootId,
        Supplier<Introduction> introduction,
        Consumer<String> onRefused,
        boolean rejoins,
        BooleanSupplier waitsForSpace) {

    /** Creates the guards of a node that reports no settings and is therefore never refused. */
    public LeadershipGuards(
            WatchdogLimits watchdog, Supplier<@Nullable String> ineligibility, @Nullable String bootId) {
        this(watchdog, ineligibility, bootId, () -> Introduction.NONE, reason -> {}, false, () -> false);
    }

    /**
     * The time limits of the leader watchdog.
     *
     * @param checkIntervalMs the interval between checks
     * @param handOverAfterMs the time without progress, or in a single log write, after which leadership should be
     *     transferred
     * @param stopAfterMs the time without progress after which the node should stop, because no other node has taken
     *     over
     */
    public record WatchdogLimits(long checkIntervalMs, long handOverAfterMs, long stopAfterMs) {
        public WatchdogLimits {
            if (checkIntervalMs < 1 || handOverAfterMs < checkIntervalMs || stopAfterMs < handOverAfterMs) {
                throw new IllegalArgumentException(
                        "a check every " + checkIntervalMs + " ms, handing over after " + handOverAfterMs
                                + " ms, stopping after " + stopAfterMs + " ms: each must be at least the one before");
            }
        }

        /**
         * Returns limits that check twice a second, transfer leadership after five seconds and stop after 30 seconds.
         */
        public static WatchdogLimits defaults() {
            return new WatchdogLimits(500, 5_000, 30_000);
        }
    }

    /** Returns guards with the default limits, for a process that is always eligible and has no known boot id. */
    public static LeadershipGuards defaults() {
        return new LeadershipGuards(WatchdogLimits.defaults(), () -> null, null);
    }

    public LeadershipGuards withIneligibility(Supplier<@Nullable String> reason) {
        return new LeadershipGuards(watchdog, reason, bootId, introduction, onRefused, rejoins, waitsForSpace);
    }

    public LeadershipGuards withSpaceWait(BooleanSupplier waits) {
        return new LeadershipGuards(watchdog, ineligibility, bootId, introduction, onRefused, rejoins, waits);
    }

    public LeadershipGuards withBootId(@Nullable String id) {
        return new LeadershipGuards(watchdog, ineligibility, id, introduction, onRefused, rejoins, waitsForSpace);
    }

    public LeadershipGuards withIntroduction(Supplier<Introduction> localIntroduction, Consumer<String> refused) {
        return new LeadershipGuards(
                watchdog, ineligibility, bootId, localIntroduction, refused, rejoins, waitsForSpace);
    }

    public LeadershipGuards withRejoining(boolean on) {
        return new LeadershipGuards(watchdog, ineligibility, bootId, introduction, onRefused, on, waitsForSpace);
    }
}
