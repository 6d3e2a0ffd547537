package io.ringmq.broker.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.twin.Reply;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageHeader;
import io.ringmq.remoting.header.QueryHeaders.ViewMessageHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.Queries.MessageQuery;
import io.ringmq.server.inspect.Queries.QueueQuery;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.disk.DiskFile;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests bit flips in stored messages. Another replica has an intact log, and becomes reachable when a test allows it.
 */
class DamagedMessagesTest {
    private static final String BODY = "pay 100";
    private static final String PROPERTIES = MessageProperties.encode(Map.of("amount", "100", PropertyNames.KEYS, "k"));
    private static final long INVISIBLE_MS = 5_000;
    private static final long LONG_ENOUGH_MS = 120_000;

    private final TestRing ring = new TestRing();
    private final CommitLog log = ring.group().log();
    private final Map<Long, ByteBuffer> soundFrames = new HashMap<>();
    private boolean replicaRuns;

    @BeforeEach
    void createTopic() {
        ring.createTopic("t", 1);
        ((SoloRaftGroup) ring.group()).repairFrom(index -> {
            if (!replicaRuns) {
                throw new IOException("no connection");
            }
            return Objects.requireNonNull(soundFrames.get(index)).duplicate();
        });
    }

    @AfterEach
    void close() {
        ring.close();
    }

    private QueueEntry send(String topicOfEntry, String properties) {
        ring.send("t", BODY, properties).response(ResponseCode.SUCCESS);
        return ring.view()
                .read(topicOfEntry, 0, ring.view().maxOffset(topicOfEntry, 0) - 1, 1)
                .get(0);
    }

    private void flip(long offset, int bit) throws IOException {
        for (long index = soundFrames.size() + 1L; index <= log.lastIndex(); index++) {
            soundFrames.put(index, log.frames(index, index, 1));
        }
        DiskFile file = ring.files.open("commitlog/%020d".formatted(0));
        ByteBuffer oneByte = ByteBuffer.allocate(1);
        file.read(oneByte, offset);
        file.write(
                new ByteBuffer[] {
                    oneByte.put(0, (byte) (oneByte.get(0) ^ 1 << bit)).flip()
                },
                offset);
    }

