package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.body.ClientBodies.RunningInfoBody;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerRunningInfoHeader;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.ListRow;
import io.ringmq.server.inspect.ListRow.GroupRow;
import io.ringmq.server.inspect.ListRow.TopicRow;
import io.ringmq.server.inspect.Queries.GroupQuery;
import io.ringmq.server.inspect.Queries.ListQuery;
import io.ringmq.server.inspect.Queries.ResetQuery;
import io.ringmq.server.inspect.Queries.Sort;
import io.ringmq.server.inspect.Queries.TopicQuery;
import io.ringmq.server.inspect.QueryResults.Client;
import io.ringmq.server.inspect.QueryResults.Consumers;
import io.ringmq.server.inspect.QueryResults.Detail;
import io.ringmq.server.inspect.QueryResults.Listing;
import io.ringmq.server.inspect.QueryResults.OffsetReset;
import io.ringmq.server.inspect.QueryResults.OffsetResets;
import io.ringmq.server.inspect.QueryResults.QueueLag;
import io.ringmq.server.inspect.QueryResults.QueueSpan;
import io.ringmq.server.inspect.QueryResults.TopicSubscription;
import io.ringmq.server.inspect.RecordJson;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The endpoints that list and describe topics and groups, and that reset offsets. */
final class CatalogEndpoints {
    private static final int MAX_OFFSET = 50_000;
    private static final int MAX_EXPORTED = 20_000;

    record GroupClients(@Nullable String model, List<TopicSubscription> subscriptions, ResultPage<Client> clients) {}

    record ResetResult(
            boolean done, @Nullable Long again, @Nullable Long skipped, List<OffsetReset> queues) {}

    record TopicDetails(TopicRow topic, ResultPage<QueueSpan> queues) {}

    record GroupDetails(GroupRow group, ResultPage<QueueLag> queues) {}

    private interface SliceRequest {
        Command of(int offset, int limit);
    }

    private CatalogEndpoints() {}

    static Object topics(RequestScopedClient client, Parameters params) {
        ListQuery query = query(params, "messages", !isCsv(params));
        return formatted(
                client,
                params,
                "topics",
                TopicRow.class,
                list(client, RequestCode.LIST_TOPICS, TopicRow.class, query, offset(params)));
    }

    static Object groups(RequestScopedClient client, Parameters params) {
        ListQuery query = query(params, "deadLetters", true);
        return formatted(
                client,
                params,
                "groups",
                GroupRow.class,
                list(client, RequestCode.LIST_GROUPS, GroupRow.class, query, offset(params)));
    }

    /** Returns the groups with the highest values of a statistic, omitting those whose value is zero. */
    static List<GroupRow> top(RequestScopedClient client, Sort sort, int limit) {
        ListQuery query = new ListQuery("", false, "", false, sort, true, limit, sort == Sort.LAG);
        return list(client, RequestCode.LIST_GROUPS, GroupRow.class, query, 0).items().stream()
                .filter(row -> row.sortValue(sort) > 0)
                .toList();
    }

    private static ListQuery query(Parameters params, String ownSort, boolean ages) {
        String sort = params.choice("sort", "name", "lag", "rate", ownSort);
        return new ListQuery(
                params.text("search", ""),
                params.flag("system"),
                params.text("topic", ""),
                params.flag("deadLetters"),
                sort.equals("deadLetters") ? Sort.DEAD_LETTERS : Sort.valueOf(sort.toUpperCase(Locale.ROOT)),
                params.choice("order", "asc", "desc").equals("desc"),
                isCsv(params) ? params.integer("limit", 1, MAX_EXPORTED, MAX_EXPORTED) : params.limit(),
                ages);
    }

    private static int offset(Parameters params) {
        return params.integer("offset", 0, MAX_OFFSET, 0);
    }

    private static boolean isCsv(Parameters params) {
        return params.choice("format", "json", "csv").equals("csv");
    }

    private static <R> Object formatted(
            RequestScopedClient client, Parameters params, String name, Class<R> type, ResultPage<R> page) {
        if (!isCsv(params)) {
            return page;
        }
        client.requireComplete();
        // The rings measure the sizes of one page of topics only.
        return Downloads.csv(
                name,
                page.more(),
                type,
                page.items().stream(),
                "bytes",
                "archivedBytes",
                "retention",
                "effectiveRetention",
                "longerIfNeeded",
                "holder");
    }

