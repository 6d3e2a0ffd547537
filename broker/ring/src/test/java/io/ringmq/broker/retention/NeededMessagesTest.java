package io.ringmq.broker.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.lite.LiteCommand;
import io.ringmq.broker.lite.LiteRing;
import io.ringmq.broker.offset.GroupClient;
import io.ringmq.broker.ring.Entry;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.ArchiveCommand;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.ResultSink;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.header.GroupHeaders.UnregisterClientHeader;
import io.ringmq.remoting.header.PopHeaders.ChangeInvisibleTimeHeader;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.ReceiptHandle;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.store.queue.Boundary;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that each kind of need keeps its messages through a filling disk and a long weekend, and that nothing else is kept. */
class NeededMessagesTest {
    private final FillingRing site = new FillingRing();

    @AfterEach
    void close() {
        site.close();
    }

    /** Writes twice the disk's size, and lets four days pass. */
    private void weekend() {
        site.churn(80);
        site.timer.skip(TimeUnit.DAYS.toMillis(4));
        site.churn(40);
        assertTrue(site.log().startOffset() > 80 * FillingRing.MIB);
    }

    @Test
    void aStoppedGroupGetsItsBacklogAsItWasStored() {
        site.send("orders", 110);
        site.group("billing").commit("orders", 0, 10);
        List<WireMessage> before = site.pullAll("orders");
        weekend();
        site.restart();
        assertEquals(before.subList(10, 110), site.pullAll("orders"));
        assertEquals(List.of(), site.losses());

        site.finish("billing", "orders");
        site.settle();
        assertEquals(110, site.view().minOffset("orders", 0));
        assertEquals(0, site.view().packs().sizeBytes());
    }

