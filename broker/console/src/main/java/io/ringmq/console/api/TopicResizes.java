package io.ringmq.console.api;

import io.ringmq.admin.brokers.StepClock;
import io.ringmq.admin.move.MoveLimits;
import io.ringmq.admin.move.OperatorChoices;
import io.ringmq.admin.move.ResizeStep;
import io.ringmq.console.api.ClusterChange.RingResult;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.server.text.Text;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes topics, and first gives an ordered one its write queues by a {@link ResizeStep}. That outlasts a request, so it
 * runs on a thread of its own, one at a time, and the caller repeats its request until the change is done. Thread-safe.
 */
final class TopicResizes implements AutoCloseable {
    /** How long a request waits for the step, and the step for the moment at which it can pause the topic. */
    private static final long WAIT_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(TopicResizes.class);

    private final StepClock time;
    private @Nullable Run last;

    /** @param request what identifies the request that has begun the run */
    private record Run(List<?> request, Future<?> result) {}

    TopicResizes(ClusterView cluster) {
        time = new StepClock() {
            @Override
            public long nowMs() {
                return cluster.uptimeMs();
            }

            @Override
            public void sleep(long ms) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
                if (Thread.currentThread().isInterrupted()) {
                    throw new ClusterException("the node stops; repeat the change, or the topic may stay paused");
                }
            }
        };
    }

    BacklogSummary.Change change(RequestScopedClient client, Parameters params) {
        String order = params.choice("order", "detect", "keep", "ignore");
        if (params.has("writeQueues") || params.has("writable")) {
            String name = params.topic("name");
            List<ResizeStep.Edit> edits = TopicActions.edits(client, params);
            List<String> rings = edits.stream().map(ResizeStep.Edit::ring).toList();
            List<?> request = List.of(
                    name, rings, Objects.toString(params.optionalInteger("writeQueues", 1, TopicRules.MAX_QUEUES)));
            Run run = find(request);
            run = run == null ? begin(request, step(client, name, order, edits)) : run;
            if (run != null && !await(run)) {
                Text pending = Phrase.RESIZING.with(Phrase.arg("topic", name));
                return new BacklogSummary.Change(
                        false,
                        rings.stream()
                                .map(ring -> new RingResult(ring, pending))
                                .toList(),
                        new BacklogSummary(List.of(), 0, List.of(), false));
            }
        }
        return TopicActions.change(client, params);
    }

    private ResizeStep step(RequestScopedClient client, String name, String order, List<ResizeStep.Edit> edits) {
        OperatorChoices choices = new OperatorChoices(
                order.equals("keep") ? Set.of(name) : Set.of(),
                order.equals("ignore") ? Set.of(name) : Set.of(),
                Set.of(),
                Set.of(),
                false);
        return new ResizeStep(client.steps(time), choices, MoveLimits.DEFAULT, edits);
    }

    /** Returns the run of an earlier attempt of a request, unless it has succeeded. The topic may have changed again since. */
    private synchronized @Nullable Run find(List<?> request) {
        return last != null && last.request.equals(request) ? last : null;
    }

    /** Returns null if the topic needs no pause. */
    private @Nullable Run begin(List<?> request, ResizeStep step) {
        ResizeStep.Preview preview = step.preview();
        if (!preview.refused().isEmpty()) {
            throw ApiException.refused(preview.refused().get(0)
                    + ". Here, the order 'keep' stands for --ordered, and 'ignore' for --unordered");
        }
        return preview.moves().isEmpty() ? null : start(request, step);
    }

    private synchronized Run start(List<?> request, ResizeStep step) {
        if (last != null && !last.result.isDone()) {
            throw ApiException.refused("this node is changing the queues of another topic; try again in a minute");
        }
        FutureTask<?> task = new FutureTask<>(() -> run(request, step), null);
        last = new Run(request, task);
        Thread thread = new Thread(task, "console-resize");
        thread.setDaemon(true);
        thread.start();
        return last;
    }

    private void run(List<?> request, ResizeStep step) {
        try {
            step.run(WAIT_MS);
            forget(request);
        } catch (RuntimeException e) {
            LOG.warn("the queues of topic {} were not changed: {}", request.get(0), e.getMessage());
            throw e;
        }
    }

    private synchronized void forget(List<?> request) {
        if (last != null && last.request.equals(request)) {
            last = null;
        }
    }

    /** Returns whether a run has succeeded. Its failure is reported once, so that the next request begins again. */
    private boolean await(Run run) {
        try {
            run.result.get(WAIT_MS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException | CancellationException e) {
            throw ApiException.unavailable("the node stops; repeat the change at another node");
        } catch (ExecutionException e) {
            forget(run.request);
            throw ApiException.refused(
                    Objects.requireNonNullElse(e.getCause(), e).getMessage());
        }
    }

    @Override
    public synchronized void close() {
        if (last != null) {
            last.result.cancel(true);
        }
    }
}
