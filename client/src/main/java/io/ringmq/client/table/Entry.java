package io.ringmq.client.table;

import io.ringmq.client.compression.CompressedBody;
import io.ringmq.client.route.ClientException;
import io.ringmq.remoting.body.TableBodies.Row;
import io.ringmq.remoting.message.MalformedMessageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/** A key of a table with its value. Immutable. */
public final class Entry {
    private static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

    private final Row row;

    /** Copies the value, so that an entry which is kept does not keep its whole page. */
    Entry(Row row) {
        ByteBuffer own = ByteBuffer.wrap(copy(row.value()));
        this.row = new Row(row.key(), row.deleted(), own, row.sysFlag(), row.version(), row.timeMs(), row.expiresMs());
    }

    public String key() {
        return row.key();
    }

    /**
     * A copy of the value.
     *
     * @throws ClientException if a producer has sent it compressed, and it can not be decompressed
     */
    public byte[] value() {
        try {
            return copy(CompressedBody.plain(row.sysFlag(), row.value().duplicate(), MAX_DECOMPRESSED_BYTES));
        } catch (MalformedMessageException e) {
            throw new ClientException("can not read the value of key '" + key() + "': " + e.getMessage(), e);
        }
    }

    /** The {@link #value} as text in UTF-8. */
    public String text() {
        return new String(value(), StandardCharsets.UTF_8);
    }

    /** The number of the change that wrote it: at least 1, and higher than that of every earlier change of any key of the table. */
    public long version() {
        return row.version();
    }

    /** When it was written, by the leader's clock. */
    public Instant time() {
        return Instant.ofEpochMilli(row.timeMs());
    }

    /** When its time to live ends, by the leader's clock; empty if it has none. */
    public Optional<Instant> expiry() {
        return row.expiresMs() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(row.expiresMs()));
    }

    @Override
    public String toString() {
        return key() + " at version " + version();
    }

    private static byte[] copy(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return copy;
    }
}
