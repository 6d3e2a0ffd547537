package io.ringmq.broker.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.access.Hints;
import io.ringmq.broker.access.SecuredRing;
import io.ringmq.broker.lite.LiteCommand;
import io.ringmq.broker.lock.LeaderTime;
import io.ringmq.broker.lock.LockCommand;
import io.ringmq.broker.pop.GroupQueue;
import io.ringmq.broker.pop.PopBatch;
import io.ringmq.broker.pop.PopCommand;
import io.ringmq.broker.quota.Quota;
import io.ringmq.broker.send.SendCommand;
import io.ringmq.broker.timer.TimerCommand;
import io.ringmq.broker.timer.TimerKey;
import io.ringmq.broker.transaction.TransactionCommand;
import io.ringmq.broker.verify.VerifyCommand;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the encoding of each record type never changes, because existing logs contain it. */
class RecordBytesTest {
    private static final GroupQueue QUEUE = new GroupQueue("g", "t", 3);
    private static final PopBatch BATCH = new PopBatch(QUEUE, 40, 1_000);
    private static final PopCommand.Take TAKE = new PopCommand.Take(QUEUE, 40, 44, 1_000, 60_000, List.of(40L, 43L));
    private static final ByteBuffer MESSAGE = ByteBuffer.wrap(new byte[] {1, 2, 3});
    private static final String ID = "7F0000010001ABCDEF01000000010002";

    /** A record and the encoding that it has had since its type was introduced. */
    record Sample(byte type, String payload, ProposedRecord record) {}

    private static GroupConfig group(@Nullable RetryPolicy policy, int priorityFactor) {
        return new GroupConfig(
                "g", true, false, true, false, 1, 16, 0, 1, true, 3, 15, policy, priorityFactor, LiteSettings.NONE);
    }

    static List<Sample> topicsGroupsAndOffsets() {
        return List.of(
                new Sample(RecordType.MESSAGE, "010203", Records.message(MESSAGE)),
                new Sample(
                        RecordType.COMMIT_OFFSETS,
                        "01000000020001670001740000000200000000000001020001680002c3bc000000000000000000000000",
                        Records.commitOffsets(
                                List.of(new OffsetCommit("g", "t", 2, 258), new OffsetCommit("h", "ü", 0, 0)))),
                new Sample(
                        RecordType.PUT_TOPIC,
                        "0101000174000000040000000800000006000a53494e474c455f544147000000010100000002000161000131000162000132",
                        Records.putTopic(
                                new TopicConfig("t", 4, 8, 6, "SINGLE_TAG", 1, true, Map.of("b", "2", "a", "1")),
                                true)),
                new Sample(RecordType.DELETE_TOPIC, "01000174", Records.deleteTopic("t")),
                new Sample(
                        RecordType.PUT_GROUP,
                        "01000001670100010000000001000000100000000000000000000000000000000101000000030000000f000000000000001388000000000000ea600000000000000002",
                        Records.putGroup(group(new RetryPolicy.Exponential(5_000, 60_000, 2), 100), false)),
                new Sample(
                        RecordType.PUT_GROUP,
                        "01000001670100010000000001000000100000000000000000000000000000000101000000030000000f0246",
                        Records.putGroup(group(null, 70), false)),
                new Sample(RecordType.DELETE_GROUP, "0100016701", Records.deleteGroup("g", true)),
                new Sample(
                        RecordType.PUT_SETTINGS,
                        "0100000001000161000131",
                        new ChangedSettings(Map.of("a", "1")).toRecord()),
                new Sample(
                        RecordType.MARK_GROUPS,
                        "0100000000000000050000000100016700000000",
                        new ExpiryCommand.MarkIdleGroups(5, List.of("g"), List.of()).toRecord()),
                new Sample(
                        RecordType.EXPIRE_GROUP,
                        "01000167000000000000000500000000000000090100000001000174",
                        new ExpiryCommand.ExpireGroup("g", 5, 9, true, List.of("t")).toRecord()),
                new Sample(
                        RecordType.EXPIRE_GROUP,
                        "0100016700000000000000050000000000000009010000000100017400000001000175",
                        new ExpiryCommand.ExpireGroup("g", 5, 9, true, List.of("t"), List.of("u")).toRecord()),
                new Sample(
                        RecordType.CONDITION,
                        "0100016700017400000001ffffffffffffffff000000000000000700000002",
                        Records.condition(new OffsetCondition("g", "t", 1, -1, 7, 2))),
                new Sample(
                        RecordType.LEADER_ADDRESS,
                        "0100000000000000050001680000005000026e30",
                        Records.leaderAddress(new LeaderAddress(5, "h", 80, "n0"))),
                new Sample(
                        RecordType.VERIFY,
                        "0100000000000000090000000000001000",
                        new VerifyCommand(9, 4_096).toRecord()));
    }

