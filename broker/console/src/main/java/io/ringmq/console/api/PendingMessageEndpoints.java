package io.ringmq.console.api;

import io.ringmq.console.api.WaitingCursor.Matches;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.message.RecallHandle;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.Queries.WaitingLocation;
import io.ringmq.server.inspect.Queries.WaitingSearch;
import io.ringmq.server.inspect.QueryResults.WaitingDetail;
import io.ringmq.server.inspect.QueryResults.WaitingPage;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.inspect.TimedMessages;
import java.util.List;
import java.util.Map;

/**
 * The endpoints that find, open and recall messages that are not yet visible to consumers.
 *
 * @param transactions true for the half messages of open transactions, false for timed messages
 */
record PendingMessageEndpoints(boolean transactions) {
    static final PendingMessageEndpoints TIMED = new PendingMessageEndpoints(false);
    static final PendingMessageEndpoints TRANSACTIONAL = new PendingMessageEndpoints(true);

    Matches find(RequestScopedClient client, Parameters params) {
        String topic = params.text("topic");
        String search = params.text("search", "").strip();
        int limit = params.limit();
        WaitingCursor from = params.has("cursor")
                ? WaitingCursor.parse(params.text("cursor"))
                : WaitingCursor.before(params.time("from", 0));
        Map<String, WaitingPage> rings = client.queryLeaders(
                client.ringNames(),
                ring -> RecordJson.request(
                                RequestCode.FIND_WAITING,
                                new WaitingSearch(
                                        topic,
                                        transactions,
                                        search,
                                        from.in(ring).dueMs(),
                                        limit))
                        .withField(
                                Queries.FROM_POSITION,
                                Long.toString(from.in(ring).position())),
                body -> RecordJson.decode(body, WaitingPage.class));
        return from.page(client.requireFound(rings, "topic", topic), limit);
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
