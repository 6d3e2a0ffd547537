package io.ringmq.broker.pop;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.pop.PopResult.Empty;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.quota.Delivery;
import io.ringmq.broker.quota.Throttle;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.time.Moderation;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves pops, either immediately or when messages arrive.
 *
 * <pre>
 *  select messages --- none -----> wait; an empty result on timeout, POLLING_FULL if too many pops wait
 *       ^   |
 *       |   '-- some --> record in the log --- applied ---> read them
 *       '---------------------------------- another pop was faster
 * </pre>
 *
 * <p>A group's pops from one queue are serialized: while the record of one is being replicated, the others skip the
 * queue. They also skip it while messages of an ordered pop are in flight.
 */
final class PopService {
    /**
     * The maximum number of attempts for a pop whose filter matches nothing. The pop then returns empty, and the client
     * pops again.
     */
    private static final int MAX_TRIES = 64;

    /**
     * The maximum number of queues in one proposal. Only queues that a pop advances without taking a message can reach
     * this number.
     */
    private static final int MAX_QUEUES = 1_024;

    /** The approximate size of the receipt handle that a response adds to a redelivery. */
    private static final int HANDLE_BYTES = 128;

    private final Proposals proposals;
    private final TopicRights rights;
    private final Throttle throttle;
    private final PopChecks checks;
    private final PopBudgets budgets;
    private final PopView pops;
    private final PopSelector selector;
    private final PopReader reader;
    private final PopPolling polling;
    private final PopClock times;
    private final RevivalScheduler revival;
    private final PopReplays replays;
    private final RingRuntime runtime;

    private final Set<GroupQueue> claimedQueues = ConcurrentHashMap.newKeySet();

    PopService(
            RingServices ring,
            PopChecks checks,
            PopBudgets budgets,
            PopView pops,
            PopSelector selector,
            PopReader reader,
            PopPolling polling,
            PopClock times,
            RevivalScheduler revival,
            PopReplays replays) {
        this.proposals = ring.proposals();
        this.rights = ring.rights();
        this.throttle = ring.throttle();
        this.checks = checks;
        this.budgets = budgets;
        this.pops = pops;
        this.selector = selector;
        this.reader = reader;
        this.polling = polling;
        this.times = times;
        this.revival = revival;
        this.replays = replays;
        this.runtime = ring.runtime();
    }

    void serve(Call call, PopRequest request, Outcome<PopResult> outcome, MessageFilter filter, long holdMs) {
        Delivery delivery = new Delivery(throttle, runtime, call, request.group(), request.topic(), holdMs);
        PendingPop pop = new PendingPop(call, request, outcome, filter, times.monotonicMs() + holdMs, delivery);
        replays.holders().onPop(pop.request());
        List<ProposedRecord> start =
                selector.start(pop.request(), ends -> budgets.ofOffsets(Budget.payer(pop.call()), ends));
        if (start.isEmpty()) {
            attempt(pop, 1);
        } else {
            proposals.propose(start, new TakeCallback(pop, List.of(), 0, 0));
        }
    }

    private void attempt(PendingPop pop, int attemptNumber) {
        Runnable taking = () -> take(pop, attemptNumber);
        Runnable selection = () -> {
            if (!replays.serve(pop, task -> runtime.workers().resume(pop.call(), pop.outcome(), task), taking)) {
                taking.run();
            }
        };
        pop.delivery().select(selection, new QueuePop(pop, List.of())::retry);
    }

