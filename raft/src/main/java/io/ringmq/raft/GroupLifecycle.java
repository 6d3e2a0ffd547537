package io.ringmq.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.ringmq.store.commitlog.CommitLog;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops the JRaft node of a group, and closes the group's files afterwards. */
final class GroupLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(GroupLifecycle.class);
    private static final int SHUTDOWN_TIMEOUT_S = 20;

    /** The largest entry that still fits into an AppendEntries frame on top of a full body. */
    private static final int LARGEST_ENTRY_BYTES = (16 << 20) - 1024;

    /** A generous upper bound on the bytes that a frame adds to its body. */
    private static final int FRAME_OVERHEAD_BYTES = 1024;

    private final RaftGroupOptions options;
    private final NodeImpl node;
    private final GroupFiles files;
    private final GroupSnapshots snapshots;
    private final Consumer<JRaftGroup> onClosed;
    private final List<Runnable> closeHooks = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    GroupLifecycle(
            RaftGroupOptions options,
            NodeImpl node,
            GroupFiles files,
            GroupSnapshots snapshots,
            Consumer<JRaftGroup> onClosed) {
        this.options = options;
        this.node = node;
        this.files = files;
        this.snapshots = snapshots;
        this.onClosed = onClosed;
    }

    /**
     * Starts the JRaft node.
     *
     * @throws RaftStartException if JRaft fails to start; the files are then closed
     */
    void start(NodeOptions nodeOptions) {
        boolean started = false;
        try {
            started = node.init(nodeOptions);
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new RaftStartException("group " + options.name() + ": " + e.getMessage(), e);
        } finally {
            if (!started) {
                shutDown(files::close);
            }
        }
        if (!started) {
            throw new RaftStartException("group " + options.name() + " could not be started; the log says why");
        }
    }

    /** Registers a periodic task to be cancelled when the group closes. */
    void cancelOnClose(Future<?> task) {
        addCloseHook(() -> task.cancel(false));
    }

    /** Registers a hook that runs when the group closes, before JRaft shuts down. */
    void addCloseHook(Runnable hook) {
        closeHooks.add(hook);
    }

    CommitLog log() {
        return files.log();
    }

    /** Blocks; see {@link GroupOperations#repair}. */
    boolean repair(long damagedOffset) {
        return files.repair().repair(files.log(), damagedOffset);
    }

    /** See {@link GroupOperations#tryRepair}. */
    boolean tryRepair(long damagedOffset) {
        return files.repairs().await(damagedOffset);
    }

    GroupSnapshots snapshots() {
        return snapshots;
    }

    long term() {
        return files.meta().term();
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns the largest body that both a segment and a request can hold. */
    int maxProposalBytes() {
        return maxProposalBytes(options.log().segmentBytes());
    }

    static int maxProposalBytes(long segmentBytes) {
        return (int) Math.min(LARGEST_ENTRY_BYTES, segmentBytes - FRAME_OVERHEAD_BYTES);
    }

    void logShuttingDown(IllegalStateException refusal) {
        LOG.debug("Group {} is shutting down", options.name(), refusal);
    }

    void close(JRaftGroup group) {
        if (beginClose()) {
            if (group.isLeader() && group.status().members().size() > 1) {
                transferLeadership(group);
            }
            finishClose(group, files::close);
            files.markCleanShutdown();
        }
    }

    void kill(JRaftGroup group) {
        if (beginClose()) {
            finishClose(group, files::kill);
        }
    }

    private synchronized boolean beginClose() {
        boolean first = !closed;
        closed = true;
        return first;
    }

    private void transferLeadership(JRaftGroup group) {
        group.stopProposals();
        try {
            group.membership()
                    .transferLeadership(null)
                    .get(2L * options.timing().electionTimeoutMs(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // This is usual when all nodes stop at once.
            LOG.warn(
                    "Group {}: closing the leader without a successor: {}",
                    options.name(),
                    Objects.requireNonNullElse(e.getCause(), e).toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void finishClose(JRaftGroup group, Runnable closeFiles) {
        group.stopProposals();
        closeHooks.forEach(Runnable::run);
        snapshots.close();
        shutDown(closeFiles);
        group.abandonProposals();
        onClosed.accept(group);
    }

    private void shutDown(Runnable closeFiles) {
        files.log().stopWaitingForSpace();
        CompletableFuture<Void> down = new CompletableFuture<>();
        node.shutdown(status -> down.complete(null));
        if (!awaitShutdown(down)) {
            // Unblock the apply thread, since whatever it waits for will no longer happen.
            files.gate().fail(new RaftException("group " + options.name() + " is closing"));
            if (!awaitShutdown(down)) {
                LOG.error("Group {}: JRaft does not shut down; its files stay open", options.name());
                return;
            }
        }
        closeFiles.run();
    }

    private static boolean awaitShutdown(CompletableFuture<Void> down) {
        CountDownLatch done = new CountDownLatch(1);
        down.thenRun(done::countDown);
        try {
            return done.await(SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
