package io.ringmq.backup.format;

import io.ringmq.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What can be restored from one backup, as far as a listing tells. A restore point is the end of a log object that has
 * a time, provided that a complete snapshot precedes it and that no entry is missing since that snapshot's start of
 * the log. Only a download proves that the objects are intact.
 */
public final class RestorePoints {
    private final BackupId backup;
    private final List<LogObject> log;
    private final StoredSnapshots snapshots;
    private final List<Gap> gaps;
    private final LogRanges ranges = new LogRanges();

    /** A series of restore points with no entry missing between them. */
    public record Period(LogObject first, LogObject last) {}

    /**
     * Entries that are missing between two parts of the log.
     *
     * @param recorded whether the leader recorded them as a {@link Gap}; if not, objects were lost
     */
    public record Hole(long afterIndex, long lastIndex, boolean recorded) {}

    /**
     * The objects of one restore.
     *
     * @param log the objects that cover the log from the snapshot's {@code logStartOffset} to the point, in order. They
     *     may overlap, and the first may start earlier. The last may end after the point, and the entries after the
     *     point must then be left out
     * @param point the object whose end and time are restored
     */
    public record Plan(SnapshotObject snapshot, List<LogObject> log, LogObject point) {}

    private RestorePoints(BackupId backup, List<LogObject> log, StoredSnapshots snapshots, List<Gap> gaps) {
        this.backup = backup;
        this.log = log;
        this.snapshots = snapshots;
        this.gaps = gaps;
        log.forEach(ranges::add);
    }

    /** Lists a backup. The result takes about 100 bytes of heap for each log object. */
    public static RestorePoints read(ObjectStore store, BackupId backup) throws IOException {
        StoredSnapshots snapshots = StoredSnapshots.read(store, backup);
        List<LogObject> log = new ArrayList<>();
        LogObject.forEach(store, backup, 0, log::add);
        return new RestorePoints(backup, log, snapshots, Gap.list(store, backup));
    }

    /**
     * Returns what can be restored without the log objects that end at or before an index, as if retention had deleted
     * their entries. Only the snapshots after them remain.
     */
    public RestorePoints withoutLogUpTo(long index) {
        List<LogObject> rest =
                log.stream().filter(object -> object.lastIndex() > index).toList();
        LogObject first = rest.stream()
                .min(Comparator.comparingLong(LogObject::afterIndex))
                .orElse(null);
        List<SnapshotObject> later = first == null
                ? List.of()
                : snapshots.complete().stream()
                        .filter(snapshot -> snapshot.index() >= first.afterIndex())
                        .map(snapshot -> new SnapshotObject(
                                snapshot.manifest(),
                                snapshot.timeMs(),
                                Math.max(snapshot.logStartOffset(), first.startOffset()),
                                snapshot.settings(),
                                snapshot.files()))
                        .toList();
        return new RestorePoints(backup, rest, new StoredSnapshots(later, snapshots.unusable()), gaps);
    }

    /** Returns what can be restored without the log objects and the files of these names. */
    public RestorePoints without(Set<String> names) {
        List<SnapshotObject> intact = snapshots.complete().stream()
                .filter(snapshot -> snapshot.files().stream().noneMatch(file -> names.contains(file.name(backup))))
                .toList();
        return new RestorePoints(
                backup,
                log.stream()
                        .filter(object -> !names.contains(object.name(backup)))
                        .toList(),
                new StoredSnapshots(intact, snapshots.unusable()),
                gaps);
    }

    public BackupId backup() {
        return backup;
    }

    /** Returns all log objects, by last index and then by time. */
    public List<LogObject> log() {
        return Collections.unmodifiableList(log);
    }

    public StoredSnapshots snapshots() {
        return snapshots;
    }

    /** Returns the restore points, in the order of the log. Their times can go back if leaders' clocks differed. */
    public List<LogObject> points() {
        return ranges.ranges().stream().flatMap(range -> points(range).stream()).toList();
    }

    private List<LogObject> points(LogRanges.Range range) {
        long from = snapshots.complete().stream()
                .filter(range::supports)
                .mapToLong(SnapshotObject::index)
                .min()
                .orElse(Long.MAX_VALUE);
        return log.stream()
                .filter(object -> object.hasTime()
                        && object.lastIndex() >= from
                        && object.lastIndex() <= range.end().index())
                .toList();
    }

    /** Returns the periods that can be restored, in the order of the log. */
    public List<Period> periods() {
        return ranges.ranges().stream()
                .map(this::points)
                .filter(points -> !points.isEmpty())
                .map(points -> new Period(points.get(0), points.get(points.size() - 1)))
                .toList();
    }

    /** Returns the holes in the log, lowest first. */
    public List<Hole> holes() {
        List<LogRanges.Range> all = ranges.ranges();
        List<Hole> holes = new ArrayList<>();
        for (int i = 1; i < all.size(); i++) {
            long after = all.get(i - 1).end().index();
            long last = all.get(i).afterIndex();
            boolean recorded = gaps.stream().anyMatch(gap -> gap.afterIndex() <= after && gap.lastIndex() >= last);
            holes.add(new Hole(after, last, recorded));
        }
        return holes;
    }

    /**
     * Returns the last restore point before the first one that is later than a time, or null if there is none. It may
     * be much older than that time, which the caller must tell the user.
     */
    public @Nullable LogObject at(long timeMs) {
        return points().stream()
                .takeWhile(point -> point.timeMs() <= timeMs)
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    /** Returns the ways to restore one of the {@link #points}, newest snapshot first. The others replace a damaged one. */
    public Stream<Plan> plans(LogObject point) {
        List<SnapshotObject> newestFirst = new ArrayList<>(snapshots.complete());
        Collections.reverse(newestFirst);
        return ranges.ranges().stream()
                .filter(range -> range.afterIndex() <= point.lastIndex()
                        && point.lastIndex() <= range.end().index())
                .flatMap(range -> newestFirst.stream().filter(range::supports))
                .filter(snapshot -> snapshot.index() <= point.lastIndex())
                .map(snapshot -> new Plan(snapshot, cover(snapshot.logStartOffset(), point.lastIndex()), point));
    }

    /** Chooses objects from the start of the log on. Each is the one that reaches furthest among those that continue it. */
    private List<LogObject> cover(long startOffset, long lastIndex) {
        List<LogObject> byStart = log.stream()
                .filter(object -> !object.isEmpty() && object.end().endOffset() > startOffset)
                .sorted(Comparator.comparingLong(LogObject::afterIndex))
                .toList();
        List<LogObject> chosen = new ArrayList<>();
        long reached = -1;
        for (int next = 0; reached < lastIndex && next < byStart.size(); ) {
            LogObject best = byStart.get(next++);
            while (next < byStart.size()
                    && (chosen.isEmpty()
                            ? byStart.get(next).startOffset() <= startOffset
                            : byStart.get(next).afterIndex() <= reached)) {
                LogObject other = byStart.get(next++);
                best = other.lastIndex() > best.lastIndex() ? other : best;
            }
            chosen.add(best);
            reached = best.lastIndex();
        }
        return chosen;
    }
}
