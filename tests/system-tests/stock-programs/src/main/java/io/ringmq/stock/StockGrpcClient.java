package io.ringmq.stock;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.SendReceipt;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.jspecify.annotations.Nullable;

/**
 * Makes one call of {@code rocketmq-client-java} for each line of standard input, each on a thread of its own. Clients have their default
 * settings. {@code node-grpc-client/client.js} does the same with the client for Node.js.
 *
 * <p>Options: {@code endpoints}; {@code user} and {@code secret}. A line is a command and its options, among them {@code call}, a number
 * that its {@code answer} event repeats. The answer has {@code error} if the client has thrown, and else {@code result}.
 *
 * <pre>
 * producer  topic                          starts the producer of a topic
 * send      topic id, and any of tag group lite at priority fate; the result is the message id
 *           outcome commit|rollback        in a transaction, which is left to the check unless end is true
 * recall    topic id                       the result is the message id
 * push      name group topic [tags|sql]    starts a push consumer, whose listener takes work-ms
 * release                                  lets listeners return that have a message with the fate "hold"
 * simple    name group topic [tags|sql]    starts a simple consumer
 * receive   name max invisible-ms          the result is the ids, joined by commas
 * ack       name id
 * hide      name id invisible-ms
 * lite-...                                 see {@link LiteConsumers}
 * </pre>
 *
 * <p>Events: {@code consumed} when a consumer gets a message, with name, id, msgId, tag, keys, group, n, attempt and bodyCrc; {@code left}
 * with name, id and since when its listener returns, which fails a message with the fate "fail"; {@code checked} with id.
 */
final class StockGrpcClient {
    private static final Duration LONG_POLL = Duration.ofSeconds(5);

    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final ClientConfiguration configuration;
    private final Events events;
    private final Map<String, Producer> producers = new ConcurrentHashMap<>();
    private final Map<String, SimpleConsumer> consumers = new ConcurrentHashMap<>();
    private final Map<String, SendReceipt> timed = new ConcurrentHashMap<>();
    private final Map<String, MessageView> received = new ConcurrentHashMap<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private @Nullable LiteConsumers lite;

    private StockGrpcClient(Options options, Events events) {
        ClientConfigurationBuilder builder =
                ClientConfiguration.newBuilder().setEndpoints(options.required("endpoints"));
        String user = options.textOrNull("user");
        if (user != null) {
            builder.setCredentialProvider(new StaticSessionCredentialsProvider(user, options.required("secret")));
        }
        this.configuration = builder.build();
        this.events = events;
    }

    public static void main(String[] args) {
        Program.run(List.of(args), (options, events) -> new StockGrpcClient(options, events).serve());
    }

