package io.ringmq.chaos.greedy;

import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the ring holds for the generators to ask for, and where things are.
 *
 * @param ownAddress a port that this client listens on and never answers: the address of the brokers that it invents
 * @param largePosition in the log, of a message of {@link #LARGE}
 * @param deadPosition of a dead letter of {@link #GROUP} of the same size
 * @param members the addresses of the nodes for Raft, by their addresses for clients
 */
record Stock(String ring, String ownAddress, long largePosition, long deadPosition, Map<String, String> members) {
    /** One queue of the largest messages, which all have the key {@link #KEY}. */
    static final String LARGE = topic("large");

    /** One queue of many small messages, with properties for filters. */
    static final String MANY = topic("many");

    /** As many queues as the ring gives a topic. */
    static final String WIDE = topic("wide");

    /** Never has a message. */
    static final String IDLE = topic("idle");

    /** Takes what is sent and not read. */
    static final String SINK = topic("sink");

    /** The same with deduplication. */
    static final String ONCE = topic("once");

    /** A table with the largest value. */
    static final String TABLE = topic("table");

    /** Has an offset in each queue of {@link #WIDE}. */
    static final String GROUP = Draw.padded("greedy-group", Limit.GROUP_CHARS.value());

    static final String KEY = "key";

    private static final int LARGE_MESSAGES = 3;
    private static final int MANY_BYTES = 300;

    private static String topic(String name) {
        return Draw.padded("greedy-" + name, Limit.TOPIC_CHARS.value());
    }

    /** This stock, made in the ring. What a full table has no room for is left out, if generators can do without. */
    Stock madeBy(Asker asker, Random random) {
        Draw draw = new Draw(RequestCode.UPDATE_AND_CREATE_TOPIC, random, this, asker);
        for (String topic : List.of(LARGE, MANY, IDLE, SINK)) {
            draw.must(RequestCode.UPDATE_AND_CREATE_TOPIC, d -> CatalogGreeds.topic(d, topic, 1, ""));
        }
        draw.must(RequestCode.UPDATE_AND_CREATE_TOPIC, d -> CatalogGreeds.topic(d, ONCE, 1, "+deduplication=true"));
        draw.must(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                d -> CatalogGreeds.topic(d, TABLE, 1, "+cleanup.policy=COMPACTION"));
        draw.may(RequestCode.COMMIT_STEP, TableGreeds::largest);
        draw.must(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                d -> d.request().withBody(SubscriptionGroupBody.defaults(GROUP).encode()));
        long large = 0;
        for (int i = 0; i < LARGE_MESSAGES; i++) {
            large = SendGreeds.position(
                    draw.must(RequestCode.SEND_MESSAGE_V2, d -> SendGreeds.largest(d, LARGE, "KEYS", KEY)));
        }
        draw.must(
                RequestCode.SEND_BATCH_MESSAGE,
                d -> SendGreeds.batch(d, MANY, "", Limit.BATCH_MESSAGES.value(), MANY_BYTES, i -> "a\1" + i + "\2"));
        long dead = deadLetter(draw, large);
        wide(draw);
        return new Stock(ring, ownAddress, large, dead, members);
    }

    private static long deadLetter(Draw draw, long position) {
        draw.must(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                d -> d.request("offset", position, "group", GROUP, "delayLevel", -1));
        Command index = draw.must(
                RequestCode.QUERY_CONSUME_QUEUE,
                d -> d.request("topic", TopicNames.deadLetter(GROUP), "queueId", 0, "index", 0, "count", 1));
        Matcher found = Pattern.compile("\"physicOffset\":(\\d+)")
                .matcher(StandardCharsets.UTF_8.decode(index.body().duplicate()));
        if (!found.find()) {
            throw new IllegalStateException("a message that was sent back as dead is not among the dead letters");
        }
        return Long.parseLong(found.group(1));
    }

    /** The topic is narrower while the group gets its offsets, if there is no room for all of them. */
    private static void wide(Draw draw) {
        int create = RequestCode.UPDATE_AND_CREATE_TOPIC;
        draw.may(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, d -> {
            int queues = d.upTo(Limit.QUEUES);
            d.may(create, e -> CatalogGreeds.topic(e, WIDE, queues, ""));
            return CatalogGreeds.reset(d, GROUP);
        });
        draw.may(create, d -> CatalogGreeds.topic(d, WIDE, d.upTo(Limit.QUEUES), ""));
        draw.may(RequestCode.SEND_MESSAGE_V2, d -> SendGreeds.message(d, WIDE, "", 1));
    }
}
