package io.ringmq.broker.verify;

import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.header.BrokerHeaders.GetDigestHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.admin.ReplicaDigestBody;
import java.util.concurrent.CompletableFuture;

/**
 * GET_DIGEST (9122): returns the current state of a digest on this replica. It waits briefly for the digest to finish,
 * so that a polling client need not pause. Never blocks.
 */
public final class GetDigestHandler implements RequestHandler {
    static final long WAIT_MS = 1_000;

    private final Verification verification;
    private final Timer timer;

    public GetDigestHandler(Verification verification, Timer timer) {
        this.verification = verification;
        this.timer = timer;
    }

    @Override
    public void handle(Command request, Responder responder) {
        long id = GetDigestHeader.parse(request).id();
        CompletableFuture<ReplicaDigestBody> end = verification.end(id);
        Timer.Timeout timeout = timer.after(WAIT_MS, () -> end.complete(verification.result(id)));
        end.thenAccept(digest -> {
            timeout.cancel();
            responder.reply(request.reply(ResponseCode.SUCCESS, null).withBody(digest.encode()));
        });
    }
}
