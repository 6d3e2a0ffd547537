package io.ringmq.broker.pop;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.filter.TagFilter;
import io.ringmq.broker.lite.LiteChecks;
import io.ringmq.broker.lite.LiteGroup;
import io.ringmq.broker.lite.LiteState;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.lite.Subscriber;
import io.ringmq.broker.pop.LitePopCommand.Begun;
import io.ringmq.broker.pop.LitePopCommand.Taken;
import io.ringmq.broker.pop.LiteSelector.Selection;
import io.ringmq.broker.pop.PopResult.Empty;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.quota.Delivery;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the pops of groups that consume lite topics, in the same steps as {@link PopService}. A pop names no lite topic: it
 * takes a batch from each of those that have been ready for its client longest. Thread-safe.
 */
final class LitePopService implements DeadlineScheduler.Source {
    /** The maximum number of takes that deliver nothing. The pop then returns empty, and the client pops again. */
    private static final int MAX_TRIES = 64;

    private static final int MAX_RELEASES = 256;

    private final RingServices ring;
    private final LiteView lite;
    private final LiteBatches batches;
    private final LiteSelector selector;
    private final LitePolling polling;
    private final Shared shared;
    private final DeadlineScheduler releases;

    /** The parts that serve all kinds of pops. */
    record Shared(
            PopChecks checks,
            PopBudgets budgets,
            PopReader reader,
            PopClock times,
            PopReplays replays,
            PopLimits limits) {}

    LitePopService(RingServices ring, LiteState state, LiteBatches batches, LitePolling polling, Shared shared) {
        this.ring = ring;
        this.batches = batches;
        this.polling = polling;
        this.shared = shared;
        lite = state.view();
        selector = new LiteSelector(lite, ring.view());
        Proposals proposals = ring.proposals();
        RingRuntime runtime = ring.runtime();
        releases = new DeadlineScheduler(
                "batches of lite topics", proposals, this, proposals.clock(), runtime.timer(), runtime.executor());
        state.onReady(polling::wake);
        batches.onDue(dueMs -> {
            if (proposals.isLeader()) {
                releases.wakeBy(dueMs);
            }
        });
    }

    void leaderStarted() {
        if (batches.count() > 0) {
            releases.leaderStarted();
        }
    }

    @Override
    public long earliestMs() {
        return batches.earliestDueMs();
    }

    @Override
    public DeadlineScheduler.Round poll(long nowMs) {
        return new DeadlineScheduler.Round(
                batches.releases(nowMs, MAX_RELEASES).stream()
                        .map(StateCommand::toRecord)
                        .toList(),
                results -> {});
    }

    void serve(Call call, PopRequest request, Outcome<PopResult> outcome, long holdMs) {
        LiteGroup _ = LiteChecks.requireBound(lite, ring.view(), request.group(), request.topic());
        Delivery delivery =
                new Delivery(ring.throttle(), ring.runtime(), call, request.group(), request.topic(), holdMs);
        shared.replays.holders().onPop(request);
        attempt(
                new PendingPop(call, request, outcome, TagFilter.ALL, shared.times.monotonicMs() + holdMs, delivery),
                1);
    }

    private @Nullable Subscriber subscriber(PendingPop pop) {
        LiteGroup group = lite.group(pop.request().group());
        boolean isBound =
                group != null && group.parent().name().equals(pop.request().topic());
        return group != null && isBound ? group.subscriberOf(pop.request().subscriber()) : null;
    }

    private void attempt(PendingPop pop, int number) {
        Runnable taking = () -> take(pop, number);
        Consumer<Runnable> onWorker = task -> ring.runtime().workers().resume(pop.call(), pop.outcome(), task);
        Runnable selection = () -> {
            if (shared.replays.serve(pop, onWorker, taking)) {
                wakeIfMore(pop);
            } else {
                taking.run();
            }
        };
        pop.delivery().select(selection, new LitePop(pop, () -> {})::retry);
    }

    /** Takes no message before the gate has admitted it, because its invisible time would run during a wait. */
    private void take(PendingPop pop, int number) {
        Subscriber subscriber = subscriber(pop);
        List<Selection> chosen = subscriber == null ? List.of() : select(pop, subscriber);
        if (subscriber == null || chosen.isEmpty()) {
            waitOrRespond(pop);
            return;
        }
        Take take = new Take(pop, subscriber, chosen, number);
        wakeIfMore(pop);
        if (pop.delivery().admit(take.forGate(), new LitePop(pop, take::giveBack))) {
            try {
                ring.proposals().propose(List.of(take.record()), take);
            } catch (RuntimeException e) {
                take.giveBack();
                throw e;
            }
        }
    }

    private List<Selection> select(PendingPop pop, Subscriber subscriber) {
        subscriber.seen(shared.times.monotonicMs());
        shared.budgets.requireShare(Budget.payer(pop.call()), pop.request().group());
        return selector.select(
                subscriber,
                Math.min(pop.request().maxMessages(), pop.delivery().maxMessages()),
                Math.min(shared.limits.maxBytes(), pop.delivery().maxBytes()),
                others -> wake(subscriber.group(), others));
    }

