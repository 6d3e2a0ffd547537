package io.ringmq.broker.send;

import io.ringmq.broker.feature.Call;
import io.ringmq.broker.table.RowBudget;
import io.ringmq.broker.timer.LaterMessages;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Makes the records of a send, with their prices. Thread-safe. */
final class SendRecords {
    private final LaterMessages later;
    private final BiFunction<Call, WireMessage, ProposedRecord> half;
    private final RepeatedSends repeated;
    private final SendMemory memory;
    private final PendingKeys keys;
    private final RowBudget rows;

    /** @param half makes the record of a message that stays hidden until its producer commits it */
    SendRecords(
            LaterMessages later,
            BiFunction<Call, WireMessage, ProposedRecord> half,
            RepeatedSends repeated,
            SendMemory memory,
            PendingKeys keys,
            RowBudget rows) {
        this.later = later;
        this.half = half;
        this.repeated = repeated;
        this.memory = memory;
        this.keys = keys;
        this.rows = rows;
    }

    /** A new list with the records that prepare a destination; mostly empty. */
    List<ProposedRecord> before(Destination destination) {
        List<ProposedRecord> records = new ArrayList<>(destination.topic().creations());
        if (destination.topic().config().deduplicates()) {
            records.addAll(memory.beforeDeduplication());
        }
        return records;
    }

    /** Adds a record for each message, behind a guard against repetitions if the send needs one. */
    void add(
            List<ProposedRecord> records,
            Call call,
            Send.@Nullable Sequence sequence,
            Destination destination,
            List<IncomingMessage> messages) {
        List<ProposedRecord> made = new ArrayList<>(messages.size());
        for (IncomingMessage message : messages) {
            made.add(record(call, message));
        }
        records.addAll(repeated.guarded(sequence, destination, messages, made));
        price(call, destination, messages, records);
    }

    /** The record of a message that is not guarded against repetitions. */
    ProposedRecord unguarded(Call call, Destination destination, IncomingMessage message) {
        List<ProposedRecord> records = new ArrayList<>(List.of(record(call, message)));
        price(call, destination, List.of(message), records);
        return records.get(0);
    }

    /** @param records end with one for each message */
    private void price(
            Call call, Destination destination, List<IncomingMessage> messages, List<ProposedRecord> records) {
        if (destination.topic().config().compacted()) {
            int first = records.size() - messages.size();
            for (int i = 0; i < messages.size(); i++) {
                records.set(first + i, rows.priced(call, messages.get(i).message(), records.get(first + i)));
            }
        }
        keys.price(call, messages, records);
    }

    private ProposedRecord record(Call call, IncomingMessage message) {
        if (message.plain()) {
            return later.records().plain(message.message());
        }
        return message.isHalf() ? half.apply(call, message.message()) : later.sent(call, message.message());
    }
}
