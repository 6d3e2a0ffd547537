package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.server.inspect.MessageView;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.QueryResults.ScanEnd;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageMergeTest {
    private static final int LIMIT = 3;

    private static MessageBatch ring(String name, boolean more, long... times) {
        return new MessageBatch(
                IntStream.range(0, times.length)
                        .mapToObj(i -> new MessageView(
                                name,
                                i,
                                null,
                                "",
                                "t",
                                0,
                                i,
                                null,
                                List.of(),
                                0,
                                "",
                                times[i],
                                0,
                                Map.of(),
                                new MessageView.Body(0, false, false, ""),
                                null,
                                null))
                        .toList(),
                more,
                0,
                null);
    }

    @Test
    void mergedPageSkipsNoMessageAndKeepsPerRingOrder() {
        BrowseCursor cursor = new BrowseCursor();
        MessageEndpoints.Batch batch = MessageMerge.page(
                Map.of("a", ring("a", true, 3, 1, 5), "b", ring("b", false, 2, 4, 9)), cursor, 50, false);
        assertEquals(
                List.of(2L, 3L, 1L, 4L, 5L),
                batch.items().stream().map(MessageView::storedAt).toList());
        assertTrue(batch.more());
        assertEquals(List.of(2L, 1L), List.of(cursor.positionIn("a"), cursor.positionIn("b")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesOfASearchHaveEveryMatchOnceAndInOrder(boolean newestFirst) {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            Map<String, List<MessageView>> logs = new TreeMap<>();
            for (String name : List.of("a", "b", "c")) {
                long[] times = random.longs(random.nextInt(80), 1, 500).sorted().toArray();
                logs.put(name, ring(name, false, times).messages());
            }
            List<MessageView> seen = new ArrayList<>();
            BrowseCursor cursor = new BrowseCursor();
            boolean more = true;
            for (int pages = 0; more; pages++) {
                assertTrue(pages < 100, "the search does not end with seed " + seed);
                Map<String, MessageBatch> rings = new TreeMap<>();
                logs.forEach((name, log) -> rings.put(
                        name,
                        scan(log, newestFirst ? cursor.positionFromEnd(name) : cursor.positionIn(name), newestFirst)));
                MessageEndpoints.Batch page = MessageMerge.page(rings, cursor, LIMIT, newestFirst);
                assertEquals(page.more() && page.items().size() < LIMIT, page.stoppedAt() != null);
                seen.addAll(page.items());
                more = page.more();
            }
            List<MessageView> expected = logs.values().stream()
                    .flatMap(List::stream)
                    .filter(MessageMergeTest::matches)
                    .sorted(Comparator.comparingLong(message -> newestFirst ? -message.storedAt() : message.storedAt()))
                    .toList();
            assertEquals(Set.copyOf(expected), Set.copyOf(seen), "seed " + seed);
            assertEquals(
                    expected.stream().map(MessageView::storedAt).toList(),
                    seen.stream().map(MessageView::storedAt).toList(),
                    "seed " + seed);
        }
    }

    private static boolean matches(MessageView message) {
        return message.storedAt() % 5 == 0;
    }

    /** Responds as a ring that scans at most seven messages. */
    private static MessageBatch scan(List<MessageView> log, long from, boolean newestFirst) {
        List<MessageView> ahead = log.stream()
                .filter(message -> newestFirst ? message.position() < from : message.position() > from)
                .sorted(Comparator.comparingLong(message -> newestFirst ? -message.position() : message.position()))
                .toList();
        List<MessageView> found = new ArrayList<>();
        ScanEnd end = new ScanEnd(from, 0);
        int next = 0;
        while (next < Math.min(7, ahead.size()) && found.size() < LIMIT) {
            MessageView message = ahead.get(next++);
            end = new ScanEnd(message.position(), message.storedAt());
            if (matches(message)) {
                found.add(newestFirst ? 0 : found.size(), message);
            }
        }
        return new MessageBatch(found, next < ahead.size(), log.size(), end);
    }
}
