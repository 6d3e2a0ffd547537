package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries to simple consumers, with their invisible times, acknowledgements and dead letters. A message is
 * judged only until a reset or a restore may have affected it, because it can arrive twice afterwards.
 */
public final class PopModel implements Restores.Listener {
    /** One delivery of a message. */
    public static final class Popped {
        private final int retries;
        private final long requestedMs;
        private final long receivedMs;
        private long hiddenUntilMs;
        private boolean acknowledged;

        /** The time of the last successful acknowledgement or extension. */
        private long changedMs;

        private Popped(int retries, long requestedMs, long invisibleMs, long receivedMs) {
            this.retries = retries;
            this.requestedMs = requestedMs;
            this.receivedMs = receivedMs;
            this.hiddenUntilMs = requestedMs + invisibleMs;
        }

        /** Records the beginning of an extension, which may take effect without a response. */
        public void extending(long untilMs) {
            hiddenUntilMs = Math.min(hiddenUntilMs, untilMs);
        }

        public void extended(long untilMs, long nowMs) {
            hiddenUntilMs = untilMs;
            changedMs = nowMs;
        }

        /** Records that the ring has decided an acknowledgement, which it must accept while the message is hidden. */
        public void acknowledgedIfHidden(long nowMs) {
            if (nowMs < hiddenUntilMs) {
                acknowledged(nowMs);
            }
        }

        public void acknowledged(long nowMs) {
            changedMs = acknowledged ? changedMs : nowMs;
            acknowledged = true;
        }
    }

    private record History(GroupModel.Group group, int maxRetries, long sentMs, List<Popped> deliveries) {}

    private final Map<String, History> messages = new LinkedHashMap<>();
    private final List<String> invented = new ArrayList<>();
    private final Set<String> acknowledgedInBackup = new HashSet<>();
    /** The restores that may have brought each message back, if it is in their ring. */
    private final Map<String, List<Restores.Restore>> restores = new HashMap<>();

    /** Records the beginning of the send of a message that the group pops. */
    public void sent(String text, GroupModel.Group group, int maxRetries, long nowMs) {
        messages.put(text, new History(group, maxRetries, nowMs, new ArrayList<>()));
    }

    /**
     * Records a delivery.
     *
     * @param retries the number of earlier deliveries, according to the message
     * @param requestedMs the time when the pop began
     */
    public Popped received(String text, int retries, long requestedMs, long invisibleMs, long nowMs) {
        Popped popped = new Popped(retries, requestedMs, invisibleMs, nowMs);
        History history = messages.get(text);
        if (history == null) {
            invented.add(text + " was popped, but never sent");
        } else {
            history.deliveries.add(popped);
        }
        return popped;
    }

    /** Describes the deliveries and dead letters that came too early, too often or after an acknowledgement. */
    public List<String> forbidden(QueueModel queues, ClockModel clocks) {
        List<String> found = new ArrayList<>(invented);
        messages.forEach((text, history) -> {
            String ring = queues.ringOf(history.group.topic, text, history.sentMs);
            long resetMs = restores.getOrDefault(text, List.of()).stream()
                    .filter(restore -> queues.mayBeIn(restore.ring(), history.group.topic, text))
                    .mapToLong(Restores.Restore::restoreMs)
                    .reduce(history.group.firstResetMs(ring, history.sentMs), Math::min);
            List<Popped> deliveries = history.deliveries.stream()
                    .filter(popped -> popped.receivedMs < resetMs)
                    .toList();
            List<QueueModel.Stored> dead = queues.copies(history.group.deadLetterTopic(), text).stream()
                    .filter(letter -> letter.seenMs() < resetMs)
                    .toList();
            if (dead.size() > 1) {
                found.add(text + " became a dead letter more than once");
            }
            for (Popped popped : deliveries) {
                String name = "delivery " + popped.retries + " of " + text;
                if (popped.retries > history.maxRetries) {
                    found.add(name + " exceeds the group's retries");
                }
                // A restore makes the handles of its backup valid again.
                boolean isJudged = popped.changedMs < resetMs;
                for (Popped other : deliveries) {
                    if (other.retries == popped.retries && !other.equals(popped)) {
                        found.add(name + " was made twice");
                    } else if (isJudged && other.retries > popped.retries) {
                        judge(popped, ring, other.receivedMs, clocks, name + " was followed by another", found);
                    }
                }
                if (isJudged) {
                    dead.forEach(letter ->
                            judge(popped, ring, letter.seenMs(), clocks, name + " became a dead letter", found));
                }
            }
        });
        return found;
    }

    @Override
    public void backedUp(String ring) {
        messages.forEach((text, history) -> {
            if (history.deliveries.stream().anyMatch(popped -> popped.acknowledged)) {
                acknowledgedInBackup.add(text);
            }
        });
    }

    @Override
    public void restored(Restores.Restore restore) {
        messages.keySet().stream()
                .filter(text -> !acknowledgedInBackup.contains(text))
                .forEach(text -> restores.computeIfAbsent(text, absent -> new ArrayList<>())
                        .add(restore));
    }

    private static void judge(
            Popped popped, @Nullable String ring, long nextMs, ClockModel clocks, String event, List<String> found) {
        // After a lost response, the SDK concludes from the invisible time that its acknowledgement has succeeded.
        long jumpMs = clocks.maxJumpMs(ring, popped.requestedMs, nextMs);
        if (jumpMs > 0 && nextMs + jumpMs >= popped.hiddenUntilMs) {
            return;
        }
        if (popped.acknowledged) {
            found.add(event + ", although it was acknowledged");
        } else if (nextMs < popped.hiddenUntilMs) {
            found.add(event + " " + (popped.hiddenUntilMs - nextMs) + " ms before the end of its invisible time");
        }
    }
}
