package io.ringmq.bench.system;

import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A ring, or a master of RocketMQ with its slaves, as an operator's tool reaches it. Its methods throw an {@link AwaitException} if the
 * leader refuses or does not respond.
 *
 * @param namesrvAddress where stock clients find it
 * @param name the broker name
 */
public record BrokerGroup(ClusterView view, String namesrvAddress, String name, Await await) {
    private static final int READ_WRITE = 6;
    private static final int REQUESTS_IN_FLIGHT = 32;

    /**
     * Creates topics, and returns once they have routes. RocketMQ's slaves learn of them some seconds later.
     *
     * @param attributes such as {@code +message.type=DELAY}; empty for none
     */
    public void createTopics(List<String> topics, int queues, String attributes) {
        String leader = leader();
        for (String topic : topics) {
            CreateTopicHeader header = new CreateTopicHeader(
                    topic, "TBW102", queues, queues, READ_WRITE, "SINGLE_TAG", 0, false, attributes);
            require(leader, Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC, header));
        }
        topics.forEach(
                topic -> await.until("a route to " + topic, PeerSystem.LEADER_TIMEOUT, () -> view.hasRoute(topic)));
    }

    /** Creates groups that have yet to consume all of a topic. */
    public void createGroups(List<String> groups, boolean ordered, String topic, int queues) {
        requireAll(groups.stream()
                .map(group -> Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Map.of())
                        .withBody(settings(group, ordered).encode())));
        requireAll(groups.stream()
                .flatMap(group -> IntStream.range(0, queues)
                        .mapToObj(queueId -> new UpdateConsumerOffsetHeader(group, topic, queueId, 0)))
                .map(start -> Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, start)));
    }

    private static SubscriptionGroupBody settings(String group, boolean ordered) {
        SubscriptionGroupBody usual = SubscriptionGroupBody.defaults(group);
        return new SubscriptionGroupBody(
                group,
                usual.consumeEnable(),
                usual.consumeFromMinEnable(),
                usual.consumeBroadcastEnable(),
                ordered,
                usual.retryQueueNums(),
                usual.retryMaxTimes(),
                usual.groupRetryPolicy(),
                usual.brokerId(),
                usual.whichBrokerWhenConsumeSlowly(),
                usual.notifyConsumerIdsChangedEnable(),
                usual.groupSysFlag(),
                usual.consumeTimeoutMinutes(),
                usual.attributes());
    }

    /** Returns the number of messages that were ever stored in some queues of some topics. */
    public long stored(List<String> topics, List<Integer> queueIds) {
        Stream<Command> questions = topics.stream()
                .flatMap(topic -> queueIds.stream().map(id -> Map.of("topic", topic, "queueId", id.toString())))
                .map(queue -> Command.request(RequestCode.GET_MAX_OFFSET, queue));
        return requireAll(questions).stream()
                .mapToLong(response ->
                        Long.parseLong(Objects.requireNonNull(response.fields().get("offset"))))
                .sum();
    }

    public void changeSetting(String key, String value) {
        require(
                leader(),
                Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                        .withBody((key + "=" + value).getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the position at which the leader's log ends. */
    public long logEnd() {
        return statistic(leader(), "commitLogMaxOffset");
    }

    /** Returns the position before which all three replicas have deleted their logs. */
    public long deletedEnd() {
        long[] starts = view.addresses(name).values().stream()
                .distinct()
                .mapToLong(address -> statistic(address, "commitLogMinOffset"))
                .toArray();
        return starts.length == Replicas.NODES ? LongStream.of(starts).min().orElseThrow() : 0;
    }

    private long statistic(String address, String key) {
        String value = view.runtimeInfo(address).get(key);
        if (value == null) {
            throw new AwaitException("the broker at " + address + " did not tell its " + key);
        }
        return Long.parseLong(value);
    }

    private String leader() {
        return view.leader(name).orElseThrow(() -> new AwaitException(name + " has no leader"));
    }

    private List<Command> requireAll(Stream<Command> requests) {
        String leader = leader();
        return requests.gather(Gatherers.mapConcurrent(REQUESTS_IN_FLIGHT, request -> require(leader, request)))
                .toList();
    }

    private Command require(String address, Command request) {
        Optional<Command> response = view.call(address, request);
        return response.filter(found -> found.code() == ResponseCode.SUCCESS)
                .orElseThrow(() -> new AwaitException("the request " + request.code() + " " + request.fields() + " got "
                        + response.map(found -> found.code() + ": " + found.remark())
                                .orElse("no response")));
    }
}
