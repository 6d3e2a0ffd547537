package io.ringmq.stock;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Sends in every mode that the release supports, concurrently and at a steady rate, with one producer and thread per
 * mode. A line of input stops the sending. Until standard input ends, it still handles the responses to asynchronous
 * sends and transaction checks.
 *
 * <p>Options beside those of {@link Producers}: {@code topic}; {@code transactions}, {@code requests} and {@code feed},
 * which name separate topics; {@code consumers}, the comma-separated {@linkplain ModeConsumers modes of consuming} the
 * feed; both may be omitted; {@code ways}, the comma-separated modes of sending (all); {@code prefix} of the ids, which the mode follows; {@code pause-ms} after each message
 * (50); {@code short-pause-ms} for another pause of the feed and of sends by key; {@code shared} true to add a producer that shares its client instance with the push consumer.
 *
 * <p>Events: {@code ready}; {@code begun} with id (comma-separated for a batch), way, and key, whose messages belong in
 * one queue; then {@code acked}, {@code handed-over} (one-way) or {@code failed} with id; {@code consumed} with id,
 * way, queue and popped; {@link OrphanedRequests orphaned}; {@code stopped}.
 */
final class StockWays {
    private static final int KEYS = 16;
    private static final int BATCH = 3;
    private static final int REPLY_TIMEOUT_MS = 3_000;

    private final Options options;
    private final Events events;
    private final AtomicBoolean stopped = new AtomicBoolean();

    private StockWays(Options options, Events events) {
        this.options = options;
        this.events = events;
    }

    public static void main(String[] args) {
        Program.run(List.of(args), (options, events) -> new StockWays(options, events).run());
    }

    private void run() throws Exception {
        // Consumers start first, because a shared client instance has the route timeout of its first user.
        ModeConsumers consumers = new ModeConsumers(options, events);
        for (String mode : options.text("consumers", "").split(",")) {
            if (!mode.isEmpty()) {
                consumers.start(mode);
            }
        }
        List<DefaultMQProducer> producers = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        String ways = options.text("ways", "");
        for (SendMode mode : SendMode.values()) {
            if ((ways.isEmpty() || Arrays.asList(ways.split(",")).contains(mode.toString()))
                    && (mode != SendMode.REQUEST || hasRequests())
                    && (mode != SendMode.SHARED || options.flag("shared"))
                    && (mode != SendMode.FEED || !options.text("feed", "").isEmpty())) {
                DefaultMQProducer producer = start(mode);
                producers.add(producer);
                threads.add(new Thread(() -> sendAll(mode, producer), "way-" + mode));
            }
        }
        threads.forEach(Thread::start);
        OrphanedRequests.watch(events);
        events.emit("ready");
        Events.awaitLine(System.in);
        stopped.set(true);
        for (Thread thread : threads) {
            thread.join();
        }
        events.emit("stopped");
        Events.awaitEndOfInput(System.in);
        consumers.stop();
        producers.forEach(DefaultMQProducer::shutdown);
    }

    /** Releases before 4.6 have no requests. */
    private static boolean hasRequests() {
        return Arrays.stream(DefaultMQProducer.class.getMethods())
                .map(Method::getName)
                .anyMatch("request"::equals);
    }

    private String nameOf(SendMode mode) {
        return options.text("prefix", "ways") + "-" + mode;
    }

    private DefaultMQProducer start(SendMode mode) throws Exception {
        String group = nameOf(mode);
        DefaultMQProducer producer = mode == SendMode.TRANSACTION
                ? new TransactionMQProducer(group, Clients.signer(options))
                : new DefaultMQProducer(group, Clients.signer(options));
        if (producer instanceof TransactionMQProducer transactional) {
            transactional.setTransactionListener(new Committing());
        }
        // Otherwise all producers of a process share one connection to each broker, and a problem of one mode would
        // affect the others. The matrix compares asynchronous with synchronous sends, so these two need the same
        // routes.
        producer.setInstanceName(
                mode == SendMode.SHARED
                        ? ModeConsumers.group(options, "push")
                        : nameOf(mode == SendMode.ASYNC ? SendMode.SYNC : mode));
        if (mode == SendMode.FEED) {
            // The pauses of the feed would otherwise count as those of its consumers.
            producer.setPollNameServerInterval(500);
        }
        Producers.start(producer, options);
        return producer;
    }

    /**
     * Waits until the nameserver has responded once. A client whose first route query takes more than 3 s uses the
     * default topic's queues for half a minute, at most four and without a standby name, which is not what this program
     * tests.
     */
    private void awaitNameserver(DefaultMQProducer producer) {
        while (!stopped.get()) {
            try {
                producer.fetchPublishMessageQueues(options.required("topic"));
                return;
            } catch (MQClientException e) {
                events.emit("waiting", "message", String.valueOf(e.getMessage()));
            }
        }
    }

