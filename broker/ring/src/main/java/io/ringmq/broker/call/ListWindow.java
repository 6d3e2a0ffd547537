package io.ringmq.broker.call;

import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.FairWindow;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the lists of changes to topics, groups or offsets that are in flight. Each list holds up to thousands of items in
 * the heap, and sends wait behind all lists that have been proposed. Thread-safe.
 */
public final class ListWindow {
    public static final int MAX_LISTS = 4;

    private static final Refusal TIMED_OUT = new Refusal(
            Refusal.Reason.BUSY,
            "[OVERLOAD]system busy: this request waited too long behind others and nothing was changed; send again");

    private final Supplier<@Nullable Refusal> notLeading;
    private final FairWindow window;

    public ListWindow(
            Supplier<@Nullable Refusal> notLeading, LongSupplier uptimeMs, ClientWorkers workers, Timer timer) {
        this.notLeading = notLeading;
        window = BatchWindow.newWindow(MAX_LISTS, uptimeMs, workers, timer);
    }

    /** Wraps the handler of a list so that its requests wait while the window is full. */
    public RequestHandler limit(RequestHandler handler) {
        return (request, responder) -> {
            RemotingCall call = new RemotingCall(request, responder);
            if (window.isOpen()) {
                handle(handler, call);
                return;
            }
            long maxWaitMs = call.mayBeForwarded() ? FairWindow.MAX_WAIT_MS : BatchWindow.MAX_FORWARDED_WAIT_MS;
            window.await(call.origin(), maxWaitMs, timedOut -> {
                Refusal refusal = timedOut || call.isAbandoned() ? TIMED_OUT : notLeading.get();
                if (refusal != null) {
                    responder.reply(RefusalCodec.toResponse(request, refusal));
                    return 0;
                }
                handleQueued(handler, call);
                return 1;
            });
        };
    }

    private void handle(RequestHandler handler, RemotingCall call) {
        Runnable release = window.acquire(1);
        try {
            handler.handle(call.request(), new ReleasingResponder(call.responder(), release));
        } catch (RuntimeException e) {
            release.run();
            throw e;
        }
    }

    /** A list that has waited runs outside the transport, which otherwise turns an exception into a response. */
    private void handleQueued(RequestHandler handler, RemotingCall call) {
        try {
            handle(handler, call);
        } catch (MalformedBodyException e) {
            call.responder().reply(call.request().reply(ResponseCode.INVALID_PARAMETER, e.getMessage()));
        } catch (RuntimeException e) {
            call.replying(unused -> {}).failed(e);
        }
    }

    private record ReleasingResponder(Responder responder, Runnable release) implements Responder {
        @Override
        public Connection connection() {
            return responder.connection();
        }

        @Override
        public void reply(Command response) {
            release.run();
            responder.reply(response);
        }
    }
}