    static List<Sample> locksAndResets() {
        return List.of(
                new Sample(
                        RecordType.LOCK_QUEUES,
                        "010000000000000005000000000000004d000167000163000000020001740000000100017500000002",
                        new LockCommand.Lock(
                                        "g",
                                        "c",
                                        List.of(new TopicQueue("t", 1), new TopicQueue("u", 2)),
                                        new LeaderTime(5, 77))
                                .toRecord()),
                new Sample(
                        RecordType.UNLOCK_QUEUES,
                        "010001670001630000000100017400000001",
                        new LockCommand.Unlock("g", "c", List.of(new TopicQueue("t", 1))).toRecord()),
                new Sample(
                        RecordType.EXPIRE_LOCKS,
                        "010000000000000005000000000000004d",
                        new LockCommand.Expire(new LeaderTime(5, 77)).toRecord()),
                new Sample(
                        RecordType.RESET_OFFSETS,
                        "0100000001000167000174000000020000000000000102",
                        Records.resetOffsets(List.of(new OffsetCommit("g", "t", 2, 258)))));
    }

    static List<Sample> pops() {
        return List.of(
                new Sample(
                        RecordType.POP_TAKE,
                        "01000167000174000000030000000000000028000000000000002c00000000000003e8000000000000ea600000000000000028000000020000000000000003",
                        TAKE.toRecord()),
                new Sample(
                        RecordType.POP_ACK,
                        "0100016700017400000003000000000000002800000000000003e8000000020000000000000003",
                        new PopCommand.Ack(BATCH, List.of(40L, 43L), false).toRecord()),
                new Sample(
                        RecordType.POP_CHANGE,
                        "0100016700017400000003000000000000002800000000000003e8000000000000002b00000000000007d00000000000007530",
                        new PopCommand.Change(BATCH, 43, 2_000, 30_000, false).toRecord()),
                new Sample(
                        RecordType.POP_REVIVE,
                        "0100016700017400000003000000000000002800000000000003e8000000000000002b000a25524554525925675f740000000000000001",
                        new PopCommand.Revive(BATCH, 43, "%RETRY%g_t", 0, 1).toRecord()),
                new Sample(
                        RecordType.POP_MODE,
                        "010001670001740100000002",
                        new PopCommand.Mode("g", "t", true, 2).toRecord()),
                new Sample(
                        RecordType.POP_TAKE_ORDERED,
                        "0100026137000167000174000000030000000000000028000000000000002c00000000000003e8000000000000ea600000000000000028000000020000000000000003",
                        new PopCommand.TakeInOrder(TAKE, "a7").toRecord()),
                new Sample(
                        RecordType.POP_ACK_ORDERED,
                        "0100016700017400000003000000000000002800000000000003e80000000100000003",
                        new PopCommand.Ack(BATCH, List.of(43L), true).toRecord()),
                new Sample(
                        RecordType.POP_CHANGE_ORDERED,
                        "0100016700017400000003000000000000002800000000000003e8000000000000002b00000000000007d00000000000007530",
                        new PopCommand.Change(BATCH, 43, 2_000, 30_000, true).toRecord()),
                new Sample(
                        RecordType.POP_RENEW,
                        "0100016700017400000003000000000000002800000000000003e8010001630000000000007530000000000000ea60",
                        new PopCommand.Renew(BATCH, true, "c", 30_000, 60_000).toRecord()),
                new Sample(
                        RecordType.POP_REVIVE_ORDERED,
                        "0100016700017400000003000000000000002800000000000003e8000000000000002b000a25524554525925675f740000000000000001",
                        new PopCommand.ReviveInOrder(new PopCommand.Revive(BATCH, 43, "%RETRY%g_t", 0, 1)).toRecord()));
    }

    static List<Sample> transactionsAndTimers() {
        return List.of(
                new Sample(
                        RecordType.HALF_MESSAGE,
                        "010000018bcfe568000002706700203746303030303031303030314142434445463031303030303030303130303032010203",
                        new TransactionCommand.Begin("pg", ID, 1_700_000_000_000L, MESSAGE).toRecord()),
                new Sample(
                        RecordType.END_TRANSACTION,
                        "010000000000000007010001740000000300000001",
                        new TransactionCommand.End(7, TransactionCommand.Resolution.COMMITTED, "t", 3, 1).toRecord()),
                new Sample(
                        RecordType.CHECK_TRANSACTION,
                        "010000000000000007000000020000018bcfe56800",
                        new TransactionCommand.Check(7, 2, 1_700_000_000_000L).toRecord()),
                new Sample(
                        RecordType.TIMED_MESSAGE,
                        "010000018bcfe56800c45b8d9da9991d94010203",
                        new TimerCommand.Schedule(1_700_000_000_000L, TimerCommand.idHash("t", ID), MESSAGE)
                                .toRecord()),
                new Sample(
                        RecordType.FIRE_TIMER,
                        "010000018bcfe568000000000000001267000000000000006300000001",
                        new TimerCommand.Fire(new TimerKey(1_700_000_000_000L, 4_711), 99, 1).toRecord()),
                new Sample(
                        RecordType.RECALL_TIMER,
                        "010000018bcfe5680000017400203746303030303031303030314142434445463031303030303030303130303032",
                        new TimerCommand.Recall(1_700_000_000_000L, "t", ID).toRecord()));
    }

