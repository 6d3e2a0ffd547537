package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages that rings have deleted, which the {@link LossModel} has judged. A group may miss one only if the ring did not have it as
 * finished by that group. The ring has then recorded the loss, or did not know the group.
 */
public final class RetentionModel {
    /**
     * A deleted message.
     *
     * @param topicId what tells the topic from a recreated one
     */
    public record Deleted(
            QueueModel.Queue queue, int topicId, long offset, String text, Map<String, String> properties) {}

    /**
     * The groups that lose a message.
     *
     * @param owner the only group that would have received this copy, which is a retry; null if all would
     * @param finished the groups whose progress had passed it
     *
     */
    public record Loss(String text, @Nullable String owner, Set<String> finished) {
        private boolean affects(String group) {
            return (owner == null || owner.equals(group)) && !finished.contains(group);
        }
    }

    private record Position(QueueModel.Queue queue, long offset) {}

    private final Map<Position, Set<String>> texts = new HashMap<>();
    private final List<Consumer<Deleted>> listeners = new ArrayList<>();
    private final Map<String, List<Loss>> losses = new HashMap<>();

    /** Adds a listener for each deletion. Those of a queue come in the order of offsets, and below feature level 6 from each replica. */
    public void onDeletion(Consumer<Deleted> listener) {
        listeners.add(listener);
    }

    public void deleted(Deleted message) {
        texts.computeIfAbsent(new Position(message.queue, message.offset), absent -> new HashSet<>())
                .add(message.text);
        listeners.forEach(listener -> listener.accept(message));
    }

    /** Returns the messages that were deleted at an offset. There are several if the topic was recreated. */
    public Set<String> textsAt(QueueModel.Queue queue, long offset) {
        return texts.getOrDefault(new Position(queue, offset), Set.of());
    }

    /** Records that a message is deleted, or that a restore may have taken a retry. */
    public void lost(Loss loss) {
        losses.computeIfAbsent(loss.text, absent -> new ArrayList<>()).add(loss);
    }

    /** Returns whether a message, or its retry, was lost before a group had finished it. */
    public boolean isLostFor(String group, String text) {
        return of(text).stream().anyMatch(loss -> loss.affects(group));
    }

    /** Returns whether a message was lost for consumers whose progress the ring does not have, or has moved back. */
    public boolean isLost(String text) {
        return !of(text).isEmpty();
    }

    private List<Loss> of(String text) {
        return losses.getOrDefault(text, List.of());
    }
}
