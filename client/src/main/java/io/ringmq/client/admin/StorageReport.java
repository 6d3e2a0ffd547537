package io.ringmq.client.admin;

import io.ringmq.remoting.cluster.StorageRules;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * What fills the disks of the rings.
 *
 * @param topics sorted by name
 * @param unknownRings the rings that are missing from all sizes, because they have not responded or their leader runs
 *     release 0.4 or earlier
 */
public record StorageReport(List<TopicStorage> topics, List<String> unknownRings) {
    public StorageReport {
        topics = List.copyOf(topics);
        unknownRings = List.copyOf(unknownRings);
    }

    /**
     * The messages of a topic on one replica of each ring. Sizes are uncompressed, and leave out the archive and the rows
     * of a compacted topic.
     *
     * @param bytes the size of the messages that consumers can get
     * @param heldBytes the part of that size which a full disk does not free
     * @param holders those that hold the most, in descending order
     * @param refusals why sends to the topic are refused, by the name of the ring that refuses them
     */
    public record TopicStorage(
            String topic, long bytes, long heldBytes, List<Holder> holders, Map<String, String> refusals) {}

    /**
     * Somebody for whom the rings keep messages. Several holders can share the same bytes.
     *
     * @param group as in {@link Backlog}
     * @param state as in {@link Backlog}; or {@code transactions} for those that were given up, {@code delayed} for messages
     *     at a delay level, or {@code retention} for messages that wait to be archived
     * @param age the age of the oldest of the messages
     * @param cure a phrase that says how an operator can free them
     */
    public record Holder(String group, String state, long bytes, Duration age, String cure) {}

    static StorageReport of(StorageRules.Report report) {
        return new StorageReport(report.topics().stream().map(StorageReport::of).toList(), report.unknownRings());
    }

    private static TopicStorage of(StorageRules.Total total) {
        List<Holder> holders = total.holders().stream()
                .map(holder -> new Holder(
                        holder.group(),
                        holder.kind().label(),
                        holder.bytes(),
                        Duration.ofMillis(holder.ageMs()),
                        holder.cure(total.topic())))
                .toList();
        return new TopicStorage(
                total.topic(),
                total.bytes(),
                total.heldBytes(),
                holders,
                Collections.unmodifiableMap(total.refusals()));
    }
}
