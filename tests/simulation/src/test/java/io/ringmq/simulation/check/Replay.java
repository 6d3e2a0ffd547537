package io.ringmq.simulation.check;

import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.ResultSink;
import io.ringmq.broker.state.RingState;
import io.ringmq.broker.state.SharedState;
import io.ringmq.simulation.cluster.CommittedLog;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.queue.QueueIndex;
import io.ringmq.store.record.RecordReader;
import io.ringmq.store.state.MemoryStateStore;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The state of a ring on a replica that deletes nothing by itself, and that applies entries only when it is asked to. */
final class Replay {
    /** A leader may go on for a second with the groups that it has found. */
    static final long NEW_GROUP_MS = 2_000;

    final MemoryStateStore store = new MemoryStateStore();
    final SharedState state;

    /** The ring's changed settings, by the index from which they apply. */
    final NavigableMap<Long, Map<String, String>> settings = new TreeMap<>(Map.of(0L, Map.of()));

    private final CommittedLog log;
    private final RingState fold;
    private final QueueIndex index = new QueueIndex(store);
    private Map<List<Object>, Long> readerSinceMs = Map.of();
    private long appliedIndex;

    Replay(CommittedLog log) {
        this.log = log;
        RingParts parts = RingParts.load(store, ApplyListener.NONE);
        state = parts.shared();
        fold = parts.fold();
    }

    /** Returns the types of the records in the body of an entry. */
    static Set<Byte> types(ByteBuffer body) {
        Set<Byte> types = new HashSet<>();
        for (RecordReader records = new RecordReader(body.duplicate()); records.next(); ) {
            types.add(records.type());
        }
        return types;
    }

    /** Applies the entries up to an index. */
    void advanceTo(long lastIndex, ResultSink results) {
        for (CommittedLog.Entry entry = log.after(appliedIndex);
                entry != null && entry.index() <= lastIndex;
                entry = log.after(appliedIndex)) {
            appliedIndex = entry.index();
            fold.apply(
                    appliedIndex, entry.term(), entry.bodyOffset(), entry.body().duplicate(), results);
            if (!state.changedSettings().equals(settings.lastEntry().getValue())) {
                settings.put(appliedIndex, Map.copyOf(state.changedSettings()));
            }
            if (types(entry.body()).contains(RecordType.NOTE_READERS)) {
                fold.endOfRun();
                noteReaders(entry.proposedMs());
            }
        }
        fold.endOfRun();
    }

    private void noteReaders(long nowMs) {
        readerSinceMs = state.retention().readers().stream()
                .map(reader -> List.<Object>of(reader.topicId(), reader.group(), reader.broadcasts()))
                .collect(Collectors.toMap(key -> key, key -> readerSinceMs.getOrDefault(key, nowMs)));
    }

    /** Returns the existing groups that the ring had recorded as readers of a topic well before a time. */
    Set<String> readers(int topicId, boolean broadcasting, long atMs) {
        Set<String> groups = new TreeSet<>();
        readerSinceMs.forEach((key, sinceMs) -> {
            if (key.get(0).equals(topicId) && key.get(2).equals(broadcasting) && sinceMs < atMs - NEW_GROUP_MS) {
                groups.add((String) key.get(1));
            }
        });
        groups.removeIf(group -> state.group(group) == null);
        return groups;
    }

    /** Returns the index entries between two offsets of a queue, whether they are deleted or not. */
    List<QueueEntry> entries(int topicId, int queueId, long from, long to) {
        return from < to ? index.read(topicId, queueId, from, (int) (to - from)) : List.of();
    }
}
