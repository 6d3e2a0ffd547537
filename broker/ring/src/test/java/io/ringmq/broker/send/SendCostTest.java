package io.ringmq.broker.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.IndexedProperties;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.BatchBody;
import io.ringmq.remoting.message.BatchEntry;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on the cost of a send, and which of its properties are trusted. */
class SendCostTest {
    private final TestRing ring = new TestRing();

    @BeforeEach
    void makeTopic() {
        ring.createTopic("t", 1);
    }

    private Reply batch(int messages, String messageProperties, String shared) {
        return ring.handle(batchOf(messages, messageProperties, shared));
    }

    static Command batchOf(int messages, String messageProperties, String shared) {
        List<BatchEntry> entries =
                Collections.nCopies(messages, new BatchEntry(0, ByteBuffer.allocate(1), messageProperties));
        SendMessageHeader header =
                new SendMessageHeader("pg", "t", "TBW102", 4, 0, 0, 1, 0, shared, 0, false, null, true);
        return Command.request(RequestCode.SEND_BATCH_MESSAGE, header).withBody(BatchBody.encode(entries));
    }

    static String keys(int words) {
        return "KEYS\1" + "k ".repeat(words - 1) + "last\2";
    }

    private static void assertRefused(String remark, Reply reply) {
        String actualRemark =
                String.valueOf(reply.response(ResponseCode.MESSAGE_ILLEGAL).remark());
        assertTrue(actualRemark.contains(remark), actualRemark);
    }

    private int found(String key) {
        return ring.view()
                .messagesWithKey("t", key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 64)
                .size();
    }

    @Test
    void aMessageIsFoundByAllKeysThatAreAccepted() {
        ring.send("t", "a", keys(IndexedProperties.MAX_KEYS)).response(ResponseCode.SUCCESS);
        assertEquals(1, found("last"));
        assertRefused("4097 keys", ring.send("t", "a", keys(IndexedProperties.MAX_KEYS + 1)));
        assertEquals(1, ring.budgets().refusals().get("keys"));
    }

    @Test
    void batchPropertiesAreChargedForEachMessage() {
        assertRefused("100000 keys", batch(250, "", keys(1_000)));
        assertRefused("stored with each", batch(250, "", "p\1" + "v".repeat(10_000)));
        assertEquals(0, ring.view().maxOffset("t", 0));
        batch(250, keys(1), keys(1_000)).response(ResponseCode.SUCCESS);
    }

    /** Sends each message before the previous ones are applied. */
    private void overlapping(List<Integer> keysOfEach, List<Reply> replies) {
        if (keysOfEach.size() > 1) {
            ring.beforeNextProposal(() -> overlapping(keysOfEach.subList(1, keysOfEach.size()), replies));
        }
        Reply reply = new Reply(ring.connection);
        replies.add(reply);
        Objects.requireNonNull(ring.ring().handlers().find(RequestCode.SEND_MESSAGE_V2))
                .handler()
                .handle(
                        Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", keys(keysOfEach.get(0))))
                                .withBody(new byte[1]),
                        reply);
    }

    @Test
    void theMaximumOfPendingKeysDoesNotBlockOrdinarySends() {
        List<Reply> replies = new ArrayList<>();
        int fitting = PendingKeys.MAX_KEYS / 4_000;
        List<Integer> keysOfEach = new ArrayList<>(Collections.nCopies(fitting, 4_000));
        keysOfEach.addAll(List.of(8, 4_000));
        overlapping(keysOfEach, replies);
        overlapping(List.of(4_000), replies);
        assertEquals(
                List.of(0, 0, 0, 0, ResponseCode.SYSTEM_BUSY, 0),
                replies.stream()
                        .skip(fitting - 3L)
                        .map(reply -> reply.response().code())
                        .toList());
    }

    @Test
    void logOfAnEarlierReleaseIsIndexedWithinTheLimit() {
        ring.send("t", "a", "").response(ResponseCode.SUCCESS);
        WireMessage old = ring.messages("t").get(0).withProperties(keys(16_000));
        ring.propose(Records.message(MessageLayout.encode(old)));
        assertEquals(1, found("k"));
        assertEquals(0, found("last"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RETRY_TOPIC",
                "ORIGIN_GROUP",
                "ORIGIN_MESSAGE_ID",
                "REAL_TOPIC",
                "REAL_QID",
                "1ST_POP_TIME",
                "POP_CK",
                "TIMER_ENQUEUE_MS",
                "TRANSACTION_CHECK_TIMES"
            })
    void reservedPropertiesAreDroppedOnEveryInboundPath(String name) {
        String forged = name + "\1forged\2" + name + "\1forged\2";
        ring.send("t", "single", forged).response(ResponseCode.SUCCESS);
        batch(1, forged, "").response(ResponseCode.SUCCESS);
        batch(1, "", forged).response(ResponseCode.SUCCESS);
        ring.send("t", "delayed", forged + "DELAY\u00011\2").response(ResponseCode.SUCCESS);
        ring.send("t", "timed", forged + "TIMER_DELAY_MS\u00011\2").response(ResponseCode.SUCCESS);
        ring.send("t", "half", forged + "TRAN_MSG\1true\2PGROUP\1pg\2").response(ResponseCode.SUCCESS);
        ring.timer.advance(1_000);

        List<WireMessage> stored = new ArrayList<>(ring.messages("t"));
        stored.add(MessageLayout.read(
                Objects.requireNonNull(ring.parts().transactions().halfMessage(0))));
        assertEquals(6, stored.size());
        stored.forEach(message -> assertFalse(message.properties().contains("forged"), message::properties));
    }

    @Test
    void retrySentByTheConsumerKeepsItsOrigin() {
        ring.send("%RETRY%cg", "a", "RETRY_TOPIC\1t\2ORIGIN_MESSAGE_ID\1id\2ORIGIN_GROUP\1cg\2")
                .response(ResponseCode.SUCCESS);
        Map<String, String> kept =
                MessageProperties.parse(ring.messages("%RETRY%cg").get(0).properties());
        assertEquals("t", kept.get("RETRY_TOPIC"));
        assertEquals("id", kept.get("ORIGIN_MESSAGE_ID"));
        assertNull(kept.get("ORIGIN_GROUP"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rmq_sys_CHANGED_SETTINGS", "rmq_sys_wheel_timer", "SCHEDULE_TOPIC_XXXX"})
    void systemTopicsRefuseSends(String topic) {
        ring.send(topic, "a", "").response(ResponseCode.NO_PERMISSION);
        assertEquals(0, ring.view().maxOffset(topic, 0));
    }
}
