package io.ringmq.remoting.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.Holder.Kind;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.body.StorageBody.Forecast;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.remoting.cluster.StorageRules.Report;
import io.ringmq.remoting.cluster.StorageRules.Total;
import io.ringmq.remoting.header.ListPages;
import io.ringmq.remoting.header.StorageHeaders.PurgeTopicHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class StorageRulesTest {
    private static final TopicStorage CLICKS = new TopicStorage("clicks", 5, 0, List.of(), null);
    private static final TopicStorage ORDERS = new TopicStorage("orders", 7, 0, List.of(), null);

    private static Command page(Command request, long logEnd, TopicStorage topic) {
        return request.reply(ResponseCode.SUCCESS, null)
                .withBody(new StorageBody(logEnd, List.of(topic), null).encode());
    }

    private static UnaryOperator<Command> twoPages(int secondCode) {
        return request -> ListPages.start(request).equals(ListPages.START)
                ? ListPages.after(page(request, 100, CLICKS), "clicks")
                : secondCode == ResponseCode.SUCCESS ? page(request, 200, ORDERS) : request.reply(secondCode, "no");
    }

    @Test
    void allPagesAreReadAndThePositionIsThatOfTheFirst() {
        assertEquals(
                Optional.of(new StorageBody(100, List.of(CLICKS, ORDERS), null)),
                StorageRules.read(null, twoPages(ResponseCode.SUCCESS)));
    }

    @Test
    void aRingThatFailsOnAnyPageOrLacksTheRequestIsUnknown() {
        Report report = StorageRules.totals(Map.of(
                "busy", StorageRules.read(null, twoPages(ResponseCode.SYSTEM_BUSY)),
                "old", StorageRules.read(null, request -> request.reply(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "no")),
                "without", StorageRules.read("orders", request -> request.reply(ResponseCode.TOPIC_NOT_EXIST, "no"))));
        assertEquals(new Report(List.of(), Map.of(), List.of("busy", "old")), report);
    }

    @Test
    void aGroupIsOneHolderWhateverEachRingKnowsOfIt() {
        Holder stopped = new Holder("billing", Kind.STOPPED, 30, 5);
        Holder expired = new Holder(GroupNames.expiredId("billing"), Kind.EXPIRED, 20, 9);
        Holder unread = new Holder(Holder.NOBODY, Kind.UNREAD, 40, 1);
        Holder archive = new Holder(Holder.NOBODY, Kind.RETENTION, 10, 1);
        Forecast forecast = new Forecast(60_000, "orders", stopped);
        TopicStorage east = new TopicStorage("orders", 50, 30, List.of(stopped, archive), "full");
        TopicStorage west = new TopicStorage("orders", 60, 40, List.of(unread, expired), null);
        Report report = StorageRules.totals(Map.of(
                "east", Optional.of(new StorageBody(1, List.of(east), forecast)),
                "west", Optional.of(new StorageBody(1, List.of(west), null))));
        List<Holder> holders = List.of(new Holder("billing", Kind.STOPPED, 50, 9), unread, archive);
        assertEquals(List.of(new Total("orders", 110, 70, holders, Map.of("east", "full"))), report.topics());
        assertEquals(Map.of("east", forecast), report.forecasts());
    }

    @Test
    void aPurgeIsRepeatedWithTheSamePositionWhileTheRingIsBusyButNotForEver() {
        List<PurgeTopicHeader> sent = new ArrayList<>();
        Command response = StorageRules.purge("orders", 42, request -> {
            sent.add(PurgeTopicHeader.parse(request));
            return request.reply(sent.size() == 1 ? ResponseCode.SYSTEM_BUSY : ResponseCode.SUCCESS, null);
        });
        assertEquals(ResponseCode.SUCCESS, response.code());
        assertEquals(List.of(new PurgeTopicHeader("orders", 42), new PurgeTopicHeader("orders", 42)), sent);
        assertEquals(
                ResponseCode.SYSTEM_BUSY,
                StorageRules.purge("orders", 42, request -> request.reply(ResponseCode.SYSTEM_BUSY, null))
                        .code());
    }
}
