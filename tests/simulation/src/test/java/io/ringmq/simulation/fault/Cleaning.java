package io.ringmq.simulation.fault;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.Records;
import io.ringmq.raft.ProposalCallback;
import io.ringmq.raft.ProposalException;
import io.ringmq.simulation.Fault;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.ClusterSettings;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.store.commitlog.CommitLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Other traffic that fills segments quickly, on nodes whose small disks or {@code maxLogBytes} make the rings release them. */
public final class Cleaning implements Fault {
    /** The room that padding leaves in a segment for its own headers. */
    private static final int HEADER_BYTES = 128;

    /** Every segment stays in the heap, so they do not end more often. */
    private static final int MIN_PAUSE_MS = 1_000;

    static long smallDiskBytes(RandomGenerator random) {
        return random.nextLong(8 << 20, 20 << 20);
    }

    @Override
    public void configure(ClusterSettings settings, RandomGenerator random) {
        int pressure = random.nextInt(8);
        settings.diskBytes = pressure < 4 ? smallDiskBytes(random) : settings.diskBytes;
        if (pressure >= 3 && pressure < 7) {
            // The highest value applies, so the lower one of a single node must delete nothing.
            long bytes = random.nextLong(1, 4 * Replica.LOG.segmentBytes());
            settings.maxLogBytes =
                    new ArrayList<>(Collections.nCopies(3, random.nextInt(4) == 0 ? Long.MAX_VALUE : bytes));
            settings.maxLogBytes.set(random.nextInt(3), random.nextBoolean() ? bytes : 1);
        }
        settings.reservedHours = random.nextBoolean() ? 1 : 72;
        settings.deleteHours = random.nextBoolean()
                ? Set.of(4)
                : IntStream.range(0, 24).boxed().collect(Collectors.toSet());
        settings.oldSegments = random.nextBoolean();
        settings.snapshotEveryMs = random.nextBoolean() ? 7_000 : settings.snapshotEveryMs;
    }

    @Override
    public Runnable inject(Simulation simulation, RandomGenerator random) {
        SimulatedCluster cluster = simulation.cluster;
        int pauseMs = random.nextInt(MIN_PAUSE_MS, 5 * MIN_PAUSE_MS);
        cluster.trace.event("other traffic ends a segment every " + pauseMs + " ms");
        Runnable padding = () -> cluster.rings.forEach(Cleaning::endSegment);
        padding.run();
        return cluster.scheduler.every("the padding", pauseMs, Runnable::run, padding)::cancel;
    }

    /**
     * Fills the rest of a ring's segment with a record that changes nothing. This stands for other traffic: segments
     * that the workloads could fill would be too small for the largest proposals.
     */
    public static void endSegment(SimulatedRing ring) {
        Replica leader = ring.leader();
        Ring running = leader == null ? null : leader.ring();
        if (leader != null
                && running != null
                && leader.node.disk.roomBytes() > Replica.LOG.segmentBytes()
                && ring.replicas.stream().allMatch(replica -> replica.node.disk.fits(Replica.LOG.segmentBytes()))) {
            CommitLog log = running.group().log();
            long bytes = log.segmentBytes() - log.endOffset() % log.segmentBytes() - HEADER_BYTES;
            if (bytes > HEADER_BYTES && bytes < log.segmentBytes() - 8 * HEADER_BYTES) {
                ByteBuffer padding = ByteBuffer.allocate((int) bytes);
                running.group().propose(List.of(Records.message(padding)), new IgnoredOutcome(), Runnable::run);
            }
        }
    }

    /** The callback of a proposal whose outcome does not matter. */
    public static final class IgnoredOutcome implements ProposalCallback {
        @Override
        public void applied(List<@Nullable Object> results) {}

        @Override
        public void rejected(ProposalException cause) {}

        @Override
        public void unknown(ProposalException cause) {}
    }
}
