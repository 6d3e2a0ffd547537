package io.ringmq.broker.send;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.compaction.RowBudget;
import io.ringmq.broker.lite.LiteBudget;
import io.ringmq.broker.timer.DelayedMessageRecords;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Builds the records of a send, with their costs attached. Thread-safe. */
final class SendRecords {
    private final DelayedMessageRecords later;
    private final BiFunction<Call, WireMessage, ProposedRecord> half;
    private final SendDeduplication deduplication;
    private final DeduplicationLimits memory;
    private final PendingKeys keys;
    private final RowBudget rows;
    private final LiteBudget lite;

    /**
     * Creates the builder.
     *
     * @param half builds the record of a half message
     */
    SendRecords(
            DelayedMessageRecords later,
            BiFunction<Call, WireMessage, ProposedRecord> half,
            SendDeduplication deduplication,
            DeduplicationLimits memory,
            PendingKeys keys,
            RowBudget rows,
            LiteBudget lite) {
        this.later = later;
        this.half = half;
        this.deduplication = deduplication;
        this.memory = memory;
        this.keys = keys;
        this.rows = rows;
        this.lite = lite;
    }

    boolean isToLiteTopics(Destination destination) {
        return lite.isParent(destination.topicName());
    }

    /** Returns a new list with the records that must precede a send to the destination. It is usually empty. */
    List<ProposedRecord> before(Destination destination) {
        List<ProposedRecord> records = new ArrayList<>(destination.topic().creations());
        if (destination.topic().config().deduplicates()) {
            records.addAll(memory.beforeDeduplication());
        }
        return records;
    }

    /** Adds one record per message, preceded by a deduplication guard if the send needs one. */
    void add(
            List<ProposedRecord> records,
            Call call,
            SendRequest.@Nullable Sequence sequence,
            Destination destination,
            List<IncomingMessage> messages) {
        List<ProposedRecord> messageRecords = new ArrayList<>(messages.size());
        for (IncomingMessage message : messages) {
            messageRecords.add(record(call, message));
        }
        records.addAll(deduplication.addGuard(sequence, destination, messages, messageRecords));
        attachCosts(call, destination, messages, records);
    }

    /** Returns the record of a message without a deduplication guard. */
    ProposedRecord unguardedRecord(Call call, Destination destination, IncomingMessage message) {
        List<ProposedRecord> records = new ArrayList<>(List.of(record(call, message)));
        attachCosts(call, destination, List.of(message), records);
        return records.get(0);
    }

    /**
     * Attaches the costs of rows and keys to the records.
     *
     * @param records a list that ends with one record per message
     */
    private void attachCosts(
            Call call, Destination destination, List<IncomingMessage> messages, List<ProposedRecord> records) {
        int first = records.size() - messages.size();
        if (destination.topic().config().compacted()) {
            for (int i = 0; i < messages.size(); i++) {
                records.set(first + i, rows.withCost(call, messages.get(i).message(), records.get(first + i)));
            }
        } else if (isToLiteTopics(destination)) {
            for (int i = 0; i < messages.size(); i++) {
                String name = LiteRouting.nameOf(messages.get(i));
                records.set(first + i, lite.withCost(call, destination.topicName(), name, records.get(first + i)));
            }
        }
        keys.charge(call, messages, records);
    }

    private ProposedRecord record(Call call, IncomingMessage message) {
        if (message.plain()) {
            return later.records().plain(message.message());
        }
        return message.isHalf() ? half.apply(call, message.message()) : later.sent(call, message.message());
    }
}
