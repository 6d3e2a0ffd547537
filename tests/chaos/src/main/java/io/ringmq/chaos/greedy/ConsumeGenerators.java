package io.ringmq.chaos.greedy;

import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.FILL;
import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.USE;

import io.ringmq.remoting.body.ClientBodies.LockBatchBody;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.body.PopBodies.BatchAck;
import io.ringmq.remoting.body.PopBodies.BatchAckBody;
import io.ringmq.remoting.body.PopBodies.RequestMode;
import io.ringmq.remoting.body.PopBodies.SetRequestModeBody;
import io.ringmq.remoting.header.PopHeaders.AckMessageHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageResponseHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageHeader;
import io.ringmq.remoting.message.ReceiptHandle;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generators for reading messages, and for what consumers keep in a ring. */
final class ConsumeGenerators {
    private static final long INVISIBLE_MS =
            Duration.ofHours(Limit.INVISIBLE_HOURS.value()).toMillis();
    private static final int BATCHES_OF_AN_ACK = 1_024;
    private static final int LOCKS_OF_A_REQUEST = 16_384;
    private static final int ID_CHARS = 255;
    private static final int SUBSCRIBED_AND_WAITING = PullMessageHeader.SUBSCRIPTION | PullMessageHeader.SUSPEND;
    private static final long POLL_MS = 30_000;

    private ConsumeGenerators() {}

    static List<RemotingGenerator> all() {
        return Stream.of(pulls(), pops(), acks(), progress())
                .flatMap(List::stream)
                .toList();
    }

    private static List<RemotingGenerator> pulls() {
        int code = RequestCode.PULL_MESSAGE;
        return List.of(
                RemotingGenerator.of(
                                "pull-largest",
                                code,
                                USE,
                                d -> pull(d, RingFixture.GROUP, RingFixture.LARGE, "TAG", "*"))
                        .withPriorityPatterns(LoadPattern.SLOW_READING),
                RemotingGenerator.of(
                        "pull-most",
                        RequestCode.LITE_PULL_MESSAGE,
                        USE,
                        d -> pull(d, RingFixture.GROUP, RingFixture.MANY, null, "*")),
                RemotingGenerator.of(
                                "pull-filtered",
                                code,
                                USE,
                                d -> pull(d, RingFixture.GROUP, RingFixture.MANY, "SQL92", expression(d)))
                        .orResponse(ResponseCode.PULL_RETRY_IMMEDIATELY, ""),
                RemotingGenerator.of("pull-waiting", code, USE, d -> waiting(d, "*"))
                        .orResponse(ResponseCode.PULL_NOT_FOUND, "")
                        .withPriorityPatterns(LoadPattern.SWARM, LoadPattern.PADDED),
                RemotingGenerator.of("pull-waiting-for-tags", code, USE, d -> waiting(d, tags(d)))
                        .orResponse(ResponseCode.PULL_NOT_FOUND, ""),
                RemotingGenerator.of(
                        "pull-of-new-groups",
                        code,
                        FILL,
                        d -> pull(d, d.newGroup(), RingFixture.MANY, "TAG", "*")
                                .withField("maxMsgNums", "1")
                                .withField(
                                        "sysFlag",
                                        "" + (PullMessageHeader.SUBSCRIPTION | PullMessageHeader.COMMIT_OFFSET))),
                RemotingGenerator.of(
                                "query-by-key",
                                RequestCode.QUERY_MESSAGE,
                                USE,
                                d -> d.withHeader(new QueryMessageHeader(
                                        RingFixture.LARGE,
                                        RingFixture.KEY,
                                        Limit.QUERY_MESSAGES.value(),
                                        0,
                                        Long.MAX_VALUE,
                                        false,
                                        null,
                                        null)))
                        .withPriorityPatterns(LoadPattern.SLOW_READING),
                RemotingGenerator.of(
                        "view-by-id",
                        RequestCode.VIEW_MESSAGE_BY_ID,
                        USE,
                        d -> d.request("offset", d.fixture().largePosition())));
    }

