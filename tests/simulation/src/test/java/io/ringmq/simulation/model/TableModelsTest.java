package io.ringmq.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Each rule of the histories accepts a correct history, and fails once a wrong event is added to it. */
class TableModelsTest {
    private static final String KEY = "k";

    private long order;
    private long nowMs;
    private int generation;
    private long clockJumpMs;
    private long leaderSinceMs;
    private List<Moment.Restore> restores = List.of();
    private final TableModel table = new TableModel("t", List.of(KEY, "other"), this::now);

    private Moment now() {
        return new Moment(order++, nowMs, generation, clockJumpMs, leaderSinceMs, restores);
    }

    private void restore(Moment backup) {
        restores = List.of(new Moment.Restore(backup.order(), backup.generation(), order++, generation));
    }

    private TableWrite begin(@Nullable String value, TableWrite.Condition... conditions) {
        return table.beginWrite(KEY, value, 0, List.of(conditions));
    }

    private void put(String value, long version, TableWrite.Condition... conditions) {
        table.acknowledged(begin(value, conditions), version);
    }

    private void lease(long ttlMs) {
        table.acknowledged(table.beginWrite(KEY, "holder", ttlMs, List.of()), 1);
    }

    private void read(@Nullable String value, long version) {
        table.read(table.beginRead(), KEY, value, version);
    }

    private static void assertViolates(Model history, Runnable wrong, String detail) {
        assertEquals(Optional.empty(), history.violation());
        wrong.run();
        assertSays(detail, history.violation());
    }

    private static void assertAwaits(Model history, String detail, Runnable due) {
        assertSays(detail, history.pending());
        due.run();
        assertEquals(Optional.empty(), history.pending());
    }

    private static void assertSays(String detail, Optional<String> found) {
        assertTrue(found.orElse("").contains(detail), found::toString);
    }

    @Nested
    class Tables {
        @Test
        void aReadIsNotStale() {
            put("a", 1);
            TableModel.ReadStart concurrent = table.beginRead();
            put("b", 2);
            table.read(concurrent, KEY, "a", 1);
            assertViolates(table, () -> read("a", 1), "version 2 had changed the key");
        }

        @Test
        void aRestoreLosesOnlyWhatCameAfterItsBackup() {
            put("a", 1);
            Moment backup = now();
            put("b", 2);
            restore(backup);
            read("a", 1);
            assertViolates(table, () -> read(null, 0), "nothing can have removed");
        }

        @Test
        void versionsRiseAboveThoseThatARestoreHasLost() {
            Moment backup = now();
            put("a", 5);
            restore(backup);
            assertViolates(table, () -> put("b", 1), "got version 1 after version 5");
        }

        @Test
        void aWatchBeginsAgainAfterARestore() {
            WatchModel watch = new WatchModel(table, "");
            watch.ready(0);
            restore(now());
            put("a", 9);
            assertViolates(watch, () -> watch.changed(KEY, "a", 9), "across a restore");
        }

        @Test
        void aPutIsNotLost() {
            read(null, 0);
            put("a", 1);
            table.ended(begin(null), TableWrite.Outcome.REFUSED);
            assertViolates(table, () -> read(null, 0), "nothing can have removed");
        }

        @Test
        void aValueIsNotInvented() {
            assertViolates(table, () -> read("a", 1), "nobody wrote");
        }

        @Test
        void aWriteTakesEffectOnce() {
            table.ended(begin("a"), TableWrite.Outcome.UNKNOWN);
            read("a", 1);
            assertViolates(table, () -> read("a", 2), "twice");
        }

        @Test
        void aRefusedWriteStoresNothing() {
            table.ended(begin("a"), TableWrite.Outcome.REFUSED);
            assertViolates(table, () -> read("a", 1), "REFUSED) took effect");
        }

        @Test
        void ofTwoUpdatesOfAVersionOneFails() {
            put("a", 1);
            put("b", 2, new TableWrite.Condition(KEY, 1));
            assertViolates(table, () -> put("c", 3, new TableWrite.Condition(KEY, 1)), "version 2 had changed the key");
        }

