package io.ringmq.client.reader;

import io.ringmq.client.call.Answers;
import io.ringmq.client.internal.Internal;
import io.ringmq.remoting.body.MessageQueue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a reader whose positions are committed by steps. After a step that has failed, the reader goes back to its group's
 * offsets, and no step is taken for what it had polled before. Thread-safe.
 */
@Internal
public final class GroupProgress {
    private final ReaderRequests requests;
    private final ReadAhead readAhead;
    private final AtomicBoolean stepping = new AtomicBoolean();

    /** How often the reader was to go back, and how often it had been by the last time that it did. */
    private final AtomicLong rewindsDue = new AtomicLong();

    private volatile long rewindsDone;

    private final AtomicLong resetsSeen = new AtomicLong();
    private final AtomicLong marks = new AtomicLong();

    /** The number of the latest mark that a step has stored. */
    private volatile long storedMark;

    /** How far a step moves the group in a queue. */
    public record Move(long from, long to) {}

    GroupProgress(ReaderRequests requests, ReadAhead readAhead) {
        this.requests = requests;
        this.readAhead = readAhead;
    }

    /** After a reset of the group the positions do not tell what was polled, so it counts as a step that has failed. */
    Mark mark() {
        Mark mark = new Mark(rewindsDone, readAhead.positions());
        long resets = readAhead.resets();
        if (resetsSeen.getAndSet(resets) != resets) {
            rewind();
        }
        return mark;
    }

    void rewind() {
        rewindsDue.incrementAndGet();
    }

    boolean isRewindDue() {
        return rewindsDue.get() != rewindsDone;
    }

    void rewindIfDue() {
        long due = rewindsDue.get();
        if (due != rewindsDone) {
            readAhead.seek(Answers.await(Sources.forEach(
                    readAhead.queues(),
                    queue -> requests.stored(queue, () -> CompletableFuture.completedFuture(known(queue))))));
            rewindsDone = due;
        }
    }

    private long known(MessageQueue queue) {
        return requests.known().getOrDefault(queue, 0L);
    }

    /** The positions of a reader at one moment. */
    public final class Mark {
        private final long number = marks.incrementAndGet();
        private final long rewinds;
        private final Map<MessageQueue, Long> positions;

        private Mark(long rewinds, Map<MessageQueue, Long> positions) {
            this.rewinds = rewinds;
            this.positions = positions;
        }

        public String group() {
            return requests.group();
        }

        /** All queues of the reader. */
        public Set<MessageQueue> queues() {
            return positions.keySet();
        }

        /**
         * Begins the step, which has to {@link #end}.
         *
         * @return the queues in which the reader has moved; null if it has gone back since, or is about to
         * @throws IllegalStateException if another step of the reader is under way, or has stored a later mark
         */
        public @Nullable Map<MessageQueue, Move> begin() {
            if (!stepping.compareAndSet(false, true)) {
                throw new IllegalStateException(
                        "another step with the progress of this reader is under way; wait for its result");
            }
            if (rewinds != rewindsDue.get()) {
                return null;
            }
            Map<MessageQueue, Move> moves = new LinkedHashMap<>();
            positions.forEach((queue, position) -> {
                if (position != known(queue)) {
                    moves.put(queue, new Move(known(queue), position));
                }
            });
            if (number < storedMark && !moves.isEmpty()) {
                stepping.set(false);
                throw new IllegalStateException(
                        "another step has stored later progress of this reader; commit steps in the order in which they took the progress");
            }
            return moves;
        }

        /** Ends the step that has begun. */
        public void end(boolean committed) {
            if (committed) {
                requests.known().putAll(positions);
                storedMark = Math.max(storedMark, number);
            } else {
                rewind();
            }
            stepping.set(false);
        }
    }
}
