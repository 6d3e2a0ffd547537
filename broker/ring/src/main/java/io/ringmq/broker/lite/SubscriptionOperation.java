package io.ringmq.broker.lite;

import io.ringmq.broker.call.Admission;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.lite.LiteCommand.Action;
import io.ringmq.broker.lite.LiteCommand.Start;
import io.ringmq.broker.lite.LiteCommand.Subscribe;
import io.ringmq.broker.lite.LiteCommand.Subscribed;
import io.ringmq.broker.lite.SubscriptionRequest.Kind;
import io.ringmq.broker.lite.SubscriptionRequest.Result;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.body.HeartbeatBodies;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.NameHash;
import io.ringmq.remoting.transport.Lane;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the subscriptions of a client, on the leader. Only differences enter the log, so a complete set that has not
 * changed writes nothing. A request is safe to repeat. Reads the store, so it must run on a worker thread.
 */
final class SubscriptionOperation implements Operation<SubscriptionRequest, Result> {
    /** The maximum number of names in one log entry. */
    static final int MAX_NAMES = 500;

    /** The number of names that all requests together have in the log entries in flight, behind which sends wait. */
    static final int MAX_NAMES_IN_FLIGHT = 4 * MAX_NAMES;

    /** Clients list a name only after the response to its addition, so a complete set may lack one that is this young. */
    static final long YOUNG_MS = 10_000;

    private final Proposals proposals;
    private final RingView view;
    private final LiteView lite;
    private final LiteBudget budget;
    private final RingRuntime runtime;
    private final Admission admission;

    SubscriptionOperation(Proposals proposals, RingView view, LiteView lite, LiteBudget budget, RingRuntime runtime) {
        this.proposals = proposals;
        this.view = view;
        this.lite = lite;
        this.budget = budget;
        this.runtime = runtime;
        admission = Admission.atLeader(
                Lane.SUBSCRIPTIONS,
                MAX_NAMES_IN_FLIGHT,
                proposals::notLeading,
                runtime.uptimeMs(),
                runtime.workers(),
                runtime.timer());
    }

    @Override
    public void run(Call call, SubscriptionRequest request, Outcome<Result> outcome) {
        if (request.clientId().isEmpty()
                || request.clientId().length() > HeartbeatBodies.HeartbeatBody.MAX_CLIENT_ID_CHARS) {
            throw new RefusedException(
                    Reason.INVALID,
                    "a client id has 1 to " + HeartbeatBodies.HeartbeatBody.MAX_CLIENT_ID_CHARS + " characters");
        }
        Set<String> names = new LinkedHashSet<>(request.names());
        names.forEach(LiteChecks::requireName);
        if (!proposals.meets(() -> LiteChecks.requireBound(lite, view, request.group(), request.topic()), outcome)) {
            return;
        }
        LiteGroup group = LiteChecks.requireBound(lite, view, request.group(), request.topic());
        if (group.settings.isWildcard() && request.kind() == Kind.ADD) {
            throw new RefusedException(
                    Reason.INVALID,
                    "group " + group.name() + " receives all lite topics; its clients subscribe to none");
        }
        // A complete set may hold what a higher quota has admitted.
        if (names.size() > (request.kind() == Kind.ADD ? group.settings.quota() : LiteSettings.MAX_QUOTA)) {
            throw new RefusedException(Reason.TOO_MANY_SUBSCRIPTIONS, LiteSubscriptions.overQuota(group));
        }
        Subscriber subscriber = group.byClientId.get(request.clientId());
        if (subscriber != null) {
            subscriber.seen(runtime.uptimeMs().getAsLong());
        }
        if (request.kind() == Kind.REPLACE && hasExactly(subscriber, group.settings.isWildcard() ? Set.of() : names)) {
            outcome.done(new Result(List.of()));
            return;
        }
        long arrivedMs = proposals.clock().millis();
        admission.submit(
                call,
                /* isCostly= */ true,
                outcome,
                permit -> {
                    Plan plan = new Plan(request, group, names, arrivedMs);
                    permit.hold(
                            plan.largestStep(), outcome, held -> new Change(call, group, plan.steps, held).proceed());
                });
    }

