package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Inquiry;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.Reply;
import io.ringmq.console.inspect.Json;
import io.ringmq.console.inspect.Message;
import io.ringmq.remoting.body.StepBody;
import io.ringmq.remoting.body.StepBody.Kind;
import io.ringmq.remoting.body.TableBodies;
import io.ringmq.remoting.body.TableBodies.Row;
import io.ringmq.remoting.header.TableHeaders.ConflictHeader;
import io.ringmq.remoting.header.TableHeaders.KeyHeader;
import io.ringmq.remoting.header.TableHeaders.RangeHeader;
import io.ringmq.remoting.message.RowProperties;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The endpoints that read and write the keys of a table. */
final class TableKeys {
    private static final int MAX_VALUE_BYTES = 4 << 20;

    /** Of the values of a page in Base64, beyond which none is added. A ring counts compressed values as they are stored. */
    private static final int PAGE_CHARS = 1 << 20;

    /** @param expiresAt null if the key has no time to live */
    record Entry(
            String key,
            @Json.Int64 long version,
            long writtenAt,
            @Nullable Long expiresAt,
            Message.Body value) {
        static Entry of(Row row, boolean preview) {
            return new Entry(
                    row.key(),
                    row.version(),
                    row.timeMs(),
                    row.expiresMs() == 0 ? null : row.expiresMs(),
                    Message.Body.of(row.sysFlag(), row.value(), preview ? Message.PREVIEW_BYTES : MAX_VALUE_BYTES));
        }
    }

    /** @param next the {@code after} of the following page; null on the last one */
    record Range(
            List<Entry> items,
            @Json.Int64 long revision,
            @Nullable String next) {}

    record Written(@Json.Int64 long version) implements Audited {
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

    static Entry get(Inquiry inquiry, Parameters given) {
        String table = given.topic("table");
        String key = given.key("key");
        return read(inquiry, table, Command.request(RequestCode.GET_TABLE_KEY, new KeyHeader(table, key)))
                .rows()
                .stream()
                .findFirst()
                .map(row -> Entry.of(row, false))
                .orElseThrow(() -> ApiException.notFound("key", key));
    }

    static Range range(Inquiry inquiry, Parameters given) {
        String table = given.topic("table");
        boolean preview = given.flag("preview");
        RangeHeader header =
                new RangeHeader(table, given.keyOrEmpty("prefix"), given.keyOrEmpty("after"), given.limit(), false);
        TableBodies.Page page = read(inquiry, table, Command.request(RequestCode.GET_TABLE_RANGE, header));
        List<Entry> items = entries(page.rows(), preview);
        return new Range(items, page.revision(), next(page, items));
    }

    /** The first rows, as many as fit into an answer. */
    static List<Entry> entries(List<Row> rows, boolean preview) {
        List<Entry> entries = new ArrayList<>();
        for (int chars = 0; entries.size() < rows.size() && chars < PAGE_CHARS; ) {
            Entry entry = Entry.of(rows.get(entries.size()), preview);
            entries.add(entry);
            chars += entry.value().base64().length();
        }
        return entries;
    }

    /** The key behind which a range goes on when these entries were taken from a page; null at its end. */
    static @Nullable String next(TableBodies.Page page, List<Entry> taken) {
        if (taken.size() < page.rows().size()) {
            return taken.get(taken.size() - 1).key();
        }
        return page.more() ? page.lastKey() : null;
    }

    private static TableBodies.Page read(Inquiry inquiry, String table, Command request) {
        String ring = TableCatalog.ringOf(inquiry, table);
        Reply reply = inquiry.leader(ring, request).join();
        return TableBodies.Page.decode(
                TableCatalog.successful(reply, ring, table).body());
    }

    static Written put(Inquiry inquiry, Parameters given) {
        long ttlMs = given.names("ttlMs") ? given.number("ttlMs", 1, RowProperties.MAX_TTL_MS) : 0;
        return commit(inquiry, write(given, Kind.PUT, value(given), ttlMs));
    }

    static Written delete(Inquiry inquiry, Parameters given) {
        return commit(inquiry, write(given, Kind.DELETE, new byte[0], 0));
    }

    /** A condition that is null or empty is an error: a script that has lost its version must not overwrite the key. */
    private static StepBody.Write write(Parameters given, Kind kind, byte[] value, long ttlMs) {
        long version = given.names("ifVersion") ? given.number("ifVersion", 0, Long.MAX_VALUE) : StepBody.ANY_VERSION;
        return new StepBody.Write(given.topic("table"), given.key("key"), kind, ByteBuffer.wrap(value), version, ttlMs);
    }

    private static byte[] value(Parameters given) {
        if (given.names("text") == given.names("base64")) {
            throw ApiException.badParameter("text", "give the value either as text or as base64");
        }
        if (given.names("text")) {
            return given.exact("text").getBytes(StandardCharsets.UTF_8);
        }
        try {
            return Base64.getDecoder().decode(given.exact("base64").replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw ApiException.badParameter("base64", "is not Base64");
        }
    }

    /** Sends the write once: it has no number by which the ring could recognize a repetition. */
    private static Written commit(Inquiry inquiry, StepBody.Write write) {
        String ring = TableCatalog.ringOf(inquiry, write.topic());
        Command request = Command.request(RequestCode.COMMIT_STEP, Map.of())
                .withBody(StepBody.of(write).encode());
        Reply reply = inquiry.leader(ring, request).join();
        if (reply.unanswered() || reply.code() == ResponseCode.SYSTEM_ERROR) {
            throw new ApiException(504, Phrase.UNKNOWN_OUTCOME.with(ring + ": " + reply.remark()));
        }
        if (reply.code() == ResponseCode.STEP_CONFLICT) {
            long found = ConflictHeader.parse(Command.request(RequestCode.COMMIT_STEP, reply.fields()))
                    .found();
            throw new ApiException(409, Phrase.CONFLICT.with(write.key(), found, write.ifVersion()));
        }
        ByteBuffer committed =
                TableCatalog.successful(reply, ring, write.topic()).body();
        return new Written(StepBody.Committed.decode(committed).versions().get(0));
    }
}
