package io.ringmq.broker.message;

import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.store.commitlog.CorruptLogException;
import java.io.IOException;

/**
 * Thrown if a message is corrupt in this replica's log and no other replica has supplied a copy in time. The message is
 * not lost, because later reads retry the repair. Readers must therefore neither drop nor skip it.
 */
public final class DamagedMessageException extends RefusedException {
    private static final long serialVersionUID = 1L;

    DamagedMessageException(CorruptLogException cause) {
        super(
                Reason.DAMAGED,
                "the log of this node is damaged"
                        + (cause.offset() == CorruptLogException.NO_OFFSET
                                ? ""
                                : " at physical offset " + cause.offset())
                        + ", and no other replica has supplied an intact copy yet; try again, and check that the other nodes are running",
                cause);
    }

    DamagedMessageException(long physicalOffset, IOException cause) {
        super(
                Reason.DAMAGED,
                "the pack of this node with the message at physical offset " + physicalOffset
                        + " is damaged, and no other replica has supplied an intact copy yet; try again, and check that the other nodes are running",
                cause);
    }
}
