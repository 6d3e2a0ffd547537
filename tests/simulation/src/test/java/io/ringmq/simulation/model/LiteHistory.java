package io.ringmq.simulation.model;

import io.ringmq.simulation.model.QueueModel.Stored;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The sends to the lite topics of one parent, which all its groups share. An acknowledged send must be stored. */
public final class LiteHistory implements Model {
    static final long NEVER = Restores.NEVER;

    /** The time after the faults, and after its failure, at which a request can no longer take effect. */
    public static final long LATE_MS = 10_000;

    /** Covers the age of the reading from which a ring derives the time of a send. */
    private static final long CLOCK_MARGIN_MS = 1_000;

    /** A request. One that has failed may still take effect, until {@link #endFailedRequests}. */
    public final class Request {
        final long beganMs = nowMs();
        long endedMs = NEVER;
        boolean succeeded;
        private long failedMs = NEVER;

        public void ended(boolean success) {
            succeeded = success;
            if (success) {
                endedMs = nowMs();
            } else {
                failedMs = nowMs();
            }
        }

        boolean overlaps(long fromMs, long toMs) {
            return beganMs <= toMs && endedMs >= fromMs;
        }

        boolean hasSucceededBy(long atMs) {
            return succeeded && endedMs <= atMs;
        }
    }

    record Send(String text, String name, Request request) {}

    final String topic;
    final ReceiveModel.Context context;
    private final long expirationMs;
    private final LongSupplier clock;
    private final Map<String, Send> sends = new LinkedHashMap<>();
    private final List<Request> open = new ArrayList<>();

    /**
     * Creates the history of a parent.
     *
     * @param expirationMs 0 if its lite topics do not expire
     */
    public LiteHistory(String topic, long expirationMs, ReceiveModel.Context context, LongSupplier clock) {
        this.topic = topic;
        this.expirationMs = expirationMs;
        this.context = context;
        this.clock = clock;
    }

    long nowMs() {
        return clock.getAsLong();
    }

    /** Records the beginning of a request. */
    Request begin() {
        Request request = new Request();
        open.add(request);
        return request;
    }

    /** Ends the requests that failed long ago, and returns whether none is left. The faults must have ended as long ago. */
    public boolean endFailedRequests() {
        open.stream()
                .filter(request -> request.failedMs <= nowMs() - LATE_MS)
                .forEach(request -> request.endedMs = nowMs());
        open.removeIf(request -> request.endedMs != NEVER);
        return open.stream().allMatch(request -> request.failedMs == NEVER);
    }

    /** Records the beginning of a send. */
    public Request sending(String text, String name) {
        Request request = begin();
        sends.put(text, new Send(text, name, request));
        return request;
    }

    boolean wasSentTo(String name, String text) {
        return sends.containsKey(text) && send(text).name.equals(name);
    }

    Send send(String text) {
        return Objects.requireNonNull(sends.get(text), text);
    }

    /** Returns the messages that a ring has in a lite topic, in order. */
    List<Stored> stored(String ring, String name) {
        return context.queues().messages(topic).stream()
                .filter(message -> message.queue().ring().equals(ring) && wasSentTo(name, message.text()))
                .toList();
    }

    List<Stored> copies(String ring, String text) {
        return context.queues().copies(topic, text).stream()
                .filter(copy -> copy.queue().ring().equals(ring))
                .toList();
    }

    /** Returns whether a message is stored twice, or a restore or a deletion of the parent may have affected it by a time. */
    boolean isUncertain(String ring, String text, long byMs) {
        long sentMs = send(text).request.beganMs;
        return context.restores().mayHaveLost(ring, sentMs, byMs)
                || context.queues().mayBeDeleted(topic, sentMs)
                || copies(ring, text).size() > 1;
    }

    /** Returns whether retention has taken a message, or its lite topic may have expired by a time. */
    boolean mayBeGone(String ring, String text, long byMs) {
        return context.retention().isLost(text) || mayHaveExpired(ring, text, byMs);
    }

    boolean mayHaveExpired(String ring, String text, long byMs) {
        return expirationMs > 0 && earliestExpiryMs(ring, send(text)) <= byMs;
    }

    private long earliestExpiryMs(String ring, Send first) {
        long lifeMs = expirationMs - CLOCK_MARGIN_MS - context.clocks().maxJumpMs(ring);
        long expiryMs = first.request.beganMs + lifeMs;
        for (Stored later : stored(ring, first.name)) {
            Request request = send(later.text()).request;
            if (Math.min(request.endedMs, later.seenMs()) < expiryMs) {
                expiryMs = Math.max(expiryMs, request.beganMs + lifeMs);
            }
        }
        return expiryMs;
    }

    @Override
    public Optional<String> violation() {
        return Optional.empty();
    }

    @Override
    public Optional<String> pending() {
        return sends.values().stream()
                .filter(send -> send.request.succeeded
                        && context.queues().copies(topic, send.text).isEmpty()
                        && !context.queues().mayBeDeleted(topic, send.request.beganMs)
                        && !context.restores().mayHaveLost(send.request.beganMs, send.request.endedMs))
                .map(send -> send.text + " was acknowledged, and is not in " + topic)
                .findFirst();
    }
}
