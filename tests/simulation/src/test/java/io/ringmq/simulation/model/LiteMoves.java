package io.ringmq.simulation.model;

import io.ringmq.simulation.model.LiteHistory.Request;
import io.ringmq.simulation.model.QueueModel.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests that may move one group in its lite topics. */
public final class LiteMoves {
    /** What a request may do. */
    public enum Kind {
        /** A subscription, an eviction or an unsubscription that may go back to the start. It leaves a batch in flight. */
        REWIND,
        /** A subscription that may start at any offset. It leaves a batch in flight. */
        START,
        /** A reset to the start. */
        RESET_TO_START,
        /** A reset to any offset. */
        RESET,
        /** A deletion of the group. */
        DELETION;

        private boolean discardsBatches() {
            return this != REWIND && this != START;
        }
    }

    /** One request. Offsets are those of the parent. */
    public static final class Move {
        public final Request request;
        private final Kind kind;
        private final @Nullable String ring;
        private final @Nullable String name;
        private long finishedBefore;
        private long unfinishedFrom = Long.MAX_VALUE;

        private Move(Kind kind, @Nullable String ring, @Nullable String name, Request request) {
            this.kind = kind;
            this.ring = ring;
            this.name = name;
            this.request = request;
        }

        /** Records that a reset has succeeded, with the offsets between which it has left the group. */
        public void succeeded(long lowestOffset, long highestOffset) {
            finishedBefore = lowestOffset;
            unfinishedFrom = highestOffset;
            request.ended(true);
        }
    }

    private final LiteHistory history;
    private final List<Move> moves = new ArrayList<>();

    LiteMoves(LiteHistory history) {
        this.history = history;
    }

    /**
     * Records the beginning of a request.
     *
     * @param ring null for all rings
     * @param name null for all lite topics
     */
    public Move begin(Kind kind, @Nullable String ring, @Nullable String name) {
        Move move = new Move(kind, ring, name, history.begin());
        moves.add(move);
        return move;
    }

    private Stream<Move> of(String ring, String name) {
        return moves.stream()
                .filter(move ->
                        (move.ring == null || move.ring.equals(ring)) && (move.name == null || move.name.equals(name)));
    }

    private Stream<Move> of(Stored message) {
        return of(message.queue().ring(), history.send(message.text()).name());
    }

    boolean mayHaveMoved(String ring, String name, long fromMs, long toMs) {
        return of(ring, name).anyMatch(move -> move.request.overlaps(fromMs, toMs));
    }

    boolean mayHaveDiscarded(String ring, String name, long fromMs, long toMs) {
        return of(ring, name).anyMatch(move -> move.kind.discardsBatches() && move.request.overlaps(fromMs, toMs));
    }

    boolean mayBeDeleted(long fromMs, long toMs) {
        return moves.stream().anyMatch(move -> move.kind == Kind.DELETION && move.request.overlaps(fromMs, toMs));
    }

    boolean mayHaveSkipped(Stored message, long fromMs, long toMs) {
        return of(message)
                .anyMatch(move ->
                        (move.kind == Kind.START || move.kind == Kind.RESET) && move.request.overlaps(fromMs, toMs));
    }

    /** Returns the time since which the group must have consumed a message: that of its send, or of a reset before it. */
    long dueSinceMs(Stored message) {
        Restores restores = history.context.restores();
        return of(message)
                .filter(move -> message.offset() >= move.unfinishedFrom)
                .map(move -> move.request)
                .filter(reset -> !restores.mayHaveLost(message.queue().ring(), reset.beganMs, reset.endedMs)
                        && !mayBeDeleted(reset.beganMs, LiteHistory.NEVER))
                .mapToLong(reset -> reset.beganMs)
                .reduce(history.send(message.text()).request().beganMs, Math::max);
    }

    /** Like {@link #mayHaveSkipped}, but leaves out the resets that are known to have stopped before the message. */
    boolean mayStaySkipped(Stored message, long sinceMs) {
        return of(message)
                .anyMatch(move -> (move.kind == Kind.START || move.kind == Kind.RESET)
                        && move.request.endedMs >= sinceMs
                        && message.offset() < move.unfinishedFrom);
    }

    /** Returns whether a reset had skipped a message by the beginning of an interval, and nothing can have undone that. */
    boolean hasSkipped(Stored message, long fromMs, long toMs) {
        long sentMs = history.send(message.text()).request().beganMs;
        return of(message)
                .anyMatch(reset -> message.offset() < reset.finishedBefore
                        && reset.request.hasSucceededBy(fromMs)
                        && reset.request.endedMs >= sentMs
                        && of(message)
                                .noneMatch(other ->
                                        !other.equals(reset) && other.request.overlaps(reset.request.beganMs, toMs)));
    }
}
