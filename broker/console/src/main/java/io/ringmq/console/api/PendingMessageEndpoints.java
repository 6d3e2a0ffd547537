package io.ringmq.console.api;

import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.message.RecallHandle;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.inspect.Queries.WaitingLocation;
import io.ringmq.server.inspect.Queries.WaitingSearch;
import io.ringmq.server.inspect.QueryResults.Matches;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.QueryResults.WaitingDetail;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.inspect.TimedMessages;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The endpoints that find, open and recall messages that are not yet visible to consumers.
 *
 * @param transactions true for the half messages of open transactions, false for timed messages
 */
record PendingMessageEndpoints(boolean transactions) {
    static final PendingMessageEndpoints TIMED = new PendingMessageEndpoints(false);
    static final PendingMessageEndpoints TRANSACTIONAL = new PendingMessageEndpoints(true);

    /**
     * Searches all rings. Matches beyond the point where any ring stopped scanning are deferred to the next response.
     */
    Matches find(RequestScopedClient client, Parameters params) {
        WaitingSearch search = new WaitingSearch(
                params.text("topic"),
                transactions,
                params.text("search", "").strip(),
                params.time("from", 0),
                params.limit());
        Collection<Matches> rings = client.requireFound(
                        client.queryLeaders(RecordJson.request(RequestCode.FIND_WAITING, search), Matches.class),
                        "topic",
                        search.topic())
                .values();
        List<Waiting> all = rings.stream()
                .flatMap(ring -> ring.items().stream())
                .sorted(Comparator.comparingLong(Waiting::dueAt))
                .toList();
        Long resumeAt = Stream.concat(
                        rings.stream().map(Matches::resumeAt).filter(Objects::nonNull),
                        all.stream().skip(search.limit()).map(Waiting::dueAt))
                .min(Comparator.naturalOrder())
                .orElse(null);
        return new Matches(
                all.stream()
                        .filter(item -> resumeAt == null || item.dueAt() <= resumeAt)
                        .limit(search.limit())
                        .toList(),
                resumeAt);
    }

    WaitingDetail open(RequestScopedClient client, Parameters params) {
        WaitingLocation location = new WaitingLocation(
                params.text("topic"),
                transactions,
                params.number("position", 0, Long.MAX_VALUE),
                transactions ? 0 : params.number("dueAt", 0, Long.MAX_VALUE));
        return MessageEndpoints.queryRing(
                client,
                params,
                RecordJson.request(RequestCode.LOCATE_WAITING, location),
                WaitingDetail.class,
                "waiting message",
                location.topic() + "@" + location.position());
    }

    static ClusterChange recall(RequestScopedClient client, Parameters params) {
        String ring = params.text("ring");
        RecallHandle handle = new RecallHandle(
                params.topic("topic"), ring, params.number("dueAt", 0, Long.MAX_VALUE), params.text("id"));
        return ClusterChange.apply(client, List.of(ring), TimedMessages.recallRequest(handle));
    }
}
