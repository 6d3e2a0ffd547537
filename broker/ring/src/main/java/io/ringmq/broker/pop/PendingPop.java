package io.ringmq.broker.pop;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.filter.MessageFilter;

/**
 * A validated pop that has no outcome yet.
 *
 * @param startMs its arrival, by {@link PopClock#monotonicMs}
 * @param deadlineMs the end of its wait for messages, by the same clock
 * @param turnDeadlineMs the end of its wait for a quota, by the same clock
 * @param hasTurn whether it has just waited for its turn within a quota
 * @param hasYielded whether it has been charged for old messages
 */
record PendingPop(
        Call call,
        PopRequest request,
        Outcome<PopResult> outcome,
        MessageFilter filter,
        long startMs,
        long deadlineMs,
        long turnDeadlineMs,
        boolean hasTurn,
        boolean hasYielded) {
    /** How long a pop goes on searching after its wait is over. A follower waits slightly longer for the response. */
    static final long MAX_SEARCH_MS = 2_000;

    PendingPop withTurn(boolean isTurn) {
        return new PendingPop(call, request, outcome, filter, startMs, deadlineMs, turnDeadlineMs, isTurn, hasYielded);
    }

    PendingPop yielded() {
        return new PendingPop(call, request, outcome, filter, startMs, deadlineMs, turnDeadlineMs, hasTurn, true);
    }

    /** Returns whether the client has left, or is about to time out. */
    boolean isOverdue(long nowMs) {
        return call.isAbandoned() || nowMs >= deadlineMs + MAX_SEARCH_MS;
    }
}
