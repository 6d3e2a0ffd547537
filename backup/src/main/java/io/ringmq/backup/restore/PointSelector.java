package io.ringmq.backup.restore;

import io.ringmq.backup.format.BackupException;
import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.format.RestorePoints.Hole;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Chooses the incarnation and the restore point for a time. It refuses wherever a choice could be another one than the
 * operator means. All methods are pure.
 */
public final class PointSelector {
    /** The time that stands for the newest restore point. */
    public static final long LATEST = Long.MAX_VALUE;

    private PointSelector() {}

    /**
     * Returns the backup of the incarnation that ran at a time.
     *
     * @param backups the backups of one ring, oldest first; at least one
     * @throws BackupException if several incarnations may have run then
     */
    public static RestorePoints backupAt(List<RestorePoints> backups, long timeMs) throws BackupException {
        List<RestorePoints> begun =
                backups.stream().filter(backup -> beginMs(backup) <= timeMs).toList();
        if (begun.isEmpty()) {
            return backups.get(0);
        }
        RestorePoints newest = begun.get(begun.size() - 1);
        List<RestorePoints> candidates = begun.stream()
                .filter(backup -> backup.equals(newest)
                        || backup.backup().origin() != newest.backup().origin()
                        || lastUploadMs(backup) > beginMs(newest))
                .toList();
        if (candidates.size() > 1) {
            throw new BackupException("several incarnations of ring "
                    + newest.backup().ring() + " ran side by side; choose one with --incarnation: "
                    + candidates.stream().map(PointSelector::describe).collect(Collectors.joining(", ")));
        }
        return newest;
    }

    /** An incarnation is the time of its beginning, unless the clock was behind that of its predecessor. */
    private static long beginMs(RestorePoints backup) {
        return backup.log().stream()
                .filter(LogObject::hasTime)
                .mapToLong(LogObject::timeMs)
                .reduce(TimeUnit.MICROSECONDS.toMillis(backup.backup().incarnation()), Math::min);
    }

    /** Returns the newest time among the log objects of a backup. */
    public static long lastUploadMs(RestorePoints backup) {
        return backup.log().stream().mapToLong(LogObject::timeMs).max().orElse(LogObject.NO_TIME);
    }

    private static String describe(RestorePoints backup) {
        return backup.backup().incarnation() + " (" + Instant.ofEpochMilli(beginMs(backup)) + " to "
                + Instant.ofEpochMilli(Math.max(beginMs(backup), lastUploadMs(backup))) + ")";
    }

    /**
     * Returns the last restore point at or before a time.
     *
     * @throws BackupException if there is none, or if the backup has lost entries between that point and the time
     */
    public static LogObject pointAt(RestorePoints points, long timeMs) throws BackupException {
        LogObject point = points.at(timeMs);
        if (point == null) {
            throw new BackupException(whyNone(points, timeMs));
        }
        boolean endsPeriod =
                points.periods().stream().anyMatch(period -> period.last().equals(point));
        for (Hole hole : points.holes()) {
            if (endsPeriod && point.timeMs() < timeMs && hole.afterIndex() >= point.lastIndex()) {
                throw new BackupException(describe(points, hole));
            }
        }
        return point;
    }

    /** Explains why a backup has no restore point at or before a time. */
    public static String whyNone(RestorePoints points, long timeMs) {
        BackupId backup = points.backup();
        List<LogObject> all = points.points();
        if (!all.isEmpty()) {
            return "ring " + backup.ring() + " has no restore point at or before " + Instant.ofEpochMilli(timeMs)
                    + "; the first of incarnation " + backup.incarnation() + " is " + Remedies.time(all.get(0));
        }
        return backup.directory() + " has no restore point: "
                + problems(points).stream()
                        .findFirst()
                        .orElse("the first upload of its snapshot and log has not finished; 'ringmq backup list' shows"
                                + " whether there is another --incarnation");
    }

    /** Returns the lost objects that a listing shows, each as a message with its remedies. */
    public static List<String> problems(RestorePoints points) {
        List<String> problems = points.holes().stream()
                .filter(hole -> !hole.recorded() && !hasExpired(points, hole))
                .map(hole -> describe(points, hole))
                .collect(Collectors.toList());
        problems.addAll(points.snapshots().unusable().values());
        long firstAfter =
                points.log().stream().mapToLong(LogObject::afterIndex).min().orElse(0);
        if (problems.isEmpty()
                && points.points().isEmpty()
                && !points.withoutLogUpTo(firstAfter).points().isEmpty()) {
            problems.add(points.backup().directory() + " lacks the log up to entry " + firstAfter
                    + Remedies.forLost(points, 0, firstAfter));
        }
        return problems;
    }

    /** Returns whether no snapshot needs the log before a hole's end. An upload that arrives late can leave such a hole. */
    private static boolean hasExpired(RestorePoints points, Hole hole) {
        return points.log().stream()
                .filter(object -> object.afterIndex() == hole.lastIndex())
                .anyMatch(object -> points.snapshots().complete().stream()
                        .allMatch(snapshot -> snapshot.logStartOffset() >= object.startOffset()));
    }

    /** Describes a hole and its remedies. */
    public static String describe(RestorePoints points, Hole hole) {
        return points.backup().directory() + " lacks the entries " + (hole.afterIndex() + 1) + " to " + hole.lastIndex()
                + (hole.recorded() ? ", which retention deleted before their upload" : ", whose objects are missing")
                + Remedies.forLost(points, hole.afterIndex(), hole.lastIndex());
    }
}
