package io.ringmq.remoting.transport;

import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestSpec.Trait;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches requests to their handlers, on the calling event loop or on the {@link Workers}. */
final class Dispatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
    /** The longest time for which a pull or pop waits for a worker. */
    private static final long MAX_READ_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Shorter than the timeout of a forwarded request, so that its client learns that nothing was changed. */
    private static final long MAX_MESSAGE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
    /** The longest time for which a survey waits for its turn. */
    private static final long MAX_SURVEY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HandlerTable handlers;
    private Workers workers;
    private final @Nullable Gate gate;
    private final ThrottledLog failures;
    private final Workers ownWorkers;
    private RemotingServer.@Nullable Observer observer;

    Dispatcher(HandlerTable handlers, Workers workers, @Nullable Gate gate, ThrottledLog failures) {
        this.gate = gate;
        this.failures = failures;
        this.handlers = handlers;
        this.workers = workers;
        ownWorkers = workers;
    }

    Workers workers() {
        return workers;
    }

    void runOn(Workers shared) {
        workers = shared;
    }

    void observe(RemotingServer.Observer newObserver) {
        observer = newObserver;
    }

    boolean isForWorker(Command request) {
        HandlerTable.Entry entry = handlers.find(request.code());
        return entry != null && entry.cost() != Cost.EVENT_LOOP;
    }

    void dispatch(PendingReply reply) {
        if (observer != null && handlers.find(reply.request().code()) != null) {
            reply.observe(observer);
        }
        if (reply.request().isOneway() && handlers.repliesToOneway()) {
            reply.keepUntilReply();
        }
        if (RequestSpec.isLongPoll(reply.request().code())) {
            reply.connection().endByReset();
        }
        if (RequestSpec.hasUnexpectedBody(reply.request())) {
            reply.connection().recordLimitReached(ServerLimit.NEEDLESS_BODY);
            refuse(
                    reply,
                    ResponseCode.INVALID_PARAMETER,
                    "request code " + reply.request().code() + " has no body, but this request has one of "
                            + reply.request().body().remaining() + " bytes; leave it out");
            return;
        }
        if (gate == null) {
            route(reply.request(), reply);
            return;
        }
        try {
            gate.check(reply.request(), new GateAdmission(reply));
        } catch (RuntimeException e) {
            fail(reply, e);
        }
    }

    private void route(Command request, PendingReply reply) {
        reply.connection().inbox().onAdmitted(request);
        HandlerTable.Entry entry = handlers.find(request.code());
        if (entry == null) {
            refuse(
                    reply,
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    " request type " + request.code() + " not supported");
        } else if (RequestSpec.has(request.code(), Trait.LARGE_RESPONSE) && !request.isOneway()) {
            reply.expectLargeAnswer(reserved -> {
                if (reserved) {
                    run(entry, request, reply);
                } else {
                    refuse(reply, ResponseCode.SYSTEM_BUSY, Responder.NO_ROOM);
                }
            });
        } else {
            run(entry, request, reply);
        }
    }

    private void run(HandlerTable.Entry entry, Command request, PendingReply reply) {
        if (entry.cost() == Cost.EVENT_LOOP) {
            handle(entry.handler(), request, reply);
        } else {
            schedule(entry.handler(), entry.cost(), request, reply);
        }
    }

    private void schedule(RequestHandler handler, Cost cost, Command request, PendingReply reply) {
        long queuedNanos = reply.connection().nowNanos();
        Runnable work = cost == Cost.SURVEY
                ? () -> handleIfResponseAwaited(handler, request, reply, queuedNanos)
                : () -> handleUnlessStale(handler, request, reply, queuedNanos);
        if (!workers.offer(Origin.of(request, reply.connection()), cost, work)) {
            refuse(reply, ResponseCode.SYSTEM_BUSY, Inbox.OVERLOAD);
        }
    }

    /** Schedules an admitted request as a survey. May be called from any thread. */
    void survey(RequestHandler handler, PendingReply reply) {
        schedule(handler, Cost.SURVEY, reply.admitted(), reply);
    }

    /** Skips an expensive request that nobody waits for. If a follower has forwarded it, only its age shows that. */
    private void handleUnlessStale(RequestHandler handler, Command request, PendingReply reply, long queuedNanos) {
        ChannelConnection connection = reply.connection();
        long waitedNanos = connection.nowNanos() - queuedNanos;
        boolean isStale = RequestSpec.isLongPoll(request.code())
                ? !connection.isOpen() || waitedNanos > MAX_READ_WAIT_NANOS
                : RequestSpec.has(request.code(), Trait.COPIES_MESSAGE) && waitedNanos > MAX_MESSAGE_WAIT_NANOS;
        if (isStale) {
            refuse(reply, ResponseCode.SYSTEM_BUSY, Inbox.OVERLOAD);
        } else {
            handle(handler, request, reply);
        }
    }

    /** A connection whose reading is paused seems open after its client has left, so the age of a survey counts too. */
    private void handleIfResponseAwaited(
            RequestHandler handler, Command request, PendingReply reply, long queuedNanos) {
        if (request.isOneway() || !reply.connection().isOpen()) {
            refuse(reply, ResponseCode.SYSTEM_ERROR, "nobody would receive the response");
        } else if (reply.connection().nowNanos() - queuedNanos > MAX_SURVEY_WAIT_NANOS) {
            refuse(reply, ResponseCode.SYSTEM_BUSY, Inbox.OVERLOAD);
        } else {
            handle(handler, request, reply);
        }
    }

    private void handle(RequestHandler handler, Command request, PendingReply reply) {
        try {
            handler.handle(request, reply);
            reply.handlerReturned();
        } catch (RuntimeException e) {
            fail(reply, e);
        }
    }

    private void fail(PendingReply reply, RuntimeException failure) {
        int code = reply.request().code();
        if (failure instanceof CommandException refusal) {
            refuse(reply, refusal.responseCode(), refusal.getMessage());
        } else if (failure instanceof MalformedBodyException) {
            // A malformed body is the client's error, not a failure of the server.
            refuse(reply, ResponseCode.INVALID_PARAMETER, failure.getMessage());
        } else {
            failures.error(
                    "Request code " + code + " from " + reply.connection().remoteAddress() + " failed", failure);
            refuse(
                    reply,
                    ResponseCode.SYSTEM_ERROR,
                    "internal error while handling request code " + code + ", the server's log has the details");
        }
    }

    private static void refuse(PendingReply reply, int responseCode, @Nullable String remark) {
        boolean first = reply.replyFirst(reply.request().reply(responseCode, remark), null);
        reply.handlerReturned();
        if (!first) {
            LOG.warn(
                    "Request code {} already had a response when its handler failed: {}",
                    reply.request().code(),
                    remark);
        }
    }

    @Override
    public void close() {
        ownWorkers.close();
    }

    private final class GateAdmission implements Gate.Admission {
        private final PendingReply reply;

        GateAdmission(PendingReply reply) {
            this.reply = reply;
        }

        @Override
        public Connection connection() {
            return reply.connection();
        }

        @Override
        public void authenticated() {
            reply.connection().authenticated();
        }

        @Override
        public void admit(Command request, UnaryOperator<Command> responseFilter) {
            reply.admit(request, responseFilter);
            route(request, reply);
        }

        @Override
        public void refuse(int responseCode, @Nullable String remark) {
            reply.reply(reply.request().reply(responseCode, remark).withField(Gate.REFUSED_FIELD, "true"));
            reply.handlerReturned();
        }
    }
}