    private static <R extends ListRow<R>> ResultPage<R> list(
            RequestScopedClient client, int code, Class<R> type, ListQuery query, int offset) {
        @SuppressWarnings("unchecked") // the rows are decoded as that type
        Function<ByteBuffer, Listing<R>> decode = body -> RecordJson.decode(body, Listing.class, type);
        ResultPage<R> page = new MergedList<R>(query, (ringQuery, names) -> {
                    Command request = RecordJson.request(code, ringQuery).withBody(RecordJson.encode(names));
                    return client.queryLeaders(client.ringNames(), ring -> request, decode)
                            .values();
                })
                .page(offset);
        return client.isComplete()
                ? page
                : new ResultPage<>(
                        page.items().stream()
                                .map(row -> row.withoutStatistics())
                                .toList(),
                        offset,
                        page.more(),
                        null,
                        false);
    }

    static TopicDetails topic(RequestScopedClient client, Parameters params) {
        String name = params.text("name");
        return detail(
                client,
                params,
                "topic",
                TopicRow.class,
                QueueSpan.class,
                TopicDetails::new,
                (offset, limit) -> RecordJson.request(RequestCode.INSPECT_TOPIC, new TopicQuery(name, offset, limit)));
    }

    static GroupDetails group(RequestScopedClient client, Parameters params) {
        String name = params.text("name");
        return detail(
                client,
                params,
                "group",
                GroupRow.class,
                QueueLag.class,
                GroupDetails::new,
                (offset, limit) -> RecordJson.request(RequestCode.INSPECT_GROUP, new GroupQuery(name, offset, limit)));
    }

    /**
     * Returns a topic or group with one page of its queues, which are ordered by ring. All rings report their queue
     * counts first, and then the rings on the page return their queues. The first ring's part of the page depends on no count,
     * so it is asked once: a ring reads the index of every queue for each response.
     */
    private static <R extends ListRow<R>, Q, D> D detail(
            RequestScopedClient client,
            Parameters params,
            String kind,
            Class<R> rowType,
            Class<Q> queueType,
            BiFunction<R, ResultPage<Q>, D> result,
            SliceRequest request) {
        @SuppressWarnings("unchecked") // row and queues are decoded as these types
        Function<ByteBuffer, Detail<R, Q>> decode = body -> RecordJson.decode(body, Detail.class, rowType, queueType);
        int offset = offset(params);
        int end = offset + params.limit();
        List<String> rings = client.ringNames();
        Function<String, Command> first =
                ring -> ring.equals(rings.getFirst()) ? request.of(offset, end - offset) : request.of(0, 0);
        Map<String, Detail<R, Q>> sizes =
                client.requireFound(client.queryLeaders(rings, first, decode), kind, params.text("name"));
        Map<String, Command> slices = new HashMap<>();
        int total = 0;
        for (Map.Entry<String, Detail<R, Q>> ring : sizes.entrySet()) {
            int from = Math.max(0, offset - total);
            int to = Math.min(ring.getValue().total(), end - total);
            if (from < to && !ring.getKey().equals(rings.getFirst())) {
                slices.put(ring.getKey(), request.of(from, to - from));
            }
            total += ring.getValue().total();
        }
        List<Q> queues = Stream.of(sizes, client.queryLeaders(slices.keySet(), slices::get, decode))
                .flatMap(details -> details.values().stream())
                .flatMap(slice -> slice.queues().stream())
                .toList();
        R row = sizes.values().stream()
                .map(Detail::row)
                .reduce((sum, more) -> sum.plus(more))
                .orElseThrow();
        return result.apply(
                client.isComplete() ? row : row.withoutStatistics(),
                ResultPage.of(queues, offset, total, client.isComplete()));
    }

    static GroupClients clients(RequestScopedClient client, Parameters params) {
        Consumers largest = consumers(client, new GroupQuery(params.text("name"), offset(params), params.limit()))
                .getValue();
        return new GroupClients(
                largest.model(),
                largest.subscriptions(),
                ResultPage.of(largest.clients(), offset(params), largest.total(), client.isComplete()));
    }

