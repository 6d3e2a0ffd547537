package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.QueryResults.WaitingPage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A place among the waiting messages of all rings, which are ordered by due time, ring and position. */
record WaitingCursor(long dueMs, String ring, long position) implements Comparable<WaitingCursor> {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18})\\.(\\d{1,18})\\.(.*)");
    private static final Comparator<WaitingCursor> ORDER = Comparator.comparingLong(WaitingCursor::dueMs)
            .thenComparing(WaitingCursor::ring)
            .thenComparingLong(WaitingCursor::position);

    /**
     * A page of a search.
     *
     * @param resumeAt the due time at which the search stopped; null if it scanned everything
     * @param cursor the exact place at which it stopped
     */
    record Matches(
            List<Waiting> items,
            @Nullable Long resumeAt,
            @Nullable String cursor) {}

    static WaitingCursor before(long dueMs) {
        return new WaitingCursor(dueMs, "", 0);
    }

    static WaitingCursor parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw ApiException.badParameter("cursor", "must be that of an earlier answer");
        }
        return new WaitingCursor(Long.parseLong(parts.group(1)), parts.group(3), Long.parseLong(parts.group(2)));
    }

    private static WaitingCursor at(Waiting message) {
        return new WaitingCursor(message.dueAt(), message.ring(), message.position());
    }

    /** Returns the first place in a ring that is not before this one. */
    WaitingCursor in(String other) {
        return other.equals(ring) ? this : new WaitingCursor(other.compareTo(ring) < 0 ? dueMs + 1 : dueMs, other, 0);
    }

    /** Merges what the rings have found from this place on. Matches beyond the point where any ring stopped are left to the next page. */
    Matches page(Map<String, WaitingPage> rings, int limit) {
        List<Waiting> all = rings.values().stream()
                .flatMap(page -> page.items().stream())
                .filter(item -> at(item).compareTo(this) >= 0)
                .sorted(Comparator.comparing(WaitingCursor::at))
                .toList();
        return Stream.concat(
                        rings.entrySet().stream()
                                .flatMap(each -> Stream.ofNullable(endOf(each.getKey(), each.getValue()))),
                        all.stream().skip(limit).map(WaitingCursor::at))
                .min(ORDER)
                .map(next -> new Matches(
                        all.stream()
                                .filter(item -> at(item).compareTo(next) < 0)
                                .toList(),
                        next.dueMs,
                        next.toString()))
                .orElseGet(() -> new Matches(all, null, null));
    }

    /** Returns where a ring has stopped, or null if it has scanned everything. */
    private @Nullable WaitingCursor endOf(String name, WaitingPage page) {
        Long resumeAt = page.resumeAt();
        if (resumeAt == null) {
            return null;
        }
        long afterItems = page.items().stream()
                .filter(item -> item.dueAt() == resumeAt)
                .mapToLong(item -> item.position() + 1)
                .max()
                .orElse(0);
        WaitingCursor end =
                new WaitingCursor(resumeAt, name, Objects.requireNonNullElse(page.resumePosition(), afterItems));
        // In release 0.4.0, a ring continues only at a time, and may not get past that.
        return end.compareTo(this) > 0 ? end : before(dueMs + 1);
    }

    @Override
    public int compareTo(WaitingCursor other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return dueMs + "." + position + "." + ring;
    }
}
