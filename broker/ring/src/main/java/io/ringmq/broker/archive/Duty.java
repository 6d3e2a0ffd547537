package io.ringmq.broker.archive;

import io.ringmq.store.record.ProposedRecord;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Work of one term's leader on the store, done in bounded steps. Only one thread at a time calls the methods. */
interface Duty {

    /** Returns whether {@link #step} has work at a ring time. */
    boolean isDue(long nowMs);

    /** Does the next step. The following step runs only if the returned record, if any, has taken effect. */
    @Nullable
    ProposedRecord step(long nowMs) throws IOException;

    /** Returns what keeps a part of the work undone although the steps succeed, or null. */
    default @Nullable String problem() {
        return null;
    }
}
