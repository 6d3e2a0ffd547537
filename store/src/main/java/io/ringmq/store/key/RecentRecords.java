package io.ringmq.store.key;

import io.ringmq.store.CacheSize;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest coalesced records, which are usually all that are not merged yet. A search would otherwise read one record of each run
 * from the store, and could miss those that are still in an open batch. Thread-safe.
 */
final class RecentRecords {

    /** The size beyond which the oldest runs are dropped. The newest run always stays. */
    static final int MAX_BYTES = CacheSize.BYTES;

    private static final int ARRAY_OVERHEAD_BYTES = 24;

    /** Newest first. */
    private final Deque<Run> runs = new ArrayDeque<>();

    private long bytes;
    private long coveredFrom;

    /**
     * The records of a run, by the first byte of their hashes.
     *
     * @param end the physical offset after the start of its last message
     */
    private record Run(long base, long end, List<byte @Nullable []> records) {

        long bytes() {
            long sum = 0;
            for (byte[] record : records) {
                sum += ARRAY_OVERHEAD_BYTES + (record == null ? 0 : record.length);
            }
            return sum;
        }
    }

    /** @param coveredFrom a physical offset before which the records in the store begin */
    RecentRecords(long coveredFrom) {
        this.coveredFrom = coveredFrom;
    }

    synchronized void add(KeyRun keys, List<byte @Nullable []> records) {
        Run run = new Run(keys.base(), keys.last() + 1, records);
        runs.addFirst(run);
        coveredFrom = Math.min(coveredFrom, run.base);
        bytes += run.bytes();
        while (bytes > MAX_BYTES && runs.size() > 1) {
            dropOldest();
        }
    }

    /** Drops the runs that begin before a physical offset, because keys of them have been deleted from the store. */
    synchronized void dropBefore(long physicalOffset) {
        while (runs.size() > 1 && runs.getLast().base < physicalOffset) {
            dropOldest();
        }
    }

    private void dropOldest() {
        Run oldest = runs.removeLast();
        bytes -= oldest.bytes();
        coveredFrom = oldest.end;
    }

    /** Adds the matches of a query, and returns the physical offset from which every coalesced record has been searched. */
    synchronized long find(KeyQuery query, KeyMatches found) {
        int firstByte = KeyRun.prefix(query.hash(), Byte.SIZE);
        for (Run run : runs) {
            byte[] record = run.records.get(firstByte);
            if (record != null) {
                KeyRun.find(record, query, found);
            }
        }
        return coveredFrom;
    }
}
