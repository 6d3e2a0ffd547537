package io.ringmq.client.admin;

import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.cluster.LossRules.Total;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;

/**
 * The messages of a topic that the rings have deleted for one reason before a group had finished them.
 *
 * @param group as in {@link Backlog}; or {@code *}, like the topic, for the losses beyond those that a ring records one by one
 * @param reason {@code retention}, {@code default-retention}, {@code size-limit}, {@code purge}, {@code lite-expiration}, {@code
 *     disk-full} or {@code before-upgrade}
 * @param firstAt the time of the first loss since the last dismissal
 * @param sequences the number of the latest loss by ring name, by which a dismissal spares later ones
 */
public record Loss(
        String group,
        String topic,
        String reason,
        long messages,
        Instant firstAt,
        Instant lastAt,
        Map<String, Long> sequences) {
    public Loss {
        sequences = Map.copyOf(sequences);
    }

    static Loss of(Total total) {
        return new Loss(
                total.group(),
                total.topic(),
                total.reason().label(),
                total.messages(),
                Instant.ofEpochMilli(total.firstMs()),
                Instant.ofEpochMilli(total.lastMs()),
                total.sequences());
    }

    Total toTotal() {
        return new Total(
                group,
                topic,
                Reason.valueOf(reason.toUpperCase(Locale.ROOT).replace('-', '_')),
                messages,
                firstAt.toEpochMilli(),
                lastAt.toEpochMilli(),
                sequences);
    }
}
