package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcessLimitsTest {
    private static final long MIB = 1 << 20;

    private static ProcessLimits limits(long heapMib) {
        return new ProcessLimits(
                new MemoryPlan(heapMib * MIB, 1, true, false, false, Optional.empty(), Optional.empty()));
    }

    @Test
    void thePortsOfASmallHeapShareOnePoolAndThoseOfALargeHeapDoNot() {
        ProcessLimits small = limits(256);
        ProcessLimits large = limits(4_096);

        assertSame(small.requests(MIB), small.requests(MIB));
        assertNotSame(large.requests(MIB), large.requests(MIB));
    }

    @Test
    void aPoolThatOnePortHasFilledStillGivesAConnectionOfAnotherItsGuaranteedBytes() {
        SharedMemoryPool pool = limits(256).requests(MIB);
        AtomicLong held = new AtomicLong();
        pool.add(pool.maxBytes());

        assertTrue(pool.take(held, 100, 100));
        assertFalse(pool.take(held, 1, 100));
        assertEquals(pool.maxBytes() + 100, pool.usedBytes());
    }

    @Test
    void theLastQuarterOfAPoolIsForSmallUsers() {
        SharedMemoryPool pool = new SharedMemoryPool(1_600);
        AtomicLong first = new AtomicLong();
        AtomicLong second = new AtomicLong();

        assertTrue(pool.take(first, 800, 0));
        assertFalse(pool.take(first, 1, 0), "one connection gets half");
        assertTrue(pool.take(second, 400, 0));
        assertFalse(pool.take(second, 1, 0), "large users get three quarters");
        assertFalse(pool.take(new AtomicLong(), 24, 0), "this is more than a sixteenth of what it leaves");
        assertTrue(pool.take(new AtomicLong(), 23, 0));
    }

    @Test
    void aLowerLimitClosesTheNewestConnectionsButNotTheGuaranteedOnes() {
        ProcessLimits limits = limits(256);
        List<EmbeddedChannel> channels =
                Stream.generate(EmbeddedChannel::new).limit(5).toList();
        channels.forEach(channel -> limits.opened(channel, 100, channel.equals(channels.get(4))));

        assertEquals(0, limits.resizeConnections(500));
        assertEquals(2, limits.resizeConnections(250));

        assertEquals(
                List.of(true, true, false, false, true),
                channels.stream().map(EmbeddedChannel::isOpen).toList());
        assertFalse(limits.canAccept(100));
    }
}
