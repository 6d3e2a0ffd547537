package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.MessageQueue;
import com.google.protobuf.UnknownFieldSet;
import io.ringmq.broker.feature.Call;
import io.ringmq.broker.feature.Outcome;
import io.ringmq.broker.feature.Refusal;
import io.ringmq.broker.feature.Refusal.Reason;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Routes and assignments: a request of a hundred bytes may stand for 65,536 queues, each of which repeats the endpoints. */
final class QueueLists {
    private QueueLists() {}

    /** A queue of a ring. Its broker is encoded once, and a getter does not find it: each copy writes the same bytes. */
    static MessageQueue.Builder of(MessageQueue model, String ring, Endpoints endpoints) {
        Broker broker =
                Broker.newBuilder().setName(ring).setEndpoints(endpoints).build();
        UnknownFieldSet.Field encoded = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(broker.toByteString())
                .build();
        return model.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(MessageQueue.BROKER_FIELD_NUMBER, encoded)
                        .build());
    }

    /** Makes an answer of about this size only when there is room for it, and its client still waits. */
    static <A> void answer(GrpcCall call, int bytes, Supplier<A> answer, Outcome<List<A>> outcome) {
        Consumer<Boolean> reply = hasRoom -> {
            if (hasRoom && !call.carrier().isCancelled()) {
                outcome.done(List.of(answer.get()));
            } else {
                outcome.refused(new Refusal(Reason.BUSY, Call.NO_ROOM));
            }
        };
        if (call.carrier().reserve(bytes)) {
            reply.accept(true);
        } else {
            call.carrier().awaitRoom(bytes, reply);
        }
    }
}
