package io.ringmq.systemtests;

import io.ringmq.client.compression.Compression;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The application of {@link ShadedSdkIT}. It sends to a topic with a stock producer, and with the SDK in each compression. Then it prints the
 * messages that the SDK consumes, without their padding.
 */
final class BesideStockClient {
    /** Long enough for either client to compress it. */
    private static final String PADDING = " padding".repeat(1_000);

    private static final int TIMEOUT_SECONDS = 60;

    private BesideStockClient() {}

    /** Takes the nameservers and the topic. */
    public static void main(String[] arguments) throws ReflectiveOperationException, InterruptedException {
        String nameservers = arguments[0];
        String topic = arguments[1];
        sendWithStockProducer(nameservers, topic);
        for (Compression compression : Compression.values()) {
            try (Producer producer = Producer.builder()
                    .nameservers(nameservers)
                    .group(topic)
                    .compression(compression)
                    .timeout(Duration.ofSeconds(TIMEOUT_SECONDS))
                    .build()) {
                producer.send(Message.of(topic, compression + PADDING));
            }
        }
        CountDownLatch awaited = new CountDownLatch(1 + Compression.values().length);
        try (PushConsumer consumer = PushConsumer.builder()
                .nameservers(nameservers)
                .group(topic)
                .subscribe(topic, "*")
                .startAt(StartPosition.EARLIEST)
                .listener(message -> {
                    System.out.println("consumed " + message.text().replace(PADDING, " whole"));
                    awaited.countDown();
                    return ConsumeOutcome.CONSUMED;
                })
                .start()) {
            if (!awaited.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(awaited.getCount() + " messages did not come");
            }
        }
    }

    /** Uses reflection, because only this program has the stock client on its class path. */
    private static void sendWithStockProducer(String nameservers, String topic) throws ReflectiveOperationException {
        Class<?> producers = Class.forName("org.apache.rocketmq.client.producer.DefaultMQProducer");
        Class<?> messages = Class.forName("org.apache.rocketmq.common.message.Message");
        Object producer = producers.getConstructor(String.class).newInstance(topic);
        Object message = messages.getConstructor(String.class, byte[].class)
                .newInstance(topic, ("stock" + PADDING).getBytes(StandardCharsets.UTF_8));
        producers.getMethod("setNamesrvAddr", String.class).invoke(producer, nameservers);
        // If its first route query times out, the producer guesses the topic's queues from the default topic.
        producers.getMethod("setMqClientApiTimeout", int.class).invoke(producer, TIMEOUT_SECONDS * 1_000);
        producers.getMethod("start").invoke(producer);
        try {
            producers.getMethod("send", messages, long.class).invoke(producer, message, TIMEOUT_SECONDS * 1_000L);
        } finally {
            producers.getMethod("shutdown").invoke(producer);
        }
    }
}