    @Test
    void aMovedMessageIsFoundByKeyAndIdAndCanBeSentBack() {
        site.group("billing").commit("orders", 0, 0);
        site.send("orders", 5_000);
        WireMessage stored = site.pullAll("orders").get(7);
        weekend();
        Command byKey = Command.request(
                RequestCode.QUERY_MESSAGE,
                Map.of(
                        "topic",
                        "orders",
                        "key",
                        "k7",
                        "maxNum",
                        "8",
                        "beginTimestamp",
                        "0",
                        "endTimestamp",
                        Long.toString(Long.MAX_VALUE)));
        Command byId = Command.request(
                RequestCode.VIEW_MESSAGE_BY_ID, Map.of("offset", Long.toString(stored.physicalOffset())));
        for (Command lookup : List.of(byKey, byId)) {
            assertEquals(
                    List.of(stored), TestRing.messages(site.ring.handle(lookup).response(ResponseCode.SUCCESS)));
        }
        assertEquals(7, site.view().offsetByTimestamp("orders", 0, stored.storeTimestampMs(), Boundary.LOWER));
        site.group("billing").sendBack("orders", 0, 7, -1);
        assertEquals(stored.body(), site.pullAll("%DLQ%billing").get(0).body());

        site.group("billing").commit("orders", 0, 8);
        site.settle();
        site.ring.handle(byKey).response(ResponseCode.QUERY_NOT_FOUND);
        site.ring.handle(byId).response(ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void retriesDelayedMessagesAndOpenDeadLettersStay() {
        site.send("orders", 4);
        site.finish("billing", "orders");
        site.group("billing").sendBack("orders", 0, 0, -1);
        site.group("billing").sendBack("orders", 0, 1, -1);
        site.group("billing").sendBack("orders", 0, 2, 1);
        site.group("billing").sendBack("orders", 0, 3, 18);
        site.ring.propose(Records.condition(new DeadLetterMarks(site.view(), "%DLQ%billing", 0).raisingFloor(1, 0)));
        weekend();
        assertEquals(0, site.pullAll("orders").size());
        assertEquals(2, site.pullAll("%RETRY%billing").size());
        assertEquals(
                List.of(1L),
                site.pullAll("%DLQ%billing").stream()
                        .map(WireMessage::queueOffset)
                        .toList());
    }

    @Test
    void aPoppedMessageStaysUntilItIsAcknowledged() {
        site.group("billing").send("orders", 0, "a", "b", "c");
        site.group("billing").consumeAllBut("orders", false, "b");
        weekend();
        assertEquals(List.of("b"), site.group("billing").texts("orders"));
    }

    @Test
    void aTransactionThatWasGivenUpStaysUntilItIsResumed() {
        site.ring.addUndecidedProducer();
        String topic = SystemTopics.TRANSACTION_CHECK_EXCEEDED;
        site.trySend("orders", 0, 10, "TRAN_MSG\1true\2PGROUP\1pg\2UNIQ_KEY\1" + "A".repeat(32) + "\2")
                .response(ResponseCode.SUCCESS);
        site.timer.advance(TimeUnit.MINUTES.toMillis(10));
        weekend();
        WireMessage kept = site.pullAll(topic).get(0);
        String id = MessageIds.encode(kept.storeHost(), kept.physicalOffset());
        site.ring
                .handle(Command.request(RequestCode.RESUME_CHECK_HALF_MESSAGE, Map.of("msgId", id)))
                .response(ResponseCode.SUCCESS);
        site.settle();
        assertEquals(1, site.view().minOffset(topic, 0));
    }

    @Test
    void aLiteTopicStaysForItsReaderAndItsExpirationIsALoss() {
        LiteRing lite = new LiteRing(site.ring, Entry.LEADER);
        lite.subscribe("client", "a");
        lite.send("a1", "a2", "a3");
        weekend();
        assertEquals(3, lite.progress().lag());
        assertEquals(3, site.pullAll(lite.parent().name()).size());
        lite.putParent(",+lite.topic.expiration=1").response(ResponseCode.SUCCESS);
        site.settle();
        assertEquals(
                List.of(3L),
                site.lossRows().stream()
                        .filter(loss -> loss.reason() == LossBody.Reason.LITE_EXPIRATION)
                        .map(LossBody::messages)
                        .toList());
    }

    @Test
    void aLiteTopicIsNeededWhileItsFirstSubscriptionIsBeingApplied() {
        LiteRing lite = new LiteRing(site.ring, Entry.LEADER);
        lite.send("a1");
        long heldBytes = site.storage(LiteRing.PARENT).topics().get(0).heldBytes();
        var subscribe = new LiteCommand.Subscribe(
                lite.parent().id(),
                LiteRing.GROUP,
                "client",
                LiteCommand.Action.ADD,
                LiteCommand.Start.PROGRESS,
                0,
                List.of("a"));
        io.ringmq.broker.state.Entry.of(
                        site.view().appliedIndex() + 1, site.log().endOffset(), List.of(subscribe.toRecord()))
                .applyTo(site.ring.parts(), ResultSink.NONE);
        assertTrue(heldBytes > 0);
        assertEquals(heldBytes, site.storage(LiteRing.PARENT).topics().get(0).heldBytes());
    }

    @Test
    void aTopicWithoutGroupsStaysForTheReservedTimeEvenOnAFillingDisk() {
        site.send("orders", 10);
        site.churn(80);
        assertEquals(10, site.pullAll("orders").size());
        weekend();
        assertEquals(0, site.pullAll("orders").size());
        assertEquals(List.of(), site.losses());
    }

    @Test
    void finishedMessagesStayWhileTheDiskHasRoomAndAWrongClockDoesNotAgeThem() {
        site.churn(10);
        site.ring.setForwardMs = TimeUnit.DAYS.toMillis(4);
        site.timer.fastForward(TimeUnit.HOURS.toMillis(25));
        assertEquals(0, site.view().minOffset("clicks", 0));
        site.timer.skip(TimeUnit.HOURS.toMillis(48));
        site.timer.fastForward(TimeUnit.HOURS.toMillis(24));
        assertEquals(10 * FillingRing.MIB, site.log().startOffset());
        assertTrue(site.view().minOffset("clicks", 0) > 300);
    }

    @Test
    void groupsWithoutOffsetsCountAfterTheyHaveDisconnected() {
        site.ring.createTopic("news", 1);
        site.send("orders", 5);
        site.send("news", 5);
        site.heartbeat("stuck", "CLUSTERING", "orders");
        site.heartbeat("screens", "BROADCASTING", "news");
        site.settle();
        site.restart();
        site.finish("other", "orders");
        site.finish("other", "news");
        site.churn(80);
        assertEquals(5, site.pullAll("news").size());
        weekend();
        assertEquals(5, site.pullAll("orders").size());
        assertEquals(0, site.pullAll("news").size());

        site.ring.propose(Records.deleteGroup("stuck", true));
        site.settle();
        assertEquals(0, site.pullAll("orders").size());
        assertEquals(List.of(), site.view().retention().readers());
    }

    @Test
    void aGroupThatHasSubscribedToAnEmptyTopicNeedsWhatArrivesAfterItHasLeft() {
        site.heartbeat("early", "CLUSTERING", "orders");
        site.settle();
        site.restart();
        site.send("orders", 5);

        weekend();

        assertEquals(5, site.pullAll("orders").size());
    }

    @Test
    void aGroupThatExpiresBeforeItHasFinishedAnythingKeepsItsBacklogUntilTheDiskFills() {
        site.send("orders", 3_000);
        site.heartbeat("stuck", "CLUSTERING", "orders");
        site.settle();
        site.restart();
        site.set("groupExpirySec=80");
        site.timer.advance(300_000);
        site.set("groupExpirySec=0");
        assertNull(site.view().group("stuck"));

        weekend();
        assertEquals(3_000, site.pullAll("orders").size());

        site.foreignBytes = 31 * FillingRing.MIB;
        site.settle();
        assertEquals(List.of("stuck orders disk-full 3000"), site.losses());
    }

    @Test
    void aFullDiskGivesUpAnExpiredGroupAlthoughOthersHoldMoreMessages() {
        site.send("orders", 3_000);
        for (int i = 0; i < 3_100; i++) {
            site.trySend("orders", 1, 1, "").response(ResponseCode.SUCCESS);
        }
        site.heartbeat("stuck", "CLUSTERING", "orders");
        site.group("stuck").commit("orders", 1, 3_100);
        site.settle();
        site.restart();
        site.set("groupExpirySec=80");
        site.timer.advance(300_000);
        site.set("groupExpirySec=0");
        assertNull(site.view().group("stuck"));
        for (int i = 0; i < TopicNeeds.MAX_HOLDERS; i++) {
            site.finish("slow" + i, "orders");
        }
        site.churn(2);

        site.foreignBytes = 31 * FillingRing.MIB;
        site.settle();

        assertEquals(List.of("stuck orders disk-full 3000"), site.losses());
    }

    @Test
    void aTransactionThatWasGivenUpStaysAlthoughAGroupBroadcastsItsTopic() {
        site.ring.addUndecidedProducer();
        String topic = SystemTopics.TRANSACTION_CHECK_EXCEEDED;
        site.trySend("orders", 0, 10, "TRAN_MSG\1true\2PGROUP\1pg\2UNIQ_KEY\1" + "A".repeat(32) + "\2")
                .response(ResponseCode.SUCCESS);
        site.timer.advance(TimeUnit.MINUTES.toMillis(10));
        site.churn(2);
        site.heartbeat("screens", "BROADCASTING", topic);
        site.settle();

        weekend();

        assertEquals(1, site.pullAll(topic).size());
    }

    @Test
    void aChangeOfAnInvisibleTimeDoesNotStopTheDeletionOfFinishedMessages() {
        site.group("billing").send("orders", 0, "a", "b", "c");
        List<GroupClient.Received> received = site.group("billing").receive("orders", false);
        long revision = site.view().retention().revision();

        ReceiptHandle first = received.get(0).handle();
        site.ring
                .handle(
                        RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                        new ChangeInvisibleTimeHeader("billing", "orders", 0, first.encode(), first.offset(), 90_000))
                .response(ResponseCode.SUCCESS);

        assertEquals(0, site.view().committedOffset("billing", "orders", 0));
        assertEquals(revision, site.view().retention().revision());
    }

    @Test
    void groupsWithoutOffsetsCountEvenIfTheyLeaveAtOnce() {
        site.ring.createTopic("news", 1);
        site.send("orders", 5);
        site.send("news", 5);
        site.settle();
        site.heartbeat("crashing", "CLUSTERING", "orders");
        site.heartbeat("screens", "BROADCASTING", "news");
        for (String group : List.of("crashing", "screens")) {
            site.ring
                    .handle(RequestCode.UNREGISTER_CLIENT, new UnregisterClientHeader("c-" + group, null, group))
                    .response(ResponseCode.SUCCESS);
        }
        site.finish("other", "orders");
        site.finish("other", "news");
        site.churn(80);
        assertEquals(5, site.pullAll("orders").size());
        assertEquals(5, site.pullAll("news").size());
    }

    @Test
    void aRecordIsSkippedIfAGroupHasMovedBackSinceTheLeaderLooked() {
        site.send("orders", 5);
        site.finish("billing", "orders");
        var trim = new RetentionCommand.Trim(
                "orders",
                Objects.requireNonNull(site.view().find("orders")).id(),
                site.view().retention().revision(),
                List.of(new ArchiveCommand.QueueStart(0, 5)),
                List.of());
        site.group("billing").reset("orders", 0);
        site.restart();
        assertEquals(List.of(new ApplyResult.Skipped()), site.ring.propose(trim.toRecord()));
        assertEquals(5, site.pullAll("orders").size());
    }

    @Test
    void belowTheLevelANodeDeletesOnlyTheSegmentsBeforeTheFirstNeededMessage() {
        TestRing old = TestRing.upgraded(null);
        old.close();
        try (FillingRing upgraded = new FillingRing(old.files)) {
            upgraded.churn(5);
            upgraded.group("billing").commit("orders", 0, 0);
            upgraded.send("orders", 3);
            upgraded.foreignBytes = 28 * FillingRing.MIB;
            upgraded.churn(3);
            assertEquals(5 * FillingRing.MIB, upgraded.log().startOffset());
            assertEquals(0, upgraded.view().packs().sizeBytes());

            upgraded.ring.raiseLevel();
            upgraded.churn(20);
            assertEquals(3, upgraded.pullAll("orders").size());
            assertTrue(upgraded.log().startOffset() > 20 * FillingRing.MIB);
            assertEquals(List.of(), upgraded.losses());
        }
    }
}
