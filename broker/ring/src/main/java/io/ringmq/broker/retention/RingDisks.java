package io.ringmq.broker.retention;

import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.DiskReport.Watermark;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The disks of a ring's members, as one replica knows them. One full disk makes the ring delete finished messages and move its leader. It takes
 * a majority to lose a message, and a majority or the ring's own data to refuse one.
 *
 * @param others the other members that run and report their disks
 */
record RingDisks(RaftPeer self, DiskReport own, Map<RaftPeer, DiskReport> others, List<RaftPeer> voters) {
    /** A successor must have more room than the leader by this part of its disk, as a divisor. Equal disks then cause no transfer. */
    private static final int ADVANTAGE_DIVISOR = 20;

    Stream<DiskReport> all() {
        return Stream.concat(Stream.of(own), others.values().stream());
    }

    private Stream<DiskReport> ofVoters() {
        return voters.stream().flatMap(voter -> Stream.ofNullable(voter.equals(self) ? own : others.get(voter)));
    }

    Watermark highest() {
        return all().map(DiskReport::watermark).max(Comparator.naturalOrder()).orElseThrow();
    }

    /** Returns the disk that decides whether the ring is full: the fullest that a majority needs, or a fuller one that the rings alone have filled. */
    DiskReport deciding() {
        Comparator<DiskReport> fullestFirst = Comparator.comparingLong(DiskReport::untilFullBytes);
        Stream<DiskReport> majority = ofVoters().sorted(fullestFirst.reversed()).limit(voters.size() / 2 + 1);
        // A replica that needs a copy replaces what it has.
        Stream<DiskReport> filled = ofVoters()
                .filter(disk ->
                        !disk.hasForeignData() && disk.log().end() >= own.log().start());
        return Stream.concat(majority, filled).min(fullestFirst).orElse(own);
    }

    /** Returns whether most of a full disk is log that its replica may not release before it is uploaded. */
    static boolean isFullOfUploads(DiskReport disk, long segmentBytes) {
        DiskReport.Log log = disk.log();
        long fullSegmentBytes = log.end() - log.end() % segmentBytes - log.start();
        return !disk.hasForeignData() && log.wantedStart() <= log.start() && fullSegmentBytes > log.sizeBytes() / 2;
    }

    /** Returns whether a majority is above the high watermark, and has freed all that it may. */
    boolean mustGiveUp() {
        return ofVoters()
                        .filter(disk -> disk.watermark().isAtLeast(Watermark.HIGH)
                                && !disk.log().canShrink())
                        .count()
                > voters.size() / 2;
    }

    /** Returns the voters that should lead instead of this replica, because they have room and it has little. */
    List<RaftPeer> successors() {
        return !own.watermark().isAtLeast(Watermark.HIGH)
                ? List.of()
                : voters.stream()
                        .filter(voter -> {
                            DiskReport disk = others.get(voter);
                            return disk != null
                                    && !disk.watermark().isAtLeast(Watermark.HIGH)
                                    && disk.untilFullBytes() - disk.diskBytes() / ADVANTAGE_DIVISOR
                                            > own.untilFullBytes();
                        })
                        .toList();
    }
}