    private void serve() throws IOException {
        ExecutorService threads = Executors.newCachedThreadPool();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            List<String> words = Arrays.asList(line.split("\t", -1));
            threads.execute(() -> answer(words.get(0), new Options(words.subList(1, words.size()))));
        }
    }

    private void answer(String command, Options options) {
        try {
            events.emit("answer", "call", options.required("call"), "result", run(command, options));
        } catch (ClientException | RuntimeException e) {
            StringBuilder causes = new StringBuilder(e.toString());
            for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
                causes.append(" <- ").append(cause);
            }
            events.emit("answer", "call", options.required("call"), "error", causes);
        }
    }

    private String run(String command, Options options) throws ClientException {
        if (command.startsWith("lite-")) {
            return lite().run(command, options);
        }
        switch (command) {
            case "send" -> {
                return send(options);
            }
            case "recall" -> {
                return recall(options);
            }
            case "receive" -> {
                return receive(options);
            }
            case "producer" -> startProducer(options.required("topic"));
            case "push" -> startPush(options);
            case "simple" -> startSimple(options);
            case "release" -> released.countDown();
            case "ack" -> consumer(options).ack(message(options));
            case "hide" -> consumer(options).changeInvisibleDuration(message(options), invisible(options));
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
        return "";
    }

    private synchronized LiteConsumers lite() {
        if (lite == null) {
            lite = new LiteConsumers(configuration, events);
        }
        return lite;
    }

    private void startProducer(String topic) throws ClientException {
        producers.put(
                topic,
                provider.newProducerBuilder()
                        .setClientConfiguration(configuration)
                        .setTopics(topic)
                        .setTransactionChecker(this::check)
                        .build());
    }

    private TransactionResolution check(MessageView message) {
        events.emit("checked", "id", idOf(message));
        return "commit".equals(message.getProperties().get("outcome"))
                ? TransactionResolution.COMMIT
                : TransactionResolution.ROLLBACK;
    }

    private String send(Options options) throws ClientException {
        Producer producer = producer(options);
        String outcome = options.textOrNull("outcome");
        if (outcome == null) {
            SendReceipt receipt = producer.send(compose(options));
            if (options.textOrNull("at") != null) {
                timed.put(options.required("id"), receipt);
            }
            return receipt.getMessageId().toString();
        }
        Transaction transaction = producer.beginTransaction();
        SendReceipt receipt = producer.send(compose(options), transaction);
        if (options.flag("end") && outcome.equals("commit")) {
            transaction.commit();
        } else if (options.flag("end")) {
            transaction.rollback();
        }
        return receipt.getMessageId().toString();
    }

    private Message compose(Options options) {
        String id = options.required("id");
        MessageBuilder message = provider.newMessageBuilder()
                .setTopic(options.required("topic"))
                .setKeys(id)
                .addProperty(Producers.ID_PROPERTY, id)
                .setBody(("body of " + id).getBytes(StandardCharsets.UTF_8));
        for (String property : List.of("n", "fate", "outcome")) {
            options.ifGiven(property, value -> message.addProperty(property, value));
        }
        options.ifGiven("tag", message::setTag);
        options.ifGiven("group", message::setMessageGroup);
        options.ifGiven("lite", name -> message.setLiteTopic(name));
        options.ifGiven("at", at -> message.setDeliveryTimestamp(Long.parseLong(at)));
        options.ifGiven("priority", priority -> message.setPriority(Integer.parseInt(priority)));
        return message.build();
    }

    private String recall(Options options) throws ClientException {
        String handle =
                Objects.requireNonNull(timed.get(options.required("id"))).getRecallHandle();
        return producer(options)
                .recallMessage(options.required("topic"), handle)
                .getMessageId()
                .toString();
    }

    private void startPush(Options options) throws ClientException {
        provider.newPushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(options.required("group"))
                .setSubscriptionExpressions(subscription(options))
                .setMessageListener(message -> consume(options, message))
                .build();
    }

    private ConsumeResult consume(Options options, MessageView message) {
        long sinceMs = System.currentTimeMillis();
        report(options, message);
        String fate = message.getProperties().getOrDefault("fate", "");
        try {
            TimeUnit.MILLISECONDS.sleep(options.number("work-ms", 0));
            if (fate.equals("hold")) {
                released.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        events.emit("left", "name", options.required("name"), "id", idOf(message), "since", sinceMs);
        return fate.equals("fail") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
    }

    private void startSimple(Options options) throws ClientException {
        consumers.put(
                options.required("name"),
                provider.newSimpleConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup(options.required("group"))
                        .setSubscriptionExpressions(subscription(options))
                        .setAwaitDuration(LONG_POLL)
                        .build());
    }

    private String receive(Options options) throws ClientException {
        List<MessageView> messages = consumer(options).receive(options.number("max", 1), invisible(options));
        for (MessageView message : messages) {
            received.put(options.required("name") + "/" + idOf(message), message);
            report(options, message);
        }
        return String.join(",", messages.stream().map(StockGrpcClient::idOf).toList());
    }

    private void report(Options options, MessageView message) {
        CRC32 crc = new CRC32();
        crc.update(message.getBody());
        events.emit(
                "consumed",
                "name",
                options.required("name"),
                "id",
                idOf(message),
                "msgId",
                message.getMessageId(),
                "tag",
                message.getTag().orElse(""),
                "keys",
                String.join(" ", message.getKeys()),
                "group",
                message.getMessageGroup().orElse(""),
                "n",
                message.getProperties().getOrDefault("n", ""),
                "attempt",
                message.getDeliveryAttempt(),
                "bodyCrc",
                crc.getValue());
    }

    private static Map<String, FilterExpression> subscription(Options options) {
        String sql = options.textOrNull("sql");
        return Map.of(
                options.required("topic"),
                sql == null
                        ? new FilterExpression(options.text("tags", "*"))
                        : new FilterExpression(sql, FilterExpressionType.SQL92));
    }

    private static String idOf(MessageView message) {
        return message.getProperties().getOrDefault(Producers.ID_PROPERTY, "");
    }

    private static Duration invisible(Options options) {
        return Duration.ofMillis(Long.parseLong(options.required("invisible-ms")));
    }

    private Producer producer(Options options) {
        return Objects.requireNonNull(producers.get(options.required("topic")));
    }

    private SimpleConsumer consumer(Options options) {
        return Objects.requireNonNull(consumers.get(options.required("name")));
    }

    private MessageView message(Options options) {
        return Objects.requireNonNull(received.get(options.required("name") + "/" + options.required("id")));
    }
}
