package io.ringmq.simulation.check;

import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.Topic;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.simulation.model.LiteCursors;
import io.ringmq.simulation.model.LossModel.Need;
import io.ringmq.store.state.StateStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Who needs the messages of a topic, at one moment of a state. It shares no code with the product's package {@code retention}. */
final class TopicProgress {
    private static final String HANDLED = GroupNames.SYSTEM_PREFIX + "HANDLED";

    final String name;
    final int id;
    final TopicConfig config;

    /** The start of each queue that the ring has decided, and the first offset that this replica has. */
    final Map<Integer, Long> starts = new TreeMap<>();

    final Map<Integer, Long> firsts = new TreeMap<>();
    final @Nullable LiteCursors lite;

    private final Map<Integer, List<Claim>> claims = new HashMap<>();

    /** The groups and queues that have an offset. */
    private final Set<List<Object>> offsets = new HashSet<>();

    private @Nullable LiteCursors earlier;

    private record Claim(String group, Need need, LongPredicate isOpen) {}

    /**
     * The groups that a state does not list by itself.
     *
     * @param expired the names of those that have ever expired
     * @param connected those that have members
     * @param subscribed those that read the topic, and may have no offsets in it
     */
    record Groups(
            Collection<String> expired, Set<String> connected, Set<String> subscribed, Set<String> broadcasting) {}

    TopicProgress(SharedState state, StateStore store, String name, Groups known) {
        this.name = name;
        Topic topic = Objects.requireNonNull(state.find(name));
        id = topic.id();
        config = topic.config();
        lite = topic.isParent() ? new LiteCursors(BudgetsAndKeys.stored(store), id) : null;
        Set<String> groups = groups(state, known);
        for (int queueId : state.usedQueues(name)) {
            starts.put(queueId, state.queues().start(name, queueId));
            firsts.put(queueId, config.compacted() ? state.firstInLog(name, queueId) : state.minOffset(name, queueId));
            List<Claim> ofQueue = new ArrayList<>();
            for (String group : groups) {
                boolean hasExpired = !state.hasProgress(group, name)
                        && !known.connected.contains(group)
                        && (state.hasExpired(group, name) || (TopicNames.isRetry(name) && isGone(state, group)));
                if (state.storedOffset(group, name, queueId) >= 0) {
                    offsets.add(List.of(group, queueId));
                }
                ofQueue.add(new Claim(
                        group, hasExpired ? Need.EXPIRED : Need.UNFINISHED, unfinished(state, group, queueId)));
            }
            known.broadcasting.forEach(group -> ofQueue.add(new Claim(group, Need.RECENT, any -> true)));
            boolean hasGroups =
                    !ofQueue.isEmpty() || (lite != null && !lite.needs(0).isEmpty());
            Stream.ofNullable(ownClaim(state, queueId, hasGroups)).forEach(ofQueue::add);
            claims.put(queueId, ofQueue);
        }
    }

    /** Returns the groups whose progress is offsets. */
    private Set<String> groups(SharedState state, Groups known) {
        Set<String> groups = new TreeSet<>(state.groupsConsuming(name));
        groups.addAll(known.subscribed);
        known.expired.stream().filter(group -> state.hasExpired(group, name)).forEach(groups::add);
        if (TopicNames.isRetry(name)) {
            String owner = TopicNames.groupOfRetry(name);
            groups.addAll(state.group(owner) != null || isGone(state, owner) ? Set.of(owner) : Set.of());
        }
        groups.removeIf(group -> SystemTopics.isSystemGroup(group)
                || (lite != null && lite.needs(0).containsKey(group)));
        return groups;
    }

    private static boolean isGone(SharedState state, String group) {
        return !state.groupsWithOffsets().contains(group) && state.expired().contains(group);
    }

    private LongPredicate unfinished(SharedState state, String group, int queueId) {
        long committed = state.storedOffset(group, name, queueId);
        long resumed = committed < 0 && state.hasExpired(group, name) ? state.nextOffset(group, name, queueId) : 0;
        PopProgress popped = state.popProgress(group, name, queueId);
        // The first offset also stands for a queue in which an expired group had no offset.
        long end = LongStream.of(
                        committed,
                        resumed > state.minOffset(name, queueId) ? resumed : 0,
                        popped == null ? 0 : popped.endOffset())
                .reduce(0, Math::max);
        Set<Long> inFlight =
                popped == null ? Set.of() : popped.offsetsInFlight().boxed().collect(Collectors.toSet());
        return offset -> offset >= end || inFlight.contains(offset);
    }

    /** Returns the claim that follows from the kind of the topic, if there is one. */
    private @Nullable Claim ownClaim(SharedState state, int queueId, boolean hasGroups) {
        if (name.equals(SystemTopics.SCHEDULE)) {
            long delivered = state.storedOffset(SystemTopics.SCHEDULE_GROUP, name, queueId);
            return new Claim("its delay level", Need.UNFINISHED, offset -> offset >= delivered);
        }
        if (TopicNames.isDeadLetter(name)) {
            String owner = name.substring(TopicNames.DLQ_PREFIX.length());
            return new Claim(owner, isGone(state, owner) ? Need.EXPIRED : Need.UNFINISHED, unhandled(state, queueId));
        }
        if (!hasGroups && name.equals(SystemTopics.TRANSACTION_CHECK_EXCEEDED)) {
            return new Claim(Holder.NOBODY, Need.UNFINISHED, unhandled(state, queueId));
        }
        return hasGroups || config.compacted() || SystemTopics.isSystem(name) || TopicNames.isRetry(name)
                ? null
                : new Claim(Holder.NOBODY, Need.RECENT, any -> true);
    }

    /** Reads the marks of ADR 0035: a floor, and slots with the number of a block and a bit for each of its 32 offsets. */
    private LongPredicate unhandled(SharedState state, int queueId) {
        long floor = state.storedOffset(HANDLED, name, queueId);
        List<Long> slots = IntStream.iterate(0, slot -> slot + 1)
                .mapToObj(slot -> state.storedOffset(HANDLED + "_" + slot, name, queueId))
                .takeWhile(slot -> slot >= 0)
                .toList();
        return offset -> offset >= floor
                && slots.stream().noneMatch(slot -> slot >>> 32 == offset / 32 && (slot >>> (offset % 32) & 1) == 1);
    }

    /** Lets no group need more of a parent than it did at an earlier moment. */
    void lowerTo(LiteCursors cursors) {
        earlier = lite == null ? null : cursors;
    }

    /** Returns what a message of a parent is to the groups that are bound to it. */
    Map<String, Need> liteNeeds(long offset) {
        Map<String, Need> needs = lite == null ? new TreeMap<>() : lite.needs(offset);
        Map<String, Need> lower = earlier == null ? Map.of() : earlier.needs(offset);
        needs.replaceAll((group, need) -> Collections.min(List.of(need, lower.getOrDefault(group, need))));
        return needs;
    }

    boolean hasOffset(String group, int queueId) {
        return offsets.contains(List.of(group, queueId));
    }

    /** Returns what a message is to each group that the ring knows, and to whoever else it is kept for. */
    Map<String, Need> needs(int queueId, long offset) {
        Map<String, Need> needs = liteNeeds(offset);
        for (Claim claim : claims.getOrDefault(queueId, List.of())) {
            needs.merge(
                    claim.group,
                    claim.isOpen.test(offset) ? claim.need : Need.FINISHED,
                    BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
        return needs;
    }
}
