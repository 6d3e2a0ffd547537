package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient.Retry;
import io.ringmq.bench.load.measure.WindowResult;
import io.ringmq.bench.load.workload.TaskThreads;
import io.ringmq.bench.load.workload.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Sends a burst of messages of the backlog back with the shortest delay, and pulls them from the retry topic. The rate leaves that delay out,
 * and the CPU time covers the whole way.
 */
final class Redelivery implements Workload {
    private static final int DELAY_LEVEL = 1;
    private static final long DELAY_MS = 1_000;

    private final Features parts;
    private final List<Retry> sample;
    private final int burst;
    private long offset;

    Redelivery(Features parts) throws SendFailedException, InterruptedException {
        this.parts = parts;
        Reads reads = new Reads(parts.client(), parts.backlog());
        Map<Long, Retry> distinct = new HashMap<>();
        for (int queueId = 0; queueId < parts.backlog().queues(); queueId++) {
            reads.sampleRetries(queueId).forEach(retry -> distinct.put(retry.number(), retry));
        }
        sample = new ArrayList<>(distinct.values());
        Collections.shuffle(sample, new Random(0));
        burst = Math.min(parts.shape().burst(), sample.size());
    }

    @Override
    public WindowResult window(Marks marks) throws InterruptedException {
        Collections.rotate(sample, burst);
        Queue<Retry> unsent = new ConcurrentLinkedQueue<>(sample.subList(0, burst));
        DueMessages due = new DueMessages(parts.clock(), burst);
        marks.started();
        long startMs = parts.clock().millis();
        long startCpuNs = parts.timeline().cpuNs();
        try {
            redeliver(unsent, due);
        } catch (SendFailedException e) {
            throw new IllegalStateException("a retry has failed", e);
        }
        marks.measured();
        long fromStartUs = TimeUnit.MILLISECONDS.toMicros(parts.clock().millis() - startMs);
        return due.result(startMs + DELAY_MS, parts.timeline().cpuNs() - startCpuNs)
                .withDetails(Map.of("fromStartUs", fromStartUs));
    }

    private void redeliver(Queue<Retry> unsent, DueMessages due) throws SendFailedException, InterruptedException {
        // The first one creates the retry topic.
        sendBack(unsent.remove(), due);
        TaskThreads senders = new TaskThreads();
        for (int thread = 0; thread < parts.shape().threads(); thread++) {
            senders.start(() -> {
                for (Retry next = unsent.poll(); next != null; next = unsent.poll()) {
                    sendBack(next, due);
                }
                return null;
            });
        }
        try {
            pullAll(due);
        } finally {
            senders.join();
        }
    }

    private void sendBack(Retry retry, DueMessages due) throws SendFailedException, InterruptedException {
        due.expect(retry.number(), parts.clock().millis() + DELAY_MS);
        retry.sendBack(DELAY_LEVEL);
    }

    private void pullAll(DueMessages due) throws SendFailedException, InterruptedException {
        while (!due.isComplete()) {
            for (Received message : parts.client().retries().pullRedelivered(offset)) {
                Checks.require(
                        message.retries() == 1 && due.arrive(Backlog.numberOf(message)),
                        () -> message + " in the retry topic");
                offset = message.offset() + 1;
            }
        }
    }

    @Override
    public void close() {
        parts.client().close();
    }
}
