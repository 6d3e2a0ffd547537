package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The receives of one group, and the uses of their handles: "Consumers over gRPC" in docs/guarantees.md. The topic holds
 * each text once. A message is judged only until a reset or a restore may have affected it.
 */
public final class ReceiveModel implements Model {
    /** The time without a working node after which a push consumer may lose its messages. */
    private static final long ABSENCE_MS = 15_000;

    private static final long NEVER = Long.MAX_VALUE;

    /** What a consumer does with a handle. */
    public enum Action {
        ACKNOWLEDGE,
        CHANGE,
        DEAD_LETTER
    }

    /** The response to the use of a handle. */
    public enum Result {
        OK,
        INVALID_HANDLE,
        REJECTED,
        UNKNOWN
    }

    /**
     * A receive that has returned.
     *
     * @param invisibleMs the invisible time, or 0 for a push consumer
     */
    public record Receive(String consumer, long beganMs, long invisibleMs) {}

    /** A message in the response to a receive. */
    public record Delivery(String text, QueueModel.Queue queue, long offset, int attempt, String handle) {}

    /** The other models of a run. */
    public record Context(QueueModel queues, ClockModel clocks, Restores restores, RetentionModel retention) {}

    private record Position(QueueModel.Queue queue, long offset) {}

    private record Link(String consumer, String ring) {}

    /** The beginning of a consumer's latest successful receive in a ring, and the end of its latest absence. */
    private record Contact(long latestMs, long absentMs) {}

    private record Finding(String text, BooleanSupplier excused) {}

    /** A receipt handle. */
    public final class Handle {
        public final Delivery delivery;

        private final Receive receive;
        private final long receivedMs = clock.getAsLong();

        /** The message before it in the same queue and batch. */
        private final @Nullable Handle previous;

        private final List<Action> uses = new ArrayList<>();
        private long validUntilMs;
        private long firstUseMs = NEVER;
        private long replacedMs = NEVER;

        /** The time since which this and all earlier messages of an ordered queue are acknowledged. */
        private long committedMs = NEVER;

        private Handle(Receive receive, Delivery delivery, @Nullable Handle previous) {
            this.receive = receive;
            this.delivery = delivery;
            this.previous = previous;
            validUntilMs = isHeld() ? NEVER : receive.beganMs + receive.invisibleMs;
            handles.computeIfAbsent(delivery.text, absent -> new ArrayList<>()).add(this);
        }

        private boolean isHeld() {
            return receive.invisibleMs == 0 && !uses.contains(Action.CHANGE);
        }

        /** Returns whether the message is certain to be in flight, unless its consumer has ended the delivery. */
        private boolean isValid() {
            return clock.getAsLong() < validUntilMs && !(receive.invisibleMs == 0 && mayHaveLeft(this));
        }

        private boolean followsInBatch(Position earlier) {
            return previous != null
                    && (position(previous.delivery).equals(earlier) || previous.followsInBatch(earlier));
        }

        private boolean isFirstInFlightAt(long atMs) {
            return previous == null || previous.committedMs <= atMs;
        }

        @Override
        public String toString() {
            return "attempt " + delivery.attempt + " of " + delivery.text + " at " + receive.consumer;
        }
    }

    /** One call with a handle. */
    public final class Use {
        private final Handle handle;
        private final Action action;
        private final long invisibleMs;
        private final long beganMs = clock.getAsLong();

        /**
         * Records the beginning of the call.
         *
         * @param invisibleMs the new invisible time of a change
         */
        public Use(Handle handle, Action action, long invisibleMs) {
            this.handle = handle;
            this.action = action;
            this.invisibleMs = invisibleMs;
            handle.uses.add(action);
            handle.firstUseMs = Math.min(handle.firstUseMs, beganMs);
            if (action == Action.CHANGE) {
                handle.validUntilMs = Math.min(handle.validUntilMs, beganMs + invisibleMs);
            } else {
                settlements.merge(position(handle.delivery), 1, Integer::sum);
            }
        }

