package io.ringmq.broker.pop;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.proposal.Proposals;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether a consumer can pop, either immediately or once messages arrive, without taking any message. Refuses
 * with POLLING_FULL if too many requests are waiting. Scans every queue, so it must run on a worker of the leader.
 */
public final class NotificationOperation implements Operation<NotificationOperation.Request, Boolean> {
    static final Refusal FULL = new Refusal(Refusal.Reason.POLLING_FULL, WaitingRequests.FULL);

    private final Proposals proposals;
    private final PopChecks checks;
    private final PopSelector selector;
    private final PopPolling polling;
    private final PopClock times;

    /** A request to learn whether a pop would find messages. The fields are as in {@link PopRequest}. */
    public record Request(
            String group,
            String topic,
            int queueId,
            long waitMs,
            boolean inOrder,
            @Nullable String attemptId) {}

    NotificationOperation(
            Proposals proposals, PopChecks checks, PopSelector selector, PopPolling polling, PopClock times) {
        this.proposals = proposals;
        this.checks = checks;
        this.selector = selector;
        this.polling = polling;
        this.times = times;
    }

    @Override
    public void run(Call call, Request request, Outcome<Boolean> outcome) {
        checks.requireSource(request.group(), request.topic(), request.queueId());
        PopChecks.requireAttempt(request.attemptId());
        long holdMs = Math.max(0, Math.min(request.waitMs(), selector.limits().maxHoldMs()));
        respondOrHold(call, request, outcome, times.monotonicMs() + holdMs);
    }

    private void respondOrHold(Call call, Request request, Outcome<Boolean> outcome, long deadlineMs) {
        boolean hasMessages = hasMessages(request);
        if (hasMessages || deadlineMs <= times.monotonicMs()) {
            outcome.done(hasMessages);
        } else {
            hold(call, request, outcome, deadlineMs);
        }
    }

    private void hold(Call call, Request request, Outcome<Boolean> outcome, long deadlineMs) {
        boolean held = polling.hold(
                request.group(),
                request.topic(),
                request.queueId(),
                selector.holdMs(queues(request), deadlineMs),
                call,
                new WaitingRequests.Held() {
                    @Override
                    public void woken() {
                        if (request.inOrder() && proposals.isLeader() && !hasMessages(request)) {
                            respondOrHold(call, request, outcome, deadlineMs);
                            return;
                        }
                        outcome.done(true);
                        // A notification takes no messages, so wake a waiting pop as well.
                        polling.wake(request.group(), request.topic());
                    }

                    @Override
                    public void timedOut() {
                        respondOrHold(call, request, outcome, deadlineMs);
                    }
                });
        if (!held) {
            outcome.refused(FULL);
        } else if (hasMessages(request)) {
            polling.wake(request.group(), request.topic());
        }
    }

    private boolean hasMessages(Request request) {
        String attemptId = request.attemptId();
        String effectiveAttemptId = request.inOrder() && attemptId != null ? attemptId : "";
        return queues(request).stream().anyMatch(queue -> selector.hasMore(queue, effectiveAttemptId));
    }

    private List<GroupQueue> queues(Request request) {
        return selector.queues(request.group(), request.topic(), request.queueId(), request.inOrder());
    }
}
