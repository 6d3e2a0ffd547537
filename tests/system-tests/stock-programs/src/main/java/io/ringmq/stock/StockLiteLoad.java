package io.ringmq.stock;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.LitePushConsumer;
import org.apache.rocketmq.client.apis.consumer.OffsetOption;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/**
 * Loads lite topics with {@code rocketmq-client-java}, without TLS. Each sender waits for its response, and has lite topics of its own.
 *
 * <p>Options: {@code endpoints}; {@code names}, {@code bytes}, {@code senders}, {@code consumers} and {@code seconds} of a window; and
 * {@code windows}, a list of these, each of which is the name of a topic and of its group:
 *
 * <pre>
 * plain  sends to an ordinary topic
 * lite   sends to lite topics whose subscriber does not receive
 * flow   sends to lite topics while push consumers receive them; senders wait if {@value #MAX_BACKLOG} messages are undelivered
 * </pre>
 *
 * <p>Events: {@code begun}, and {@code ended} with window, sent, failed and delivered; at last {@code counted} with undelivered,
 * repeated and skipped, which is the number of deliveries that overtook another.
 */
final class StockLiteLoad {
    private static final int MAX_BACKLOG = 5_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PLAIN = "plain";
    private static final String LITE = "lite";
    private static final String FLOW = "flow";

    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final ClientConfiguration configuration;
    private final Options options;
    private final Events events;
    private final int names;
    private final byte[] body;
    private final Semaphore backlog = new Semaphore(MAX_BACKLOG);

    /** The number of acknowledged messages of each lite topic in the flow, and of delivered ones. */
    private final AtomicLongArray acknowledged;

    private final AtomicLongArray consumed;
    private final LongAdder sent = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder delivered = new LongAdder();
    private final LongAdder repeated = new LongAdder();
    private final LongAdder skipped = new LongAdder();
    private volatile boolean sending;

    private StockLiteLoad(Options options, Events events) {
        this.options = options;
        this.events = events;
        configuration = ClientConfiguration.newBuilder()
                .setEndpoints(options.required("endpoints"))
                .enableSsl(false)
                .setRequestTimeout(TIMEOUT)
                .build();
        names = options.number("names", 1_000);
        body = new byte[options.number("bytes", 1_024)];
        new Random(1).nextBytes(body);
        acknowledged = new AtomicLongArray(names);
        consumed = new AtomicLongArray(names);
    }

    public static void main(String[] args) {
        Program.run(List.of(args), (options, events) -> new StockLiteLoad(options, events).run());
    }

    private void run() throws ClientException, InterruptedException {
        Producer producer = provider.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(PLAIN, LITE, FLOW)
                .build();
        subscribeWithoutReceiving();
        int consumers = options.number("consumers", 4);
        for (int i = 0; i < consumers; i++) {
            startConsumer(i, consumers);
        }
        for (String window : options.required("windows").split(",", -1)) {
            measure(producer, window);
        }
        long undelivered = 0;
        for (int name = 0; name < names; name++) {
            undelivered += Math.max(0, acknowledged.get(name) - consumed.get(name));
        }
        events.emit("counted", "undelivered", undelivered, "repeated", repeated, "skipped", skipped);
    }

    /** Starts a push consumer that is stuck in its first message, because Apache's proxy 5.5.0 refuses simple ones. */
    private void subscribeWithoutReceiving() throws ClientException {
        Semaphore never = new Semaphore(0);
        LitePushConsumer idle = LiteConsumers.startReceiving(provider.newLitePushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(LITE)
                .bindTopic(LITE)
                .setMaxCacheMessageCount(1)
                .setMessageListener(message -> {
                    never.acquireUninterruptibly();
                    return ConsumeResult.SUCCESS;
                }));
        for (int name = 0; name < names; name++) {
            idle.subscribeLite(liteTopic(name));
        }
    }

    private void startConsumer(int first, int step) throws ClientException {
        LitePushConsumer consumer = LiteConsumers.startReceiving(provider.newLitePushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(FLOW)
                .bindTopic(FLOW)
                .setMessageListener(this::consume));
        for (int name = first; name < names; name += step) {
            consumer.subscribeLite(liteTopic(name), OffsetOption.MIN_OFFSET);
        }
    }

    private static String liteTopic(int name) {
        return "name-" + name;
    }

    private ConsumeResult consume(MessageView message) {
        ByteBuffer content = message.getBody();
        int name = content.getInt();
        long number = content.getLong();
        long expected = consumed.getAndAccumulate(name, number + 1, Math::max);
        if (number < expected) {
            repeated.increment();
            return ConsumeResult.SUCCESS;
        }
        if (number > expected) {
            skipped.increment();
        }
        delivered.increment();
        backlog.release();
        return ConsumeResult.SUCCESS;
    }

    private void measure(Producer producer, String window) throws InterruptedException {
        int senders = Math.min(names, options.number("senders", 64));
        CountDownLatch ended = new CountDownLatch(senders);
        sending = true;
        for (int i = 0; i < senders; i++) {
            int first = i;
            new Thread(() -> keepSending(producer, window, first, senders, ended), "sender").start();
        }
        // The backlog of a flow reaches its level meanwhile.
        TimeUnit.SECONDS.sleep(1);
        long sentBefore = sent.sum();
        long deliveredBefore = delivered.sum();
        events.emit("begun");
        events.flush();
        TimeUnit.SECONDS.sleep(options.number("seconds", 5));
        events.emit(
                "ended",
                "window",
                window,
                "sent",
                sent.sum() - sentBefore,
                "delivered",
                delivered.sum() - deliveredBefore,
                "failed",
                failed.sumThenReset());
        events.flush();
        sending = false;
        ended.await();
        if (backlog.tryAcquire(MAX_BACKLOG, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            backlog.release(MAX_BACKLOG);
        }
    }

    private void keepSending(Producer producer, String window, int first, int step, CountDownLatch ended) {
        try {
            for (int name = first; sending; name = name + step < names ? name + step : first) {
                if (!window.equals(FLOW) || backlog.tryAcquire(1, TimeUnit.SECONDS)) {
                    send(producer, window, name);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.countDown();
        }
    }

    private void send(Producer producer, String topic, int name) {
        byte[] content = body.clone();
        ByteBuffer.wrap(content).putInt(name).putLong(acknowledged.get(name));
        MessageBuilder message = provider.newMessageBuilder().setTopic(topic).setBody(content);
        try {
            producer.send((topic.equals(PLAIN) ? message : message.setLiteTopic(liteTopic(name))).build());
            acknowledged.addAndGet(name, topic.equals(FLOW) ? 1 : 0);
            sent.increment();
        } catch (ClientException | RuntimeException e) {
            failed.increment();
            backlog.release(topic.equals(FLOW) ? 1 : 0);
        }
    }
}
