package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.console.api.WaitingCursor.Matches;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.QueryResults.WaitingPage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WaitingCursorTest {
    private static final int LIMIT = 3;

    /** In each of two rings, eight messages are due at the same time, and two later. */
    private static final List<Waiting> ALL = Stream.of("a", "b")
            .flatMap(ring -> LongStream.range(0, 10).mapToObj(position -> message(ring, position)))
            .sorted(Comparator.comparingLong(Waiting::dueAt))
            .toList();

    private static Waiting message(String ring, long position) {
        return new Waiting(ring, position, "t", null, 0, 1, position < 8 ? 5 : 6, null, null, false);
    }

    private static WaitingPage search(WaitingCursor from, boolean knowsPositions) {
        List<Waiting> rest = ALL.stream()
                .filter(item -> item.ring().equals(from.ring()) && item.dueAt() >= from.dueMs())
                .filter(item -> !knowsPositions || item.dueAt() > from.dueMs() || item.position() >= from.position())
                .toList();
        if (rest.size() <= LIMIT) {
            return new WaitingPage(rest, 0, null, null);
        }
        Waiting next = rest.get(LIMIT);
        return new WaitingPage(rest.subList(0, LIMIT), 0, next.dueAt(), knowsPositions ? next.position() : null);
    }

    private static List<Waiting> readAllPages(boolean knowsPositions) {
        List<Waiting> read = new ArrayList<>();
        String cursor = WaitingCursor.before(0).toString();
        for (int pages = 0; cursor != null; pages++) {
            WaitingCursor from = WaitingCursor.parse(cursor);
            Matches page = from.page(
                    Map.of("a", search(from.in("a"), knowsPositions), "b", search(from.in("b"), knowsPositions)),
                    LIMIT);
            assertTrue(pages < ALL.size() && page.items().size() <= LIMIT);
            read.addAll(page.items());
            cursor = page.cursor();
        }
        return read;
    }

    @Test
    void pagesHaveEachMessageOfOneDueTimeOnce() {
        assertEquals(ALL, readAllPages(true));
    }

    @Test
    void aRingThatContinuesOnlyAtATimeIsReadToItsEnd() {
        assertEquals(
                ALL.stream()
                        .filter(item -> item.position() < LIMIT || item.dueAt() > 5)
                        .toList(),
                readAllPages(false));
    }

    @Test
    void otherTextIsNoCursor() {
        assertThrows(ApiException.class, () -> WaitingCursor.parse("5.x.a"));
    }
}
