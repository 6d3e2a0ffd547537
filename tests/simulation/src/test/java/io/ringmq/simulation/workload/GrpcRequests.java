package io.ringmq.simulation.workload;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.ringmq.simulation.cluster.GrpcClient;
import io.ringmq.simulation.model.QueueModel;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The parts of requests, and the calls, that several gRPC workloads need. */
final class GrpcRequests {
    static final Endpoints ENDPOINTS = Endpoints.newBuilder()
            .setScheme(AddressScheme.IPv4)
            .addAddresses(Address.newBuilder().setHost("127.0.0.1").setPort(8081))
            .build();

    private GrpcRequests() {}

    static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    static Duration duration(long ms) {
        return Duration.newBuilder()
                .setSeconds(ms / 1_000)
                .setNanos((int) (ms % 1_000) * 1_000_000)
                .build();
    }

    static Settings producer(String topic) {
        Settings.Builder settings = Settings.newBuilder().setClientType(ClientType.PRODUCER);
        settings.getPublishingBuilder().addTopics(resource(topic));
        return settings.build();
    }

    static Settings consumer(ClientType type, String group, String topic, FilterExpression filter) {
        Settings.Builder settings = Settings.newBuilder().setClientType(type);
        settings.getSubscriptionBuilder()
                .setGroup(resource(group))
                .addSubscriptionsBuilder()
                .setTopic(resource(topic))
                .setExpression(filter);
        return settings.build();
    }

    /** Returns a message whose text is also its id. */
    static Message.Builder message(String topic, String text) {
        Message.Builder message = Message.newBuilder().setTopic(resource(topic)).setBody(ByteString.copyFromUtf8(text));
        message.getSystemPropertiesBuilder().setMessageId(text);
        return message;
    }

    /** Sends messages in one attempt, and passes on a result for each. */
    static void send(
            GrpcClient client, List<Message> messages, Recovery recovery, Consumer<List<SendResultEntry>> then) {
        Consumer<@Nullable String> ended = recovery.begin();
        client.unary(
                MessagingServiceGrpc.getSendMessageMethod(),
                SendMessageRequest.newBuilder().addAllMessages(messages).build(),
                response -> {
                    ended.accept(
                            isOk(response.getStatus())
                                    ? null
                                    : response.getStatus().toString());
                    then.accept(
                            response.getEntriesCount() > 0
                                    ? response.getEntriesList()
                                    : Collections.nCopies(
                                            messages.size(),
                                            SendResultEntry.newBuilder()
                                                    .setStatus(response.getStatus())
                                                    .build()));
                });
    }

    /** Passes on the queues of a topic, or none if the call fails. */
    static void route(GrpcClient client, String topic, Consumer<List<MessageQueue>> then) {
        client.unary(
                MessagingServiceGrpc.getQueryRouteMethod(),
                QueryRouteRequest.newBuilder()
                        .setTopic(resource(topic))
                        .setEndpoints(ENDPOINTS)
                        .build(),
                response -> then.accept(response.getMessageQueuesList()));
    }

    static QueueModel.Queue queue(MessageQueue queue) {
        return new QueueModel.Queue(
                queue.getTopic().getName(), queue.getBroker().getName(), queue.getId());
    }

    static boolean isOk(Status status) {
        return status.getCode() == Code.OK;
    }

    /** Returns whether a call has had no response, or one that leaves its outcome open. */
    static boolean isUnknown(Status status) {
        return status.getCode() == Code.CODE_UNSPECIFIED || status.getCode() == Code.INTERNAL_SERVER_ERROR;
    }
}