    private static boolean hasExactly(@Nullable Subscriber subscriber, Set<String> names) {
        return subscriber == null
                ? names.isEmpty()
                : subscriber.count == names.size()
                        && subscriber.hash
                                == names.stream().mapToLong(NameHash::of).sum();
    }

    /** The log entries of one request. */
    private final class Plan {
        final Deque<Subscribe> steps = new ArrayDeque<>();
        private final SubscriptionRequest request;
        private final LiteGroup group;

        Plan(SubscriptionRequest request, LiteGroup group, Set<String> names, long arrivedMs) {
            this.request = request;
            this.group = group;
            Subscriber subscriber = group.byClientId.get(request.clientId());
            switch (request.kind()) {
                case ADD -> add(Action.ADD, names);
                case REMOVE -> add(Action.REMOVE, names);
                case REMOVE_ALL -> add(Action.DROP, stored(subscriber).keySet());
                case REPLACE -> replace(subscriber, group.settings.isWildcard() ? Set.of() : names, arrivedMs);
            }
        }

        int largestStep() {
            return steps.stream().mapToInt(step -> step.names().size()).max().orElse(1);
        }

        private Map<String, Long> stored(@Nullable Subscriber subscriber) {
            return subscriber == null ? Map.of() : lite.subscriptions(subscriber, LiteSettings.MAX_QUOTA);
        }

        private void replace(@Nullable Subscriber subscriber, Set<String> names, long arrivedMs) {
            Map<String, Long> sinceMs = stored(subscriber);
            add(
                    Action.DROP,
                    sinceMs.entrySet().stream()
                            .filter(old -> !names.contains(old.getKey()) && arrivedMs - old.getValue() >= YOUNG_MS)
                            .map(Map.Entry::getKey)
                            .toList());
            // A full budget still admits the lite topics that have messages, so they come first.
            Map<Boolean, List<String>> missing = names.stream()
                    .filter(name -> !sinceMs.containsKey(name))
                    .collect(Collectors.partitioningBy(name -> lite.hasMessages(group.parent(), name)));
            add(Action.RESTORE, missing.getOrDefault(true, List.of()));
            add(Action.RESTORE, missing.getOrDefault(false, List.of()));
        }

        private void add(Action action, Collection<String> names) {
            List<String> all = List.copyOf(names);
            for (int from = 0; from < all.size(); from += MAX_NAMES) {
                steps.add(new Subscribe(
                        group.parent().id(),
                        group.name(),
                        request.clientId(),
                        action,
                        action == Action.ADD ? request.start() : Start.PROGRESS,
                        proposals.clock().millis(),
                        all.subList(from, Math.min(all.size(), from + MAX_NAMES))));
            }
        }
    }

    /** Proposes the entries of one request, one after another. */
    private final class Change {
        private final Call call;
        private final LiteGroup group;
        private final Deque<Subscribe> steps;
        private final Outcome<Result> outcome;
        private final List<String> evicted = new ArrayList<>();
        private @Nullable String overLimit;

        Change(Call call, LiteGroup group, Deque<Subscribe> steps, Outcome<Result> outcome) {
            this.call = call;
            this.group = group;
            this.steps = steps;
            this.outcome = outcome;
        }

        void proceed() {
            Subscribe step = steps.poll();
            if (step == null && overLimit != null) {
                throw new RefusedException(Reason.TOO_MANY_SUBSCRIPTIONS, overLimit);
            }
            if (step == null) {
                outcome.done(new Result(evicted));
                return;
            }
            boolean adds = step.action() == Action.ADD || step.action() == Action.RESTORE;
            ProposedRecord record = adds ? budget.withCost(call, group, step) : step.toRecord();
            proposals.propose(List.of(record), outcome.after(results -> applied(results.get(0))));
        }

        private void applied(ApplyResult result) {
            if (result instanceof ApplyResult.Rejected rejected) {
                throw new RefusedException(Reason.UNKNOWN_TOPIC, rejected.detail());
            }
            Subscribed subscribed = (Subscribed) result;
            evicted.addAll(subscribed.taken());
            overLimit = overLimit == null ? subscribed.overLimit() : overLimit;
            if (steps.isEmpty()) {
                proceed();
            } else {
                runtime.workers().resume(call, outcome, this::proceed);
            }
        }
    }
}
