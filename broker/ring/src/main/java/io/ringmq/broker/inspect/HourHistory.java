package io.ringmq.broker.inspect;

import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.History.Point;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rate and lag of each topic and group in the last hour, for each minute. They are derived from the replicated state,
 * so every replica has them, and they survive a failover. Only what has had traffic or a lag takes space for its
 * values. Beyond the limit in bytes, further topics and groups have no history. Thread-safe.
 */
final class HourHistory {
    /** How often the caller asks whether a minute has ended. */
    static final long TICK_MS = 10_000;

    /** The heap size of a series without values. Its name is shared with the state. */
    private static final int SERIES_BYTES = 96;

    private static final int VALUES_BYTES = 2 * (16 + Float.BYTES * History.POINTS);
    private static final long NEVER = Long.MIN_VALUE;

    private final SharedState view;
    private final Supplier<MessageCounts> counts;
    private final LongSupplier maxBytes;
    private final Map<String, Series> topics = new HashMap<>();
    private final Map<String, Series> groups = new HashMap<>();

    /** The minute that each slot of the series holds. */
    private final long[] minutes = new long[History.POINTS];

    private final AtomicLong bytes = new AtomicLong();
    private long lastMinute = NEVER;
    private long lastSampleMs = NEVER;

    /** The last minute in which a series found no space. */
    private long fullMinute = NEVER;

    private static final class Series {
        /** At the last sample: the messages that a topic has ever stored, or the lag of a group. */
        long last;

        /** The part of a group's lag that was deleted since then. */
        long lost;

        /** The first minute from which the values are complete. */
        long fromMinute;

        long activeMinute;
        float @Nullable [] rates;
        float @Nullable [] lags;
    }

    /** @param borrow takes the heap that the history uses, and returns its limit */
    HourHistory(SharedState view, Supplier<MessageCounts> counts, UnaryOperator<LongSupplier> borrow) {
        this.view = view;
        this.counts = counts;
        maxBytes = borrow.apply(bytes::get);
        Arrays.fill(minutes, NEVER);
    }

    synchronized boolean isDue(long nowMs) {
        return nowMs / History.PERIOD_MS != lastMinute;
    }

    /**
     * Records the minute that has ended. Only one thread at a time may call this.
     *
     * @param isCurrent false if the state is outdated; this minute and the next one then stay empty
     */
    void sample(long nowMs, long uptimeMs, boolean isCurrent) {
        Map<String, Long> topicLags = new HashMap<>();
        Map<String, Long> groupLags = new HashMap<>();
        BacklogCalculator backlogs = new BacklogCalculator(view, counts.get());
        for (String group : isCurrent ? backlogs.counts().groups() : Set.<String>of()) {
            if (RingInventory.isUserGroup(group)) {
                backlogs.lagByTopic(group, backlogs.counts().topicsOf(group)).forEach((topic, lag) -> {
                    topicLags.merge(topic, lag, Long::sum);
                    groupLags.merge(group, lag, Long::sum);
                });
            }
        }
        // The apply thread takes the lock for deletions, so the state is read before.
        Map<String, Long> totals = new HashMap<>();
        for (TopicConfig topic : isCurrent ? view.topics() : List.<TopicConfig>of()) {
            Arrays.stream(view.usedQueues(topic.name()))
                    .forEach(queue -> totals.merge(topic.name(), view.maxOffset(topic.name(), queue), Long::sum));
        }
        record(nowMs / History.PERIOD_MS, isCurrent ? uptimeMs : NEVER, totals, topicLags, groupLags);
    }

    private synchronized void record(
            long minute,
            long sampleMs,
            Map<String, Long> totals,
            Map<String, Long> topicLags,
            Map<String, Long> groupLags) {
        double seconds =
                lastSampleMs == NEVER || sampleMs == NEVER ? 0 : Math.max(1, sampleMs - lastSampleMs) / 1_000.0;
        lastMinute = minute;
        lastSampleMs = sampleMs;
        minutes[slot(minute)] = seconds > 0 ? minute : NEVER;
        if (sampleMs == NEVER) {
            return;
        }
        Map<String, Long> arrived = new HashMap<>();
        for (Map.Entry<String, Long> topic : totals.entrySet()) {
            String name = topic.getKey();
            long total = topic.getValue();
            Series series = view.topic(name) == null ? null : series(topics, name, minute);
            if (series != null) {
                long stored = seconds == 0 || series.fromMinute > minute ? 0 : Math.max(0, total - series.last);
                arrived.put(name, stored);
                series.last = total;
                put(series, minute, stored == 0 ? 0 : stored / seconds, topicLags.getOrDefault(name, 0L));
            }
        }
        groupLags.forEach((group, lag) -> recordGroup(group, lag, minute, seconds, arrived));
    }

