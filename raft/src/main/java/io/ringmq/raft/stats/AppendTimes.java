package io.ringmq.raft.stats;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * When the entries of the log were stored here; entries carry no time of their own. Marks get sparser with their age, so
 * a bounded number covers years to within a tenth of the age, or 10 ms. Thread-safe.
 */
public final class AppendTimes {
    private static final long RESOLUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Thinning leaves marks this part of their age apart: about 800 for ten years. */
    private static final int AGE_PARTS = 32;

    private static final int MAX_MARKS = 2_048;

    private final LongSupplier nanoClock;
    private final long[] firstIndexes = new long[MAX_MARKS];
    private final long[] nanos = new long[MAX_MARKS];
    private int marks = 1;
    private long lastIndex = Long.MAX_VALUE;

    AppendTimes(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        nanos[0] = nanoClock.getAsLong();
    }

    /** The log ends at this index now, which is lower than before if it was truncated. */
    public synchronized void stored(long index) {
        long nowNanos = nanoClock.getAsLong();
        long firstIndex = Math.min(lastIndex, index - 1) + 1;
        lastIndex = index;
        while (marks > 1 && firstIndexes[marks - 1] >= firstIndex) {
            marks--;
        }
        if (nowNanos - nanos[marks - 1] >= RESOLUTION_NANOS) {
            if (marks == MAX_MARKS) {
                thin(nowNanos);
            }
            firstIndexes[marks] = firstIndex;
            nanos[marks++] = nowNanos;
        }
    }

    private void thin(long nowNanos) {
        int kept = 1;
        for (int mark = 1; mark < marks; mark++) {
            if (nanos[mark] - nanos[kept - 1] >= (nowNanos - nanos[mark]) / AGE_PARTS) {
                firstIndexes[kept] = firstIndexes[mark];
                nanos[kept++] = nanos[mark];
            }
        }
        marks = kept;
    }

    /** Age of the entry behind an index; 0 if there is none. Entries from before the start count as stored at the start. */
    public synchronized long lagMs(long matchIndex) {
        if (matchIndex >= lastIndex) {
            return 0;
        }
        int found = Arrays.binarySearch(firstIndexes, 0, marks, matchIndex + 1);
        return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - nanos[found >= 0 ? found : -found - 2]);
    }
}
