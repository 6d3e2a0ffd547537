package io.ringmq.remoting.body;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Bodies of the answers to RingMQ's own requests about tables. Each {@code decode} reads a whole body, and throws a {@link
 * MalformedBodyException} for one that is not what its record describes.
 */
public final class TableBodies {
    /** The most rows of a page, and the most tables of a list. */
    public static final int MAX_ROWS = 1_000;

    private TableBodies() {}

    /**
     * A key with its value, or a change of a key.
     *
     * @param deleted only among changes: the key was deleted, or has expired
     * @param value empty if only keys were asked for
     * @param sysFlag of its message, which tells whether a producer has compressed the value
     * @param timeMs when it was written
     * @param expiresMs when its time to live ends; 0 if it has none
     */
    public record Row(
            String key, boolean deleted, ByteBuffer value, int sysFlag, long version, long timeMs, long expiresMs) {
        private static Row read(BinaryIn in) {
            return new Row(in.text(), in.bool(), in.bytes(), in.integer(), in.number(), in.number(), in.number());
        }

        private void write(BinaryOut out) {
            out.text(key).bool(deleted).bytes(value).integer(sysFlag);
            out.number(version).number(timeMs).number(expiresMs);
        }
    }

    /**
     * The answer to GET_TABLE_KEY, GET_TABLE_RANGE and GET_TABLE_CHANGES.
     *
     * @param tableId differs if the table is deleted and created again
     * @param revision of keys: the version of the table's latest change when they were read. Of changes: where to go on
     * @param more whether further keys or changes follow, which they may although the page has none
     * @param lastKey of a range with more keys: after which key the next page begins; else empty
     * @param rows keys in the order of their bytes, or changes in the order of their versions
     */
    public record Page(long tableId, long revision, boolean more, String lastKey, List<Row> rows) {
        public static Page decode(ByteBuffer body) {
            return BinaryIn.decode(
                    "the page of a table",
                    body,
                    in -> new Page(
                            in.number(), in.number(), in.bool(), in.text(), in.list("rows", MAX_ROWS, Row::read)));
        }

        public ByteBuffer encode() {
            return new BinaryOut()
                    .number(tableId)
                    .number(revision)
                    .bool(more)
                    .text(lastKey)
                    .list(rows, Row::write)
                    .finish();
        }
    }

    /**
     * The answer to DESCRIBE_TABLE.
     *
     * @param revision the version of its latest change
     * @param keys that have a value
     * @param bytes that it takes of the ring's budget
     */
    public record TableInfo(String name, long id, long revision, long keys, long bytes) {
        public static TableInfo decode(ByteBuffer body) {
            return BinaryIn.decode("the description of a table", body, TableInfo::read);
        }

        private static TableInfo read(BinaryIn in) {
            return new TableInfo(in.text(), in.number(), in.number(), in.number(), in.number());
        }

        public ByteBuffer encode() {
            BinaryOut out = new BinaryOut();
            write(out);
            return out.finish();
        }

        private void write(BinaryOut out) {
            out.text(name).number(id).number(revision).number(keys).number(bytes);
        }
    }

    /** The answer to LIST_TABLES: tables by name, and whether further ones follow. */
    public record TableList(boolean more, List<TableInfo> tables) {
        public static TableList decode(ByteBuffer body) {
            return BinaryIn.decode(
                    "the list of tables",
                    body,
                    in -> new TableList(in.bool(), in.list("tables", MAX_ROWS, TableInfo::read)));
        }

        public ByteBuffer encode() {
            return new BinaryOut().bool(more).list(tables, TableInfo::write).finish();
        }
    }
}
