package io.ringmq.broker.pull;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.ClientWorkers;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.pull.PullResult.NextAction;
import io.ringmq.broker.quota.Delivery;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.traffic.ConsumerActivity;
import io.ringmq.remoting.transport.PooledBody;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.QueueEntry;
import java.time.Clock;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a queue from an offset on. Any replica serves a pull, on a worker thread, and responds either immediately or
 * when messages arrive. Thread-safe.
 *
 * <pre>
 *  requested offset                          next action                        next offset
 *  messages that match                       MESSAGES                           after the last one
 *  messages that the Delivery holds back     held, and then MESSAGES or AGAIN   with AGAIN: unchanged
 *  messages, none matches                    AGAIN                              after the scanned ones
 *  the end of the queue                      NOTHING, or held                   the end
 *  messages to the end, none matches         AGAIN, a second after the first    the end
 *  beyond the end, on a follower             NOTHING, or held                   unchanged
 *  beyond the end of the committed queue     MOVED                              the group's offset, else the start
 *  before the start                          MOVED                              the start
 *  any, after a reset of the group           MOVED                              the reset offset
 *  from before a restore                     MOVED                              the group's offset, else the start
 *  perhaps from before one, on a follower    ASK_LEADER                         unchanged
 *  before the start, on a follower           ASK_LEADER                         unchanged
 * </pre>
 *
 * <p>{@link PullProgress} describes resets, and {@link PullFeature} the pulls that a follower forwards. A compacted queue
 * has no start in this sense: a pull before its first message or in a gap continues with the next message.
 *
 * <p>Clients overwrite their offset on MOVED, so it is returned only when it is certain. A follower may lag or may have
 * deleted more than the leader, and a new leader first waits until it has applied everything that was committed before
 * its term.
 *
 * <p>A client behind one address cannot switch to the leader, and a consumer that reads in its own zone should not. For
 * these, a follower confirms the end of the queue with a read barrier, as a leader does, and asks the leader to
 * complete resets. If the barrier fails, the follower does not report the end to a pull that does not wait. If it
 * cannot read, it returns ASK_LEADER, because a stock client retries a refused pull at the same replica.
 */
final class PullOperation implements Operation<PullRequest, PullResult> {
    private static final Logger LOG = LoggerFactory.getLogger(PullOperation.class);

    /**
     * The longest wait of a consumer that is being redirected to the leader. It is not 0, because the consumer's route
     * may still list this node as the leader.
     */
    static final long REDIRECT_HOLD_MS = 250;

    /**
     * The maximum age of a message that the filter has skipped before the consumer is sent the new offset. Until then,
     * the message counts as lag.
     */
    private static final long MAX_SKIPPED_AGE_MS = 1_000;

    /**
     * The refusals after which clients give up. A follower passes a read barrier first, because it may be replaying the log
     * from long ago, as after the loss of its disk.
     */
    private static final Set<Reason> FINAL_FOR_CLIENTS =
            EnumSet.of(Reason.UNKNOWN_TOPIC, Reason.UNKNOWN_GROUP, Reason.UNKNOWN_QUEUE, Reason.FORBIDDEN);

    private static final QueueReadResult NOTHING_SELECTED = QueueReadResult.unknownAt(0);

    private final Proposals proposals;
    private final PullChecks checks;
    private final PullProgress progress;
    private final QueueScanner reader;
    private final PullSettings settings;
    private final ConsumerActivity activity;
    private final WaitingPulls polling;
    private final Clock clock;
    private final RingRuntime runtime;
    private final ClientWorkers workers;

    PullOperation(
            Proposals proposals,
            PullChecks checks,
            PullProgress progress,
            QueueScanner reader,
            PullSettings settings,
            ConsumerActivity activity,
            RingRuntime runtime) {
        this.activity = activity;
        this.proposals = proposals;
        this.checks = checks;
        this.progress = progress;
        this.reader = reader;
        this.settings = settings;
        polling = new WaitingPulls(settings, reader, runtime);
        clock = runtime.monotonicClock();
        this.runtime = runtime;
        workers = runtime.workers();
    }

    @Override
    public void run(Call call, PullRequest request, Outcome<PullResult> outcome) {
        run(call, request, false, outcome, outcome::refused);
    }

