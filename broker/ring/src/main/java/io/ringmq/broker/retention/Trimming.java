package io.ringmq.broker.retention;

import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.lite.KeepWalk;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.state.RetentionCommand.Release;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.time.RingClock;
import io.ringmq.raft.rpc.DiskReport.Watermark;
import io.ringmq.remoting.body.Holder.Kind;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.message.TopicSizeLimit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leader's walk through the topics. It deletes what nobody needs from the old and the released part of the log, and surveys the rest. A
 * walk ends with the record that lets the replicas release the log. Below feature level 6 it only surveys. Only one thread at a time may poll.
 */
final class Trimming implements DeadlineScheduler.Source {
    /** A proposal takes no further topic once this many queues have been checked. */
    static final int MAX_QUEUES = 1_024;

    private static final long ENTRY_INTERVAL_MS = 50;
    private static final long COMPARISON_MS = TimeUnit.MINUTES.toMillis(1);

    /** The time in which the replicas report what they can free after a backlog has been given up. */
    private static final long GIVE_UP_PAUSE_MS = 5_000;

    /** Backlogs are given up only if that frees one percent of the disk, and at most five at a time. */
    private static final int MIN_GIVEN_UP_PERCENT = 1;

    private static final int MAX_GIVEN_UP_PERCENT = 5;

    private final SharedState view;
    private final Needs.Sources needs;
    private final LiteView lite;
    private final ReleaseRules rules;
    private final Supplier<RingDisks> disks;
    private final RingClock clock;
    private final Readers readers;
    private @Nullable Walk walk;
    private boolean recordsReaders;
    private long endedMs = Long.MIN_VALUE / 2;
    private long tookMs;
    private long lastEntryMs = Long.MIN_VALUE / 2;
    private long gaveUpMs = Long.MIN_VALUE / 2;
    private long earliestMs;
    private volatile Survey survey = Survey.NONE;
    private Survey earlier = Survey.NONE;
    private Survey nextEarlier = Survey.NONE;
    private long nextEarlierMs;

    Trimming(Needs.Sources needs, LiteView lite, ReleaseRules rules, Supplier<RingDisks> disks, RingClock clock) {
        this.view = needs.view;
        this.needs = needs;
        this.lite = lite;
        this.rules = rules;
        this.disks = disks;
        this.clock = clock;
        readers = new Readers(view, needs.consumers);
    }

    /** See {@link Readers#subscribed}. Any thread may call this. */
    void subscribed(String group, ConsumerProfile profile) {
        if (view.retention().isActive()) {
            readers.subscribed(group, profile, clock.millis());
        }
    }

    Survey survey() {
        return survey;
    }

    @Override
    public long earliestMs() {
        return earliestMs;
    }

    @Override
    public DeadlineScheduler.Round poll(long nowMs) {
        RingDisks now = disks.get();
        Release state = view.retention().release();
        Release goal = rules.bySize(now.all());
        // New readers go first, because the walk would miss one that has left already.
        DeadlineScheduler.Round arrivals = arrivals(nowMs, goal);
        if (arrivals != null) {
            return arrivals;
        }
        boolean isActive = view.retention().isActive();
        boolean releasesMore =
                isActive && (goal.releasedBefore() > state.releasedBefore() || goal.agedBefore() > state.agedBefore());
        if (walk == null && nowMs >= endedMs + (releasesMore ? tookMs : pauseMs(now.highest()))) {
            walk = new Walk(goal.max(rules.byAge(now.highest())));
        }
        List<StateCommand> records = new ArrayList<>();
        Release next = state.max(new Release(0, 0, goal.fullBefore()));
        if (walk != null && walk.step(records)) {
            next = next.max(walk.goal);
            end(walk, now, records);
            walk = null;
        }
        if (isActive && !next.equals(state)) {
            records.add(next);
        } else if (nowMs - lastEntryMs >= ENTRY_INTERVAL_MS
                && now.all().anyMatch(disk -> disk.log().awaitsEntry())) {
            lastEntryMs = nowMs;
            records.add(clock.reading());
        }
        earliestMs = walk == null ? Long.MAX_VALUE : nowMs;
        return new DeadlineScheduler.Round(
                records.stream().map(StateCommand::toRecord).toList(), results -> {});
    }

    /** Heartbeats that arrive while readers are being recorded wait until the walk has taken a step, so they cannot hold it up. */
    private DeadlineScheduler.@Nullable Round arrivals(long nowMs, Release goal) {
        if (recordsReaders) {
            needs.invalidate();
        } else {
            readers.collect(nowMs);
        }
        DeadlineScheduler.Round round = readers.arrivals(goal.fullBefore());
        recordsReaders = round != null;
        return round;
    }

    /** The fuller a disk is, the more of its time the leader spends on walks. */
    private long pauseMs(Watermark highest) {
        return switch (highest) {
            case NONE -> Math.max(10_000, 50 * tookMs);
            case LOW, HIGH -> Math.max(1_000, 10 * tookMs);
            case FULL -> Math.max(200, 4 * tookMs);
        };
    }