        /**
         * Records the end of the call, and returns the message's handle afterwards.
         *
         * @param returned the handle in the response to a change
         */
        public Handle ended(Result result, String returned) {
            if (result == Result.OK) {
                return succeeded(returned);
            }
            if (result == Result.INVALID_HANDLE && handle.isValid() && handle.replacedMs == NEVER) {
                refused();
            }
            if (result != Result.UNKNOWN) {
                handle.uses.remove(action);
                settlements.merge(position(handle.delivery), action == Action.CHANGE ? 0 : -1, Integer::sum);
            }
            return handle;
        }

        private void refused() {
            if (handle.uses.size() == 1) {
                forbidIfTimed(handle, "the valid handle of " + handle + " was refused");
            } else if (ordered
                    && handle.uses.stream().allMatch(Action.ACKNOWLEDGE::equals)
                    && handle.isFirstInFlightAt(handle.firstUseMs)) {
                forbidUnlessBehindDeadLetter(handle, "the retried acknowledgement of " + handle + " has failed");
            }
        }

        private Handle succeeded(String returned) {
            // These succeed for a message whose delivery has ended.
            boolean mayRepeat = action == Action.DEAD_LETTER || (ordered && action == Action.ACKNOWLEDGE);
            if (handle.replacedMs <= beganMs && !mayRepeat) {
                forbid(handle, action + " has succeeded with the replaced handle of " + handle);
            }
            if (ordered && action == Action.ACKNOWLEDGE && handle.isFirstInFlightAt(beganMs)) {
                handle.committedMs = Math.min(handle.committedMs, clock.getAsLong());
            }
            Delivery old = handle.delivery;
            if (action != Action.CHANGE || returned.equals(old.handle)) {
                return handle;
            }
            handle.replacedMs = Math.min(handle.replacedMs, clock.getAsLong());
            return new Handle(
                    new Receive(handle.receive.consumer, beganMs, invisibleMs),
                    new Delivery(old.text, old.queue, old.offset, old.attempt, returned),
                    null);
        }
    }

    private final GroupModel.Group group;
    private final boolean ordered;
    private final QueueModel queues;
    private final Context context;
    private final LongSupplier clock;
    private final Map<String, Long> sentMs = new HashMap<>();
    private final Set<String> excluded = new HashSet<>();
    private final Map<String, List<Handle>> handles = new HashMap<>();
    private final Map<Link, Contact> contacts = new HashMap<>();

    /** The number of calls that may have acknowledged each message of an ordered group, or made it a dead letter. */
    private final Map<Position, Integer> settlements = new HashMap<>();

    /** The first delivery of a later message, for messages that no consumer had settled. */
    private final Map<Position, Handle> overtakers = new HashMap<>();

    private final List<Finding> forbidden = new ArrayList<>();

    /** The findings that a dead letter, which has yet to be read, may excuse. */
    private final List<Finding> unexplained = new ArrayList<>();

    public ReceiveModel(GroupModel.Group group, boolean ordered, Context context, LongSupplier clock) {
        this.group = group;
        this.ordered = ordered;
        this.context = context;
        queues = context.queues;
        this.clock = clock;
    }

    /** Records the beginning of a send, and whether its message passes the group's filter. */
    public void sent(String text, boolean matches) {
        sentMs.put(text, clock.getAsLong());
        if (!matches) {
            excluded.add(text);
            group.consumed(text, NEVER);
        }
    }

