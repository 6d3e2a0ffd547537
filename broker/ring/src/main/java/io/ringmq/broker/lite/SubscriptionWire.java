package io.ringmq.broker.lite;

import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.forward.Forwarding;
import io.ringmq.broker.lite.SubscriptionRequest.Kind;
import io.ringmq.broker.lite.SubscriptionRequest.Result;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.server.inspect.RecordJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Converts SYNC_LITE_SUBSCRIPTIONS (9167) to and from its operation. Both bodies are names, separated by spaces. */
final class SubscriptionWire implements Forwarding<SubscriptionRequest, Result> {
    private static final int MAX_BODY_BYTES = LiteSettings.MAX_QUOTA * (LiteTopics.MAX_NAME_CHARS + 1);

    record Header(
            String consumerGroup,
            String topic,
            String clientId,
            Kind kind,
            LiteCommand.Start.Kind start,
            long number) {}

    static RequestHandler handler(Operation<SubscriptionRequest, Result> subscriptions) {
        return (request, responder) -> {
            RemotingCall call = new RemotingCall(request, responder);
            subscriptions.run(
                    call,
                    parse(request),
                    call.responding(
                            result -> request.reply(ResponseCode.SUCCESS, null).withBody(body(result.evicted()))));
        };
    }

    private static SubscriptionRequest parse(Command request) {
        Header header = RecordJson.query(request, Header.class);
        if (header.number < 0
                || header.kind == null
                || header.start == null
                || request.body().remaining() > MAX_BODY_BYTES) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "a request has a kind, a start, a number that is not negative, and at most " + MAX_BODY_BYTES
                            + " bytes of names");
        }
        return new SubscriptionRequest(
                header.consumerGroup,
                header.topic,
                header.clientId,
                header.kind,
                new LiteCommand.Start(header.start, header.number),
                names(request.body()));
    }

    @Override
    public Command request(SubscriptionRequest request) {
        request.names().forEach(LiteChecks::requireName);
        Header header = new Header(
                request.group(),
                request.topic(),
                request.clientId(),
                request.kind(),
                request.start().kind(),
                request.start().number());
        return RecordJson.request(RequestCode.SYNC_LITE_SUBSCRIPTIONS, header).withBody(body(request.names()));
    }

    @Override
    public Result result(SubscriptionRequest request, Command response) {
        return new Result(names(response.body()));
    }

    private static byte[] body(List<String> names) {
        return LiteKeys.bytes(String.join(" ", names));
    }

    /** Names beyond the limit stay in the last element, which is then invalid. */
    private static List<String> names(ByteBuffer body) {
        String text = StandardCharsets.US_ASCII.decode(body.duplicate()).toString();
        return text.isEmpty() ? List.of() : List.of(text.split(" ", LiteSettings.MAX_QUOTA + 1));
    }
}
