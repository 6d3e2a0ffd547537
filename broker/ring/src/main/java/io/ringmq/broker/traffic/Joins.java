package io.ringmq.broker.traffic;

import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;

/** Remembers when consumers have joined each group, so that replacing them does not hide that the group stands still. Thread-safe. */
public final class Joins {
    /** Joins that follow each other more closely count as one. */
    private static final long SPACING_MS = 10_000;

    /** A longer pause ends a series. Kubernetes restarts a failing container at least every five minutes. */
    private static final long PAUSE_MS = 360_000;

    /** With the spacing, this covers more than the longest time for which a queue may stand still. */
    private static final int MAX_JOINS = 40;

    private static final int SERIES_BYTES = 200 + MAX_JOINS * 32;

    private final Clock clock;
    private final BoundedEntries<String, Series> byGroup;

    private record Join(int client, long atMs) {}

    private static final class Series extends BoundedEntries.Entry {
        private final List<Join> joins = new ArrayList<>(1);

        Series(String group, long nowMs) {
            super(SERIES_BYTES + group.length(), nowMs);
        }

        synchronized void add(Join join) {
            if (join.atMs - lastMs >= PAUSE_MS) {
                joins.clear();
            }
            if (joins.stream().noneMatch(known -> known.client == join.client || join.atMs - known.atMs < SPACING_MS)) {
                joins.add(join);
                lastMs = join.atMs;
            }
            if (joins.size() > MAX_JOINS) {
                joins.removeFirst();
            }
        }

        synchronized List<Long> agesMs(long nowMs) {
            return joins.stream().map(join -> nowMs - join.atMs).toList();
        }
    }

    Joins(Clock clock, LongSupplier maxBytes) {
        this.clock = clock;
        byGroup = new BoundedEntries<>(maxBytes);
    }

    /** Records a member, unless it is known on this connection. */
    public void joined(String group, String clientId, String connection) {
        long nowMs = clock.millis();
        byGroup.add(group, new Series(group, nowMs)).add(new Join(Objects.hash(clientId, connection), nowMs));
    }

    /** Returns the times since the joins of a group's latest series. */
    public List<Long> agesMs(String group) {
        Series series = byGroup.get(group);
        return series == null ? List.of() : series.agesMs(clock.millis());
    }

    void deleted(Set<String> groups) {
        byGroup.removeIf(groups::contains);
    }

    long heapBytes() {
        return byGroup.bytes();
    }
}
