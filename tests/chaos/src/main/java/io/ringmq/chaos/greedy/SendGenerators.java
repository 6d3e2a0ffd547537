package io.ringmq.chaos.greedy;

import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.FILL;
import static io.ringmq.chaos.greedy.RemotingGenerator.Stage.USE;

import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.header.SendHeaders.SequenceFields;
import io.ringmq.remoting.header.TransactionHeaders.CheckTransactionStateHeader;
import io.ringmq.remoting.header.TransactionHeaders.EndTransactionHeader;
import io.ringmq.remoting.message.BatchBody;
import io.ringmq.remoting.message.BatchEntry;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generators for producers' requests. */
final class SendGenerators {
    private static final String PRODUCERS = GeneratorContext.pad("greedy-producers", Limit.GROUP_CHARS.value());
    /** The overhead of a batch entry, besides its body and properties. */
    private static final int ENTRY_BYTES = 22;
    /** The allowance for the properties that a generator sets itself. */
    private static final int NAMED_BYTES = 512;

    /** With access control, a user gets only the replies that have the id of one of its requests. */
    private static final String CORRELATION = pair("CORRELATION_ID", "1");

    private static final int KEYED_MESSAGES = 250;
    private static final long MOMENT_MS = 2_000;

    private SendGenerators() {}

    static List<RemotingGenerator> all() {
        return Stream.of(plain(), batches(), waiting(), transactions(), others())
                .flatMap(List::stream)
                .toList();
    }

    private static List<RemotingGenerator> plain() {
        int v2 = RequestCode.SEND_MESSAGE_V2;
        return List.of(
                RemotingGenerator.of(
                                "send-largest",
                                RequestCode.SEND_MESSAGE,
                                USE,
                                d -> largest(d, RingFixture.SINK, "TAGS", "t"))
                        .withPriorityPatterns(LoadPattern.FLOOD, LoadPattern.SLOW_WRITING),
                RemotingGenerator.of("send-smallest", v2, USE, d -> message(d, RingFixture.SINK, "", 1))
                        .withPriorityPatterns(LoadPattern.PADDED),
                RemotingGenerator.of(
                        "send-keys", v2, USE, d -> message(d, RingFixture.SINK, keys(d.upTo(Limit.MESSAGE_KEYS)), 1)),
                RemotingGenerator.of(
                        "send-properties",
                        v2,
                        USE,
                        d -> message(d, RingFixture.SINK, words(properties(d), "\1v\2"), 1)),
                RemotingGenerator.of(
                        "send-to-every-queue",
                        v2,
                        FILL,
                        d -> message(d, RingFixture.WIDE, "", 1).withField("e", "-1")),
                RemotingGenerator.of(
                        "send-to-new-topics",
                        v2,
                        FILL,
                        d -> message(d, d.newTopic(), "", 1).withField("d", Integer.toString(Limit.QUEUES.value()))),
                RemotingGenerator.of(
                        "send-remembered",
                        v2,
                        FILL,
                        d -> message(d, RingFixture.ONCE, pair("UNIQ_KEY", d.name(32)), 1)),
                RemotingGenerator.of("send-numbered", v2, USE, SendGenerators::sequencedSend)
                        .after(d -> d.require(RequestCode.OPEN_PRODUCER, GeneratorContext::request)),
                RemotingGenerator.of("open-producers", RequestCode.OPEN_PRODUCER, FILL, GeneratorContext::request));
    }

    private static List<RemotingGenerator> batches() {
        int code = RequestCode.SEND_BATCH_MESSAGE;
        int most = Limit.BATCH_MESSAGES.value();
        int each = Limit.BODY_BYTES.value() / most - ENTRY_BYTES;
        return List.of(
                RemotingGenerator.of(
                        "batch-largest", code, USE, d -> batch(d, RingFixture.SINK, "", most, each, i -> "")),
                RemotingGenerator.of(
                                "batch-shared-keys",
                                code,
                                USE,
                                d -> batch(
                                        d,
                                        RingFixture.SINK,
                                        keys(d.upTo(Limit.SEND_KEYS) / KEYED_MESSAGES),
                                        KEYED_MESSAGES,
                                        1,
                                        i -> ""))
                        .withPriorityPatterns(LoadPattern.FLOOD),
                RemotingGenerator.of(
                                "batch-small-with-keys",
                                code,
                                USE,
                                // Small enough to share a follower's connection with single messages.
                                d -> batch(d, RingFixture.SINK, keys(400), 20, 1, i -> ""))
                        .withPriorityPatterns(LoadPattern.CROWD, LoadPattern.SWARM),
                RemotingGenerator.of(
                        "batch-keys-of-every-message",
                        code,
                        USE,
                        d -> batch(d, RingFixture.SINK, keys(d.upTo(Limit.MESSAGE_KEYS)), KEYED_MESSAGES, 1, i -> "")),
                RemotingGenerator.of("batch-own-keys", code, USE, d -> {
                    String keys = keys(Math.max(1, d.upTo(Limit.SEND_KEYS) / most));
                    return batch(d, RingFixture.SINK, "", most, 1, i -> keys);
                }),
                RemotingGenerator.of("batch-shared-properties", code, USE, d -> {
                    String shared = words(d.upTo(Limit.COPIED_CHARS) / most, "\1v\2");
                    return batch(d, RingFixture.SINK, shared, most, 1, i -> "");
                }),
                RemotingGenerator.of(
                        "batch-remembered",
                        code,
                        USE,
                        d -> batch(d, RingFixture.ONCE, "", d.upTo(most), 1, i -> pair("UNIQ_KEY", d.name(32)))));
    }

