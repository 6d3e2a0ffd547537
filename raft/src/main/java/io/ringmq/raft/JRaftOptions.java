package io.ringmq.raft;

import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.ringmq.raft.RaftGroupOptions.RaftTiming;
import io.ringmq.raft.rpc.BlockingThreads.PeerLanes;
import io.ringmq.raft.rpc.GroupNode;
import io.ringmq.raft.rpc.RaftTransport;
import io.ringmq.raft.rpc.TransportNodeOptions;
import io.ringmq.raft.storage.PrefetchedEntries;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the options for JRaft. Options that differ from JRaft's defaults carry their reason in a comment. */
final class JRaftOptions {

    private static final Logger LOG = LoggerFactory.getLogger(JRaftOptions.class);
    private static final int MIB = 1 << 20;

    /** The maximum number of requests in flight to one follower. Each holds up to a megabyte and one more entry. */
    private static final int MAX_IN_FLIGHT = 32;

    /**
     * Options with a dynamic in-flight limit, which JRaft reads before each request. If requests are already in flight
     * and the next one would need a disk read, JRaft sends no more. The same holds while a follower's window is full,
     * because a request stays in the heap until its response. JRaft does not say for which follower it reads the limit,
     * so the other followers then have at most two requests in flight.
     */
    private static final class SendingOptions extends RaftOptions {
        private final BooleanSupplier isWindowFull;

        SendingOptions(BooleanSupplier isWindowFull) {
            this.isWindowFull = isWindowFull;
        }

        @Override
        public int getMaxReplicatorInflightMsgs() {
            return PrefetchedEntries.isExhausted() || isWindowFull.getAsBoolean() ? 1 : MAX_IN_FLIGHT;
        }
    }

    private JRaftOptions() {}

    static TransportNodeOptions nodeOptions(RaftGroupOptions group, RaftTransport transport, GroupNode node) {
        TransportNodeOptions options = new TransportNodeOptions(transport, node);
        options.setElectionTimeoutMs(group.timing().electionTimeoutMs());
        // Our storage ignores these URIs, but JRaft requires them.
        options.setLogUri(group.name());
        options.setRaftMetaUri(group.name());
        options.setSnapshotUri(group.name());
        // JRaft's snapshot timer would truncate the log of an idle group up to its snapshot.
        options.setSnapshotIntervalSecs(0);
        options.setCatchupMargin(32); // each entry is a batch
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setApplyTaskMode(ApplyTaskMode.NonBlocking);
        options.setDisableCli(true);
        options.setEnableMetrics(false);
        options.setRpcDefaultTimeout(3000); // a hanging follower pins the buffers sent to it for this long
        options.setRpcConnectTimeoutMs(50);
        options.setRpcProcessorThreadPoolSize(6);
        options.setAppendEntriesExecutors(new PeerLanes(transport.blockingThreads()));
        long windowBytes = group.accumulator().maxPendingBytes() / 2;
        options.setRaftOptions(raftOptions(group.timing(), () -> options.isAnyWindowFull(windowBytes)));
        return options;
    }

    private static RaftOptions raftOptions(RaftTiming timing, BooleanSupplier isWindowFull) {
        RaftOptions options = new SendingOptions(isWindowFull);
        // Without it, term and vote are not forced and a power loss can make a node vote twice in a term.
        options.setSyncMeta(true);
        options.setMaxElectionDelayMs(timing.maxElectionDelayMs());
        options.setElectionHeartbeatFactor(timing.heartbeatFactor());
        options.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
        // The most that one append, and thus one fsync, covers.
        options.setMaxAppendBufferSize(8 * MIB);
        options.setMaxBodySize(MIB);
        // Beyond this, JRaft rejects proposals as busy instead of running out of heap while a follower catches up.
        options.setMaxLogsInMemoryBytes(256L * MIB);
        return options;
    }

    /**
     * Removes the size limits of JRaft's process-wide pools, which send heartbeats and complete calls. These pools
     * reject a task while all their threads are blocked, and JRaft does not retry. The number of threads is still
     * bounded by the groups' replicators. Call this before JRaft is used.
     */
    static void removePoolSizeLimits() {
        for (String pool : List.of("rpc.closure", "closure", "internal.closure")) {
            System.setProperty("jraft." + pool + ".threadpool.size.max", String.valueOf(Integer.MAX_VALUE));
        }
    }

    /**
     * Turns off JRaft's recycling of objects. Each thread would keep 256 replication buffers of up to 4 MiB, outside
     * every budget. G1 does not move such arrays, so they also fragment the heap. Call this before JRaft is used.
     */
    static void disableRecycling() {
        System.setProperty("jraft.recyclers.maxCapacityPerThread", "0");
    }

    /**
     * Registers a group's pool. JRaft looks pools up by group name and cannot unregister them, so the pool outlives the
     * group, and its threads end when idle.
     */
    static void registerThreadPool(String group, Executor eventLoops) {
        GroupExecutor pool = new GroupExecutor(group, eventLoops);
        try {
            ThreadPoolsFactory.registerThreadPool(group, pool);
        } catch (IllegalArgumentException e) {
            LOG.debug("Group {} was opened before in this process and reuses its pool", group, e);
            pool.shutdown();
        }
    }
}
