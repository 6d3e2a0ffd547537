package io.ringmq.broker.failover;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.MappingResponder;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Serves the requests that name a watch queue, on any replica, and without touching the state. A client fetches its route before it asks for the
 * offset of such a queue. Thread-safe.
 *
 * <p>For newer clients that offset is the {@linkplain RoutedLeaders#epoch epoch} of the leaders. A pull at another offset ends with PULL_OFFSET_MOVED, and the client
 * asks again. For {@linkplain ConsumerKind#fetchesWhenAsked older clients} the queue has no offset, so they ask whenever they report their running info. Their pulls end with
 * an error, which they do not log for a retry topic, because "no new message" would give the queue an offset.
 */
final class WatchQueues {
    /** Stock consumers wait 30 s for the response to a pull. */
    static final long MAX_HOLD_MS = 15_000;

    /** An entry of a JSON map whose keys are queues. The client writes such keys as objects, which no JSON library writes back. */
    private static final String QUEUE_ENTRY =
            "\\{\"brokerName\":\"[^\"]*" + BrokerNames.WATCH_SUFFIX + "\"[^{}]*+}:\\{[^{}]*+}";

    /** Matches an entry with the comma before it. While it is the first of its map, the comma after it goes. */
    private static final Pattern QUEUE_ENTRIES = Pattern.compile("," + QUEUE_ENTRY + "|" + QUEUE_ENTRY + ",?");

    private final LongSupplier epoch;

    /** By whether their queues have offsets. */
    private final WaitingRequests<Boolean, WaitingRequests.Held> pulls;

    /** @param maxWaiting the most pulls that are held; a client repeats any other after a second */
    WatchQueues(int maxWaiting, LongSupplier epoch, RingRuntime runtime) {
        this.epoch = epoch;
        pulls = new WaitingRequests<>(
                new WaitingRequests.Bounds(maxWaiting, maxWaiting), runtime.timer(), runtime.workers());
    }

    /** Wraps the handler of a request code, so that it sees only real queues. */
    RequestHandler serving(int code, RequestHandler handler) {
        if (code == RequestCode.GET_CONSUMER_RUNNING_INFO) {
            return (request, responder) ->
                    handler.handle(request, new MappingResponder(responder, WatchQueues::withoutWatchQueues));
        }
        RequestHandler watching = switch (code) {
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE -> this::hold;
            case RequestCode.QUERY_CONSUMER_OFFSET -> (request, responder) -> responder.reply(offset(request));
            case RequestCode.UPDATE_CONSUMER_OFFSET ->
                (request, responder) -> responder.reply(request.reply(ResponseCode.SUCCESS, null));
            default -> null;
        };
        return watching == null
                ? handler
                : (request, responder) -> {
                    boolean isWatch = request.fields().getOrDefault("bname", "").endsWith(BrokerNames.WATCH_SUFFIX);
                    (isWatch ? watching : handler).handle(request, responder);
                };
    }

    private void hold(Command request, Responder responder) {
        long holdMs = Math.clamp(new HeaderReader(request).number("suspendTimeoutMillis", 0), 0, MAX_HOLD_MS);
        long offset = new HeaderReader(request).number("queueOffset", 0);
        boolean hasOffset = !ConsumerKind.fetchesWhenAsked(request.version());
        WaitingRequests.Held respond = () -> responder.reply(hasOffset ? pulled(request, offset) : notFound(request));
        if (hasOffset && offset != epoch.getAsLong()) {
            respond.woken();
        } else if (!pulls.hold(hasOffset, holdMs, new RemotingCall(request, responder), respond)) {
            responder.reply(notFound(request));
        } else if (hasOffset && offset != epoch.getAsLong()) {
            pulls.wake(true, respond::equals);
        }
    }

    private Command pulled(Command request, long offset) {
        long current = epoch.getAsLong();
        return request.reply(offset == current ? ResponseCode.PULL_NOT_FOUND : ResponseCode.PULL_OFFSET_MOVED, null)
                .withHeader(new PullMessageResponseHeader(0, current, current, current));
    }

    private Command offset(Command request) {
        return ConsumerKind.fetchesWhenAsked(request.version())
                ? notFound(request)
                : request.reply(ResponseCode.SUCCESS, null).withHeader(new OffsetResponseHeader(epoch.getAsLong()));
    }

    private static Command notFound(Command request) {
        return request.reply(ResponseCode.QUERY_NOT_FOUND, "a watch queue has no messages and no offsets");
    }

    /** Ends the pulls that wait at an earlier epoch. */
    void epochChanged() {
        pulls.wake(true, any -> true);
    }

    /** Removes the watch queues from a consumer's running info, which tools print. */
    private static Command withoutWatchQueues(Command response) {
        String info =
                StandardCharsets.ISO_8859_1.decode(response.body().duplicate()).toString();
        return response.withBody(QUEUE_ENTRIES.matcher(info).replaceAll("").getBytes(StandardCharsets.ISO_8859_1));
    }

    void disconnected(ClientEndpoint client) {
        pulls.disconnected(client);
    }
}
