package io.ringmq.broker.kv;

import io.ringmq.broker.feature.Levels;
import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.feature.Sight;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.table.RowFigures;
import io.ringmq.broker.table.RowLimits;
import io.ringmq.broker.table.RowPage;
import io.ringmq.broker.table.RowView;
import io.ringmq.remoting.body.TableBodies;
import io.ringmq.remoting.body.TableBodies.Page;
import io.ringmq.remoting.body.TableBodies.Row;
import io.ringmq.remoting.body.TableBodies.TableInfo;
import io.ringmq.remoting.body.TableBodies.TableList;
import io.ringmq.remoting.message.WireMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Reads tables as this replica has applied them. Calls may wait for the disk, and throw a {@link RefusedException} that names the
 * cause. Thread-safe.
 */
final class TableReads {
    /** Of the messages of a page, beyond which none is added. */
    static final int PAGE_BYTES = 1 << 20;

    private static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0);

    private final long ringBits;
    private final RingView view;
    private final RowView rows;
    private final Levels levels;

    TableReads(String ringName, RingView view, RowView rows, Levels levels) {
        this.ringBits = (long) (ringName.hashCode() & Integer.MAX_VALUE) << Integer.SIZE;
        this.view = view;
        this.rows = rows;
        this.levels = levels;
    }

    /** What clients know a table by. Each ring numbers its own topics, and a table may be made again in another one. */
    long idOf(int topicId) {
        return ringBits | topicId;
    }

    Page get(String table, String key) {
        RowLimits.requireKey(key);
        var unused = readable(table);
        RowPage page = rows.page(table, key);
        return new Page(
                idOf(page.tableId()),
                page.endOffset(),
                false,
                "",
                page.rows().stream().map(row -> of(row, false)).toList());
    }

    /** @param after empty for the first page */
    Page range(String table, String prefix, String after, int limit, boolean keysOnly) {
        requireKeyOrEmpty(prefix);
        requireKeyOrEmpty(after);
        int most = bounded(limit);
        var unused = readable(table);
        RowPage page = rows.range(table, prefix, after.isEmpty() ? null : after, most, PAGE_BYTES);
        return new Page(
                idOf(page.tableId()),
                page.endOffset(),
                page.more(),
                page.more() ? Objects.requireNonNullElse(page.lastKey(), after) : "",
                page.rows().stream().map(row -> of(row, keysOnly)).toList());
    }

    private static Row of(io.ringmq.broker.table.Row row, boolean keysOnly) {
        WireMessage message = row.decoded();
        return new Row(
                row.key(),
                false,
                keysOnly ? NO_VALUE : message.body(),
                keysOnly ? 0 : message.sysFlag(),
                row.version(),
                message.storeTimestampMs(),
                row.expiresMs());
    }

    TableInfo describe(String table) {
        return info(table, figures(table));
    }

    /** The tables behind a name that a caller may see. */
    TableList list(Sight sight, String after, int limit) {
        int most = bounded(limit);
        levels.require(RecordType.STEP);
        List<String> names = view.topics().stream()
                .filter(TopicConfig::isTable)
                .map(TopicConfig::name)
                .filter(name -> name.compareTo(after) > 0 && sight.topic(name))
                .sorted()
                .toList();
        List<TableInfo> tables = new ArrayList<>();
        for (String name : names) {
            if (tables.size() == most) {
                return new TableList(true, tables);
            }
            RowFigures figures = rows.figures(name);
            if (figures != null) {
                tables.add(info(name, figures));
            }
        }
        return new TableList(false, tables);
    }

    private TableInfo info(String table, RowFigures figures) {
        return new TableInfo(table, idOf(figures.tableId()), figures.endOffset(), figures.keys(), figures.bytes());
    }

    /** The figures of a table whose permission lets it be read. */
    RowFigures readable(String table) {
        RowFigures figures = figures(table);
        TopicConfig topic = view.topic(table);
        if (topic != null && !topic.readable()) {
            throw new RefusedException(Reason.FORBIDDEN, "the permission of topic '" + table + "' forbids reading it");
        }
        return figures;
    }

    private RowFigures figures(String table) {
        levels.require(RecordType.STEP);
        TopicConfig topic = view.topic(table);
        if (topic != null && !topic.isTable()) {
            throw new RefusedException(
                    Reason.INVALID,
                    "topic '" + table + "' is no table: "
                            + (topic.compacted()
                                    ? "it has " + topic.queues() + " queues, and a table has one"
                                    : "it is not compacted")
                            + "; create a table of another name with 'ringmq table create'");
        }
        RowFigures figures = topic == null ? null : rows.figures(table);
        if (figures == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_TOPIC, "there is no table '" + table + "'; create it with 'ringmq table create'");
        }
        return figures;
    }

    static void requireKeyOrEmpty(String text) {
        if (!text.isEmpty()) {
            RowLimits.requireKey(text);
        }
    }

    private static int bounded(int limit) {
        if (limit < 1) {
            throw new RefusedException(Reason.INVALID, "'limit' must be at least 1 but is " + limit);
        }
        return Math.min(limit, TableBodies.MAX_ROWS);
    }
}
