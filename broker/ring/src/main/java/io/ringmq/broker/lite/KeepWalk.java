package io.ringmq.broker.lite;

import io.ringmq.broker.lite.LiteCommand.Keep;
import io.ringmq.broker.lite.LiteCommand.Keep.Part;
import io.ringmq.broker.lite.LiteCommand.Keep.Step;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.store.queue.QueueEntry;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One walk of the leader through the lite topics of a parent. It {@linkplain KeptMessages keeps} their needed messages in a range of the parent, so
 * that the queue's start can pass the range, and removes the kept messages that nobody needs any more.
 *
 * <p>The walk passes a lite topic only when it has read from the store that nothing is left to keep there, so it needs no results. A group that
 * moves back after the first record lowers the walk's goal when that is applied. Only one thread at a time may use a walk.
 */
public final class KeepWalk {
    /** The most kept messages of a parent. */
    public static final int MAX_MESSAGES = 1_000_000;

    private static final int PAGE_ROWS = 1_000;

    /** The work of one record, in messages. A row counts as several. */
    private static final int MAX_WORK = 2_000;

    private static final int ROW_WORK = 4;

    /** The size of a lite topic's messages is estimated from this many. */
    private static final int SAMPLES = 8;

    /** The size of a kept message's entry on disk. */
    private static final int ENTRY_BYTES = 48;

    /** The walk ends after this many records that were not applied. */
    private static final int MAX_REPEATS = 8;

    /** The pause after a walk, as a multiple of its work, if it was able to keep the messages and otherwise. */
    private static final int SHORT_PAUSE_FACTOR = 4;

    private static final int LONG_PAUSE_FACTOR = 50;
    private static final long MIN_REMOVAL_PAUSE_MS = 5_000;

    private enum Phase {
        MEASURE,
        BEGIN,
        KEEP,
        END,
        REMOVE,
        DONE
    }

    private final LiteView lite;
    private final SharedState view;
    private final LiteParent parent;
    private final Range range;
    private final Clock clock;
    private final long maxMessages;
    private final boolean isAsked;

    private Phase phase;
    private long number;

    /** The name from which the next page is read. */
    private String next = "";

    private long messagesLeft;
    private long bytesLeft;
    private List<Object> lastUnfinished = List.of();
    private int repeats;
    private long workedMs;

    /**
     * Offsets in a parent.
     *
     * @param from the start that the queue can have without this walk
     * @param to the start that it could have if no lite topic were needed
     * @param young the first message that stays for a group which has never subscribed to its lite topic
     */
    public record Range(long from, long to, long young) {}

    /** What a step reads before its rows. */
    private record Bounds(long floor, long start, long goal, List<LiteGroup> groupsByStart) {}

    KeepWalk(LiteView lite, SharedState view, LiteParent parent, Range range, Clock clock, long maxMessages) {
        this.lite = lite;
        this.view = view;
        this.parent = parent;
        this.range = range;
        this.clock = clock;
        this.maxMessages = maxMessages;
        KeptMessages kept = parent.kept();
        number = kept == null ? 0 : kept.writtenWalk();
        isAsked = range.from < range.to && clock.millis() >= parent.nextKeepMs && !parent.awaitsSweep();
        phase = isAsked ? Phase.MEASURE : withoutKeeping();
        messagesLeft = maxMessages - (kept == null ? 0 : kept.entries());
        bytesLeft = isAsked ? (bytesFrom(range.from) - bytesFrom(range.to)) / 2 : 0;
    }

    /** Returns a walk, or null if none is due. */
    public static @Nullable KeepWalk of(LiteView lite, SharedState view, String topic, Range range, Clock clock) {
        LiteParent parent = lite.parent(topic);
        KeepWalk walk = parent == null ? null : new KeepWalk(lite, view, parent, range, clock, MAX_MESSAGES);
        return walk == null || walk.isDone() ? null : walk;
    }

    private long bytesFrom(long offset) {
        return view.queues().bytesFrom(parent.name(), LiteTopics.QUEUE_ID, offset);
    }

