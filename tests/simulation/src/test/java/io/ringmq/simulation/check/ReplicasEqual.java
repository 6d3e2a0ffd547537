package io.ringmq.simulation.check;

import io.ringmq.broker.ring.Ring;
import io.ringmq.raft.RaftStatus;
import io.ringmq.simulation.Check;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.store.queue.QueueIndex;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateStore;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** No replica fails, replicas that have applied the same entries have the same state, and all catch up. */
public final class ReplicasEqual implements Check {
    /** The key that describes the packs of one replica. */
    private static final byte[] PACKED_FROM = "packedFrom".getBytes(StandardCharsets.US_ASCII);

    @Override
    public @Nullable String violation(Simulation simulation) {
        for (SimulatedRing ring : simulation.cluster.rings) {
            long trimmed = ring.highestLogStart;
            Map<Long, Replica> byIndex = new HashMap<>();
            for (Replica replica : ring.replicas) {
                Ring running = replica.ring();
                if (running == null) {
                    continue;
                }
                RaftStatus status = running.group().status();
                if (status.failure() != null) {
                    return replica + " has stopped: " + status.failure();
                }
                Replica other = byIndex.putIfAbsent(status.progress().appliedIndex(), replica);
                for (Family family : Family.values()) {
                    if (other != null
                            && checksum(other.state(), family, trimmed) != checksum(replica.state(), family, trimmed)) {
                        return other + " and " + replica + " differ in " + family + " at index "
                                + status.progress().appliedIndex();
                    }
                }
            }
        }
        return null;
    }

    /** Leaves out the indexes of the log below a physical offset, which each replica trims on its own. */
    static long checksum(StateStore state, Family family, long trimmed) {
        CRC32 checksum = new CRC32();
        state.scan(family, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> {
            if (isLocal(family, key, value, trimmed)) {
                return true;
            }
            checksum.update(key);
            checksum.update(key.length);
            checksum.update(value);
            return true;
        });
        return checksum.getValue();
    }

    private static boolean isLocal(Family family, byte[] key, byte[] value, long trimmed) {
        return switch (family) {
            case QUEUE_INDEX -> QueueIndex.firstPhysicalOffset(value) < trimmed;
            // A replica trims the coalesced keys of full segments even before it deletes them. KeptMessages looks keys
            // up instead.
            case KEY_INDEX -> key[0] != -1;
            case QUEUE_PAGES -> true;
            case META -> Arrays.equals(key, PACKED_FROM);
            default -> false;
        };
    }

    @Override
    public @Nullable String pending(Simulation simulation) {
        for (SimulatedRing ring : simulation.cluster.rings) {
            if (ring.leader() == null) {
                return ring.name + " has no leader";
            }
            if (!ring.hasAllVoters()) {
                return ring.name + " has " + ring.raft.members();
            }
            for (Replica replica : ring.replicas) {
                Ring running = replica.ring();
                if (running == null
                        || running.group().status().progress().appliedIndex() < ring.raft.committedIndex()) {
                    return replica + " has not caught up";
                }
                if (ring.raft.rejoins(replica.peer) && ring.raft.isRejoining(replica.peer)) {
                    return replica + " still asks to rejoin";
                }
            }
        }
        return null;
    }
}
