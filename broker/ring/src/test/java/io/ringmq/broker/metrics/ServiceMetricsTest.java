package io.ringmq.broker.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.offset.RingDriver;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.ExpiryCommand.ExpireGroup;
import io.ringmq.broker.state.ExpiryCommand.MarkIdleGroups;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.StorageHeaders;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.http.MonitoringEndpoints;
import io.ringmq.server.http.Samples;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ServiceMetricsTest {
    private static final String IN = "rocketmq_messages_in_total";
    private static final String LAG = "rocketmq_consumer_lag_messages";
    private static final String AGE = "ringmq_consumer_lag_seconds";

    private final TestRing ring = new TestRing();
    private final ServiceMetrics metrics = ring.ring().metrics();
    private String text = "";

    @AfterEach
    void close() {
        ring.close();
    }

    private void scrape(int limit, Map<String, String> query) {
        Samples samples = new Samples();
        metrics.collect(samples, SeriesSelector.of(limit, query), ring.group().isLeader(), ring.timer.millis());
        text = MonitoringEndpoints.text(samples);
    }

    /** Returns a metric's values by topic. */
    private String series(String name) {
        Map<String, String> values = new TreeMap<>();
        Pattern.compile("(?m)^" + name + "\\{.*topic=\"(.*?)\"} (.*)")
                .matcher(text)
                .results()
                .forEach(line -> values.put(line.group(1), line.group(2)));
        return values.toString();
    }

    private void backlog(String topic, int messages) {
        ring.createTopic(topic, 1);
        for (int i = 0; i < messages; i++) {
            ring.send(topic, "body", "").response(ResponseCode.SUCCESS);
        }
        commit(topic, 0);
    }

    /** Commits an offset, which takes a second. */
    private void commit(String topic, long offset) {
        ring.handle(RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("cg", topic, 0, offset));
        ring.timer.advance(1_000);
    }

    @Test
    void deletedTopicsSeriesIsReusedWithoutCounterJumps() {
        List.of("a", "b", "c", "d").forEach(topic -> backlog(topic, 1));
        ring.propose(Records.deleteTopic("a"), Records.deleteTopic("d"));
        scrape(2, Map.of());
        assertEquals("{(other)=2.0, b=1.0}", series(IN));
        backlog("e", 3);
        backlog("a", 1);
        scrape(2, Map.of());
        assertEquals("{(other)=3.0, b=1.0, e=3.0}", series(IN));
    }

    @Test
    void deletingAGroupOrTopicRemovesTheSeriesOfItsPulls() {
        String out = "rocketmq_messages_out_total";
        for (String topic : List.of("a", "b")) {
            backlog(topic, 1);
            ring.messages(topic);
        }
        ring.propose(Records.deleteTopic("a"));
        scrape(2, Map.of());
        assertEquals("{(other)=0.0, b=1.0}", series(out));
        ring.propose(Records.deleteGroup("cg", true));
        scrape(2, Map.of());
        assertEquals("{(other)=0.0}", series(out));
    }

    @Test
    void lagIsCountedAndAgedFromTheCommittedOffset() {
        backlog("a", 2);
        ring.send("a", "a second younger", "");
        scrape(9, Map.of());
        assertEquals("{(other)=0.0, a=3.0}", series(LAG));
        ring.timer.advance(5_000);
        scrape(9, Map.of());
        assertEquals("{(other)=0.0, a=6.0}", series(AGE));
        commit("a", 2);
        scrape(9, Map.of());
        assertEquals("{(other)=0.0, a=1.0}", series(LAG));
        assertEquals("{(other)=0.0, a=6.0}", series(AGE));
        commit("a", 3);
        scrape(9, Map.of());
        assertEquals("{(other)=0.0, a=0.0}", series(AGE));
    }

    @Test
    void messagesConsumedBeforeAGroupExpiredAreNotLag() {
        ring.createTopic("a", 2);
        RingDriver client = new RingDriver(ring);
        client.send("a", 1);
        ring.propose(
                Records.commitOffsets(List.of(new OffsetCommit("cg", "a", 1, 1))),
                new MarkIdleGroups(0, List.of("cg"), List.of()).toRecord(),
                new ExpireGroup("cg", 0, 0, false, List.of()).toRecord());
        assertFalse(ring.view().hasProgress("cg", "a"));
        client.send("a", 1);
        commit("a", 0);
        scrape(9, Map.of());
        assertEquals("{(other)=0.0, a=1.0}", series(LAG));
    }

    @Test
    void pulledMessagesAreInFlightWhileTheirConsumerIsConnected() {
        backlog("a", 40);
        ConsumerData consumer =
                new ConsumerData("cg", ConsumeType.CONSUME_PASSIVELY, MessageModel.CLUSTERING, null, List.of(), false);
        ring.handle(Command.request(RequestCode.HEART_BEAT, Map.of())
                .withBody(new HeartbeatBody("c", List.of(), List.of(consumer), 0, false).encode()));
        assertEquals(32, ring.messages("a").size());
        scrape(9, Map.of());
        assertEquals("{(other)=0.0, a=32.0}", series("rocketmq_consumer_inflight_messages"));
        assertEquals("{(other)=0.0, a=32.0}", series("rocketmq_messages_out_total"));
        ring.ring().connectionListener().closed(ring.connection);
        scrape(9, Map.of());
        assertEquals("{(other)=0.0, a=40.0}", series("rocketmq_consumer_ready_messages"));
    }

    @Test
    void seriesBeyondTheLimitAreSummedUnlessRequested() {
        backlog("c", 1);
        backlog("b", 2);
        backlog("a", 4);
        commit("c", 1);
        scrape(1, Map.of());
        assertEquals("{(other)=6.0, c=1.0}", series(IN), "the first");
        assertEquals("{(other)=4.0, b=2.0}", series(LAG), "the oldest");
        scrape(1, Map.of("topic", "a,<none>"));
        assertEquals("{(other)=2.0, a=4.0, c=1.0}", series(IN));
        scrape(0, Map.of("topic", "a"));
        assertEquals("{(other)=7.0}", series(IN));
    }

    @Test
    void lagAgeOverTheReadBudgetIsDeferredToTheNextScrape() {
        IntStream.range(0, ConsumerLag.MAX_LOOKUPS).forEach(i -> backlog("t" + i, 2));
        backlog("small", 1);
        scrape(1, Map.of("topic", "small"));
        assertTrue(series(LAG).contains("small=1.0"));
        assertFalse(series(AGE).contains("small"));
        assertTrue(text.contains("ringmq_consumer_lag_unknown_ages 1.0"));
        scrape(1, Map.of("topic", "small"));
        assertTrue(series(AGE).contains("small=1.0"));
    }

    @Test
    void aFormerLeaderKeepsItsCountersAndReportsNoLag() {
        backlog("a", 1);
        ring.stepDown();
        scrape(9, Map.of());
        assertEquals("{(other)=0.0, a=1.0}", series(IN));
        assertEquals("{}", series(LAG));
    }

    private void purge(String topic) {
        ring.handle(
                        RequestCode.PURGE_TOPIC,
                        new StorageHeaders.PurgeTopicHeader(
                                topic, ring.group().log().endOffset()))
                .response(ResponseCode.SUCCESS);
    }

    @Test
    void aTopicHoldsWhatItsGroupHasNotFinished() {
        backlog("a", 4);
        backlog("b", 1);
        commit("a", 1);
        ring.timer.advance(20_000);
        double bytes = ring.view().read("a", 0, 0, 1).get(0).sizeBytes();

        scrape(1, Map.of());
        assertEquals("{(other)=" + bytes + ", a=" + 4 * bytes + "}", series("ringmq_topic_bytes"));
        assertEquals("{(other)=" + bytes + ", a=" + 3 * bytes + "}", series("ringmq_topic_held_bytes"));
        assertTrue(
                text.contains("ringmq_holder_bytes{consumer_group=\"cg\",holder=\"stopped\",topic=\"a\"} " + 3 * bytes),
                text);
        assertEquals("{(other)=+Inf}", series("ringmq_disk_full_in_seconds"));
    }

    @Test
    void theTopicThatFillsTheDiskIsNamedUnlessNamesAreHidden() {
        backlog("small", 1);
        backlog("a", 100);
        // So small a backlog is projected once it has grown for a minute.
        ring.timer.advance(60_000);
        ring.send("a", "body", "").response(ResponseCode.SUCCESS);
        ring.disk = () -> new DiskUsage(1 << 30, 1_000);
        ring.timer.advance(20_000);

        scrape(9, Map.of());
        assertEquals("{a=0.0}", series("ringmq_disk_full_in_seconds"));
        assertEquals("{(other)=0.0, a=1.0, small=0.0}", series("ringmq_topic_refused"));
        assertTrue(metrics.refusesTopics());

        purge("small");
        scrape(0, Map.of());
        assertEquals("{(other)=1.0}", series("ringmq_topic_refused"));
        assertFalse(text.contains("\"a\"") || text.contains("\"cg\""), text);
    }

    @Test
    void aDismissedLossLeavesTheGaugeAndStaysInTheCounter() {
        backlog("a", 4);
        backlog("b", 1);
        purge("a");
        purge("b");
        scrape(1, Map.of());
        assertEquals("{(other)=1.0, a=4.0}", series("ringmq_undismissed_lost_messages"));

        ring.handle(RequestCode.DISMISS_LOSSES, new StorageHeaders.DismissLossesHeader("cg", null, Long.MAX_VALUE))
                .response(ResponseCode.SUCCESS);
        scrape(1, Map.of());
        assertEquals("{(other)=0.0}", series("ringmq_undismissed_lost_messages"));
        assertTrue(text.contains("ringmq_lost_messages_total{reason=\"purge\"} 5.0"), text);
    }
}
