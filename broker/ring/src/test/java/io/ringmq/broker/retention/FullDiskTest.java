package io.ringmq.broker.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.state.Losses;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.remoting.header.StorageHeaders;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the steps of a filling disk, and what operators can do about it. */
@Tag("slow")
class FullDiskTest {
    private final FillingRing site = new FillingRing();

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void aBacklogIsCopiedOnceAndCostsOnlyItsOwnBytes() {
        site.group("billing").commit("orders", 0, 0);
        site.churn(400, () -> site.send("orders", 20));
        assertEquals(8_000, site.pullAll("orders").size());
        TopicStorage orders = site.storage("orders").topics().get(0);
        assertTrue(
                site.view().packs().sizeBytes() < orders.bytes(),
                "packs have " + site.view().packs().sizeBytes());
        // A small pack is rewritten with the next one.
        assertTrue(site.retention().copiedBytes() < orders.bytes() + 400 / 16 * FillingRing.MIB);
        assertEquals(
                List.of("billing"), orders.holders().stream().map(Holder::group).toList());
        assertEquals(
                site.pullAll("orders").stream()
                        .mapToLong(message -> MessageLayout.encode(message).remaining())
                        .sum(),
                orders.heldBytes());
    }

    @Test
    void aSmallBacklogIsMovedEvenIfLittleOfTheReserveIsLeft() {
        site.ring.minFreeBytes = 4 * FillingRing.MIB;
        site.group("billing").commit("orders", 0, 0);
        site.send("orders", 3);
        site.churn(20);
        site.foreignBytes = FillingRing.DISK_BYTES - site.usedBytes() - FillingRing.MIB;
        site.settle();
        assertTrue(
                site.log().startOffset() >= 10 * FillingRing.MIB,
                site.retention().problem());
        assertEquals(3, site.pullAll("orders").size());
    }

    @Test
    void onlyTheTopicThatFillsTheDiskIsRefusedUntilItIsConsumed() {
        site.group("billing").commit("orders", 0, 0);
        String refusal = site.fill("orders");
        assertTrue(
                refusal.matches(".*topic orders keeps 3[56] MiB for group billing \\(stopped\\); start the group.*"),
                refusal);
        long backlog = site.view().maxOffset("orders", 0);
        for (int i = 0; i < 30; i++) {
            site.churn(1);
        }
        assertEquals(backlog, site.pullAll("orders").size());
        assertTrue(
                site.retention().copiedBytes() < 40 * FillingRing.MIB,
                "copied " + site.retention().copiedBytes());

        site.group("billing").commit("orders", 0, backlog / 2);
        site.settle();
        assertTrue(site.usedBytes() < 25 * FillingRing.MIB, "uses " + site.usedBytes());
        site.send("orders", 1);
        assertEquals(List.of(), site.losses());
    }

    @Test
    void aTopicWhoseDeadLettersFillTheDiskIsRefusedAndOthersAreNot() {
        Command response = site.trySend("orders", 0, 32 << 10, "").response();
        while (response.code() == ResponseCode.SUCCESS) {
            site.group("billing").sendBack("orders", 0, site.view().maxOffset("orders", 0) - 1, -1);
            site.finish("billing", "orders");
            assertTrue(site.usedBytes() < FillingRing.DISK_BYTES - FillingRing.MIB, "no send was refused");
            response = site.trySend("orders", 0, 32 << 10, "").response();
        }

        assertTrue(String.valueOf(response.remark()).contains("topic %DLQ%billing keeps"), response.remark());
        site.trySend("clicks", 0, 10, "").response(ResponseCode.SUCCESS);
    }

    @Test
    void delayedMessagesThatFillTheDiskAreRefusedAndOthersAreNot() {
        String delayed = "DELAY\1" + 18 + "\2";
        for (int i = 0; i < 36 * 32; i++) {
            site.trySend("orders", 0, 32 << 10, delayed);
        }
        site.settle();

        String refusal = String.valueOf(site.trySend("orders", 0, 10, delayed)
                .response(ResponseCode.SYSTEM_BUSY)
                .remark());
        assertTrue(refusal.contains("wait at a delay level"), refusal);
        site.send("orders", 1);
        site.group("billing").sendBack("orders", 0, 0, 1);
        site.trySend("%RETRY%billing", 0, 10, delayed).response(ResponseCode.SUCCESS);
    }

