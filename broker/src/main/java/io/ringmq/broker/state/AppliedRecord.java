package io.ringmq.broker.state;

import io.ringmq.store.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The record that is being applied. It moves from one record of an entry to the next, so nobody keeps it. */
public final class AppliedRecord {
    private final RecordReader records;
    private final long term;
    private final long bodyOffset;
    private @Nullable Consumer<ApplyResult> waiting;
    private boolean endsRun;

    AppliedRecord(ByteBuffer body, long term, long bodyOffset) {
        this.records = new RecordReader(body);
        this.term = term;
        this.bodyOffset = bodyOffset;
    }

    boolean next() {
        return records.next();
    }

    /** One of those in {@link RecordType}. */
    public byte type() {
        return records.type();
    }

    /** Shares the entry's bytes, which are not valid any more when the entry is applied. */
    public ByteBuffer payload() {
        return records.payload();
    }

    /** Physical offset of the first byte of the payload. */
    public long payloadOffset() {
        return bodyOffset + records.payloadPosition();
    }

    /** Term of the entry. */
    public long term() {
        return term;
    }

    /** A reader that stands at this record, to look at those behind it. */
    public RecordReader lookAhead() {
        return records.copy();
    }

    /** Has somebody told the result of the record behind this one, which is of the same entry, unless it is skipped. */
    public void thenTell(Consumer<ApplyResult> listener) {
        waiting = listener;
    }

    /** Who waits for the result of this record; null if nobody does. To be asked before it is applied. */
    @Nullable
    Consumer<ApplyResult> takeWaiting() {
        Consumer<ApplyResult> listener = waiting;
        waiting = null;
        return listener;
    }

    /** Has the run of entries end with this one: {@link StatePart#published} follows, and nothing is applied before. */
    public void endRun() {
        endsRun = true;
    }

    boolean endsRun() {
        return endsRun;
    }
}