    /**
     * Runs a pull.
     *
     * @param byZone whether the consumer is directed to replicas by its zone
     * @param refuse receives the refusal of a pull that does not pass its checks
     */
    void run(Call call, PullRequest request, boolean byZone, Outcome<PullResult> outcome, Consumer<Refusal> refuse) {
        try {
            start(call, request, byZone, outcome);
        } catch (RefusedException e) {
            boolean goesToLeader = byZone && !settings.servesZone().getAsBoolean();
            if (proposals.isLeader()
                    || goesToLeader
                    || !FINAL_FOR_CLIENTS.contains(e.refusal().reason())) {
                refuse.accept(e.refusal());
                return;
            }
            runAfterBarrier(call, request, byZone, outcome, refuse);
        }
    }

    /** Runs a pull once this replica has applied everything that is committed, and refuses it if that is uncertain. */
    void runAfterBarrier(
            Call call, PullRequest request, boolean byZone, Outcome<PullResult> outcome, Consumer<Refusal> refuse) {
        Refusal uncertain = new Refusal(
                Reason.UNAVAILABLE,
                "this replica cannot serve the pull, and may not be up to date; try again, or ask the leader");
        proposals.afterBarrier(
                () -> workers.resume(call, () -> startAfterBarrier(call, request, byZone, outcome, refuse)),
                () -> workers.resume(call, () -> refuse.accept(uncertain)));
    }

    private void startAfterBarrier(
            Call call, PullRequest request, boolean byZone, Outcome<PullResult> outcome, Consumer<Refusal> refuse) {
        try {
            start(call, request, byZone, outcome);
        } catch (RefusedException e) {
            refuse.accept(e.refusal());
        } catch (RuntimeException e) {
            refuse.accept(failure(request, e));
        }
    }

    private void start(Call call, PullRequest request, boolean byZone, Outcome<PullResult> outcome) {
        MessageFilter filter = checks.filter(request, call.client());
        activity.pulls(call, request.group(), request.topic(), request.queueId(), request.offset());
        progress.commit(call, request);
        Pull pull = new Pull(call, request, filter, byZone, outcome);
        if (pull.isAtFollowerOfZone()) {
            pull.retry();
        } else if (!proposals.isLeader() || !progress.resetsLate(call, request, () -> pull.submit(pull::attempt))) {
            pull.attempt();
        }
    }

    private static Refusal failure(PullRequest request, RuntimeException cause) {
        LOG.error("pull of {} failed", request.queue(), cause);
        return new Refusal(Reason.FAILED, "the broker failed on this pull: " + cause);
    }

    void disconnected(ClientEndpoint client) {
        polling.disconnected(client);
        progress.disconnected(client);
    }

    WaitingPulls waiting() {
        return polling;
    }

    /** The state of one pull until it has an outcome. Its tasks run one after another, but on different threads. */
    private final class Pull implements Delivery.Reader {
        private final Call call;
        private final PullRequest request;
        private final MessageFilter filter;
        private final long startMs = clock.millis();
        private final long holdMs;
        private final boolean byZone;
        private final Outcome<PullResult> outcome;
        private final Delivery delivery;
        /** The requested offset, or the one after the messages that the filter has skipped. */
        private long fromOffset;
        /** The messages that wait at the gate. Their bodies are not kept meanwhile. */
        private QueueReadResult selected;

        private boolean hasTriedToCatchUp;
        private boolean endUncertain;
        private long reportSkippedByMs = Long.MAX_VALUE;

        Pull(Call call, PullRequest request, MessageFilter filter, boolean byZone, Outcome<PullResult> outcome) {
            this.call = call;
            this.request = request;
            this.filter = filter;
            holdMs = Math.min(Math.min(request.holdMs(), settings.maxHoldMs()), call.remainingMs());
            this.byZone = byZone;
            this.outcome = outcome;
            delivery = new Delivery(settings.throttle(), runtime, call, request.group(), request.topic(), holdMs);
            fromOffset = request.offset();
            selected = NOTHING_SELECTED;
        }

        void attempt() {
            if (isAtFollowerOfZone() && progress.pendingReset(request) != null) {
                // The consumer may have come from the leader, which may already have completed this reset.
                proposals.afterBarrier(() -> submit(this::attemptNow), () -> submit(this::read));
            } else {
                attemptNow();
            }
        }

