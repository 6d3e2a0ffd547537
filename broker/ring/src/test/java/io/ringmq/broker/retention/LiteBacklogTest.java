package io.ringmq.broker.retention;

import static io.ringmq.broker.lite.LiteRing.GROUP;
import static io.ringmq.broker.retention.LiteSite.PARENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.lite.LiteRing.Received;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.LocalPack;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.header.StorageHeaders;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that unfinished lite topics cost only their own bytes, beside others of the same parent that are consumed. */
@Tag("slow")
class LiteBacklogTest {
    private final LiteSite chat = new LiteSite();
    private final FillingRing site = chat.site;

    @AfterEach
    void close() {
        chat.close();
    }

    /** Leaves messages in "a" and "b", which were abandoned, and in "n", which nobody has subscribed to, and moves them into packs. */
    private static void keep(LiteSite at) {
        at.site.foreignBytes = 26 * FillingRing.MIB;
        at.abandon("a", "b");
        at.send("a0", "n0", "b0");
        at.churn(2);
        at.send("a1", "n1", "a2");
        at.churn(10);
        at.site.settle();
        assertEquals(6, at.keptEntries());
        assertTrue(at.site.log().startOffset() > 4 * FillingRing.MIB);
    }

    @Test
    void twentyTimesTheDiskPassesAndTheReadersStillGetEveryMessage() {
        chat.abandon("a", "b");
        chat.send("b0", "b1");
        assertEquals("b0 b1", chat.drain("b"));
        List<WireMessage> stored = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            for (String key : List.of("a" + i, "n" + i, "b" + (i + 2))) {
                chat.send(key);
                stored.add(chat.find(key));
            }
            chat.churn(200);
        }
        chat.restart();
        site.settle();
        assertTrue(site.view().packs().sizeBytes() < 20_000);
        assertTrue(chat.start() > stored.get(11).queueOffset());
        assertEquals(8, site.group(GROUP).lag());
        assertEquals(
                List.of(GROUP, Holder.NOBODY),
                chat.storage().holders().stream()
                        .map(Holder::group)
                        .sorted(Comparator.comparing(Holder.NOBODY::equals))
                        .toList());
        for (WireMessage message : stored) {
            assertEquals(message, chat.find(TestRing.text(message).substring(0, 2)));
            assertEquals(List.of(message), TestRing.messages(chat.byId(message).response(ResponseCode.SUCCESS)));
        }
        chat.byKey("b1").response(ResponseCode.QUERY_NOT_FOUND);
        site.ring
                .pull(TestRing.pullHeader(PARENT, stored.get(0).queueOffset(), "*"))
                .response(ResponseCode.PULL_OFFSET_MOVED);

