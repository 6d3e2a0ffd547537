package io.ringmq.simulation.model;

import static io.ringmq.simulation.model.LiteHistory.NEVER;

import io.ringmq.simulation.model.LiteHistory.Request;
import io.ringmq.simulation.model.QueueModel.Stored;
import io.ringmq.simulation.model.ReceiveModel.Receive;
import io.ringmq.simulation.model.ReceiveModel.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What one group receives from lite topics: "Lite topics" in docs/guarantees.md. */
public final class LiteModel implements Model {
    /** The time without a working node after which a push consumer may lose its messages. */
    private static final long ABSENCE_MS = 15_000;

    /** The time within which a waiting consumer of a healthy ring gets a message, including its pauses. */
    private static final long PROMPT_MS = 6_000;

    /** What a consumer does with a handle. */
    public enum Action {
        ACKNOWLEDGE,
        CHANGE,
        SUSPEND,
        DEAD_LETTER
    }

    /**
     * A message in the response to a receive.
     *
     * @param offset the offset in its lite topic
     * @param batch what the handles of one batch share
     */
    public record Delivery(String text, String ring, String name, long offset, int attempt, String batch) {}

    private record Link(String consumer, String ring) {}

    /** The beginning of a consumer's latest successful receive in a ring, and the end of its latest absence. */
    private record Contact(long latestMs, long absentMs) {}

    private record Finding(String text, BooleanSupplier excused) {}

    /** The messages of one lite topic that a consumer has received together. */
    private final class Batch {
        final Receive receive;
        final Delivery first;
        final long receivedMs = history.nowMs();
        final List<Handle> handles = new ArrayList<>();

        /** The changes of invisible times that may have taken effect, or still may. */
        int changes;

        boolean isSuspended;

        Batch(Receive receive, Delivery first) {
            this.receive = receive;
            this.first = first;
        }

        boolean isHeld() {
            return receive.invisibleMs() == 0;
        }

        /** A push consumer may be given a batch that one of its earlier receives has taken. */
        long takenFromMs() {
            return isHeld() ? startedMs.getOrDefault(receive.consumer(), 0L) : receive.beganMs();
        }

        boolean isInFlight() {
            return handles.stream().anyMatch(handle -> !handle.isSettling && history.nowMs() < handle.hiddenUntilMs)
                    && !(isHeld() && mayHaveLeft(this));
        }

        boolean has(String text) {
            return handles.stream().anyMatch(handle -> handle.delivery.text.equals(text));
        }

        @Override
        public String toString() {
            return handles.stream().map(handle -> handle.delivery.text).toList() + " at " + receive.consumer();
        }
    }

    /** A message in a batch. */
    public static final class Handle {
        public final Delivery delivery;
        private final Batch batch;
        private long hiddenUntilMs;
        private boolean isSettling;

        /** The beginning of the first acknowledgement that may have taken effect, and the end of the first that has. */
        private long acknowledgingMs = NEVER;

        private long acknowledgedMs = NEVER;

        private Handle(Batch batch, Delivery delivery) {
            this.batch = batch;
            this.delivery = delivery;
            hiddenUntilMs = batch.isHeld() ? NEVER : batch.receive.beganMs() + batch.receive.invisibleMs();
        }

        /** Returns the time since which this message and all before it in its batch are acknowledged. */
        private long finishedMs() {
            return batch.handles.stream()
                    .filter(other -> other.delivery.offset <= delivery.offset)
                    .mapToLong(other -> other.acknowledgedMs)
                    .reduce(0, Math::max);
        }

        @Override
        public String toString() {
            return "attempt " + delivery.attempt + " of " + delivery.text + " at " + batch.receive.consumer();
        }
    }

    /** One call with a handle. */
    public final class Use {
        private final Handle handle;
        private final Action action;
        private final long untilMs;
        private final long earlierAcknowledgingMs;
        private final List<Handle> changed;

        /**
         * Records the beginning of the call. A handle has one call at a time.
         *
         * @param invisibleMs the new invisible time of a change or a suspension
         */
        public Use(Handle handle, Action action, long invisibleMs) {
            this.handle = handle;
            this.action = action;
            untilMs = history.nowMs() + invisibleMs;
            earlierAcknowledgingMs = handle.acknowledgingMs;
            changed = switch (action) {
                case SUSPEND -> handle.batch.handles;
                case CHANGE -> List.of(handle);
                case ACKNOWLEDGE, DEAD_LETTER -> List.of();
            };
            changed.forEach(each -> each.hiddenUntilMs = Math.min(each.hiddenUntilMs, untilMs));
            handle.batch.changes += changed.isEmpty() ? 0 : 1;
            handle.isSettling |= changed.isEmpty();
            if (action == Action.ACKNOWLEDGE) {
                handle.acknowledgingMs = Math.min(handle.acknowledgingMs, history.nowMs());
            }
        }

