package io.ringmq.broker.retention;

import io.ringmq.remoting.body.Holder.Kind;
import io.ringmq.remoting.body.LossBody;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;

/**
 * Bounds the work on a topic with very many groups and queues, which would grow with their product. The needs beyond the limit are merged into
 * one of each kind, whose group is {@link LossBody#OTHERS}. They keep the same messages.
 */
final class NeedLimit {
    /** The most pairs of a need and a queue that are examined one by one. */
    static final int MAX_PAIRS = 1_000_000;

    private NeedLimit() {}

    /**
     * Returns the needs within the limit. Those that are furthest behind in the queue with the largest backlog keep their names.
     *
     * @param first gives the offset of the first message, by queue id
     * @param end gives the offset after the last message
     */
    static List<Need> apply(List<Need> needs, int[] queueIds, IntToLongFunction first, IntToLongFunction end) {
        if ((long) needs.size() * queueIds.length <= MAX_PAIRS) {
            return needs;
        }
        IntToLongFunction earliest = earliest(needs, first);
        int fullest = Arrays.stream(queueIds)
                .mapToObj(queueId -> Map.entry(
                        queueId,
                        end.applyAsLong(queueId) - Math.max(first.applyAsLong(queueId), earliest.applyAsLong(queueId))))
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
        List<Need> sorted = needs.stream()
                .map(need -> Map.entry(need, need.from().applyAsLong(fullest)))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
        List<Need> limited = new ArrayList<>(sorted.subList(0, MAX_PAIRS / queueIds.length));
        Map<Kind, List<Need>> others = new EnumMap<>(Kind.class);
        for (Need need : sorted.subList(limited.size(), sorted.size())) {
            others.computeIfAbsent(need.kind(), _ -> new ArrayList<>()).add(need);
        }
        others.forEach((kind, merged) -> limited.add(
                merged.size() == 1 ? merged.getFirst() : new Need(LossBody.OTHERS, kind, earliest(merged, first))));
        return limited;
    }

    /**
     * A group without an offset in a queue needs its first message, which ends the search. The work therefore grows with the stored offsets.
     * Broadcasting groups share one function.
     */
    private static IntToLongFunction earliest(List<Need> needs, IntToLongFunction first) {
        List<IntToLongFunction> starts =
                needs.stream().map(Need::from).distinct().toList();
        return queueId -> {
            long floor = first.applyAsLong(queueId);
            long earliest = Long.MAX_VALUE;
            for (int i = 0; i < starts.size() && earliest > floor; i++) {
                earliest = Math.min(earliest, starts.get(i).applyAsLong(queueId));
            }
            return earliest;
        };
    }
}
