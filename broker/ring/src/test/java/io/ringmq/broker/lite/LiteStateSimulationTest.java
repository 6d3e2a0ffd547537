package io.ringmq.broker.lite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.pop.GroupQueue;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.store.simulation.Seeds;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.MemoryStateStore;
import io.ringmq.store.state.StateStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Applies random logs on two replicas. One ends a run after every entry, and the other ends its runs, flushes and crashes at
 * random. They must have the same results and stores, and what readers see must equal a recount from the rows.
 */
class LiteStateSimulationTest {
    private static final long DEFAULT_SEED = 20_270_104;
    private static final int DEFAULT_CYCLES = 100;
    private static final int ENTRIES = 150;

    @Test
    void theStateDependsOnlyOnTheLogAndEqualsARecount() {
        Seeds.of(getClass(), DEFAULT_SEED, DEFAULT_CYCLES).forEach(LiteStateSimulationTest::cycle);
    }

    private static void cycle(long seed) {
        Random random = new Random(seed);
        RandomLiteLog log = new RandomLiteLog(random);
        while (log.entries.size() < ENTRIES) {
            log.grow();
            recount(log.state);
        }
        assertEquals(describe(log.store), describe(replay(log, random)));
    }

    private static StateStore replay(RandomLiteLog log, Random random) {
        MemoryStateStore store = new MemoryStateStore();
        RingParts state = RingParts.load(store, ApplyListener.NONE);
        for (int next = 0; next < ENTRIES; ) {
            for (int left = random.nextInt(1, 10); left > 0 && next < ENTRIES; left--, next++) {
                assertEquals(log.results.get(next), RandomLiteLog.apply(log.entries.get(next), state), "entry " + next);
            }
            state.fold().endOfRun();
            if (random.nextBoolean()) {
                state.fold().flush();
            }
            if (random.nextInt(3) == 0) {
                store = store.crash();
                state = RingParts.load(store, ApplyListener.NONE);
                next = (int) store.appliedIndex();
            }
            recount(state);
        }
        return store;
    }

    static List<String> describe(StateStore store) {
        List<String> lines = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        for (Family family : Family.values()) {
            store.scan(
                    family,
                    KeyRange.all(),
                    StateStore.Direction.ASCENDING,
                    (key, value) -> lines.add(family + " " + hex.formatHex(key) + " " + hex.formatHex(value)));
        }
        return lines;
    }

    private static void recount(RingParts state) {
        LiteView lite = state.lite().view();
        int batches = 0;
        for (LiteParent parent : lite.parents()) {
            List<LiteTopic> rows = lite.topicsFrom(parent, "", Integer.MAX_VALUE);
            assertEquals(rows.stream().filter(row -> row.messages() > 0).count(), parent.names);
            assertEquals(rows.stream().mapToLong(LiteTopic::messages).sum(), parent.messages);
            assertEquals(rows.stream().mapToLong(LiteTopic::bytes).sum(), parent.bytes);
            rows.forEach(row -> checkIndex(lite, parent, row));
            KeptMessages kept = parent.kept();
            assertEquals(rows.stream().mapToLong(LiteTopic::kept).sum(), kept == null ? 0 : kept.entries());
            for (LiteGroup group : parent.groups.values()) {
                List<Progress> cursors = rows.stream()
                        .filter(row -> row.cursor(group) != null)
                        .map(row -> new Progress(row, Objects.requireNonNull(row.cursor(group))))
                        .toList();
                recountGroup(lite, group, cursors);
                recountSubscribers(lite, group, cursors);
                batches += countBatches(state, group, cursors);
            }
            assertTrue(
                    parent.lastChange > parent.sweptChange
                            || rows.stream().noneMatch(row -> LiteRows.isStale(parent, row)),
                    "a stale row has a sweep ahead of it");
        }
        assertEquals(batches, state.pops().lite().count());
    }

    private record Progress(LiteTopic row, Cursor cursor) {}

    private static void checkIndex(LiteView lite, LiteParent parent, LiteTopic row) {
        assertEquals(lite.position(parent, row.name(), row.start), row.firstPosition);
        for (long offset = 0; offset <= row.end; offset++) {
            assertEquals(
                    offset >= row.start && offset < row.end, lite.position(parent, row.name(), offset) != Cursor.NONE);
        }
    }

    private static void recountGroup(LiteView lite, LiteGroup group, List<Progress> cursors) {
        TreeMap<Long, String> unfinished = new TreeMap<>();
        for (Progress each : cursors) {
            assertTrue(each.cursor.offset >= each.row.start && each.cursor.offset <= each.row.end);
            assertEquals(lite.position(group.parent(), each.row.name(), each.cursor.offset), each.cursor.position);
            assertEquals(each.cursor.offset < each.row.end && each.cursor.queueId == 0, each.cursor.isReady());
            unfinished.put(each.cursor.position, each.row.name());
        }
        assertEquals(List.copyOf(unfinished.tailMap(0L).values()), lite.unfinished(group, Integer.MAX_VALUE));
        assertEquals(
                cursors.stream()
                        .mapToLong(each -> each.row.end - each.cursor.offset)
                        .sum(),
                group.lag);
        assertEquals(cursors.stream().mapToLong(each -> each.row.messages()).sum(), group.messages);
    }

    private static void recountSubscribers(LiteView lite, LiteGroup group, List<Progress> cursors) {
        assertEquals(ready(cursors, group.everyMember), lite.ready(group.everyMember, Integer.MAX_VALUE, any -> true));
        for (Subscriber subscriber : group.byNumber.values()) {
            List<String> names = cursors.stream()
                    .filter(isOf(subscriber))
                    .map(each -> each.row.name())
                    .toList();
            assertEquals(
                    names,
                    List.copyOf(
                            lite.subscriptions(subscriber, Integer.MAX_VALUE).keySet()));
            assertEquals(names.size(), subscriber.count);
            assertEquals(ready(cursors, subscriber), lite.ready(subscriber, Integer.MAX_VALUE, any -> true));
        }
        assertEquals(
                cursors.stream()
                        .flatMap(each -> each.cursor.subscribers.stream())
                        .filter(number -> number != group.number())
                        .count(),
                group.subscriptions);
    }

    private static Predicate<Progress> isOf(Subscriber subscriber) {
        return each -> each.cursor.subscribers.contains(subscriber.number());
    }

    private static List<String> ready(List<Progress> cursors, Subscriber subscriber) {
        return cursors.stream()
                .filter(isOf(subscriber))
                .filter(each -> each.cursor.isReady())
                .sorted(Comparator.comparingLong(each -> each.cursor.turn))
                .map(each -> each.row.name())
                .toList();
    }

    /** A cursor that awaits a reset still names the batch that the reset has discarded. */
    private static int countBatches(RingParts state, LiteGroup group, List<Progress> cursors) {
        List<GroupQueue> queues = cursors.stream()
                .filter(each -> each.cursor.queueId != 0 && group.isCurrent(each.cursor))
                .map(each -> new GroupQueue(group.name(), group.parent().name(), each.cursor.queueId))
                .toList();
        queues.forEach(queue -> assertTrue(state.pops().inFlight(queue) > 0, queue + " has no batch"));
        return queues.size();
    }
}
