package io.ringmq.broker.inspect;

import io.ringmq.broker.state.SharedState;
import io.ringmq.store.queue.QueueEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the queue indexes of a topic for one scan. A lookup decodes a whole batch of messages, so each queue keeps a
 * window of entries. A window doubles with each lookup, so it is never much larger than what the scan has used of its
 * queue. Not thread-safe.
 */
final class IndexWindows {
    private static final int MAX_ENTRIES = 512;

    private final SharedState view;
    private final String topic;
    private final boolean backwards;
    private final Map<Integer, List<QueueEntry>> windows = new HashMap<>();

    IndexWindows(SharedState view, String topic, boolean backwards) {
        this.view = view;
        this.topic = topic;
        this.backwards = backwards;
    }

    /** Returns the entry at an offset or, if the offset is in a gap, the next one in the direction of the scan. */
    @Nullable
    QueueEntry next(int queue, long offset) {
        QueueEntry found = inLog(queue, offset);
        if (found != null) {
            return found;
        }
        return backwards
                ? view.lastBefore(topic, queue, offset + 1)
                : view.read(topic, queue, view.firstReadable(topic, queue, offset), 1).stream()
                        .findFirst()
                        .orElse(null);
    }

    /** Returns the entry at an offset, or null if the log does not have that message. */
    @Nullable
    QueueEntry inLog(int queue, long offset) {
        List<QueueEntry> window = windows.getOrDefault(queue, List.of());
        // The rows of a compacted topic have gaps, and their entries carry whole messages.
        if (find(window, offset) == null && offset >= view.firstInLog(topic, queue)) {
            int size = Math.min(MAX_ENTRIES, Math.max(1, 2 * window.size()));
            long from = backwards ? Math.max(view.firstInLog(topic, queue), offset - size + 1) : offset;
            window = view.read(topic, queue, from, size).stream()
                    .filter(entry -> !entry.isRow())
                    .toList();
            windows.put(queue, window);
        }
        return find(window, offset);
    }

    private static @Nullable QueueEntry find(List<QueueEntry> window, long offset) {
        long index = window.isEmpty() ? -1 : offset - window.get(0).queueOffset();
        return index >= 0 && index < window.size() ? window.get((int) index) : null;
    }
}
