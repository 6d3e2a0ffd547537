package io.ringmq.raft.stats;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Counts values in fixed buckets, without allocating. Thread-safe. */
public final class Histogram {
    private final long[] bounds;
    private final long[] counts;
    private long sum;

    /**
     * The buckets at one moment.
     *
     * @param bounds the largest value of each bucket, ascending
     * @param counts values in each bucket, not cumulative; one more than bounds, for those above all
     */
    public record Counts(List<Long> bounds, List<Long> counts, long sum) {
        public long count() {
            return counts.stream().mapToLong(Long::longValue).sum();
        }

        /** Interpolated within its bucket, as Prometheus does; at most the last bound. Needs at least one value. */
        public long quantile(double quantile) {
            double rank = quantile * count();
            long lower = 0;
            for (int bucket = 0; bucket < bounds.size(); bucket++) {
                long inBucket = counts.get(bucket);
                if (rank <= inBucket) {
                    return lower + Math.round((bounds.get(bucket) - lower) * rank / inBucket);
                }
                rank -= inBucket;
                lower = bounds.get(bucket);
            }
            return lower;
        }

        Counts since(Counts earlier) {
            List<Long> added = IntStream.range(0, counts.size())
                    .mapToObj(i -> counts.get(i) - earlier.counts.get(i))
                    .toList();
            return new Counts(bounds, added, sum - earlier.sum);
        }
    }

    /** @param bounds the largest value of each bucket, ascending */
    public Histogram(long... bounds) {
        this.bounds = bounds.clone();
        counts = new long[bounds.length + 1];
    }

    /** Adds values of which only the total is known; they count in the bucket of their mean. */
    public synchronized void add(long values, long total) {
        int bucket = 0;
        while (bucket < bounds.length && total > bounds[bucket] * values) {
            bucket++;
        }
        counts[bucket] += values;
        sum += total;
    }

    public synchronized Counts counts() {
        return new Counts(
                Arrays.stream(bounds).boxed().toList(),
                Arrays.stream(counts).boxed().toList(),
                sum);
    }
}
