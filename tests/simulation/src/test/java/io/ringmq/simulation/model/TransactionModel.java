package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Half messages and the decisions about them: "Transactions" in docs/guarantees.md. */
public final class TransactionModel implements Restores.Listener {
    private static final long FIRST_CHECK_MS = 6_000;

    /** The topic of abandoned transactions. */
    public static final String SET_ASIDE = "TRANS_CHECK_MAX_TIME_TOPIC";

    /** The time of the first check, and the shortest intervals up to the fifteenth. */
    static final long ALL_CHECKS_MS = FIRST_CHECK_MS + 14 * 5_000;

    /** A send that ends within this time has not given up an attempt, which a ring could store after the decision. */
    private static final long ONE_ATTEMPT_MS = 1_000;

    /** The end of a transaction. */
    public enum End {
        COMMIT,
        ROLLBACK;

        public End opposite() {
            return this == COMMIT ? ROLLBACK : COMMIT;
        }
    }

    /** One half message. */
    public static final class Half {
        private final String topic;
        private final long sentMs;
        private final Map<End, Long> requestedMs = new EnumMap<>(End.class);
        private final Set<End> confirmed = EnumSet.noneOf(End.class);
        private final Map<End, Long> rejectedMs = new EnumMap<>(End.class);
        private @Nullable String ring;
        private boolean acknowledged;
        private boolean single;
        private long checkedMs = Long.MAX_VALUE;
        private boolean inFlight = true;
        private boolean storedInBackup;
        private boolean endedInBackup;
        private boolean maybeLost;

        /** Whether a restore may have lost the half message or its end, so that no response proves anything. */
        private boolean restored;

        private Half(String topic, long sentMs) {
            this.topic = topic;
            this.sentMs = sentMs;
        }

        public void sendEnded(boolean stored, long nowMs) {
            inFlight = false;
            acknowledged = stored;
            single = stored && nowMs - sentMs < ONE_ATTEMPT_MS;
        }

        public void storedIn(String name) {
            ring = name;
        }

        /** Returns whether the message is certain to belong to only one transaction. */
        public boolean isSingle() {
            return single;
        }

        public void checked(long nowMs) {
            checkedMs = Math.min(checkedMs, nowMs);
        }

        /** Records a decision of the producer or of its checker, before it is sent. */
        public void requested(End end, long nowMs) {
            requestedMs.putIfAbsent(end, nowMs);
        }

        /** Records that a decision was accepted. */
        public void confirmed(End end) {
            if (!restored) {
                confirmed.add(end);
            }
        }

        /** Records that a decision was rejected, because the transaction has ended otherwise. */
        public void rejected(End end, long nowMs) {
            if (!restored) {
                rejectedMs.putIfAbsent(end, nowMs);
            }
        }

        /** Returns the ends that responses have shown. A late rejection may also mean that the checks were used up. */
        private Set<End> ends(ClockModel clocks) {
            Set<End> ends = EnumSet.noneOf(End.class);
            ends.addAll(confirmed);
            rejectedMs.forEach((end, atMs) -> {
                if (clocks.isEarly(ring, sentMs, ALL_CHECKS_MS, atMs)) {
                    ends.add(end.opposite());
                }
            });
            return ends;
        }
    }

    private final Map<String, Half> halves = new LinkedHashMap<>();

    /** Records the beginning of the send of a half message. */
    public Half begin(String topic, String text, long nowMs) {
        Half half = new Half(topic, nowMs);
        halves.put(text, half);
        return half;
    }

    /** Describes messages that appeared without a commit or twice, ends that contradict, and early checks. */
    public List<String> forbidden(QueueModel queues, ClockModel clocks) {
        List<String> found = new ArrayList<>();
        halves.forEach((text, half) -> {
            List<QueueModel.Stored> copies = queues.copies(half.topic, text);
            Set<End> ends = half.ends(clocks);
            if (ends.size() > 1) {
                found.add(text + " was both committed and rolled back");
            }
            if (!half.requestedMs.keySet().containsAll(ends)) {
                found.add(text + " has ended with " + ends + ", which nobody decided");
            }
            if (half.single && copies.size() > 1) {
                found.add(text + " has appeared more than once: " + copies);
            }
            for (QueueModel.Stored copy : copies) {
                if (ends.contains(End.ROLLBACK)) {
                    found.add(copy + " was rolled back");
                } else if (copy.seenMs() < half.requestedMs.getOrDefault(End.COMMIT, Long.MAX_VALUE)) {
                    found.add(copy + " has appeared without a commit");
                }
            }
            for (QueueModel.Stored abandoned : queues.copies(SET_ASIDE, text)) {
                if (clocks.isEarly(abandoned.queue().ring(), half.sentMs, ALL_CHECKS_MS, abandoned.seenMs())) {
                    found.add(abandoned + " was set aside before its last check");
                } else if (half.single && !copies.isEmpty()) {
                    found.add(abandoned + " was set aside, and has appeared as " + copies);
                }
            }
            if (clocks.isEarly(half.single ? half.ring : null, half.sentMs, FIRST_CHECK_MS, half.checkedMs)) {
                found.add(text + " was checked after only " + (half.checkedMs - half.sentMs) + " ms");
            }
        });
        return found;
    }

    /** Describes the committed messages that have not appeared, and the open transactions. */
    public List<String> missing(QueueModel queues, ClockModel clocks) {
        List<String> found = new ArrayList<>();
        halves.forEach((text, half) -> {
            boolean mustBeDecided = half.acknowledged
                    && !half.maybeLost
                    && queues.copies(SET_ASIDE, text).isEmpty();
            boolean mustAppear = half.ends(clocks).contains(End.COMMIT)
                    || (mustBeDecided && half.requestedMs.keySet().equals(EnumSet.of(End.COMMIT)));
            if (half.inFlight) {
                found.add(text + " is in flight");
            } else if (mustBeDecided && half.requestedMs.isEmpty()) {
                found.add(text + " is open, and no check has decided it");
            } else if (mustAppear
                    && !queues.mayBeDeleted(half.topic, half.sentMs)
                    && queues.copies(half.topic, text).isEmpty()) {
                found.add(text + " was committed, but has not appeared");
            }
        });
        return found;
    }

    @Override
    public void backedUp(String ring) {
        for (Half half : halves.values()) {
            half.storedInBackup = half.acknowledged;
            half.endedInBackup = !half.confirmed.isEmpty() || !half.rejectedMs.isEmpty();
        }
    }

    @Override
    public void restored(Restores.Restore restore) {
        for (Half half : halves.values()) {
            if (half.ring != null && !half.ring.equals(restore.ring())) {
                continue;
            }
            half.maybeLost |= !half.storedInBackup;
            if (!half.endedInBackup) {
                half.restored = true;
                half.confirmed.clear();
                half.rejectedMs.clear();
            }
        }
    }
}
