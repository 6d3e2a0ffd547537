package io.ringmq.cli.migrate.step;

import io.ringmq.cli.session.CommandException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where a move takes place.
 *
 * @param toRings also reaches the nameservers
 * @param oldCluster null if the nameservers know only one
 * @param ringNames empty for all
 * @param progress takes a line about the work at hand, often
 */
public record Site(
        List<String> nameservers,
        Network toOld,
        Network toRings,
        @Nullable String oldCluster,
        Set<String> ringNames,
        Time time,
        Consumer<Supplier<String>> progress) {
    /** Enough for a new master of RocketMQ to be elected and registered. */
    static final long PATIENCE_MS = 45_000;

    static final long POLL_MS = 1_000;

    /** The same without progress, for work that is repeated while a line says more. */
    Site quiet() {
        return new Site(nameservers, toOld, toRings, oldCluster, ringNames, time, line -> {});
    }

    /**
     * Does some work on the brokers that the nameservers name, and begins again while one of them is away or changes its master.
     *
     * @param known brokers of an earlier reading, which count as away if the nameservers have dropped them
     */
    <T> T patiently(long patienceMs, List<Broker> known, Function<Brokers, T> work) {
        long failingSinceMs = Long.MAX_VALUE;
        while (true) {
            try {
                return work.apply(Brokers.find(this, known));
            } catch (UnavailableException e) {
                failingSinceMs = Math.min(failingSinceMs, time.nowMs());
                if (time.nowMs() - failingSinceMs >= patienceMs) {
                    throw new CommandException(e.getMessage() + "; repeat the command when that is resolved", e);
                }
                progress.accept(() -> "trying again: " + e.getMessage());
                time.pass(POLL_MS);
            }
        }
    }

    <T> T patiently(Function<Brokers, T> work) {
        return patiently(PATIENCE_MS, List.of(), work);
    }
}
