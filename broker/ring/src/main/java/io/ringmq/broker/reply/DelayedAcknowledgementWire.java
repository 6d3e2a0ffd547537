package io.ringmq.broker.reply;

import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays the acknowledgement of a request message until its reply, while a load balancer is about to cut this node's
 * connections. A stock requester that has the acknowledgement does not reconnect, so its reply would be lost. Without
 * the acknowledgement, the Java client sends the request again to another node. It waits only for the reply, and so does
 * not notice the delay. Thread-safe.
 */
final class DelayedAcknowledgementWire {
    static final long MAX_DELAY_MS = 1_000;

    /** The requests without a response, by correlation id. Their bytes count against their connections' limits. */
    private final Map<String, DelayingResponder> waiting = new ConcurrentHashMap<>();

    private final BooleanSupplier expectsDisconnect;
    private final Timer timer;

    DelayedAcknowledgementWire(BooleanSupplier expectsDisconnect, Timer timer) {
        this.expectsDisconnect = expectsDisconnect;
        this.timer = timer;
    }

    /** Passes a request message, which must come from its requester, to the handler of sends. */
    void handle(Command request, Responder responder, RequestHandler send) {
        boolean delays =
                !request.isOneway() && !LeaderFields.isRedirectable(request) && expectsDisconnect.getAsBoolean();
        String id = delays ? correlationId(request) : null;
        if (id == null) {
            send.handle(request, responder);
            return;
        }
        DelayingResponder delayed = new DelayingResponder(responder, id);
        delayed.register();
        try {
            send.handle(request, delayed);
        } catch (RuntimeException e) {
            delayed.release();
            throw e;
        }
    }

    /**
     * Wraps the handler of replies, so that the acknowledgement of a request directly precedes its reply. In the opposite
     * order, the stock client would pass the reply to an asynchronous requester twice.
     */
    RequestHandler releasing(RequestHandler replies) {
        return (reply, responder) -> {
            String id = waiting.isEmpty() ? null : correlationId(reply);
            DelayingResponder delayed = id == null ? null : waiting.get(id);
            if (delayed != null) {
                delayed.release();
            }
            replies.handle(reply, responder);
        };
    }

    private static @Nullable String correlationId(Command send) {
        return MessageProperties.find(SendMessageHeader.properties(send), PropertyNames.CORRELATION_ID);
    }

    private final class DelayingResponder implements Responder {
        private final CompletableFuture<Boolean> released = new CompletableFuture<>();
        private final Responder responder;
        private final String id;

        DelayingResponder(Responder responder, String id) {
            this.responder = responder;
            this.id = id;
        }

        void register() {
            waiting.put(id, this);
            Timer.Timeout timeout = timer.after(MAX_DELAY_MS, this::release);
            released.thenRun(timeout::cancel);
        }

        void release() {
            waiting.remove(id, this);
            released.complete(true);
        }

        @Override
        public Connection connection() {
            return responder.connection();
        }

        @Override
        public boolean mayWait() {
            return responder.mayWait();
        }

        @Override
        public void reply(Command response) {
            if (response.code() != ResponseCode.SUCCESS || !responder.mayWait()) {
                release();
            }
            released.thenRun(() -> responder.reply(response));
        }
    }
}
