package io.ringmq.remoting.transport;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.transport.RequestSpec.Trait;

/**
 * A decoded command on its way from the decoder to the connection.
 *
 * @param sizeBytes the frame's size on the wire, which is the measure of the memory that it holds
 */
record InboundFrame(Command command, int sizeBytes) {
    private static final int CHEAP_BYTES = 4 << 10;

    /** The heap overhead of a request. The next constant is that of each of its fields. */
    private static final int REQUEST_OVERHEAD_BYTES = 256;

    private static final int FIELD_OVERHEAD_BYTES = 96;

    /** The heap overhead of a {@linkplain Trait#LIST_BODY list body}, per byte of the body. */
    private static final int LIST_OVERHEAD_FACTOR = 3;

    /** Estimates the heap size of a request. The header counts twice: in the frame, and as strings. */
    long heapBytes() {
        return 2L * sizeBytes
                - command.body().remaining()
                + (RequestSpec.has(command.code(), Trait.LIST_BODY)
                        ? (long) LIST_OVERHEAD_FACTOR * command.body().remaining()
                        : 0)
                + REQUEST_OVERHEAD_BYTES
                + (long) FIELD_OVERHEAD_BYTES * command.fields().size();
    }

    /**
     * Returns whether this is a request that may take milliseconds to parse, such as a heartbeat with hundreds of
     * subscriptions.
     */
    boolean isExpensive() {
        return sizeBytes > CHEAP_BYTES && !command.isResponse() && !RequestSpec.has(command.code(), Trait.MESSAGE_BODY);
    }
}
