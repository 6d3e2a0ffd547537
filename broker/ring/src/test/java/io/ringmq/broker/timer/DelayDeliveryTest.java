package io.ringmq.broker.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.header.TopicHeaders.DeleteTopicHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DelayDeliveryTest {
    private TestRing ring = new TestRing();

    @Test
    void messageArrivesUnchangedWhenItIsDue() {
        ring.createTopic("t", 4);
        ring.send("t", "a", "DELAY\u00011\u0002TAGS\u0001red\u0002UNIQ_KEY\u0001U\u0002");
        assertEquals(0, ring.view().maxOffset("t", 0));
        ring.timer.advance(999);
        assertEquals(0, ring.view().maxOffset("t", 0));
        ring.timer.advance(1);
        WireMessage delivered = ring.messages("t").get(0);
        assertEquals("a", TestRing.text(delivered));
        assertEquals("red", MessageProperties.find(delivered.properties(), "TAGS"));
        assertEquals("U", MessageProperties.find(delivered.properties(), "UNIQ_KEY"));
        assertEquals(1, level(delivered), "as stock clients read it");
        assertEquals(
                List.of("a"),
                TestRing.messages(ring.pull(TestRing.pullHeader("t", 0, "red")).response(ResponseCode.SUCCESS)).stream()
                        .map(TestRing::text)
                        .toList());
    }

    private static int level(WireMessage message) {
        return Integer.parseInt(Objects.requireNonNull(MessageProperties.find(message.properties(), "DELAY")));
    }

    @Test
    void forwardedMessageIsDelayedOnlyIfItsSenderSetsALevel() {
        ring.createTopic("t", 4);
        ring.createTopic("next", 4);
        ring.send("t", "a", "DELAY\u00011\u0002");
        ring.timer.advance(1_000);
        String properties = ring.messages("t").get(0).properties();
        ring.send("next", "a", properties).response(ResponseCode.SUCCESS);
        assertEquals(1, ring.view().maxOffset("next", 0), "it has waited before");
        assertEquals(1, level(ring.messages("next").get(0)));
        ring.send("next", "a", MessageProperties.with(properties, "DELAY", "1")).response(ResponseCode.SUCCESS);
        assertEquals(1, ring.view().maxOffset("next", 0), "the same level, asked for anew");
        ring.timer.advance(1_000);
        assertEquals(2, ring.view().maxOffset("next", 0));
    }

    @Test
    void delayIsMeasuredByTheCurrentClock() {
        ring.createTopic("t", 4);
        ring.send("t", "by a clock that is an hour ahead", "");
        ring.timer.advance(1_000);
        ring.timer.advance(-3_600_000);
        ring.send("t", "a", "DELAY\u00011\u0002");
        ring.timer.advance(1_000);
        assertEquals(2, ring.messages("t").size());
    }

    @Test
    void tooHighDelayLevelUsesTheLastLevel() {
        ring.createTopic("t", 4);
        ring.send("t", "a", "DELAY\u000199\u0002");
        assertEquals(1, ring.view().maxOffset(SystemTopics.SCHEDULE, 17));
        ring.timer.advance(7_200_000);
        assertEquals(1, ring.view().maxOffset("t", 0));
    }

    @Test
    void orderIsKeptAndEachMessageComesOnce() {
        ring.createTopic("t", 4);
        for (int i = 0; i < 300; i++) {
            ring.send("t", "m" + i, "DELAY\u00011\u0002");
            ring.timer.advance(i % 3);
        }
        ring.timer.advance(1_000);
        assertEquals(300, ring.view().maxOffset("t", 0));
        assertEquals("m0", TestRing.text(ring.messages("t").get(0)));
        assertEquals(300, ring.view().committedOffset(SystemTopics.SCHEDULE_GROUP, SystemTopics.SCHEDULE, 0));
        ring.timer.advance(10_000);
        assertEquals(300, ring.view().maxOffset("t", 0));
    }

    @Test
    void deletedTopicDoesNotBlockOtherTopics() {
        ring.createTopic("gone", 1);
        ring.createTopic("t", 1);
        ring.send("gone", "a", "DELAY\u00011\u0002");
        ring.send("t", "b", "DELAY\u00011\u0002");
        ring.handle(RequestCode.DELETE_TOPIC_IN_BROKER, new DeleteTopicHeader("gone"))
                .response(ResponseCode.SUCCESS);
        ring.timer.advance(1_000);
        assertEquals(1, ring.view().maxOffset("t", 0));
        assertEquals(2, ring.view().committedOffset(SystemTopics.SCHEDULE_GROUP, SystemTopics.SCHEDULE, 0));
    }

    private void sendToTheLastOfFourQueues() {
        ring.createTopic("t", 4);
        ring.handle(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", 3, "DELAY\u00011\u0002"))
                .response(ResponseCode.SUCCESS);
    }

    @Test
    void messageForARemovedQueueGoesToAnotherQueue() {
        sendToTheLastOfFourQueues();
        ring.createTopic("t", 2);
        ring.timer.advance(1_000);
        assertEquals(1, ring.view().maxOffset("t", 1));
    }

    @Test
    void messageWhoseQueueIsRemovedInFlightGoesToAnotherQueue() {
        sendToTheLastOfFourQueues();
        ring.beforeNextProposal(() -> ring.propose(Records.putTopic(TopicConfig.of("t", 2), false)));
        ring.timer.advance(1_100);
        assertEquals(1, ring.view().maxOffset("t", 1));
    }

    private long firstDueMs(int queueId) {
        return ring.view().read(SystemTopics.SCHEDULE, queueId, 0, 1).get(0).tagHash();
    }

    @Test
    void aMessageThatWaitsKeepsItsTimeWhenTheLevelsChange() {
        ring.createTopic("t", 1);
        ring.send("t", "second level", "DELAY\u00012\u0002");
        ring.send("t", "last level", "DELAY\u000118\u0002");
        long firstDueMs = firstDueMs(1);
        long lastDueMs = firstDueMs(17);
        ring = ring.restarted("1s");
        assertEquals(firstDueMs, firstDueMs(1));
        assertEquals(lastDueMs, firstDueMs(17));
        assertTrue(ring.ring().oldestPendingOffset() < Long.MAX_VALUE, "retention waits for levels that are gone");
        ring.send("t", "clamped", "DELAY\u000118\u0002");
        ring.timer.advance(1_000);
        assertEquals(1, ring.view().maxOffset("t", 0));
        ring.timer.advance(4_000);
        assertEquals(2, ring.view().maxOffset("t", 0));
        ring.timer.advance(7_195_000);
        assertEquals(3, ring.view().maxOffset("t", 0));
    }

    @Test
    void laterMessagesOfALevelWaitForEarlierOnes() {
        ring.createTopic("t", 1);
        ring.send("t", "a", "DELAY\u00012\u0002");
        ring = ring.restarted("1s 1s");
        ring.send("t", "b", "DELAY\u00012\u0002");
        ring.timer.advance(4_999);
        assertEquals(0, ring.view().maxOffset("t", 0));
        ring.timer.advance(1);
        assertEquals(
                List.of("a", "b"),
                ring.messages("t").stream().map(TestRing::text).toList());
    }

    @Test
    void nextLeaderAddsMissingDelayLevels() {
        ring.createTopic("t", 1);
        ring.propose(Records.putTopic(TopicConfig.of(SystemTopics.SCHEDULE, 2), false));
        ring = ring.restarted("1s 2s 3s");
        ring.send("t", "a", "DELAY\u00013\u0002").response(ResponseCode.SUCCESS);
        ring.timer.advance(3_000);
        assertEquals(1, ring.view().maxOffset("t", 0));
    }

    @Test
    void onlyTheLeaderDelivers() {
        ring.createTopic("t", 4);
        ring.send("t", "a", "DELAY\u00011\u0002");
        ring.stepDown();
        ring.timer.advance(3_600_000);
        assertEquals(0, ring.view().maxOffset("t", 0));
        assertEquals(
                4,
                ring.timer.pending(),
                "a follower only records the last hour, polls the leaders, and checks and frees its disk");
    }
}
