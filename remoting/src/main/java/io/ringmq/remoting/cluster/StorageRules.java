package io.ringmq.remoting.cluster;

import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.body.StorageBody.Forecast;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.remoting.header.ListPages;
import io.ringmq.remoting.header.StorageHeaders.DescribeStorageHeader;
import io.ringmq.remoting.header.StorageHeaders.PurgeTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which all tools find out what fills the disks of the rings, and purge a topic. A parameter {@code ring} sends a request to one
 * ring, and throws for the failures that the caller does not accept.
 */
public final class StorageRules {
    /** A ring skips a purge if a group has just joined the topic or moved back in it, so the next attempt need not wait. */
    private static final int PURGE_ATTEMPTS = 5;

    /**
     * A topic's messages on one replica of each ring that has answered. See {@link TopicStorage} for the sizes.
     *
     * @param holders in descending order of their bytes. Each ring names only those that hold the most
     * @param refusals why sends to the topic are refused, by the name of the ring that refuses them
     */
    public record Total(String topic, long bytes, long heldBytes, List<Holder> holders, Map<String, String> refusals) {}

    /**
     * What fills the disks of several rings.
     *
     * @param topics sorted by name
     * @param forecasts by ring name, for the rings that will refuse sends if their backlogs keep growing
     * @param unknownRings the rings that are missing from the totals, which must not be taken for empty
     */
    public record Report(List<Total> topics, Map<String, Forecast> forecasts, List<String> unknownRings) {}

    private StorageRules() {}

    /**
     * Reads all pages from one ring. Returns empty if the ring does not answer, refuses, or does not know the request.
     *
     * @param topic null for all topics that have messages. The result has no topic if the ring lacks this one
     */
    public static Optional<StorageBody> read(@Nullable String topic, UnaryOperator<Command> ring) {
        Command request = Command.request(RequestCode.DESCRIBE_STORAGE, new DescribeStorageHeader(topic));
        List<TopicStorage> topics = new ArrayList<>();
        long logEnd = Long.MAX_VALUE;
        Forecast forecast = null;
        for (String after = ListPages.START; after != null; ) {
            Command response = ring.apply(ListPages.after(request, after));
            if (response.code() == ResponseCode.TOPIC_NOT_EXIST) {
                return Optional.of(new StorageBody(0, List.of(), null));
            }
            if (response.code() != ResponseCode.SUCCESS) {
                return Optional.empty();
            }
            StorageBody page = StorageBody.decode(response.body());
            topics.addAll(page.topics());
            logEnd = Math.min(logEnd, page.logEnd());
            forecast = page.forecast();
            after = ListPages.next(response);
        }
        return Optional.of(new StorageBody(logEnd, topics, forecast));
    }

    /** Adds up what {@link #read} has returned, by ring name. */
    public static Report totals(Map<String, Optional<StorageBody>> rings) {
        Map<String, Map<String, TopicStorage>> byTopic = new TreeMap<>();
        Map<String, Forecast> forecasts = new TreeMap<>();
        List<String> unknown = new ArrayList<>();
        new TreeMap<>(rings)
                .forEach((ring, answer) -> answer.ifPresentOrElse(
                        body -> {
                            body.topics()
                                    .forEach(topic -> byTopic.computeIfAbsent(topic.topic(), any -> new TreeMap<>())
                                            .put(ring, topic));
                            forecasts.compute(ring, (same, none) -> body.forecast());
                        },
                        () -> unknown.add(ring)));
        Map<String, String> names = BacklogRules.namesById(byTopic.values().stream()
                .flatMap(parts -> parts.values().stream())
                .flatMap(part -> part.holders().stream())
                .map(Holder::group));
        List<Total> topics = new ArrayList<>();
        byTopic.forEach((topic, parts) -> topics.add(total(topic, parts, names)));
        return new Report(topics, forecasts, unknown);
    }

    private static Total total(String topic, Map<String, TopicStorage> byRing, Map<String, String> namesById) {
        Map<String, Holder> holders = new TreeMap<>();
        Map<String, String> refusals = new TreeMap<>();
        byRing.forEach((ring, part) -> {
            refusals.compute(ring, (same, none) -> part.refusal());
            for (Holder holder : part.holders()) {
                String group = namesById.getOrDefault(holder.group(), holder.group());
                // A group can be connected in one ring, and stopped or expired in another.
                boolean isGroup = holder.kind().compareTo(Holder.Kind.EXPIRED) <= 0;
                holders.merge(
                        isGroup ? group : group + " " + holder.kind(),
                        new Holder(group, holder.kind(), holder.bytes(), holder.ageMs()),
                        StorageRules::sum);
            }
        });
        return new Total(
                topic,
                byRing.values().stream().mapToLong(TopicStorage::bytes).sum(),
                byRing.values().stream().mapToLong(TopicStorage::heldBytes).sum(),
                holders.values().stream()
                        .sorted(Comparator.comparingLong(Holder::bytes).reversed())
                        .toList(),
                refusals);
    }

    private static Holder sum(Holder one, Holder other) {
        return new Holder(
                one.group(),
                BinaryOperator.<Holder.Kind>minBy(Comparator.naturalOrder()).apply(one.kind(), other.kind()),
                one.bytes() + other.bytes(),
                Math.max(one.ageMs(), other.ageMs()));
    }

    /**
     * Deletes a topic's messages in one ring, and returns the ring's last response. It is safe to repeat.
     *
     * @param logEnd the ring's {@link StorageBody#logEnd}, read before the loss was listed. Later messages stay
     */
    public static Command purge(String topic, long logEnd, UnaryOperator<Command> ring) {
        Command request = Command.request(RequestCode.PURGE_TOPIC, new PurgeTopicHeader(topic, logEnd));
        Command response = ring.apply(request);
        for (int attempt = 1; attempt < PURGE_ATTEMPTS && response.code() == ResponseCode.SYSTEM_BUSY; attempt++) {
            response = ring.apply(request);
        }
        return response;
    }
}
