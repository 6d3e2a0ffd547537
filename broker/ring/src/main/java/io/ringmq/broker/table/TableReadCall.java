package io.ringmq.broker.table;

import io.ringmq.broker.call.ClientWorkers;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The state of one table read request until it is answered. Its tasks run one after another, but on different threads.
 */
final class TableReadCall {
    private final RemotingCall call;
    private final Executor workers;
    private final Outcome<Command> outcome;

    /** Creates a call that reads a bounded amount of data. */
    TableReadCall(Command request, Responder responder, ClientWorkers workers) {
        this(request, responder, (Executor) task -> workers.resume(new RemotingCall(request, responder), task));
    }

    private TableReadCall(Command request, Responder responder, Executor workers) {
        this.call = new RemotingCall(request, responder);
        this.workers = workers;
        this.outcome = call.responding(response -> response);
    }

    /** Creates a call whose work grows with the amount of data in the ring. */
    static TableReadCall survey(Command request, Responder responder) {
        return new TableReadCall(request, responder, (Executor) responder::survey);
    }

    RemotingCall call() {
        return call;
    }

    /** Runs a task once this replica has applied everything that was committed before the request. */
    void afterBarrier(Proposals proposals, Runnable task) {
        proposals.read(outcome.after(caughtUp -> submit(task)), () -> true);
    }

    /**
     * Reads the body and responds with it. If no memory is available for the response, reads the body again once there
     * is.
     */
    void respond(Supplier<ByteBuffer> reader) {
        ByteBuffer body = reader.get();
        if (reserve(body.remaining(), () -> respond(reader))) {
            reply(body);
        }
    }

    /**
     * Reserves memory for a response, and returns whether that succeeded. On failure, either {@code retry} runs once
     * memory is available, or the request is refused.
     */
    boolean reserve(int bytes, Runnable retry) {
        if (call.reserve(bytes)) {
            return true;
        }
        if (call.mayWait()) {
            call.awaitMemory(bytes, hasCapacity -> {
                if (hasCapacity) {
                    submit(retry);
                } else {
                    refuseAsBusy(Responder.NO_ROOM);
                }
            });
        } else {
            refuseAsBusy(Responder.NO_ROOM);
        }
        return false;
    }

    /** Responds with a body for which memory is reserved. */
    void reply(ByteBuffer body) {
        outcome.done(call.request().reply(ResponseCode.SUCCESS, null).withBody(body));
    }

    void reply(int code, String remark) {
        outcome.done(call.request().reply(code, remark));
    }

    void refuseAsBusy(String why) {
        refuse(new Refusal(Reason.BUSY, why));
    }

    void refuse(Refusal refusal) {
        outcome.refused(refusal);
    }

    /** Runs a task, and fails the request with any exception that the task throws. */
    void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            outcome.failed(e);
        }
    }

    private void submit(Runnable task) {
        workers.execute(() -> {
            if (call.client().isOpen()) {
                runGuarded(task);
            } else {
                refuseAsBusy("nobody would receive the response");
            }
        });
    }
}