    /** Takes no message before the gate has admitted it, because its invisible time would run during a wait. */
    private void take(PendingPop pop, int attemptNumber) {
        if (attemptNumber > MAX_TRIES) {
            pop.outcome().done(Empty.NO_MATCH);
            return;
        }
        List<PopSelection> chosen = choose(
                pop,
                Math.min(pop.request().maxMessages(), pop.delivery().maxMessages()),
                Math.min(selector.limits().maxBytes(), pop.delivery().maxBytes()));
        if (chosen.isEmpty()) {
            waitOrRespond(pop);
        } else if (pop.delivery().admit(selectionOfAll(pop, chosen), new QueuePop(pop, chosen))) {
            long popTimeMs = popTimeMs(chosen);
            try {
                proposals.propose(
                        records(pop, chosen, popTimeMs), new TakeCallback(pop, chosen, popTimeMs, attemptNumber));
            } catch (RuntimeException e) {
                release(pop.request(), chosen);
                throw e;
            }
        }
    }

    private static Delivery.Selection selectionOfAll(PendingPop pop, List<PopSelection> chosen) {
        return selectionOf(
                pop,
                chosen.size() == 1
                        ? chosen.get(0).entries()
                        : chosen.stream()
                                .flatMap(each -> each.entries().stream())
                                .toList());
    }

    static Delivery.Selection selectionOf(PendingPop pop, List<QueueEntry> entries) {
        int messages = entries.size();
        int bytes = 0;
        QueueEntry oldest = null;
        for (QueueEntry entry : entries) {
            bytes += entry.sizeBytes();
            oldest = oldest == null || entry.physicalOffset() < oldest.physicalOffset() ? entry : oldest;
        }
        return new Delivery.Selection(pop.request().queueId(), messages, bytes, withHandles(pop, bytes), oldest);
    }

    static int withHandles(PendingPop pop, int bytes) {
        return bytes == 0 ? 0 : bytes + HANDLE_BYTES * Math.min(pop.request().maxMessages(), bytes / HANDLE_BYTES);
    }

    private long popTimeMs(List<PopSelection> chosen) {
        long popTimeMs = times.nextMs();
        for (PopSelection selection : chosen) {
            popTimeMs = Math.max(popTimeMs, selector.minPopTimeMs(selection.queue()));
        }
        return popTimeMs;
    }

    /**
     * Returns the take records, followed by the records that assign their messages to the holder.
     */
    private List<ProposedRecord> records(PendingPop pop, List<PopSelection> chosen, long popTimeMs) {
        PopRequest request = pop.request();
        List<ProposedRecord> records = new ArrayList<>();
        chosen.forEach(selection -> records.add(record(pop, selection, popTimeMs)));
        if (request.holder().isEmpty()) {
            return records;
        }
        for (PopSelection selection : chosen) {
            if (!selection.entries().isEmpty()) {
                PopBatch batch =
                        selection.take(popTimeMs, request.invisibleMs()).batch();
                PopCommand.Renew hold = new PopCommand.Renew(
                        batch, request.inOrder(), request.holder(), request.invisibleMs(), Renewal.UNCONFIRMED_MS);
                records.add(budgets.withCost(Budget.payer(pop.call()), hold));
            }
        }
        return records;
    }

    private ProposedRecord record(PendingPop pop, PopSelection selection, long popTimeMs) {
        PopCommand.Take take = selection.take(popTimeMs, pop.request().invisibleMs());
        PopCommand command = pop.request().inOrder()
                ? new PopCommand.TakeInOrder(take, pop.request().attempt())
                : take;
        return budgets.withCost(Budget.payer(pop.call()), take, pop.request().attempt(), command.toRecord());
    }

