package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.apache.ApacheCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.remoting.body.GroupBodies.RetryPolicyBody;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Creates parents of lite topics and their groups with the requests of {@code mqadmin}, in RingMQ or in Apache RocketMQ.
 *
 * @param brokers the rings, or Apache's broker names
 */
record LiteCatalog(ClusterView view, List<String> brokers, Await await) {
    static final String EXCLUSIVE = "lite.sub.model=Exclusive";
    static final String WILDCARD = "lite.sub.wildcard=true";

    /** The settings without which Apache's broker has no lite topics. */
    static final List<String> APACHE_SETTINGS = List.of("enableLmq=true", "enableMultiDispatch=true");

    private static final int QUEUES = 4;
    private static final int READ_WRITE = 6;
    private static final int RETRIES = 16;
    private static final long RETRY_DELAY_MS = 200;
    private static final String WITH_SUBSCRIPTION = "4";
    private static final Pattern BODY = Pattern.compile("body of ([a-z]+\\d)");

    static LiteCatalog of(LocalCluster cluster) {
        return new LiteCatalog(cluster.view(), cluster.spec().ringNames(), cluster.await());
    }

    static LiteCatalog of(ApacheCluster apache, Await await) {
        return new LiteCatalog(apache.view(), List.of(apache.spec().layout().brokerName()), await);
    }

    /** Creates a parent in the first broker. */
    void parent(String name) {
        topic(brokers.subList(0, 1), name, "LITE");
    }

    void parentEverywhere(String name) {
        topic(brokers, name, "LITE");
    }

    void ordinaryTopic(String name) {
        topic(brokers.subList(0, 1), name, "NORMAL");
    }

    private void topic(List<String> where, String name, String type) {
        CreateTopicHeader header = new CreateTopicHeader(
                name, "TBW102", QUEUES, QUEUES, READ_WRITE, "SINGLE_TAG", 0, false, "+message.type=" + type);
        for (String broker : where) {
            await.until("topic " + name, GrpcProgram.TIMEOUT, () -> view.createTopic(broker, header));
        }
        await.until("a route to " + name, GrpcProgram.TIMEOUT, () -> view.hasRoute(name));
    }

    /**
     * Creates an ordered group that is bound to a parent.
     *
     * @param attributes each as {@code name=value}
     */
    void group(String name, String parent, String... attributes) {
        group(name, parent, RETRIES, attributes);
    }

    void group(String name, String parent, int retries, String... attributes) {
        Map<String, String> all = new HashMap<>(Map.of("+lite.bind.topic", parent));
        for (String attribute : attributes) {
            String[] words = attribute.split("=", 2);
            all.put("+" + words[0], words[1]);
        }
        brokers.forEach(broker -> require(call(broker, groupRequest(name, retries, all))));
    }

    void ordinaryGroup(String name) {
        brokers.forEach(broker -> require(call(broker, groupRequest(name, RETRIES, Map.of()))));
    }

    /** Returns the first broker's response to the creation of a bound group. */
    Command attemptGroup(String name, String parent) {
        return call(brokers.get(0), groupRequest(name, RETRIES, Map.of("+lite.bind.topic", parent)));
    }

    private static Command groupRequest(String name, int retries, Map<String, String> attributes) {
        String policy = new RetryPolicyBody(
                        RetryPolicyBody.Type.CUSTOMIZED, null, Collections.nCopies(RETRIES, RETRY_DELAY_MS))
                .encode();
        SubscriptionGroupBody group = new SubscriptionGroupBody(
                name, true, true, true, true, 1, retries, policy, 0, 1, true, 0, 15, attributes);
        return Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Map.of())
                .withBody(group.encode());
    }

    /** Returns whether a group has acknowledged all messages of a lite topic. */
    boolean hasFinished(String group, String lite) {
        Command request = Command.request(
                RequestCode.GET_LITE_GROUP_INFO, Map.of("group", group, "liteTopic", lite, "topK", "0"));
        return body(request).contains("\"totalLagCount\":0");
    }

    /** Returns the distinct ids of the first dead letters of a group, from their bodies. */
    List<String> deadLetters(String group) {
        Map<String, String> fields = Map.of(
                "consumerGroup",
                "dead-letters",
                "topic",
                "%DLQ%" + group,
                "queueId",
                "0",
                "queueOffset",
                "0",
                "maxMsgNums",
                "32",
                "sysFlag",
                WITH_SUBSCRIPTION,
                "commitOffset",
                "0",
                "suspendTimeoutMillis",
                "0",
                "subscription",
                "*",
                "subVersion",
                "0");
        return BODY.matcher(body(Command.request(RequestCode.PULL_MESSAGE, fields)))
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
    }

    private String body(Command request) {
        return StandardCharsets.ISO_8859_1
                .decode(call(brokers.get(0), request).body().duplicate())
                .toString();
    }

    private Command call(String broker, Command request) {
        List<Command> responses = new ArrayList<>();
        await.until("a response of " + broker, GrpcProgram.TIMEOUT, () -> {
            view.leader(broker).flatMap(address -> view.call(address, request)).ifPresent(responses::add);
            return !responses.isEmpty();
        });
        return responses.get(0);
    }

    private static void require(Command response) {
        assertEquals(ResponseCode.SUCCESS, response.code(), response::remark);
    }
}
