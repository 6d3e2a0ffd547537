package io.ringmq.broker.send;

import io.ringmq.broker.feature.Done;
import io.ringmq.broker.feature.Forwarding;
import io.ringmq.broker.feature.Outcome;
import io.ringmq.broker.feature.RemotingCall;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;

/** {@link SendBacks} in remoting. */
final class SendBackWire implements Forwarding<SendBack, Done> {

    /** CONSUMER_SEND_MSG_BACK (36). */
    static RequestHandler handler(SendBacks backs) {
        return (request, responder) -> {
            RemotingCall call = new RemotingCall(request, responder);
            ConsumerSendMessageBackHeader header = ConsumerSendMessageBackHeader.parse(request);
            SendBack back = new SendBack(
                    header.consumerGroup(),
                    header.physicalOffset(),
                    header.delayLevel(),
                    header.maxReconsumeTimes(),
                    header.originTopic());
            backs.run(call, back, success(call));
        };
    }

    private static Outcome<Done> success(RemotingCall call) {
        return call.answering(done -> call.request().reply(ResponseCode.SUCCESS, null));
    }

    @Override
    public Command request(SendBack back) {
        return Command.request(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMessageBackHeader(
                        back.physicalOffset(),
                        back.consumerGroup(),
                        back.delayLevel(),
                        null,
                        back.topic(),
                        false,
                        back.maxReconsumeTimes()));
    }

    @Override
    public Done result(SendBack back, Command answer) {
        return Done.DONE;
    }
}
