package io.ringmq.bench.load.grpc;

import io.ringmq.bench.load.client.Endpoint;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.Calls;
import io.ringmq.bench.load.feature.FeatureClient;
import io.ringmq.bench.load.feature.Outgoing;
import io.ringmq.bench.load.feature.Received;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.java.message.MessageViewImpl;

/** The features through the gRPC client's producer and simple consumer. */
public final class GrpcFeatures implements FeatureClient {
    /** The shortest that RocketMQ's proxy allows. */
    private static final Duration RECEIVE_WAIT = Duration.ofSeconds(5);

    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final Endpoint endpoint;
    private final ClientConfiguration configuration;
    private final Producer producer;

    public GrpcFeatures(Endpoint endpoint) throws SendFailedException {
        this.endpoint = endpoint;
        configuration = new GrpcClient(endpoint).configuration(false);
        producer = call(provider.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(endpoint.topic())
                .setTransactionChecker(_ -> TransactionResolution.COMMIT)::build);
    }

    @FunctionalInterface
    private interface Call<T> {
        T run() throws ClientException;
    }

    private static <T> T call(Call<T> call) throws SendFailedException {
        try {
            return call.run();
        } catch (ClientException | RuntimeException e) {
            // Failures of the transport are unchecked.
            throw new SendFailedException(e);
        }
    }

    private Message message(Outgoing outgoing) {
        if (outgoing.delayLevel() > 0) {
            throw new UnsupportedOperationException("the gRPC client has no delay levels");
        }
        MessageBuilder message = provider.newMessageBuilder()
                .setTopic(outgoing.topic())
                .setBody(outgoing.body())
                .setKeys(outgoing.keys().toArray(String[]::new));
        if (!outgoing.tag().isEmpty()) {
            message.setTag(outgoing.tag());
        }
        outgoing.properties().forEach(message::addProperty);
        return (outgoing.dueMs() > 0 ? message.setDeliveryTimestamp(outgoing.dueMs()) : message).build();
    }

    @Override
    public boolean send(Outgoing outgoing) throws SendFailedException {
        Message message = message(outgoing);
        return !call(() -> producer.send(message)).getRecallHandle().isEmpty();
    }

    @Override
    public CompletableFuture<?> sendAsync(Outgoing outgoing) {
        return producer.sendAsync(message(outgoing));
    }

    @Override
    public void transact(Outgoing outgoing) throws SendFailedException {
        call(() -> {
            Transaction transaction = producer.beginTransaction();
            producer.send(message(outgoing), transaction);
            transaction.commit();
            return transaction;
        });
    }

    @Override
    public Popper openPopper(String group, int queueId, boolean ordered) throws SendFailedException {
        return new SimplePopper(call(provider.newSimpleConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(endpoint.topic(), FilterExpression.SUB_ALL))
                .setAwaitDuration(RECEIVE_WAIT)::build));
    }

    @Override
    public void close() {
        GrpcClient.close(producer);
    }

    private record SimplePopper(SimpleConsumer consumer) implements Popper {
        @Override
        public boolean hasAllQueues() {
            return true;
        }

        @Override
        public List<Received> popAndAcknowledge() throws SendFailedException, InterruptedException {
            List<MessageView> found = call(() -> consumer.receive(BATCH, INVISIBLE));
            Calls.awaitAll(found.stream().map(consumer::ackAsync).toList());
            return found.stream().map(SimplePopper::received).toList();
        }

        /** Only the client's implementation tells the offset. */
        private static Received received(MessageView message) {
            return new Received(
                    Received.numberOf(message.getBody()),
                    String.join(" ", message.getKeys()),
                    ((MessageViewImpl) message).getOffset(),
                    0,
                    message.getDeliveryAttempt() - 1);
        }

        @Override
        public void close() {
            GrpcClient.close(consumer);
        }
    }
}
