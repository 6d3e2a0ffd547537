package io.ringmq.broker.main;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.raft.Polling;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueueOffsetHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientOptions;
import io.ringmq.remoting.transport.ClientTls;
import io.ringmq.remoting.transport.ConnectionListener;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A client of {@link Nodes} that writes and reads queue 0 of one topic at the leader of ring-0, and retries failed
 * requests.
 */
final class RingClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;
    private static final int READ_WRITE = 6;
    private static final Executor PAUSE = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

    private final Nodes nodes;
    private final String topic;
    private final EventLoops loops = new EventLoops("ring-client", 1);
    private final RemotingClient client;
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();

    RingClient(Nodes nodes, String topic) {
        this(nodes, topic, null);
    }

    /**
     * Creates a client.
     *
     * @param tls null for plain text
     */
    RingClient(Nodes nodes, String topic, @Nullable ClientTls tls) {
        this.nodes = nodes;
        this.topic = topic;
        client = new RemotingClient(ClientOptions.defaults(), HandlerTable.EMPTY, loops, ConnectionListener.NONE, tls);
    }

    /** Creates the topic in a ring, with two queues, so that its route has a standby name. */
    void createTopic(int ring) {
        Header header = new CreateTopicHeader(topic, "TBW102", 2, 2, READ_WRITE, "SINGLE_TAG", 0, false, "");
        retryUntilSuccess(ring, Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC, header));
    }

    /** Gives the topic a quota that no test reaches. */
    void setQuota(int ring) {
        retryUntilSuccess(
                ring, new QuotaRules.Change(Kind.TOPIC, topic, Map.of(Rate.MESSAGES_IN, 1_000_000L)).toRequest());
    }

    /** Sends messages one after the other. A body is the prefix and a number, padded with spaces to its size. */
    void send(String prefix, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            String id = prefix + "-" + i;
            byte[] body = (id + " ".repeat(bytes - id.length())).getBytes(StandardCharsets.UTF_8);
            retryUntilSuccess(
                    0,
                    Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader(topic, ""))
                            .withBody(body));
            acknowledged.add(id);
        }
    }

    /** Sends on another thread before, during and after an action. */
    void sendDuring(int bytes, Runnable action) {
        AtomicBoolean enough = new AtomicBoolean();
        send("first", 1, bytes);
        CompletableFuture<Void> sending = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; !enough.get(); i++) {
                        send("during" + i, 1, bytes);
                        CompletableFuture.runAsync(() -> {}, PAUSE).join();
                    }
                },
                task -> new Thread(task, "sender").start());
        try {
            action.run();
        } finally {
            enough.set(true);
            sending.join();
        }
        send("last", 1, bytes);
    }

    /** Returns the bodies that were acknowledged to this client, in order and without padding. */
    List<String> acknowledged() {
        return acknowledged;
    }

    /** Returns the bodies that the leader has, in order and without padding. A message that was resent counts once. */
    List<String> stored() {
        Command request = Command.request(RequestCode.GET_MAX_OFFSET, new QueueOffsetHeader(topic, 0, true));
        long end = OffsetResponseHeader.parse(retryUntilSuccess(0, request)).offset();
        List<String> bodies = new ArrayList<>();
        while (bodies.size() < end) {
            Command pull = Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader(topic, bodies.size(), "*"));
            TestRing.messages(retryUntilSuccess(0, pull))
                    .forEach(message -> bodies.add(TestRing.text(message).strip()));
        }
        return bodies.stream().distinct().toList();
    }

    /** Returns the response to one attempt, whatever its code, or empty if the connection fails. */
    Optional<Command> tryOnce(String address, Command request) {
        return client.invoke(address, request, TIMEOUT_MS)
                .handle((response, failure) -> Optional.ofNullable(response))
                .join();
    }

    private Command retryUntilSuccess(int ring, Command request) {
        List<Command> responses = new ArrayList<>();
        Polling.until(
                "success of " + request,
                () -> tryOnce(nodes.clientAddress(nodes.awaitLeader(ring), ring), request)
                        .filter(response -> response.code() == ResponseCode.SUCCESS)
                        .map(responses::add)
                        .isPresent());
        return responses.get(0);
    }

    @Override
    public void close() {
        client.close();
        loops.close();
    }
}
