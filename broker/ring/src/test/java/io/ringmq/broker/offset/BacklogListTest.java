package io.ringmq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.remoting.body.BacklogBody;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.body.MigrationBodies;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.cluster.BacklogRules;
import io.ringmq.remoting.cluster.GroupRules;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.remoting.header.ListPages;
import io.ringmq.remoting.header.OffsetHeaders.ListBacklogsHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a ring lists every kind of group that needs its messages. Queue 0 of "t" holds a, b and c. */
class BacklogListTest {
    private final TestRing ring = new TestRing();
    private final GroupClient group = new GroupClient(ring, "cg");

    @BeforeEach
    void send() {
        ring.createTopic("t", 2);
        group.send("t", 0, "a", "b", "c");
    }

    @AfterEach
    void close() {
        ring.close();
    }

    private List<BacklogBody> rows(List<ListBacklogsHeader> queries) {
        BacklogRules.Listing listing = list(queries);
        assertTrue(listing.isComplete());
        return listing.rows();
    }

    private BacklogRules.Listing list(List<ListBacklogsHeader> queries) {
        return BacklogRules.read(queries, request -> ring.handle(request).response(ResponseCode.SUCCESS));
    }

    private static List<String> totals(List<List<BacklogBody>> rings) {
        return BacklogRules.totals(rings).stream()
                .map(total -> total.topic() + " " + total.group() + " "
                        + total.state().label() + " " + total.messages())
                .toList();
    }

    private void assertBacklogs(ListBacklogsHeader query, String... expected) {
        assertEquals(List.of(expected), totals(List.of(rows(List.of(query)))));
    }

    private static Command setting(String line) {
        return Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                .withBody(line.getBytes(StandardCharsets.UTF_8));
    }

    private void expire() {
        ring.handle(setting("groupExpirySec=80")).response(ResponseCode.SUCCESS);
        ring.timer.advance(300_000);
        assertEquals(Set.of(), ring.view().groupsConsuming("t"));
    }

    @Test
    void aGroupWithoutSettingsNeedsAlsoTheQueuesInWhichItHasNoOffset() {
        assertBacklogs(BacklogRules.ALL, "t nobody unread 3");
        group.commit("t", 0, 3);
        assertBacklogs(BacklogRules.ALL);
        group.send("t", 1, "x");
        assertNull(ring.view().group("cg"));
        assertBacklogs(BacklogRules.ALL, "t cg stopped 1");
        assertEquals(
                Map.of("t@cg", Map.of(0, 3L)),
                MigrationBodies.consumerOffsets(
                        ring.handle(Command.request(RequestCode.GET_ALL_CONSUMER_OFFSET, Map.of()))
                                .response(ResponseCode.SUCCESS)
                                .body()));
    }

    @Test
    void aGroupNeedsAllMessagesOfARingThatDoesNotKnowIt() {
        List<BacklogBody> without = rows(List.of(BacklogRules.ALL));
        group.commit("t", 0, 2);
        assertEquals(List.of("t cg stopped 4"), totals(List.of(without, rows(List.of(BacklogRules.ALL)))));
    }

    @Test
    void aPoppedMessageCountsInFlightAndAsARetry() {
        group.consumeAllBut("t", false, "a");
        assertBacklogs(BacklogRules.ofTopic("t"), "t cg stopped 1");
        ring.timer.advance(GroupClient.INVISIBLE_MS + 1_000);
        assertBacklogs(BacklogRules.ofTopic("t"), "%RETRY%cg+t cg stopped 1");
        expire();
        assertBacklogs(BacklogRules.ofTopic("t"), "%RETRY%cg+t cg expired 1");
    }

    @Test
    void deletingAGroupDropsItsBacklogDelayedRetriesAndDeadLetters() {
        new GroupClient(ring, "other").commit("t", 0, 0);
        group.commit("t", 0, 2);
        group.sendBack("t", 0, 0, 5);
        group.sendBack("t", 0, 1, -1);
        assertEquals(
                List.of("%DLQ%cg cg dead-letters 1", "%RETRY%cg cg stopped 1", "t cg stopped 1"),
                totals(List.of(rows(BacklogRules.ofGroup("cg", true)))));
    }

    @Test
    void deletingATopicDropsItsTimedMessages() {
        group.commit("t", 0, 3);
        for (String delay : List.of("DELAY", "TIMER_DELAY_SEC")) {
            ring.send("t", "later", MessageProperties.encode(Map.of(delay, "5")))
                    .response(ResponseCode.SUCCESS);
        }
        assertBacklogs(BacklogRules.ofTopic("t"), "t cg stopped 2");

        ring.createTopic("other", 1);
        ring.send("other", "later", MessageProperties.encode(Map.of("DELAY", "5")))
                .response(ResponseCode.SUCCESS);
        BacklogRules.Listing all = listWithPending();
        assertTrue(all.isComplete());
        assertEquals(List.of("other nobody unread 1", "t cg stopped 2"), totals(List.of(all.rows())));
        assertBacklogs(BacklogRules.ALL);
    }

