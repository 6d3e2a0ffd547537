package io.ringmq.chaos.greedy;

import static apache.rocketmq.v2.MessagingServiceGrpc.getAckMessageMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getChangeInvisibleDurationMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getGetOffsetMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getPullMessageMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getQueryOffsetMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getReceiveMessageMethod;
import static apache.rocketmq.v2.MessagingServiceGrpc.getUpdateOffsetMethod;
import static io.ringmq.chaos.greedy.GrpcClientGreeds.resource;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.QueryOffsetPolicy;
import apache.rocketmq.v2.QueryOffsetRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.UpdateOffsetRequest;
import apache.rocketmq.v2.UpdateOffsetResponse;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Generators for the RPCs of consumers. */
final class GrpcConsumerGreeds {
    private static final Duration LONGEST_INVISIBLE = seconds(TimeUnit.HOURS.toSeconds(Limit.INVISIBLE_HOURS.value()));
    private static final int WAIT_SECONDS = 60;
    private static final int ACK_ENTRIES = 1_024;

    private GrpcConsumerGreeds() {}

    static List<GrpcGreed> all() {
        List<GrpcGreed> all = new ArrayList<>(reading());
        all.addAll(List.of(
                GrpcGreed.prepared("acknowledge", getAckMessageMethod(), GrpcConsumerGreeds::acknowledgements)
                        .notoriousAs(Manner.SWARM),
                GrpcGreed.prepared("change", getChangeInvisibleDurationMethod(), GrpcConsumerGreeds::changes),
                GrpcGreed.prepared(
                        "dead-letter", getForwardMessageToDeadLetterQueueMethod(), GrpcConsumerGreeds::deadLetters),
                GrpcGreed.of("update-offsets", getUpdateOffsetMethod(), d -> rewind(d, d.newGroup(), Stock.MANY))
                        .filling(),
                GrpcGreed.of(
                                "get-offset",
                                getGetOffsetMethod(),
                                d -> GetOffsetRequest.newBuilder()
                                        .setGroup(resource(d.newGroup()))
                                        .setMessageQueue(queue(d, Stock.MANY))
                                        .build())
                        .orAnswered(Code.OFFSET_NOT_FOUND),
                GrpcGreed.of(
                        "query-offset",
                        getQueryOffsetMethod(),
                        d -> QueryOffsetRequest.newBuilder()
                                .setMessageQueue(queue(d, Stock.MANY))
                                .setQueryOffsetPolicy(QueryOffsetPolicy.TIMESTAMP)
                                .setTimestamp(Timestamp.newBuilder()
                                        .setSeconds(d.asker().nowMs() / 1_000))
                                .build())));
        return all;
    }

    private static List<GrpcGreed> reading() {
        return List.of(
                receiving("bodies", d -> receive(d, d.newGroup(), Stock.LARGE))
                        .notoriousAs(Manner.SLOW_READING, Manner.ONE_WAY),
                receiving("renewed", d -> receive(d, d.newGroup(), Stock.MANY).setAutoRenew(true))
                        .filling(),
                receiving("filter", d -> receive(d, d.newGroup(), Stock.MANY).setFilterExpression(sql(d))),
                receiving("tags", d -> waiting(d).setFilterExpression(tags(d))).notoriousAs(Manner.SWARM),
                receiving("fields", d -> waiting(d).setMessageQueue(crammed(d))).notoriousAs(Manner.SWARM),
                receiving("idle", GrpcConsumerGreeds::waiting).notoriousAs(Manner.SWARM, Manner.CROWD),
                pulling("bodies", d -> pull(queue(d, Stock.LARGE), Stock.GROUP))
                        .notoriousAs(Manner.SLOW_READING, Manner.SWARM),
                pulling("filter", d -> pull(queue(d, Stock.MANY), Stock.GROUP).setFilterExpression(sql(d))),
                pulling(
                                "tags",
                                d -> pull(queue(d, Stock.IDLE), Stock.GROUP)
                                        .setFilterExpression(tags(d))
                                        .setLongPollingTimeout(patience(d)))
                        .notoriousAs(Manner.SWARM));
    }

    private static GrpcGreed receiving(String what, Function<Draw, ReceiveMessageRequest.Builder> request) {
        return GrpcGreed.of(
                        "receive-" + what,
                        getReceiveMessageMethod(),
                        d -> request.apply(d).build())
                .orAnswered(Code.MESSAGE_NOT_FOUND);
    }

    private static GrpcGreed pulling(String what, Function<Draw, PullMessageRequest.Builder> request) {
        return GrpcGreed.of(
                        "pull-" + what,
                        getPullMessageMethod(),
                        d -> request.apply(d).build())
                .orAnswered(Code.MESSAGE_NOT_FOUND);
    }

