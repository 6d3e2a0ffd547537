package io.ringmq.client.producer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.producer.RoundRobin.LeastLoaded;
import io.ringmq.remoting.body.MessageQueue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoundRobinTest {
    private static final MessageQueue A0 = new MessageQueue("T", "a", 0);
    private static final MessageQueue A1 = new MessageQueue("T", "a", 1);
    private static final MessageQueue B0 = new MessageQueue("T", "b", 0);
    private static final List<MessageQueue> QUEUES = List.of(A0, A1, B0);

    @Test
    void queuesAreTakenInTurn() {
        RoundRobin rotation = new RoundRobin(-2);
        Set<MessageQueue> taken = new HashSet<>();
        for (int i = 0; i < QUEUES.size(); i++) {
            taken.add(rotation.next(QUEUES, Set.of()));
        }
        assertEquals(Set.copyOf(QUEUES), taken);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 8})
    void topicsThatAreServedInTurnUseAllTheirQueuesEqually(int topics) {
        RoundRobin rotation = new RoundRobin(1);
        LeastLoaded spread = new LeastLoaded(new RoundRobin(1));
        Map<MessageQueue, Integer> alone = new HashMap<>();
        Map<MessageQueue, Integer> inBatches = new HashMap<>();
        for (int i = 0; i < 40 * topics; i++) {
            alone.merge(rotation.next(queuesOf("T" + i % topics), Set.of()), 1, Integer::sum);
            MessageQueue queue = spread.acquire(queuesOf("T" + i % topics), Set.of(), 1, 100);
            spread.release(queue);
            inBatches.merge(queue, 1, Integer::sum);
        }
        assertEquals(Set.of(10), Set.copyOf(alone.values()));
        assertEquals(alone, inBatches);
    }

    @Test
    void moreTopicsThanCountersStillUseAllTheirQueues() {
        RoundRobin rotation = new RoundRobin(1);
        Set<MessageQueue> firstTopicQueues = new HashSet<>();
        for (int round = 0; round < 20; round++) {
            firstTopicQueues.add(rotation.next(queuesOf("first"), Set.of()));
            for (int i = 0; i < RoundRobin.MAX_COUNTERS; i++) {
                rotation.next(List.of(new MessageQueue("T" + i, "a", 0)), Set.of());
            }
            assertTrue(rotation.counters() <= RoundRobin.MAX_COUNTERS);
        }
        assertEquals(Set.copyOf(queuesOf("first")), firstTopicQueues);
    }

    private static List<MessageQueue> queuesOf(String topic) {
        return IntStream.range(0, 4)
                .mapToObj(id -> new MessageQueue(topic, id < 2 ? "a" : "b", id % 2))
                .toList();
    }

    @Test
    void avoidedBrokersAreSkippedUnlessThereIsNoOther() {
        RoundRobin rotation = new RoundRobin(0);
        for (int i = 0; i < 6; i++) {
            assertEquals(B0, rotation.next(QUEUES, Set.of("a")));
        }
        assertTrue(QUEUES.contains(rotation.next(QUEUES, Set.of("a", "b"))));
    }
}
