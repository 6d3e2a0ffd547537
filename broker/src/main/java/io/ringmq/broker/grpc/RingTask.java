package io.ringmq.broker.grpc;

import com.google.protobuf.MessageLite;
import io.ringmq.broker.feature.Outcome;
import io.ringmq.server.access.Right;
import java.util.List;
import java.util.function.Function;

/**
 * Work for a client on a replica of a ring, wherever that is. Request and answers are protocol buffers, so that they can travel.
 * Thread-safe.
 *
 * @param name in the audit log and between nodes
 * @param label the name as metrics spell it
 * @param parser of the requests of other nodes
 * @param answer any message of the type of its answers
 * @param rights all that a normal user needs for a request
 */
record RingTask<Q extends MessageLite, A extends MessageLite>(
        String name,
        String label,
        RequestParser<Q> parser,
        A answer,
        Function<Q, List<Right>> rights,
        Handler<RingCall, Q, A> handler,
        Rings rings) {

    /** Runs it on this node if that hosts the ring, else on one that does. Tells the outcome once, and throws nothing. */
    void run(GrpcCall call, String ring, Q asked, Outcome<List<A>> outcome) {
        rings.run(call, ring, this, asked, outcome);
    }
}
