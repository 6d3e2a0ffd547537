package io.ringmq.broker.metrics;

import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.retention.Survey;
import io.ringmq.broker.state.Losses;
import io.ringmq.broker.state.SharedState;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.StorageBody.Forecast;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.server.http.Samples;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/** Reports what fills a ring's disks, and what the ring has lost. */
final class StorageMetrics {
    private static final Owner OTHERS = new Owner(SeriesSelector.OTHER, SeriesSelector.OTHER, SeriesSelector.OTHER);

    private final SharedState state;
    private final RetentionFeature retention;

    /** The labels of a series. The kind is that of a holder, or empty. */
    private record Owner(String topic, String group, String kind) {
        static Owner of(String topic, Holder holder) {
            return new Owner(topic, holder.group(), holder.kind().label());
        }

        Samples label(Samples samples) {
            return samples.with("topic", topic).with("consumer_group", group);
        }
    }

    StorageMetrics(SharedState state, RetentionFeature retention) {
        this.state = state;
        this.retention = retention;
    }

    void collect(Samples samples, SeriesSelector names, boolean leads) {
        replica(samples);
        if (leads) {
            Survey survey = retention.survey();
            topics(samples, names, survey);
            holders(samples, names, survey);
            forecast(samples, names);
            losses(samples, names);
        }
    }

    private void replica(Samples samples) {
        samples.with("storage_type", "local")
                .with("storage_medium", "disk")
                .gauge("rocketmq_storage_size_bytes", "Size of the log and the packs.", retention.storedBytes());
        samples.gauge(
                "ringmq_store_pack_bytes",
                "Compressed size of the packs, which hold the needed messages of deleted segments.",
                state.packs().sizeBytes());
        samples.counter(
                "ringmq_store_moved_bytes_total",
                "Uncompressed size of the messages that were written into packs.",
                retention.copiedBytes());
        samples.gauge(
                "ringmq_store_packs_failing",
                "Whether this replica cannot write or repair a pack.",
                retention.problem() != null);
    }

    private void topics(Samples samples, SeriesSelector names, Survey survey) {
        List<TopicStorage> ranked = survey.topics().stream()
                .sorted(Comparator.comparing((TopicStorage topic) -> !isRefused(topic))
                        .thenComparingLong(topic -> -topic.bytes()))
                .toList();
        SeriesSelector.Split<TopicStorage> split = names.split(ranked, TopicStorage::topic, topic -> "");
        long bytes = survey.bytes();
        long heldBytes = survey.heldBytes();
        for (TopicStorage topic : split.named()) {
            topic(samples.with("topic", topic.topic()), topic.bytes(), topic.heldBytes(), isRefused(topic) ? 1 : 0);
            bytes -= topic.bytes();
            heldBytes -= topic.heldBytes();
        }
        long refused = split.others().stream().filter(this::isRefused).count();
        topic(samples.with("topic", SeriesSelector.OTHER), bytes, heldBytes, refused);
    }

    private boolean isRefused(TopicStorage topic) {
        return retention.refusal(topic.topic()) != null;
    }

    private static void topic(Samples samples, long bytes, long heldBytes, long refused) {
        samples.gauge("ringmq_topic_bytes", "Uncompressed size of a topic's messages on each replica.", bytes);
        samples.gauge("ringmq_topic_held_bytes", "The part of that size which a full disk does not free.", heldBytes);
        samples.gauge(
                "ringmq_topic_refused",
                "Whether sends to a topic are refused, because of full disks or its size limit.",
                refused);
    }

    private static void holders(Samples samples, SeriesSelector names, Survey survey) {
        Map<Owner, Long> bytes = new HashMap<>();
        for (TopicStorage topic : survey.topics()) {
            topic.holders().forEach(holder -> bytes.merge(Owner.of(topic.topic(), holder), holder.bytes(), Math::max));
        }
        largest(
                bytes,
                names,
                (owner, held) -> owner.label(samples)
                        .with("holder", owner.kind)
                        .gauge(
                                "ringmq_holder_bytes",
                                "What a topic keeps for each of its five largest holders, which may share messages.",
                                held));
    }

    private void forecast(Samples samples, SeriesSelector names) {
        Forecast forecast = retention.forecast();
        Owner cause = forecast == null || names.limit() == 0 ? OTHERS : Owner.of(forecast.topic(), forecast.holder());
        cause.label(samples)
                .with("holder", cause.kind)
                .gauge(
                        "ringmq_disk_full_in_seconds",
                        "Time until the held messages fill the disks, or +Inf. The labels name what grows fastest.",
                        forecast == null ? Double.POSITIVE_INFINITY : forecast.fullInMs() / 1e3);
    }

    private void losses(Samples samples, SeriesSelector names) {
        Losses losses = state.retention().losses();
        for (LossBody.Reason reason : LossBody.Reason.values()) {
            samples.with("reason", reason.label())
                    .counter(
                            "ringmq_lost_messages_total",
                            "Messages that were deleted while they were needed, counted once for each group.",
                            losses.total(reason));
        }
        Map<Owner, Long> messages = new HashMap<>();
        for (LossBody loss : losses.list()) {
            Owner owner = loss.group().equals(LossBody.OTHERS) ? OTHERS : new Owner(loss.topic(), loss.group(), "");
            messages.merge(owner, loss.messages(), Long::sum);
        }
        largest(
                messages,
                names,
                (owner, lost) -> owner.label(samples)
                        .gauge("ringmq_undismissed_lost_messages", "Lost messages that nobody has dismissed.", lost));
    }

    /** Reports the largest values, and the sum of the rest. */
    private static void largest(Map<Owner, Long> values, SeriesSelector names, ObjLongConsumer<Owner> report) {
        SeriesSelector.Split<Map.Entry<Owner, Long>> split = names.split(
                values.entrySet().stream()
                        .sorted(Map.Entry.<Owner, Long>comparingByValue().reversed())
                        .toList(),
                value -> value.getKey().topic,
                value -> value.getKey().group);
        split.named().forEach(value -> report.accept(value.getKey(), value.getValue()));
        report.accept(
                OTHERS, split.others().stream().mapToLong(Map.Entry::getValue).sum());
    }
}
