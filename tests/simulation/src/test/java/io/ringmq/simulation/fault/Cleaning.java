package io.ringmq.simulation.fault;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.retention.RetainedLog;
import io.ringmq.broker.retention.Retention;
import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.Records;
import io.ringmq.raft.ProposalCallback;
import io.ringmq.raft.ProposalException;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Node;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.store.commitlog.CommitLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The real {@link Retention} of a node, under settings that make it delete whatever it may. */
public final class Cleaning {
    private static final RetentionSettings.DiskRatios RATIOS = new RetentionSettings.DiskRatios(75, 85, 90);
    private static final int CENTURY_HOURS = 876_000;
    private static final List<Reason> REASONS = List.of(
            new Reason("by age", 72, Long.MAX_VALUE, 80),
            new Reason("by size", CENTURY_HOURS, 1, 50),
            new Reason("by force", CENTURY_HOURS, Long.MAX_VALUE, 88));

    /** The room that padding leaves in a segment for its own headers. */
    private static final int HEADER_BYTES = 128;

    /** The shortest mean time between a node's paddings of a ring. Every segment stays in the heap several times. */
    private static final int PADDING_INTERVAL_MS = 2_000;

    /** Why segments are deleted. All segments of a simulated disk date from 1970. */
    private record Reason(String name, int reservedHours, long maxLogBytes, long usedPercent) {
        RetentionSettings settings() {
            return new RetentionSettings(reservedHours, Set.of(), maxLogBytes, RATIOS);
        }

        DiskUsage disk() {
            return new DiskUsage(usedPercent << 30, (100 - usedPercent) << 30);
        }

        boolean isForced() {
            return usedPercent > RATIOS.cleanForciblyPercent();
        }
    }

    private final SimulatedCluster cluster;
    private final DeletedMessages deleted;
    private final Node node;
    private final Reason reason;
    private final RandomGenerator random;
    private final int intervalMs;
    private final List<RetainedLog> logs = new ArrayList<>();

    private Cleaning(Simulation simulation, Node node, Reason reason, RandomGenerator random) {
        cluster = simulation.cluster;
        deleted = simulation.shared(DeletedMessages.class, DeletedMessages::new);
        this.node = node;
        this.reason = reason;
        this.random = random;
        intervalMs = random.nextInt(50, 3_000);
    }

    /** A fault that runs retention on one node, and sometimes on several or all. */
    public static Runnable inject(Simulation simulation, RandomGenerator random) {
        SimulatedCluster cluster = simulation.cluster;
        Reason reason = Simulation.oneOf(REASONS, random);
        Node first = Simulation.oneOf(cluster.nodes, random);
        List<Retention> running = new ArrayList<>();
        for (Node node : cluster.nodes) {
            if (node.equals(first) || random.nextBoolean()) {
                cluster.trace.event("retention runs on " + node + " " + reason.name);
                running.add(new Cleaning(simulation, node, reason, random).start());
            }
        }
        cluster.rings.forEach(Cleaning::endSegment);
        return () -> running.forEach(Retention::close);
    }

    private Retention start() {
        Retention retention = new Retention(
                reason.settings(), reason::disk, node.clock, cluster.scheduler, this::observe, () -> logs);
        retention.every(intervalMs);
        return retention;
    }

    /** Takes snapshots, so that segments can be deleted, and records what a run of retention then deletes. */
    private void observe(Runnable run) {
        Map<Replica, DeletedMessages.Candidates> candidates = new LinkedHashMap<>();
        logs.clear();
        for (SimulatedRing ring : cluster.rings) {
            for (Replica replica : ring.replicas) {
                Ring running = replica.ring();
                if (running != null && replica.node.equals(node)) {
                    CommitLog log = running.group().log();
                    replica.state().flush();
                    log.truncatePrefix(Math.min(log.lastIndex(), replica.state().appliedIndex()));
                    candidates.put(replica, deleted.candidates(ring, running, reason.isForced()));
                    logs.add(new RetainedLog(
                            ring.name,
                            log,
                            running::oldestPendingOffset,
                            running::trimIndex,
                            () -> {},
                            running.view()::changedSettings,
                            running::uploadHold));
                }
            }
            if (random.nextInt(Math.max(4, PADDING_INTERVAL_MS / intervalMs)) == 0) {
                endSegment(ring);
            }
        }
        run.run();
        candidates.forEach(deleted::record);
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
