package io.ringmq.broker.state;

import io.ringmq.broker.state.ApplyResult.Applied;
import io.ringmq.broker.state.ApplyResult.Skipped;
import io.ringmq.broker.state.RetentionCommand.Reader;
import io.ringmq.broker.state.RetentionCommand.Release;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.LossBody.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A reference model of {@link RetentionState} and its {@link Losses}, for a log without readings of the clock. */
final class TrimModel {

    long revision;
    long lostMessages;
    private final Map<TopicQueue, Long> starts = new HashMap<>();
    private final Map<String, Long> changedAt = new HashMap<>();
    private final Map<List<Object>, Reader> readers = new HashMap<>();
    private final Map<List<Object>, LossBody> losses = new HashMap<>();
    private final Map<Reason, Long> totals = new HashMap<>();
    private Release release = Release.NOTHING;

    /** Counts a change after which a topic may be needed from an earlier offset. */
    void changed(String topic) {
        changedAt.put(topic, ++revision);
    }

    void delete(String topic) {
        changedAt.remove(topic);
        starts.keySet().removeIf(queue -> queue.topic().equals(topic));
    }

    long start(String topic, int queueId) {
        return starts.getOrDefault(new TopicQueue(topic, queueId), 0L);
    }

    ApplyResult trim(RetentionCommand.Trim trim, RingModel ring) {
        String topic = trim.topic();
        if (ring.topic(topic) == null
                || ring.retention.id(topic) != trim.topicId()
                || changedAt.getOrDefault(topic, 0L) > trim.revision()) {
            return new Skipped();
        }
        for (ArchiveCommand.QueueStart start : trim.starts()) {
            long offset = Math.min(start.offset(), ring.maxOffset(topic, start.queueId()));
            if (offset > start(topic, start.queueId())) {
                starts.put(new TopicQueue(topic, start.queueId()), offset);
                ring.retention.trimmed(topic, start.queueId(), offset);
            }
        }
        trim.losses().forEach(lost -> add(topic, lost));
        if (!trim.losses().isEmpty()) {
            changed(topic);
        }
        return new Applied(true);
    }

    private void add(String topic, RetentionCommand.Lost lost) {
        lostMessages += lost.messages();
        totals.merge(lost.reason(), lost.messages(), Long::sum);
        losses.compute(List.of(lost.group(), topic, lost.reason()), (key, before) -> {
            long messages = lost.messages() + (before == null ? 0 : before.messages());
            return new LossBody(lost.group(), topic, lost.reason(), messages, 0, 0, lostMessages);
        });
    }

    ApplyResult release(Release next) {
        release = new Release(
                Math.max(release.agedBefore(), next.agedBefore()),
                Math.max(release.releasedBefore(), next.releasedBefore()),
                Math.max(release.fullBefore(), next.fullBefore()));
        return new Applied(true);
    }

    ApplyResult note(RetentionCommand.NoteReaders note) {
        note.added().forEach(reader -> readers.put(List.of(reader.topicId(), reader.group()), reader));
        note.removed().forEach(reader -> readers.remove(List.of(reader.topicId(), reader.group())));
        return new Applied(true);
    }

    ApplyResult dismiss(RetentionCommand.Dismiss dismiss) {
        losses.values()
                .removeIf(loss -> List.of("", loss.group()).contains(dismiss.group())
                        && List.of("", loss.topic()).contains(dismiss.topic())
                        && loss.sequence() <= dismiss.sequence());
        return new Applied(true);
    }

    List<Object> describe() {
        return List.of(
                revision,
                release,
                List.of(release.agedBefore(), Math.max(release.agedBefore(), release.fullBefore())),
                Set.copyOf(readers.values()),
                Set.copyOf(losses.values()),
                Stream.of(Reason.values())
                        .map(reason -> totals.getOrDefault(reason, 0L))
                        .toList());
    }

    static List<Object> describe(RetentionState state) {
        return List.of(
                state.revision(),
                state.release(),
                List.of(state.fullAt(-1), state.fullAt(0)),
                Set.copyOf(state.readers()),
                Set.copyOf(state.losses().list()),
                Stream.of(Reason.values()).map(state.losses()::total).toList());
    }
}