    @Test
    void aRetryTopicIsNeitherRefusedNorReportedAsRefused() {
        site.ring.createTopic("%RETRY%billing", 1);
        site.send("%RETRY%billing", 3_000);
        site.foreignBytes = 35 * FillingRing.MIB;
        site.settle();

        site.send("%RETRY%billing", 1);
        assertNull(site.storage("%RETRY%billing").topics().get(0).refusal());
    }

    @Test
    void anExpiredGroupLosesItsBacklogOnlyOnANearlyFullDiskAndTheRingRecordsIt() {
        site.group("gone").commit("orders", 0, 0);
        site.set("groupExpirySec=80");
        site.timer.advance(300_000);
        site.set("groupExpirySec=0");
        site.send("orders", 3_000);
        site.churn(80);
        assertEquals(3_000, site.pullAll("orders").size());

        site.foreignBytes = 31 * FillingRing.MIB;
        site.settle();
        assertEquals(List.of("gone orders disk-full 3000"), site.losses());
        assertEquals(0, site.view().packs().sizeBytes());
    }

    @Test
    void aGroupThatHasReturnedKeepsTheRetriesThatItHasNotReadSince() {
        site.ring.createTopic("%RETRY%back", 1);
        site.send("%RETRY%back", 3_000);
        site.group("back").commit("%RETRY%back", 0, 1);
        site.set("groupExpirySec=80");
        site.timer.advance(300_000);
        site.set("groupExpirySec=0");
        site.group("back").commit("orders", 0, 0);
        site.churn(80);

        site.foreignBytes = 31 * FillingRing.MIB;
        site.settle();
        assertEquals(List.of(), site.losses());
    }

    @Test
    void aPurgeIsRecordedUntilItIsDismissedAndGivesTheSpaceBack() {
        site.ring.createTopic("small", 1);
        site.send("small", 3);
        site.group("billing").commit("orders", 0, 0);
        site.send("orders", 8_000);
        site.group("billing").commit("orders", 0, 500);
        site.purge("orders").response(ResponseCode.SUCCESS);
        site.settle();
        assertTrue(site.usedBytes() < 2 * FillingRing.MIB, "uses " + site.usedBytes());
        assertEquals(3, site.pullAll("small").size());
        site.restart();
        assertEquals(List.of("billing orders purge 7500"), site.losses());

        long seen = site.lossRows().get(0).sequence();
        site.send("orders", 1);
        site.purge("orders").response(ResponseCode.SUCCESS);
        dismiss(seen);
        assertEquals(List.of("billing orders purge 7501"), site.losses());
        dismiss(site.lossRows().get(0).sequence());
        assertEquals(List.of(), site.losses());
        assertEquals(7_501, site.view().retention().losses().total(LossBody.Reason.PURGE));
    }

    private void dismiss(long sequence) {
        site.ring
                .handle(RequestCode.DISMISS_LOSSES, new StorageHeaders.DismissLossesHeader("billing", null, sequence))
                .response(ResponseCode.SUCCESS);
    }

    @Test
    void lossesBeyondTheBudgetAreSummedUp() {
        site.send("orders", 2);
        site.ring.createTopic("more", 1);
        site.ring.createTopic("most", 1);
        site.send("more", 2);
        site.send("most", 2);
        for (String topic : List.of("orders", "more", "most")) {
            IntStream.range(0, 250).forEach(group -> site.group("g" + group).commit(topic, 0, 0));
            site.purge(topic).response(ResponseCode.SUCCESS);
        }
        assertEquals(Losses.MAX_ROWS + 1, site.losses().size());
        assertEquals("* * purge 500", site.losses().get(0));
    }

