package io.ringmq.simulation.model;

import io.ringmq.simulation.model.LiteHistory.Request;
import io.ringmq.simulation.model.ReceiveModel.Receive;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The subscriptions of one group's clients to the lite topics of a parent that is in a single ring. */
public final class LiteSubscriptionModel implements Model {
    /** What a request does with its names. A client that stops has an empty complete set. */
    public enum Kind {
        ADD,
        REMOVE,
        COMPLETE_SET
    }

    private record Change(String consumer, Kind kind, Set<String> names, Request request) {}

    private record Finding(String text, BooleanSupplier holds) {}

    private final String group;
    private final boolean exclusive;
    private final LiteHistory history;
    private final LiteMoves moves;
    private final List<Change> changes = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    public LiteSubscriptionModel(String group, boolean exclusive, LiteHistory history, LiteMoves moves) {
        this.group = group;
        this.exclusive = exclusive;
        this.history = history;
        this.moves = moves;
    }

    /** Records the beginning of a request. */
    public Request begin(String consumer, Kind kind, Set<String> names) {
        Request request = history.begin();
        changes.add(new Change(consumer, kind, Set.copyOf(names), request));
        return request;
    }

    /** Records that a receive has taken a batch. Push consumers are left out, because they may get an older batch. */
    public void received(Receive receive, String name) {
        long nowMs = history.nowMs();
        String consumer = receive.consumer();
        findings.add(new Finding(
                consumer + " has received from " + name + " without a subscription",
                () -> changes.stream()
                        .filter(change -> change.consumer.equals(consumer)
                                && change.kind != Kind.REMOVE
                                && change.names.contains(name)
                                && change.request.beganMs <= nowMs)
                        .allMatch(change -> isUndone(change, name, receive.beganMs(), nowMs))));
        findings.add(new Finding(
                consumer + " has received from " + name + ", which belongs to another client",
                () -> exclusive
                        && changes.stream()
                                .anyMatch(change -> !change.consumer.equals(consumer)
                                        && lasts(change, name, receive.beganMs(), nowMs))));
    }

    /** Returns whether a client is certain to have a subscription. */
    public boolean isSubscribed(String consumer, String name) {
        long nowMs = history.nowMs();
        return changes.stream()
                .anyMatch(change -> change.consumer.equals(consumer) && lasts(change, name, nowMs, nowMs));
    }

    private boolean removes(Change change, String consumer, String name) {
        return change.names.contains(name)
                && (change.consumer.equals(consumer)
                        ? change.kind == Kind.REMOVE
                        : exclusive && change.kind == Kind.ADD);
    }

    /** Returns whether the subscription that a request may have made is certain to be gone throughout an interval. */
    private boolean isUndone(Change made, String name, long fromMs, long toMs) {
        return changes.stream()
                .anyMatch(later -> removes(later, made.consumer, name)
                        && later.request.beganMs >= made.request.endedMs
                        && later.request.hasSucceededBy(fromMs)
                        && !history.context.restores().mayHaveLost(later.request.beganMs, toMs));
    }

    /** Returns whether a request has made a subscription that is certain to exist throughout an interval. */
    private boolean lasts(Change made, String name, long fromMs, long toMs) {
        long sinceMs = made.request.beganMs;
        return made.kind == Kind.ADD
                && made.names.contains(name)
                && made.request.hasSucceededBy(fromMs)
                && !moves.mayBeDeleted(sinceMs, toMs)
                && !history.context.queues().mayBeDeleted(history.topic, sinceMs)
                && !history.context.restores().mayHaveLost(sinceMs, made.request.endedMs)
                && changes.stream()
                        .filter(other -> other.request.overlaps(sinceMs, toMs))
                        .noneMatch(other -> removes(other, made.consumer, name)
                                || (other.kind == Kind.COMPLETE_SET
                                        && other.consumer.equals(made.consumer)
                                        && !other.names.contains(name)));
    }

    @Override
    public Optional<String> violation() {
        findings.removeIf(finding -> !finding.holds.getAsBoolean());
        return findings.stream().map(finding -> group + ": " + finding.text).findFirst();
    }

    @Override
    public Optional<String> pending() {
        return Optional.empty();
    }
}
