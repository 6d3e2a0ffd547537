package io.ringmq.client.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.admin.AdminException.Reason;
import io.ringmq.client.fake.FakeNameserver;
import io.ringmq.client.fake.FakeNode;
import io.ringmq.remoting.body.BacklogBody;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.header.StorageHeaders.DismissLossesHeader;
import io.ringmq.remoting.header.StorageHeaders.PurgeTopicHeader;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests storage, purges and losses with two rings, whose logs grow with every listing of backlogs. */
class StorageAdminTest {
    private final FakeNameserver nameserver = new FakeNameserver();
    private final FakeNode east = leader(100);
    private final FakeNode west = leader(7_000);
    private final Admin admin = admin(Duration.ofSeconds(30));

    StorageAdminTest() {
        nameserver.brokers(
                new BrokerData("c", "east", Map.of(0L, east.address()), null, false),
                new BrokerData("c", "west", Map.of(0L, west.address()), null, false));
    }

    private Admin admin(Duration timeout) {
        return Admin.builder()
                .nameservers(nameserver.address())
                .timeout(timeout)
                .build();
    }

    private static FakeNode leader(long position) {
        FakeNode node = new FakeNode();
        AtomicLong logEnd = new AtomicLong(position);
        List<StorageBody.TopicStorage> topics = List.of(new StorageBody.TopicStorage("t", 10, 4, List.of(), null));
        respond(
                node,
                RequestCode.GET_TOPIC_CONFIG,
                () -> TopicConfig.of("t", 1, 6).encode());
        respond(node, RequestCode.DESCRIBE_STORAGE, () -> new StorageBody(logEnd.get(), topics, null).encode());
        respond(node, RequestCode.LIST_BACKLOGS, () -> {
            logEnd.addAndGet(50);
            return BacklogBody.encode(List.of(new BacklogBody("t", "g", BacklogBody.State.STOPPED, 3, 3, Map.of())));
        });
        respond(
                node,
                RequestCode.LIST_LOSSES,
                () -> LossBody.encode(List.of(
                        new LossBody("g", "t", LossBody.Reason.SIZE_LIMIT, 2, 1, 1, position),
                        new LossBody("other", "t", LossBody.Reason.PURGE, 5, 1, 1, 1))));
        respond(node, RequestCode.PURGE_TOPIC, () -> new byte[0]);
        respond(node, RequestCode.DISMISS_LOSSES, () -> new byte[0]);
        return node;
    }

    private static void respond(FakeNode node, int code, Supplier<byte[]> body) {
        node.on(
                code,
                (request, responder) -> responder.reply(
                        request.reply(ResponseCode.SUCCESS, null).withBody(body.get())));
    }

    private static void refuse(FakeNode node, int code, int responseCode) {
        node.on(code, (request, responder) -> responder.reply(request.reply(responseCode, "no")));
    }

    @AfterEach
    void close() {
        admin.close();
        east.close();
        west.close();
        nameserver.close();
    }

    @Test
    void aRingThatIsOldOrStaysBusyIsUnknownButAMissingRightIsAnError() {
        assertEquals(20, admin.topics().storage().topics().get(0).bytes());
        refuse(west, RequestCode.DESCRIBE_STORAGE, ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        assertEquals(List.of("west"), admin.topics().storage().unknownRings());
        refuse(west, RequestCode.LIST_LOSSES, ResponseCode.SYSTEM_BUSY);
        try (Admin impatient = admin(Duration.ofSeconds(2))) {
            assertEquals(List.of("west"), impatient.losses().list().unknownRings());
        }
        refuse(west, RequestCode.LIST_LOSSES, ResponseCode.NO_PERMISSION);
        assertEquals(
                Reason.FORBIDDEN,
                assertThrows(AdminException.class, admin.losses()::list).reason());
    }

    @Test
    void aPurgeEndsWhereEachLogEndedBeforeTheLossWasCounted() {
        assertEquals(
                List.of(new Backlog("t", "g", "stopped", 6)),
                admin.topics().purge("t").backlogs());
        assertEquals(List.of(100L), purgedBefore(east));
        assertEquals(List.of(7_000L), purgedBefore(west));
    }

    private static List<Long> purgedBefore(FakeNode node) {
        return node.requests(RequestCode.PURGE_TOPIC).stream()
                .map(request -> PurgeTopicHeader.parse(request).beforePosition())
                .toList();
    }

    @Test
    void aPurgeFailsUnlessEveryRingHasDoneIt() {
        refuse(west, RequestCode.PURGE_TOPIC, ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        AdminException partial =
                assertThrows(AdminException.class, () -> admin.topics().purge("t"));
        assertEquals(List.of(List.of("east"), List.of("west")), List.of(partial.changedRings(), partial.failedRings()));

        Purge preview = admin.topics().previewPurge("t");
        nameserver.brokers(new BrokerData("c", "east", Map.of(0L, east.address()), null, false));
        assertThrows(AdminException.class, () -> admin.topics().purge(preview));
    }

    @Test
    void nothingIsPurgedWhileARingRunsAnEarlierRelease() {
        refuse(west, RequestCode.DESCRIBE_STORAGE, ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        AdminException refused =
                assertThrows(AdminException.class, () -> admin.topics().purge("t"));
        assertTrue(String.valueOf(refused.getMessage()).contains("west: a purge needs feature level 6"));
        assertEquals(List.of(), purgedBefore(east));
    }

    @Test
    void aDismissalNamesOnlyTheListedLosses() {
        LossReport report = admin.losses().list("g", null);
        assertEquals(List.of(4L), report.losses().stream().map(Loss::messages).toList());
        admin.losses().dismiss(report);
        assertEquals(
                List.of(new DismissLossesHeader("g", "t", 7_000)),
                west.requests(RequestCode.DISMISS_LOSSES).stream()
                        .map(DismissLossesHeader::parse)
                        .toList());
    }

    @Test
    void anInvalidSizeLimitIsRefusedBeforeAnyBacklogIsListed() {
        assertThrows(IllegalArgumentException.class, () -> TopicOptions.none().withSizeLimit(1_000));
        TopicOptions withoutLimit = TopicOptions.none().withWhenFull(WhenFull.DROP_OLDEST);
        assertThrows(IllegalArgumentException.class, () -> admin.backlogs().ofChange("t", withoutLimit));
        assertEquals(List.of(), east.requests(RequestCode.LIST_BACKLOGS));
    }
}
