package io.ringmq.broker.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.header.BrokerHeaders.GetDigestHeader;
import io.ringmq.remoting.header.BrokerHeaders.StartVerifyHeader;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.ReplicaDigestBody;
import io.ringmq.server.admin.ReplicaDigestBody.Part;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.FrozenState;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateStore;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class VerificationTest {
    private static final String INDEX = "state QUEUE_INDEX";

    private static final String LOG = "log from 0";

    /** Enough time for a verification of the small test ring. */
    private static final long VERIFY_DURATION_MS = 500;

    private final TestRing replica = ringWithMessages("first");
    private final TestRing identicalReplica = ringWithMessages("first");
    private final TestRing divergedReplica = ringWithMessages("other");
    private final AtomicInteger openStates = new AtomicInteger();
    private final Verification observed =
            new Verification("n0", replica.ring().group().log(), EmptyState::new, replica.timer, Runnable::run);
    private Runnable onScan = () -> {};
    private long nonce;

    /** A state without entries, which reports its use. */
    private final class EmptyState implements FrozenState {
        EmptyState() {
            openStates.incrementAndGet();
        }

        @Override
        public byte @Nullable [] get(Family family, byte[] key) {
            return null;
        }

        @Override
        public synchronized void scan(Family family, KeyRange range, StateStore.Visitor visitor) {
            onScan.run();
        }

        /** Waits for a scan, as a view of RocksDB does. */
        @Override
        public synchronized void close() {
            openStates.decrementAndGet();
        }
    }

    private static TestRing ringWithMessages(String body) {
        TestRing ring = new TestRing();
        ring.createTopic("t", 2);
        for (int i = 0; i < 20; i++) {
            ring.send("t", body + i, "").response(ResponseCode.SUCCESS);
        }
        return ring;
    }

    @AfterEach
    void close() {
        replica.close();
        identicalReplica.close();
        divergedReplica.close();
    }

    private static Part part(ReplicaDigestBody digest, String name) {
        return digest.parts().stream()
                .filter(part -> part.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void equalReplicasHaveEqualDigests() {
        ReplicaDigestBody first = digest(replica, 1, 0);
        assertTrue(first.ended(), first.toString());
        assertEquals(replica.ring().group().log().lastIndex(), first.index());
        List<String> names = new ArrayList<>();
        for (Family family : EnumSet.complementOf(EnumSet.of(Family.KEY_INDEX, Family.QUEUE_PAGES))) {
            names.add("state " + family);
        }
        names.add(LOG);
        assertEquals(names, first.parts().stream().map(Part::name).toList());
        assertEquals(20, part(first, INDEX).size(), "messages in entries of their own");
        assertEquals(first.logBytes(), part(first, LOG).size());
        assertEquals(first, digest(identicalReplica, 1, 0));
    }

    @Test
    void theArchiveIsComparedOnceATopicHasARetention() {
        replica.propose(Records.putTopic(
                TopicConfig.of("kept", 1).withAttributes(Map.of(TopicRetention.ATTRIBUTE, "1h")), false));
        assertTrue(part(digest(replica, 1, 0), "state ARCHIVE").size() > 0);
    }

    @Test
    void digestExcludesWritesAfterVerifyRecord() {
        start(replica, 1, 0).response(ResponseCode.SUCCESS);
        replica.send("t", "later", "").response(ResponseCode.SUCCESS);
        replica.timer.advance(VERIFY_DURATION_MS);
        assertEquals(digest(identicalReplica, 1, 0), get(replica, 1));
    }

    @Test
    void aDifferentMessageChangesOnlyTheDigestOfTheLog() {
        ReplicaDigestBody first = digest(replica, 1, 0);
        ReplicaDigestBody second = digest(divergedReplica, 1, 0);
        for (Part firstPart : first.parts()) {
            Part secondPart = part(second, firstPart.name());
            assertEquals(firstPart.name().equals(LOG), !firstPart.equals(secondPart), firstPart + " and " + secondPart);
        }
    }

    @Test
    void onlyQueueIndexEntriesThatEveryReplicaHasAreDigested() {
        long secondHalfStart = replica.view().read("t", 0, 10, 1).get(0).physicalOffset();
        Part index = part(digest(replica, 1, secondHalfStart), INDEX);
        assertEquals(10, index.size(), "what other replicas may have removed does not count");
    }

    @Test
    void unappliedVerifyRecordIsReportedAfterAShortWait() {
        Reply reply = replica.handle(signed(replica, RequestCode.GET_DIGEST, new GetDigestHeader(9)));
        reply.assertPending();
        replica.timer.advance(GetDigestHandler.WAIT_MS);
        ReplicaDigestBody digest =
                ReplicaDigestBody.decode(reply.response(ResponseCode.SUCCESS).body());
        assertEquals(ReplicaDigestBody.notReached("n0"), digest);
    }

    @Test
    void oldestDigestIsEvicted() {
        for (int id = 0; id <= Verification.MAX_KEPT; id++) {
            digest(replica, id, 0);
        }
        Reply reply = replica.handle(signed(replica, RequestCode.GET_DIGEST, new GetDigestHeader(0)));
        replica.timer.advance(GetDigestHandler.WAIT_MS);
        assertEquals(
                0,
                ReplicaDigestBody.decode(reply.response(ResponseCode.SUCCESS).body())
                        .index());
        assertTrue(get(replica, 1).ended());
    }

    @Test
    void markDoesNotWaitForAStepOfTheDigestThatItEvicts() {
        mark(0);
        CompletableFuture<?> evicted = observed.end(0);

        assertCompletesDuringNextStep(() -> {
            for (int id = 1; id <= 2 * Verification.MAX_KEPT; id++) {
                mark(id);
            }
        });

        replica.timer.advance(Verification.PAUSE_MS);
        assertTrue(evicted.isDone());
        assertEquals(Verification.MAX_KEPT, openStates.get());
    }

    @Test
    void queryDoesNotWaitForAStep() {
        mark(0);
        assertCompletesDuringNextStep(() -> assertFalse(observed.result(0).ended()));
    }

    @Test
    void concurrentDigestsShareOneRateAndAllEnd() {
        for (int id = 0; id < Verification.MAX_KEPT; id++) {
            mark(id);
        }
        AtomicInteger scans = new AtomicInteger();
        onScan = scans::incrementAndGet;

        replica.timer.advance(3 * Verification.PAUSE_MS);
        assertEquals(3, scans.get());
        assertEquals(3, observed.result(Verification.MAX_KEPT - 1).parts().size(), "the newest goes first");

        replica.timer.advance(Verification.MAX_KEPT * VERIFY_DURATION_MS);
        for (int id = 0; id < Verification.MAX_KEPT; id++) {
            assertTrue(observed.result(id).ended());
            assertEquals(
                    observed.result(id).logBytes(),
                    part(observed.result(id), LOG).size());
        }
        assertEquals(0, openStates.get());
    }

    @Test
    void waitingQueryLearnsThatItsDigestWasAborted() {
        start(replica, 0, 0).response(ResponseCode.SUCCESS);
        Reply waiting = replica.handle(signed(replica, RequestCode.GET_DIGEST, new GetDigestHeader(0)));
        for (int id = 1; id <= Verification.MAX_KEPT; id++) {
            start(replica, id, 0).response(ResponseCode.SUCCESS);
        }
        replica.timer.advance(Verification.PAUSE_MS);

        ReplicaDigestBody digest =
                ReplicaDigestBody.decode(waiting.response(ResponseCode.SUCCESS).body());
        assertEquals("aborted in favour of a later verification", digest.failure());
    }

    @Test
    void failedStepEndsOnlyItsOwnDigest() {
        onScan = () -> {
            onScan = () -> {};
            throw new AssertionError("broken");
        };
        mark(0);
        replica.timer.advance(VERIFY_DURATION_MS);
        mark(1);
        replica.timer.advance(VERIFY_DURATION_MS);

        assertTrue(String.valueOf(observed.result(0).failure()).endsWith("broken"));
        assertEquals(
                observed.result(1).logBytes(), part(observed.result(1), LOG).size());
        assertEquals(0, openStates.get());
    }

    private void mark(long id) {
        observed.markApplied(
                new VerifyCommand(id, 0), replica.ring().group().log().lastIndex());
    }

    private void assertCompletesDuringNextStep(Runnable task) {
        CompletableFuture<Void> scanning = new CompletableFuture<>();
        CompletableFuture<Void> completed = scanning.thenRunAsync(task).orTimeout(10, TimeUnit.SECONDS);
        onScan = () -> {
            onScan = () -> {};
            scanning.complete(null);
            completed.join();
        };
        replica.timer.advance(Verification.PAUSE_MS);
        completed.join();
    }

    @Test
    void anOffsetOutsideTheLogIsRefused() {
        long pastEnd = replica.ring().group().log().endOffset() + 1;
        String remark = String.valueOf(start(replica, 1, pastEnd)
                .response(ResponseCode.INVALID_PARAMETER)
                .remark());
        assertTrue(remark.contains("cannot be compared from " + pastEnd), remark);
    }

    @Test
    void followerRejectsStartVerify() {
        replica.stepDown();
        start(replica, 1, 0).response(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    private ReplicaDigestBody digest(TestRing ring, long id, long fromOffset) {
        start(ring, id, fromOffset).response(ResponseCode.SUCCESS);
        ring.timer.advance(VERIFY_DURATION_MS);
        return get(ring, id);
    }

    private Reply start(TestRing ring, long id, long fromOffset) {
        return ring.handle(signed(ring, RequestCode.START_VERIFY, new StartVerifyHeader(id, fromOffset)));
    }

    private ReplicaDigestBody get(TestRing ring, long id) {
        return ReplicaDigestBody.decode(ring.handle(signed(ring, RequestCode.GET_DIGEST, new GetDigestHeader(id)))
                .response(ResponseCode.SUCCESS)
                .body());
    }

    private Command signed(TestRing ring, int code, Header header) {
        return TestRing.signed(Command.request(code, header), ring.timer.millis(), nonce++);
    }
}