    private static List<RemotingGenerator> waiting() {
        int v2 = RequestCode.SEND_MESSAGE_V2;
        long furthestMs = Duration.ofDays(Limit.TIMER_DAYS.value()).toMillis();
        return List.of(
                RemotingGenerator.of(
                        "timed-largest", v2, FILL, d -> largest(d, RingFixture.SINK, "TIMER_DELAY_MS", furthestMs)),
                RemotingGenerator.of(
                        "timed-smallest",
                        v2,
                        FILL,
                        d -> message(d, RingFixture.SINK, pair("TIMER_DELAY_MS", furthestMs), 1)),
                RemotingGenerator.of(
                        "timed-at-one-moment",
                        v2,
                        USE,
                        d -> largest(
                                d,
                                RingFixture.SINK,
                                "TIMER_DELIVER_MS",
                                (d.probe().nowMs() / MOMENT_MS + 2) * MOMENT_MS)),
                RemotingGenerator.of(
                        "delayed-largest",
                        v2,
                        USE,
                        d -> largest(d, RingFixture.SINK, "DELAY", d.next() % 2 == 0 ? 1 : Limit.DELAY_LEVELS.value())),
                RemotingGenerator.of(
                                "recall",
                                RequestCode.RECALL_MESSAGE,
                                USE,
                                d -> d.request(
                                        "topic", RingFixture.SINK, "recallHandle", field(d.prepared(), "recallHandle")))
                        .after(d -> d.require(v2, e -> largest(e, RingFixture.SINK, "TIMER_DELAY_MS", furthestMs))));
    }

    private static List<RemotingGenerator> transactions() {
        int v2 = RequestCode.SEND_MESSAGE_V2;
        return List.of(
                RemotingGenerator.of("half-largest", v2, FILL, SendGenerators::largestHalf),
                RemotingGenerator.of("half-long-names", v2, FILL, d -> {
                    int chars = d.upTo(Limit.ID_CHARS);
                    return half(message(
                            d, RingFixture.SINK, pair("PGROUP", d.name(chars)) + pair("UNIQ_KEY", d.name(chars)), 1));
                }),
                // An end without a decision can be repeated, and makes the broker read the entire message each time.
                RemotingGenerator.of(
                                "end-transaction",
                                RequestCode.END_TRANSACTION,
                                USE,
                                d -> d.withHeader(new EndTransactionHeader(
                                        RingFixture.SINK,
                                        PRODUCERS,
                                        Long.parseLong(field(d.prepared(), "queueOffset")),
                                        position(d.prepared()),
                                        SysFlags.TRANSACTION_NONE,
                                        false,
                                        field(d.prepared(), "transactionId"),
                                        null)))
                        .after(d -> d.require(v2, SendGenerators::largestHalf)),
                RemotingGenerator.of(
                                "resume-transaction",
                                RequestCode.RESUME_CHECK_HALF_MESSAGE,
                                USE,
                                d -> d.request("msgId", largeId(d)))
                        .orResponse(ResponseCode.ILLEGAL_OPERATION, "were set aside"),
                RemotingGenerator.of(
                                "check-transaction",
                                RequestCode.CHECK_TRANSACTION_STATE,
                                USE,
                                d -> d.withHeader(new CheckTransactionStateHeader(
                                                RingFixture.SINK, 0, 0, "id", "id", "id"))
                                        .withField("producerGroup", MemberGenerators.PRODUCERS)
                                        .withField("checks", "0")
                                        .withBody(d.noise(d.upTo(Limit.BODY_BYTES))))
                        .after(MemberGenerators::join));
    }

    private static List<RemotingGenerator> others() {
        return List.of(
                RemotingGenerator.of("reply", RequestCode.SEND_REPLY_MESSAGE, USE, SendGenerators::reply)
                        .after(d -> request(d, new byte[0])),
                RemotingGenerator.of("reply-never-taken", RequestCode.SEND_REPLY_MESSAGE_V2, USE, d -> reply(d))
                        .after(d -> request(d, null))
                        .orResponse(ResponseCode.SYSTEM_ERROR, "push reply message to"),
                RemotingGenerator.of(
                        "send-back", RequestCode.CONSUMER_SEND_MSG_BACK, USE, d -> sendBack(d, RingFixture.GROUP, 1)),
                RemotingGenerator.of(
                        "send-back-dead", RequestCode.CONSUMER_SEND_MSG_BACK, USE, d -> sendBack(d, d.newGroup(), -1)),
                RemotingGenerator.of(
                        "dismiss-dead-letter",
                        RequestCode.DISMISS_DEAD_LETTER,
                        USE,
                        d -> d.request(
                                "consumerGroup",
                                RingFixture.GROUP,
                                "position",
                                d.fixture().deadPosition())),
                RemotingGenerator.of(
                        "resend-all-dead-letters",
                        RequestCode.HANDLE_DEAD_LETTERS,
                        USE,
                        d -> d.request("consumerGroup", RingFixture.GROUP, "resend", true, "untilMs", Long.MAX_VALUE)),
                RemotingGenerator.of(
                        "resend-dead-letter",
                        RequestCode.RESEND_DEAD_LETTER,
                        USE,
                        d -> d.request(
                                "consumerGroup",
                                RingFixture.GROUP,
                                "position",
                                d.fixture().deadPosition())));
    }

