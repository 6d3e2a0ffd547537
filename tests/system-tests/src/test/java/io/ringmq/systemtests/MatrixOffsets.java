package io.ringmq.systemtests;

import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.LocalCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the committed offsets of the matrix's consumers again and again, and notes each that goes back. */
final class MatrixOffsets extends Thread {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final LocalCluster cluster;
    private final Map<GroupQueue, Long> last = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private volatile boolean ended;

    private record GroupQueue(String group, String topic, int queue) {}

    MatrixOffsets(LocalCluster cluster) {
        super("matrix-offsets");
        setDaemon(true);
        this.cluster = cluster;
    }

    /** Adds a group. Call it before the thread starts. */
    void watch(String group, String feed) {
        for (int queue = 0; queue < ClientMatrixIT.FEED_QUEUES; queue++) {
            last.put(new GroupQueue(group, feed, queue), ClusterView.NO_OFFSET);
        }
    }

    @Override
    public void run() {
        while (!ended) {
            last.replaceAll(this::read);
            cluster.await().pause(INTERVAL);
        }
    }

    private long read(GroupQueue of, long before) {
        String ring = cluster.spec().ringNames().getFirst();
        long offset = cluster.view()
                .committedOffset(ring, of.group, of.topic, of.queue)
                .orElse(before);
        if (offset < before) {
            Instant now = cluster.await().clock().instant();
            problems.add(of + " went back from " + before + " to " + offset + " at " + now);
        }
        return offset;
    }

    /** Stops reading, and describes each offset that went back or was never seen to advance. */
    List<String> end() throws InterruptedException {
        ended = true;
        join();
        last.forEach((of, offset) -> {
            if (offset <= 0) {
                problems.add(of + " has committed nothing");
            }
        });
        return problems;
    }
}
