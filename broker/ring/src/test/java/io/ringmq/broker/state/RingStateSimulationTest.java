package io.ringmq.broker.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.lock.LockView;
import io.ringmq.broker.quota.Quota;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyResult.Rejected;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.store.key.KeyPosition;
import io.ringmq.store.queue.Boundary;
import io.ringmq.store.simulation.Seeds;
import io.ringmq.store.state.MemoryStateStore;
import io.ringmq.store.state.RocksOptions;
import io.ringmq.store.state.RocksStateStore;
import io.ringmq.store.state.StateStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies random logs on replicas that end their runs, flush and crash at random. After every run and every restart, a
 * replica's state must equal the model's state at its applied index. Replicas at the same index therefore agree,
 * regardless of where their runs ended and how much of its log each has deleted.
 */
@Tag("slow")
class RingStateSimulationTest {

    private static final long DEFAULT_SEED = 20_261_121;
    private static final int DEFAULT_CYCLES = 100;
    private static final int ROCKS_EVERY = 10;
    private static final int ENTRIES = 40;

    @TempDir
    Path directory;

    @Test
    void stateEqualsAReplayOfTheLog() {
        Seeds.of(getClass(), DEFAULT_SEED, DEFAULT_CYCLES).forEach(this::cycle);
    }

    private void cycle(long seed) {
        Random random = new Random(seed);
        RandomLog log = new RandomLog(random, ENTRIES);
        runReplica(random, log, new MemoryStateStore(), running -> ((MemoryStateStore) running).crash());
        if (seed % ROCKS_EVERY == 0) {
            Path path = directory.resolve("seed-" + seed);
            runReplica(random, log, openRocks(path), running -> {
                running.close();
                return openRocks(path);
            });
        }
    }

    private static StateStore openRocks(Path path) {
        return RocksStateStore.open(path, new RocksOptions(1 << 20, 1 << 20), () -> {});
    }

    private static void runReplica(Random random, RandomLog log, StateStore first, UnaryOperator<StateStore> crash) {
        new Replica(random, log, first, crash).run();
    }

    /**
     * A replica that applies the entire log, while crashing and deleting the parts of the log that a restart would not
     * need.
     */
    private static final class Replica {
        private final Random random;
        private final RandomLog log;
        private final UnaryOperator<StateStore> crash;
        private final AtomicLong logStart = new AtomicLong();
        private StateStore store;
        private RingParts state;
        private int next;
        /** The entries that no restart replays. */
        private int durable;

        Replica(Random random, RandomLog log, StateStore store, UnaryOperator<StateStore> crash) {
            this.random = random;
            this.log = log;
            this.crash = crash;
            this.store = store;
            this.state = open();
        }

        private RingParts open() {
            RingParts opened = RingParts.load(store, ApplyListener.NONE);
            opened.shared().setLogStart(logStart::get);
            return opened;
        }

        void run() {
            while (next < log.entries().size()) {
                step(random.nextInt(24));
            }
            state.fold().endOfRun();
            check();
            store.close();
        }

        private void step(int action) {
            if (action < 14) {
                applyAndCheck(state, log, log.entries().get(next++));
            } else if (action < 17) {
                state.fold().endOfRun();
                check();
            } else if (action < 19) {
                state.fold().flush();
                durable = firstAfter(log.entries(), state.shared().appliedIndex());
            } else if (action < 21) {
                moveStart();
            } else if (action < 23) {
                state.shared().trimIndex();
            } else {
                store = crash.apply(store);
                state = open();
                check();
                next = firstAfter(log.entries(), state.shared().appliedIndex());
            }
        }

        private void moveStart() {
            int kept = random.nextInt(durable + 1);
            if (kept < log.entries().size()) {
                long offset = log.entries().get(kept).bodyOffset();
                logStart.accumulateAndGet(offset, Math::max);
            }
        }

        private void check() {
            RingModel model = log.fold(state.shared().appliedIndex());
            model.logStartsAt(logStart.get());
            assertEquals(
                    model.retention.describe(),
                    RetentionModel.describe(state.shared().archive()));
            assertEquals(
                    model.trims.describe(), TrimModel.describe(state.shared().retention()));
            assertEquals(
                    describe(model, model) + describeQuotas(model::quota),
                    describe(state.shared(), state.locks()) + describeQuotas(state.quotas()::find),
                    "state as of entry " + state.shared().appliedIndex());
        }
    }

