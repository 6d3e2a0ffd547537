package io.ringmq.broker.state;

import io.ringmq.broker.state.ApplyResult.Skipped;
import io.ringmq.store.record.MalformedRecordException;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a ring: {@code state = fold(apply, log)}. Its content is determined only by the records of the
 * applied entries and their order, never by the node's clocks, randomness or configuration. Each record is applied by
 * the {@link StatePart} that owns its type.
 *
 * <p>Entries are applied in runs. {@link #endOfRun} writes the changes of a run in one batch, together with the index
 * of its last entry. A crash thus loses only complete trailing runs, and replaying the log after the applied index
 * restores them. The boundaries between runs do not affect the state.
 *
 * <p>Only one thread at a time may apply entries and end runs. An exception from {@link #apply} or {@link #endOfRun}
 * leaves the state unusable: stop the ring on this node and reopen it.
 */
public final class RingState {

    private final StateStore store;
    private final ApplyListener listener;
    private final SharedState shared;
    private final StatePart[] parts;
    /** The owning part of each record type. */
    private final @Nullable StatePart[] owners = new StatePart[Byte.MAX_VALUE + 1];

    private @Nullable StateBatch openBatch;
    private long lastApplied;
    private boolean failed;

    /**
     * Creates a state machine that continues after {@link StateStore#appliedIndex()}.
     *
     * @param store the store, which this state uses exclusively from now on but which the caller closes
     * @param shared the shared state, loaded from the store
     * @param features the features' parts, loaded from the store
     */
    public RingState(StateStore store, SharedState shared, List<StatePart> features, ApplyListener listener) {
        this.store = store;
        this.shared = shared;
        this.listener = listener;
        this.lastApplied = store.appliedIndex();
        List<StatePart> all = new ArrayList<>(features);
        all.add(new CoreRecordApplier(shared, features));
        all.add(shared.level());
        all.add(shared.fences());
        all.add(shared.time());
        all.add(shared.history());
        all.forEach(this::registerOwner);
        shared.history().setFeatures(features);
        this.parts = features.toArray(new StatePart[0]);
    }

    private void registerOwner(StatePart part) {
        for (byte type : part.recordTypes()) {
            StatePart other = owners[type];
            if (other != null) {
                throw new IllegalArgumentException("record type " + type + " belongs to " + other + " and to " + part);
            }
            owners[type] = part;
        }
    }

    /** Returns the part that applies records of a type, or null if this version does not know the type. */
    @Nullable
    StatePart owner(byte type) {
        return type < 0 ? null : owners[type];
    }

    /**
     * Applies the records of one entry.
     *
     * @param index the log index of the entry, greater than the previous one; skipped indexes are entries without
     *     records
     * @param term the term of the entry
     * @param bodyOffset the physical offset of the first byte of the body
     * @param body the records, between position and limit; the buffer is not modified, and not used after the call
     * @throws MalformedRecordException if the body is damaged or contains records that this version does not know
     */
    public void apply(long index, long term, long bodyOffset, ByteBuffer body, ResultSink results) {
        requireUsable();
        if (index <= lastApplied) {
            throw new IllegalStateException("entry " + index + " is not after the last applied entry " + lastApplied);
        }
        failed = true;
        StateBatch batch = batch();
        AppliedRecord record = new AppliedRecord(body, term, bodyOffset);
        applyAll(batch, record, results);
        shared.endOfEntry(batch);
        for (StatePart part : parts) {
            part.endOfEntry(batch, index);
        }
        lastApplied = index;
        failed = false;
        if (record.endsRun()) {
            endOfRun();
        }
    }

    /**
     * Skips an entry. The skip is recorded in the state, so a replica that applied the entry has a different digest.
     *
     * @param index as for {@link #apply}
     */
    public void skip(long index) {
        requireUsable();
        batch().put(Family.META, skippedKey(index), StateKeys.longBytes(index));
        lastApplied = index;
    }

    /** Returns whether the entry with this index was skipped when the state was built. */
    public static boolean wasSkipped(StateStore store, long index) {
        return store.get(Family.META, skippedKey(index)) != null;
    }

    private static byte[] skippedKey(long index) {
        return StateKeys.name("skipped/" + index);
    }

    private void applyAll(StateBatch batch, AppliedRecord record, ResultSink results) {
        int skip = 0;
        for (int ordinal = 0; record.next(); ordinal++) {
            ApplyResult result;
            if (skip > 0) {
                skip = Math.max(skip - 1, guardedRecords(record));
                result = new Skipped();
            } else {
                StatePart owner = requireOwner(record);
                Consumer<ApplyResult> resultListener = record.takeListener();
                result = owner.apply(batch, record);
                if (resultListener != null) {
                    resultListener.accept(result);
                }
                skip = owner.skipsGuarded(result) ? owner.guardedRecords(record) : 0;
            }
            results.set(ordinal, result);
        }
    }

    private int guardedRecords(AppliedRecord record) {
        StatePart owner = owner(record.type());
        return owner == null ? 0 : owner.guardedRecords(record);
    }

    private StatePart requireOwner(AppliedRecord record) {
        StatePart owner = owner(record.type());
        if (owner == null) {
            throw new MalformedRecordException("record type " + record.type() + " in an entry of term " + record.term()
                    + " is not known here; update this node");
        }
        return owner;
    }

    /**
     * Writes everything applied since the last call, and notifies the listeners. Results may be passed on afterwards.
     * Does nothing if nothing was applied.
     */
    public void endOfRun() {
        requireUsable();
        if (openBatch == null) {
            return;
        }
        failed = true;
        try (StateBatch batch = openBatch) {
            store.write(batch, lastApplied);
        }
        openBatch = null;
        failed = false;
        shared.publish(listener);
        shared.offsets().published();
        for (StatePart part : parts) {
            part.published();
        }
    }

    private StateBatch batch() {
        StateBatch batch = openBatch;
        if (batch == null) {
            batch = store.newBatch();
            openBatch = batch;
        }
        return batch;
    }

    private void requireUsable() {
        if (failed) {
            throw new IllegalStateException("the state is unusable because of a failure after entry " + lastApplied);
        }
    }

    /** Makes all completed runs durable. Any thread may call this. */
    public void flush() {
        store.flush();
    }
}