        @Test
        void aConflictHasAReason() {
            put("a", 1);
            table.ended(begin("b", new TableWrite.Condition(KEY, 0)), TableWrite.Outcome.CONFLICT);
            assertViolates(
                    table,
                    () -> table.ended(begin("c", new TableWrite.Condition(KEY, 1)), TableWrite.Outcome.CONFLICT),
                    "although");
        }

        @Test
        void aDeletedTableKeepsNoKey() {
            put("a", 1);
            generation++;
            read(null, 0);
            assertViolates(table, () -> read("a", 1), "deleted with its table");
        }

        @Test
        void versionsRiseInARecreatedTable() {
            put("a", 5);
            generation++;
            assertViolates(table, () -> put("b", 1), "got version 1 after version 5");
        }

        @Test
        void aVersionDoesNotRecur() {
            put("a", 1);
            generation++;
            assertViolates(table, () -> put("b", 1), "names two changes");
        }

        @Test
        void aFormerHolderIsFenced() {
            lease(100);
            nowMs = 100;
            put("next holder", 3, new TableWrite.Condition(KEY, 0));
            TableWrite report = table.beginWrite("other", "report", 0, List.of(new TableWrite.Condition(KEY, 1)));
            assertViolates(table, () -> table.acknowledged(report, 4), "version 3 had changed the key");
        }

        @Test
        void aLeaseDoesNotEndEarly() {
            lease(100);
            nowMs = 49;
            clockJumpMs = 50;
            assertViolates(table, () -> table.seen(KEY, null, 2), "nothing can have removed");
        }

        @Test
        void aLeaderThatTrustsAWrongClockMayEndALeaseEarly() {
            lease(100);
            clockJumpMs = 100;
            read(null, 0);
            assertEquals(Optional.empty(), table.violation());
        }

        @Test
        void aLeaseDoesNotOutliveItsTimeUnderOneLeader() {
            lease(100);
            leaderSinceMs = 5_000;
            nowMs = 5_100 + TableModel.LEASE_GRACE_MS;
            read("holder", 1);
            nowMs++;
            assertViolates(table, () -> read("holder", 1), "was due to expire");
        }

        @Test
        void aLeaseEndsAfterTheFaults() {
            lease(100);
            read("holder", 1);
            table.read(table.beginRead(), "other", null, 0);
            assertAwaits(table, "has not ended", () -> read(null, 0));
        }
    }

    @Nested
    class Watches {
        private final WatchModel watch = new WatchModel(table, "");

        @Test
        void anImageIsComplete() {
            put("a", 1);
            assertViolates(watch, () -> watch.ready(1), "its image of version 1 has k at version 0");
        }

        @Test
        void noChangeIsSkipped() {
            watch.ready(0);
            put("a", 1);
            put("b", 2);
            assertViolates(watch, () -> watch.changed(KEY, "b", 2), "skipped version 1");
        }

        @Test
        void noChangeIsRepeated() {
            watch.ready(0);
            put("a", 1);
            watch.changed(KEY, "a", 1);
            assertViolates(watch, () -> watch.changed(KEY, "a", 1), "version 1 after version 1");
        }

        @Test
        void theCopyFollowsARecreatedTable() {
            put("a", 1);
            watch.changed(KEY, "a", 1);
            watch.ready(1);
            generation++;
            read(null, 0);
            assertAwaits(watch, "its copy has k at version 1", () -> {
                watch.begin();
                watch.ready(0);
            });
        }
    }

    @Nested
    class Counters {
        private final CounterModel counter = new CounterModel(table, KEY, TableModelsTest.this::now, text -> false);

        private TableWrite step(String value) {
            TableWrite write = begin(value);
            counter.beginStep(write, List.of(new CounterModel.Input("m", "offset 0")), now());
            return write;
        }

        private void commit(String value, long version) {
            table.acknowledged(step(value), version);
            counter.output(value);
            read(value, version);
        }

        @Test
        void aMessageIsNotCountedTwice() {
            commit("1 a", 1);
            table.ended(step("2 b"), TableWrite.Outcome.UNKNOWN);
            assertViolates(counter, () -> counter.output("2 b"), "counted twice");
        }

