package io.ringmq.backup.upload;

import static io.ringmq.backup.upload.BackedUpRing.INTERVAL_MS;
import static io.ringmq.backup.upload.BackedUpRing.NO_FAULTS;
import static io.ringmq.backup.upload.BackedUpRing.WINDOW_MS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.Gap;
import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.format.SnapshotObject;
import io.ringmq.backup.restore.PointSelector;
import io.ringmq.backup.store.MemoryObjectStore.Call;
import io.ringmq.backup.store.MemoryObjectStore.Faults;
import io.ringmq.backup.store.ObjectStoreException;
import io.ringmq.backup.store.ObjectStoreException.Reason;
import io.ringmq.backup.upload.BackedUpRing.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RingBackupTest {
    private static final int WINDOW_SECONDS = (int) (WINDOW_MS / 1000);
    private static final Faults AWAY = (call, name, effect) -> {
        throw new ObjectStoreException(Reason.UNAVAILABLE, "the store is away", null);
    };

    private final BackedUpRing ring = new BackedUpRing(1, null);

    RingBackupTest() throws IOException {}

    private static void assertProblem(String expected, Member member) {
        String problem = String.valueOf(member.backup.status().problem());
        assertTrue(problem.contains(expected), problem);
    }

    private List<String> names(String directory) {
        return ring.store.names(ring.id.directory() + directory);
    }

    @Test
    void aPointFollowsEachIntervalAndFollowersLearnOfIt() throws IOException {
        ring.run(60, 100);
        assertTrue(ring.leader().backup.status().ageMs() <= INTERVAL_MS);
        ring.run(40, 0);

        ring.assertComplete();
        assertTrue(ring.points().points().size() >= 11);
        for (Member member : ring.members) {
            assertEquals(member.log.endOffset(), member.backup.pendingOffset());
            assertEquals(0, member.leases);
        }
    }

    @Test
    void allReplicasMayFreeAFullSegmentWithinThreeSeconds() {
        ring.run(40, 100);
        for (int round = 0; round < 10; round++) {
            ring.write(60_000);
            ring.write(60_000);
            ring.run(3, 0);
            for (Member member : ring.members) {
                assertEquals(member.log.endOffset() >> 16, member.backup.pendingOffset() >> 16);
            }
        }
    }

    /** The leader is the last member, so the first listings of the followers find nothing. */
    @Test
    void allReplicasMayFreeAFullSegmentSoonAfterAnyIdleTime() throws IOException {
        for (int idleSeconds = 1; idleSeconds < 300; idleSeconds += 4) {
            BackedUpRing idle = new BackedUpRing(1, null);
            idle.elect(2);
            idle.run(idleSeconds, 0);
            idle.write(60_000);
            idle.write(60_000);
            idle.run(3, 0);
            for (Member member : idle.members) {
                assertEquals(1, member.backup.pendingOffset() >> 16, "after " + idleSeconds + " s");
            }
        }
    }

    @Test
    void aLongLogIsSplitAndOnlyItsEndIsAPoint() throws IOException {
        for (int i = 0; i < FrameRange.MAX_BYTES / 60_000 + 10; i++) {
            ring.write(60_000);
        }
        ring.run(10, 0);

        ring.assertComplete();
        assertEquals(
                List.of(false, true),
                ring.points().log().stream().map(LogObject::hasTime).toList());
    }

    @Test
    void anIdleRingStaysCurrentWithFewObjects() throws IOException {
        ring.run(3 * WINDOW_SECONDS, 0);

        ring.assertComplete();
        assertTrue(ring.leader().backup.status().ageMs() <= INTERVAL_MS);
        assertTrue(ring.nowMs
                        - Objects.requireNonNull(ring.points().at(ring.nowMs)).timeMs()
                <= 65_000);
        assertTrue(names("log/").size() <= WINDOW_SECONDS / 60 + 4, names("log/")::toString);
        assertEquals(1, names("snapshots/").size());
    }

    @Test
    void anOutageIsReportedEverywhereAndLosesNoPoint() throws IOException {
        ring.run(20, 100);
        ring.setFaults(AWAY);
        long pendingOffset = ring.leader().backup.pendingOffset();
        ring.run(100, 100);
        ring.members.forEach(member -> assertProblem("the store is away", member));
        assertEquals(pendingOffset, ring.leader().backup.pendingOffset());
        assertTrue(ring.leader().backup.status().ageMs() >= 100_000);
        long duringMs = ring.nowMs - 50_000;

        ring.setFaults(NO_FAULTS);
        ring.run(40, 0);

        ring.assertComplete();
        assertTrue(duringMs - Objects.requireNonNull(ring.points().at(duringMs)).timeMs() <= INTERVAL_MS + 1000);
    }

    @Test
    void aSlowStoreGetsFewerPointsAndCatchesUp() throws IOException {
        ring.run(20, 100);
        ring.setFaults(AWAY);
        ring.run(500, 100);
        int before = names("log/").size();
        ring.setFaults((call, name, effect) -> ring.nowMs += call == Call.PUT ? 2 * INTERVAL_MS : 0);
        ring.run(40, 0);

        ring.assertComplete();
        assertTrue(ring.points().log().stream()
                        .skip(before)
                        .filter(object -> !object.isEmpty())
                        .count()
                <= 3);
    }

    @Test
    void theWindowIsKeptAndTheRestIsDeleted() throws IOException {
        for (int i = 0; i < 3 * WINDOW_SECONDS; i += 30) {
            ring.run(30, 500);
            ring.members.forEach(member -> member.retainFrom(member.backup.pendingOffset()));
        }
        ring.run(10, 0);

        ring.assertComplete();
        RestorePoints points = ring.points();
        LogObject first = points.points().get(0);
        ring.assertRestores(points, first);
        long ageMs = ring.nowMs - first.timeMs();
        assertTrue(ageMs >= WINDOW_MS && ageMs < WINDOW_MS * 1.25, "" + ageMs);
        assertTrue(points.log().get(0).end().endOffset()
                > points.snapshots().complete().get(0).logStartOffset());
        assertTrue(names("snapshots/").size() <= 15);
        assertEquals(names("snapshots/").size() + 1, names("files/").size(), "the constant file is shared");
    }

    @Test
    void theLastPointBeforeAPauseStaysEvenIfALaterSnapshotIsOld() throws IOException {
        ring.run(150, 0);
        ring.setFaults((call, name, effect) -> {
            if (call == Call.PUT && name.startsWith(ring.id.logDirectory())) {
                AWAY.before(call, name, effect);
            }
        });
        ring.write(100);
        var _ = ring.leader().take();
        ring.run(5, 0);
        assertEquals(2, names("snapshots/").size());
        List<LogObject> before = ring.points().points();

        ring.nowMs += 2 * WINDOW_MS;
        ring.setFaults(NO_FAULTS);
        ring.leader().restart();
        ring.run(40, 0);
        assertEquals(before.getLast(), ring.points().at(ring.nowMs - WINDOW_MS));

        ring.run(2 * WINDOW_SECONDS, 0);
        assertEquals(1, names("snapshots/").size());
    }

    @Test
    void aClockThatJumpsAheadExpiresNothing() throws IOException {
        ring.run(100, 100);
        LogObject first = ring.points().points().get(0);

        ring.leader().clockErrorMs = 100 * WINDOW_MS;
        for (int i = 0; i < 10; i++) {
            ring.leader().clockErrorMs += WINDOW_MS;
            ring.leader().retainFrom(0);
            ring.run(50, 100);
        }

        assertEquals(first, ring.points().points().get(0));
    }

    @Test
    void smallObjectsBeforeTheWindowAreMerged() throws IOException {
        for (int i = 0; i < 5 * WINDOW_SECONDS; i += 100) {
            ring.run(100, 8);
            var _ = ring.leader().take();
        }
        ring.run(10, 0);

        ring.assertComplete();
        assertTrue(
                names("log/").size() < 1.25 * WINDOW_MS / INTERVAL_MS + Sweep.MIN_MERGED,
                "" + names("log/").size());
    }

    @Test
    void aGapIsRecordedAndRestoresResumeAfterIt() throws IOException {
        ring.run(20, 100);
        ring.setFaults(AWAY);
        ring.run(20, 20_000);
        ring.members.forEach(member -> member.retainFrom(Long.MAX_VALUE));
        ring.setFaults(NO_FAULTS);
        ring.run(40, 0);

        ring.assertComplete();
        RestorePoints points = ring.points();
        assertEquals(2, points.periods().size());
        assertTrue(points.holes().get(0).recorded());
        assertEquals(1, ring.leader().backup.status().holes());
        ring.assertRestores(points, points.periods().get(0).last());
    }

    @ParameterizedTest
    @ValueSource(strings = {"log/", "files/", "snapshots/", ""})
    void lostObjectsAreUploadedAgain(String directory) throws IOException {
        ring.run(50, 100);
        List<String> names = names(directory);
        for (int i = 0; i < names.size(); i += directory.isEmpty() ? 1 : 3) {
            ring.store.delete(names.get(i));
        }

        ring.run(120, 0);

        ring.assertComplete();
    }

    @Test
    void aDamagedLocalSnapshotIsReplacedInsteadOfUploaded() throws IOException {
        var _ = ring.leader().take();
        ring.leader().snapshotIsDamaged = true;
        ring.run(10, 100);
        assertProblem("snapshot is damaged", ring.leader());
        assertEquals(List.of(), names("files/"));

        ring.run(40, 0);

        ring.assertComplete();
    }

    @Test
    void aSnapshotThatRetentionOvertakesBeforeItsUploadIsReplaced() throws IOException {
        Member leader = ring.leader();
        var _ = leader.take();
        for (int i = 0; i < 4; i++) {
            ring.write(60_000);
        }
        leader.faults = (call, name, effect) -> {
            if (leader.leases > 0) {
                leader.retainFrom(leader.backup.pendingOffset());
            }
        };
        ring.run(40, 0);

        ring.assertComplete();
        for (SnapshotObject snapshot : ring.points().snapshots().complete()) {
            assertTrue(snapshot.logStartOffset() <= snapshot.manifest().point().endOffset());
        }
    }

    @Test
    void changedSettingsReachTheBackupAtOnce() throws IOException {
        ring.run(10, 0);
        ring.leader().settings = Map.of("skipEntries", "ring-0:5");
        ring.leader().clockErrorMs = -60_000;
        ring.leader().restart();
        ring.run(20, 0);

        assertEquals(2, names("snapshots/").size());
        assertEquals(
                ring.leader().settings,
                Objects.requireNonNull(ring.points().snapshots().newest()).settings());
    }

    @Test
    void withoutTheRightToDeleteTheBackupContinuesAndSaysSo() throws IOException {
        ring.setFaults((call, name, effect) -> {
            if (call == Call.DELETE) {
                throw new ObjectStoreException(Reason.REFUSED, "denied", null);
            }
        });
        for (int i = 0; i < 2 * WINDOW_SECONDS; i += 50) {
            ring.run(50, 8);
            var _ = ring.leader().take();
        }

        assertProblem("expired objects stay in the backup: denied", ring.leader());
        assertTrue(ring.nowMs
                        - Objects.requireNonNull(ring.points().snapshots().newest())
                                .timeMs()
                < 250_000);
    }

    @Test
    void anotherClustersPrefixIsRefusedButAnAncestorsIsNot() throws IOException {
        ring.run(20, 100);
        List<String> before = ring.store.names("");
        BackedUpRing other = new BackedUpRing(2, ring.store);
        other.id = new BackupId("ring-0", 8, 8);
        other.run(20, 100);
        other.members.forEach(member -> assertProblem("another cluster's ring", member));
        assertEquals(0, other.leader().backup.pendingOffset());
        assertEquals(before, ring.store.names(""));

        other.id = new BackupId("ring-0", 7, 9);
        other.run(40, 0);

        other.assertComplete();
        assertEquals(before, names(""));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 15, 16, 40})
    void anotherHistoryOfTheSameIncarnationChangesNothing(int entries) throws IOException {
        ring.run(16, 100);
        List<String> before = ring.store.names("");
        BackedUpRing other = new BackedUpRing(2, ring.store);
        for (int i = 0; i < entries; i++) {
            other.write(100);
        }

        for (int bytes : List.of(0, 100)) {
            other.run(30, bytes);
            assertProblem("that this ring does not have", other.leader());
            assertEquals(0, other.leader().backup.pendingOffset());
            assertEquals(before, ring.store.names(""));
        }
    }

    @Test
    void aFollowerSeesUploadsInTheListingsOfItsSurveysToo() throws IOException {
        ring.run(10, 100);
        UploadTarget follower = new UploadTarget(
                ring.store, ring.id, ring.members.get(1), new BackupOptions(INTERVAL_MS, ring.windowMs, Map.of()));
        LogUploader uploader = new LogUploader(follower, () -> ring.nowMs);
        for (int minute = 0; minute < 7; minute++) {
            ring.run(60, 100);
            LogListing complete = new LogListing(follower);
            complete.update();
            uploader.replaceListing(complete);
            assertDoesNotThrow(uploader::run);
        }
    }

    @Test
    void aFollowerReportsALeaderThatUploadsNothing() {
        ring.leader().backup.close();
        ring.run(310, 100);

        assertProblem("the leader has uploaded nothing for 5 minutes", ring.members.get(1));
    }

    /** Writes also take effect after they have failed, and leaders change between any two requests. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void everyListedPointRestoresWhateverFails(long seed) throws IOException {
        Random random = new Random(seed);
        List<Runnable> late = new ArrayList<>();
        ring.setFaults((call, name, effect) -> {
            switch (random.nextInt(200)) {
                case 0, 1, 2 -> late.add(effect);
                case 3, 4, 5 -> effect.run();
                case 6, 7 -> ring.elect(random.nextInt(3));
                default -> {
                    return;
                }
            }
            AWAY.before(call, name, effect);
        });
        for (int step = 0; step < 100; step++) {
            ring.run(random.nextInt(40), random.nextInt(3) * random.nextInt(1000));
            Member member = ring.members.get(random.nextInt(3));
            member.retainFrom(member.backup.pendingOffset());
            if (random.nextInt(10) == 0) {
                member.restart();
                late.forEach(Runnable::run);
                late.clear();
            }
            RestorePoints points = ring.points();
            List<LogObject> all = points.points();
            if (step > 5) {
                ring.assertRestores(points, all.get(random.nextInt(all.size())));
                assertEquals(1, points.periods().size());
                assertTrue(all.get(0).timeMs() <= Math.max(1_000_200_000, ring.nowMs - WINDOW_MS + 100_000));
            }
        }
        ring.setFaults(NO_FAULTS);
        ring.run(70, 0);

        ring.assertComplete();
        assertEquals(List.of(), Gap.list(ring.store, ring.id));
    }

    @ParameterizedTest
    @ValueSource(longs = {100 * WINDOW_MS, -100 * WINDOW_MS})
    void wrongTimesFromTheStoreExpireNothing(long errorMs) throws IOException {
        ring.run(100, 100);
        LogObject first = ring.points().points().get(0);
        for (int i = 0; i < 4; i++) {
            ring.leader().retainFrom(0);
            ring.storeClockErrorMs = i == 1 ? errorMs : 0;
            ring.run(110, 100);
        }

        assertEquals(first, ring.points().points().get(0));
    }

    @Test
    void anUploaderThatNeverCatchesUpStillWritesPoints() throws IOException {
        ring.run(20, 100);
        int before = ring.points().points().size();
        Member leader = ring.leader();
        ring.members.retainAll(List.of(leader));
        AtomicInteger uploads = new AtomicInteger();
        leader.faults = (call, name, effect) -> {
            if (call == Call.PUT && name.startsWith(ring.id.logDirectory())) {
                if (uploads.incrementAndGet() > 3) {
                    AWAY.before(call, name, effect);
                }
                // The ring writes more during each upload than one object holds.
                for (int i = 0; i < FrameRange.MAX_BYTES / 60_000 + 40; i += 10) {
                    IntStream.range(0, 10).forEach(entry -> ring.write(60_000));
                    ring.run(1, 0);
                }
            }
        };
        ring.run(5, 100);

        List<LogObject> points = ring.points().points();
        assertEquals(before + 3, points.size());
        ring.assertRestores(ring.points(), points.getLast());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastLeaderUploadsItsLastEntriesWhenItStops(boolean hasLostItsQuorum) throws IOException {
        ring.run(20, 100);
        ring.write(100);
        Member leader = ring.leader();
        List<String> before = names("");
        assertTrue(ring.members.get(1).backup.finish());
        assertEquals(before, names(""));
        leader.leadingTerm = hasLostItsQuorum ? 0 : leader.leadingTerm;

        assertFalse(leader.backup.finish());
        ring.write(100);
        assertFalse(leader.backup.finish());
        assertTrue(leader.backup.finish());

        LogObject last = PointSelector.pointAt(ring.points(), PointSelector.LATEST);
        assertEquals(ring.history.size(), last.lastIndex());
        ring.assertRestores(ring.points(), last);
    }

    @Test
    void aStopLeavesTheUploadToASuccessorAndDoesNotWaitForAFailingStore() {
        ring.run(20, 100);
        List<String> before = names("");
        ring.elect(1);
        assertTrue(ring.members.get(0).backup.finish());
        ring.setFaults(AWAY);

        assertFalse(ring.leader().backup.finish());
        assertTrue(ring.leader().backup.finish());
        assertProblem("the store is away", ring.leader());
        assertEquals(before, names(""));
    }

    @Test
    void aLongOutageKeepsPointsFromAllOfIt() throws IOException {
        ring.run(20, 100);
        long startMs = ring.nowMs;
        ring.setFaults(AWAY);
        for (int i = 0; i < 15 * PendingPoints.CAPACITY; i++) {
            ring.nowMs += INTERVAL_MS;
            ring.run(1, 8);
        }
        ring.setFaults((call, name, effect) -> {
            if (call == Call.DELETE) {
                AWAY.before(call, name, effect);
            }
        });
        ring.run(5, 0);

        long previousMs = startMs;
        for (LogObject point : ring.points().points()) {
            assertTrue(point.timeMs() - previousMs < 40 * INTERVAL_MS, point::toString);
            previousMs = point.timeMs();
        }
        assertTrue(previousMs > ring.nowMs - 2 * INTERVAL_MS);
    }
}