    /**
     * Returns the consumers of the ring that reports the most. The members of a group connect to the same rings, so
     * that ring is representative.
     */
    private static Map.Entry<String, Consumers> consumers(RequestScopedClient client, GroupQuery query) {
        Map<String, Consumers> rings = client.requireFound(
                client.queryLeaders(RecordJson.request(RequestCode.LIST_CLIENTS, query), Consumers.class),
                "group",
                query.consumerGroup());
        return Collections.max(
                rings.entrySet(),
                Comparator.comparingInt(ring -> ring.getValue().total()));
    }

    /** Throws if a group does not exist, or if the client lacks the right Get on it. */
    static void requireGroup(RequestScopedClient client, String group) {
        var _ = consumers(client, new GroupQuery(group, 0, 0));
    }

    static RunningInfoBody threads(RequestScopedClient client, Parameters params) {
        GetConsumerRunningInfoHeader header =
                new GetConsumerRunningInfoHeader(params.text("name"), params.text("client"), true);
        String ring =
                consumers(client, new GroupQuery(header.consumerGroup(), 0, 0)).getKey();
        Reply reply = RequestScopedClient.requireAllowed(
                client.sendToLeader(ring, Command.request(RequestCode.GET_CONSUMER_RUNNING_INFO, header))
                        .join());
        if (reply.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            return new RunningInfoBody(Map.of(), null);
        }
        if (!reply.succeeded()) {
            // The protocol has no response code for this case, only this remark.
            throw reply.remark().endsWith("not online")
                    ? ApiException.notFound("client", header.clientId())
                    : ApiException.unavailable(reply.remark());
        }
        try {
            return RunningInfoBody.decode(reply.body());
        } catch (MalformedBodyException e) {
            throw ApiException.unavailable("the answer of the client is not understood: " + e.getMessage());
        }
    }

    static ResetResult previewReset(RequestScopedClient client, Parameters params) {
        return reset(client, params, false);
    }

    static ResetResult reset(RequestScopedClient client, Parameters params) {
        return reset(client, params, !params.flag("dryRun"));
    }

    private static ResetResult reset(RequestScopedClient client, Parameters params, boolean execute) {
        ResetQuery query = new ResetQuery(params.text("group"), params.text("topic"), resetTime(params));
        Map<String, OffsetResets> rings =
                client.queryLeaders(RecordJson.request(RequestCode.PREVIEW_RESET, query), OffsetResets.class);
        if (rings.isEmpty()) {
            client.requireComplete();
            requireGroup(client.asNode(), query.consumerGroup());
        }
        List<OffsetReset> moves = client.requireFound(rings, "topic", query.topic()).values().stream()
                .flatMap(ring -> ring.queues().stream())
                .toList();

        if (execute) {
            client.requireComplete();
            reset(client, rings.keySet(), query);
        }
        return client.isComplete()
                ? new ResetResult(
                        execute,
                        moves.stream().mapToLong(OffsetReset::again).sum(),
                        moves.stream().mapToLong(OffsetReset::skipped).sum(),
                        moves)
                : new ResetResult(false, null, null, moves);
    }

    private static void reset(RequestScopedClient client, Set<String> rings, ResetQuery query) {
        Command request = Command.request(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                new ResetOffsetHeader(query.consumerGroup(), query.topic(), -1, null, query.timeMs(), true));
        List<String> done = new ArrayList<>();
        for (String ring : rings) {
            Reply reply = client.sendToLeader(ring, request).join();
            if (!(done.isEmpty() ? RequestScopedClient.requireAllowed(reply) : reply).succeeded()) {
                String detail = ring + ": " + reply.remark()
                        + (done.isEmpty() ? "" : "; the offsets in " + String.join(", ", done) + " were reset");
                throw reply.code() == ResponseCode.SERVICE_NOT_AVAILABLE || reply.isOverloaded()
                        ? ApiException.unavailable(detail)
                        : ApiException.refused(detail);
            }
            done.add(ring);
        }
    }

    private static long resetTime(Parameters params) {
        return switch (params.oneOf("to", "earliest", "latest", "time")) {
            case "earliest" -> 0;
            case "latest" -> -1;
            default -> params.time("time");
        };
    }
}