    private void waitOrRespond(PendingPop pop) {
        pop.delivery().foundNothing();
        long holdMs = pop.deadlineMs() - shared.times.monotonicMs();
        if (holdMs <= 0) {
            pop.outcome().done(pop.request().waitMs() <= 0 ? Empty.NO_MESSAGE : Empty.TIMED_OUT);
        } else if (polling.hold(pop, holdMs, new LitePop(pop, () -> {}))) {
            wakeIfMore(pop);
        } else {
            pop.outcome().refused(HeldPop.FULL);
        }
    }

    /** Wakes a pop of the same subscriber if a lite topic is ready. A claimed one is left to the pop that claims it. */
    private void wakeIfMore(PendingPop pop) {
        Subscriber subscriber = subscriber(pop);
        if (subscriber != null && polling.isWaiting(subscriber) && selector.hasMore(subscriber)) {
            polling.wake(subscriber);
        }
    }

    private void wake(LiteGroup group, List<Long> subscribers) {
        for (long number : subscribers) {
            Subscriber subscriber = group.subscriber(number);
            if (subscriber != null) {
                polling.wake(subscriber);
            }
        }
    }

    private final class LitePop extends HeldPop {
        private final Runnable release;

        LitePop(PendingPop pop, Runnable release) {
            super(pop);
            this.release = release;
        }

        @Override
        void resume() {
            Refusal refusal = ring.rights()
                    .recheck(pop.call(), pop.request().group(), pop.request().topic());
            refusal = refusal == null ? ring.proposals().notLeading() : refusal;
            refusal = refusal == null ? shared.checks.settingsRefusal(pop.request()) : refusal;
            if (refusal == null) {
                attempt(pop, 1);
            } else {
                wakeIfMore(pop);
                pop.outcome().refused(refusal);
            }
        }

        @Override
        public void release() {
            release.run();
        }

        @Override
        public boolean pause(long delayMs) {
            return polling.pause(pop, delayMs, this);
        }
    }

    /** The selections of one attempt, and the callback of their proposal. If it grants none, the pop is attempted again. */
    private final class Take implements Outcome<List<ApplyResult>> {
        private final PendingPop pop;
        private final LiteGroup group;
        private final List<Selection> chosen;
        private final int number;
        private final long popTimeMs = shared.times.nextMs();

        Take(PendingPop pop, Subscriber subscriber, List<Selection> chosen, int number) {
            this.pop = pop;
            this.chosen = chosen;
            this.number = number;
            group = subscriber.group();
        }

        Delivery.Selection forGate() {
            return PopService.selectionOf(
                    pop,
                    chosen.stream()
                            .flatMap(selection -> selection.entries().stream())
                            .toList());
        }

        ProposedRecord record() {
            PopRequest request = pop.request();
            LitePopCommand.Take take = new LitePopCommand.Take(
                    group.parent().id(),
                    group.name(),
                    request.subscriber(),
                    request.attempt(),
                    !request.holder().isEmpty(),
                    popTimeMs,
                    request.invisibleMs(),
                    chosen.stream().map(Selection::part).toList());
            return shared.budgets.withCost(Budget.payer(pop.call()), take);
        }

        void giveBack() {
            chosen.forEach(this::giveBack);
        }

        /** Other pops have skipped a claimed lite topic, so they must learn that it is still ready. */
        private void giveBack(Selection selection) {
            selector.release(group, selection);
            wake(group, selection.subscribers());
        }

        @Override
        public void done(List<ApplyResult> results) {
            List<Optional<Begun>> parts = ((Taken) results.get(0)).parts();
            List<PopSelection> granted = new ArrayList<>();
            for (int i = 0; i < chosen.size(); i++) {
                Selection selection = chosen.get(i);
                parts.get(i)
                        .ifPresentOrElse(
                                begun -> {
                                    selector.release(group, selection);
                                    granted.add(granted(selection, begun));
                                },
                                () -> giveBack(selection));
            }
            ring.runtime().workers().resume(pop.call(), pop.outcome(), () -> deliverOrRetry(granted));
        }

        private PopSelection granted(Selection selection, Begun begun) {
            List<QueueEntry> entries = IntStream.range(0, selection.entries().size())
                    .mapToObj(i -> LiteSelector.renumbered(selection.entries().get(i), begun.startOffset() + i))
                    .toList();
            GroupQueue queue = new GroupQueue(group.name(), group.parent().name(), begun.queueId());
            return new PopSelection(queue, -1, -1, entries, 0, begun.deliveries());
        }

        private void deliverOrRetry(List<PopSelection> granted) {
            if (!granted.isEmpty()) {
                pop.outcome().done(shared.reader.read(pop.request(), granted, popTimeMs));
            } else if (number == MAX_TRIES || pop.isOverdue(shared.times.monotonicMs())) {
                pop.outcome().done(Empty.NO_MATCH);
            } else {
                attempt(pop, number + 1);
            }
        }

        @Override
        public void refused(Refusal refusal) {
            giveBack();
            pop.outcome().refused(refusal);
        }

        @Override
        public void unknown(String why) {
            giveBack();
            pop.outcome().unknown(why);
        }
    }
}