    private Phase withoutKeeping() {
        KeptMessages kept = parent.kept();
        next = "";
        return kept != null && kept.entries() > 0 && clock.millis() >= parent.nextRemovalMs ? Phase.REMOVE : Phase.DONE;
    }

    public String topic() {
        return parent.name();
    }

    public boolean isDone() {
        return phase == Phase.DONE;
    }

    /** Takes a step, and returns its record if it has one. The record should be applied before the next step. */
    public @Nullable StateCommand step() {
        long startMs = clock.millis();
        boolean ends = phase == Phase.END;
        Keep record = parent.equals(lite.parent(parent.name())) && !parent.awaitsSweep() ? advance() : abandon();
        long nowMs = clock.millis();
        workedMs += nowMs - startMs;
        if (isDone() && isAsked) {
            parent.nextKeepMs = nowMs + (ends ? SHORT_PAUSE_FACTOR : LONG_PAUSE_FACTOR) * workedMs;
        }
        return record;
    }

    private @Nullable Keep advance() {
        switch (phase) {
            case MEASURE -> measure();
            case BEGIN -> {
                phase = Phase.KEEP;
                return record(Step.BEGIN, ++number, range.to, List.of());
            }
            case KEEP, REMOVE -> {
                return keep();
            }
            case END -> {
                phase = Phase.DONE;
                return record(Step.END, number, 0, List.of());
            }
            case DONE -> {}
        }
        return null;
    }

    private Keep record(Step step, long walk, long argument, List<Part> parts) {
        return new Keep(parent.name(), parent.id(), step, walk, argument, parts);
    }

    private @Nullable Keep abandon() {
        phase = Phase.DONE;
        return null;
    }

    private Bounds bounds(long goal) {
        long start = view.minOffset(parent.name(), LiteTopics.QUEUE_ID);
        KeptMessages kept = parent.kept();
        // A reset changes a start position at any time, so a sort must not read it twice.
        List<LiteGroup> groups = parent.groups.values().stream()
                .map(group -> Map.entry(group.startPosition, group))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
        return new Bounds(kept == null ? start : kept.floor(), start, goal, groups);
    }

    /** Returns the position from which a lite topic's messages stay. Those from the goal on always do. */
    private long neededFrom(LiteTopic topic, Bounds bounds) {
        long needed = bounds.groupsByStart.isEmpty() ? range.young : Long.MAX_VALUE;
        for (LiteGroup group : bounds.groupsByStart) {
            if (topic.cursor(group) == null) {
                needed = Math.max(range.young, group.startPosition);
                break;
            }
        }
        for (Cursor cursor : topic.cursors) {
            if (cursor.position != Cursor.NONE && parent.groups.containsKey(cursor.group)) {
                needed = Math.min(needed, cursor.position);
            }
        }
        return Math.max(topic.kept() > 0 ? bounds.floor : bounds.start, Math.min(needed, bounds.goal));
    }

    /** Returns the offset of the first message from a position on that is not kept, or the end if it cannot be before the goal. */
    private long firstToKeep(LiteTopic topic, long position, Bounds bounds) {
        return position >= bounds.goal
                ? topic.end
                : lite.firstFrom(parent, topic, Math.max(topic.start, topic.keptEnd), position);
    }

    /** Finds out whether the messages fit, and take at most half of the range. */
    private void measure() {
        Bounds bounds = bounds(range.to);
        List<LiteTopic> page = lite.topicsFrom(parent, next, PAGE_ROWS);
        for (LiteTopic topic : page) {
            long first = firstToKeep(topic, neededFrom(topic, bounds), bounds);
            long messages = lite.firstFrom(parent, topic, first, range.to) - first;
            messagesLeft -= messages;
            bytesLeft -= messages == 0 ? 0 : (long) (messages * (ENTRY_BYTES + meanSize(topic, first, messages)));
        }
        if (messagesLeft < 0 || bytesLeft < 0) {
            phase = withoutKeeping();
        } else if (!turn(page, page.size())) {
            phase = Phase.BEGIN;
        }
    }