    static List<Sample> sends() {
        return List.of(
                new Sample(
                        RecordType.SEND_ONCE,
                        "0300000002000000030000018bcfe56800000174209aaf8d80a0808080fe01fbfff7fffffffffe210000",
                        SendCommand.once("t", 3, 1_700_000_000_000L, ID, 2)),
                new Sample(
                        RecordType.SEND_ONCE,
                        "0300000001000000030000018bcfe56800000174000005616e206964",
                        SendCommand.once("t", 3, 1_700_000_000_000L, "an id", 1)),
                new Sample(
                        RecordType.OPEN_PRODUCER,
                        "010000018bcfe56800fffffffffffffffa",
                        new SendCommand.Open(1_700_000_000_000L, -6).toRecord()),
                new Sample(
                        RecordType.SEND_SEQUENCED,
                        "01000000030000000000000005fffffffffffffffa00000000000000090000000000000008000000010000018bcfe568000000000000000004",
                        new SendCommand.Sequenced(
                                        new ProducerId(5, -6),
                                        9,
                                        3,
                                        8,
                                        new SendCommand.Target(1, 1_700_000_000_000L, 4))
                                .toRecord()),
                new Sample(RecordType.MESSAGE_ONCE, "010203", Records.messageOnce(Records.message(MESSAGE))));
    }

    static List<Sample> users() {
        List<ProposedRecord> records = SecuredRing.records();
        return List.of(
                new Sample(
                        RecordType.PUT_USER,
                        "01ffffffffffffffff000175000100087365616c65643a7800000001000744656661756c740008546f7069633a742a0000000100035075620000000100033a3a31000444656e79",
                        records.get(0)),
                new Sample(RecordType.DELETE_USER, "010000000000000007000175", records.get(1)));
    }

    static List<Sample> quotas() {
        Quota quota = new Quota(Kind.TOPIC, "t", Map.of(Rate.BYTES_OUT, Long.MAX_VALUE, Rate.MESSAGES_IN, 5L));
        return List.of(new Sample(
                RecordType.SET_QUOTA,
                "010005544f50494300017400000002000b4d455353414745535f494e0000000000000005000942595445535f4f55547fffffffffffffff",
                quota.toRecord()));
    }

    static List<Sample> keptMessages() {
        var part = new LiteCommand.Keep.Part("a", 5, List.of(new QueueEntry(6, 7, 8, -1, 9)));
        return List.of(
                new Sample(
                        RecordType.LITE_PARK,
                        "01000000020001670001610000000000000005",
                        new LiteCommand.Park(2, "g", "a", 5).toRecord()),
                new Sample(
                        RecordType.LITE_KEEP,
                        "01000174000000020100000000000000030000000000000004000000010001610000000000000005000000010c0e100112",
                        new LiteCommand.Keep("t", 2, LiteCommand.Keep.Step.CONTINUE, 3, 4, List.of(part)).toRecord()),
                new Sample(
                        RecordType.TRIM_QUEUES,
                        "0100017400000002000000000000000300000000000000000000000000000004",
                        new RetentionCommand.Trim("t", 2, 3, List.of(), List.of(), 4).toRecord()));
    }

    static List<Sample> otherRings() {
        return List.of(
                new Sample(
                        RecordType.MARK_TOPIC,
                        "010001740000000100016701",
                        new OrderedTopics.Mark("t", List.of("g"), true).toRecord()),
                new Sample(RecordType.WATCH_GROUP, "0100016700000004", new WatchedGroups.Mark("g", 4).toRecord()),
                new Sample(
                        RecordType.HINT_USER,
                        "0100017200017500000000000000030000000000000007",
                        new Hints.Hint("r", "u", 3, 7).toRecord()));
    }

    static List<Sample> all() {
        return Stream.of(
                        topicsGroupsAndOffsets(),
                        locksAndResets(),
                        pops(),
                        transactionsAndTimers(),
                        sends(),
                        users(),
                        quotas(),
                        keptMessages(),
                        otherRings())
                .flatMap(List::stream)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("all")
    void recordsKeepTheirEncoding(Sample sample) {
        assertEquals(sample.type, sample.record.type());
        assertEquals(sample.payload, HexFormat.of().formatHex(payload(sample.record)), "record type " + sample.type);
    }

    static byte[] payload(ProposedRecord record) {
        byte[] payload = new byte[record.payloadBytes()];
        record.writePayload(ByteBuffer.wrap(payload));
        return payload;
    }
}