    /** Records a successful receive in a ring, and returns the handles that its consumer has not seen before. */
    public List<Handle> received(Receive receive, String ring, List<Delivery> deliveries) {
        long nowMs = clock.getAsLong();
        contacts.merge(
                new Link(receive.consumer, ring),
                new Contact(receive.beganMs, nowMs - receive.beganMs >= ABSENCE_MS ? nowMs : -1),
                (before, same) -> new Contact(
                        Math.max(before.latestMs, receive.beganMs),
                        nowMs - before.latestMs >= ABSENCE_MS ? nowMs : before.absentMs));
        List<Handle> fresh = new ArrayList<>();
        Map<QueueModel.Queue, Handle> previous = new HashMap<>();
        for (Delivery delivery : deliveries) {
            List<Handle> others = List.copyOf(handles.getOrDefault(delivery.text, List.of()));
            List<Handle> held = others.stream()
                    .filter(other -> receive.invisibleMs == 0 && other.receive.consumer.equals(receive.consumer))
                    .toList();
            Handle handle = held.stream()
                    .filter(other -> other.delivery.handle.equals(delivery.handle))
                    .findFirst()
                    .orElse(null);
            if (handle == null) {
                // A batch that is sent again leaves out the messages whose invisible time the consumer has changed.
                Handle before = held.stream()
                        .filter(other -> other.delivery.attempt == delivery.attempt)
                        .findFirst()
                        .map(first -> first.previous)
                        .orElse(previous.get(delivery.queue));
                handle = new Handle(receive, delivery, before);
                fresh.add(handle);
                judge(handle, others, deliveries);
            }
            previous.put(delivery.queue, handle);
        }
        return fresh;
    }

    private void judge(Handle handle, List<Handle> others, List<Delivery> response) {
        if (excluded.contains(handle.delivery.text) || !sentMs.containsKey(handle.delivery.text)) {
            forbidden.add(new Finding(handle + " was never sent, or does not pass the filter", () -> false));
        }
        for (Handle other : others) {
            if (other.delivery.handle.equals(handle.delivery.handle)) {
                forbid(handle, handle + " has the handle of " + other);
            } else if (other.delivery.attempt > handle.delivery.attempt && other.receivedMs > handle.receive.beganMs) {
                // An ordered message's attempts start over after a shorter batch, so they do not tell which came last.
                handle.replacedMs = ordered ? handle.replacedMs : clock.getAsLong();
            } else if (other.delivery.attempt < handle.delivery.attempt || other.receivedMs <= handle.receive.beganMs) {
                replace(other, handle);
            }
        }
        if (ordered) {
            judgeOrder(handle, response);
        } else if (deadLetters(handle.delivery.text).stream()
                .anyMatch(dead -> dead.seenMs() <= handle.receive.beganMs)) {
            forbid(handle, handle + " was already a dead letter");
        }
    }

    private void replace(Handle old, Handle next) {
        boolean toHolder = old.isHeld() && old.receive.consumer.equals(next.receive.consumer);
        if (old.replacedMs == NEVER
                && old.isValid()
                && !toHolder
                && old.uses.stream().allMatch(Action.CHANGE::equals)) {
            forbidIfTimed(old, next + " came while " + old + " was hidden");
        }
        if (old.committedMs <= next.receive.beganMs) {
            forbidUnlessBehindDeadLetter(old, next + " came after it and all before it were acknowledged");
        }
        old.replacedMs = Math.min(old.replacedMs, clock.getAsLong());
    }

    /** An earlier message that no consumer has settled must have used up its attempts. */
    private void judgeOrder(Handle handle, List<Delivery> response) {
        Delivery delivery = handle.delivery;
        long nowMs = clock.getAsLong();
        Handle later = overtakers.get(position(delivery));
        if (later != null && later.receivedMs <= handle.receive.beganMs) {
            forbidden.add(new Finding(
                    handle + " came after a later message of its queue",
                    () -> isExcused(handle, nowMs) || isExcused(later, nowMs)));
        }
        for (long offset = 0; offset < delivery.offset; offset++) {
            Position earlier = new Position(delivery.queue, offset);
            if (settlements.getOrDefault(earlier, 0) == 0
                    && response.stream().map(ReceiveModel::position).noneMatch(earlier::equals)
                    && !handle.followsInBatch(earlier)
                    && overtakers.putIfAbsent(earlier, handle) == null) {
                unexplained.add(new Finding(
                        handle + " has overtaken " + earlier,
                        () -> isExcused(handle, nowMs)
                                || hasDeadLetter(earlier::equals, 0, nowMs)
                                || mayBeSkipped(earlier, nowMs)));
            }
        }
    }