    private void end(Walk ended, RingDisks now, List<StateCommand> records) {
        endedMs = clock.millis();
        tookMs = ended.workedMs;
        survey = ended.found.build();
        if (endedMs >= nextEarlierMs) {
            earlier = nextEarlier;
            nextEarlier = survey;
            nextEarlierMs = endedMs + COMPARISON_MS;
        }
        if (view.retention().isActive()) {
            Stream.ofNullable(readers.changes(ended.goal.fullBefore())).forEach(records::add);
            if (now.mustGiveUp() && endedMs - gaveUpMs >= GIVE_UP_PAUSE_MS) {
                giveUp(ended.goal, now.deciding().diskBytes(), records);
            }
        }
    }

    /** Deletes what only expired groups need, from the topics in which that is the most. */
    private void giveUp(Release goal, long diskBytes, List<StateCommand> records) {
        gaveUpMs = endedMs;
        Needs current = needs.recent();
        List<Map.Entry<TopicNeeds, Long>> gains = survey.topics().stream()
                .filter(topic -> topic.heldBytes() > 0)
                .flatMap(topic -> Stream.ofNullable(current.of(topic.topic(), goal.agedBefore())))
                .filter(TopicNeeds::hasExpiredGroups)
                .map(topic -> Map.entry(
                        topic,
                        topic.heldBytes(any -> true)
                                - topic.bytes(withoutExpired(topic, goal), Trimming::isNotExpired)))
                .filter(gain -> gain.getValue() > 0)
                .sorted(Map.Entry.<TopicNeeds, Long>comparingByValue().reversed())
                .toList();
        if (gains.stream().mapToLong(Map.Entry::getValue).sum() < diskBytes / 100 * MIN_GIVEN_UP_PERCENT) {
            return;
        }
        long bytes = 0;
        int queues = 0;
        for (Map.Entry<TopicNeeds, Long> gain : gains) {
            if (bytes <= diskBytes / 100 * MAX_GIVEN_UP_PERCENT && queues < MAX_QUEUES) {
                bytes += gain.getValue();
                queues += gain.getKey().cost();
                Stream.ofNullable(gain.getKey().trim(withoutExpired(gain.getKey(), goal), Reason.DISK_FULL))
                        .forEach(records::add);
            }
        }
    }

    private static IntToLongFunction withoutExpired(TopicNeeds topic, Release goal) {
        return topic.unneededBefore(goal.releasedBefore(), Trimming::isNotExpired);
    }

    private static boolean isNotExpired(Kind kind) {
        return kind != Kind.EXPIRED;
    }

    private final class Walk {
        final Release goal;
        final Survey.Builder found = new Survey.Builder(earlier);
        final long reservedMs = TimeUnit.HOURS.toMillis(rules.settings().reservedHours());
        final Iterator<String> topics =
                view.topics().stream().map(TopicConfig::name).sorted().iterator();
        long workedMs;

        /** The walk through the lite topics of the parent that is visited next. */
        @Nullable
        KeepWalk keeping;

        Walk(Release goal) {
            this.goal = goal;
        }

        /** Adds the records of the next topics, and returns whether those were the last. */
        boolean step(List<StateCommand> records) {
            long startMs = clock.millis();
            if (keeping != null && !keeping.isDone()) {
                Stream.ofNullable(keeping.step()).forEach(records::add);
            } else {
                visitNext(records);
            }
            workedMs += clock.millis() - startMs;
            return !topics.hasNext() && keeping == null;
        }

        private void visitNext(List<StateCommand> records) {
            Needs current = needs.recent();
            if (keeping != null) {
                Stream.ofNullable(current.of(keeping.topic(), goal.agedBefore()))
                        .forEach(parent -> visit(parent, records));
                keeping = null;
            }
            for (int cost = 0; cost < MAX_QUEUES && topics.hasNext() && keeping == null; cost++) {
                String name = topics.next();
                TopicNeeds topic = view.usedQueues(name).length == 0 ? null : current.of(name, goal.agedBefore());
                if (topic != null) {
                    cost += topic.cost();
                    keeping = keepWalk(topic);
                    if (keeping == null) {
                        visit(topic, records);
                    }
                }
            }
        }

        private @Nullable KeepWalk keepWalk(TopicNeeds topic) {
            KeepWalk.Range range = view.retention().isActive()
                    ? topic.liteRange(
                            goal, kind -> isNotExpired(kind) || !disks.get().mustGiveUp())
                    : null;
            return range == null ? null : KeepWalk.of(lite, view, topic.name(), range, clock);
        }

        private void visit(TopicNeeds topic, List<StateCommand> records) {
            if (view.retention().isActive()) {
                Stream.ofNullable(topic.trim(topic.unneededBefore(goal.releasedBefore(), any -> true), null))
                        .forEach(records::add);
            }
            long wallMs = clock.wallMs();
            StorageBody.TopicStorage storage = topic.storage(wallMs, null);
            TopicConfig config = view.topic(topic.name());
            if (storage.bytes() > 0 && config != null) {
                // A topic with a size limit does not fill the disk.
                long lifeMs = TopicSizeLimit.of(config.attributes()) == null ? needs.policy.maxAgeMs(config) : 0;
                found.add(storage, storage.heldBytes() == 0 ? 0 : wallMs - topic.newestMs(), reservedMs, lifeMs);
            }
        }
    }
}
