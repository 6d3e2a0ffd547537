package io.ringmq.broker.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BoundedEntriesTest {
    private static final class Value extends BoundedEntries.Entry {
        Value(long nowMs) {
            super(100, nowMs);
        }
    }

    @Test
    void aFloodOfNewKeysStaysWithinTheLimitAndSparesAnEntryInUse() {
        BoundedEntries<Integer, Value> entries = new BoundedEntries<>(() -> 10_000);
        Value busy = entries.add(-1, new Value(0));
        assertFalse(entries.hasDroppedSince(-1));
        for (int key = 0; key < 100_000; key++) {
            busy.lastMs = key + 1L;
            entries.add(key, new Value(key));
            assertTrue(entries.bytes() <= 10_000);
        }
        assertSame(busy, entries.get(-1));
        assertTrue(entries.hasDroppedSince(99_000));
        entries.removeIf(key -> true);
        assertEquals(0, entries.bytes());
    }
}
