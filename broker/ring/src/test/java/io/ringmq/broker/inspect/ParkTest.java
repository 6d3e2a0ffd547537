package io.ringmq.broker.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.lite.LiteRing;
import io.ringmq.broker.ring.Entry;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.InMemoryRings;
import io.ringmq.broker.twin.ManualTimer;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.header.DeadLetterHeaders.DeadLetterHeader;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.explain.Finding;
import io.ringmq.server.explain.GroupExplainer;
import io.ringmq.server.explain.Parking;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ParkTest {
    private ExplainedRing test = new ExplainedRing(1);
    private final FakeConnection consumer = new FakeConnection(50_002);

    @BeforeEach
    void startAfterTheElection() {
        test.ring.timer.advance(60_000);
    }

    @AfterEach
    void close() {
        test.close();
    }

    private Parking.Result park(String group, String topic, long offset) {
        return Parking.park(test.rings, group, new Parking.Blocker(InMemoryRings.RING, topic, 0, offset));
    }

    private void assertRefused(String reason, String group, String topic, long offset) {
        String message = String.valueOf(assertThrows(ClusterException.class, () -> park(group, topic, offset))
                .getMessage());
        assertTrue(message.contains(reason), message);
    }

    private List<String> deadLetters(String group) {
        return test.ring.messages(TopicNames.deadLetter(group)).stream()
                .map(message -> String.valueOf(MessageProperties.find(message.properties(), PropertyNames.UNIQ_KEY)))
                .toList();
    }

    /** The consumer has finished the first message, and has pulled up to an offset. */
    private void blockAfterFirst(long pulledTo, String... tags) {
        Stream.of(tags).forEach(tag -> test.send(0, tag));
        test.heartbeat(consumer, "c1", "g", "paid");
        test.lock("g", "c1", 0);
        test.commit("g", "t", 0, 1);
        test.pull(consumer, "g", 0, pulledTo, "paid");
        test.ring.timer.advance(25_000);
    }

    private boolean wasTold() {
        test.ring.timer.advance(1);
        return consumer.sent.stream().anyMatch(request -> request.code() == RequestCode.RESET_CONSUMER_CLIENT_OFFSET);
    }

    @Test
    void theVerdictNamesTheMessageBehindTheFilteredOnesAndParkingMovesItOnce() {
        blockAfterFirst(5, "paid", "viewed", "viewed", "paid", "paid");
        Finding verdict =
                GroupExplainer.explain(test.rings, "g", false).findings().getFirst();
        assertEquals("m3", verdict.text().args().get("message"));
        assertEquals("ringmq group park g t --ring ring-0 --queue 0 --offset 3", verdict.command());
        assertEquals("ringmq group reset g t --ring ring-0 --queue 0 --offset 4", verdict.discardCommand());

        Parking.Blocker blocker = Objects.requireNonNull(verdict.blocker());
        assertEquals(new Parking.Result("m3", false, 0), Parking.park(test.rings, "g", blocker));
        assertEquals(new Parking.Result("m3", true, 0), Parking.park(test.rings, "g", blocker));
        assertEquals(List.of("m3"), deadLetters("g"));
        assertEquals(4, test.ring.ring().view().pendingReset("g", "t", 0));
        assertFalse(wasTold(), "its waiting pull reveals the reset");

        test.ring.timer.advance(2_000);
        assertNull(
                GroupExplainer.explain(test.rings, "g", false)
                        .findings()
                        .getFirst()
                        .blocker(),
                "the next message is not to blame");
    }

    @Test
    void onlyTheBlockerIsParked() {
        blockAfterFirst(4, "paid", "viewed", "paid", "paid");
        assertRefused("has finished it", "g", "t", 0);
        assertRefused("does not subscribe", "g", "t", 1);
        assertRefused("is at offset 2", "g", "t", 3);
        assertRefused("no message at offset 4", "g", "t", 4);
        assertRefused("no group", "typo", "t", 2);
        test.heartbeat(new FakeConnection(50_003), "c2", "other", "elsewhere", "*", MessageModel.CLUSTERING);
        assertRefused("does not consume", "other", "t", 0);
        assertNull(test.ring.ring().view().topic(TopicNames.deadLetter("g")));
    }

    @Test
    void aConsumerWhosePullIsAtTheNewOffsetIsTold() {
        blockAfterFirst(2, "paid", "paid");
        var _ = park("g", "t", 1);
        assertTrue(wasTold());
    }

    @Test
    void aConsumerThatNoLongerPullsIsToldOfAResetToo() {
        blockAfterFirst(1, "paid", "paid", "paid", "paid");
        test.ring
                .handle(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, new ResetOffsetHeader("g", "t", 0, 2L, -1, true))
                .response(ResponseCode.SUCCESS);
        assertTrue(wasTold());
    }

    @Test
    void anOrderedPopGoesOnAtOnce() {
        IntStream.range(0, 3).forEach(i -> test.send(0, "paid"));
        assertEquals(List.of(0L, 1L, 2L), popInOrder());
        assertEquals(new Parking.Result("m0", false, 2), park("g", "t", 0));
        test.ring.timer.advance(10);
        assertEquals(List.of(1L, 2L), popInOrder());
        assertEquals(List.of("m0"), deadLetters("g"));
    }

    @Test
    void theDeadLettersOfAGroupThatPopsInOrderAreNotResentToATopicThatItNeverReads() {
        test.ring
                .handle(Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Map.of())
                        .withBody(
                                StandardCharsets.UTF_8.encode("{\"groupName\":\"g\",\"consumeMessageOrderly\":true}")))
                .response(ResponseCode.SUCCESS);
        IntStream.range(0, 2).forEach(i -> test.send(0, "paid"));
        assertEquals(List.of(0L, 1L), popInOrder());
        var _ = park("g", "t", 0);
        long second = test.ring.view().read("t", 0, 1, 1).getFirst().physicalOffset();
        test.ring
                .handle(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        new ConsumerSendMessageBackHeader(second, "g", -1, null, "t", false, 0))
                .response(ResponseCode.SUCCESS);
        assertEquals(List.of("m0", "m1"), deadLetters("g"));
        for (QueueEntry letter : test.ring.view().read("%DLQ%g", 0, 0, 2)) {
            Command refusal = test.ring
                    .handle(RequestCode.RESEND_DEAD_LETTER, new DeadLetterHeader("g", letter.physicalOffset()))
                    .response(ResponseCode.INVALID_PARAMETER);
            assertTrue(String.valueOf(refusal.remark()).contains("pops in order"), refusal.remark());
        }
    }

    private List<Long> popInOrder() {
        PopMessageHeader header =
                new PopMessageHeader("g", "t", -1, 32, 60_000, 0, 0, PopMessageHeader.INIT_MIN, "TAG", "*", true, null);
        return TestRing.messages(
                        test.ring.handle(RequestCode.POP_MESSAGE, header).response(ResponseCode.SUCCESS))
                .stream()
                .map(WireMessage::queueOffset)
                .toList();
    }

    @Test
    void aPopWithoutOrderHasNoBlocker() {
        test.send(0, "paid");
        test.pop(consumer, "g", 1, 60_000);
        assertRefused("without order", "g", "t", 0);
    }

    @Test
    void aLiteTopicGoesOnWithOrWithoutABatchInFlight() {
        LiteRing lite = new LiteRing(test.ring, Entry.LEADER);
        lite.subscribe("one", "a");
        lite.send("b0", "a0", "a1", "a2", "a3");
        lite.acknowledge(lite.receive("one").subList(0, 1));
        assertRefused("does not consume", LiteRing.GROUP, LiteRing.PARENT, 0);
        assertRefused("has finished it", LiteRing.GROUP, LiteRing.PARENT, 1);
        assertRefused("is at offset 2", LiteRing.GROUP, LiteRing.PARENT, 3);

        assertEquals(2, park(LiteRing.GROUP, LiteRing.PARENT, 2).redelivered());
        assertTrue(park(LiteRing.GROUP, LiteRing.PARENT, 2).repeated());
        assertEquals(0, park(LiteRing.GROUP, LiteRing.PARENT, 3).redelivered());

        assertEquals("a3", LiteRing.bodies(lite.receive("one")));
        assertEquals(2, deadLetters(LiteRing.GROUP).size());
    }

    @Test
    void aRepeatedRequestTellsAConsumerThatHasMissedTheNotice() {
        blockAfterFirst(1, "paid", "paid", "paid");
        var _ = park("g", "t", 1);
        consumer.sent.clear();
        assertTrue(park("g", "t", 1).repeated());
        assertTrue(wasTold());
    }

    private static List<ProposedRecord> resetTo(long offset) {
        return List.of(Records.resetOffsets(List.of(new OffsetCommit("g", "t", 0, offset))));
    }

    private SoloRaftGroup blockAtAFollowerBehindOneAddress() {
        test.close();
        test = new ExplainedRing(TestRing.behindOneAddress(10_911, new ManualTimer(1_700_000_000_000L)), 1);
        blockAfterFirst(1, "paid", "paid", "paid");
        SoloRaftGroup follower = (SoloRaftGroup) test.ring.group();
        follower.follow(new RaftPeer("leader", 1));
        return follower;
    }

    @Test
    void behindOneAddressAFollowerTellsItsOwnConsumer() {
        blockAtAFollowerBehindOneAddress().replicate(resetTo(2));
        assertTrue(wasTold());
    }

    @Test
    void aFollowerThatLagsDoesNotPassOnASkipThatWasUndone() {
        SoloRaftGroup follower = blockAtAFollowerBehindOneAddress();
        follower.lagBehind(resetTo(0));
        follower.replicate(resetTo(2));
        test.ring.timer.advance(1);
        assertEquals(0, test.ring.view().committedOffset("g", "t", 0));
        assertFalse(wasTold());
    }

    @Test
    void nothingMovesOnAFullDisk() {
        blockAfterFirst(2, "paid", "paid");
        test.ring.closedBecause = "the disk is full";
        test.ring.hasReserve = false;
        assertRefused("disk is full", "g", "t", 1);
        assertEquals(1, test.ring.view().committedOffset("g", "t", 0));
    }

    @Test
    void aGroupThatMovesMeanwhileKeepsItsOffsetAndGetsNoDeadLetter() {
        blockAfterFirst(3, "paid", "paid", "paid");
        test.ring.beforeNextProposal(() -> test.commit("g", "t", 0, 3));
        assertRefused("has just moved", "g", "t", 1);
        assertEquals(3, test.ring.view().committedOffset("g", "t", 0));
        assertEquals(0, test.ring.view().maxOffset(TopicNames.deadLetter("g"), 0));
    }
}
