package io.ringmq.stock;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * The consumers of {@link StockWays}. Each mode of consuming reads the entire topic {@code feed}, in the group {@code
 * PREFIX-consumer-MODE} and over its own connections. The modes are push, ordered, lite (since 4.6) and pop (since 5.0;
 * the group must have that mode on the broker).
 */
final class ModeConsumers {
    /**
     * The time after which messages that a dead leader popped but never delivered are redelivered. The client's default
     * is a minute.
     */
    private static final long POP_INVISIBLE_MS = 10_000;

    private final Options options;
    private final Events events;
    private final List<Runnable> stops = new ArrayList<>();

    ModeConsumers(Options options, Events events) {
        this.options = options;
        this.events = events;
    }

    void start(String mode) throws MQClientException, ReflectiveOperationException {
        if (mode.equals("lite")) {
            stops.add(new Polling().start(mode));
            return;
        }
        DefaultMQPushConsumer consumer =
                new DefaultMQPushConsumer(group(mode), Clients.signer(options), new AllocateMessageQueueAveragely());
        configure(consumer, mode);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(options.required("feed"), "*");
        if (mode.equals("pop")) {
            StockPopConsumer.set(consumer, "setClientRebalance", boolean.class, false);
            StockPopConsumer.set(consumer, "setPopInvisibleTime", long.class, POP_INVISIBLE_MS);
        }
        if (mode.equals("ordered")) {
            consumer.registerMessageListener((List<MessageExt> messages, ConsumeOrderlyContext context) -> {
                report(mode, messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener((List<MessageExt> messages, ConsumeConcurrentlyContext context) -> {
                report(mode, messages);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        startWithLongRouteTimeout(consumer, consumer::start);
        stops.add(consumer::shutdown);
    }

    /** Starts a client with a longer route timeout, in the releases that have such a timeout. */
    private static void startWithLongRouteTimeout(ClientConfig client, Clients.Start start) throws MQClientException {
        if (Arrays.stream(ClientConfig.class.getMethods())
                .anyMatch(method -> method.getName().equals("setMqClientApiTimeout"))) {
            Clients.start(client, start);
        } else {
            start.run();
        }
    }

    void stop() {
        stops.forEach(Runnable::run);
    }

    private String group(String mode) {
        return group(options, mode);
    }

    /** Returns the group of a mode, which is also the name of its client instance. */
    static String group(Options options, String mode) {
        return options.text("prefix", "ways") + "-consumer-" + mode;
    }

    private void configure(ClientConfig client, String mode) {
        client.setNamesrvAddr(options.required("namesrv"));
        client.setInstanceName(group(mode));
        client.setPollNameServerInterval(options.number("poll-ms", client.getPollNameServerInterval()));
    }

    private void report(String mode, List<MessageExt> messages) {
        for (MessageExt message : messages) {
            String id = message.getUserProperty(Producers.ID_PROPERTY);
            boolean popped = message.getProperty("POP_CK") != null;
            events.emit("consumed", "id", id, "way", mode, "queue", message.getQueueId(), "popped", popped);
        }
    }

    /** A separate class, so that releases without this consumer never load it. */
    private final class Polling {
        private static final long POLL_TIMEOUT_MS = 500;

        /** Starts the consumer and returns the action that stops it. */
        Runnable start(String mode) throws MQClientException {
            DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(group(mode));
            configure(consumer, mode);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(options.required("feed"), "*");
            startWithLongRouteTimeout(consumer, consumer::start);
            AtomicBoolean stopped = new AtomicBoolean();
            Runnable poll = () -> {
                while (!stopped.get()) {
                    report(mode, consumer.poll(POLL_TIMEOUT_MS));
                }
                consumer.shutdown();
            };
            new Thread(poll, "poller").start();
            return () -> stopped.set(true);
        }
    }
}
