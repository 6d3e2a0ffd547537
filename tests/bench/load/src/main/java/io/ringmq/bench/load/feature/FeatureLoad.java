package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient.Selection;
import io.ringmq.bench.load.measure.WindowResult;
import io.ringmq.bench.load.workload.ClosedLoop;
import io.ringmq.bench.load.workload.Operation;
import io.ringmq.bench.load.workload.Phases;
import io.ringmq.bench.load.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A closed loop of one feature. Each window reports as {@code acknowledged} how many messages have been written since the start, which the
 * caller compares with those that the system has stored.
 */
public final class FeatureLoad implements Workload {
    private static final Phases BRIEF = new Phases(Duration.ZERO, Duration.ofSeconds(1));

    private final Feature feature;
    private final Features parts;
    private final Phases phases;
    private final Reads reads;
    private final Writes writes;
    private final List<Operation> operations = new ArrayList<>();
    private final AtomicInteger groups = new AtomicInteger();
    private boolean isBrief;

    FeatureLoad(Feature feature, Features parts, Phases phases) throws SendFailedException, InterruptedException {
        this.feature = feature;
        this.parts = parts;
        this.phases = phases;
        reads = new Reads(parts.client(), parts.backlog());
        writes = new Writes(parts.client(), parts.backlog().topic(), parts.bodies());
        if (feature == Feature.REPLY) {
            parts.client().startReplier(parts.group());
        }
        for (int thread = 0; thread < parts.shape().threads(); thread++) {
            operations.add(operation(thread));
        }
    }

    private Operation operation(int thread) throws SendFailedException, InterruptedException {
        return switch (feature) {
            case KEY_QUERY -> reads.queryByKey(thread);
            case TAG_FILTER -> reads.pull(thread, Backlog.RARE_TAG);
            case SQL_FILTER -> reads.pull(thread, Backlog.RARE_SQL);
            case TIME_SEARCH -> reads.offsetByTime(thread);
            case PULL -> reads.pull(thread, Selection.ALL);
            case POP, ORDERED_POP -> new Pops(reads, this::nextGroup, thread, feature == Feature.ORDERED_POP);
            case SEND_BACK -> writes.sendBack(thread, reads.sampleRetries(thread));
            case SEND -> writes.plain(thread);
            case ASYNC_SEND -> writes.asynchronous(thread);
            case TIMED -> writes.timed(thread, parts.clock());
            case DELAYED -> writes.delayed(thread);
            case TRANSACTION -> writes.transaction(thread);
            case KEYS -> writes.keysAndProperties(thread);
            case TOPICS -> writes.toAnyTopic(thread, parts.shape().topics());
            case REPLY -> writes.request(thread);
            case TIMER_FIRING, REDELIVERY -> throw new IllegalArgumentException(feature + " is no closed loop");
        };
    }

    private String nextGroup() {
        int number = groups.getAndIncrement();
        int prepared = parts.shape().preparedGroups();
        if (prepared == 0) {
            return parts.group() + "-" + number;
        }
        if (number >= prepared) {
            throw new IllegalStateException("all " + prepared + " groups have read the backlog; make it longer");
        }
        return parts.backlog().topic() + "-" + feature + "-" + number;
    }

    /** Makes the next window last one second, for a warm-up. */
    public void shortenNextWindow() {
        isBrief = true;
    }

    @Override
    public WindowResult window(Marks marks) throws InterruptedException {
        Phases lengths = isBrief ? BRIEF : phases;
        isBrief = false;
        WindowResult result =
                ClosedLoop.of(operations, lengths, parts.timeline()).window(marks);
        writes.requireLastKey(parts.timeline());
        return result.withDetails(Map.of("acknowledged", writes.acknowledged()));
    }

    @Override
    public void close() {
        for (Operation operation : operations) {
            if (operation instanceof Pops pops) {
                pops.close();
            }
        }
        parts.client().close();
    }
}