    @Test
    void aSizeLimitDeletesFinishedMessagesAndThenRefuses() {
        site.change("orders", "+ringmq.sizeLimit=2097152").response(ResponseCode.SUCCESS);
        site.group("billing").commit("orders", 0, 0);
        String refusal = site.fill("orders");
        assertTrue(refusal.contains("size limit of 2MiB") && refusal.contains("group billing"), refusal);
        assertEquals(64, site.view().maxOffset("orders", 0));

        site.group("billing").commit("orders", 0, 32);
        site.settle();
        site.fill("orders");
        site.settle();
        assertEquals(96, site.view().maxOffset("orders", 0));
        assertEquals(32, site.view().minOffset("orders", 0));
        assertEquals(List.of(), site.losses());
    }

    @Test
    void aSizeLimitCanDropTheOldestMessagesOfAllQueues() {
        site.change("orders", "+ringmq.sizeLimit=1048576,+ringmq.whenFull=drop-oldest")
                .response(ResponseCode.SUCCESS);
        site.group("billing").commit("orders", 0, 0);
        site.trySend("orders", 1, 1_000, "").response(ResponseCode.SUCCESS);
        site.send("orders", 3_000);
        site.settle();
        long left = site.pullAll("orders").size();
        assertTrue(left > 850 && left < 950, left + " are left");
        assertEquals(1, site.view().minOffset("orders", 1));
        assertEquals(List.of("billing orders size-limit " + (3_001 - left)), site.losses());
    }

    @Test
    void wrongSizeLimitsAreRefused() {
        for (String attributes : List.of(
                "+ringmq.sizeLimit=10",
                "+ringmq.sizeLimit=1G",
                "+ringmq.whenFull=refuse",
                "+ringmq.sizeLimit=2097152,+ringmq.whenFull=x")) {
            site.change("orders", attributes).response(ResponseCode.INVALID_PARAMETER);
        }
    }

    @Test
    void retentionsDeleteNeededMessagesAndRecordThat() {
        site.change("orders", "+ringmq.retention=1h").response(ResponseCode.SUCCESS);
        site.set("defaultTopicRetention=10m");
        for (String topic : List.of("orders", "clicks")) {
            site.send(topic, 5);
            site.group("billing").commit(topic, 0, 2);
        }
        site.timer.advance(TimeUnit.MINUTES.toMillis(11));
        assertEquals(List.of("billing clicks default-retention 3"), site.losses());
        site.timer.advance(TimeUnit.MINUTES.toMillis(51));
        assertEquals("billing orders retention 3", site.losses().get(1));
        assertEquals(List.of(), site.pullAll("orders"));
    }

    @Test
    void aSmallBacklogIsNeitherProjectedAtOnceNorBlamedForOtherFiles() {
        site.group("billing").commit("orders", 0, 0);
        site.trySend("orders", 0, 20 << 10, "").response(ResponseCode.SUCCESS);
        site.timer.advance(15_000);
        assertEquals(1, site.retention().survey().topics().size());
        assertEquals(List.of(), site.retention().survey().growing());

        site.foreignBytes = FillingRing.DISK_BYTES - site.usedBytes();
        site.settle();
        String refusal = String.valueOf(site.retention().refusal("orders"));
        assertTrue(refusal.endsWith("holds little; other files take most of the space, so delete those"), refusal);
    }

    @Test
    void theForecastNamesTheStoppedGroupDaysAhead() {
        site.churn(20);
        assertNull(site.storage(null).forecast());
        site.group("billing").commit("orders", 0, 0);
        for (int hour = 0; hour < 4; hour++) {
            site.timer.skip(TimeUnit.HOURS.toMillis(1));
            site.send("orders", 300);
        }
        site.settle();
        StorageBody.Forecast forecast =
                Objects.requireNonNull(site.storage(null).forecast());
        assertEquals(
                "orders billing", forecast.topic() + " " + forecast.holder().group());
        assertEquals(3, TimeUnit.MILLISECONDS.toDays(forecast.fullInMs()), forecast.toString());
    }
}
