package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Code;
import com.google.protobuf.MessageLite;
import io.ringmq.broker.access.Authorizer.Demand;
import io.ringmq.broker.access.GrpcGate.Admission;
import io.ringmq.broker.access.RingGate;
import io.ringmq.broker.feature.Outcome;
import io.ringmq.broker.feature.Refusal;
import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.feature.Timer;
import io.ringmq.broker.metrics.RequestMetrics;
import io.ringmq.broker.ring.ServedRing;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.Rights;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One run of a task on a ring of this node: through the gate, to the handler, and back through the rates and metrics of the ring.
 * Thread-safe.
 */
final class TaskRun<Q extends MessageLite, A extends MessageLite> implements Outcome<List<A>> {
    /** An answer with more may hold messages, and is only for a caller who still has the rights. */
    private static final int STATUS_BYTES = 64;

    private static final long CATCH_UP_MS = 250;

    private final GrpcCall call;
    private final ServedRing ring;
    private final RingTask<Q, A> task;
    private final Q request;
    private final Outcome<List<A>> outcome;
    private final long startNanos;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable Admission admission;
    private volatile @Nullable RingCall running;
    private volatile @Nullable Runnable abandon;

    TaskRun(GrpcCall call, ServedRing ring, RingTask<Q, A> task, Q request, Outcome<List<A>> outcome) {
        this.call = call;
        this.ring = ring;
        this.task = task;
        this.request = request;
        this.outcome = outcome;
        startNanos = ring.requests().nowNanos();
    }

    void start(GrpcRuntime runtime) {
        try {
            Caller caller = admit(call.deadlineMs() - runtime.nowMs() > 2 * CATCH_UP_MS
                    && !call.carrier().isCancelled());
            if (caller == null) {
                Timer.Timeout unused = runtime.timer().after(CATCH_UP_MS, () -> start(runtime));
                return;
            }
            call.client().profile().usesRing(ring.name());
            RingCall admitted = new RingCall(call, ring, caller, task.name(), runtime, this::waits);
            running = admitted;
            task.handler().run(admitted, request, this);
        } catch (RuntimeException e) {
            failed(e);
        } finally {
            call.client().uses(ring);
        }
    }

    /** Null if the call is to wait until this replica, which has just started, knows the users. */
    private @Nullable Caller admit(boolean mayWait) {
        RingGate gate = ring.ring().gate();
        if (gate == null) {
            return call.client().anonymous();
        }
        Admission decided =
                gate.forGrpc().admit(call.client(), call.signature(), demand(), request.getSerializedSize());
        Refusal refusal = decided.verdict().refusal();
        if (decided.proof() != null) {
            call.carrier().authenticated();
        } else if (refusal != null && refusal.reason() == Reason.NO_RIGHT) {
            throw new CodedException(Code.UNAUTHORIZED, refusal.text());
        }
        if (refusal != null && refusal.reason() == Reason.UNAVAILABLE && mayWait) {
            return null;
        }
        if (refusal != null) {
            throw new RefusedException(refusal);
        }
        admission = decided;
        return decided.caller();
    }

    private Demand demand() {
        return new Demand(task.name(), Rights.Level.USER, () -> task.rights().apply(request));
    }

    /** Features drop the long polls of a client that has left, whose connection may still wait for their answers. */
    private void waits() {
        if (abandon == null) {
            Runnable empty = this::clientLeft;
            abandon = empty;
            call.client().whenClosed(empty);
            if (ended.get()) {
                call.client().forget(empty);
            }
        }
    }

    private void clientLeft() {
        if (!Objects.requireNonNull(running).outlastsClient()) {
            refused(new Refusal(Reason.NOT_FOUND, "no message, and the client or its node leaves"));
        }
    }

    @Override
    public void done(List<A> answers) {
        Refusal lapsed = charge(answers);
        if (lapsed != null) {
            refused(lapsed);
        } else if (end(Code.OK, null)) {
            outcome.done(answers);
        }
    }

    /** Counts the answers against the user's rate; returns the refusal of a caller who has lost its rights meanwhile. */
    private @Nullable Refusal charge(List<A> answers) {
        Admission admitted = admission;
        RingGate gate = ring.ring().gate();
        if (admitted == null || gate == null) {
            return null;
        }
        int bytes = answers.stream().mapToInt(MessageLite::getSerializedSize).sum();
        admitted.verdict().answered(bytes);
        return abandon != null && bytes > STATUS_BYTES ? gate.forGrpc().lapsed(admitted, demand()) : null;
    }

    @Override
    public void refused(Refusal refusal) {
        if (end(Statuses.codeOf(refusal.reason()), refusal.reason())) {
            outcome.refused(refusal);
        }
    }

    @Override
    public void unknown(String why) {
        if (end(Code.INTERNAL_SERVER_ERROR, Reason.FAILED)) {
            outcome.unknown(why);
        }
    }

    @Override
    public void failed(RuntimeException failure) {
        if (!(failure instanceof CodedException coded)) {
            Outcome.super.failed(failure);
        } else if (end(coded.status().getCode(), reasonOf(coded.status().getCode()))) {
            outcome.failed(coded);
        }
    }

    /** As far as the metrics tell reasons apart. */
    private static Reason reasonOf(Code code) {
        return switch (code) {
            case UNAUTHORIZED, FORBIDDEN -> Reason.NO_RIGHT;
            case TOO_MANY_REQUESTS -> Reason.BUSY;
            case MESSAGE_NOT_FOUND, OFFSET_NOT_FOUND -> Reason.NOT_FOUND;
            case TOPIC_NOT_FOUND -> Reason.UNKNOWN_TOPIC;
            default -> Reason.INVALID;
        };
    }

    /** Whether this is the first end. */
    private boolean end(Code code, @Nullable Reason reason) {
        if (!ended.compareAndSet(false, true)) {
            return false;
        }
        Runnable waiting = abandon;
        if (waiting != null) {
            call.client().forget(waiting);
        }
        String response = code == Code.OK ? "ok" : code.name().toLowerCase(Locale.ROOT);
        ring.requests()
                .series(new RequestMetrics.Labels("grpc", task.label(), response, waiting != null))
                .answered(startNanos);
        if (reason != null) {
            ring.requests().refused(reason);
        }
        return true;
    }
}
