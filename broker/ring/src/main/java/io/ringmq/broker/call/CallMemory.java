package io.ringmq.broker.call;

import io.ringmq.remoting.transport.Responder;
import java.util.function.Consumer;

/** The memory for the result of a {@link Call}, and for the time that the call waits. Thread-safe. */
public interface CallMemory {
    /** A response size for which memory is usually available, even while large responses use up the rest. */
    int SHORT_RESPONSE_BYTES = Responder.SHORT_ANSWER_BYTES;

    /** The text of the refusal when waiting for memory times out. */
    String NO_MEMORY = Responder.NO_ROOM;

    /**
     * Reserves memory for a result before it is read from disk, replacing any earlier reservation.
     *
     * @return false if no memory is available now; see {@link #awaitMemory}
     */
    boolean reserve(int responseBytes);

    /**
     * Waits up to a few seconds for a {@linkplain #reserve reservation}.
     *
     * @param then receives whether the memory was reserved; must not block
     */
    void awaitMemory(int responseBytes, Consumer<Boolean> then);

    /** Like {@link #awaitMemory}, for a result of unknown size. */
    void expectLargeResponse(Consumer<Boolean> then);

    /**
     * Counts the call as a long poll until it has an outcome. Idempotent.
     *
     * @return false if long polls use too much memory, in which case the call must be completed soon
     */
    boolean mayWait();
}
