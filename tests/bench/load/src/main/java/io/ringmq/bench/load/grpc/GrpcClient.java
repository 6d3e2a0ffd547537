package io.ringmq.bench.load.grpc;

import io.ringmq.bench.load.client.Endpoint;
import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.MessageHandler;
import io.ringmq.bench.load.client.Receiver;
import io.ringmq.bench.load.client.Sender;
import io.ringmq.bench.load.client.Tuning;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;

/** The gRPC client with its defaults: TLS, and a push consumer that acknowledges each message with a separate call. */
public final class GrpcClient implements LoadClient {
    /** A long timeout, so that the load does not fail because of its own queueing. The client's default is 3 s. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final Endpoint endpoint;

    public GrpcClient(Endpoint endpoint) {
        if (endpoint.access().userFile() != null) {
            throw new IllegalArgumentException("the gRPC client is measured without users; leave --user-file out");
        }
        this.endpoint = endpoint;
    }

    @Override
    public Sender openSender(Tuning tuning, String name) {
        if (tuning.compression() != Tuning.Compression.NONE) {
            throw new IllegalArgumentException("the gRPC client has no --compression " + tuning.compression());
        }
        try {
            return new GrpcSender(
                    provider.newProducerBuilder()
                            .setClientConfiguration(configuration(tuning.style() == Tuning.Style.DEFAULTS))
                            .setTopics(endpoint.topic())
                            .build(),
                    provider,
                    endpoint);
        } catch (ClientException e) {
            throw new IllegalStateException("the producer does not start", e);
        }
    }

    @Override
    public Receiver openReceiver(String group, MessageHandler handler) {
        try {
            PushConsumer consumer = provider.newPushConsumerBuilder()
                    .setClientConfiguration(configuration(false))
                    .setConsumerGroup(group)
                    .setSubscriptionExpressions(Map.of(endpoint.topic(), FilterExpression.SUB_ALL))
                    .setMessageListener(message -> {
                        handler.onMessage(message.getBody());
                        return ConsumeResult.SUCCESS;
                    })
                    .build();
            return () -> close(consumer);
        } catch (ClientException e) {
            throw new IllegalStateException("the consumer does not start", e);
        }
    }

    ClientConfiguration configuration(boolean defaults) {
        ClientConfigurationBuilder builder = ClientConfiguration.newBuilder().setEndpoints(endpoint.address());
        return (defaults ? builder : builder.setRequestTimeout(REQUEST_TIMEOUT)).build();
    }

    static void close(Closeable client) {
        try {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