    private static int firstAfter(List<Entry> entries, long appliedIndex) {
        int next = 0;
        while (next < entries.size() && entries.get(next).index() <= appliedIndex) {
            next++;
        }
        return next;
    }

    private static void applyAndCheck(RingParts state, RandomLog log, Entry entry) {
        List<ApplyResult> actual = new ArrayList<>();
        entry.applyTo(state, (ordinal, result) -> actual.add(withoutDetail(result)));
        assertEquals(log.results(entry), actual, "results of entry " + entry.index());
    }

    private static ApplyResult withoutDetail(ApplyResult result) {
        return result instanceof Rejected rejected ? new Rejected(rejected.reason(), "") : result;
    }

    private static String describe(RingView view, LockView locks) {
        StringBuilder text = new StringBuilder();
        text.append("applied ").append(view.appliedIndex()).append(", topics ").append(view.topicVersion());
        text.append('\n').append(view.leaderAddress()).append('\n');
        view.topics().stream()
                .map(TopicConfig::toString)
                .sorted()
                .forEach(line -> text.append(line).append('\n'));
        view.groups().stream()
                .map(GroupConfig::toString)
                .sorted()
                .forEach(line -> text.append(line).append('\n'));
        for (String group : RandomLog.GROUPS) {
            TreeMap<String, Long> offsets = new TreeMap<>();
            view.committedOffsets(group).forEach((queue, offset) -> offsets.put(queue.toString(), offset));
            text.append(group).append(' ').append(offsets).append('\n');
            text.append(locks.holdsLocks(group)).append(locks.lockCount());
            describeLocks(view, locks, group, text);
        }
        for (String topic : RandomLog.TOPICS) {
            text.append(topic)
                    .append(new TreeSet<>(view.groupsConsuming(topic)))
                    .append(view.formerConsumers(topic))
                    .append('\n');
            describeKeys(view, topic, text);
            for (int queueId = 0; queueId < RandomLog.QUEUES; queueId++) {
                describeQueue(view, topic, queueId, text);
            }
        }
        return text.toString();
    }

    private static List<Quota> describeQuotas(BiFunction<Kind, String, Quota> find) {
        return Stream.of(Kind.values())
                .flatMap(kind -> (kind == Kind.TOPIC ? RandomLog.TOPICS : RandomLog.GROUPS)
                        .stream().map(name -> find.apply(kind, name)))
                .toList();
    }

    private static void describeLocks(RingView view, LockView locks, String group, StringBuilder text) {
        for (String topic : RandomLog.TOPICS) {
            for (int queueId = 0; queueId < RandomLog.QUEUES; queueId++) {
                text.append(' ').append(locks.lock(group, topic, queueId));
                text.append(' ').append(view.pendingReset(group, topic, queueId));
            }
        }
        text.append('\n');
    }

    private static void describeKeys(RingView view, String topic, StringBuilder text) {
        for (String key : List.of("k", "l", "u", "none")) {
            List<KeyPosition> all = view.messagesWithKey(topic, key, 0, Long.MAX_VALUE, Long.MAX_VALUE, 1000);
            text.append(key).append(all).append('\n');
            for (int i = 0; i < all.size(); i += 5) {
                KeyPosition some = all.get(i);
                text.append(view.messagesWithKey(
                        topic, key, some.storeTimestampMs() - 10, some.storeTimestampMs() + 10, Long.MAX_VALUE, 3));
                text.append(view.messagesWithKey(topic, key, 0, Long.MAX_VALUE, some.physicalOffset(), 2));
            }
        }
    }

    private static void describeQueue(RingView view, String topic, int queueId, StringBuilder text) {
        long max = view.maxOffset(topic, queueId);
        long min = view.minOffset(topic, queueId);
        text.append("%s/%d from %d to %d: ".formatted(topic, queueId, min, max));
        text.append(view.read(topic, queueId, min, Integer.MAX_VALUE));
        text.append(view.read(topic, queueId, 0, Integer.MAX_VALUE));
        text.append(view.read(topic, queueId, max / 2, 3)).append('\n');
        for (long timeMs = 1000; timeMs < 1300; timeMs += 20) {
            text.append(view.offsetByTimestamp(topic, queueId, timeMs, Boundary.LOWER))
                    .append(' ');
            text.append(view.offsetByTimestamp(topic, queueId, timeMs, Boundary.UPPER))
                    .append(' ');
        }
        text.append('\n');
    }
}
