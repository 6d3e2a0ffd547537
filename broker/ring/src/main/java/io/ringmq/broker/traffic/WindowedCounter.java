package io.ringmq.broker.traffic;

/**
 * Sums a value over the last minute, hour and day. Counting briefly takes a lock and needs no background thread:
 * expired buckets are cleared on the next update or read. Thread-safe.
 */
final class WindowedCounter {
    private static final long SECOND_MS = 1_000;
    private static final long HOUR_MS = 3_600 * SECOND_MS;

    private final Window minute;
    private final Window hour;
    private final Window day;
    private final Window consumed;
    private long total;
    private long consumedTotal;

    WindowedCounter(long nowMs) {
        minute = Window.ofMinute(nowMs);
        consumed = Window.ofMinute(nowMs);
        hour = new Window(6, HOUR_MS / 6, nowMs);
        day = new Window(24, HOUR_MS, nowMs);
    }

    /**
     * The statistics of one window.
     *
     * @param sum the sum of the values
     * @param events the number of values
     * @param perSecond the sum divided by the length of the window, or by the time since counting began if that is
     *     shorter
     */
    record WindowStats(long sum, long events, double perSecond) {
        double average() {
            return events == 0 ? 0 : (double) sum / events;
        }
    }

    synchronized void add(long nowMs, long value) {
        minute.add(nowMs, value);
        hour.add(nowMs, value);
        day.add(nowMs, value);
        total += value;
    }

    /**
     * Records, in a counter of delivered messages, that the group has committed or acknowledged some of them.
     *
     * @param offsets further offsets that may have had no message; they count only as far as messages were delivered
     *     for them
     */
    synchronized void consume(long nowMs, long messages, long offsets) {
        long count = messages + Math.min(offsets, Math.max(0, total - consumedTotal - messages));
        consumed.add(nowMs, count);
        consumedTotal += count;
    }

    /** Returns the consumption rate over the last minute. */
    synchronized double consumedPerSecond(long nowMs) {
        return consumed.stats(nowMs).perSecond();
    }

    /** Returns the sum since counting began. */
    synchronized long total() {
        return total;
    }

    synchronized WindowStats minute(long nowMs) {
        return minute.stats(nowMs);
    }

    /** Returns the rate over the last 10 to 20 seconds. */
    synchronized double recentPerSecond(long nowMs) {
        return minute.stats(nowMs, 2).perSecond();
    }

    synchronized WindowStats hour(long nowMs) {
        return hour.stats(nowMs);
    }

    synchronized WindowStats day(long nowMs) {
        return day.stats(nowMs);
    }

    /** A sliding window made of buckets, each of which is reused when it expires. */
    private static final class Window {
        private final long bucketMs;
        private final long startMs;
        private final long[] sums;
        private final long[] events;
        private long lastBucket;

        Window(int buckets, long bucketMs, long nowMs) {
            this.bucketMs = bucketMs;
            this.startMs = nowMs;
            // Allocate one extra bucket, because the current one has only just begun.
            this.sums = new long[buckets + 1];
            this.events = new long[buckets + 1];
            this.lastBucket = nowMs / bucketMs;
        }

        static Window ofMinute(long nowMs) {
            return new Window(6, 10 * SECOND_MS, nowMs);
        }

        void add(long nowMs, long value) {
            advance(nowMs);
            int index = (int) (lastBucket % sums.length);
            sums[index] += value;
            events[index]++;
        }

        WindowStats stats(long nowMs) {
            return stats(nowMs, sums.length);
        }

        /** Covers the newest buckets, including the current one. */
        WindowStats stats(long nowMs, int buckets) {
            advance(nowMs);
            long sum = 0;
            long count = 0;
            for (int age = 0; age < buckets; age++) {
                int index = Math.floorMod(lastBucket - age, sums.length);
                sum += sums[index];
                count += events[index];
            }
            long fromMs = Math.max(startMs, (lastBucket - buckets + 1) * bucketMs);
            long spanMs = Math.max(nowMs - fromMs, SECOND_MS);
            return new WindowStats(sum, count, sum * (double) SECOND_MS / spanMs);
        }

        private void advance(long nowMs) {
            long bucket = nowMs / bucketMs;
            long first = Math.max(lastBucket + 1, bucket - sums.length + 1);
            for (long passed = first; passed <= bucket; passed++) {
                int index = (int) (passed % sums.length);
                sums[index] = 0;
                events[index] = 0;
            }
            lastBucket = Math.max(lastBucket, bucket);
        }
    }
}
