package io.ringmq.backup.upload;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The restore points that wait for their upload. When there are too many, every second one is dropped. Thread-safe. */
final class PendingPoints {
    static final int CAPACITY = 1024;

    private final List<Point> points = new ArrayList<>();

    /**
     * A moment at which the leader had acknowledged nothing beyond an index.
     *
     * @param uptimeMs that moment by the monotonic clock
     */
    record Point(long index, long timeMs, long uptimeMs) {}

    synchronized void add(Point point) {
        if (points.size() == CAPACITY) {
            for (int i = CAPACITY - 2; i >= 0; i -= 2) {
                points.remove(i);
            }
        }
        points.add(point);
    }

    /** Returns the next point to upload, or null. With {@code skipToNewest}, the others will be dropped with it. */
    synchronized @Nullable Point next(boolean skipToNewest) {
        return points.isEmpty() ? null : points.get(skipToNewest ? points.size() - 1 : 0);
    }

    /** Drops a point and the earlier ones. */
    synchronized void done(Point point) {
        points.removeIf(other -> other.uptimeMs <= point.uptimeMs);
    }
}