    private void sendAll(SendMode mode, DefaultMQProducer producer) {
        awaitNameserver(producer);
        int usualMs = options.number("pause-ms", 50);
        int pauseMs = mode.keyed || mode == SendMode.FEED ? options.number("short-pause-ms", usualMs) : usualMs;
        long pauseNs = TimeUnit.MILLISECONDS.toNanos(pauseMs);
        List<MessageQueue> queues = new ArrayList<>();
        for (int n = 0; !stopped.get(); n++) {
            String key = mode.keyed ? "k" + n % KEYS : "";
            List<Message> messages = messages(mode, n);
            String ids = String.join(
                    ",",
                    messages.stream()
                            .map(message -> message.getUserProperty(Producers.ID_PROPERTY))
                            .toList());
            events.emit("begun", "id", ids, "way", mode, "key", key);
            try {
                if (mode == SendMode.CHOSEN && queues.isEmpty()) {
                    queues.addAll(producer.fetchPublishMessageQueues(options.required("topic")));
                }
                send(mode, producer, new Sending(ids, messages, n % KEYS, queues));
            } catch (Exception e) { // releases throw different exceptions, and the user sees a failure in every case
                Producers.emitFailure(events, ids, e);
            }
            LockSupport.parkNanos(pauseNs);
        }
    }

    private List<Message> messages(SendMode mode, int number) {
        String topic = options.required(mode.topic);
        String id = options.text("prefix", "ways") + "." + mode + "." + number;
        return IntStream.range(0, mode == SendMode.BATCH ? BATCH : 1)
                .mapToObj(i -> Producers.message(topic, mode.toString(), id + "." + i))
                .toList();
    }

    private void send(SendMode mode, DefaultMQProducer producer, Sending sending) throws Exception {
        Message message = sending.messages.get(0);
        switch (mode) {
            case SYNC, FEED -> report(sending.ids, producer.send(message));
            case ASYNC -> sendAsync(producer, message, sending.ids);
            case ONEWAY -> {
                producer.sendOneway(message);
                events.emit("handed-over", "id", sending.ids);
            }
            case BATCH -> report(sending.ids, producer.send(sending.messages));
            case SELECTOR ->
                report(
                        sending.ids,
                        producer.send(
                                message, (queues, m, number) -> queues.get((int) number % queues.size()), sending.key));
            case CHOSEN ->
                report(sending.ids, producer.send(message, sending.queues.get(sending.key % sending.queues.size())));
            case ORDERED, SHARED ->
                report(sending.ids, producer.send(message, new SelectMessageQueueByHash(), "order-" + sending.key));
            case TRANSACTION ->
                report(sending.ids, ((TransactionMQProducer) producer).sendMessageInTransaction(message, null));
            case REQUEST -> {
                producer.request(message, REPLY_TIMEOUT_MS);
                events.emit("acked", "id", sending.ids);
            }
        }
    }

    private void report(String ids, SendResult result) {
        boolean stored = result.getSendStatus() == SendStatus.SEND_OK;
        events.emit(stored ? "acked" : "failed", "id", ids, "message", result.getSendStatus());
    }

    private void sendAsync(DefaultMQProducer producer, Message message, String ids) throws Exception {
        producer.send(message, new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                report(ids, result);
            }

            @Override
            public void onException(Throwable failure) {
                Producers.emitFailure(events, ids, failure);
            }
        });
    }

    /** A mode of sending, named after the method that an application calls. */
    private enum SendMode {
        SYNC("topic", false),
        ASYNC("topic", false),
        ONEWAY("topic", false),
        BATCH("topic", false),
        SELECTOR("topic", true),
        CHOSEN("topic", true),
        ORDERED("topic", true),
        /** Like {@link #ORDERED}, but with the instance name, and so the routes, of the push consumer. */
        SHARED("topic", true),
        TRANSACTION("transactions", false),
        REQUEST("requests", false),
        /** Like {@link #SYNC}, but for the consumers. */
        FEED("feed", false);

        /** The option that names its topic. */
        private final String topic;

        /** Whether the application specifies which messages belong in one queue. */
        private final boolean keyed;

        SendMode(String topic, boolean keyed) {
            this.topic = topic;
            this.keyed = keyed;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One call of an application. */
    private record Sending(String ids, List<Message> messages, int key, List<MessageQueue> queues) {}

    private static final class Committing implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }
}
