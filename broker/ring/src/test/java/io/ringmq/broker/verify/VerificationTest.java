package io.ringmq.broker.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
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
    private long nonce;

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
        for (Family family : EnumSet.complementOf(EnumSet.of(Family.KEY_INDEX, Family.ARCHIVE))) {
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
        return TestRing.ADMIN_KEY.sign(Command.request(code, header), ring.timer.millis(), nonce++);
    }
}