    private static List<RemotingGenerator> pops() {
        int code = RequestCode.POP_MESSAGE;
        return List.of(
                RemotingGenerator.of(
                        "pop-largest", code, USE, d -> pop(d, d.newGroup(), RingFixture.LARGE, INVISIBLE_MS)),
                RemotingGenerator.of(
                        "pop-to-be-revived", code, USE, d -> pop(d, d.newGroup(), RingFixture.LARGE, 1_000)),
                RemotingGenerator.of(
                        "pop-never-acknowledged",
                        code,
                        FILL,
                        d -> pop(d, d.newGroup(), RingFixture.MANY, INVISIBLE_MS)),
                RemotingGenerator.of(
                        "pop-in-order",
                        code,
                        FILL,
                        d -> pop(d, d.newGroup(), RingFixture.MANY, INVISIBLE_MS)
                                .withField("order", "true")
                                .withField("attemptId", d.name(ID_CHARS))),
                RemotingGenerator.of(
                                "pop-of-every-queue",
                                code,
                                USE,
                                d -> polling(d, pop(d, RingFixture.GROUP, RingFixture.WIDE, INVISIBLE_MS)))
                        .orResponse(ResponseCode.POLLING_TIMEOUT, "")
                        .orResponse(ResponseCode.PULL_NOT_FOUND, ""),
                RemotingGenerator.of(
                                "notification",
                                RequestCode.NOTIFICATION,
                                USE,
                                d -> polling(d, pop(d, RingFixture.GROUP, RingFixture.WIDE, INVISIBLE_MS)))
                        .withPriorityPatterns(LoadPattern.CROWD),
                RemotingGenerator.of("polling-info", RequestCode.POLLING_INFO, USE, d -> ofQueue(d, RingFixture.WIDE)),
                RemotingGenerator.of(
                        "request-modes",
                        RequestCode.SET_MESSAGE_REQUEST_MODE,
                        FILL,
                        d -> d.request()
                                .withBody(new SetRequestModeBody(
                                                RingFixture.WIDE, d.newGroup(), RequestMode.POP, Limit.QUEUES.value())
                                        .encode())));
    }

    private static List<RemotingGenerator> acks() {
        Function<GeneratorContext, Command> popping = d -> {
            String group = d.newGroup();
            return d.require(RequestCode.POP_MESSAGE, e -> pop(e, group, RingFixture.MANY, INVISIBLE_MS))
                    .withField("group", group);
        };
        return List.of(
                RemotingGenerator.of("ack", RequestCode.ACK_MESSAGE, USE, ConsumeGenerators::ofPopped)
                        .after(popping),
                RemotingGenerator.of(
                                "change-invisible-time",
                                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                                USE,
                                d -> ofPopped(d).withField("invisibleTime", Long.toString(INVISIBLE_MS)))
                        .after(popping),
                RemotingGenerator.of("ack-batches", RequestCode.BATCH_ACK_MESSAGE, USE, ConsumeGenerators::batchAck)
                        .after(popping));
    }

    private static List<RemotingGenerator> progress() {
        return List.of(
                RemotingGenerator.of(
                                "commit-offsets",
                                RequestCode.UPDATE_CONSUMER_OFFSET,
                                FILL,
                                d -> ofQueue(d, RingFixture.WIDE)
                                        .withField("consumerGroup", d.newGroup())
                                        .withField("commitOffset", "0"))
                        .withPriorityPatterns(LoadPattern.FLOOD),
                RemotingGenerator.of(
                        "query-offset", RequestCode.QUERY_CONSUMER_OFFSET, USE, d -> ofQueue(d, RingFixture.MANY)),
                RemotingGenerator.of(
                        "offset-by-time",
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                        USE,
                        d -> ofQueue(d, RingFixture.MANY)
                                .withField("timestamp", Long.toString(d.probe().nowMs()))),
                RemotingGenerator.of("max-offset", RequestCode.GET_MAX_OFFSET, USE, d -> ofQueue(d, RingFixture.WIDE)),
                RemotingGenerator.of("min-offset", RequestCode.GET_MIN_OFFSET, USE, d -> ofQueue(d, RingFixture.WIDE)),
                RemotingGenerator.of(
                        "earliest-time",
                        RequestCode.GET_EARLIEST_MSG_STORETIME,
                        USE,
                        d -> ofQueue(d, RingFixture.MANY)),
                RemotingGenerator.of("lock", RequestCode.LOCK_BATCH_MQ, FILL, ConsumeGenerators::locks),
                RemotingGenerator.of("unlock", RequestCode.UNLOCK_BATCH_MQ, USE, ConsumeGenerators::locks));
    }

