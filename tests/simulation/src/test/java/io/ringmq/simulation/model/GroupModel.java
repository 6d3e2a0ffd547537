package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The progress of groups that an operator may reset: "Progress of consumer groups" in docs/guarantees.md, and the table
 * under "Reset offsets" in docs/how-to/command-line-admin.md. Their topics hold each text once.
 */
public final class GroupModel implements Restores.Listener {
    /** The time of what may never end, and the target of a reset to an end that is unknown. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    /** How long a member goes on consuming a queue whose lock a restore has taken from it. */
    private static final long LOCK_MS = 30_000;

    /** A reset of one queue. Until it is acknowledged, it may take effect at any time. */
    public static final class Reset {
        private final QueueModel.Queue queue;
        private final long beganMs;
        private long target;
        private long endedMs = UNKNOWN;
        private boolean ofDeletedQueue;
        private boolean maybeLost;

        private Reset(QueueModel.Queue queue, long target, long beganMs) {
            this.queue = queue;
            this.target = target;
            this.beganMs = beganMs;
        }

        public void acknowledged(long offset, long nowMs) {
            target = offset;
            endedMs = maybeLost ? UNKNOWN : nowMs;
        }
    }

    private record OrderedCall(
            QueueModel.Queue queue, long offset, String member, long epoch, boolean consumed, long atMs) {
        long nextOffset() {
            return consumed ? offset + 1 : offset;
        }
    }

    private record Resend(String ring, long beganMs, long endedMs) {}

    /** A group that reads one topic from its first messages. */
    public static final class Group {
        public final String name;
        public final String topic;
        private final List<Reset> resets = new ArrayList<>();
        private final Map<String, Long> consumedMs = new HashMap<>();
        private final List<Deletions.Deletion> deletions = new ArrayList<>();
        private final Map<String, List<Resend>> resends = new HashMap<>();
        private final List<OrderedCall> calls = new ArrayList<>();

        private Group(String name, String topic) {
            this.name = name;
            this.topic = topic;
        }

        /** Records the beginning of a reset to an offset, or to {@link #UNKNOWN}. */
        public Reset reset(QueueModel.Queue queue, long target, long nowMs) {
            Reset reset = new Reset(queue, target, nowMs);
            resets.add(reset);
            return reset;
        }

        /** Records that a reset was rejected, and so has changed nothing. */
        public void rejected(Reset reset) {
            resets.remove(reset);
        }

        /** Records that a consumer has finished a message that it received at the given time. */
        public void consumed(String text, long receivedMs) {
            consumedMs.merge(text, receivedMs, Math::max);
        }

        /** Records that an operator has resent a dead letter of a ring. */
        public void resent(String text, String ring, long beganMs, long endedMs) {
            resends.computeIfAbsent(text, any -> new ArrayList<>()).add(new Resend(ring, beganMs, endedMs));
        }

        /** Records a call of the listener of an ordered consumer. */
        public void calledInOrder(
                QueueModel.Queue queue, long offset, String member, long epoch, boolean consumed, long nowMs) {
            calls.add(new OrderedCall(queue, offset, member, epoch, consumed, nowMs));
        }

        public String deadLetterTopic() {
            return "%DLQ%" + name;
        }

        /**
         * Returns the earliest time at which a reset or a deletion may have affected a message sent at a time.
         *
         * @param ring the message's ring, or null if that is unknown
         */
        long firstResetMs(@Nullable String ring, long sentMs) {
            long deletedMs = deletions.stream()
                    .filter(deletion -> deletion.byMs() >= sentMs)
                    .mapToLong(Deletions.Deletion::afterMs)
                    .reduce(UNKNOWN, Math::min);
            return resets.stream()
                    .filter(reset -> reset.endedMs >= sentMs
                            && (ring == null || reset.queue.ring().equals(ring)))
                    .mapToLong(reset -> reset.beganMs)
                    .reduce(deletedMs, Math::min);
        }

