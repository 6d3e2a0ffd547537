package io.ringmq.server.inspect;

import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.header.SendHeaders.RecallMessageHeader;
import io.ringmq.remoting.message.RecallHandle;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.inspect.Queries.WaitingSearch;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.QueryResults.WaitingPage;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The timed messages of a topic that have not been delivered. They are read from the leaders page by page, so a result is no snapshot.
 * Methods throw a {@link ClusterException} if a ring does not answer, or if none has the topic.
 *
 * @param search an id or a key that the messages must have; empty for all
 */
public record TimedMessages(Rings rings, String topic, String search) {
    private static final int RECALLS_IN_FLIGHT = 64;

    /**
     * A number of messages.
     *
     * @param isComplete false if the rings have more than were searched
     */
    public record Count(long messages, boolean isComplete) {}

    public static Command recallRequest(RecallHandle handle) {
        return Command.request(
                RequestCode.RECALL_MESSAGE, new RecallMessageHeader(null, handle.topic(), handle.encode()));
    }

    /** Returns the messages by due time. The stream reads lazily, and holds one page for each ring. */
    public Stream<Waiting> list() {
        List<Scan> scans = start(false);
        return Stream.generate(() -> scans.stream()
                        .filter(Scan::hasNext)
                        .min(Comparator.comparingLong(
                                scan -> scan.items.element().dueAt())))
                .takeWhile(earliest -> earliest.isPresent())
                .map(earliest -> earliest.orElseThrow().items.remove());
    }

    /** Counts the messages, with at most this many requests to each ring. */
    public Count count(long maxRequests) {
        long messages = 0;
        boolean isComplete = true;
        for (Scan scan : start(true)) {
            for (long requests = 1; requests < maxRequests && scan.hasMorePages; requests++) {
                scan.readPage();
            }
            messages += scan.matches;
            isComplete &= !scan.hasMorePages;
        }
        return new Count(messages, isComplete);
    }

    /** Recalls messages that are {@link Waiting#recallable}, and passes on the reply for each. */
    public void recall(List<Waiting> messages, BiConsumer<Waiting, Reply> onReply) {
        for (Rings.Ring ring : rings.all()) {
            List<Waiting> own = messages.stream()
                    .filter(message -> message.ring().equals(ring.name()))
                    .toList();
            if (!own.isEmpty()) {
                rings.client()
                        .each(
                                ring.name(),
                                Objects.requireNonNull(ring.leader()),
                                RECALLS_IN_FLIGHT,
                                own,
                                message -> recallRequest(new RecallHandle(
                                        topic, ring.name(), message.dueAt(), Objects.requireNonNull(message.id()))),
                                onReply);
            }
        }
    }

    private List<Scan> start(boolean onlyCounts) {
        List<Scan> scans = rings.all().stream()
                .map(ring -> new Scan(ring, onlyCounts))
                .filter(Scan::readPage)
                .toList();
        if (scans.isEmpty()) {
            throw ClusterException.notFound(topic, "no ring has '" + topic + "'");
        }
        return scans;
    }

    /** The search in one ring. */
    private final class Scan {
        private final Rings.Ring ring;
        private final boolean onlyCounts;
        private final Deque<Waiting> items = new ArrayDeque<>();
        private long matches;
        private long fromMs;
        private long fromPosition;
        private boolean hasMorePages = true;

        Scan(Rings.Ring ring, boolean onlyCounts) {
            this.ring = ring;
            this.onlyCounts = onlyCounts;
        }

        boolean hasNext() {
            while (items.isEmpty() && hasMorePages) {
                readPage();
            }
            return !items.isEmpty();
        }

        /** Reads the next page, and returns whether the ring has the topic. */
        boolean readPage() {
            Map<String, String> fields = new HashMap<>(
                    RecordJson.fields(new WaitingSearch(topic, false, search, fromMs, Queries.MAX_ITEMS)));
            fields.put(Queries.FROM_POSITION, String.valueOf(fromPosition));
            fields.put(Queries.ONLY_COUNT, String.valueOf(onlyCounts));
            Reply reply = ClusterClient.await(
                    rings.client().send(ring.name(), ring.leader(), Command.request(RequestCode.FIND_WAITING, fields)));
            hasMorePages = false;
            if (reply.isNotFound()) {
                return false;
            }
            WaitingPage page = RecordJson.decode(reply.requireSuccess().body(), WaitingPage.class);
            Long resumeAt = page.resumeAt();
            Long resumePosition = page.resumePosition();
            // A node of release 0.4.0 continues only at a time, so the next page repeats the messages of that time.
            List<Waiting> found = page.items().stream()
                    .filter(item -> resumeAt == null || resumePosition != null || item.dueAt() < resumeAt)
                    .toList();
            matches += page.counted() + found.size();
            items.addAll(onlyCounts ? List.of() : found);
            if (resumeAt != null) {
                resume(resumeAt, resumePosition == null ? 0 : resumePosition);
            }
            return true;
        }

        private void resume(long atMs, long position) {
            if (atMs < fromMs || (atMs == fromMs && position <= fromPosition)) {
                throw new ClusterException(
                        ring.name() + " cannot list so many messages that are due at the same time; upgrade its nodes");
            }
            fromMs = atMs;
            fromPosition = position;
            hasMorePages = true;
        }
    }
}