        private boolean isAtFollowerOfZone() {
            return byZone && !proposals.isLeader();
        }

        private boolean isPinnedToReplica() {
            return byZone || settings.behindOneAddress();
        }

        private boolean isRedirecting() {
            return isAtFollowerOfZone() && !settings.servesZone().getAsBoolean();
        }

        private void attemptNow() {
            boolean isLeader = proposals.isLeader();
            OffsetCommit reset = progress.pendingReset(request);
            switch (progress.judge(call, request, fromOffset, reset, isLeader)) {
                case ASK_LEADER ->
                    respond(
                            NextAction.ASK_LEADER,
                            resumption().withNextOffset(request.offset()).withOpenEnd());
                case MOVE_TO_RESET -> {
                    QueueReadResult found = reader.mayBeArchived(request, fromOffset) ? resumption() : find(fromOffset);
                    respond(
                            NextAction.MOVED,
                            found.withoutMessages(Objects.requireNonNull(reset).offset()));
                }
                case MOVE_BACK -> respond(NextAction.MOVED, resumption());
                case CONFIRM -> confirm(Objects.requireNonNull(reset), isLeader);
                default -> read();
            }
        }

        private void confirm(OffsetCommit reset, boolean isLeader) {
            if (isLeader) {
                progress.end(reset, outcome, () -> submit(this::read));
                return;
            }
            if (isPinnedToReplica()) {
                progress.endAtLeader(reset);
            }
            read();
        }

        /** Returns the result of a pull beyond the end, whose next offset is the one at which the group resumes. */
        private QueueReadResult resumption() {
            return find(Long.MAX_VALUE);
        }

        private QueueReadResult find(long offset) {
            return reader.read(request.limitedTo(delivery.maxMessages(), delivery.maxBytes()), filter, offset);
        }

        private void read() {
            delivery.select(() -> respondTo(find(fromOffset)), this::retry);
        }

        private void respondTo(QueueReadResult found) {
            if (mayMistakeForEnd(found)) {
                hasTriedToCatchUp = true;
                proposals.afterBarrier(() -> submit(this::read), () -> submitWithUncertainEnd(this::read));
                return;
            }
            if (found.nextOffset() > fromOffset) {
                progress.reached(request, found.nextOffset());
            }
            switch (found.status()) {
                case FOUND -> deliver(found);
                case NO_MATCH -> respond(NextAction.AGAIN, found);
                case BELOW_START -> skipOnLeader(NextAction.MOVED, found);
                case IN_GAP -> skipOnLeader(NextAction.AGAIN, found);
                case AT_END -> waitOrRespond(found);
                case BEYOND_END -> beyondEnd(found.withNextOffset(fromOffset));
            }
        }

        /**
         * Returns whether this follower should catch up before it reports the end of the queue. A consumer that does
         * not wait may stop there.
         */
        private boolean mayMistakeForEnd(QueueReadResult found) {
            return holdMs == 0 && !hasTriedToCatchUp && found.nextOffset() == found.maxOffset() && isAtFollowerOfZone();
        }

        /** Continues the pull although this follower may lack committed messages. */
        private void submitWithUncertainEnd(Runnable task) {
            endUncertain = byZone && holdMs == 0;
            submit(task);
        }

        private void skipOnLeader(NextAction nextAction, QueueReadResult found) {
            if (proposals.isLeader()) {
                respond(nextAction, found);
            } else {
                respond(NextAction.ASK_LEADER, found.withNextOffset(fromOffset));
            }
        }

        private void beyondEnd(QueueReadResult empty) {
            Runnable certain = () -> submit(this::respondAfterBarrier);
            if (proposals.isLeader()) {
                proposals.afterBarrier(certain, () -> submit(() -> respond(NextAction.NOTHING, empty)));
            } else if (isPinnedToReplica()) {
                proposals.afterBarrier(certain, () -> submitWithUncertainEnd(() -> waitOrRespond(empty)));
            } else {
                waitOrRespond(empty);
            }
        }

        /** Called when this replica has applied everything committed before the request. */
        private void respondAfterBarrier() {
            QueueReadResult found = find(fromOffset);
            if (found.status() == QueueReadResult.Status.BEYOND_END) {
                respond(NextAction.MOVED, found);
            } else {
                attempt();
            }
        }