    private BacklogRules.Listing listWithPending() {
        return BacklogRules.readWithPending(request -> ring.handle(request).response(ResponseCode.SUCCESS));
    }

    @Test
    void aSearchThatEndsBeforeTheLastTimedMessageSaysSo() {
        ring.createTopic("other", 1);
        String soon = MessageProperties.encode(Map.of("DELAY", "5"));
        // A delayed message counts as 8 KiB of the 128 MiB that a search reads.
        for (int i = 0; i <= 16_384; i++) {
            ring.send("other", "x", soon).response(ResponseCode.SUCCESS);
        }
        ring.send("t", "later", MessageProperties.encode(Map.of("DELAY", "9"))).response(ResponseCode.SUCCESS);

        BacklogRules.Listing listing = list(List.of(BacklogRules.ofTopic("t")));
        assertFalse(listing.isComplete());
        assertEquals(List.of("t nobody unread 3"), totals(List.of(listing.rows())));
        assertFalse(listWithPending().isComplete());
    }

    @Test
    void connectedGroupsCountBeforeTheyCommit() {
        List<SubscriptionBody> all = List.of(new SubscriptionBody("t", "*", "TAG", List.of(), List.of(), 1, false));
        List<ConsumerData> groups = List.of(
                new ConsumerData("each", null, MessageModel.BROADCASTING, null, all, false),
                new ConsumerData("new", null, MessageModel.CLUSTERING, null, all, false));
        ring.handle(Command.request(RequestCode.HEART_BEAT, Map.of())
                        .withBody(new HeartbeatBody("c", List.of(), groups, 0, false).encode()))
                .response(ResponseCode.SUCCESS);
        assertBacklogs(BacklogRules.ALL, "t each broadcasting 3", "t new connected 3");
    }

    @Test
    void anExpiredGroupIsListedUntilItIsDeleted() {
        group.commit("t", 0, 1);
        expire();
        assertBacklogs(BacklogRules.ALL, "t cg expired 2");

        assertBacklogs(BacklogRules.ofGroup("cg", false).get(0), "t cg expired 2");
        group.commit("t", 0, 2);
        assertBacklogs(BacklogRules.ALL, "t cg stopped 1");
        GroupRules.delete("cg", true).forEach(request -> ring.handle(request).response(ResponseCode.SUCCESS));
        assertBacklogs(BacklogRules.ALL, "t nobody unread 3");
    }

    @Test
    void aChangeDropsTheRemovedQueuesAndTheOlderMessages() {
        group.commit("t", 0, 1);
        ring.timer.advance(120_000);
        group.send("t", 0, "d");
        group.send("t", 1, "x");
        TopicConfig before = TopicConfig.of("t", 2, 6);
        BiFunction<Integer, Map<String, String>, ListBacklogsHeader> change = (queues, attributes) ->
                BacklogRules.ofChange(before, TopicRules.with(before, queues, queues, true, true, attributes))
                        .orElseThrow();
        assertBacklogs(change.apply(1, Map.of()), "t cg stopped 1");
        assertBacklogs(change.apply(2, Map.of(TopicRetention.ATTRIBUTE, "1m")), "t cg stopped 2");
        assertBacklogs(change.apply(1, Map.of(TopicRetention.RETENTION_MS, "60000")), "t cg stopped 3");
        assertBacklogs(change.apply(2, Map.of(TopicRetention.ATTRIBUTE, "1h")));
    }

    @Test
    void pagesListEachGroupOnceBeforeAndAfterItExpires() {
        ring.createTopic("t", 1_000);
        IntStream.range(0, 100).forEach(i -> new GroupClient(ring, "g" + i).commit("t", 0, 1));
        for (int turn = 0; turn < 2; turn++) {
            assertNotNull(ListPages.next(
                    ring.handle(RequestCode.LIST_BACKLOGS, BacklogRules.ALL).response(ResponseCode.SUCCESS)));
            List<BacklogBody> rows = rows(List.of(BacklogRules.ofTopic("t")));
            assertEquals(101, rows.size());
            assertEquals(100, totals(List.of(rows)).size());
            expire();
        }
    }

    @Test
    void aDeletionOrPurgeCountsTheQueuesThatATopicHasGivenUp() {
        group.commit("t", 0, 3);
        ring.createTopic("t", 2);
        ring.handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", 1, ""))
                        .withBody(new byte[1]))
                .response(ResponseCode.SUCCESS);
        ring.createTopic("t", 1);
        assertBacklogs(BacklogRules.ofTopic("t"), "t cg stopped 1");
        assertBacklogs(BacklogRules.ofPurge("t"), "t cg stopped 1");
    }
}
