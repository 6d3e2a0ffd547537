package io.ringmq.broker.retention;

import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.state.RetentionCommand.Release;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.time.RingClock;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.DiskReport.Watermark;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.LogSegment;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Decides how much of the log counts as old, and how much of it the replicas release. Thread-safe. */
final class ReleaseRules {
    private final RaftGroup group;
    private final SharedState view;
    private final RetentionSettings settings;
    private final RingClock clock;
    private final ZoneId zone;

    ReleaseRules(RaftGroup group, SharedState view, RetentionSettings settings, RingClock clock, ZoneId zone) {
        this.group = group;
        this.view = view;
        this.settings = settings;
        this.clock = clock;
        this.zone = zone;
    }

    /** Returns the settings of the ring. Of the values in the members' files, the one that keeps the most applies. */
    RetentionSettings settings() {
        long hours = settings.reservedHours();
        long maxBytes = settings.maxLogBytes();
        for (Introduction member : group.membership().introductions().known().values()) {
            DiskReport disk = member.disk();
            hours = disk == null ? hours : Math.max(hours, disk.log().reservedHours());
            maxBytes = disk == null ? maxBytes : Math.max(maxBytes, disk.log().maxBytes());
        }
        return new RetentionSettings(
                        (int) Math.min(hours, Integer.MAX_VALUE), settings.deleteHours(), maxBytes, settings.ratios())
                .changedBy(view.changedSettings());
    }

    /** Returns the positions that the disks and the sizes call for. They are not below those of the state. */
    Release bySize(Stream<DiskReport> disks) {
        CommitLog log = group.log();
        long full = view.archive().endOfFullSegments(log);
        long beyondLimit =
                Math.min(full, roundUp(Math.max(0, log.endOffset() - settings().maxLogBytes()), log.segmentBytes()));
        long wanted = Math.min(
                full, disks.mapToLong(disk -> disk.log().wantedStart()).max().orElse(0));
        return view.retention().release().max(new Release(beyondLimit, Math.max(beyondLimit, wanted), full));
    }

    static long roundUp(long position, long segmentBytes) {
        return (position + segmentBytes - 1) / segmentBytes * segmentBytes;
    }

    /** Returns the positions that age calls for. Old messages go in the hours of {@code deleteWhen}, or as soon as a disk needs room. */
    Release byAge(Watermark highest) {
        RetentionSettings current = settings();
        if (highest == Watermark.NONE
                && !current.deleteHours()
                        .contains(Instant.ofEpochMilli(clock.wallMs())
                                .atZone(zone)
                                .getHour())) {
            return Release.NOTHING;
        }
        long reservedMs = TimeUnit.HOURS.toMillis(current.reservedHours());
        long aged = Math.max(view.retention().fullAt(clock.millis() - reservedMs), undatedBefore(reservedMs));
        return new Release(aged, aged, 0);
    }

    /** Judges the segments that the ring has not dated by their files. One from the future is as old as the next. */
    private long undatedBefore(long reservedMs) {
        CommitLog log = group.log();
        long end = Math.min(view.level().datedFrom(), view.archive().endOfFullSegments(log));
        long nowMs = Math.min(clock.wallMs(), clock.millis());
        long aged = 0;
        for (LogSegment segment :
                log.startOffset() + log.segmentBytes() <= end ? log.segments() : List.<LogSegment>of()) {
            boolean isOld = segment.lastModifiedMs() < nowMs - reservedMs;
            if (segment.endOffset() > end || (!isOld && segment.lastModifiedMs() <= nowMs)) {
                break;
            }
            aged = isOld ? segment.endOffset() : aged;
        }
        return aged;
    }
}