    /**
     * Selects messages, and claims their queues until they are released. A queue that fails is skipped, and its failure
     * is thrown only if nothing is selected.
     */
    private List<PopSelection> choose(PendingPop pop, int maxMessages, int maxBytes) {
        PopRequest request = pop.request();
        List<PopSelection> chosen = new ArrayList<>();
        int remainingMessages = maxMessages;
        int remainingBytes = maxBytes;
        budgets.requireShare(Budget.payer(pop.call()), request.group());
        RuntimeException failure = null;
        for (GroupQueue queue : queues(request)) {
            if (remainingMessages <= 0 || remainingBytes <= 0 || chosen.size() == MAX_QUEUES) {
                break;
            }
            try {
                PopSelection selection = choose(queue, pop, remainingMessages, remainingBytes);
                if (selection != null && remainingMessages < maxMessages && selection.bytes() > remainingBytes) {
                    claimedQueues.remove(queue); // A large message is delivered on its own, by another pop.
                    wakeIfMore(request.group(), request.topic(), List.of(queue));
                    break;
                }
                if (selection != null) {
                    chosen.add(selection);
                    remainingMessages -= selection.entries().size();
                    remainingBytes -= selection.bytes();
                }
            } catch (RuntimeException e) {
                failure = failure instanceof ColdReadException ? failure : e;
                if (!chosen.isEmpty()) {
                    break;
                }
            }
        }
        if (failure != null && chosen.isEmpty()) {
            throw failure;
        }
        return chosen;
    }

    private List<GroupQueue> queues(PopRequest request) {
        return selector.queues(request.group(), request.topic(), request.queueId(), request.inOrder());
    }

    private @Nullable PopSelection choose(GroupQueue queue, PendingPop pop, int remainingMessages, int remainingBytes) {
        if (selector.isUnused(queue) || !claimedQueues.add(queue)) {
            return null;
        }
        boolean kept = false;
        try {
            if (selector.isBlocked(queue, pop.request().attempt())) {
                return null;
            }
            int maxMessages = selector.limit(queue, pop.request(), remainingMessages);
            PopSelection selection = selector.select(queue, pop.filter(), maxMessages, remainingBytes);
            if (selection.advances()) {
                budgets.requireQueueCapacity(Budget.payer(pop.call()), queue);
                kept = true;
            }
            return kept ? selection : null;
        } finally {
            if (!kept) {
                claimedQueues.remove(queue);
            }
        }
    }

    private void waitOrRespond(PendingPop pop) {
        PopRequest request = pop.request();
        pop.delivery().foundNothing();
        if (pop.deadlineMs() <= times.monotonicMs()) {
            pop.outcome().done(request.waitMs() <= 0 ? Empty.NO_MESSAGE : Empty.TIMED_OUT);
            return;
        }
        List<GroupQueue> queues = queues(request);
        long holdMs = selector.holdMs(queues, pop.deadlineMs());
        boolean held = polling.hold(
                request.group(), request.topic(), request.queueId(), holdMs, pop.call(), new QueuePop(pop, List.of()));
        if (!held) {
            pop.outcome().refused(HeldPop.FULL);
            return;
        }
        wakeIfMore(request.group(), request.topic(), queues);
    }

    private void resume(PendingPop pop) {
        PopRequest request = pop.request();
        Refusal refusal = rights.recheck(pop.call(), request.group(), request.topic());
        refusal = refusal == null ? checks.settingsRefusal(request) : refusal;
        if (refusal == null) {
            attempt(pop, 1);
        } else {
            wakeIfMore(request.group(), request.topic(), queues(request));
            pop.outcome().refused(refusal);
        }
    }

    /**
     * Wakes one pop for each queue that has messages. A claimed queue is skipped, because the claiming pop calls this
     * method on release.
     */
    private void wakeIfMore(String group, String topic, List<GroupQueue> queues) {
        for (GroupQueue queue : queues) {
            if (!claimedQueues.contains(queue) && selector.hasMore(queue, "")) {
                polling.wake(group, topic, queue);
            }
        }
    }

    /** Signals that messages of a queue were resolved. If the queue was at its in-flight limit, wakes a pop for it. */
    void resolved(GroupQueue queue, int count) {
        if (pops.inFlight(queue) + count >= selector.limits().maxInFlight()) {
            wakeIfMore(queue.group(), PopTopics.original(queue.group(), queue.topic()), List.of(queue));
        }
    }

    /** Signals that messages of an ordered pop were resolved. The queue is free once the last of them is. */
    void resolvedInOrder(GroupQueue queue) {
        wakeIfMore(queue.group(), PopTopics.original(queue.group(), queue.topic()), List.of(queue));
    }

