package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.MessageQueue;
import com.google.protobuf.UnknownFieldSet;
import io.ringmq.broker.call.CallMemory;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Builds the queue lists of routes and assignments with bounded memory. A request of a hundred bytes can yield 65,536
 * queues, each of which repeats the endpoints.
 */
final class QueueLists {
    private QueueLists() {}

    /**
     * Returns a builder for the queues of a ring. The broker is encoded once, as an unknown field, so every copy writes
     * the same bytes and the getter does not return it.
     */
    static MessageQueue.Builder of(MessageQueue template, String ring, Endpoints endpoints) {
        Broker broker =
                Broker.newBuilder().setName(ring).setEndpoints(endpoints).build();
        UnknownFieldSet.Field encoded = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(broker.toByteString())
                .build();
        return template.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(MessageQueue.BROKER_FIELD_NUMBER, encoded)
                        .build());
    }

    /** Builds a response of about this size, but only once memory is reserved and if the client is still waiting. */
    static <A> void respond(GrpcCall call, int bytes, Supplier<A> response, Outcome<List<A>> outcome) {
        Consumer<Boolean> reply = hasMemory -> {
            if (hasMemory && !call.carrier().isCancelled()) {
                outcome.done(List.of(response.get()));
            } else {
                outcome.refused(new Refusal(Reason.BUSY, CallMemory.NO_MEMORY));
            }
        };
        if (call.carrier().reserve(bytes)) {
            reply.accept(true);
        } else {
            call.carrier().awaitMemory(bytes, reply);
        }
    }
}
