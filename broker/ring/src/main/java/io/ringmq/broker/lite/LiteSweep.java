package io.ringmq.broker.lite;

import io.ringmq.broker.lite.LiteCommand.Sweep;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.store.record.ProposedRecord;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The leader's walk through the lite topics of each parent. It carries resets to them, expires them, and trims the messages
 * that retention has deleted. A parent is walked only if one of these may be due, and the pause between two walks grows
 * with its size. Only one thread at a time may use it.
 */
final class LiteSweep implements DeadlineScheduler.Source {
    static final long PERIOD_MS = 10_000;

    /** With this pause, a million lite topics are walked every five minutes. */
    private static final int NAMES_PER_MS_OF_PAUSE = 4;

    /** How long an empty lite topic remembers a group whose subscriber has gone away, if its parent sets no expiration. */
    static final long REMEMBERED_MS = TimeUnit.DAYS.toMillis(3);

    /** A parent is walked at least this often, to find those lite topics. */
    private static final long MAX_PAUSE_MS = TimeUnit.HOURS.toMillis(1);

    private static final int PAGE_ROWS = 1_000;

    /** The work of one record, in deleted keys. A row counts as several. */
    private static final int MAX_WORK = 4_000;

    private static final int ROW_WORK = 8;

    private final LiteView lite;
    private final RingView view;
    private final Clock clock;
    private final Map<Integer, Walk> walks = new HashMap<>();

    /** This leader's progress through one parent. */
    private static final class Walk {
        final LiteParent parent;

        /** The last name that was passed; null between two walks. */
        @Nullable
        String after;

        /** The parent's last change and first offset when the walk began. */
        long change;

        long firstPosition;
        long dueMs;
        long beganMs;

        Walk(LiteParent parent) {
            this.parent = parent;
        }

        boolean isUrgent() {
            return parent.publishedChange > parent.sweptChange;
        }
    }

    LiteSweep(LiteView lite, RingView view, Clock clock) {
        this.lite = lite;
        this.view = view;
        this.clock = clock;
    }

    private Optional<Walk> next() {
        walks.values().removeIf(walk -> !walk.parent.equals(lite.parent(walk.parent.name())));
        lite.parents().forEach(parent -> walks.computeIfAbsent(parent.id(), id -> new Walk(parent)));
        return walks.values().stream()
                .min(Comparator.comparing((Walk walk) -> !walk.isUrgent())
                        .thenComparingLong(walk -> walk.dueMs)
                        .thenComparingInt(walk -> walk.parent.id()));
    }

    @Override
    public long earliestMs() {
        return next().map(walk -> walk.isUrgent() ? clock.millis() : walk.dueMs).orElse(Long.MAX_VALUE);
    }

    @Override
    public DeadlineScheduler.Round poll(long nowMs) {
        Walk walk =
                next().filter(next -> next.isUrgent() || next.dueMs <= nowMs).orElse(null);
        if (walk != null && (walk.after == null || walk.change != walk.parent.publishedChange)) {
            begin(walk, nowMs);
        }
        String after = walk == null ? null : walk.after;
        return walk == null || after == null ? nothing() : step(walk, after, nowMs);
    }

    private static DeadlineScheduler.Round nothing() {
        return new DeadlineScheduler.Round(List.of(), results -> {});
    }

    private long firstPosition(LiteParent parent) {
        return view.minOffset(parent.name(), LiteTopics.QUEUE_ID);
    }

    private void begin(Walk walk, long nowMs) {
        long first = firstPosition(walk.parent);
        boolean isNeeded = walk.isUrgent()
                || walk.after != null
                || (walk.parent.bytes > 0 && nowMs - walk.beganMs >= MAX_PAUSE_MS)
                || (walk.parent.names > 0 && (first > walk.firstPosition || walk.parent.expirationMinutes() > 0));
        walk.after = isNeeded ? "" : null;
        walk.beganMs = isNeeded ? nowMs : walk.beganMs;
        walk.change = walk.parent.publishedChange;
        walk.firstPosition = first;
        walk.dueMs = isNeeded ? nowMs : nowMs + PERIOD_MS;
    }

    private DeadlineScheduler.Round step(Walk walk, String after, long nowMs) {
        LiteParent parent = walk.parent;
        long first = firstPosition(parent);
        int minutes = parent.expirationMinutes();
        long expiredBeforeMs = minutes == 0 ? Long.MIN_VALUE : nowMs - TimeUnit.MINUTES.toMillis(minutes);
        List<LiteTopic> page = lite.topicsFrom(parent, after + '\0', PAGE_ROWS);
        List<String> names = new ArrayList<>();
        int passed = 0;
        boolean repeats = false;
        for (long work = 0; passed < page.size() && work < MAX_WORK && !repeats; passed++) {
            LiteTopic topic = page.get(passed);
            boolean shrinks = topic.messages() > 0
                    && ((topic.firstPosition < first && topic.kept() == 0) || topic.lastSendMs < expiredBeforeMs);
            if (shrinks || LiteRows.isStale(parent, topic)) {
                names.add(topic.name());
                work += ROW_WORK
                        + topic.kept()
                        + (shrinks ? Math.min(topic.messages(), LiteRows.MAX_SINGLE_DELETIONS) : 0);
                repeats = shrinks && LiteRows.reach(topic, topic.end) < topic.end;
            }
        }
        passed -= repeats ? 1 : 0;
        String last = passed == page.size() && passed < PAGE_ROWS
                ? null
                : passed == 0 ? after : page.get(passed - 1).name();
        long swept = last == null && walk.change > parent.sweptChange ? walk.change : 0;
        Runnable advance = () -> {
            walk.after = last;
            walk.dueMs = last == null ? nowMs + PERIOD_MS + parent.names / NAMES_PER_MS_OF_PAUSE : nowMs;
        };
        List<ProposedRecord> records = new ArrayList<>(forget(parent, page.subList(0, passed), nowMs));
        if (!names.isEmpty() || swept != 0) {
            records.add(new Sweep(parent.name(), parent.id(), first, expiredBeforeMs, swept, names).toRecord());
        }
        if (records.isEmpty()) {
            advance.run();
            return nothing();
        }
        return new DeadlineScheduler.Round(records, results -> advance.run());
    }

    /** Returns the record, if any, that expires the lite topics whose first message has not come. One that overtakes it is too new to expire. */
    private static List<ProposedRecord> forget(LiteParent parent, List<LiteTopic> topics, long nowMs) {
        int minutes = parent.expirationMinutes();
        long beforeMs = nowMs - (minutes == 0 ? REMEMBERED_MS : TimeUnit.MINUTES.toMillis(minutes));
        List<String> names = topics.stream()
                .filter(topic -> topic.awaitsFirstMessage() && topic.lastSendMs < beforeMs)
                .map(LiteTopic::name)
                .toList();
        return names.isEmpty()
                ? List.of()
                : List.of(new Sweep(parent.name(), parent.id(), 0, beforeMs, 0, names).toRecord());
    }
}
