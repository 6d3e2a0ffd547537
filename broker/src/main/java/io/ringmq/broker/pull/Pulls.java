package io.ringmq.broker.pull;

import io.ringmq.broker.feature.Call;
import io.ringmq.broker.feature.ClientEndpoint;
import io.ringmq.broker.feature.Operation;
import io.ringmq.broker.feature.Outcome;
import io.ringmq.broker.feature.Proposals;
import io.ringmq.broker.feature.Refusal;
import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.feature.RingRuntime;
import io.ringmq.broker.feature.WaitingRequests;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.pull.Pulled.Verdict;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.remoting.transport.PooledBody;
import io.ringmq.store.commitlog.OffsetRemovedException;
import java.time.Clock;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operation that reads a queue from an offset on; any replica serves it, on a worker. A pull is answered now, or when there is
 * something to answer with. Thread-safe.
 *
 * <pre>
 *  wanted offset                             verdict                            next offset
 *  messages that match                       MESSAGES                           behind the last one
 *  messages, none matches                    AGAIN                              behind those looked at
 *  messages, and no room for the answer      held, and then MESSAGES or AGAIN   with AGAIN: unchanged
 *  the end of the queue                      NOTHING, or held                   the end
 *  messages to the end, none matches         AGAIN, or held and then AGAIN      the end
 *  beyond the end, on a follower             NOTHING, or held                   unchanged
 *  beyond the end of the committed queue     MOVED                              the group's offset, else the start
 *  below the start                           MOVED                              the start
 *  any, the group's offset was reset         MOVED                              where it was reset to, see PullProgress
 *  below the start, on a follower            ASK_LEADER                         unchanged
 * </pre>
 *
 * <p>A compacted queue has no start in this sense: a pull below its first message or in a gap goes on with the next one.
 *
 * <p>On MOVED clients overwrite their progress, so it is answered only when it is certain: a follower may lag or have deleted
 * more than the leader, and a new leader first waits until it has applied all that was committed before it. Behind one address a
 * client cannot turn to the leader: there a follower makes sure of the end as a leader does.
 */
final class Pulls implements Operation<PullRequest, Pulled> {
    private static final Logger LOG = LoggerFactory.getLogger(Pulls.class);

    private final Proposals proposals;
    private final PullChecks checks;
    private final PullProgress progress;
    private final QueueReader reader;
    private final Settings settings;
    private final WaitingRequests<TopicQueue, WaitingPull> polling;
    private final Clock clock;
    private final Executor executor;

    /** @param maxHoldMs longest wait for messages */
    record Settings(WaitingRequests.Bounds waiting, long maxHoldMs, boolean behindOneAddress) {}

    Pulls(
            Proposals proposals,
            PullChecks checks,
            PullProgress progress,
            QueueReader reader,
            Settings settings,
            RingRuntime runtime) {
        this.proposals = proposals;
        this.checks = checks;
        this.progress = progress;
        this.reader = reader;
        this.settings = settings;
        polling = new WaitingRequests<>(settings.waiting, runtime.timer(), runtime.executor());
        clock = runtime.steadyClock();
        executor = runtime.executor();
    }

    @Override
    public void run(Call call, PullRequest request, Outcome<Pulled> outcome) {
        MessageFilter filter = checks.filter(request, call.client());
        progress.commit(call, request);
        long holdMs = Math.min(Math.min(request.holdMs(), settings.maxHoldMs), call.remainingMs());
        new Pull(call, request, filter, clock.millis() + holdMs, outcome).attempt(request.offset());
    }

    /** Wakes the pulls that wait for an offset below {@code maxOffset}. */
    void messagesArrived(TopicQueue queue, long maxOffset) {
        polling.wake(queue, pull -> pull.fromOffset() < maxOffset);
    }

    void disconnected(ClientEndpoint client) {
        polling.disconnected(client);
    }

    int waiting() {
        return polling.waiting();
    }

    /** One pull on its way to its outcome. Its steps follow each other, on various threads. */
    private final class Pull {
        private final Call call;
        private final PullRequest request;
        private final MessageFilter filter;
        private final long deadlineMs;
        private final Outcome<Pulled> outcome;

        Pull(Call call, PullRequest request, MessageFilter filter, long deadlineMs, Outcome<Pulled> outcome) {
            this.call = call;
            this.request = request;
            this.filter = filter;
            this.deadlineMs = deadlineMs;
            this.outcome = outcome;
        }

        void attempt(long fromOffset) {
            long redirection = progress.redirection(call, request, fromOffset);
            if (redirection != PullProgress.NONE) {
                answer(Verdict.MOVED, find(fromOffset, Integer.MAX_VALUE).withoutMessages(redirection));
                return;
            }
            boolean leads = proposals.isLeader();
            OffsetCommit reached = leads || settings.behindOneAddress ? progress.pendingReset(request) : null;
            if (reached != null && leads) {
                progress.end(reached, outcome, () -> later(() -> read(fromOffset, Integer.MAX_VALUE)));
                return;
            }
            if (reached != null) {
                progress.endAtLeader(reached);
            }
            read(fromOffset, Integer.MAX_VALUE);
        }

