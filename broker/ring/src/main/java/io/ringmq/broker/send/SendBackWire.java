package io.ringmq.broker.send;

import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.forward.Forwarding;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;

/** Adapts {@link SendBackOperation} to remoting. */
final class SendBackWire implements Forwarding<SendBackRequest, Done> {

    /** Returns the handler for CONSUMER_SEND_MSG_BACK (36). */
    static RequestHandler handler(SendBackOperation sendBacks) {
        return (request, responder) -> {
            RemotingCall call = new RemotingCall(request, responder);
            ConsumerSendMessageBackHeader header = ConsumerSendMessageBackHeader.parse(request);
            SendBackRequest sendBack = new SendBackRequest(
                    header.consumerGroup(),
                    header.physicalOffset(),
                    header.delayLevel(),
                    header.maxReconsumeTimes(),
                    header.originTopic(),
                    request.language() != Language.GO);
            sendBacks.run(call, sendBack, success(call));
        };
    }

    private static Outcome<Done> success(RemotingCall call) {
        return call.responding(done -> call.request().reply(ResponseCode.SUCCESS, null));
    }

    @Override
    public Command request(SendBackRequest sendBack) {
        return Command.request(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMessageBackHeader(
                        sendBack.physicalOffset(),
                        sendBack.consumerGroup(),
                        sendBack.delayLevel(),
                        null,
                        sendBack.topic(),
                        false,
                        sendBack.maxReconsumeTimes()));
    }

    @Override
    public Done result(SendBackRequest sendBack, Command response) {
        return Done.DONE;
    }
}