    /**
     * Signals that the invisible time of an ordered pop has changed, so that a waiting pop recomputes when the queue
     * becomes free.
     */
    void changedInOrder(GroupQueue queue) {
        polling.wake(queue.group(), PopTopics.original(queue.group(), queue.topic()), queue);
    }

    private void release(PopRequest request, List<PopSelection> chosen) {
        List<GroupQueue> queues = chosen.stream().map(PopSelection::queue).toList();
        queues.forEach(claimedQueues::remove);
        wakeIfMore(request.group(), request.topic(), queues);
    }

    private final class QueuePop extends HeldPop {
        private final List<PopSelection> chosen;

        QueuePop(PendingPop pop, List<PopSelection> chosen) {
            super(pop);
            this.chosen = chosen;
        }

        @Override
        void resume() {
            PopService.this.resume(pop);
        }

        @Override
        public void release() {
            PopService.this.release(pop.request(), chosen);
        }

        @Override
        public boolean pause(long delayMs) {
            PopRequest request = pop.request();
            return polling.hold(request.group(), request.topic(), PopPolling.NO_QUEUE, delayMs, pop.call(), this);
        }

        /** An ordered pop does not wait, because it may be the only one that consumes its queue. */
        @Override
        public boolean awaitMore(long maxDelayMs) {
            Delivery.Selection all = selectionOfAll(pop, chosen);
            return !pop.request().inOrder()
                    && chosen.stream().noneMatch(each -> each.remaining() > 0)
                    && Moderation.missing(
                                    all.messages(),
                                    all.bytes(),
                                    pop.request().maxMessages(),
                                    selector.limits().maxBytes())
                            > 0
                    && pause(maxDelayMs);
        }
    }

    /** The callback of a proposal that takes messages. If the proposal grants none, the pop is attempted again. */
    private final class TakeCallback implements Outcome<List<ApplyResult>> {
        private final PendingPop pop;
        private final List<PopSelection> chosen;
        private final long popTimeMs;
        private final int attemptNumber;

        TakeCallback(PendingPop pop, List<PopSelection> chosen, long popTimeMs, int attemptNumber) {
            this.pop = pop;
            this.chosen = chosen;
            this.popTimeMs = popTimeMs;
            this.attemptNumber = attemptNumber;
        }

        @Override
        public void done(List<ApplyResult> results) {
            List<PopSelection> granted = new ArrayList<>();
            for (int i = 0; i < chosen.size(); i++) {
                PopSelection selection = chosen.get(i);
                if (selection.entries().isEmpty()) {
                    continue;
                }
                if (results.get(i) instanceof PopCommand.PoppedInOrder inOrder) {
                    granted.add(selection.delivered(inOrder.deliveries()));
                } else if (results.get(i) instanceof ApplyResult.Applied) {
                    granted.add(selection);
                }
            }
            release(pop.request(), chosen);
            if (!pop.request().inOrder() && !granted.isEmpty()) {
                revival.wakeBy(proposals.clock().time().toRingMs(popTimeMs)
                        + pop.request().invisibleMs());
            }
            runtime.workers().resume(pop.call(), pop.outcome(), () -> deliverOrRetry(granted));
        }

        private void deliverOrRetry(List<PopSelection> granted) {
            if (granted.isEmpty() && pop.isOverdue(times.monotonicMs())) {
                pop.outcome().done(Empty.NO_MATCH);
            } else if (granted.isEmpty()) {
                attempt(pop, attemptNumber + 1);
            } else {
                pop.outcome().done(reader.read(pop.request(), granted, popTimeMs));
            }
        }

        @Override
        public void refused(Refusal refusal) {
            release(pop.request(), chosen);
            pop.outcome().refused(refusal);
        }

        @Override
        public void unknown(String why) {
            release(pop.request(), chosen);
            pop.outcome().unknown(why);
        }
    }
}
