package io.ringmq.broker.failover;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Serves the requests that name a watch queue, on any replica, and without touching the state. A watch queue never has an offset, not even in its
 * client's memory, because the client then fetches the route whenever it is asked for that offset. A pull therefore ends with an error, which stock
 * clients do not log for a retry topic, and not with "no new message", which would give the queue an offset. Thread-safe.
 */
final class WatchQueues {
    /** Stock consumers wait 30 s for the response to a pull. */
    static final long MAX_HOLD_MS = 15_000;

    private static final String ALL = "";

    /** An entry of a JSON map whose keys are queues. The client writes such keys as objects, which no JSON library writes back. */
    private static final String QUEUE_ENTRY =
            "\\{\"brokerName\":\"[^\"]*" + BrokerNames.WATCH_SUFFIX + "\"[^{}]*+}:\\{[^{}]*+}";

    /** Matches an entry with the comma before it. While it is the first of its map, the comma after it goes. */
    private static final Pattern QUEUE_ENTRIES = Pattern.compile("," + QUEUE_ENTRY + "|" + QUEUE_ENTRY + ",?");

    private final WaitingRequests<String, WaitingRequests.Held> pulls;

    /** @param maxWaiting the most pulls that are held; a client repeats any other after a second */
    WatchQueues(int maxWaiting, RingRuntime runtime) {
        pulls = new WaitingRequests<>(
                new WaitingRequests.Bounds(maxWaiting, maxWaiting), runtime.timer(), runtime.workers());
    }

    /** Wraps the handler of a request code, so that it sees only real queues. */
    RequestHandler serving(int code, RequestHandler handler) {
        if (code == RequestCode.GET_CONSUMER_RUNNING_INFO) {
            return (request, responder) -> handler.handle(request, new HidingResponder(responder));
        }
        RequestHandler watching = switch (code) {
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE -> this::hold;
            case RequestCode.QUERY_CONSUMER_OFFSET, RequestCode.UPDATE_CONSUMER_OFFSET -> WatchQueues::refuse;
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
        if (!pulls.hold(ALL, holdMs, new RemotingCall(request, responder), () -> refuse(request, responder))) {
            refuse(request, responder);
        }
    }

    private static void refuse(Command request, Responder responder) {
        responder.reply(request.reply(ResponseCode.QUERY_NOT_FOUND, "a watch queue has no messages and no offsets"));
    }

    /** Removes the watch queues from a consumer's running info, which tools print. */
    private record HidingResponder(Responder responder) implements Responder.Wrapper {
        @Override
        public void reply(Command response) {
            String info = StandardCharsets.ISO_8859_1
                    .decode(response.body().duplicate())
                    .toString();
            responder.reply(response.withBody(
                    QUEUE_ENTRIES.matcher(info).replaceAll("").getBytes(StandardCharsets.ISO_8859_1)));
        }
    }

    void disconnected(ClientEndpoint client) {
        pulls.disconnected(client);
    }
}
