package io.ringmq.console.api;

import static io.ringmq.console.cluster.Phrase.arg;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.Node;
import io.ringmq.admin.member.PollDeadline;
import io.ringmq.admin.restart.RollingRestart;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.text.Text;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one {@link RollingRestart} at a time on a dedicated thread. Before this node itself restarts, the progress is
 * saved to a file, from which the next process completes the restart. Thread-safe.
 */
final class RollingRestartRunner implements AutoCloseable {
    private static final int MAX_LOG_LINES = 200;
    private static final int WAIT_TIMEOUT_SECONDS = 30 * 60;
    private static final long POLL_INTERVAL_MS = 500;
    private static final long STOP_TIMEOUT_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger(RollingRestartRunner.class);

    private final ClusterView cluster;
    private final Path file;
    private final Map<String, Step> steps = new LinkedHashMap<>();
    private final Deque<LogLine> log = new ArrayDeque<>();
    private @Nullable State state;
    private @Nullable Text error;
    private @Nullable Thread runner;
    private long startedAt;
    private boolean cancelled;
    private boolean closed;

    enum State {
        RUNNING,
        DONE,
        FAILED,
        CANCELLED
    }

    enum Step {
        PENDING,
        DRAINING,
        RESTARTING,
        AWAITING_OPERATOR,
        DONE
    }

    /** The progress of a restart. Only its {@code coordinator}, the node that runs it, has the log and can cancel it. */
    record Progress(
            String coordinator,
            State state,
            long startedAt,
            @Nullable Text error,
            List<NodeStep> nodes,
            List<LogLine> log) {}

    record NodeStep(String node, Step state) {}

    record LogLine(long at, String line) {}

    /** The content of the checkpoint file: the progress, and this node's state before its restart. */
    private record Checkpoint(
            @JsonProperty(required = true) Progress progress,
            @JsonProperty(required = true) Node before) {}

    RollingRestartRunner(ClusterView cluster, Path file) {
        this.cluster = cluster;
        this.file = file;
    }

    /** Returns whether this node or another one is running a restart. */
    boolean isRunning() {
        Progress latest = latestInCluster();
        return latest != null && latest.state == State.RUNNING;
    }

    /** Returns the progress of this node's current or last restart, or null if there has been none. */
    synchronized @Nullable Progress progress() {
        return progress(List.copyOf(log));
    }

    /** Returns the progress as this node reports it to the others with its status, or null. */
    @Nullable
    String report() {
        Progress progress = progress(List.of());
        return progress == null ? null : new String(RecordJson.encode(progress), StandardCharsets.UTF_8);
    }

    /** Returns the running or else the last restart of any node, as of the last refresh of the topology, or null. */
    @Nullable
    Progress latestInCluster() {
        Stream<Progress> others = cluster.restartReports().stream()
                .flatMap(RollingRestartRunner::parse)
                .filter(other -> !nodeId().equals(other.coordinator));
        return Stream.concat(Stream.ofNullable(progress()), others)
                .max(Comparator.comparing((Progress each) -> each.state == State.RUNNING)
                        .thenComparingLong(Progress::startedAt))
                .orElse(null);
    }

    private static Stream<Progress> parse(String report) {
        try {
            return Stream.of(RecordJson.decode(StandardCharsets.UTF_8.encode(report), Progress.class));
        } catch (IllegalArgumentException e) {
            LOG.debug("a node reports its rolling restart in the form of another release", e);
            return Stream.empty();
        }
    }

    private String nodeId() {
        return cluster.localNode().nodeId();
    }

    private synchronized @Nullable Progress progress(List<LogLine> lines) {
        return state == null
                ? null
                : new Progress(
                        nodeId(),
                        state,
                        startedAt,
                        error,
                        steps.entrySet().stream()
                                .map(step -> new NodeStep(step.getKey(), step.getValue()))
                                .toList(),
                        lines);
    }

    /**
     * Starts a rolling restart.
     *
     * @param order the nodes to restart; if this node is among them, it must be last
     */
    synchronized void begin(List<Node> order, int settleSeconds) {
        if (isRunning()) {
            throw ApiException.refused(Phrase.RESTART_RUNNING.with().text());
        }
        List<NodeStep> pending = order.stream()
                .map(node -> new NodeStep(node.id(), Step.PENDING))
                .toList();
        Progress first = new Progress(nodeId(), State.RUNNING, cluster.nowMs(), null, pending, List.of());
        start(first, settleSeconds, rolling -> {
            for (Node node : order) {
                setStep(node, Step.DRAINING);
                rolling.restart(node);
                setStep(node, Step.DONE);
            }
        });
    }

