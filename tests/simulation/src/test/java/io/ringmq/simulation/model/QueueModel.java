package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The content of queues, as readers have seen it. A message is known by its text. */
public final class QueueModel implements Restores.Listener {
    /** A queue of a topic on a ring. */
    public record Queue(String topic, String ring, int id) {
        @Override
        public String toString() {
            return topic + "/" + ring + "/" + id;
        }
    }

    /** A message in a queue, and the time when it was first read. */
    public record Stored(Queue queue, long offset, String text, long seenMs) {}

    private final Map<Queue, List<Stored>> queues = new HashMap<>();
    private final Map<String, List<Stored>> topics = new TreeMap<>();
    private final Map<String, Map<String, List<Stored>>> copies = new HashMap<>();
    private final List<Deletions.Deletion> deletions = new ArrayList<>();
    private final List<String> forbidden = new ArrayList<>();
    private final Map<String, Long> forgottenMs = new HashMap<>();

    /** Records a read. A reader begins at an offset up to {@link #end}. */
    public void read(Queue queue, long offset, String text, long nowMs) {
        List<Stored> messages = queues.computeIfAbsent(queue, absent -> new ArrayList<>());
        if (offset > messages.size()) {
            forbidden.add(queue + " has a gap before offset " + offset);
        } else if (offset == messages.size()) {
            Stored stored = new Stored(queue, offset, text, nowMs);
            messages.add(stored);
            topics.computeIfAbsent(queue.topic, absent -> new ArrayList<>()).add(stored);
            copies.computeIfAbsent(queue.topic, absent -> new HashMap<>())
                    .computeIfAbsent(text, absent -> new ArrayList<>())
                    .add(stored);
        } else if (!messages.get((int) offset).text.equals(text)) {
            forbidden.add(messages.get((int) offset) + " was also read as " + text);
        }
    }

    /** Forgets the messages that a deletion has taken. */
    public void deleted(Deletions.Deletion deletion) {
        deletions.add(deletion);
        queues.keySet().removeIf(queue -> queue.topic.equals(deletion.topic()) && queue.ring.equals(deletion.ring()));
        Predicate<Stored> gone = stored -> stored.queue.ring.equals(deletion.ring());
        if (topics.computeIfAbsent(deletion.topic(), absent -> new ArrayList<>())
                .removeIf(gone)) {
            forgottenMs.put(deletion.ring(), deletion.byMs());
        }
        copies.getOrDefault(deletion.topic(), Map.of()).values().forEach(ofText -> ofText.removeIf(gone));
    }

    /** Returns whether a message whose send began at the given time may have been deleted with its topic. */
    public boolean mayBeDeleted(String topic, long sentMs) {
        return deletions.stream().anyMatch(deletion -> deletion.topic().equals(topic) && deletion.byMs() >= sentMs);
    }

    /** Returns whether a deletion has taken messages of a ring that were read, at or after a time. */
    public boolean hasForgottenSince(String ring, long sinceMs) {
        return forgottenMs.getOrDefault(ring, Long.MIN_VALUE) >= sinceMs;
    }

    /** Returns the offset after the last message that was read. */
    public long end(Queue queue) {
        return queues.getOrDefault(queue, List.of()).size();
    }

    /** Returns the messages of a topic. Those of one queue are in the order of their offsets. */
    public List<Stored> messages(String topic) {
        return topics.getOrDefault(topic, List.of());
    }

    /** Returns the messages of a topic that have the given text. */
    public List<Stored> copies(String topic, String text) {
        return copies.getOrDefault(topic, Map.of()).getOrDefault(text, List.of());
    }

    /** Returns whether a message may be in a ring, or was there, because it has not been read only in others. */
    public boolean mayBeIn(String ring, String topic, String text) {
        List<Stored> found = copies(topic, text);
        return found.isEmpty() || found.stream().anyMatch(copy -> copy.queue.ring.equals(ring));
    }

    /** Returns the ring of a message that was read once and cannot have been deleted since its send, or else null. */
    public @Nullable String ringOf(String topic, String text, long sentMs) {
        List<Stored> found = copies(topic, text);
        return found.size() == 1 && !mayBeDeleted(topic, sentMs) ? found.get(0).queue.ring : null;
    }

    /** Describes the gaps, and the offsets at which readers have seen different messages. */
    public List<String> forbidden() {
        return forbidden;
    }

    /** Forgets the messages that the ring has lost. Their offsets will be used again. */
    @Override
    public void restored(Restores.Restore restore) {
        Predicate<Stored> lost = message -> restore.isBeyondBackup(message.queue, message.offset);
        queues.values().forEach(messages -> messages.removeIf(lost));
        topics.values().forEach(messages -> messages.removeIf(lost));
        copies.values().forEach(ofTopic -> ofTopic.values().forEach(messages -> messages.removeIf(lost)));
    }
}
