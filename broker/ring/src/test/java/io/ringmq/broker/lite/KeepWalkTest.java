package io.ringmq.broker.lite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.lite.LiteCommand.Action;
import io.ringmq.broker.lite.LiteCommand.Start;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.ArchiveCommand.QueueStart;
import io.ringmq.broker.state.Entry;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.QueueSpan;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.ResultSink;
import io.ringmq.broker.state.RetentionCommand.Trim;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.WireMessages;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.simulation.Seeds;
import io.ringmq.store.state.MemoryStateStore;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the leader's walk against the order in which records are applied, and at its limits. */
@Tag("slow")
class KeepWalkTest {
    private static final long DEFAULT_SEED = 20_270_106;
    private static final int DEFAULT_CYCLES = 60;
    private static final String PARENT = "p";
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> GROUPS = List.of("g", "h");
    private static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

    /** A state that is given its records directly. */
    private static final class Replica {
        final MemoryStateStore store = new MemoryStateStore();
        final RingParts state = RingParts.load(store, ApplyListener.NONE);
        final SharedState view = state.shared();
        final LiteView lite = state.lite().view();
        final List<Entry> entries = new ArrayList<>();
        long endOffset;

        Replica() {
            apply(
                    new FeatureLevel.Raise(FeatureLevel.LEVEL_6).toRecord(),
                    RandomLiteLog.putParent(PARENT),
                    bind("g", false));
        }

        void applyInRun(List<ProposedRecord> records) {
            Entry entry = Entry.of(entries.size() + 1, endOffset, records);
            endOffset += entry.body().remaining();
            entries.add(entry);
            entry.applyTo(state, ResultSink.NONE);
        }

        void apply(ProposedRecord... records) {
            applyInRun(List.of(records));
            state.fold().endOfRun();
        }

        LiteParent parent() {
            return Objects.requireNonNull(lite.parent(PARENT));
        }

        long end() {
            return view.maxOffset(PARENT, 0);
        }

        long kept() {
            KeptMessages kept = parent().kept();
            return kept == null ? 0 : kept.entries();
        }

        /** Moves a group as a new subscription does. */
        void move(String group, String name, long offset) {
            apply(subscription(group, name, Action.ADD, offset), subscription(group, name, Action.DROP, 0));
        }

        ProposedRecord subscription(String group, String name, Action action, long offset) {
            return new LiteCommand.Subscribe(
                            parent().id(),
                            group,
                            "client",
                            action,
                            new Start(Start.Kind.OFFSET, offset),
                            0,
                            List.of(name))
                    .toRecord();
        }

        /** Adds large messages that all groups have finished. */
        void churn(int messages) {
            for (int i = 0; i < messages; i++) {
                apply(message("z", 30_000));
            }
            GROUPS.forEach(group -> move(group, "z", Long.MAX_VALUE));
        }

        KeepWalk walk(long to, long young, long maxMessages) {
            parent().nextRemovalMs = 0;
            KeptMessages kept = parent().kept();
            long from = Math.max(view.minOffset(PARENT, 0), kept == null ? 0 : kept.keptBefore());
            return new KeepWalk(lite, view, parent(), new KeepWalk.Range(from, to, young), CLOCK, maxMessages);
        }

        /** Walks and raises the start, and returns the number of steps. */
        int pass(long maxMessages) {
            int steps = 0;
            for (KeepWalk walk = walk(end(), 0, maxMessages); !walk.isDone(); steps++) {
                Stream.ofNullable(walk.step()).forEach(command -> {
                    assertTrue(command.toRecord().payloadBytes() < 100_000);
                    apply(command.toRecord());
                });
            }
            apply(trim());
            return steps;
        }

        ProposedRecord trim() {
            KeptMessages kept = parent().kept();
            return new Trim(
                            PARENT,
                            parent().id(),
                            view.retention().revision(),
                            List.of(),
                            List.of(),
                            kept == null ? 0 : kept.keptBefore())
                    .toRecord();
        }