    /** Completes a rolling restart that the previous process left unfinished, if any. */
    void resume() {
        if (Files.notExists(file)) {
            return;
        }
        try {
            Checkpoint saved = RecordJson.decode(ByteBuffer.wrap(Files.readAllBytes(file)), Checkpoint.class);
            start(saved.progress(), 0, rolling -> {
                setStep(saved.before(), Step.RESTARTING);
                rolling.finish(saved.before());
                setStep(saved.before(), Step.DONE);
            });
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "the rolling restart in {} cannot be finished; end the maintenance of this node yourself", file, e);
            deleteCheckpoint();
        }
    }

    private synchronized void start(Progress from, int settleSeconds, Consumer<RollingRestart> work) {
        steps.clear();
        from.nodes().forEach(step -> steps.put(step.node(), step.state()));
        log.clear();
        log.addAll(from.log());
        startedAt = from.startedAt();
        state = State.RUNNING;
        error = null;
        cancelled = false;
        runner = new Thread(() -> run(settleSeconds, work), "console-restart");
        runner.setDaemon(true);
        runner.start();
    }

    private void run(int settleSeconds, Consumer<RollingRestart> work) {
        try {
            RollingRestart.Deadlines waits =
                    new RollingRestart.Deadlines(() -> deadline(WAIT_TIMEOUT_SECONDS), () -> deadline(settleSeconds));
            RollingRestart rolling = new RollingRestart(cluster.admin(), this::restart, waits, this::logProgress);
            work.accept(rolling);
            rolling.balanceLeaders();
            end(null);
        } catch (RuntimeException e) {
            Thread.interrupted();
            interruptedNodes().forEach(this::endMaintenance);
            end(e);
        }
    }

    private void restart(Node node) {
        AdminClient admin = cluster.admin();
        boolean supervised = admin.isSupervised(node.clientAddress());
        if (node.id().equals(nodeId())) {
            save(node);
        }
        setStep(node, supervised ? Step.RESTARTING : Step.AWAITING_OPERATOR);
        logProgress(
                supervised
                        ? node.id() + " ends, and its supervisor starts it again"
                        : "restart " + node.id() + " at " + node.host() + " now");
        if (supervised) {
            admin.restart(node.clientAddress());
        }
    }

    /**
     * Writes the checkpoint without fsync. If a power failure loses the file, the node stays in maintenance, and the
     * overview shows that.
     */
    private void save(Node before) {
        try {
            Files.write(file, RecordJson.encode(new Checkpoint(Objects.requireNonNull(progress()), before)));
        } catch (IOException e) {
            throw new ClusterException("the progress could not be written to " + file + ": " + e, e);
        }
    }

    /**
     * Returns the node that was being restarted when the operator cancelled. After a failure the list is empty, so the
     * node stays in maintenance.
     */
    private synchronized List<String> interruptedNodes() {
        return steps.entrySet().stream()
                .filter(step -> cancelled && step.getValue() != Step.PENDING && step.getValue() != Step.DONE)
                .map(Map.Entry::getKey)
                .toList();
    }

    private void endMaintenance(String id) {
        try {
            AdminClient admin = cluster.admin();
            Node node = Node.find(admin.rings(), id);
            admin.setMaintenance(node.clientAddress(), false);
            setStep(node, Step.PENDING);
        } catch (ClusterException e) {
            logProgress(id + " stays in maintenance: " + e.getMessage());
        }
    }

    private synchronized void end(@Nullable RuntimeException failure) {
        if (failure == null) {
            state = State.DONE;
        } else if (cancelled || closed) {
            state = State.CANCELLED;
        } else {
            LOG.warn("the rolling restart has failed", failure);
            state = State.FAILED;
            error = Phrase.REFUSED.with(arg("detail", failure.getMessage()));
        }
        if (!closed) {
            deleteCheckpoint();
        }
    }

    private void deleteCheckpoint() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("{} could not be deleted; the next start will end the maintenance of this node", file, e);
        }
    }

    private PollDeadline deadline(int seconds) {
        long deadlineMs = cluster.uptimeMs() + TimeUnit.SECONDS.toMillis(seconds);
        return () -> {
            if (cluster.uptimeMs() >= deadlineMs) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MS));
            if (Thread.currentThread().isInterrupted()) {
                throw new ClusterException("interrupted");
            }
            return true;
        };
    }

    private synchronized void setStep(Node node, Step step) {
        steps.put(node.id(), step);
    }

    private synchronized void logProgress(String line) {
        LOG.info("rolling restart: {}", line);
        if (log.size() >= MAX_LOG_LINES) {
            log.removeFirst();
        }
        log.add(new LogLine(cluster.nowMs(), line));
    }

    /** Cancels the restart and takes the current node out of maintenance. */
    @Nullable
    Progress cancel() {
        Thread stopping = interrupt();
        try {
            if (stopping != null) {
                stopping.join(STOP_TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return progress();
    }

    private synchronized @Nullable Thread interrupt() {
        if (runner != null && !cancelled) {
            cancelled = !closed;
            runner.interrupt();
        }
        return runner;
    }

    @Override
    public synchronized void close() {
        closed = true;
        interrupt();
    }
}
