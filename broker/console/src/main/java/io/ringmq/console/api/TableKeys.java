package io.ringmq.console.api;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.body.StepBody;
import io.ringmq.remoting.body.StepBody.Kind;
import io.ringmq.remoting.body.TableBodies;
import io.ringmq.remoting.body.TableBodies.Row;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.header.TableHeaders.ConflictHeader;
import io.ringmq.remoting.header.TableHeaders.KeyHeader;
import io.ringmq.remoting.header.TableHeaders.RangeHeader;
import io.ringmq.remoting.message.RowProperties;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.MessageView;
import io.ringmq.server.inspect.RecordJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The endpoints that read and write the keys of a table. */
final class TableKeys {
    private static final int MAX_VALUE_BYTES = 4 << 20;

    /**
     * The total length of a page's Base64 values after which no further entry is added. The ring's own limit counts
     * values in their compressed size.
     */
    private static final int PAGE_CHARS = 1 << 20;

    /**
     * A key and its value.
     *
     * @param expiresAt the expiry time, or null if the key has no time to live
     */
    record KeyEntry(
            String key,
            @RecordJson.Int64 long version,
            long writtenAt,
            @Nullable Long expiresAt,
            MessageView.Body value) {
        static KeyEntry of(Row row, boolean preview) {
            return new KeyEntry(
                    row.key(),
                    row.version(),
                    row.timeMs(),
                    row.expiresMs() == 0 ? null : row.expiresMs(),
                    MessageView.Body.of(
                            row.sysFlag(), row.value(), preview ? MessageView.PREVIEW_BYTES : MAX_VALUE_BYTES));
        }
    }

    /**
     * One page of keys.
     *
     * @param next the {@code after} parameter for the next page, or null on the last page
     */
    record Range(
            List<KeyEntry> items,
            @RecordJson.Int64 long revision,
            @Nullable String next) {}

    record Written(@RecordJson.Int64 long version) implements AuditedResult {
        @Override
        public boolean hadEffect() {
            return true;
        }

        @Override
        public String outcome() {
            return "stored as version " + version;
        }
    }

    private TableKeys() {}

    static KeyEntry get(RequestScopedClient client, Parameters params) {
        String table = params.topic("table");
        String key = params.key("key");
        return read(client, table, Command.request(RequestCode.GET_TABLE_KEY, new KeyHeader(table, key)))
                .rows()
                .stream()
                .findFirst()
                .map(row -> KeyEntry.of(row, false))
                .orElseThrow(() -> ApiException.notFound("key", key));
    }

    static Range range(RequestScopedClient client, Parameters params) {
        String table = params.topic("table");
        boolean preview = params.flag("preview");
        RangeHeader header =
                new RangeHeader(table, params.keyOrEmpty("prefix"), params.keyOrEmpty("after"), params.limit(), false);
        TableBodies.Page page = read(client, table, Command.request(RequestCode.GET_TABLE_RANGE, header));
        List<KeyEntry> items = entries(page.rows(), preview);
        return new Range(items, page.revision(), next(page, items));
    }

    /** Converts as many of the leading rows as fit into a response. */
    static List<KeyEntry> entries(List<Row> rows, boolean preview) {
        List<KeyEntry> entries = new ArrayList<>();
        for (int chars = 0; entries.size() < rows.size() && chars < PAGE_CHARS; ) {
            KeyEntry entry = KeyEntry.of(rows.get(entries.size()), preview);
            entries.add(entry);
            chars += entry.value().base64().length();
        }
        return entries;
    }

    /**
     * Returns the key after which a range continues once these entries have been taken from a page, or null at the end
     * of the range.
     */
    static @Nullable String next(TableBodies.Page page, List<KeyEntry> taken) {
        if (taken.size() < page.rows().size()) {
            return taken.getLast().key();
        }
        return page.more() ? page.lastKey() : null;
    }

    private static TableBodies.Page read(RequestScopedClient client, String table, Command request) {
        String ring = TableCatalog.ringOf(client, table);
        Reply reply = client.sendToLeader(ring, request).join();
        return TableBodies.Page.decode(
                TableCatalog.requireSuccess(reply, ring, table).body());
    }

    static Written put(RequestScopedClient client, Parameters params) {
        long ttlMs = params.isPresent("ttlMs")
                ? params.duration("ttlMs", TimeUnit.MILLISECONDS, 1, RowProperties.MAX_TTL_MS)
                : 0;
        if (params.has("expiresAt")) {
            if (ttlMs > 0) {
                throw ApiException.badParameter("expiresAt", "cannot be combined with ttlMs");
            }
            ttlMs = params.msUntil("expiresAt", RowProperties.MAX_TTL_MS);
        }
        return commit(client, write(params, Kind.PUT, value(params), ttlMs));
    }

    static Written delete(RequestScopedClient client, Parameters params) {
        return commit(client, write(params, Kind.DELETE, new byte[0], 0));
    }

    /**
     * Builds a write. A null or empty condition is an error, so that a script that has lost its version does not
     * overwrite the key.
     */
    private static StepBody.Write write(Parameters params, Kind kind, byte[] value, long ttlMs) {
        long version =
                params.isPresent("ifVersion") ? params.number("ifVersion", 0, Long.MAX_VALUE) : StepBody.ANY_VERSION;
        return new StepBody.Write(
                params.topic("table"), params.key("key"), kind, ByteBuffer.wrap(value), version, ttlMs);
    }

    private static byte[] value(Parameters params) {
        if (params.isPresent("text") == params.isPresent("base64")) {
            throw ApiException.badParameter("text", "give the value either as text or as base64");
        }
        if (params.isPresent("text")) {
            return params.wellFormedText("text").getBytes(StandardCharsets.UTF_8);
        }
        try {
            return Base64.getDecoder().decode(params.wellFormedText("base64").replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw ApiException.badParameter("base64", "is not Base64");
        }
    }

    /**
     * Sends the write without retries, because it has no sequence number by which the ring could detect a duplicate.
     */
    private static Written commit(RequestScopedClient client, StepBody.Write write) {
        String ring = TableCatalog.ringOf(client, write.topic());
        Command request = Command.request(RequestCode.COMMIT_STEP, Map.of())
                .withBody(StepBody.of(write).encode());
        Reply reply = client.sendToLeader(ring, request).join();
        if (reply.unanswered() || reply.code() == ResponseCode.SYSTEM_ERROR) {
            throw new ApiException(504, Phrase.UNKNOWN_OUTCOME.with(arg("detail", ring + ": " + reply.remark())));
        }
        if (reply.code() == ResponseCode.STEP_CONFLICT) {
            long found = ConflictHeader.parse(Command.request(RequestCode.COMMIT_STEP, reply.fields()))
                    .found();
            throw new ApiException(
                    409,
                    Phrase.CONFLICT.with(
                            arg("key", write.key()), arg("version", found), arg("expected", write.ifVersion())));
        }
        ByteBuffer committed =
                TableCatalog.requireSuccess(reply, ring, write.topic()).body();
        return new Written(StepBody.Committed.decode(committed).versions().get(0));
    }
}
