package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient.Selection;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * The messages that the reading workloads share. Everything about a message follows from its number, so a reader can check what it gets.
 *
 * @param oneIn a filter passes one message in this many, on average
 */
public record Backlog(String topic, long messages, int queues, int oneIn) {
    static final Selection RARE_TAG = new Selection("tag-0", false);
    static final Selection RARE_SQL = new Selection("shop = 0", true);

    /** The number of pulls from which a thread takes the messages that it searches for, or sends back. */
    private static final int SAMPLED_PULLS = 250;

    private static final int FILL_IN_FLIGHT = 1_000;

    static String key(long number) {
        return "order-" + number;
    }

    /** Returns the number of a message, which its key and its body must agree on. */
    static long numberOf(Received message) {
        Checks.require(key(message.number()).equals(message.keys()), () -> "body and key differ in " + message);
        return message.number();
    }

    static byte[] numbered(Bodies.Source bodies, long number) {
        return number(bodies.next(0), number);
    }

    /** Writes a number to both ends of a body, and returns the body. */
    static byte[] number(byte[] body, long number) {
        ByteBuffer.wrap(body).putLong(0, number).putLong(body.length - Long.BYTES, number);
        return body;
    }

    boolean isRare(long number) {
        return shop(number) == 0;
    }

    private int shop(long number) {
        return new SplittableRandom(number).nextInt(oneIn);
    }

    /** Returns the queue of a message, or of a thread. */
    int queueOf(long number) {
        return (int) (number % queues);
    }

    LongStream numbersIn(int queueId) {
        return LongStream.iterate(queueId, number -> number < messages, number -> number + queues);
    }

    long lengthOf(int queueId) {
        return Math.ceilDiv(messages - queueId, queues);
    }

    /** Returns offsets from all over the queue of a thread. */
    long[] sampledOffsets(int thread) {
        return new SplittableRandom(thread)
                .longs(SAMPLED_PULLS, 0, lengthOf(queueOf(thread)))
                .toArray();
    }

    /** Sends every message once and on its own to the empty topic. The client must be able to choose a queue. */
    public void fill(FeatureClient client, Bodies bodies) throws SendFailedException, InterruptedException {
        Bodies.Source source = bodies.source(0);
        Calls.sendAll(client, messages, FILL_IN_FLIGHT, number -> message(number, numbered(source, number)));
    }

    private Outgoing message(long number, byte[] body) {
        String shop = Integer.toString(shop(number));
        return new Outgoing(
                topic, body, "tag-" + shop, List.of(key(number)), Map.of("shop", shop), 0, 0, queueOf(number));
    }
}
