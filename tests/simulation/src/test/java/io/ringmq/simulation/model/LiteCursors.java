package io.ringmq.simulation.model;

import static io.ringmq.simulation.model.LiteRecount.varint;
import static io.ringmq.simulation.model.LiteRecount.varints;
import static io.ringmq.simulation.model.StoredState.skip;
import static io.ringmq.simulation.model.StoredState.text;

import io.ringmq.simulation.model.LossModel.Need;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The progress of groups in the lite topics of one parent, read from their rows. Positions are offsets of the parent. */
public final class LiteCursors {
    /** The names of the lite topics, by the positions of their messages. */
    public final NavigableMap<Long, String> names = new TreeMap<>();

    /** The positions that stay when the start of the parent passes them. */
    public final Set<Long> kept;

    private final Map<Long, Group> groups = new TreeMap<>();

    /** A group, with its first unfinished position in each lite topic to which it has ever subscribed. */
    private record Group(String name, long start, boolean awaitsSweep, Map<String, Long> unfinished) {}

    public LiteCursors(StoredState state, int parent) {
        kept = kept(state, parent);
        long sweptChange = of(state, parent, 'P')
                .mapToLong(entry -> entry.value().getLong(41))
                .sum();
        of(state, parent, 'G').forEach(entry -> {
            ByteBuffer value = skip(entry.value(), 1);
            groups.put(
                    entry.key().getLong(5),
                    new Group(text(value), skip(value, 8).getLong(), value.getLong() > sweptChange, new HashMap<>()));
        });
        of(state, parent, 'M')
                .forEach(entry ->
                        names.put(entry.value().getLong(), entry.name().substring(5, entry.keyBytes().length - 9)));
        of(state, parent, 'N').forEach(entry -> readRow(entry.name().substring(5), skip(entry.value(), 1)));
    }

    /** Returns the positions of a parent's kept messages from its floor on. */
    private static Set<Long> kept(StoredState state, int parent) {
        long floor = retained(state, 'J', parent)
                .mapToLong(entry -> entry.value().getLong())
                .sum();
        return retained(state, 'K', parent)
                .map(entry -> entry.key().getLong(5))
                .filter(position -> position >= floor)
                .collect(Collectors.toSet());
    }

    private static Stream<StoredState.Entry> retained(StoredState state, char kind, int parent) {
        return state.of("ARCHIVE").stream()
                .filter(entry -> entry.keyBytes()[0] == kind && entry.key().getInt(1) == parent);
    }

    private static Stream<StoredState.Entry> of(StoredState state, int parent, char kind) {
        return state.of("LITE").stream().filter(entry -> entry.key().getInt() == parent && entry.keyBytes()[4] == kind);
    }

    private void readRow(String name, ByteBuffer in) {
        for (long cursors = next(in, 5).get(4); cursors > 0; cursors--) {
            List<Long> cursor = next(in, 6);
            List<Long> unusedDeliveries = varints(skip(in, 1));
            List<Long> unusedSubscribers = varints(in);
            Group group = groups.get(cursor.get(0));
            if (group != null) {
                group.unfinished.put(name, cursor.get(3) < 0 ? Long.MAX_VALUE : cursor.get(3));
            }
        }
    }

    private static List<Long> next(ByteBuffer in, int count) {
        return Stream.generate(() -> varint(in)).limit(count).toList();
    }

    /** Returns whether a reset of some group has yet to reach all rows. */
    public boolean awaitsSweep() {
        return groups.values().stream().anyMatch(Group::awaitsSweep);
    }

    /** Returns what the message at a position is to each group. A group may yet subscribe to a lite topic that it does not know. */
    public Map<String, Need> needs(long position) {
        Map<String, Need> needs = new TreeMap<>();
        String name = names.get(position);
        for (Group group : groups.values()) {
            Long unfinished = group.unfinished.get(name);
            boolean isFinished =
                    name == null || position < (unfinished == null || group.awaitsSweep ? group.start : unfinished);
            needs.put(group.name, isFinished ? Need.FINISHED : unfinished == null ? Need.RECENT : Need.UNFINISHED);
        }
        return needs;
    }
}