        boolean has(long position) {
            return !view.readWithKept(PARENT, 0, position, 1).isEmpty();
        }

        void sweep(LiteSweep sweep, long nowMs) {
            DeadlineScheduler.Round round = sweep.poll(nowMs);
            round.records().forEach(this::apply);
            round.applied().accept(List.of());
        }

        List<Long> positions(LiteTopic topic, long from) {
            return LongStream.range(from, topic.end)
                    .mapToObj(offset -> lite.position(parent(), topic.name(), offset))
                    .toList();
        }

        /** Returns the existing messages that a group can still get, given that it may subscribe to those from an offset on. */
        Set<Long> needed(long young) {
            Set<Long> needed = new TreeSet<>();
            for (LiteTopic topic : lite.topicsFrom(parent(), "", Integer.MAX_VALUE)) {
                for (LiteGroup group : parent().groups.values()) {
                    Cursor cursor = topic.cursor(group);
                    boolean isCurrent = cursor != null && group.isCurrent(cursor);
                    long from = isCurrent
                            ? 0
                            : Math.max(
                                    group.startPosition,
                                    cursor == null && !group.settings().isWildcard() ? young : 0);
                    positions(topic, cursor != null && isCurrent ? cursor.offset : topic.start).stream()
                            .filter(position -> position >= from && has(position))
                            .forEach(needed::add);
                }
            }
            return needed;
        }
    }

    private static ProposedRecord bind(String group, boolean wildcard) {
        return RandomLiteLog.putGroup(
                group,
                wildcard
                        ? Map.of(LiteSettings.BIND_TOPIC, PARENT, LiteSettings.WILDCARD, "true")
                        : Map.of(LiteSettings.BIND_TOPIC, PARENT));
    }

    private static ProposedRecord message(String name, int bytes) {
        return Records.message(WireMessages.message(
                PARENT, 0, 1_000, PropertyNames.LITE_TOPIC + "\1" + name + "\2pad\1" + "x".repeat(bytes) + "\2"));
    }

    @Test
    void noOrderOfRecordsLosesANeededMessageOrLeavesAGap() {
        LongAdder passed = new LongAdder();
        Seeds.of(getClass(), DEFAULT_SEED, DEFAULT_CYCLES)
                .forEach(seed -> passed.add(new Race(new Random(seed)).run()));
        assertTrue(passed.sum() > 0);
    }

    /** Each record of the leader is applied some time after it was made, or never. */
    private static final class Race {
        private final Replica leader = new Replica();
        private final LiteSweep sweep = new LiteSweep(leader.lite, leader.view, CLOCK);
        private final Deque<ProposedRecord> proposed = new ArrayDeque<>();
        private final Random random;
        private KeepWalk walk = leader.walk(0, 0, 0);
        private long young;

        Race(Random random) {
            this.random = random;
        }

        /** Returns how many kept messages the start has passed. */
        long run() {
            long passed = 0;
            for (int i = 0; i < 400; i++) {
                if (random.nextInt(3) == 0) {
                    client();
                } else {
                    Set<Long> needed = leader.needed(young);
                    lead(i);
                    assertEquals(needed, leader.needed(young));
                }
                passed = Math.max(passed, recount());
            }
            MemoryStateStore store = new MemoryStateStore();
            RingParts follower = RingParts.load(store, ApplyListener.NONE);
            for (Entry entry : leader.entries) {
                entry.applyTo(follower, ResultSink.NONE);
                if (random.nextInt(20) == 0) {
                    follower.fold().endOfRun();
                    follower = RingParts.load(store, ApplyListener.NONE);
                }
            }
            follower.fold().endOfRun();
            assertEquals(LiteStateSimulationTest.describe(leader.store), LiteStateSimulationTest.describe(store));
            return passed;
        }