    /** Changes the property to 900, which the body's checksum does not detect. */
    private void corruptProperty(QueueEntry entry) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(entry.sizeBytes());
        log.readFully(entry.physicalOffset(), bytes);
        int at = new String(bytes.array(), StandardCharsets.ISO_8859_1).indexOf("amount\u0001100");
        assertTrue(at > 0);
        flip(entry.physicalOffset() + at + "amount\u0001".length(), 3);
    }

    private static void assertIntact(List<WireMessage> messages) {
        assertEquals(1, messages.size());
        assertEquals(BODY, TestRing.text(messages.get(0)));
        assertEquals("100", MessageProperties.find(messages.get(0).properties(), "amount"));
    }

    /**
     * Checks that a request is refused while no intact copy is available, and returns the response once there is one.
     */
    private Command afterRefusal(Supplier<Reply> request) {
        String remark =
                request.get().response(ResponseCode.SERVICE_NOT_AVAILABLE).remark();
        assertTrue(String.valueOf(remark).contains("damaged"), remark);
        assertEquals(1, log.damage().refusedReads());
        replicaRuns = true;
        Command response = request.get().response(ResponseCode.SUCCESS);
        assertEquals(1, log.repairs());
        return response;
    }

    private Reply pop(String group, String type, String expression, boolean order) {
        return ring.handle(
                RequestCode.POP_MESSAGE,
                new PopMessageHeader(
                        group,
                        "t",
                        -1,
                        32,
                        INVISIBLE_MS,
                        0,
                        0,
                        PopMessageHeader.INIT_MIN,
                        type,
                        expression,
                        order,
                        null));
    }

    @Test
    void corruptionOfAnyByteIsDetectedAnywhereInARead() throws IOException {
        List<QueueEntry> first = List.of(send("t", PROPERTIES), send("t", PROPERTIES));
        ring.send("other", "x".repeat(2_000), "");
        List<QueueEntry> entries = List.of(first.get(0), first.get(1), send("t", PROPERTIES));
        StoredMessages stored = new StoredMessages(log, ring.view(), ring.group()::tryRepair);
        ByteBuffer sound = stored.read(entries);
        for (QueueEntry entry : entries) {
            for (int at = -RecordFormat.HEADER_BYTES; at < entry.sizeBytes(); at++) {
                flip(entry.physicalOffset() + at, Math.floorMod(at, Byte.SIZE));
                replicaRuns = false;
                assertThrows(DamagedMessageException.class, () -> stored.read(entries));
                assertThrows(DamagedMessageException.class, () -> stored.at(entry.physicalOffset()));
                replicaRuns = true;
                assertEquals(sound, stored.read(entries));
            }
        }
    }

    @Test
    void onePullRepairsAllDamageThatItEncounters() throws IOException {
        List<QueueEntry> entries = List.of(send("t", PROPERTIES), send("t", PROPERTIES), send("t", PROPERTIES));
        List<WireMessage> sound = ring.messages("t");
        for (QueueEntry entry : entries) {
            corruptProperty(entry);
        }
        replicaRuns = true;
        assertEquals(sound, ring.messages("t"));
        assertEquals(3, log.repairs());
        assertEquals(0, log.damage().refusedReads());
    }

    @Test
    void pullIsRefusedUntilTheMessageIsRepaired() throws IOException {
        corruptProperty(send("t", PROPERTIES));
        assertIntact(TestRing.messages(afterRefusal(() -> ring.pull(TestRing.pullHeader("t", 0, "*")))));
    }

    /** A stopping node closes its log before its port. */
    @Test
    void closedLogIsNeitherDamageNorAnInternalError() {
        QueueEntry entry = send("t", PROPERTIES);
        log.close();

        ring.pull(TestRing.pullHeader("t", 0, "*")).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        ring.handle(RequestCode.VIEW_MESSAGE_BY_ID, new ViewMessageHeader("t", entry.physicalOffset()))
                .response(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertEquals(0, log.damage().refusedReads());
    }

    @Test
    void longPollIsRefusedWithTheSameCode() throws IOException {
        send("t", PROPERTIES);
        Reply waiting = ring.pull(TestRing.waitingPull("t", 1, "*", 10_000));
        log.addStoredListener(index -> {
            try {
                flip(log.endOffset() - 20, 0);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        send("t", PROPERTIES);
        waiting.response(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void filterDoesNotSkipAMessageBecauseOfACorruptProperty() throws IOException {
        corruptProperty(send("t", PROPERTIES));
        PullMessageHeader header = new PullMessageHeader(
                "cg", "t", 0, 0, 32, PullMessageHeader.SUBSCRIPTION, 0, 0, "amount = 100", 0, "SQL92", null);
        assertIntact(TestRing.messages(afterRefusal(() -> ring.pull(header))));
    }

    @Test
    void filteredPopHandlesADamagedMessage() throws IOException {
        corruptProperty(send("t", PROPERTIES));
        assertIntact(TestRing.messages(afterRefusal(() -> pop("cg", "SQL92", "amount = 100", false))));
    }

    @Test
    void messagesThatAPopCouldNotReadAreRedelivered() throws IOException {
        corruptProperty(send("t", PROPERTIES));
        pop("any", "TAG", "*", false).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        pop("ordered", "TAG", "*", true).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        ring.timer.advance(LONG_ENOUGH_MS);
        replicaRuns = true;
        ring.timer.advance(LONG_ENOUGH_MS);
        assertIntact(TestRing.messages(pop("any", "TAG", "*", false).response(ResponseCode.SUCCESS)));
        assertIntact(TestRing.messages(pop("ordered", "TAG", "*", true).response(ResponseCode.SUCCESS)));
    }

    @Test
    void lookupByIdReturnsOnlyAnIntactCopy() throws IOException {
        QueueEntry entry = send("t", PROPERTIES);
        corruptProperty(entry);
        ViewMessageHeader header = new ViewMessageHeader("t", entry.physicalOffset());
        assertIntact(TestRing.messages(afterRefusal(() -> ring.handle(RequestCode.VIEW_MESSAGE_BY_ID, header))));
    }

    @Test
    void lookupByKeyReturnsOnlyAnIntactCopy() throws IOException {
        corruptProperty(send("t", PROPERTIES));
        QueryMessageHeader header = new QueryMessageHeader("t", "k", 8, 0, Long.MAX_VALUE, false, null, null);
        assertIntact(TestRing.messages(afterRefusal(() -> ring.handle(RequestCode.QUERY_MESSAGE, header))));
    }

    @Test
    void browsingReturnsOnlyAnIntactCopy() throws IOException {
        QueueEntry entry = send("t", PROPERTIES);
        corruptProperty(entry);
        afterRefusal(() -> ring.handle(RecordJson.request(RequestCode.BROWSE_QUEUE, new QueueQuery("t", 0, 0, 10))));
        replicaRuns = false;
        corruptProperty(entry);
        ring.handle(RecordJson.request(RequestCode.LOCATE_MESSAGE, new MessageQuery("t", entry.physicalOffset(), 9)))
                .response(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void sendBackUsesOnlyAnIntactCopy() throws IOException {
        QueueEntry entry = send("t", PROPERTIES);
        corruptProperty(entry);
        ConsumerSendMessageBackHeader header =
                new ConsumerSendMessageBackHeader(entry.physicalOffset(), "cg", 1, null, "t", false, null);
        afterRefusal(() -> ring.handle(RequestCode.CONSUMER_SEND_MSG_BACK, header));
        ring.timer.advance(LONG_ENOUGH_MS);
        assertIntact(ring.messages(TopicNames.retry("cg")));
    }

    @Test
    void delayedMessageWaitsForAnIntactCopy() throws IOException {
        corruptProperty(send(TopicNames.SCHEDULE, MessageProperties.with(PROPERTIES, PropertyNames.DELAY, "1")));
        ring.timer.advance(LONG_ENOUGH_MS);
        assertEquals(0, ring.view().maxOffset("t", 0));
        replicaRuns = true;
        ring.timer.advance(LONG_ENOUGH_MS);
        assertIntact(ring.messages("t"));
    }
}
