package io.ringmq.broker.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.lite.LiteRing;
import io.ringmq.broker.pop.PopResult;
import io.ringmq.broker.ring.Entry;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ArchivedLiteTopicsTest {
    private final ArchivingRing node = new ArchivingRing();
    private final LiteRing ring = new LiteRing(node.ring, Entry.LEADER);

    @BeforeEach
    void archiveManyLiteTopics() {
        ring.putParent(",+" + TopicRetention.ATTRIBUTE + "=365d").response(ResponseCode.SUCCESS);
        IntStream.range(0, 20).forEach(i -> ring.trySend("old" + i, "old").response(ResponseCode.SUCCESS));
        node.archiveAndDelete();
    }

    private void subscribeToAll() {
        ring.bind(LiteRing.GROUP, "lite.sub.wildcard=true").response(ResponseCode.SUCCESS);
        node.timer.advance(1_000);
    }

    private List<LiteRing.Received> receive() {
        RecordingOutcome<PopResult> pop = ring.await("one");
        node.timer.advance(1_000);
        return LiteRing.messages(pop);
    }

    @Test
    void theyAreDeliveredFromTheArchive() {
        subscribeToAll();
        assertEquals(
                Collections.nCopies(20, "old"),
                receive().stream().map(LiteRing.Received::body).toList());
    }

    @Test
    void theyDoNotHoldUpNewMessagesWhileTheArchiveIsAway() {
        subscribeToAll();
        node.failStore();
        ring.trySend("live", "live").response(ResponseCode.SUCCESS);
        assertEquals("live", LiteRing.bodies(receive()));
    }

    @Test
    void theyDoNotHoldUpALiteTopicBetweenThem() {
        node.failStore();
        ring.trySend("live", "live").response(ResponseCode.SUCCESS);
        IntStream.range(0, 20).forEach(i -> ring.subscribe("one", i == 10 ? "live" : "old" + i));
        assertEquals("live", LiteRing.bodies(receive()));
    }
}
