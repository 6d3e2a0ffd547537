package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The topics that the leader of one ring refuses for lack of room, and their size limits: docs/retention.md. */
public final class RefusalModel implements Model {
    /** The time in which a leader learns that the reason for a refusal has ended. */
    static final long LATE_MS = 3_000;

    /**
     * A topic as the leader has it.
     *
     * @param heldBytes at least the size of the messages that it must keep
     * @param limitBytes its size limit, or {@link Long#MAX_VALUE}
     */
    public record Topic(
            String name, long bytes, long heldBytes, long limitBytes, boolean dropsOldest, boolean isRefused) {}

    private final Map<String, Long> wrongSinceMs = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private List<Topic> last = List.of();

    /**
     * Records the topics that are refused or have a size limit.
     *
     * @param roomBytes the least room on a full disk that the ring depends on, or {@link Long#MAX_VALUE} if there is no such disk
     */
    public void sample(List<Topic> topics, long roomBytes, long nowMs) {
        last = topics;
        List<Topic> wrong = topics.stream()
                .filter(topic -> topic.isRefused
                        && topic.heldBytes <= Math.max(0, roomBytes)
                        && (topic.dropsOldest || topic.heldBytes < topic.limitBytes))
                .toList();
        wrongSinceMs.keySet().retainAll(wrong.stream().map(Topic::name).toList());
        for (Topic topic : wrong) {
            if (nowMs - wrongSinceMs.computeIfAbsent(topic.name, any -> nowMs) > LATE_MS) {
                violations.add(topic + " is refused, although "
                        + (roomBytes == Long.MAX_VALUE ? "the disks have room" : roomBytes + " bytes are left"));
            }
        }
    }

    /** Records that the ring has no leader, or one that cannot do its work in time. */
    public void interrupted() {
        wrongSinceMs.clear();
    }

    @Override
    public Optional<String> violation() {
        return violations.stream().findFirst();
    }

    /** After the faults all groups catch up, which frees the room without an operator. */
    @Override
    public Optional<String> pending() {
        return last.stream()
                .filter(topic -> topic.isRefused || topic.bytes > topic.limitBytes)
                .map(topic -> topic + " still lacks room")
                .findFirst();
    }
}
