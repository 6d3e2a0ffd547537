package io.ringmq.broker.send;

import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.body.DeadLetterStateBody;
import io.ringmq.remoting.body.DeadLetterStateBody.QueueState;
import io.ringmq.remoting.header.DeadLetterHeaders.DeadLetterHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.HandleDeadLettersHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.HandleDeadLettersResponseHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.InspectDeadLettersHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.ResendResponseHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.inspect.Queries;
import java.util.List;

/** Adapts {@link DeadLetterAdmin} to remoting. */
record DeadLetterWire(DeadLetterAdmin operations, RingView view) {
    /** Handles RESEND_DEAD_LETTER (9154). */
    void resend(Command request, Responder responder) {
        RemotingCall call = new RemotingCall(request, responder);
        DeadLetterHeader header = DeadLetterHeader.parse(request);
        Outcome<Boolean> outcome = call.responding(
                marked -> request.reply(ResponseCode.SUCCESS, null).withHeader(new ResendResponseHeader(!marked)));
        if (isConditional(request)) {
            operations.handleIfOpen(call, header.consumerGroup(), header.position(), true, outcome);
        } else {
            operations.resend(call, header.consumerGroup(), header.position(), outcome);
        }
    }

    private static boolean isConditional(Command request) {
        return Boolean.parseBoolean(request.fields().get(Queries.ONLY_OPEN));
    }

    /** Handles DISMISS_DEAD_LETTER (9156). */
    void dismiss(Command request, Responder responder) {
        RemotingCall call = new RemotingCall(request, responder);
        DeadLetterHeader header = DeadLetterHeader.parse(request);
        if (isConditional(request)) {
            operations.handleIfOpen(
                    call,
                    header.consumerGroup(),
                    header.position(),
                    false,
                    call.responding(marked -> request.reply(ResponseCode.SUCCESS, null)));
        } else {
            operations.dismiss(
                    call,
                    header.consumerGroup(),
                    header.position(),
                    call.responding(done -> request.reply(ResponseCode.SUCCESS, null)));
        }
    }

    /** Handles HANDLE_DEAD_LETTERS (9157). The remark is written to the audit log. */
    void handleAll(Command request, Responder responder) {
        RemotingCall call = new RemotingCall(request, responder);
        HandleDeadLettersHeader header = HandleDeadLettersHeader.parse(request);
        operations.handleBatch(
                call,
                header.consumerGroup(),
                header.resend(),
                header.untilMs(),
                call.responding(result -> request.reply(
                                ResponseCode.SUCCESS, (header.resend() ? "resent " : "dismissed ") + result.handled())
                        .withHeader(new HandleDeadLettersResponseHeader(result.handled(), result.remaining()))));
    }

    /** Handles INSPECT_DEAD_LETTERS (9158), on any replica. */
    void inspect(Command request, Responder responder) {
        InspectDeadLettersHeader header = InspectDeadLettersHeader.parse(request);
        List<QueueState> queues = DeadLetterMarks.of(view, header.consumerGroup()).stream()
                .map(marks -> new QueueState(
                        marks.queueId(),
                        marks.nextOpen(0),
                        marks.handledOutOfOrder().boxed().toList()))
                .toList();
        long open = DeadLetterMarks.open(view, header.consumerGroup(), header.untilMs());
        responder.reply(
                request.reply(ResponseCode.SUCCESS, null).withBody(new DeadLetterStateBody(open, queues).encode()));
    }
}
