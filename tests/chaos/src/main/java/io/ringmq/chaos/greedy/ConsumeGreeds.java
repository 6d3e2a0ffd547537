package io.ringmq.chaos.greedy;

import static io.ringmq.chaos.greedy.Greed.Stage.FILL;
import static io.ringmq.chaos.greedy.Greed.Stage.USE;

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
final class ConsumeGreeds {
    private static final long INVISIBLE_MS =
            Duration.ofHours(Limit.INVISIBLE_HOURS.value()).toMillis();
    private static final int BATCHES_OF_AN_ACK = 1_024;
    private static final int LOCKS_OF_A_REQUEST = 16_384;
    private static final int ID_CHARS = 255;
    private static final int SUBSCRIBED_AND_WAITING = PullMessageHeader.SUBSCRIPTION | PullMessageHeader.SUSPEND;
    private static final long POLL_MS = 30_000;

    private ConsumeGreeds() {}

    static List<Greed> all() {
        return Stream.of(pulls(), pops(), acks(), progress())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Greed> pulls() {
        int code = RequestCode.PULL_MESSAGE;
        return List.of(
                Greed.of("pull-largest", code, USE, d -> pull(d, Stock.GROUP, Stock.LARGE, "TAG", "*"))
                        .notoriousAs(Manner.SLOW_READING),
                Greed.of(
                        "pull-most",
                        RequestCode.LITE_PULL_MESSAGE,
                        USE,
                        d -> pull(d, Stock.GROUP, Stock.MANY, null, "*")),
                Greed.of("pull-filtered", code, USE, d -> pull(d, Stock.GROUP, Stock.MANY, "SQL92", expression(d)))
                        .orAnswered(ResponseCode.PULL_RETRY_IMMEDIATELY, ""),
                Greed.of("pull-waiting", code, USE, d -> waiting(d, "*"))
                        .orAnswered(ResponseCode.PULL_NOT_FOUND, "")
                        .notoriousAs(Manner.SWARM, Manner.PADDED),
                Greed.of("pull-waiting-for-tags", code, USE, d -> waiting(d, tags(d)))
                        .orAnswered(ResponseCode.PULL_NOT_FOUND, ""),
                Greed.of(
                        "pull-of-new-groups",
                        code,
                        FILL,
                        d -> pull(d, d.newGroup(), Stock.MANY, "TAG", "*")
                                .withField("maxMsgNums", "1")
                                .withField(
                                        "sysFlag",
                                        "" + (PullMessageHeader.SUBSCRIPTION | PullMessageHeader.COMMIT_OFFSET))),
                Greed.of(
                                "query-by-key",
                                RequestCode.QUERY_MESSAGE,
                                USE,
                                d -> d.headed(new QueryMessageHeader(
                                        Stock.LARGE,
                                        Stock.KEY,
                                        Limit.QUERY_MESSAGES.value(),
                                        0,
                                        Long.MAX_VALUE,
                                        false,
                                        null,
                                        null)))
                        .notoriousAs(Manner.SLOW_READING),
                Greed.of(
                        "view-by-id",
                        RequestCode.VIEW_MESSAGE_BY_ID,
                        USE,
                        d -> d.request("offset", d.stock().largePosition())));
    }

    private static List<Greed> pops() {
        int code = RequestCode.POP_MESSAGE;
        return List.of(
                Greed.of("pop-largest", code, USE, d -> pop(d, d.newGroup(), Stock.LARGE, INVISIBLE_MS)),
                Greed.of("pop-to-be-revived", code, USE, d -> pop(d, d.newGroup(), Stock.LARGE, 1_000)),
                Greed.of("pop-never-acknowledged", code, FILL, d -> pop(d, d.newGroup(), Stock.MANY, INVISIBLE_MS)),
                Greed.of(
                        "pop-in-order",
                        code,
                        FILL,
                        d -> pop(d, d.newGroup(), Stock.MANY, INVISIBLE_MS)
                                .withField("order", "true")
                                .withField("attemptId", d.name(ID_CHARS))),
                Greed.of(
                                "pop-of-every-queue",
                                code,
                                USE,
                                d -> polling(d, pop(d, Stock.GROUP, Stock.WIDE, INVISIBLE_MS)))
                        .orAnswered(ResponseCode.POLLING_TIMEOUT, "")
                        .orAnswered(ResponseCode.PULL_NOT_FOUND, ""),
                Greed.of(
                        "notification",
                        RequestCode.NOTIFICATION,
                        USE,
                        d -> polling(d, pop(d, Stock.GROUP, Stock.WIDE, INVISIBLE_MS))),
                Greed.of("polling-info", RequestCode.POLLING_INFO, USE, d -> ofQueue(d, Stock.WIDE)),
                Greed.of(
                        "request-modes",
                        RequestCode.SET_MESSAGE_REQUEST_MODE,
                        FILL,
                        d -> d.request()
                                .withBody(new SetRequestModeBody(
                                                Stock.WIDE, d.newGroup(), RequestMode.POP, Limit.QUEUES.value())
                                        .encode())));
    }

    private static List<Greed> acks() {
        Function<Draw, Command> popping = d -> {
            String group = d.newGroup();
            return d.must(RequestCode.POP_MESSAGE, e -> pop(e, group, Stock.MANY, INVISIBLE_MS))
                    .withField("group", group);
        };
        return List.of(
                Greed.of("ack", RequestCode.ACK_MESSAGE, USE, ConsumeGreeds::ofPopped)
                        .after(popping),
                Greed.of(
                                "change-invisible-time",
                                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                                USE,
                                d -> ofPopped(d).withField("invisibleTime", Long.toString(INVISIBLE_MS)))
                        .after(popping),
                Greed.of("ack-batches", RequestCode.BATCH_ACK_MESSAGE, USE, ConsumeGreeds::batchAck)
                        .after(popping));
    }

    private static List<Greed> progress() {
        return List.of(
                Greed.of(
                                "commit-offsets",
                                RequestCode.UPDATE_CONSUMER_OFFSET,
                                FILL,
                                d -> ofQueue(d, Stock.WIDE)
                                        .withField("consumerGroup", d.newGroup())
                                        .withField("commitOffset", "0"))
                        .notoriousAs(Manner.FLOOD),
                Greed.of("query-offset", RequestCode.QUERY_CONSUMER_OFFSET, USE, d -> ofQueue(d, Stock.MANY)),
                Greed.of(
                        "offset-by-time",
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                        USE,
                        d -> ofQueue(d, Stock.MANY)
                                .withField("timestamp", Long.toString(d.asker().nowMs()))),
                Greed.of("max-offset", RequestCode.GET_MAX_OFFSET, USE, d -> ofQueue(d, Stock.WIDE)),
                Greed.of("min-offset", RequestCode.GET_MIN_OFFSET, USE, d -> ofQueue(d, Stock.WIDE)),
                Greed.of("earliest-time", RequestCode.GET_EARLIEST_MSG_STORETIME, USE, d -> ofQueue(d, Stock.MANY)),
                Greed.of("lock", RequestCode.LOCK_BATCH_MQ, FILL, ConsumeGreeds::locks),
                Greed.of("unlock", RequestCode.UNLOCK_BATCH_MQ, USE, ConsumeGreeds::locks));
    }

    private static Command ofQueue(Draw d, String topic) {
        return d.request("consumerGroup", Stock.GROUP, "topic", topic, "queueId", 0);
    }

    private static Command pull(Draw d, String group, String topic, @Nullable String type, String expression) {
        return d.headed(new PullMessageHeader(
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

    private static Command waiting(Draw d, String tags) {
        return pull(d, Stock.GROUP, Stock.IDLE, "TAG", tags)
                .withField("sysFlag", Integer.toString(SUBSCRIBED_AND_WAITING))
                .withField("suspendTimeoutMillis", Long.toString(pollMs(d)));
    }

    /** The first is short, since its answer is waited for. */
    private static long pollMs(Draw d) {
        return d.isRepeating() ? POLL_MS : 1;
    }

    private static Command polling(Draw d, Command pop) {
        return pop.withField("pollTime", Long.toString(pollMs(d)))
                .withField("expType", "SQL92")
                .withField("exp", expression(d));
    }

    private static Command pop(Draw d, String group, String topic, long invisibleMs) {
        return d.headed(new PopMessageHeader(
                group,
                topic,
                -1,
                Limit.POP_MESSAGES.value(),
                invisibleMs,
                0,
                d.asker().nowMs(),
                PopMessageHeader.INIT_MIN,
                null,
                null,
                false,
                null));
    }

    private static Command ofPopped(Draw d) {
        PopMessageResponseHeader pop = PopMessageResponseHeader.parse(d.prepared());
        long offset = d.next() % Limit.POP_MESSAGES.value();
        String ring = d.stock().ring();
        ReceiptHandle handle = new ReceiptHandle(
                0, pop.popTimeMs(), pop.invisibleMs(), pop.reviveQueueId(), ReceiptHandle.NORMAL, ring, 0, offset);
        return d.headed(
                new AckMessageHeader(SendGreeds.field(d.prepared(), "group"), Stock.MANY, 0, handle.encode(), offset));
    }

    private static Command batchAck(Draw d) {
        PopMessageResponseHeader pop = PopMessageResponseHeader.parse(d.prepared());
        int each = Limit.BATCH_ACK_MESSAGES.value() / BATCHES_OF_AN_ACK;
        List<BatchAck> acks = d.times(
                BATCHES_OF_AN_ACK,
                i -> new BatchAck(
                        SendGreeds.field(d.prepared(), "group"),
                        Stock.MANY,
                        ReceiptHandle.NORMAL,
                        (long) i * each,
                        0,
                        pop.reviveQueueId(),
                        pop.popTimeMs(),
                        pop.invisibleMs(),
                        d.times(each, j -> (long) i * each + j)));
        return d.request().withBody(new BatchAckBody(d.stock().ring(), acks).encode());
    }

    private static Command locks(Draw d) {
        List<MessageQueue> queues = d.times(
                d.upTo(LOCKS_OF_A_REQUEST),
                i -> new MessageQueue(Stock.WIDE, d.stock().ring(), i));
        return d.request().withBody(new LockBatchBody(d.newGroup(), d.name(ID_CHARS), false, queues).encode());
    }

    /** As many different tags as an expression holds. */
    static String tags(Draw d) {
        return SendGreeds.words(d.upTo(Limit.TAG_EXPRESSION_CHARS) - ID_CHARS, "||") + d.name(1);
    }

    /** A filter that nobody has compiled yet, with all comparisons that it may have, which no message passes. */
    static String expression(Draw d) {
        int chain = Limit.CHAIN.value() / 4;
        int chars = Limit.EXPRESSION_CHARS.value() / Limit.COMPARISONS.value() - "(a = '') OR ".length();
        List<String> chains = d.times(
                Limit.COMPARISONS.value() / chain,
                i -> "(" + String.join(" OR ", d.times(chain, j -> "a = '" + d.name(chars) + "'")) + ")");
        return String.join(" OR ", chains);
    }
}