        public void ended(Result result) {
            Batch batch = handle.batch;
            if (result == Result.OK && action == Action.ACKNOWLEDGE) {
                handle.acknowledgedMs = Math.min(handle.acknowledgedMs, history.nowMs());
            } else if (result == Result.OK) {
                batch.isSuspended |= action == Action.SUSPEND;
                changed.forEach(each -> each.hiddenUntilMs = batch.changes == 1 ? untilMs : each.hiddenUntilMs);
            } else if (result == Result.REJECTED) {
                handle.acknowledgingMs = earlierAcknowledgingMs;
            } else if (result == Result.INVALID_HANDLE) {
                if (batch.isInFlight() && earlierAcknowledgingMs == NEVER && action == Action.ACKNOWLEDGE) {
                    forbidWhileInFlight(batch, "the valid handle of " + handle + " was refused");
                }
                // A node repeats an acknowledgement whose outcome it does not know, and only the repetition is refused.
                handle.acknowledgingMs = isDisturbed.getAsBoolean() ? handle.acknowledgingMs : earlierAcknowledgingMs;
            }
        }
    }

    public final LiteMoves moves;
    private final String group;
    private final LiteHistory history;
    private final BooleanSupplier isDisturbed;
    private final Map<List<String>, Batch> batches = new LinkedHashMap<>();
    private final Map<String, List<Handle>> handles = new HashMap<>();
    private final Map<Link, Contact> contacts = new HashMap<>();
    private final Map<String, Long> startedMs = new HashMap<>();
    private final Map<String, Request> awaited = new LinkedHashMap<>();
    private final List<Finding> forbidden = new ArrayList<>();

    /**
     * Creates the model of a group.
     *
     * @param isDisturbed whether a response may have been lost so far
     */
    public LiteModel(String group, LiteHistory history, BooleanSupplier isDisturbed) {
        this.group = group;
        this.history = history;
        this.isDisturbed = isDisturbed;
        moves = new LiteMoves(history);
    }

    /** Records the start of a consumer. */
    public void started(String consumer) {
        startedMs.put(consumer, history.nowMs());
    }

    /** Records that a consumer stops, which may release its messages. */
    public void stopped(String consumer) {
        contacts.keySet().removeIf(link -> link.consumer.equals(consumer));
        startedMs.remove(consumer);
    }

    /** Demands that a message arrives without delay, because the group has no backlog and its consumers are waiting. */
    public void await(String text) {
        awaited.put(text, history.send(text).request());
    }

    /** Records a successful receive in a ring, and returns the handles that its consumer has not seen before. */
    public List<Handle> received(Receive receive, String ring, List<Delivery> deliveries) {
        long nowMs = history.nowMs();
        contacts.merge(
                new Link(receive.consumer(), ring),
                new Contact(receive.beganMs(), nowMs - receive.beganMs() >= ABSENCE_MS ? nowMs : -1),
                (before, same) -> new Contact(
                        Math.max(before.latestMs, receive.beganMs()),
                        nowMs - before.latestMs >= ABSENCE_MS ? nowMs : before.absentMs));
        List<Handle> fresh = new ArrayList<>();
        for (Delivery delivery : deliveries) {
            if (history.wasSentTo(delivery.name, delivery.text)) {
                add(receive, delivery).ifPresent(fresh::add);
            } else {
                forbidden.add(new Finding(delivery.text + " was not sent to " + delivery.name, () -> false));
            }
        }
        fresh.stream().map(handle -> handle.batch).distinct().forEach(this::judge);
        fresh.forEach(this::judgeAttempt);
        return fresh;
    }

    private Optional<Handle> add(Receive receive, Delivery delivery) {
        Batch batch = batches.computeIfAbsent(
                List.of(receive.consumer(), delivery.batch, delivery.name), absent -> new Batch(receive, delivery));
        if (batch.handles.stream().anyMatch(known -> known.delivery.offset == delivery.offset)) {
            return Optional.empty();
        }
        Handle handle = new Handle(batch, delivery);
        if (batch.handles.stream().anyMatch(before -> before.delivery.offset > delivery.offset)) {
            forbidden.add(new Finding(handle + " came after a later message of its batch", () -> false));
        }
        batch.handles.add(handle);
        handles.computeIfAbsent(delivery.text, absent -> new ArrayList<>()).add(handle);
        return Optional.of(handle);
    }

