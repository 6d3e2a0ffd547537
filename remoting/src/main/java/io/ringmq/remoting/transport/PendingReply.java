package io.ringmq.remoting.transport;

import io.ringmq.remoting.protocol.Command;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A request that is being handled, and the memory it holds until it is answered. */
final class PendingReply implements Responder {
    private final ChannelConnection connection;
    private final Command request;
    private final int sizeBytes;
    private final AtomicBoolean answered = new AtomicBoolean();

    /** Set before the handler is called. */
    private UnaryOperator<Command> answering = UnaryOperator.identity();

    private RemotingServer.@Nullable Observer observer;
    private long startNanos;

    PendingReply(ChannelConnection connection, Command request, int sizeBytes) {
        this.connection = connection;
        this.request = request;
        this.sizeBytes = sizeBytes;
    }

    /** Has the answer pass through a function. */
    void answering(UnaryOperator<Command> function) {
        answering = function;
    }

    void observe(RemotingServer.Observer answers) {
        observer = answers;
        startNanos = answers.nowNanos();
    }

    Command request() {
        return request;
    }

    @Override
    public ChannelConnection connection() {
        return connection;
    }

    @Override
    public void reply(Command response) {
        replyOnce(response, null);
    }

    @Override
    public void reply(Command response, PooledBody body) {
        replyOnce(response.withBody(body.bytes()), body);
    }

    private void replyOnce(Command response, @Nullable PooledBody body) {
        if (response.opaque() != request.opaque() || !response.isResponse()) {
            throw new IllegalStateException("not a response to this request of code " + request.code());
        }
        if (!replyFirst(response, body)) {
            throw new IllegalStateException("request code " + request.code() + " was answered before");
        }
    }

    /** Sends the answer unless there was one before; returns whether it was the first. */
    boolean replyFirst(Command response, @Nullable PooledBody body) {
        if (!answered.compareAndSet(false, true)) {
            return request.isOneway();
        }
        Command answer = answering.apply(response);
        if (observer != null) {
            observer.answered(request.code(), answer, startNanos);
        }
        if (!request.isOneway()) {
            // The gate may have taken the body away.
            connection.answer(answer, body != null && answer.body().hasRemaining() ? body.retained() : null, sizeBytes);
        }
        return true;
    }

    /** Called when the handler has returned: nothing else tells that a oneway request is done with. */
    void handlerReturned() {
        if (request.isOneway()) {
            connection.releaseInFlight(sizeBytes);
        }
    }
}