        assertEquals("b2 b3 b4 b5", chat.drain("b"));
        assertEquals("n0 n1 n2 n3", chat.drain("n"));
        site.settle();
        assertEquals(4, chat.keptEntries());
        chat.byId(stored.get(1)).response(ResponseCode.SYSTEM_ERROR);
        assertEquals("a0 a1 a2 a3", chat.drain("a"));
        site.settle();
        assertEquals(
                List.of(0L, 0L, 0L),
                List.of(
                        chat.keptEntries(),
                        site.view().packs().sizeBytes(),
                        chat.storage().heldBytes()));
        assertEquals(List.of(), site.losses());
    }

    @Test
    void aLiteTopicThatNobodySubscribesToStaysForTheReservedTime() {
        keep(chat);
        site.timer.skip(TimeUnit.DAYS.toMillis(4));
        chat.churn(5);
        site.settle();
        assertEquals(4, chat.keptEntries());
        assertEquals(
                List.of(GROUP),
                chat.storage().holders().stream().map(Holder::group).toList());
        assertEquals(
                4L * site.view().readWithKept(PARENT, 0, 0, 1).get(0).sizeBytes(),
                chat.storage().heldBytes());
        assertEquals("", chat.drain("n"));
        assertEquals("a0 a1 a2", chat.drain("a"));
        assertEquals(List.of(), site.losses());
    }

    @Test
    void anotherReplicaSuppliesTheMessagesOfALostPack() throws IOException {
        try (LiteSite other = new LiteSite()) {
            keep(chat);
            keep(other);
            for (LocalPack pack : site.view().packs().all()) {
                site.state.files().delete(pack.name());
            }
            chat.restart();
            site.connectTo(other.site);
            site.settle();
            assertEquals("a0 a1 a2", chat.drain("a"));
            assertEquals("n0 n1", chat.drain("n"));
        }
    }

    @Test
    void aKeptMessageIsDeliveredAgainAndBecomesADeadLetter() {
        keep(chat);
        chat.lite.subscribe("one", "b");
        assertEquals(1, chat.lite.hold("one", "attempt").size());
        assertEquals(
                List.of("b0"),
                chat.lite.hold("one", "attempt").stream().map(LiteSite::key).toList());
        site.timer.advance(TimeUnit.MINUTES.toMillis(2));
        Received again = chat.lite.receive("one").get(0);
        assertEquals(1, again.deliveries());
        chat.lite.call.run(chat.lite.pops().deadLetter(), again.receipt()).result();
        assertTrue(TestRing.text(site.pullAll("%DLQ%" + GROUP).get(0)).startsWith("b0 "));
    }

    @Test
    void aResetFindsTheKeptMessages() {
        keep(chat);
        long middleMs = chat.find("a1").storeTimestampMs();
        assertEquals("a0 a1 a2", chat.drain("a"));
        site.group(GROUP).reset(PARENT, 0);
        site.timer.advance(100);
        assertEquals("a0 a1 a2", chat.drain("a"));
        assertEquals(3, site.group(GROUP).preview(PARENT, middleMs).get(1));
        site.group(GROUP).reset(PARENT, middleMs);
        site.settle();
        assertEquals("a1 a2", chat.drain("a"));
        assertEquals("n1", chat.drain("n"));
        assertEquals("", chat.drain("b"));
    }

    @Test
    void aPurgeDeletesTheKeptMessagesBeforeItsPositionAndCountsThem() {
        keep(chat);
        site.ring
                .handle(
                        RequestCode.PURGE_TOPIC,
                        new StorageHeaders.PurgeTopicHeader(
                                PARENT, chat.find("a1").physicalOffset()))
                .response(ResponseCode.SUCCESS);
        assertEquals(List.of("agents chat purge 2"), site.losses());
        chat.byKey("a0").response(ResponseCode.QUERY_NOT_FOUND);
        assertEquals("a1 a2", chat.drain("a"));
        chat.abandon("n");
        chat.send("b1");
        site.purge(PARENT).response(ResponseCode.SUCCESS);
        assertEquals(List.of("agents chat purge 4"), site.losses());
        assertEquals(0, chat.storage().bytes());
        site.settle();
        assertEquals(
                List.of(0L, 0L, 0L),
                List.of(
                        chat.keptEntries(),
                        site.view().packs().sizeBytes(),
                        chat.lite.progress().lag()));
    }

    @Test
    void aRetentionAndAnExpirationDeleteKeptMessagesOnTime() {
        chat.abandon("a", "b");
        chat.send("a0", "b0");
        site.timer.skip(TimeUnit.MINUTES.toMillis(40));
        chat.send("a1", "b1");
        site.foreignBytes = 26 * FillingRing.MIB;
        chat.churn(10);
        chat.lite.putParent(",+ringmq.retention=1h").response(ResponseCode.SUCCESS);
        site.settle();
        assertEquals(4, chat.keptEntries());
        site.timer.advance(TimeUnit.MINUTES.toMillis(21));
        assertEquals(List.of("agents chat retention 2"), site.losses());
        assertEquals("a1", chat.drain("a"));
        chat.lite.putParent(",+lite.topic.expiration=1").response(ResponseCode.SUCCESS);
        site.settle();
        assertEquals(
                List.of(2L, 1L),
                site.lossRows().stream().map(LossBody::messages).toList());
        assertEquals(
                List.of(0L, 0L), List.of(chat.keptEntries(), site.view().packs().sizeBytes()));
    }

    @Test
    void atASizeLimitTheFinishedMessagesOfOtherLiteTopicsGiveWayFirst() {
        chat.lite.putParent(",+ringmq.sizeLimit=" + 4 * FillingRing.MIB).response(ResponseCode.SUCCESS);
        chat.abandon("a");
        chat.send("a0", "a1");
        for (int i = 0; i < 12; i++) {
            chat.churn(1);
            site.settle();
        }
        assertEquals(2, chat.keptEntries());
        assertEquals(List.of(), site.losses());

        chat.lite.putParent(",+ringmq.whenFull=drop-oldest").response(ResponseCode.SUCCESS);
        chat.abandon("b");
        IntStream.range(0, 140).forEach(i -> chat.send("b" + i, LiteSite.LARGE_BYTES));
        site.settle();
        assertTrue(chat.storage().bytes() <= 4 * FillingRing.MIB);
        assertEquals("", chat.drain("a"));
        assertEquals(List.of("agents chat size-limit " + (142 - chat.drain("b").split(" ").length)), site.losses());
    }

    @Test
    void anOrdinaryGroupOfTheParentGetsEveryMessageUntilItIsGivenUp() {
        chat.abandon("a");
        chat.send("a0");
        site.group("audit").commit(PARENT, 0, 0);
        site.set("groupExpirySec=80");
        site.timer.advance(TimeUnit.MINUTES.toMillis(5));
        site.set("groupExpirySec=0");
        chat.churn(5);
        site.churn(40);
        assertEquals(161, site.pullAll(PARENT).size());
        assertEquals("audit", chat.storage().holders().get(0).group());
        site.foreignBytes = 30 * FillingRing.MIB;
        site.settle();
        assertEquals(List.of("audit chat disk-full " + chat.start()), site.losses());
        assertEquals("a0", chat.drain("a"));
    }

    @Test
    void anAbandonedLiteTopicIsNotExpectedToFillADiskThatHasRoom() {
        chat.abandon("a");
        chat.send("a0");
        chat.churn(10);
        site.settle();
        assertTrue(chat.storage().heldBytes() < 2 * LiteSite.LARGE_BYTES);
        assertEquals(chat.storage().heldBytes(), chat.storage().holders().get(0).bytes());
    }

    @Test
    void aDenseBacklogStaysInTheQueue() {
        chat.abandon("a");
        for (int i = 0; i < 3; i++) {
            IntStream.range(0, 40).forEach(each -> chat.send("a", LiteSite.LARGE_BYTES));
            chat.churn(1);
        }
        site.churn(40);
        assertEquals(List.of(0L, 0L), List.of(chat.keptEntries(), chat.start()));
        assertEquals(120, chat.drain("a").split(" ").length);
    }

    @Test
    void aDeletedParentLeavesNothing() {
        keep(chat);
        site.ring.propose(Records.deleteTopic(PARENT));
        chat.restart();
        site.settle();
        assertEquals(0, site.view().packs().sizeBytes());
        for (char kind : List.of('J', 'K')) {
            site.state.scan(
                    Family.ARCHIVE,
                    KeyRange.prefix(new byte[] {(byte) kind}),
                    StateStore.Direction.ASCENDING,
                    (key, value) -> {
                        throw new AssertionError("a key " + kind + " is left");
                    });
        }
    }
}