        private void client() {
            String name = NAMES.get(random.nextInt(NAMES.size()));
            String group = GROUPS.get(random.nextInt(GROUPS.size()));
            int kind = random.nextInt(40);
            if (kind < 12) {
                leader.apply(message(name, 0));
            } else if (kind < 20) {
                leader.churn(1);
            } else if (kind < 35) {
                leader.move(group, name, random.nextLong(leader.lite.topic(leader.parent(), name).end + 2));
            } else if (kind < 37) {
                young = random.nextLong(young, leader.end() + 1);

            } else if (kind == 37) {
                leader.apply(random.nextBoolean() ? bind(group, random.nextBoolean()) : Records.deleteGroup("h", true));
            } else if (kind == 38) {
                leader.apply(Records.resetOffsets(
                        List.of(new OffsetCommit(group, PARENT, 0, random.nextLong(leader.end() + 1)))));
            } else {
                List<QueueStart> starts = List.of(new QueueStart(0, random.nextLong(leader.end() + 1)));
                leader.apply(new Trim(
                                PARENT,
                                leader.parent().id(),
                                leader.view.retention().revision(),
                                starts,
                                List.of())
                        .toRecord());
            }
        }

        private void lead(int step) {
            int kind = random.nextInt(20);
            if (kind < 2) {
                leader.sweep(sweep, step * LiteSweep.PERIOD_MS);
            } else if (kind < 4) {
                proposed.add(leader.trim());
            } else if (!proposed.isEmpty() && kind < 19) {
                ProposedRecord record = proposed.removeFirst();
                if (kind > 4) {
                    leader.apply(record);
                }
            } else if (walk.isDone() || random.nextInt(30) == 0) {
                walk = leader.walk(Math.max(0, leader.end() - random.nextInt(3)), young, KeepWalk.MAX_MESSAGES);
            } else {
                Stream.ofNullable(walk.step()).forEach(command -> proposed.add(command.toRecord()));
            }
        }

        /** Checks that what is left of each lite topic has no gap, and that the replicas keep exactly the kept messages before the start. */
        private long recount() {
            long start = leader.view.minOffset(PARENT, 0);
            List<Long> kept = new ArrayList<>();
            for (LiteTopic topic : leader.lite.topicsFrom(leader.parent(), "", Integer.MAX_VALUE)) {
                List<Long> positions = leader.positions(topic, topic.start);
                assertTrue(positions.stream()
                        .dropWhile(position -> !leader.has(position))
                        .allMatch(leader::has));
                kept.addAll(positions.subList(0, (int) topic.kept()));
            }
            assertEquals(kept.size(), leader.kept());
            List<Long> passed = kept.stream()
                    .filter(position -> position < start && leader.has(position))
                    .sorted()
                    .toList();
            List<QueueSpan> spans = leader.view.queues().keptIn(0, Long.MAX_VALUE).stream()
                    .filter(span -> span.from() < start)
                    .toList();
            List<QueueEntry> entries = spans.stream()
                    .flatMap(span -> leader.view.queues().readKept(span, 1_000).stream())
                    .toList();
            assertEquals(passed, entries.stream().map(QueueEntry::queueOffset).toList());
            KeptMessages.Size size = new KeptMessages.Size(
                    passed.size(),
                    entries.stream().mapToLong(QueueEntry::sizeBytes).sum());
            assertEquals(
                    size,
                    new KeptMessages.Size(
                            QueueSpan.messages(spans), leader.view.queues().bytes(spans)));
            assertEquals(size, leader.view.keptSize(PARENT, 0, 0, Long.MAX_VALUE));
            return passed.size();
        }
    }