    private boolean mayHaveLeft(Handle handle) {
        Contact contact = contacts.get(new Link(handle.receive.consumer, handle.delivery.queue.ring()));
        return contact == null
                || contact.absentMs >= handle.receive.beganMs
                || clock.getAsLong() - contact.latestMs >= ABSENCE_MS;
    }

    private void forbid(Handle handle, String text) {
        long nowMs = clock.getAsLong();
        forbidden.add(new Finding(text, () -> isExcused(handle, nowMs)));
    }

    /** Records a finding that depends on the duration of a handle's invisible time. */
    private void forbidIfTimed(Handle handle, String text) {
        long nowMs = clock.getAsLong();
        // The renewals for a push consumer are not known.
        long leftMs = handle.receive.invisibleMs == 0 ? 1 : handle.validUntilMs - nowMs;
        forbidden.add(new Finding(
                text,
                () -> isExcused(handle, nowMs)
                        || group.mayMiss(handle.delivery.queue, handle.delivery.text, context.retention)
                        || context.clocks.maxJumpMs(handle.delivery.queue.ring(), handle.receive.beganMs, nowMs)
                                >= leftMs));
    }

    /** A batch may begin with a message that its response leaves out, because it is about to become a dead letter. */
    private void forbidUnlessBehindDeadLetter(Handle handle, String text) {
        long nowMs = clock.getAsLong();
        Delivery delivery = handle.delivery;
        unexplained.add(new Finding(
                text,
                () -> isExcused(handle, nowMs)
                        || hasDeadLetter(
                                dead -> dead.queue.equals(delivery.queue) && dead.offset < delivery.offset,
                                handle.receive.beganMs,
                                nowMs)));
    }

    private boolean isExcused(Handle handle, long untilMs) {
        return isExcused(handle.delivery.text, handle.delivery.queue, untilMs);
    }

    private boolean isExcused(String text, QueueModel.Queue queue, long untilMs) {
        long sinceMs = sentMs.getOrDefault(text, 0L);
        return group.firstResetMs(queue.ring(), sinceMs) <= untilMs
                || context.restores.mayHaveLost(queue.ring(), sinceMs, untilMs);
    }

    /** Returns whether such a dead letter was read, or its origin can no longer be found because a topic was deleted. */
    private boolean hasDeadLetter(Predicate<Position> origin, long sinceMs, long foundMs) {
        if (queues.mayBeDeleted(group.topic, foundMs) || queues.mayBeDeleted(group.deadLetterTopic(), foundMs)) {
            return true;
        }
        return queues.messages(group.deadLetterTopic()).stream()
                .filter(dead -> dead.seenMs() >= sinceMs)
                .flatMap(dead -> queues.copies(group.topic, dead.text()).stream())
                .anyMatch(stored -> origin.test(new Position(stored.queue(), stored.offset())));
    }

    private boolean mayBeSkipped(Position position, long atMs) {
        return queues.messages(group.topic).stream()
                .filter(stored -> stored.queue().equals(position.queue) && stored.offset() == position.offset)
                .anyMatch(stored -> group.mayMiss(position.queue, stored.text(), context.retention)
                        || isExcused(stored.text(), position.queue, atMs));
    }

    private List<QueueModel.Stored> deadLetters(String text) {
        return queues.copies(group.deadLetterTopic(), text);
    }

    private static Position position(Delivery delivery) {
        return new Position(delivery.queue, delivery.offset);
    }

    @Override
    public Optional<String> violation() {
        return first(forbidden)
                .or(() -> queues.messages(group.deadLetterTopic()).stream()
                        .filter(dead -> !dead.equals(deadLetters(dead.text()).get(0))
                                && !isExcused(dead.text(), dead.queue(), dead.seenMs()))
                        .map(dead -> dead.text() + " became a dead letter more than once")
                        .findFirst());
    }

    @Override
    public Optional<String> pending() {
        return first(unexplained);
    }

    private static Optional<String> first(List<Finding> findings) {
        findings.removeIf(finding -> finding.excused.getAsBoolean());
        return findings.stream().map(Finding::text).findFirst();
    }
}
