package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Code;
import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/** Makes objects of the bytes that a client has sent, after it has measured them. */
@FunctionalInterface
interface RequestParser<Q> {
    /** Of a request without messages. */
    int MAX_FIELDS = 32_768;

    /**
     * Parses a request.
     *
     * @param room takes the memory that the objects need beside the bytes; false if there is none
     * @throws CodedException if the request is malformed, exceeds a bound, or finds no room
     */
    Q parse(ByteBuffer bytes, IntPredicate room);

    /** For requests of the prototype's type that carry no messages. */
    static <Q extends Message> RequestParser<Q> of(Q prototype, int maxBytes) {
        return (bytes, room) -> {
            // The port has checked it too, but without access control anybody may claim to be a node.
            if (bytes.remaining() > maxBytes) {
                throw new CodedException(Code.PAYLOAD_TOO_LARGE, "this request exceeds " + maxBytes + " bytes");
            }
            RequestShape.of(prototype.getDescriptorForType(), bytes).require(MAX_FIELDS, room);
            return Rpcs.parse(prototype, bytes);
        };
    }
}