    /** A group has finished what has arrived in its topics, less the growth of its lag and what it has lost. A retry is not a new message. */
    private void recordGroup(String group, long lag, long minute, double seconds, Map<String, Long> arrived) {
        Series series = series(groups, group, minute);
        if (series != null) {
            long stored = view.consumedTopics(group).stream()
                    .filter(topic -> !TopicNames.isRetry(topic))
                    .mapToLong(topic -> arrived.getOrDefault(topic, 0L))
                    .sum();
            long finished = seconds == 0 ? 0 : Math.max(0, stored - (lag - series.last) - series.lost);
            series.lost = 0;
            series.last = lag;
            put(series, minute, finished == 0 ? 0 : finished / seconds, lag);
        }
    }

    /** Notes a loss by which the lag of a group falls. Its dead letters are no lag, and an older loss is already gone from it. */
    synchronized void lost(String topic, RetentionCommand.Lost loss) {
        boolean wasLag = loss.reason() != LossBody.Reason.BEFORE_UPGRADE
                && !topic.equals(TopicNames.deadLetter(loss.group()))
                && view.groupsWithOffsets().contains(loss.group());
        Series series = wasLag ? series(groups, loss.group(), lastMinute) : null;
        if (series != null) {
            series.lost += loss.messages();
        }
    }

    /** A new series starts from 0, unless it may have been left out for lack of space. */
    private @Nullable Series series(Map<String, Series> all, String name, long minute) {
        Series series = all.get(name);
        if (series == null && reserve(SERIES_BYTES, minute)) {
            series = new Series();
            series.fromMinute = fullMinute == NEVER ? NEVER : minute + 1;
            all.put(name, series);
        }
        return series;
    }

    private boolean reserve(int moreBytes, long minute) {
        boolean fits = bytes.get() + moreBytes <= maxBytes.getAsLong();
        bytes.addAndGet(fits ? moreBytes : 0);
        fullMinute = fits ? fullMinute : minute;
        return fits;
    }

    private void put(Series series, long minute, double rate, long lag) {
        if (rate > 0 || lag > 0) {
            series.activeMinute = minute;
            if (series.rates == null && reserve(VALUES_BYTES, minute)) {
                series.rates = new float[History.POINTS];
                series.lags = new float[History.POINTS];
            } else if (series.rates == null) {
                series.fromMinute = minute + 1;
            }
        } else if (series.rates != null && Math.abs(minute - series.activeMinute) >= History.POINTS) {
            series.rates = null;
            series.lags = null;
            bytes.addAndGet(-VALUES_BYTES);
        }
        if (series.rates != null && series.lags != null) {
            series.rates[slot(minute)] = (float) rate;
            series.lags[slot(minute)] = (float) lag;
        }
    }

    private static int slot(long minute) {
        return Math.floorMod(minute, History.POINTS);
    }

    synchronized History ofTopic(String topic) {
        return history(topics.get(topic));
    }

    synchronized History ofGroup(String group) {
        return history(groups.get(group));
    }

    private History history(@Nullable Series series) {
        long first = series != null ? series.fromMinute : fullMinute == NEVER ? NEVER : fullMinute + 1;
        List<Point> points = new ArrayList<>();
        for (int back = History.POINTS - 1; back >= 0 && lastMinute != NEVER; back--) {
            long minute = lastMinute - back;
            if (minutes[slot(minute)] == minute && minute >= first) {
                points.add(new Point(
                        minute * History.PERIOD_MS,
                        series == null || series.rates == null
                                ? 0
                                : Math.round(series.rates[slot(minute)] * 100) / 100.0,
                        series == null || series.lags == null ? 0 : (long) series.lags[slot(minute)]));
            }
        }
        return new History(points, List.of());
    }

    synchronized void deleted(Set<String> deletedTopics, Set<String> deletedGroups) {
        deletedTopics.forEach(topic -> release(topics.remove(topic)));
        deletedGroups.forEach(group -> release(groups.remove(group)));
    }

    private void release(@Nullable Series series) {
        bytes.addAndGet(series == null ? 0 : -(SERIES_BYTES + (series.rates == null ? 0 : VALUES_BYTES)));
    }
}