        /** Returns the time since which the group must have consumed a message, or -1 if it may be skipped. */
        private long owedSinceMs(QueueModel.Stored message) {
            long resendMs = resends.getOrDefault(message.text(), List.of()).stream()
                    .mapToLong(Resend::beganMs)
                    .reduce(0, Math::max);
            long sinceMs = firstResetMs(null, resendMs) == UNKNOWN ? resendMs : 0;
            long skippedUntilMs = -1;
            for (Reset reset : resets) {
                if (reset.ofDeletedQueue) {
                    continue;
                }
                if (reset.queue.equals(message.queue()) && reset.target > message.offset()) {
                    skippedUntilMs = Math.max(skippedUntilMs, reset.endedMs);
                } else if (reset.queue.equals(message.queue()) && reset.endedMs != UNKNOWN) {
                    sinceMs = Math.max(sinceMs, reset.beganMs);
                }
            }
            return sinceMs > skippedUntilMs ? sinceMs : -1;
        }

        /** Returns whether retention may have kept a message from the group. A reset undoes the group's progress. */
        boolean mayMiss(QueueModel.Queue queue, String text, RetentionModel retention) {
            return retention.isLostFor(name, text)
                    || (retention.isLost(text) && resets.stream().anyMatch(reset -> reset.queue.equals(queue)));
        }

        private boolean followsLoss(OrderedCall call, RetentionModel retention) {
            return retention.textsAt(call.queue, call.offset - 1).stream()
                    .anyMatch(text -> mayMiss(call.queue, text, retention));
        }

        /**
         * Returns whether a reset explains a skip.
         *
         * @param targets the unknown targets that skips have revealed, to which this call may add one
         */
        private boolean mayJumpTo(OrderedCall call, Map<Reset, Long> targets) {
            List<Reset> earlier = resets.stream()
                    .filter(reset -> reset.queue.equals(call.queue) && reset.beganMs <= call.atMs)
                    .toList();
            if (earlier.stream().anyMatch(reset -> targets.getOrDefault(reset, reset.target) == call.offset)) {
                return true;
            }
            Optional<Reset> unknown = earlier.stream()
                    .filter(reset -> targets.getOrDefault(reset, reset.target) == UNKNOWN)
                    .findFirst();
            unknown.ifPresent(reset -> targets.put(reset, call.offset));
            return unknown.isPresent();
        }
    }

    private final List<Group> groups = new ArrayList<>();
    private final List<Restores.Restore> restores = new ArrayList<>();

    public Group add(String name, String topic) {
        Group group = new Group(name, topic);
        groups.add(group);
        return group;
    }

    /** Records the deletion of a topic. Earlier resets say nothing about the queues of its successor. */
    public void deleted(Deletions.Deletion deletion) {
        for (Group group : groups) {
            if (group.topic.equals(deletion.topic())) {
                group.deletions.add(deletion);
                group.resets.stream()
                        .filter(reset ->
                                reset.queue.ring().equals(deletion.ring()) && reset.endedMs < deletion.afterMs())
                        .forEach(reset -> reset.ofDeletedQueue = true);
            }
        }
    }

    /**
     * Counts the dead letters that retention has deleted as finished, before the queues forget them with their topic. That
     * topic expires with its group once it is empty.
     */
    public void keepDeadLetters(Deletions.Deletion deletion, QueueModel queues, RetentionModel retention) {
        for (Group group : groups) {
            if (group.deadLetterTopic().equals(deletion.topic())) {
                queues.messages(deletion.topic()).stream()
                        .filter(dead -> dead.queue().ring().equals(deletion.ring())
                                && retention
                                        .textsAt(dead.queue(), dead.offset())
                                        .contains(dead.text()))
                        .forEach(dead -> group.consumed(dead.text(), dead.seenMs()));
            }
        }
    }

    public List<Group> groups() {
        return groups;
    }