    @Test
    void aFollowerHasTheKeptMessagesWhenItSeesTheStartRiseInTheMiddleOfARun() {
        Replica leader = new Replica();
        leader.apply(message("a", 0));
        leader.churn(1);
        int before = leader.entries.size();
        var _ = leader.pass(KeepWalk.MAX_MESSAGES);

        RingParts follower = RingParts.load(new MemoryStateStore(), ApplyListener.NONE);
        for (Entry entry : leader.entries) {
            entry.applyTo(follower, ResultSink.NONE);
            if (entry.index() == before) {
                follower.fold().endOfRun();
            }
        }
        assertEquals(2, follower.shared().minOffset(PARENT, 0));
        assertEquals(1, QueueSpan.messages(follower.shared().queues().keptIn(0, Long.MAX_VALUE)));
    }

    @Test
    void whileTheSetIsFullTheStartStays() {
        Replica ring = new Replica();
        ring.apply(message("a", 0), message("b", 0));
        ring.churn(1);
        var _ = ring.pass(2);
        ring.apply(message("c", 0));
        ring.churn(1);
        var _ = ring.pass(2);
        assertEquals(List.of(2L, 3L), List.of(ring.kept(), ring.view.minOffset(PARENT, 0)));

        ring.move("g", "b", 1);
        var _ = ring.pass(2) + ring.pass(2);
        assertEquals(List.of(2L, 5L), List.of(ring.kept(), ring.view.minOffset(PARENT, 0)));
        assertFalse(ring.has(1));
    }

    @Test
    void aLongLiteTopicIsKeptAndRemovedInBoundedRecords() {
        Replica ring = new Replica();
        for (String name : List.of("a", "b")) {
            ring.apply(Collections.nCopies(5_000, message(name, 0)).toArray(ProposedRecord[]::new));
            ring.move("g", name, 0);
        }
        ring.churn(150);
        var _ = ring.pass(KeepWalk.MAX_MESSAGES);
        assertEquals(List.of(10_000L, ring.end()), List.of(ring.kept(), ring.view.minOffset(PARENT, 0)));
        ring.move("g", "a", 4_999);
        assertEquals(3, ring.pass(KeepWalk.MAX_MESSAGES));
        assertEquals(5_001, ring.kept());

        TopicConfig config = Objects.requireNonNull(ring.view.topic(PARENT));
        ring.apply(Records.putTopic(
                config.withAttributes(Map.of(LiteTopics.TYPE_ATTRIBUTE, LiteTopics.TYPE, LiteTopics.EXPIRATION, "1")),
                false));
        LiteSweep sweep = new LiteSweep(ring.lite, ring.view, CLOCK);
        List<Long> left = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            ring.sweep(sweep, TimeUnit.DAYS.toMillis(1));
            left.add(ring.kept());
        }
        assertEquals(List.of(3_000L, 1_000L, 0L), left);
        assertEquals(5_001, ring.view.retention().losses().total(LossBody.Reason.LITE_EXPIRATION));
    }

    @Test
    void aHundredThousandAbandonedLiteTopicsCostALaterWalkTwoScansAndNoWrite() {
        Replica ring = new Replica();
        ring.apply(bind("g", true));
        for (int page = 0; page < 100; page++) {
            ring.apply(IntStream.range(1_000 * page, 1_000 * (page + 1))
                    .mapToObj(i -> message("s" + i, 0))
                    .toArray(ProposedRecord[]::new));
        }
        ring.churn(1_300);
        var _ = ring.pass(KeepWalk.MAX_MESSAGES);
        assertEquals(List.of(100_000L, ring.end()), List.of(ring.kept(), ring.view.minOffset(PARENT, 0)));

        ring.churn(1);
        int entries = ring.entries.size();
        assertEquals(2 * 101 + 2, ring.pass(KeepWalk.MAX_MESSAGES));
        assertEquals(entries + 3, ring.entries.size());
        assertEquals(ring.end(), ring.view.minOffset(PARENT, 0));
        assertEquals(
                60_000,
                Objects.requireNonNull(ring.view.liteProgress("g", PARENT)).lagBetween(10_000, 70_000));
    }
}
