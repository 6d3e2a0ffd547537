package io.ringmq.broker.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.Records;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.remoting.header.GroupHeaders.UnregisterClientHeader;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a group without offsets keeps its messages even if it leaves just before the disk fills. */
class NewReadersTest {
    private static final List<String> NEWS = List.of("news");

    private final FillingRing site = new FillingRing();

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void aGroupIsRecordedBeforeTheNextDeletion() {
        storeFinishedMessages(NEWS);
        broadcastAndLeave("news");

        assertKeptOnAFillingDisk(NEWS);
    }

    @Test
    void nothingIsDeletedUntilARefusedRecordIsRepeated() {
        storeFinishedMessages(NEWS);
        broadcastAndLeave("news");
        raft().rejectNextProposal();

        assertKeptOnAFillingDisk(NEWS);
    }

    @Test
    void moreGroupsThanOneRecordHoldsAllCount() {
        List<String> topics = IntStream.rangeClosed(0, Readers.MAX_CHANGES)
                .mapToObj(i -> "news" + i)
                .toList();
        storeFinishedMessages(topics);
        topics.forEach(this::broadcastAndLeave);

        assertKeptOnAFillingDisk(topics);
    }

    @Test
    void aGroupCountsIfItIsCreatedAfterItHasLeft() {
        storeFinishedMessages(NEWS);
        raft().rejectNextProposal();
        broadcastAndLeave("news");
        site.timer.advance(2_000);
        assertNull(site.view().group("news-screens"));
        raft().replicate(List.of(Records.putGroup(GroupConfig.of("news-screens"), false)));

        assertKeptOnAFillingDisk(NEWS);
    }

    @Test
    void broadcastingGroupsThatHaveLeftMakeRoomForNewOnes() {
        List<String> topics =
                IntStream.range(0, 100).mapToObj(i -> "prices" + i).toList();
        topics.forEach(topic -> site.ring.createTopic(topic, 1));
        storeFinishedMessage("prices0");
        storeFinishedMessages(NEWS);
        for (int i = 0; i < Readers.MAX_READERS / topics.size(); i++) {
            broadcastAndLeave("pod" + i, topics);
        }
        site.settle();

        broadcastAndLeave("news");

        assertKeptOnAFillingDisk(List.of("news", "prices0"));
    }

    @Test
    void eachBroadcastingGroupCountsWhileThereIsRoom() {
        List<String> topics =
                IntStream.range(0, 100).mapToObj(i -> "prices" + i).toList();
        topics.forEach(topic -> site.ring.createTopic(topic, 1));
        storeFinishedMessage("prices0");
        storeFinishedMessages(List.of());
        int groups = 80;
        for (int i = 0; i < groups; i++) {
            broadcastAndLeave("pod" + i, topics);
            site.timer.advance(2_000);
        }
        site.settle();

        IntStream.range(0, groups)
                .filter(i -> i != groups / 2)
                .forEach(i -> site.ring.propose(Records.deleteGroup("pod" + i, true)));

        assertKeptOnAFillingDisk(List.of("prices0"));
    }

    private SoloRaftGroup raft() {
        return (SoloRaftGroup) site.ring.group();
    }

    /** Stores a message in a full segment for each topic, and for "orders", which gets no further group. */
    private void storeFinishedMessages(List<String> topics) {
        topics.forEach(topic -> site.ring.createTopic(topic, 1));
        topics.forEach(this::storeFinishedMessage);
        storeFinishedMessage("orders");
        site.churn(10);
    }

    private void storeFinishedMessage(String topic) {
        site.send(topic, 1);
        site.finish("other", topic);
    }

    private void broadcastAndLeave(String topic) {
        broadcastAndLeave(topic + "-screens", List.of(topic));
    }

    private void broadcastAndLeave(String group, List<String> topics) {
        topics.forEach(topic -> site.heartbeat(group, "BROADCASTING", topic));
        site.ring
                .handle(RequestCode.UNREGISTER_CLIENT, new UnregisterClientHeader("c-" + group, null, group))
                .response(ResponseCode.SUCCESS);
    }

    private void assertKeptOnAFillingDisk(List<String> topics) {
        site.foreignBytes = 24 * FillingRing.MIB;
        site.settle();

        assertEquals(List.of(), site.pullAll("orders"));
        assertEquals(
                List.of(),
                topics.stream().filter(topic -> site.pullAll(topic).isEmpty()).toList());
    }
}
