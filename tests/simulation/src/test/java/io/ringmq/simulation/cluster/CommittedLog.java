package io.ringmq.simulation.cluster;

import io.ringmq.raft.LogApplier;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All entries with records that a ring has committed, whatever its replicas have deleted since. */
public final class CommittedLog {
    /** An entry, and the true time at which its leader appended it. */
    public record Entry(long index, long term, long bodyOffset, ByteBuffer body, long proposedMs) {}

    /** Observes the log. */
    public interface Listener {
        /** Called when the leader appends an entry, which may never be committed. */
        void proposed(long index, ByteBuffer body);

        /** Called before the first replica applies an entry. */
        void committed(Entry entry);
    }

    private final NavigableMap<Long, Entry> byIndex = new TreeMap<>();
    private final NavigableMap<Long, Entry> byOffset = new TreeMap<>();
    private final Map<Long, Long> proposedMs = new HashMap<>();
    private final List<Listener> listeners = new ArrayList<>();

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    void proposed(long index, ByteBuffer body, long nowMs) {
        proposedMs.put(index, nowMs);
        listeners.forEach(listener -> listener.proposed(index, body.duplicate()));
    }

    /** Records that a replica applies an entry. */
    void applying(LogApplier.CommittedEntry applied) {
        long index = applied.index();
        if (byIndex.isEmpty() || index > byIndex.lastKey()) {
            Entry entry = new Entry(
                    index,
                    applied.term(),
                    applied.bodyOffset(),
                    applied.body().slice(),
                    Objects.requireNonNull(proposedMs.remove(index)));
            byIndex.put(index, entry);
            byOffset.put(entry.bodyOffset, entry);
            listeners.forEach(listener -> listener.committed(entry));
        }
    }

    /** Drops the entries after an index, which a restore has taken back. */
    void truncate(long index) {
        byIndex.tailMap(index, false).values().forEach(entry -> byOffset.remove(entry.bodyOffset));
        byIndex.tailMap(index, false).clear();
    }

    /** Returns the next entry after an index, or null. */
    public @Nullable Entry after(long index) {
        Map.Entry<Long, Entry> next = byIndex.higherEntry(index);
        return next == null ? null : next.getValue();
    }

    /** Returns the entry that has a physical offset. */
    public Entry at(long position) {
        return Objects.requireNonNull(byOffset.floorEntry(position)).getValue();
    }

    /** Returns the physical offset after the last entry. */
    public long endOffset() {
        Entry last = at(Long.MAX_VALUE);
        return last.bodyOffset + last.body.remaining();
    }

    /** Returns a message as a consumer must get it. */
    public ByteBuffer message(QueueEntry indexed) {
        Entry entry = at(indexed.physicalOffset());
        ByteBuffer message = ByteBuffer.allocate(indexed.sizeBytes())
                .put(entry.body.slice((int) (indexed.physicalOffset() - entry.bodyOffset), indexed.sizeBytes()))
                .flip();
        MessageLayout.stampOffsets(message, 0, indexed.queueOffset(), indexed.physicalOffset());
        return message;
    }
}
