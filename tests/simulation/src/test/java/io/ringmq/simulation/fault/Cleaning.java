package io.ringmq.simulation.fault;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.Records;
import io.ringmq.raft.ProposalCallback;
import io.ringmq.raft.ProposalException;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.store.commitlog.CommitLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Ends the segments of the rings, so that retention has some to release. */
public final class Cleaning {
    /** The room that padding leaves in a segment for its own headers. */
    private static final int HEADER_BYTES = 128;

    private Cleaning() {}

    /** The fault. */
    public static Runnable inject(Simulation simulation, RandomGenerator random) {
        simulation.cluster.rings.forEach(Cleaning::endSegment);
        return () -> {};
    }

    /**
     * Fills the rest of a ring's segment with a record that changes nothing. This stands for other traffic: segments
     * that the workloads could fill would be too small for the largest proposals.
     */
    private static void endSegment(SimulatedRing ring) {
        Replica leader = ring.leader();
        Ring running = leader == null ? null : leader.ring();
        if (running != null) {
            CommitLog log = running.group().log();
            long bytes = log.segmentBytes() - log.endOffset() % log.segmentBytes() - HEADER_BYTES;
            if (bytes > HEADER_BYTES && bytes < log.segmentBytes() - 8 * HEADER_BYTES) {
                ByteBuffer padding = ByteBuffer.allocate((int) bytes);
                running.group().propose(List.of(Records.message(padding)), new IgnoredOutcome(), Runnable::run);
            }
        }
    }

    private static final class IgnoredOutcome implements ProposalCallback {
        @Override
        public void applied(List<@Nullable Object> results) {}

        @Override
        public void rejected(ProposalException cause) {}

        @Override
        public void unknown(ProposalException cause) {}
    }
}
