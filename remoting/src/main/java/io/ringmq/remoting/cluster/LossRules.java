package io.ringmq.remoting.cluster;

import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.header.StorageHeaders.DismissLossesHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The rules by which all tools read and dismiss the losses that the rings have recorded. */
public final class LossRules {
    /**
     * The messages of a topic that a group has lost for one reason, in all rings that have answered. See {@link LossBody}.
     *
     * @param sequences the sequence number of the latest loss, by ring name
     */
    public record Total(
            String group,
            String topic,
            Reason reason,
            long messages,
            long firstMs,
            long lastMs,
            Map<String, Long> sequences) {
        /** Returns whether this is a loss of a group, under its name or its id as an expired group, and of a topic. Null stands for any. */
        public boolean isOf(@Nullable String ofGroup, @Nullable String ofTopic) {
            return (ofGroup == null || group.equals(ofGroup) || group.equals(GroupNames.expiredId(ofGroup)))
                    && (ofTopic == null || topic.equals(ofTopic));
        }

        private Total plus(Total other) {
            Map<String, Long> all = new TreeMap<>(sequences);
            other.sequences.forEach((ring, sequence) -> all.merge(ring, sequence, Math::max));
            return new Total(
                    group,
                    topic,
                    reason,
                    messages + other.messages,
                    Math.min(firstMs, other.firstMs),
                    Math.max(lastMs, other.lastMs),
                    all);
        }
    }

    /**
     * The losses of several rings.
     *
     * @param losses sorted by group, topic and reason
     * @param unknownRings the rings that are missing from the totals, which must not be taken for "no loss"
     */
    public record Report(List<Total> losses, List<String> unknownRings) {}

    private static final Comparator<Total> ORDER =
            Comparator.comparing(Total::group).thenComparing(Total::topic).thenComparing(Total::reason);

    private LossRules() {}

    /**
     * Reads the losses of one ring. Returns empty if the ring does not answer, refuses, or does not know the request.
     *
     * @param ring sends a request, and throws for the failures that the caller does not accept
     */
    public static Optional<List<LossBody>> read(UnaryOperator<Command> ring) {
        Command response = ring.apply(Command.request(RequestCode.LIST_LOSSES, Map.of()));
        return response.code() == ResponseCode.SUCCESS
                ? Optional.of(LossBody.decodeList(response.body()))
                : Optional.empty();
    }

    /** Adds up what {@link #read} has returned, by ring name. */
    public static Report totals(Map<String, Optional<List<LossBody>>> rings) {
        Map<String, String> names = BacklogRules.namesById(rings.values().stream()
                .flatMap(Optional::stream)
                .flatMap(List::stream)
                .map(LossBody::group));
        Map<Total, Total> totals = new TreeMap<>(ORDER);
        List<String> unknown = new ArrayList<>();
        new TreeMap<>(rings).forEach((ring, answer) -> {
            if (answer.isEmpty()) {
                unknown.add(ring);
            }
            for (LossBody row : answer.orElse(List.of())) {
                Total part = new Total(
                        names.getOrDefault(row.group(), row.group()),
                        row.topic(),
                        row.reason(),
                        row.messages(),
                        row.firstMs(),
                        row.lastMs(),
                        Map.of(ring, row.sequence()));
                totals.merge(part, part, Total::plus);
            }
        });
        return new Report(List.copyOf(totals.values()), unknown);
    }

    /**
     * Returns the requests that dismiss losses in one ring, which are safe to repeat. A loss that has grown since it was read stays.
     *
     * @param shown all listed losses of each group and topic that it names, because a ring dismisses them whatever their reason
     */
    public static List<Command> dismiss(String ring, Collection<Total> shown) {
        Map<Total, Long> sequences =
                new TreeMap<>(Comparator.comparing(Total::group).thenComparing(Total::topic));
        for (Total loss : shown) {
            Long sequence = loss.sequences.get(ring);
            if (sequence != null) {
                sequences.merge(loss, sequence, Math::max);
            }
        }
        return sequences.entrySet().stream()
                .map(loss -> Command.request(
                        RequestCode.DISMISS_LOSSES,
                        new DismissLossesHeader(loss.getKey().group, loss.getKey().topic, loss.getValue())))
                .toList();
    }
}