    private static Duration seconds(long seconds) {
        return Duration.newBuilder().setSeconds(seconds).build();
    }

    /** The first request of a generator needs its answer. */
    private static Duration patience(Draw d) {
        return seconds(d.isRepeating() ? WAIT_SECONDS : 0);
    }

    static MessageQueue queue(String ring, String topic) {
        return MessageQueue.newBuilder()
                .setTopic(resource(topic))
                .setBroker(Broker.newBuilder().setName(ring))
                .build();
    }

    private static MessageQueue queue(Draw d, String topic) {
        return queue(d.stock().ring(), topic);
    }

    /** With as many objects as a request may have: each address is two. */
    private static MessageQueue crammed(Draw d) {
        MessageQueue.Builder queue = queue(d, Stock.IDLE).toBuilder();
        queue.getBrokerBuilder()
                .setEndpoints(GrpcClientGreeds.endpoints(
                        d.upTo(Limit.GRPC_FIELDS.value() / 2 - GrpcClientGreeds.SPARE_FIELDS)));
        return queue.build();
    }

    static FilterExpression tags(Draw d) {
        return FilterExpression.newBuilder()
                .setExpression(ConsumeGreeds.tags(d))
                .build();
    }

    private static FilterExpression sql(Draw d) {
        return FilterExpression.newBuilder()
                .setType(FilterType.SQL)
                .setExpression(ConsumeGreeds.expression(d))
                .build();
    }

    static PullMessageRequest.Builder pull(MessageQueue queue, String group) {
        return PullMessageRequest.newBuilder()
                .setGroup(resource(group))
                .setMessageQueue(queue)
                .setBatchSize(Limit.POP_MESSAGES.value());
    }

    private static ReceiveMessageRequest.Builder receive(Draw d, String group, String topic) {
        return ReceiveMessageRequest.newBuilder()
                .setGroup(resource(group))
                .setMessageQueue(queue(d, topic))
                .setBatchSize(Limit.POP_MESSAGES.value())
                .setInvisibleDuration(LONGEST_INVISIBLE)
                .setLongPollingTimeout(seconds(0));
    }

    private static ReceiveMessageRequest.Builder waiting(Draw d) {
        return receive(d, Stock.GROUP, Stock.IDLE).setLongPollingTimeout(patience(d));
    }

    private static UpdateOffsetRequest rewind(Draw d, String group, String topic) {
        return UpdateOffsetRequest.newBuilder()
                .setGroup(resource(group))
                .setMessageQueue(queue(d, topic))
                .build();
    }

    /** Of at least so many messages, from the start of a topic. */
    private static List<String> handles(Draw d, GrpcAsker asker, String group, String topic, int count) {
        var unused = asker.must(getUpdateOffsetMethod(), UpdateOffsetResponse.class, () -> rewind(d, group, topic));
        List<String> handles = new ArrayList<>();
        while (handles.size() < count) {
            asker
                    .must(
                            getReceiveMessageMethod(),
                            ReceiveMessageResponse.class,
                            () -> receive(d, group, topic).build())
                    .stream()
                    .filter(ReceiveMessageResponse::hasMessage)
                    .forEach(response -> handles.add(
                            response.getMessage().getSystemProperties().getReceiptHandle()));
        }
        return handles;
    }

    private static Supplier<AckMessageRequest> acknowledgements(Draw d, GrpcAsker asker) {
        String group = d.newGroup();
        List<String> handles = handles(d, asker, group, Stock.MANY, ACK_ENTRIES);
        return () -> AckMessageRequest.newBuilder()
                .setGroup(resource(group))
                .setTopic(resource(Stock.MANY))
                .addAllEntries(d.times(
                        d.upTo(ACK_ENTRIES),
                        i -> AckMessageEntry.newBuilder()
                                .setReceiptHandle(handles.get(i))
                                .build()))
                .build();
    }

    private static Supplier<ChangeInvisibleDurationRequest> changes(Draw d, GrpcAsker asker) {
        String group = d.newGroup();
        List<String> handles = handles(d, asker, group, Stock.MANY, ACK_ENTRIES);
        return () -> ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(resource(group))
                .setTopic(resource(Stock.MANY))
                .setReceiptHandle(handles.get(d.next() % handles.size()))
                .setInvisibleDuration(LONGEST_INVISIBLE)
                .build();
    }

    private static Supplier<ForwardMessageToDeadLetterQueueRequest> deadLetters(Draw d, GrpcAsker asker) {
        String group = d.newGroup();
        String handle = handles(d, asker, group, Stock.LARGE, 1).get(0);
        return () -> ForwardMessageToDeadLetterQueueRequest.newBuilder()
                .setGroup(resource(group))
                .setTopic(resource(Stock.LARGE))
                .setReceiptHandle(handle)
                .build();
    }
}
