package io.ringmq.cli.produce;

import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.QueueSelector;
import io.ringmq.remoting.body.MessageQueue;
import java.util.List;

/**
 * The queue from which a message is copied. It selects the queue of the same ring and id. If the topic lacks that, it selects another
 * one, which is the same for all messages of this queue.
 */
record SourceQueue(String ring, int id) implements QueueSelector {
    @Override
    public MessageQueue select(List<MessageQueue> queues, Message message) {
        for (MessageQueue queue : queues) {
            if (queue.queueId() == id && queue.brokerName().equals(ring)) {
                return queue;
            }
        }
        List<String> rings =
                queues.stream().map(MessageQueue::brokerName).distinct().toList();
        String target = rings.contains(ring) ? ring : rings.get(Math.floorMod(ring.hashCode(), rings.size()));
        List<MessageQueue> ofRing = queues.stream()
                .filter(queue -> queue.brokerName().equals(target))
                .toList();
        return ofRing.get(id % ofRing.size());
    }
}