    private static Command sendBack(GeneratorContext d, String group, int level) {
        return d.request("offset", d.fixture().largePosition(), "group", group, "delayLevel", level);
    }

    /** Makes the probe wait for replies, to which it responds with a body or never. */
    private static Command request(GeneratorContext d, byte @Nullable [] response) {
        d.probe().respondWith(response);
        MemberGenerators.join(d);
        String properties = pair("REPLY_TO_CLIENT", MemberGenerators.CLIENT) + CORRELATION;
        return d.require(RequestCode.SEND_MESSAGE_V2, e -> message(e, RingFixture.SINK, properties, 1));
    }

    private static Command reply(GeneratorContext d) {
        Command reply =
                largest(d, "RingMQ" + TopicNames.REPLY_TOPIC_SUFFIX, "REPLY_TO_CLIENT", MemberGenerators.CLIENT);
        return reply.withField("i", CORRELATION + field(reply, "i"));
    }

    /** None is ever settled, so the ring has to remember them all. */
    private static Command sequencedSend(GeneratorContext d) {
        return new SequenceFields(field(d.prepared(), "producerId"), d.next(), 0)
                .addTo(message(d, RingFixture.SINK, "", 1));
    }

    private static Command largestHalf(GeneratorContext d) {
        return half(largest(d, RingFixture.SINK, "PGROUP", PRODUCERS));
    }

    /** Makes the send a half message whose first check is postponed as far as possible. */
    private static Command half(Command send) {
        String lasting = pair("TRAN_MSG", true)
                + pair("CHECK_IMMUNITY_TIME_IN_SECONDS", Duration.ofDays(3).toSeconds());
        return send.withField("f", Integer.toString(SysFlags.TRANSACTION_PREPARED))
                .withField("i", lasting + field(send, "i"));
    }

    /** The longest body with the longest properties, of which one is given. */
    static Command largest(GeneratorContext d, String topic, String property, Object value) {
        String properties = pair(property, value) + pair("filler", "x".repeat(properties(d)));
        return message(d, topic, properties, Limit.BODY_BYTES.value());
    }

    private static int properties(GeneratorContext d) {
        return d.upTo(Limit.PROPERTIES_BYTES.value() - NAMED_BYTES);
    }

    static Command message(GeneratorContext d, String topic, String properties, int bodyBytes) {
        return d.withHeader(new SendMessageHeader(
                        PRODUCERS, topic, "TBW102", 1, 0, 0, 0, 0, properties, 0, false, null, false))
                .withBody(d.noise(bodyBytes));
    }

    static Command batch(
            GeneratorContext d,
            String topic,
            String shared,
            int messages,
            int bodyBytes,
            IntFunction<String> messageProperties) {
        ByteBuffer body = ByteBuffer.wrap(d.noise(bodyBytes));
        return message(d, topic, shared, 0)
                .withField("m", "true")
                .withBody(
                        BatchBody.encode(d.times(messages, i -> new BatchEntry(0, body, messageProperties.apply(i)))));
    }

    private static String pair(String name, Object value) {
        return name + MessageProperties.NAME_VALUE_SEPARATOR + value + MessageProperties.ENTRY_SEPARATOR;
    }

    private static String keys(int count) {
        return pair(
                "KEYS",
                IntStream.range(0, count)
                        .mapToObj(i -> Integer.toString(i, Character.MAX_RADIX))
                        .collect(Collectors.joining(" ")));
    }

    /** As many different words as fit, each followed by a separator. */
    static String words(int chars, String separator) {
        StringBuilder words = new StringBuilder();
        for (int i = 0; ; i++) {
            String word = Integer.toString(i, Character.MAX_RADIX) + separator;
            if (words.length() + word.length() > chars) {
                return words.toString();
            }
            words.append(word);
        }
    }

    /** Returns the position of the message in a send response. */
    static long position(Command response) {
        return MessageIds.decode(field(response, "msgId")).physicalOffset();
    }

    /** The id of a message of {@link RingFixture#LARGE}. */
    static String largeId(GeneratorContext d) {
        return MessageIds.encode(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                d.fixture().largePosition());
    }

    static String field(Command command, String name) {
        return Objects.requireNonNull(command.fields().get(name), name);
    }
}
