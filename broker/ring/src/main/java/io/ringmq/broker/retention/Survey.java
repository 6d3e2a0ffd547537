package io.ringmq.broker.retention;

import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the leader has last found on the ring's disks.
 *
 * @param topics the largest topics, in descending order of their held bytes
 * @param bytes the size of all topics, and likewise {@code heldBytes}
 * @param growing the topics whose held bytes grow, the fastest first
 */
public record Survey(List<TopicStorage> topics, long bytes, long heldBytes, List<Growth> growing) {
    public static final Survey NONE = new Survey(List.of(), 0, 0, List.of());

    static final int MAX_TOPICS = 1_000;

    /** A backlog that is younger than this counts as if it had taken this long. */
    private static final long MIN_AGE_MS = TimeUnit.MINUTES.toMillis(1);

    /** Such a backlog is not projected below this size. */
    private static final long MIN_YOUNG_BYTES = 1 << 20;

    /** A connected group that lags by less is taken to keep up. */
    private static final long BEHIND_MS = TimeUnit.MINUTES.toMillis(10);

    /**
     * The mean growth of a backlog since its oldest message.
     *
     * @param forMs the time after which it stops growing, because its messages age out
     */
    public record Growth(String topic, Holder holder, double bytesPerMs, long forMs) {}

    /**
     * Returns when the ring will be full, or null if it will not.
     *
     * @param disk the {@linkplain RingDisks#deciding deciding} disk
     */
    StorageBody.@Nullable Forecast forecast(DiskReport disk) {
        double freeBytes =
                Math.max(0, disk.untilFullBytes() + Math.max(0, disk.log().sizeBytes() - heldBytes));
        double bytesPerMs = growing.stream().mapToDouble(Growth::bytesPerMs).sum();
        List<Growth> byEnd =
                growing.stream().sorted(Comparator.comparingLong(Growth::forMs)).toList();
        for (Growth next : disk.diskBytes() == 0 ? List.<Growth>of() : byEnd) {
            if (freeBytes <= bytesPerMs * next.forMs) {
                Growth fastest = growing.stream()
                        .filter(each -> each.forMs >= next.forMs)
                        .findFirst()
                        .orElseThrow();
                return new StorageBody.Forecast((long) (freeBytes / bytesPerMs), fastest.topic, fastest.holder);
            }
            freeBytes -= next.bytesPerMs * next.forMs;
            bytesPerMs -= next.bytesPerMs;
        }
        return null;
    }

    /** Collects a survey, in bounded memory. Not thread-safe. */
    static final class Builder {
        private static final Comparator<TopicStorage> BY_SIZE = Comparator.comparingLong(TopicStorage::heldBytes)
                .thenComparingLong(TopicStorage::bytes)
                .thenComparing(TopicStorage::topic);

        private final NavigableSet<TopicStorage> topics = new TreeSet<>(BY_SIZE);
        private final NavigableSet<Growth> growing =
                new TreeSet<>(Comparator.comparingDouble(Growth::bytesPerMs).thenComparing(Growth::topic));
        private final Map<String, Long> earlierHeldBytes;
        private long bytes;
        private long heldBytes;

        /** @param earlier a survey from a while ago, which tells a group that falls behind from one that only lags */
        Builder(Survey earlier) {
            earlierHeldBytes =
                    earlier.topics.stream().collect(Collectors.toMap(TopicStorage::topic, TopicStorage::heldBytes));
        }

        /**
         * Adds a topic.
         *
         * @param idleMs the age of its newest message
         * @param reservedMs the age at which messages that nobody needs are deleted
         * @param retentionMs the age at which all are
         */
        void add(TopicStorage topic, long idleMs, long reservedMs, long retentionMs) {
            bytes += topic.bytes();
            heldBytes += topic.heldBytes();
            addBounded(topics, topic);
            Holder holder = topic.holders().isEmpty() ? null : topic.holders().get(0);
            if (holder != null && grows(topic, holder, idleMs)) {
                long lifeMs = holder.kind().needsMessages() ? retentionMs : Math.min(retentionMs, reservedMs);
                addBounded(
                        growing,
                        new Growth(
                                topic.topic(),
                                holder,
                                (double) holder.bytes() / Math.max(MIN_AGE_MS, holder.ageMs()),
                                Math.max(0, lifeMs - holder.ageMs())));
            }
        }

        private boolean grows(TopicStorage topic, Holder holder, long idleMs) {
            return (holder.ageMs() >= MIN_AGE_MS || holder.bytes() >= MIN_YOUNG_BYTES)
                    && idleMs <= Math.max(MIN_AGE_MS, holder.ageMs() / 2)
                    && switch (holder.kind()) {
                        case CONNECTED ->
                            holder.ageMs() >= BEHIND_MS
                                    && topic.heldBytes() > earlierHeldBytes.getOrDefault(topic.topic(), Long.MAX_VALUE);
                        case DELAYED, RETENTION -> false;
                        default -> true;
                    };
        }

        private static <T> void addBounded(NavigableSet<T> largest, T item) {
            largest.add(item);
            if (largest.size() > MAX_TOPICS) {
                largest.pollFirst();
            }
        }

        Survey build() {
            return new Survey(
                    List.copyOf(topics.descendingSet()), bytes, heldBytes, List.copyOf(growing.descendingSet()));
        }
    }
}