        @Test
        void aStepOfAnEarlierReaderFailsAfterARestore() {
            Moment polled = now();
            restore(polled);
            TableWrite write = begin("1 a");
            counter.beginStep(write, List.of(), polled);
            assertViolates(counter, () -> table.acknowledged(write, 1), "polled before a restore");
        }

        @Test
        void aResetLetsAMessageBeCountedOnceMore() {
            commit("1 a", 1);
            counter.beginReset().run();
            commit("2 b", 2);
            assertViolates(counter, () -> commit("3 c", 3), "counted twice");
        }

        @Test
        void aStepOfAnEarlierReaderFailsAfterAReset() {
            Moment polled = now();
            counter.beginReset().run();
            TableWrite write = begin("1 a");
            counter.beginStep(write, List.of(), polled);
            assertViolates(counter, () -> table.acknowledged(write, 1), "polled before a reset");
        }

        @Test
        void aMessageIsCounted() {
            counter.acknowledged("m", now());
            assertAwaits(counter, "was not counted", () -> commit("1 a", 1));
        }

        @Test
        void aFailedStepSendsNothing() {
            table.ended(step("1 a"), TableWrite.Outcome.REFUSED);
            assertViolates(counter, () -> counter.output("1 a"), "has 1 output messages");
        }

        @Test
        void aStepThatWritesAlsoSends() {
            table.acknowledged(step("1 a"), 1);
            read("1 a", 1);
            assertAwaits(counter, "no output message", () -> counter.output("1 a"));
        }

        @Test
        void aStepThatSendsAlsoWrites() {
            table.ended(step("1 a"), TableWrite.Outcome.UNKNOWN);
            counter.output("1 a");
            assertAwaits(counter, "the sum is 0", () -> read("1 a", 1));
        }
    }

    @Nested
    class CompactedTopics {
        private final CompactedModel topic = new CompactedModel(1, true, TableModelsTest.this::now, () -> false);

        private int send(boolean expires) {
            int number = topic.beginSend(KEY, expires ? CompactedModel.Kind.VALUE_WITH_TTL : CompactedModel.Kind.VALUE);
            topic.ended(number, MessageModel.Outcome.ACKNOWLEDGED);
            return number;
        }

        /** Records a scan that finds these sends, while the ring keeps the given offset. */
        private void scan(long kept, Integer... numbers) {
            List<CompactedModel.Stored> found = new ArrayList<>();
            List.of(numbers)
                    .forEach(number -> found.add(
                            new CompactedModel.Stored(KEY, number, new CompactedModel.Position(0, found.size()))));
            topic.scanned(now(), found, List.of(), List.of(new CompactedModel.Position(0, kept)));
        }

        @Test
        void aKeyIsInItsQueue() {
            CompactedModel.Stored misplaced =
                    new CompactedModel.Stored(KEY, send(false), new CompactedModel.Position(1, 0));
            assertViolates(
                    topic, () -> topic.scanned(now(), List.of(misplaced), List.of(), List.of()), "not in the queue");
        }

        @Test
        void changesAreInCallOrder() {
            scan(1, send(false), send(false));
            assertViolates(topic, () -> scan(1, 1, 0), "is stored after send 1");
        }

        @Test
        void anIdempotentSendIsStoredOnce() {
            scan(0, send(false));
            assertViolates(topic, () -> scan(1, 0, 0), "stored twice");
        }

        @Test
        void aRewrittenKeyDoesNotExpire() {
            scan(1, send(true), send(false));
            assertViolates(topic, () -> scan(2, 0, 1, CompactedModel.EXPIRY), "has no time to live");
        }

        @Test
        void aValueWithATimeToLiveExpires() {
            scan(0, send(true));
            assertAwaits(topic, "has not expired", () -> scan(1, 0, CompactedModel.EXPIRY));
        }

        @Test
        void theLastChangeIsFoundAndKept() {
            scan(0, send(false));
            int last = send(false);
            assertSays("lacks the last sends", topic.pending());
            scan(0, 0, last);
            assertAwaits(topic, "does not keep", () -> scan(1, 0, last));
        }
    }
}
