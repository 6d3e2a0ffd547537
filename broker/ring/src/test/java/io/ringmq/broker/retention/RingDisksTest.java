package io.ringmq.broker.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.DiskReport.Watermark;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests what one full disk of three may do, and what takes a majority. */
class RingDisksTest {
    private static final List<RaftPeer> VOTERS =
            List.of(new RaftPeer("a", 1), new RaftPeer("b", 1), new RaftPeer("c", 1));
    private static final RetentionSettings.DiskRatios RATIOS = new RetentionSettings.DiskRatios(75, 85, 90);

    /** Returns the report of a disk of 1,000 bytes, of which the ring has some. */
    private static DiskReport disk(long usedBytes, long ringBytes) {
        DiskWatch.Reading reading =
                DiskWatch.Reading.of(new DiskUsage(usedBytes, 1_000 - usedBytes), 0, RATIOS, ringBytes, ringBytes, 0);
        return new DiskReport(
                reading.watermark(),
                1_000,
                reading.untilFullBytes(),
                reading.roomBytes(),
                reading.hasForeignData(),
                new DiskReport.Log(0, 0, ringBytes, 0, false, false, 72, 1));
    }

    private static RingDisks ring(DiskReport own, DiskReport... others) {
        return new RingDisks(
                VOTERS.get(0),
                own,
                IntStream.range(0, others.length)
                        .boxed()
                        .collect(Collectors.toMap(i -> VOTERS.get(i + 1), i -> others[i])),
                VOTERS);
    }

    @Test
    void theWatermarksReferToTheDiskLessWhatMustStayFree() {
        assertEquals(
                List.of(Watermark.NONE, Watermark.LOW, Watermark.HIGH, Watermark.FULL),
                LongStream.of(600, 601, 681, 721)
                        .mapToObj(used -> DiskWatch.Reading.of(new DiskUsage(used, 1_000 - used), 200, RATIOS, 0, 0, 0)
                                .watermark())
                        .toList());
    }

    @Test
    void aFastWriterMakesTheDiskBeFreedEarly() {
        assertEquals(
                Watermark.LOW,
                DiskWatch.Reading.of(new DiskUsage(500, 500), 0, RATIOS, 500, 500, 100)
                        .watermark());
    }

    @Test
    void aLeaderWhoseDiskOthersHaveFilledHandsOverAndNothingIsRefusedOrLost() {
        RingDisks disks = ring(disk(950, 10), disk(100, 10), disk(870, 10));
        assertEquals(List.of(VOTERS.get(1)), disks.successors());
        assertEquals(Watermark.HIGH, disks.deciding().watermark());
        assertFalse(ring(disk(950, 10), disk(100, 10), disk(100, 10)).mustGiveUp());
        assertFalse(ring(disk(950, 10), disk(100, 10)).mustGiveUp(), "a node that is down counts for no majority");
        assertTrue(disks.mustGiveUp());
    }

    @Test
    void aFullDiskThatTheMajorityNeedsOrThatTheRingHasFilledRefuses() {
        assertEquals(
                Watermark.FULL, ring(disk(100, 10), disk(950, 10)).deciding().watermark());
        assertEquals(
                Watermark.FULL,
                ring(disk(100, 10), disk(100, 10), disk(950, 900)).deciding().watermark());
    }

    @Test
    void aFollowersReportShowsThatItsDiskIsFullOfUploads() {
        DiskReport stuck = fullDisk(new DiskReport.Log(100, 1_050, 950, 100, false, false, 72, 1));
        DiskReport releasing = fullDisk(new DiskReport.Log(100, 1_050, 950, 300, true, false, 72, 1));
        DiskReport packed = fullDisk(new DiskReport.Log(900, 1_050, 950, 900, false, false, 72, 1));

        assertTrue(RingDisks.isFullOfUploads(
                ring(disk(100, 10), stuck, disk(100, 10)).deciding(), 100));
        assertFalse(RingDisks.isFullOfUploads(releasing, 100));
        assertFalse(RingDisks.isFullOfUploads(packed, 100));
    }

    private static DiskReport fullDisk(DiskReport.Log log) {
        return new DiskReport(Watermark.FULL, 1_000, -50, 50, false, log);
    }

    @Test
    void equalDisksCauseNoTransfer() {
        assertEquals(
                List.of(), ring(disk(860, 860), disk(840, 840), disk(840, 840)).successors());
    }
}
