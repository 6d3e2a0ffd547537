package io.ringmq.backup.restore;

import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Tells an operator what can still be restored from a backup that has lost entries. */
final class Remedies {
    /** The number of losses in a backup that get remedies. Each takes a pass over the listing. */
    static final int MAX_EXPLAINED = 10;

    private Remedies() {}

    /** Returns the end of a message about the loss of the entries after one index and up to another. */
    static String forLost(RestorePoints points, long afterIndex, long lastIndex) {
        List<String> ways = new ArrayList<>();
        int before = points.points().firstAfter(afterIndex);
        if (before > 0) {
            ways.add("--at " + time(points.points().get(before - 1)) + " restores the last point before that");
        }
        List<LogObject> later = points.withoutLogUpTo(lastIndex).points();
        if (!later.isEmpty()) {
            ways.add("--ring " + points.backup().ring() + " --drop-log-up-to " + lastIndex + " restores a point from "
                    + time(later.get(0)) + " on, without the messages up to that entry");
        }
        return ways.isEmpty() ? "" : "; " + String.join(", and ", ways);
    }

    static Instant time(LogObject point) {
        return Instant.ofEpochMilli(point.timeMs());
    }
}