        private Found find(long fromOffset, int roomBytes) {
            return reader.read(request, filter, fromOffset, roomBytes);
        }

        private void read(long fromOffset, int roomBytes) {
            Found found = find(fromOffset, roomBytes);
            switch (found.status()) {
                case FOUND -> answerWhenRoom(found, fromOffset);
                case NO_MATCH -> answer(Verdict.AGAIN, found);
                case BELOW_START -> belowStart(found, fromOffset);
                case AT_END -> waitOrAnswer(found);
                case BEYOND_END -> beyondEnd(found.withNextOffset(fromOffset));
            }
        }

        private void belowStart(Found found, long fromOffset) {
            if (proposals.isLeader()) {
                answer(Verdict.MOVED, found);
            } else {
                answer(Verdict.ASK_LEADER, found.withNextOffset(fromOffset));
            }
        }

        private void beyondEnd(Found nothing) {
            Runnable certain = () -> later(() -> answerCertain(nothing.nextOffset()));
            if (proposals.isLeader()) {
                proposals.afterBarrier(certain, () -> later(() -> answer(Verdict.NOTHING, nothing)));
            } else if (settings.behindOneAddress) {
                proposals.afterBarrier(certain, () -> later(() -> waitOrAnswer(nothing)));
            } else {
                waitOrAnswer(nothing);
            }
        }

        /** Called when this replica has applied everything committed before the request. */
        private void answerCertain(long fromOffset) {
            Found found = find(fromOffset, Integer.MAX_VALUE);
            if (found.status() == Found.Status.BEYOND_END) {
                answer(Verdict.MOVED, found);
            } else {
                attempt(fromOffset);
            }
        }

        private void waitOrAnswer(Found nothing) {
            long holdMs = deadlineMs - clock.millis();
            if (holdMs <= 0) {
                answerNothing(nothing);
                return;
            }
            long fromOffset = nothing.nextOffset();
            WaitingPull waits =
                    new WaitingPull(fromOffset, () -> guarded(() -> attempt(fromOffset)), () -> answerNothing(nothing));
            if (polling.hold(request.queue(), holdMs, call, waits)) {
                // Messages may have arrived since the read.
                messagesArrived(request.queue(), reader.maxOffset(request));
            } else {
                refuseToHold();
            }
        }

        /** After a result the client would ask again at once; after BUSY it waits for some seconds. */
        private void refuseToHold() {
            outcome.refused(new Refusal(Reason.BUSY, WaitingRequests.FULL));
        }

        /** The filter may have passed over messages. */
        private void answerNothing(Found nothing) {
            answer(nothing.nextOffset() > request.offset() ? Verdict.AGAIN : Verdict.NOTHING, nothing);
        }

        private void answerWhenRoom(Found found, long fromOffset) {
            int roomBytes = found.body() == null ? StoredMessages.roomFor(found.entries()) : found.bytes();
            if (call.reserve(roomBytes)) {
                answerWithMessages(found, fromOffset, roomBytes);
                return;
            }
            int bytes = found.bytes();
            if (bytes > Call.SHORT_ANSWER_BYTES
                    && found.entries().get(0).sizeBytes() <= Call.SHORT_ANSWER_BYTES
                    && call.reserve(Call.SHORT_ANSWER_BYTES)) {
                read(fromOffset, Call.SHORT_ANSWER_BYTES);
                return;
            }
            if (!call.mayWait()) {
                refuseToHold();
                return;
            }
            // In time for the client, which would give the pull up and ask again while its answer takes the link.
            Found nothing = found.withoutMessages(fromOffset);
            call.awaitRoom(roomBytes, hasRoom -> {
                if (hasRoom) {
                    later(() -> read(fromOffset, bytes));
                } else {
                    answer(Verdict.AGAIN, nothing);
                }
            });
        }

        private void answerWithMessages(Found found, long fromOffset, int roomBytes) {
            try (PooledBody memory = found.body() == null ? new PooledBody(roomBytes) : null) {
                outcome.done(new Pulled(Verdict.MESSAGES, reader.handOut(request, found, memory), memory));
            } catch (OffsetRemovedException e) {
                LOG.debug("{} begins further on by now", request.queue(), e);
                later(() -> read(fromOffset, Integer.MAX_VALUE));
            }
        }

        private void answer(Verdict verdict, Found found) {
            outcome.done(new Pulled(verdict, found, null));
        }

        private void later(Runnable step) {
            executor.execute(() -> guarded(step));
        }

        private void guarded(Runnable step) {
            try {
                step.run();
            } catch (RefusedException e) {
                outcome.refused(e.refusal());
            } catch (RuntimeException e) {
                LOG.error("pull of {} failed", request.queue(), e);
                outcome.refused(new Refusal(Reason.FAILED, "the broker failed on this pull: " + e));
            }
        }
    }
}
