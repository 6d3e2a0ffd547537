package io.ringmq.remoting.transport;

import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestSpec.Trait;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches requests to their handlers, on the calling event loop or on the {@link Workers}. */
final class Dispatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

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
        } else if (RequestSpec.isUnreadQuery(request)) {
            // A follower would forward it, and the responses would fill the connections that all clients share.
            refuse(reply, ResponseCode.INVALID_PARAMETER, "nobody would receive the response");
        } else if (RequestSpec.has(request.code(), Trait.LARGE_RESPONSE)) {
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
        long expiresMs;
        try {
            long waitedMs = reply.waitedMs();
            expiresMs = waitedMs + Deadlines.maxWaitMs(request, waitedMs);
        } catch (CommandException e) {
            fail(reply, e);
            return;
        }
        Runnable work = () -> handleUnlessExpired(handler, cost, request, reply, expiresMs);
        if (!workers.offer(Origin.of(request, reply.connection()), cost, work)) {
            refuse(reply, ResponseCode.SYSTEM_BUSY, Inbox.OVERLOAD);
        }
    }

    /** Schedules an admitted request as a survey. May be called from any thread. */
    void survey(RequestHandler handler, PendingReply reply) {
        schedule(handler, Cost.SURVEY, reply.admitted(), reply);
    }

    /** A paused or a follower's connection stays open after the client has left, so only the age of a request shows that. */
    private void handleUnlessExpired(
            RequestHandler handler, Cost cost, Command request, PendingReply reply, long expiresMs) {
        boolean isUnread = cost == Cost.SURVEY
                ? request.isOneway() || !reply.connection().isOpen()
                : RequestSpec.isLongPoll(request.code()) && !reply.connection().isOpen();
        if (isUnread || reply.waitedMs() > expiresMs) {
            refuse(reply, Deadlines.expired(reply.request()));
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
        refuse(reply, reply.request().reply(responseCode, remark));
    }

    private static void refuse(PendingReply reply, Command refusal) {
        boolean first = reply.replyFirst(refusal, null);
        reply.handlerReturned();
        if (!first) {
            LOG.warn(
                    "Request code {} already had a response when its handler failed: {}",
                    reply.request().code(),
                    refusal.remark());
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
