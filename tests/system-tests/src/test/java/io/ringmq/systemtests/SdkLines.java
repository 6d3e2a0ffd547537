package io.ringmq.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * The work of {@code ringmq produce} and {@code ringmq consume} as a program with the SDK's defaults, which reads and
 * prints no lines. Its arguments are the verb, the topic, and the components of this record.
 *
 * @param json whether messages have a tag, a key and two properties
 */
record SdkLines(int count, int bytes, boolean json) {
    private static final int BODIES = 64;
    private static final int MAX_MESSAGES_IN_FLIGHT = 8_192;
    private static final int MAX_BYTES_IN_FLIGHT = 8 << 20;

    /** Returns the bodies that the messages have in turn. They are JSON members, so that they need escapes. */
    List<String> bodies() {
        Random random = new Random(1);
        return Stream.generate(() -> {
                    StringBuilder body = new StringBuilder();
                    while (body.length() < bytes) {
                        body.append("\"item\":\"")
                                .append(Long.toHexString(random.nextLong()))
                                .append("\",");
                    }
                    return body.substring(0, bytes);
                })
                .limit(BODIES)
                .toList();
    }

    /** Returns the input with which the command sends the same messages. */
    Stream<String> lines() {
        List<String> bodies = bodies().stream()
                .map(body -> json ? body.replace("\"", "\\\"") : body)
                .toList();
        return Stream.iterate(0, i -> i < count, i -> i + 1)
                .map(i -> json
                        ? "{\"tag\":\"paid\",\"keys\":[\"order-" + i + "\"],\"properties\":{\"region\":\"eu\","
                                + "\"shop\":\"17\"},\"body\":\"" + bodies.get(i % BODIES) + "\"}"
                        : bodies.get(i % BODIES));
    }

    private void produce(String nameservers, String topic) {
        List<byte[]> bodies =
                bodies().stream().map(body -> body.getBytes(UTF_8)).toList();
        int window = Math.min(MAX_MESSAGES_IN_FLIGHT, MAX_BYTES_IN_FLIGHT / bytes);
        Semaphore free = new Semaphore(window);
        try (Producer producer = Producer.builder()
                .nameservers(nameservers)
                .timeout(Duration.ofMinutes(1))
                .build()) {
            for (int i = 0; i < count; i++) {
                Message message = Message.of(topic, bodies.get(i % BODIES));
                if (json) {
                    message = message.withTag("paid")
                            .withKeys("order-" + i)
                            .withProperty("region", "eu")
                            .withProperty("shop", "17");
                }
                free.acquireUninterruptibly();
                var _ = producer.sendAsync(message).whenComplete((_, _) -> free.release());
            }
            free.acquireUninterruptibly(window);
        }
    }

    /** Prints the bytes of all bodies and the number of their properties. */
    private void consume(String nameservers, String topic) {
        long bodyBytes = 0;
        long properties = 0;
        try (Reader reader = Reader.builder()
                .nameservers(nameservers)
                .topic(topic)
                .startAt(StartPosition.EARLIEST)
                .open()) {
            while (!reader.isAtEnd()) {
                for (ReceivedMessage message : reader.poll(Duration.ofMillis(20))) {
                    bodyBytes += message.copyBody().length;
                    properties += json ? message.properties().size() : 0;
                }
            }
        }
        System.out.println(bodyBytes + " " + properties);
    }

    public static void main(String[] args) {
        SdkLines work =
                new SdkLines(Integer.parseInt(args[2]), Integer.parseInt(args[3]), Boolean.parseBoolean(args[4]));
        if (args[0].equals("produce")) {
            work.produce(System.getenv("RINGMQ_NAMESRV"), args[1]);
        } else {
            work.consume(System.getenv("RINGMQ_NAMESRV"), args[1]);
        }
    }
}
