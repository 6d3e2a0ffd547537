package io.ringmq.broker.traffic;

import io.ringmq.server.explain.GroupFacts.FailedLogin;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Remembers the clients whose credentials this replica has lately refused, because a stock consumer starts without an error and then
 * receives nothing. Anybody can cause an entry, so these displace only each other. Thread-safe.
 */
public final class FailedLogins {
    private static final long REMEMBERED_MS = 120_000;

    /** A client that fails for this long is no mistyped command. */
    private static final long PERSISTENT_MS = 15_000;

    private static final int ENTRY_BYTES = 320;
    private static final int MAX_REPORTED = 10;

    private final Clock clock;
    private final BoundedEntries<Key, Failures> entries;

    private record Key(String group, String user, String address, String reason) {}

    private static final class Failures extends BoundedEntries.Entry {
        final Predicate<String> mayConsume;
        volatile long firstMs;

        Failures(Key key, Predicate<String> mayConsume, long nowMs) {
            super(ENTRY_BYTES + 2 * (key.group.length() + key.user.length()), nowMs);
            this.mayConsume = mayConsume;
            firstMs = nowMs;
        }
    }

    FailedLogins(Clock clock, LongSupplier maxBytes) {
        this.clock = clock;
        entries = new BoundedEntries<>(maxBytes);
    }

    /**
     * Records a refusal.
     *
     * @param group empty if the request names none
     * @param user empty unless the request names a user that exists
     * @param mayConsume whether that user was given the right to consume as a group
     */
    public void refused(String group, String user, String address, String reason, Predicate<String> mayConsume) {
        long nowMs = clock.millis();
        Key key = new Key(group, user, address, reason);
        Failures failures = entries.add(key, new Failures(key, mayConsume, nowMs));
        if (nowMs - failures.lastMs >= REMEMBERED_MS) {
            failures.firstMs = nowMs;
        }
        failures.lastMs = nowMs;
    }

    /** Returns the refusals of requests that name a group, or that name none and come from a user of that group. */
    public List<FailedLogin> of(String group) {
        return recent(
                (key, failures) -> key.group.isEmpty() ? failures.mayConsume.test(group) : key.group.equals(group));
    }

    /** Returns the refusals of clients that keep trying. */
    public List<FailedLogin> persistent() {
        return recent((key, failures) -> failures.lastMs - failures.firstMs >= PERSISTENT_MS);
    }

    private List<FailedLogin> recent(BiPredicate<Key, Failures> wanted) {
        long nowMs = clock.millis();
        List<FailedLogin> found = new ArrayList<>();
        entries.forEach((key, failures) -> {
            if (nowMs - failures.lastMs < REMEMBERED_MS && wanted.test(key, failures)) {
                found.add(new FailedLogin(
                        key.user, key.address, key.reason, !key.group.isEmpty(), nowMs - failures.lastMs));
            }
        });
        return found.stream()
                .sorted(Comparator.comparingLong(FailedLogin::lastMs))
                .limit(MAX_REPORTED)
                .toList();
    }

    long heapBytes() {
        return entries.bytes();
    }
}
