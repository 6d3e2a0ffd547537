package io.ringmq.broker.timer;

import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusalCodec;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.forward.Forwarding;
import io.ringmq.remoting.header.SendHeaders.RecallMessageHeader;
import io.ringmq.remoting.header.SendHeaders.RecallMessageResponseHeader;
import io.ringmq.remoting.message.RecallHandle;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;

/** Converts RECALL_MESSAGE (370) to and from its operation. The codes and remarks match those of stock brokers. */
final class RecallWire implements Forwarding<RecallOperation.Request, RecallOperation.Result> {
    static RequestHandler handler(RecallOperation recalls) {
        return (request, responder) -> {
            RecallMessageHeader header = RecallMessageHeader.parse(request);
            RemotingCall call = new RemotingCall(request, responder);
            Outcome<RecallOperation.Result> outcome =
                    call.responding(recalled -> response(request, recalled), refusal -> response(request, refusal));
            try {
                // A missing topic is reported before a malformed handle.
                if (recalls.acceptsTopic(header.topic(), outcome)) {
                    recalls.run(
                            call, new RecallOperation.Request(header.topic(), handle(header.recallHandle())), outcome);
                }
            } catch (RefusedException e) {
                outcome.refused(e.refusal());
            }
        };
    }

    private static RecallHandle handle(String encoded) {
        try {
            return RecallHandle.parse(encoded);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ResponseCode.ILLEGAL_OPERATION, String.valueOf(e.getMessage()), e);
        }
    }

    private static Command response(Command request, RecallOperation.Result recalled) {
        return request.reply(ResponseCode.SUCCESS, null)
                .withHeader(new RecallMessageResponseHeader(recalled.uniqueId()));
    }

    private static Command response(Command request, Refusal refusal) {
        return switch (refusal.reason()) {
            case UNKNOWN_TOPIC, ILLEGAL_STATE ->
                RefusalCodec.toResponse(request, new Refusal(refusal.reason(), "recall failed, " + refusal.text()));
            default -> RefusalCodec.toResponse(request, refusal);
        };
    }

    @Override
    public Command request(RecallOperation.Request recall) {
        return Command.request(
                RequestCode.RECALL_MESSAGE,
                new RecallMessageHeader(null, recall.topic(), recall.handle().encode()));
    }

    @Override
    public RecallOperation.Result result(RecallOperation.Request recall, Command response) {
        return new RecallOperation.Result(recall.handle().uniqueId());
    }
}