    private double meanSize(LiteTopic topic, long first, long messages) {
        long samples = Math.min(SAMPLES, messages);
        return LongStream.range(0, samples)
                .map(sample -> lite.position(parent, topic.name(), first + (2 * sample + 1) * messages / (2 * samples)))
                .mapToObj(this::entryAt)
                .flatMap(List::stream)
                .mapToInt(QueueEntry::sizeBytes)
                .average()
                .orElse(0);
    }

    private List<QueueEntry> entryAt(long position) {
        return view.queues().readFromLog(parent.name(), LiteTopics.QUEUE_ID, position, 1);
    }

    /** Moves past some rows of a page, and returns whether there may be more. */
    private boolean turn(List<LiteTopic> page, int passed) {
        boolean hasMore = passed < page.size() || passed == PAGE_ROWS;
        next = hasMore ? page.get(passed - 1).name() + '\0' : "";
        return hasMore;
    }

    private @Nullable Keep keep() {
        long revision = view.retention().revision();
        KeptMessages kept = parent.kept();
        if (kept == null || kept.writtenWalk() != number || kept.entries() > maxMessages || repeats == MAX_REPEATS) {
            return abandon();
        }
        Bounds bounds = bounds(kept.goal());
        List<LiteTopic> page = lite.topicsFrom(parent, next, PAGE_ROWS);
        List<Part> parts = new ArrayList<>();
        LiteTopic unfinished = null;
        int passed = 0;
        for (long work = 0; passed < page.size() && work < MAX_WORK; passed++) {
            LiteTopic topic = page.get(passed);
            long from = neededFrom(topic, bounds);
            long removed = topic.kept() == 0 || topic.firstPosition >= from
                    ? 0
                    : Math.min(topic.kept(), lite.firstFrom(parent, topic, topic.start, from) - topic.start);
            List<Long> positions = phase == Phase.KEEP ? toKeep(topic, from, bounds, MAX_WORK - work) : List.of();
            if (removed > 0 || !positions.isEmpty()) {
                parts.add(new Part(topic.name(), from, entries(positions)));
                work += ROW_WORK + removed + positions.size();
            }
            // Kept messages must not stay while the start passes later ones of their lite topic, or a reset would find
            // a gap.
            boolean leavesGap = phase == Phase.KEEP
                    && removed > 0
                    && topic.keptEnd < topic.end
                    && lite.position(parent, topic.name(), topic.keptEnd) < bounds.goal;
            if (unfinished == null && (!positions.isEmpty() || leavesGap || removed > LiteRows.MAX_KEPT_DELETIONS)) {
                unfinished = topic;
            }
        }
        moveOn(page, passed, unfinished);
        return parts.isEmpty() ? null : record(Step.CONTINUE, number, revision, parts);
    }

    /** Returns the positions of the first messages that are yet to be kept. */
    private List<Long> toKeep(LiteTopic topic, long from, Bounds bounds, long max) {
        long first = firstToKeep(topic, from, bounds);
        return LongStream.range(first, Math.min(topic.end, first + max))
                .map(offset -> lite.position(parent, topic.name(), offset))
                .takeWhile(position -> position < bounds.goal)
                .boxed()
                .toList();
    }

    /** The entries end before a message that has just been deleted. */
    private List<QueueEntry> entries(List<Long> positions) {
        return positions.stream()
                .map(this::entryAt)
                .takeWhile(found -> !found.isEmpty())
                .map(found -> found.get(0))
                .toList();
    }

    private void moveOn(List<LiteTopic> page, int passed, @Nullable LiteTopic unfinished) {
        if (unfinished != null) {
            List<Object> state = List.of(unfinished.name(), unfinished.start, unfinished.keptEnd);
            repeats = state.equals(lastUnfinished) ? repeats + 1 : 0;
            lastUnfinished = state;
            next = unfinished.name();
        } else if (!turn(page, passed)) {
            parent.nextRemovalMs = clock.millis() + Math.max(MIN_REMOVAL_PAUSE_MS, LONG_PAUSE_FACTOR * workedMs);
            phase = phase == Phase.KEEP ? Phase.END : Phase.DONE;
        }
    }
}