        private void waitOrRespond(QueueReadResult empty) {
            boolean redirecting = isRedirecting();
            if (empty.nextOffset() > request.offset() && holdMs > 0 && reportSkippedByMs == Long.MAX_VALUE) {
                reader.storeTimeMs(request)
                        .ifPresent(storedMs -> reportSkippedByMs = clock.millis()
                                + MAX_SKIPPED_AGE_MS
                                - Math.max(0, runtime.clock().millis() - storedMs));
            }
            long untilMs = startMs + (redirecting ? Math.min(holdMs, REDIRECT_HOLD_MS) : holdMs);
            long remainingMs = Math.min(untilMs, reportSkippedByMs) - clock.millis();
            if (remainingMs <= 0) {
                respondEmpty(empty);
                return;
            }
            fromOffset = empty.nextOffset();
            delivery.foundNothing();
            if (!polling.hold(call, request, fromOffset, remainingMs, this::retry, () -> respondEmpty(empty))) {
                giveUp(Delivery.Obstacle.TOO_MANY_WAITING);
            } else if (!redirecting && isRedirecting()) {
                // This replica has stopped serving its zone since the read.
                polling.messagesArrived(request.queue(), Long.MAX_VALUE);
            }
        }

        /**
         * Responds without messages. The result is AGAIN if the filter has skipped messages or the end is uncertain.
         */
        private void respondEmpty(QueueReadResult empty) {
            respond(
                    endUncertain || empty.nextOffset() > request.offset() ? NextAction.AGAIN : NextAction.NOTHING,
                    empty);
        }

        private void deliver(QueueReadResult found) {
            int bytes = found.bytes();
            int bufferBytes = found.body() == null ? StoredMessages.bufferSizeFor(found.entries()) : bytes;
            List<QueueEntry> entries = found.entries();
            selected = found.withoutBody();
            if (!delivery.admit(
                    new Delivery.Selection(request.queueId(), entries.size(), bytes, bufferBytes, entries.get(0)),
                    this)) {
                return;
            }
            try (PooledBody memory = found.body() == null ? new PooledBody(bufferBytes) : null) {
                outcome.done(new PullResult(
                        NextAction.MESSAGES, withOpenEndIfUncertain(reader.deliver(request, found, memory)), memory));
            } catch (OffsetRemovedException e) {
                LOG.debug("retention has just deleted the start of {}; reading again", request.queue(), e);
                submit(this::read);
            }
        }

        @Override
        public void retry() {
            runGuarded(() -> {
                checks.requireStillAllowed(request);
                attempt();
            });
        }

        /** Responds with AGAIN, because the queue has not ended. After BUSY, a client backs off for a few seconds. */
        @Override
        public void giveUp(Delivery.Obstacle obstacle) {
            if (obstacle == Delivery.Obstacle.TOO_MANY_WAITING) {
                outcome.refused(delivery.refusal(obstacle));
            } else {
                respond(NextAction.AGAIN, selected.withoutMessages(fromOffset));
            }
        }

        @Override
        public Object consumer() {
            return checks.consumerOf(request, call.client());
        }

        @Override
        public boolean pause(long delayMs) {
            return polling.hold(call, request, Long.MAX_VALUE, delayMs, this::retry, this::retry);
        }

        @Override
        public boolean awaitMore(long maxDelayMs) {
            return polling.awaitMore(call, request, selected, maxDelayMs, this::retry);
        }

        private void respond(NextAction nextAction, QueueReadResult found) {
            outcome.done(new PullResult(
                    nextAction, nextAction == NextAction.MOVED ? found : withOpenEndIfUncertain(found), null));
        }

        private QueueReadResult withOpenEndIfUncertain(QueueReadResult found) {
            return endUncertain ? found.withOpenEnd() : found;
        }

        private void submit(Runnable task) {
            workers.resume(call, () -> runGuarded(task));
        }

        private void runGuarded(Runnable task) {
            try {
                task.run();
            } catch (RefusedException e) {
                fail(e.refusal());
            } catch (RuntimeException e) {
                fail(failure(request, e));
            }
        }

        private void fail(Refusal refusal) {
            if (isAtFollowerOfZone()) {
                respond(NextAction.ASK_LEADER, QueueReadResult.unknownAt(request.offset()));
            } else {
                outcome.refused(refusal);
            }
        }
    }
}