    private void judge(Batch batch) {
        for (Batch other : batches.values()) {
            if (other.equals(batch)
                    || !other.first.ring.equals(batch.first.ring)
                    || !other.first.name.equals(batch.first.name)) {
                continue;
            }
            boolean isLater = other.receivedMs <= batch.receive.beganMs();
            if (other.isInFlight() && isLater) {
                forbidWhileInFlight(other, batch + " came while " + other + " was in flight");
            } else if (other.isInFlight() && batch.isInFlight()) {
                Batch older = other.receive.beganMs() < batch.receive.beganMs() ? other : batch;
                forbidWhileInFlight(older, batch + " and " + other + " are both in flight");
            }
            if (isLater && batch.first.offset < other.first.offset) {
                forbidUnlessMoved(other, batch, batch + " came after " + other);
            }
        }
    }

    private void judgeAttempt(Handle handle) {
        Batch batch = handle.batch;
        List<Handle> others = handlesOf(handle.delivery.text, handle.delivery.ring).stream()
                .filter(other -> !other.batch.equals(batch))
                .toList();
        for (Handle other : others) {
            // A suspended attempt does not count, and neither does one that waits behind a longer invisible time.
            int least = other.delivery.attempt + (other.batch.changes == 0 ? 1 : 0);
            if (other.finishedMs() <= batch.receive.beganMs()) {
                forbidUnlessMoved(other.batch, batch, handle + " came after it and all before it were acknowledged");
            } else if (other.batch.receivedMs <= batch.receive.beganMs() && handle.delivery.attempt < least) {
                forbidUnlessMoved(other.batch, batch, handle + " came after " + other);
            }
        }
        if (!isDisturbed.getAsBoolean()) {
            // The response to a suspension may still be under way, so the attempts are counted later.
            forbidden.add(new Finding(
                    handle + " counts more attempts than there were",
                    () -> handle.delivery.attempt
                            <= 1
                                    + handlesOf(handle.delivery.text, handle.delivery.ring).stream()
                                            .filter(other -> !other.equals(handle)
                                                    && (!other.batch.isSuspended || other.batch.changes > 1))
                                            .count()));
        }
    }

    private List<Handle> handlesOf(String text, String ring) {
        return handles.getOrDefault(text, List.of()).stream()
                .filter(handle -> handle.delivery.ring.equals(ring))
                .toList();
    }

    private boolean mayHaveLeft(Batch batch) {
        Contact contact = contacts.get(new Link(batch.receive.consumer(), batch.first.ring));
        return contact == null
                || !startedMs.containsKey(batch.receive.consumer())
                || contact.absentMs >= batch.receive.beganMs()
                || history.nowMs() - contact.latestMs >= ABSENCE_MS;
    }

    private void forbidWhileInFlight(Batch batch, String text) {
        long nowMs = history.nowMs();
        long fromMs = batch.receive.beganMs();
        Delivery first = batch.first;
        forbidden.add(new Finding(
                text,
                () -> history.isUncertain(first.ring, first.text, nowMs)
                        || moves.mayHaveDiscarded(first.ring, first.name, fromMs, nowMs)
                        || history.context.retention().isLost(first.text)
                        || history.context.clocks().maxJumpMs(first.ring, fromMs, nowMs) > 0));
    }

    /** Offsets start over in a lite topic that has lost all its messages. */
    private void forbidUnlessMoved(Batch earlier, Batch later, String text) {
        long nowMs = history.nowMs();
        long takenFromMs = earlier.takenFromMs();
        Delivery first = earlier.first;
        forbidden.add(new Finding(
                text,
                () -> history.isUncertain(first.ring, first.text, nowMs)
                        || history.isUncertain(first.ring, later.first.text, nowMs)
                        || moves.mayHaveMoved(first.ring, first.name, takenFromMs, nowMs)
                        || (history.mayBeGone(first.ring, first.text, nowMs) && isSentLater(later.first, first))));
    }

    private boolean isSentLater(Delivery one, Delivery other) {
        return !one.text.equals(other.text)
                && history.send(one.text).request().endedMs
                        >= history.send(other.text).request().beganMs;
    }

    @Override
    public Optional<String> violation() {
        forbidden.removeIf(finding -> finding.excused.getAsBoolean());
        return forbidden.stream()
                .map(Finding::text)
                .findFirst()
                .or(this::late)
                .or(this::repeatedDeadLetter)
                .map(text -> group + ": " + text);
    }

    private Optional<String> late() {
        return awaited.entrySet().stream()
                .filter(send -> send.getValue().hasSucceededBy(arrivalMs(send.getKey()) - PROMPT_MS))
                .map(send -> "no waiting consumer was woken for " + send.getKey())
                .findFirst();
    }

