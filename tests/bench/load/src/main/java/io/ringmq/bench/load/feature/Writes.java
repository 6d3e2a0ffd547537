package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.body.Bodies;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient.Retry;
import io.ringmq.bench.load.measure.Timeline;
import io.ringmq.bench.load.workload.Operation;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The operations that store messages. Each method makes the operation of one thread, which counts its acknowledged messages. */
final class Writes {
    /** Two hours, so that nothing becomes due during a run. */
    private static final int DELAY_LEVEL = 18;

    /** Timed messages are due within an hour after this time. RocketMQ's proxy allows a day. */
    private static final long TIMED_AFTER_MS = Duration.ofHours(12).toMillis();

    private static final long TIMED_WITHIN_MS = Duration.ofHours(1).toMillis();
    private static final int IN_FLIGHT = 256;
    private static final int KEYS = 3;
    private static final Duration QUERY_INTERVAL = Duration.ofMillis(100);
    private static final List<String> PROPERTIES =
            IntStream.range(0, 10).mapToObj(i -> "property" + i).toList();

    private final FeatureClient client;
    private final String topic;
    private final Bodies bodies;
    private final LongAdder acknowledged = new LongAdder();
    private volatile @Nullable String lastKey;

    Writes(FeatureClient client, String topic, Bodies bodies) {
        this.client = client;
        this.topic = topic;
        this.bodies = bodies;
    }

    long acknowledged() {
        return acknowledged.sum();
    }

    Operation plain(int thread) {
        return sends(thread, client::send);
    }

    Operation delayed(int thread) {
        return sends(thread, message -> client.send(message.delayedBy(DELAY_LEVEL)));
    }

    /** No request counts the pending timers of both systems, but only a timed message gets a handle. */
    Operation timed(int thread, Clock clock) {
        SplittableRandom random = new SplittableRandom(thread);
        return sends(thread, message -> {
            long dueMs = clock.millis() + TIMED_AFTER_MS + random.nextLong(TIMED_WITHIN_MS);
            Checks.require(client.send(message.dueAt(dueMs)), () -> "a timed message has no recall handle");
        });
    }

    Operation transaction(int thread) {
        return sends(thread, client::transact);
    }

    /** No two loads send the same keys. */
    Operation keysAndProperties(int thread) {
        SplittableRandom random = new SplittableRandom(((long) bodies.session() << Integer.SIZE) + thread);
        return sends(thread, message -> {
            Map<String, String> properties = HashMap.newHashMap(PROPERTIES.size());
            PROPERTIES.forEach(name -> properties.put(name, Integer.toHexString(random.nextInt())));
            List<String> keys = random.longs(KEYS).mapToObj(Long::toHexString).toList();
            Backlog.number(message.body(), thread);
            client.send(message.described(keys, properties));
            lastKey = keys.getLast();
        });
    }

    /** Requires that a query finds the key that was sent last, if the client has queries. An index may lag behind the sends. */
    void requireLastKey(Timeline timeline) throws InterruptedException {
        String key = lastKey;
        long endNs = timeline.nowNs() + FeatureClient.TIMEOUT.toNanos();
        while (key != null && isMissing(key)) {
            Checks.require(timeline.nowNs() < endNs, () -> "no query finds the key " + key);
            timeline.waitUntil(timeline.nowNs() + QUERY_INTERVAL.toNanos());
        }
    }

    private boolean isMissing(String key) throws InterruptedException {
        try {
            return client.queryByKey(key).stream()
                    .noneMatch(found -> found.keys().contains(key));
        } catch (SendFailedException e) {
            // The stock client reports an empty result as an error.
            return true;
        } catch (UnsupportedOperationException e) {
            return false;
        }
    }

    /** Sends to the topics whose names are this load's, a hyphen and a number from 0. */
    Operation toAnyTopic(int thread, int count) {
        List<String> topics =
                IntStream.range(0, count).mapToObj(i -> topic + "-" + i).toList();
        SplittableRandom random = new SplittableRandom(thread);
        return sends(thread, message -> client.send(Outgoing.of(topics.get(random.nextInt(count)), message.body())));
    }

    Operation asynchronous(int thread) {
        Bodies.Source source = bodies.source(thread);
        return () -> {
            List<CompletableFuture<?>> sends = new ArrayList<>(IN_FLIGHT);
            for (int i = 0; i < IN_FLIGHT; i++) {
                sends.add(client.sendAsync(Outgoing.of(topic, source.next(0))));
            }
            Calls.awaitAll(sends);
            acknowledged.add(IN_FLIGHT);
            return IN_FLIGHT;
        };
    }

    Operation sendBack(int thread, List<Retry> messages) {
        SplittableRandom random = new SplittableRandom(thread);
        return () -> {
            messages.get(random.nextInt(messages.size())).sendBack(DELAY_LEVEL);
            acknowledged.increment();
            return 1;
        };
    }

    Operation request(int thread) {
        return sends(
                thread,
                message -> Checks.require(
                        Arrays.equals(message.body(), client.request(message)), () -> "the reply to another request"));
    }

    @FunctionalInterface
    private interface Send {
        void run(Outgoing message) throws SendFailedException, InterruptedException;
    }

    private Operation sends(int thread, Send send) {
        Bodies.Source source = bodies.source(thread);
        return () -> {
            send.run(Outgoing.of(topic, source.next(0)));
            acknowledged.increment();
            return 1;
        };
    }
}
