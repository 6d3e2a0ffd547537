package io.ringmq.broker.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.budget.Capacity;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.cluster.ClusterNodes;
import io.ringmq.broker.cluster.Nameservers;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.group.GroupMember;
import io.ringmq.broker.group.MemberBudget;
import io.ringmq.broker.group.MemberTable;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.transaction.TestTransactionProducer.Half;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandTimeoutException;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses the leader and two more replicas of its ring, and a node of another ring. */
class TransactionCheckSenderTest {
    private static final String LEADER = TestRing.ADDRESS.getHostString() + ":" + TestRing.ADDRESS.getPort();
    private static final Map<String, BrokerData> BROKERS = Map.of(
            "ring-0", broker("ring-0", Map.of(0L, LEADER, 1L, "n1:1", 2L, "n2:1")),
            "ring-0-standby", broker("ring-0-standby", Map.of(0L, "n1:1")),
            "ring-1", broker("ring-1", Map.of(0L, "n3:1")));

    private final TestRing ring = new TestRing();
    private final Map<String, Replica> replicas = new HashMap<>();
    /** The response that every node returns, if set. */
    private @Nullable CompletableFuture<Command> silent;

    private final class Replica {
        final MemberTable producers = new MemberTable(
                new MemberBudget(new Budgets(new Capacity(() -> 50 << 20, () -> 0), () -> 0), Share.PRODUCERS), 10);
        final TransactionCheckSender sender;

        Replica() {
            ClusterNodes nodes = ClusterNodes.ofRing(
                    new RingIdentity("DefaultCluster", "ring-0", "n0", TestRing.ADDRESS),
                    new OneNameserver(),
                    TransactionCheckSenderTest.this::invoke,
                    ring.timer);
            sender = new TransactionCheckSender(
                    "ring-0",
                    producers,
                    new TransactionCheckRelay(nodes.fanOut())::forward,
                    TestRing.ADDRESS,
                    TopicRights.ALL,
                    16 << 20);
        }
    }

    private static final class OneNameserver implements Nameservers {
        @Override
        public List<String> addresses() {
            return List.of("up:1");
        }

        @Override
        public CompletableFuture<Command> invoke(String address, Command request, long timeoutMs) {
            return CompletableFuture.completedFuture(
                    RingFlags.withRocketMqBrokers(request.reply(ResponseCode.SUCCESS, null), List.of())
                            .withBody(new ClusterInfo(BROKERS, Map.of()).encode()));
        }
    }

    private static BrokerData broker(String name, Map<Long, String> addresses) {
        return new BrokerData("DefaultCluster", name, addresses, null, false);
    }

    private CompletableFuture<Command> invoke(String address, Command request, long timeoutMs) {
        if (silent != null) {
            return silent;
        }
        Replica replica = replicas.get(address);
        if (replica == null) {
            return CompletableFuture.failedFuture(new ConnectionFailedException(address + " is dead"));
        }
        Reply reply = new Reply(ring.connection);
        TransactionCheckRelay.handler(replica.sender).handle(request, reply);
        return CompletableFuture.completedFuture(reply.response());
    }

    @BeforeEach
    void start() {
        ring.createTopic("t", 1);
        List.of(LEADER, "n1:1", "n2:1", "n3:1").forEach(address -> replicas.put(address, new Replica()));
    }

    @AfterEach
    void close() {
        ring.close();
    }

    private TestTransactionProducer connect(String address, int port) {
        TestTransactionProducer producer = new TestTransactionProducer(ring, port);
        replica(address)
                .producers
                .recordHeartbeat(
                        TestTransactionProducer.GROUP,
                        new GroupMember("client-" + port, null, producer.connection.endpoint(), Language.JAVA, 1, 0));
        return producer;
    }

    private Replica replica(String address) {
        Replica replica = replicas.get(address);
        assertNotNull(replica);
        return replica;
    }

    /** Makes the leader send a check. */
    private void sendCheck(Half half) {
        PendingTransaction pending = ring.parts().transactions().pending(half.number());
        ByteBuffer message = ring.parts().transactions().halfMessage(half.number());
        assertNotNull(pending);
        assertNotNull(message);
        replica(LEADER).sender.send(pending, message);
    }

    @Test
    void producerConnectedToAnotherReplicaGetsTheCheck() {
        TestTransactionProducer producer = connect("n2:1", 1);
        Half half = producer.begin("t", "a", "");
        sendCheck(half);
        Command check = producer.connection.sent.get(0);
        assertEquals(RequestCode.CHECK_TRANSACTION_STATE, check.code());
        assertEquals(
                Set.of("topic", "tranStateTableOffset", "commitLogOffset", "msgId", "transactionId", "offsetMsgId"),
                check.fields().keySet());
        assertEquals("a", TestRing.text(TestRing.messages(check).get(0)));
        assertEquals(List.of(half), producer.checks());
    }

    @Test
    void checkGoesToOneProducerPreferablyOnTheLeader() {
        TestTransactionProducer first = connect("n1:1", 1);
        TestTransactionProducer second = connect("n2:1", 2);
        Half half = first.begin("t", "a", "");
        sendCheck(half);
        assertEquals(1, first.checks().size() + second.checks().size());
        TestTransactionProducer here = connect(LEADER, 3);
        sendCheck(half);
        assertEquals(0, first.checks().size() + second.checks().size());
        assertEquals(List.of(half), here.checks());
    }

    @Test
    void deadReplicaIsSkipped() {
        TestTransactionProducer producer = connect("n2:1", 1);
        replicas.remove("n1:1");
        Half half = producer.begin("t", "a", "");
        sendCheck(half);
        assertEquals(List.of(half), producer.checks());
    }

    @Test
    void checksInFlightToAnUnresponsiveReplicaAreLimitedByTheirBytes() {
        Half half = new TestTransactionProducer(ring, 1).begin("t", "a", "");
        PendingTransaction small = ring.parts().transactions().pending(half.number());
        assertNotNull(small);
        PendingTransaction large = new PendingTransaction(
                small.number(), small.physicalOffset(), 4 << 20, "t", small.bodyCrc(), small.group(), "a", 0, 0, 0, 0);
        ByteBuffer message = ring.parts().transactions().halfMessage(half.number());
        assertNotNull(message);
        silent = new CompletableFuture<>();
        TransactionCheckSender sender = replica(LEADER).sender;
        int requested = 0;
        while (sender.hasCapacity()) {
            sender.send(large, message);
            requested++;
        }
        assertEquals(4, requested);
        silent.completeExceptionally(new CommandTimeoutException("1 s"));
        assertTrue(sender.hasCapacity());
    }

    /**
     * The producer replies to the node that sent the check, and in another ring the number belongs to a different
     * transaction.
     */
    @Test
    void checkIsNotForwardedToAnotherRing() {
        TestTransactionProducer producer = connect("n3:1", 1);
        sendCheck(producer.begin("t", "a", ""));
        assertEquals(List.of(), producer.checks());
    }
}
