package io.ringmq.broker.step;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ringmq.broker.feature.TestCall;
import io.ringmq.broker.feature.Told;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.table.Row;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compacted topics and steps on a {@link TestRing}. */
public final class TestSteps {
    public static final String COMPACTION = "+cleanup.policy=COMPACTION";

    private TestSteps() {}

    /** Creates or changes a topic as a tool does. */
    public static Reply putTopic(TestRing ring, String topic, int queues, @Nullable String attributes) {
        return ring.handle(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicHeader(topic, "TBW102", queues, queues, 6, "SINGLE_TAG", 0, false, attributes));
    }

    public static void createTable(TestRing ring, String table) {
        putTopic(ring, table, 1, COMPACTION).answer(ResponseCode.SUCCESS);
    }

    public static Step.Write put(String table, String key, String value, long expectedVersion, long ttlMs) {
        return new Step.Write(
                Step.Kind.PUT,
                table,
                Step.Write.ANY_TABLE,
                key,
                StandardCharsets.UTF_8.encode(value),
                expectedVersion,
                ttlMs);
    }

    public static Step.Write put(String table, String key, String value) {
        return put(table, key, value, Step.Write.ANY, 0);
    }

    /** A delete or a check. */
    public static Step.Write write(Step.Kind kind, String table, String key, long expectedVersion) {
        return new Step.Write(kind, table, Step.Write.ANY_TABLE, key, ByteBuffer.allocate(0), expectedVersion, 0);
    }

    public static Step.Write delete(String table, String key) {
        return write(Step.Kind.DELETE, table, key, Step.Write.ANY);
    }

    public static Step step(Step.Write... writes) {
        return new Step(List.of(writes), List.of(), List.of(), null, TestRing.ADDRESS);
    }

    public static Told<StepResult> run(TestRing ring, Step step) {
        return new TestCall().run(ring.ring().steps(), step);
    }

    /** Runs a step that must succeed, and returns its versions. */
    public static List<Long> commit(TestRing ring, Step.Write... writes) {
        return assertInstanceOf(StepResult.Done.class, run(ring, step(writes)).result())
                .versions();
    }

    /** The value of a key now, null if it has none. */
    public static @Nullable String value(TestRing ring, String table, String key) {
        Row row = ring.parts().rows().view().get(table, key);
        return row == null ? null : TestRing.text(row.decoded());
    }
}
