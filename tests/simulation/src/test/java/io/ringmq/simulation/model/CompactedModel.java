package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sends of one producer to a compacted topic, and scans from its beginning. The changes of a key are in the key's
 * queue in call order, only a value with a time to live expires, and the ring keeps the last message of each key.
 */
public final class CompactedModel implements Model {
    /** The number of a tombstone that the ring has written. */
    public static final int EXPIRY = -1;

    /** A message that a scan has found, with the number of its send. */
    public record Stored(String key, int number, Position position) {}

    public record Position(int queue, long offset) {}

    /** What a send does to its key. */
    public enum Kind {
        VALUE,
        VALUE_WITH_TTL,
        TOMBSTONE
    }

    private record Send(String key, Kind kind, Moment begin) {}

    private record Scan(Moment begin, List<Stored> messages, List<Stored> found, List<Position> kept) {}

    private final int queues;
    private final boolean idempotent;
    private final Supplier<Moment> clock;
    private final BooleanSupplier lackedSpace;
    private final List<Send> sends = new ArrayList<>();
    private final List<MessageModel.Outcome> outcomes = new ArrayList<>();
    private final Map<Integer, Moment> ends = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private @Nullable Scan lastScan;

    /**
     * Creates the model.
     *
     * @param lackedSpace tells whether the ring may have dropped tombstones to free its budget
     */
    public CompactedModel(int queues, boolean idempotent, Supplier<Moment> clock, BooleanSupplier lackedSpace) {
        this.lackedSpace = lackedSpace;
        this.queues = queues;
        this.idempotent = idempotent;
        this.clock = clock;
    }

    /** Records the beginning of a send, and returns its number. */
    public int beginSend(String key, Kind kind) {
        sends.add(new Send(key, kind, clock.get()));
        outcomes.add(MessageModel.Outcome.IN_FLIGHT);
        return sends.size() - 1;
    }

    public void ended(int number, MessageModel.Outcome outcome) {
        outcomes.set(number, outcome);
        ends.put(number, clock.get());
    }

    /** Returns whether a send was acknowledged, and no restore before a moment may have lost it. */
    private boolean isStored(int number, Moment by) {
        return outcomes.get(number) == MessageModel.Outcome.ACKNOWLEDGED
                && !by.mayHaveLost(sends.get(number).begin, ends.getOrDefault(number, by));
    }

    /**
     * Records a scan that has reached the end. One that overlaps a deletion of the topic or a restore is ignored.
     *
     * @param deleted the messages that retention has deleted from a log
     * @param kept the messages that the ring keeps, whatever retention deletes
     */
    public void scanned(Moment begin, List<Stored> found, Collection<Stored> deleted, List<Position> kept) {
        if (isOutdated(begin)) {
            return;
        }
        List<Stored> messages = Stream.concat(found.stream(), deleted.stream())
                .distinct()
                .sorted(Comparator.comparingLong(message -> message.position.offset))
                .toList();
        lastScan = new Scan(begin, messages, found, kept);
        Map<String, Stored> previous = new HashMap<>();
        Map<String, Integer> highest = new HashMap<>();
        Set<Integer> seen = new HashSet<>();
        for (Stored message : messages) {
            Stored before = previous.put(message.key, message);
            if (message.position.queue != Math.abs(message.key.hashCode() % queues)) {
                violations.add(message + " is not in the queue of its key");
            } else if (message.number == EXPIRY) {
                if (before == null || !expires(before)) {
                    violations.add(message + " is the expiry of " + before + ", which has no time to live");
                }
            } else if (sends.get(message.number).begin.generation() == begin.generation()) {
                boolean isFirst = seen.add(message.number);
                if (!isFirst && idempotent) {
                    violations.add(message + " is stored twice");
                } else if (isFirst
                        && isStored(message.number, begin)
                        && highest.merge(message.key, message.number, Math::max) > message.number) {
                    violations.add(message + " is stored after send " + highest.get(message.key));
                }
            }
        }
    }

    /** A ring keeps a tombstone for a day, unless it needs the space or its clock jumps. */
    private boolean mayBeDropped(Stored message) {
        return (message.number == EXPIRY || sends.get(message.number).kind == Kind.TOMBSTONE)
                && (lackedSpace.getAsBoolean()
                        || clock.get().ms() + clock.get().clockJumpMs() >= TimeUnit.DAYS.toMillis(1));
    }

    private boolean isOutdated(Moment begin) {
        Moment now = clock.get();
        return begin.generation() != now.generation() || now.isRestoredSince(begin);
    }

    private boolean expires(Stored message) {
        return message.number != EXPIRY && sends.get(message.number).kind == Kind.VALUE_WITH_TTL;
    }

    @Override
    public Optional<String> violation() {
        return violations.stream().findFirst();
    }

    /** A scan must find the last acknowledged change of every key, and no value with a time to live must stay. */
    @Override
    public Optional<String> pending() {
        Scan scan = lastScan;
        if (outcomes.contains(MessageModel.Outcome.IN_FLIGHT)) {
            return Optional.of("send " + outcomes.indexOf(MessageModel.Outcome.IN_FLIGHT) + " has not ended");
        }
        if (scan == null || isOutdated(scan.begin)) {
            return Optional.of("the topic cannot be read to its end");
        }
        Map<String, Integer> missing = new TreeMap<>();
        for (int number = 0; number < sends.size(); number++) {
            Send send = sends.get(number);
            if (isStored(number, scan.begin) && send.begin.generation() == scan.begin.generation()) {
                missing.put(send.key, number);
            }
        }
        Map<String, Stored> last = new TreeMap<>();
        for (Stored message : scan.messages) {
            missing.remove(message.key, message.number);
            // The tombstone of a key that has never had a value deletes nothing, and need not be kept.
            if (last.containsKey(message.key)
                    || message.number == EXPIRY
                    || sends.get(message.number).kind != Kind.TOMBSTONE) {
                last.put(message.key, message);
            }
        }
        for (Stored message : last.values()) {
            if (expires(message)) {
                return Optional.of(message + " has not expired");
            }
            if (!(scan.kept.contains(message.position) && scan.found.contains(message)) && !mayBeDropped(message)) {
                return Optional.of("the ring does not keep " + message);
            }
        }
        if (scan.kept.size() > last.size()) {
            return Optional.of("the ring keeps " + scan.kept + " for " + last.size() + " keys");
        }
        return missing.isEmpty() ? Optional.empty() : Optional.of("a scan lacks the last sends " + missing);
    }
}
