package io.ringmq.broker.send;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.state.IndexedProperties;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;

/**
 * Limits the number of keys in sends that are not applied yet. Indexing a key costs every replica far more time than
 * its two bytes in the log suggest, so with only the limit on pending bytes, a few kB of requests could stall all
 * others. Thread-safe.
 */
final class PendingKeys {
    /**
     * The keys of three of the most expensive sends. The limit does not depend on the heap, because the scarce resource
     * is time.
     */
    static final int MAX_KEYS = 3 * SendCost.MAX_KEYS;

    /** The number of keys per message up to which a send is not charged, because its bytes approximate its cost. */
    private static final int FREE_KEYS = 8;

    /** The nominal size of a key, since budgets count bytes. */
    private static final long KEY_BYTES = 50;

    private final Budget budget;

    PendingKeys(Budgets budgets) {
        budget = budgets.inFlight("pending keys", MAX_KEYS * KEY_BYTES, "send messages with many keys more slowly");
    }

    /** Attaches the cost of these messages' keys to the last record. */
    void charge(Call call, List<IncomingMessage> messages, List<ProposedRecord> records) {
        long keys = 0;
        for (int i = 0; i < messages.size(); i++) {
            keys += Math.min(messages.get(i).keys(), IndexedProperties.MAX_KEYS);
        }
        if (keys > (long) FREE_KEYS * messages.size()) {
            int last = records.size() - 1;
            long bytes = keys * KEY_BYTES;
            records.set(last, budget.cost(Budget.payer(call), "", bytes).attachTo(records.get(last)));
        }
    }
}