    /** Describes the ordered calls that skip an unfinished message, or whose member does not hold the queue. */
    public List<String> forbidden(RetentionModel retention) {
        List<String> found = new ArrayList<>();
        for (Group group : groups) {
            Map<QueueModel.Queue, Long> next = new HashMap<>();
            Map<QueueModel.Queue, OrderedCall> previous = new HashMap<>();
            Map<Reset, Long> targets = new HashMap<>();
            for (OrderedCall call : group.calls) {
                OrderedCall before = previous.put(call.queue, call);
                // A new holder of the queue starts at the last commit, which may be anywhere in what is finished.
                long due = before != null && before.epoch == call.epoch && !mayHaveLostRewind(group, before, call)
                        ? before.nextOffset()
                        : next.getOrDefault(call.queue, 0L);
                if (call.offset > due && !group.followsLoss(call, retention) && !group.mayJumpTo(call, targets)) {
                    found.add(call + " skips offset " + due);
                }
                next.merge(call.queue, call.nextOffset(), Math::max);
                if (before != null && call.epoch < before.epoch + (call.member.equals(before.member) ? 0 : 1)) {
                    if (call.epoch < before.epoch && hasLostItsLock(group, call)) {
                        previous.put(call.queue, before);
                    } else {
                        found.add(call + " needs a higher epoch after " + before);
                    }
                }
            }
        }
        return found;
    }

    /** Returns whether a restore may have undone a rewind. The member consumes its buffer until it learns of that. */
    private boolean mayHaveLostRewind(Group group, OrderedCall before, OrderedCall call) {
        return group.resets.stream().anyMatch(reset -> reset.maybeLost && reset.queue.equals(call.queue))
                && restores.stream()
                        .anyMatch(restore -> restore.ring().equals(call.queue.ring())
                                && (before.atMs <= restore.restoreMs() || hasLostItsLock(group, before))
                                && restore.restoreMs() <= call.atMs);
    }

    /** Returns whether a call may be made by the last holder of a queue's lock before a recent restore. */
    private boolean hasLostItsLock(Group group, OrderedCall call) {
        return restores.stream()
                .filter(restore -> restore.ring().equals(call.queue.ring())
                        && restore.restoreMs() <= call.atMs
                        && call.atMs < restore.restoreMs() + LOCK_MS)
                .anyMatch(restore -> group.calls.stream()
                        .filter(other -> other.queue.equals(call.queue) && other.atMs < restore.restoreMs())
                        .allMatch(other -> other.epoch <= call.epoch));
    }

    /** Makes the outcome of the resets and resends that the ring may have lost unknown. */
    @Override
    public void restored(Restores.Restore restore) {
        restores.add(restore);
        for (Group group : groups) {
            for (List<Resend> resends : group.resends.values()) {
                resends.removeIf(resend ->
                        resend.ring.equals(restore.ring()) && restore.mayHaveLost(resend.beganMs, resend.endedMs));
            }
            for (Reset reset : group.resets) {
                if (reset.queue.ring().equals(restore.ring()) && restore.mayHaveLost(reset.beganMs, reset.endedMs)) {
                    reset.maybeLost = true;
                    reset.endedMs = UNKNOWN;
                }
            }
        }
    }

    /** Describes the messages that a group has neither consumed nor made a dead letter since their last reset. */
    public List<String> missing(QueueModel queues, RetentionModel retention) {
        List<String> found = new ArrayList<>();
        for (Group group : groups) {
            for (QueueModel.Stored message : queues.messages(group.topic)) {
                long sinceMs = group.owedSinceMs(message);
                if (group.consumedMs.getOrDefault(message.text(), -1L) < sinceMs
                        && !group.mayMiss(message.queue(), message.text(), retention)
                        && queues.copies(group.deadLetterTopic(), message.text()).stream()
                                .noneMatch(dead -> dead.seenMs() >= sinceMs)) {
                    found.add(group.name + " has not consumed " + message
                            + (sinceMs > 0 ? " since its reset or resending" : ""));
                }
            }
        }
        return found;
    }
}
