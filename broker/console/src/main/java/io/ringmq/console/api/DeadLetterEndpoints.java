package io.ringmq.console.api;

import io.ringmq.console.api.MessageEndpoints.Batch;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.http.HttpResponse;
import io.ringmq.server.inspect.MessageView;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.Queries.BrowseQuery;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.RecordJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The endpoints that list and export a group's dead letters. */
final class DeadLetterEndpoints {
    private static final int MAX_EXPORTED = 10_000;

    /** An export fetches no further batch beyond this size, because the broker's heap holds several copies of it. */
    private static final long MAX_EXPORTED_BYTES = 8 << 20;

    private record CsvRow(
            String ring,
            long position,
            @Nullable String id,
            @Nullable String originalTopic,
            @Nullable String tag,
            String keys,
            String storedAt,
            int retries,
            String properties,
            boolean truncated,
            String encoding,
            String body) {
        static CsvRow of(MessageView message) {
            String text = message.body().text();
            return new CsvRow(
                    message.ring(),
                    message.position(),
                    message.id(),
                    message.properties().get(PropertyNames.RETRY_TOPIC),
                    message.tag(),
                    message.properties().getOrDefault(PropertyNames.KEYS, ""),
                    Instant.ofEpochMilli(message.storedAt()).toString(),
                    message.retries(),
                    new String(RecordJson.encode(message.properties()), StandardCharsets.UTF_8),
                    message.body().truncated(),
                    text == null ? "base64" : "text",
                    text == null ? message.body().base64() : text);
        }
    }

    private DeadLetterEndpoints() {}

    static Batch list(RequestScopedClient client, Parameters params) {
        return next(client, params, BrowseCursor.of(params), params.limit(), MessageView.PREVIEW_BYTES);
    }

    private static Batch next(
            RequestScopedClient client, Parameters params, BrowseCursor cursor, int limit, int bodyBytes) {
        String group = params.text("group");
        String onlyOpen = Boolean.toString(params.flag("open"));
        LongFunction<BrowseQuery> span =
                MessageEndpoints.timeRangeQuery(params, TopicNames.deadLetter(group), limit, bodyBytes);
        Map<String, MessageBatch> rings = client.queryLeaders(
                client.ringNames(),
                ring -> RecordJson.request(RequestCode.BROWSE_TOPIC, span.apply(cursor.positionIn(ring)))
                        .withField(Queries.ONLY_OPEN, onlyOpen),
                body -> RecordJson.decode(body, MessageBatch.class));
        if (rings.isEmpty()) {
            // The rings have accepted the right on the dead letters, which is all that this list needs.
            CatalogEndpoints.requireGroup(client.asNode(), group);
        }
        return MessageMerge.page(rings, cursor, limit, false);
    }

    static HttpResponse export(RequestScopedClient client, Parameters params) {
        boolean csv = params.choice("format", "csv", "json").equals("csv");
        BrowseCursor cursor = BrowseCursor.of(params);
        List<MessageView> all = new ArrayList<>();
        boolean more = true;
        for (long bytes = 0; more && all.size() < MAX_EXPORTED && bytes < MAX_EXPORTED_BYTES; ) {
            Batch batch = next(
                    client,
                    params,
                    cursor,
                    Math.min(Queries.MAX_ITEMS, MAX_EXPORTED - all.size()),
                    Queries.MAX_BODY_BYTES);
            client.requireComplete();
            all.addAll(batch.items());
            bytes += batch.items().stream()
                    .mapToLong(message -> message.body().base64().length()
                            + message.properties().toString().length())
                    .sum();
            more = batch.more();
        }
        HttpResponse file = csv
                ? Downloads.csv("dead-letters", more, CsvRow.class, all.stream().map(CsvRow::of))
                : Downloads.json("dead-letters", more, new Batch(all, more, cursor.toString()));
        return more ? file.withHeader("RingMQ-Cursor", cursor.toString()) : file;
    }
}