    private static Command ofQueue(GeneratorContext d, String topic) {
        return d.request("consumerGroup", RingFixture.GROUP, "topic", topic, "queueId", 0);
    }

    private static Command pull(
            GeneratorContext d, String group, String topic, @Nullable String type, String expression) {
        return d.withHeader(new PullMessageHeader(
                group,
                topic,
                0,
                0,
                Limit.PULL_MESSAGES.value(),
                PullMessageHeader.SUBSCRIPTION,
                0,
                0,
                expression,
                0,
                type,
                Integer.MAX_VALUE));
    }

    private static Command waiting(GeneratorContext d, String tags) {
        return pull(d, RingFixture.GROUP, RingFixture.IDLE, "TAG", tags)
                .withField("sysFlag", Integer.toString(SUBSCRIBED_AND_WAITING))
                .withField("suspendTimeoutMillis", Long.toString(pollMs(d)));
    }

    /** Returns the poll time. The first poll is short, because its response is awaited. */
    private static long pollMs(GeneratorContext d) {
        return d.isRepeating() ? POLL_MS : 1;
    }

    private static Command polling(GeneratorContext d, Command pop) {
        return pop.withField("pollTime", Long.toString(pollMs(d)))
                .withField("expType", "SQL92")
                .withField("exp", expression(d));
    }

    private static Command pop(GeneratorContext d, String group, String topic, long invisibleMs) {
        return d.withHeader(new PopMessageHeader(
                group,
                topic,
                -1,
                Limit.POP_MESSAGES.value(),
                invisibleMs,
                0,
                d.probe().nowMs(),
                PopMessageHeader.INIT_MIN,
                null,
                null,
                false,
                null));
    }

    private static Command ofPopped(GeneratorContext d) {
        PopMessageResponseHeader pop = PopMessageResponseHeader.parse(d.prepared());
        long offset = d.next() % Limit.POP_MESSAGES.value();
        String ring = d.fixture().ring();
        ReceiptHandle handle = new ReceiptHandle(
                0, pop.popTimeMs(), pop.invisibleMs(), pop.reviveQueueId(), ReceiptHandle.NORMAL, ring, 0, offset);
        return d.withHeader(new AckMessageHeader(
                SendGenerators.field(d.prepared(), "group"), RingFixture.MANY, 0, handle.encode(), offset));
    }

    private static Command batchAck(GeneratorContext d) {
        PopMessageResponseHeader pop = PopMessageResponseHeader.parse(d.prepared());
        int each = Limit.BATCH_ACK_MESSAGES.value() / BATCHES_OF_AN_ACK;
        List<BatchAck> acks = d.times(
                BATCHES_OF_AN_ACK,
                i -> new BatchAck(
                        SendGenerators.field(d.prepared(), "group"),
                        RingFixture.MANY,
                        ReceiptHandle.NORMAL,
                        (long) i * each,
                        0,
                        pop.reviveQueueId(),
                        pop.popTimeMs(),
                        pop.invisibleMs(),
                        d.times(each, j -> (long) i * each + j)));
        return d.request().withBody(new BatchAckBody(d.fixture().ring(), acks).encode());
    }

    private static Command locks(GeneratorContext d) {
        List<MessageQueue> queues = d.times(
                d.upTo(LOCKS_OF_A_REQUEST),
                i -> new MessageQueue(RingFixture.WIDE, d.fixture().ring(), i));
        return d.request().withBody(new LockBatchBody(d.newGroup(), d.name(ID_CHARS), false, queues).encode());
    }

    /** Returns as many distinct tags as an expression can hold. */
    static String tags(GeneratorContext d) {
        return SendGenerators.words(d.upTo(Limit.TAG_EXPRESSION_CHARS) - ID_CHARS, "||") + d.name(1);
    }

    /** Returns a new, uncached filter with the maximum number of comparisons, which no message matches. */
    static String expression(GeneratorContext d) {
        int chain = Limit.CHAIN.value() / 4;
        int chars = Limit.EXPRESSION_CHARS.value() / Limit.COMPARISONS.value() - "(a = '') OR ".length();
        List<String> chains = d.times(
                Limit.COMPARISONS.value() / chain,
                i -> "(" + String.join(" OR ", d.times(chain, j -> "a = '" + d.name(chars) + "'")) + ")");
        return String.join(" OR ", chains);
    }
}
