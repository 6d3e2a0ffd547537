package io.ringmq.broker.pop;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.remoting.message.TopicNames;

/**
 * Validates a pop on the leader and passes it to {@link PopService}. Reads the log, so it must run on a worker thread.
 */
final class PopAdmission implements Operation<PopRequest, PopResult> {
    private final PopChecks checks;
    private final FilterCompiler filters;
    private final PopService service;
    private final LitePopService lite;
    private final PopLimits limits;
    private final RetryMigrator handover;

    PopAdmission(
            PopChecks checks,
            FilterCompiler filters,
            PopService service,
            LitePopService lite,
            PopLimits limits,
            RetryMigrator handover) {
        this.checks = checks;
        this.filters = filters;
        this.service = service;
        this.lite = lite;
        this.limits = limits;
        this.handover = handover;
    }

    @Override
    public void run(Call call, PopRequest request, Outcome<PopResult> outcome) {
        check(request);
        MessageFilter filter = filters.compile(request.topic(), request.filterType(), request.filter());
        long holdMs = Math.max(0, Math.min(request.waitMs(), Math.min(limits.maxHoldMs(), call.remainingMs())));
        if (request.isLite()) {
            lite.serve(call, request, outcome, holdMs);
            return;
        }
        if (!request.inOrder() && !TopicNames.isRetry(request.topic())) {
            handover.popping(request.group());
        }
        service.serve(call, request, outcome, filter, holdMs);
    }

    private void check(PopRequest request) {
        PopChecks.requireAttempt(request.attemptId());
        if (!request.holder().isEmpty()) {
            PopChecks.requireClientId(request.holder());
        }
        if (request.isLite()) {
            PopChecks.requireLite(request);
        }
        if (request.maxMessages() < 1 || request.maxMessages() > PopLimits.MAX_MESSAGES) {
            throw PopChecks.invalid(
                    "a pop takes 1 to " + PopLimits.MAX_MESSAGES + " messages, not " + request.maxMessages());
        }
        PopChecks.requireInvisible(request.invisibleMs(), 1);
        checks.requireSource(request.group(), request.topic(), request.queueId());
        Refusal stale = checks.settingsRefusal(request);
        if (stale != null) {
            throw new RefusedException(stale);
        }
    }
}