    /** Returns the present time for a message that has not arrived. */
    private long arrivalMs(String text) {
        return handles.containsKey(text) ? handles.get(text).get(0).batch.receivedMs : history.nowMs();
    }

    private Optional<String> repeatedDeadLetter() {
        for (Stored dead : history.context.queues().messages(deadLetterTopic())) {
            String ring = dead.queue().ring();
            LiteHistory.Send send = history.send(dead.text());
            if (!dead.equals(deadLetters(ring, dead.text()).get(0))
                    && !history.isUncertain(ring, dead.text(), dead.seenMs())
                    && !moves.mayHaveMoved(ring, send.name(), send.request().beganMs, dead.seenMs())) {
                return Optional.of(dead.text() + " became a dead letter more than once");
            }
        }
        return Optional.empty();
    }

    public String deadLetterTopic() {
        return "%DLQ%" + group;
    }

    private List<Stored> deadLetters(String ring, String text) {
        return history.context.queues().copies(deadLetterTopic(), text).stream()
                .filter(dead -> dead.queue().ring().equals(ring))
                .toList();
    }

    /** These findings need the content of the parent and the dead letters, which may have yet to be read. */
    @Override
    public Optional<String> pending() {
        return history.context.queues().messages(history.topic).stream()
                .filter(this::isUnfinished)
                .map(message -> "has not consumed " + message)
                .findFirst()
                .or(() -> batches.values().stream()
                        .flatMap(batch -> batch.handles.stream())
                        .flatMap(handle -> misplaced(handle).stream())
                        .findFirst())
                .map(text -> group + ": " + text);
    }

    private boolean isUnfinished(Stored message) {
        long sinceMs = moves.dueSinceMs(message);
        return !isSettled(message, sinceMs, history.nowMs())
                && !moves.mayStaySkipped(message, sinceMs)
                && !mayMiss(message, history.nowMs());
    }

    /** A message that was deleted after the group had finished it is missed only if a request has moved the group back. */
    private boolean mayMiss(Stored message, long byMs) {
        String ring = message.queue().ring();
        LiteHistory.Send send = history.send(message.text());
        RetentionModel retention = history.context.retention();
        return retention.isLostFor(group, send.text())
                || history.mayHaveExpired(ring, send.text(), byMs)
                || (retention.isLost(send.text())
                        && moves.mayHaveMoved(ring, send.name(), send.request().beganMs, byMs));
    }

    /** Returns whether a delivery in an interval may have been acknowledged in it, or has become a dead letter. */
    private boolean isSettled(Stored message, long fromMs, long toMs) {
        String ring = message.queue().ring();
        return handlesOf(message.text(), ring).stream()
                        .anyMatch(handle -> handle.batch.receivedMs >= fromMs && handle.acknowledgingMs <= toMs)
                || deadLetters(ring, message.text()).stream().anyMatch(dead -> dead.seenMs() >= fromMs)
                || history.context.queues().mayBeDeleted(deadLetterTopic(), fromMs);
    }

    private Optional<String> misplaced(Handle handle) {
        Delivery delivery = handle.delivery;
        Batch batch = handle.batch;
        if (history.isUncertain(delivery.ring, delivery.text, NEVER)) {
            return Optional.empty();
        }
        List<Stored> all = history.stored(delivery.ring, delivery.name);
        int index = all.stream().map(Stored::text).toList().indexOf(delivery.text);
        if (index < 0) {
            return Optional.of(handle + " is not in " + history.topic);
        }
        List<Stored> earlier = all.subList(0, index);
        if (delivery.offset != index
                && earlier.stream().noneMatch(any -> history.mayBeGone(delivery.ring, any.text(), batch.receivedMs))) {
            return Optional.of(handle + " has offset " + delivery.offset + " instead of " + index);
        }
        if (moves.hasSkipped(all.get(index), batch.receive.beganMs(), batch.receivedMs)) {
            return Optional.of(handle + " came after a reset had skipped it");
        }
        return earlier.stream()
                .filter(message -> isOvertaken(message, batch))
                .map(message -> handle + " has overtaken " + message.text())
                .findFirst();
    }

    private boolean isOvertaken(Stored message, Batch batch) {
        long sentMs = history.send(message.text()).request().beganMs;
        return !batch.has(message.text())
                && !isSettled(message, sentMs, batch.receivedMs)
                && !moves.mayHaveSkipped(message, sentMs, batch.receivedMs)
                && !history.isUncertain(batch.first.ring, message.text(), batch.receivedMs)
                && !mayMiss(message, batch.receivedMs);
    }
}
