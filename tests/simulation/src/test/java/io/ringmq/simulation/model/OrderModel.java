package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Sends with their receipts: "Repeated sends" and "Order" in docs/guarantees.md. */
public final class OrderModel implements Restores.Listener {
    /** One call of a producer. */
    public final class Send {
        private final String topic;
        private final String text;
        private final @Nullable String key;
        private final boolean once;
        private LongPredicate forgotten = atMs -> false;

        /** The highest offset of each queue that was acknowledged before this send began. */
        private final Map<QueueModel.Queue, Long> earlier = new HashMap<>(acknowledged);

        /** The restores while this send was in flight, whose lost history may have issued its receipt. */
        private final List<Restores.Restore> restores = new ArrayList<>();

        private QueueModel.@Nullable Queue queue;
        private long offset;
        private boolean ended;
        private boolean rejected;

        private Send(String topic, String text, @Nullable String key, boolean once) {
            this.topic = topic;
            this.text = text;
            this.key = key;
            this.once = once;
        }

        public void acknowledged(QueueModel.Queue receiptQueue, long receiptOffset) {
            ended = true;
            if (restores.stream().anyMatch(restore -> restore.isBeyondBackup(receiptQueue, receiptOffset))) {
                return;
            }
            queue = receiptQueue;
            offset = receiptOffset;
            if (sends.containsKey(text)) {
                acknowledged.merge(receiptQueue, receiptOffset, Math::max);
            }
        }

        /** Sets the test of whether the ring may have forgotten the send by a time. */
        public void mayBeForgottenBy(LongPredicate condition) {
            forgotten = condition;
        }

        public void failed() {
            failed(false);
        }

        /** Records a failure, which promises that nothing was stored if every attempt was rejected. */
        public void failed(boolean allRejected) {
            ended = true;
            rejected = allRejected;
        }
    }

    private record KeyInQueue(String key, QueueModel.Queue queue) {}

    private final Map<String, Send> sends = new LinkedHashMap<>();
    private final Map<QueueModel.Queue, Long> acknowledged = new HashMap<>();

    /**
     * Records the beginning of a send.
     *
     * @param key the ordering key, or null
     * @param once whether the producer is idempotent or the topic has deduplication
     */
    public Send begin(String topic, String text, @Nullable String key, boolean once) {
        Send send = new Send(topic, text, key, once);
        sends.put(text, send);
        return send;
    }

    /** Forgets the sends that may have been deleted with their topic. */
    public void deleted(String topic) {
        sends.values().removeIf(send -> send.topic.equals(topic));
        acknowledged.keySet().removeIf(queue -> queue.topic().equals(topic));
    }

    /** Describes duplicates, stored rejections, wrong receipts and messages that are out of order. */
    public List<String> forbidden(QueueModel queues) {
        List<String> found = new ArrayList<>();
        Map<KeyInQueue, QueueModel.Stored> previous = new HashMap<>();
        for (Send send : sends.values()) {
            List<QueueModel.Stored> copies = queues.copies(send.topic, send.text);
            if (send.rejected && !copies.isEmpty()) {
                found.add(send.text + " was rejected, but is stored: " + copies);
            }
            if (send.once
                    && copies.stream()
                                    .filter(copy -> !send.forgotten.test(copy.seenMs()))
                                    .count()
                            > 1) {
                found.add(send.text + " is stored more than once: " + copies);
            }
            QueueModel.Queue queue = send.queue;
            if (queue == null) {
                continue;
            }
            if (send.offset <= send.earlier.getOrDefault(queue, -1L)) {
                found.add(send.text + " is not behind a send that was acknowledged before it began");
            }
            if (send.offset >= queues.end(queue)) {
                continue;
            }
            List<QueueModel.Stored> inQueue =
                    copies.stream().filter(copy -> copy.queue().equals(queue)).toList();
            if (inQueue.stream().noneMatch(copy -> copy.offset() == send.offset)) {
                found.add(send.text + " is not at offset " + send.offset + " of " + queue + ", as its receipt says");
            } else if (send.key != null) {
                QueueModel.Stored before = previous.put(new KeyInQueue(send.key, queue), inQueue.get(0));
                if (before != null && before.offset() > inQueue.get(0).offset()) {
                    found.add(inQueue.get(0) + " has overtaken " + before + ", which has the same key");
                }
            }
        }
        return found;
    }

    /** Describes the sends that have not ended, and the acknowledged messages that have not been read. */
    public List<String> missing(QueueModel queues) {
        return sends.values().stream()
                .filter(send -> !send.ended || (send.queue != null && send.offset >= queues.end(send.queue)))
                .map(send -> send.text + (send.ended ? " was acknowledged, but is not in its queue" : " is in flight"))
                .toList();
    }

    /** Makes the outcome of the sends that the ring has lost unknown. */
    @Override
    public void restored(Restores.Restore restore) {
        for (Send send : sends.values()) {
            if (!send.ended) {
                send.restores.add(restore);
            } else if (send.queue != null && restore.isBeyondBackup(send.queue, send.offset)) {
                send.queue = null;
            }
        }
        acknowledged.entrySet().removeIf(last -> restore.isBeyondBackup(last.getKey(), last.getValue()));
    }
}
