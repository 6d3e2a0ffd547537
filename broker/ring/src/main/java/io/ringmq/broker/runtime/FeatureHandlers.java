package io.ringmq.broker.runtime;

import io.ringmq.broker.call.Admission;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.Lane;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.RequestSpec;
import io.ringmq.remoting.transport.RequestSpec.Trait;
import io.ringmq.remoting.transport.Responder;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Collects the handlers of a ring's features. Each gets the cost, the forwarding and the lane that the {@link RequestSpec} of
 * its code prescribes, so a handler contains only the work of the replica that serves the request.
 */
public final class FeatureHandlers {
    /** The number of requests in flight in each of the lanes for lists and for resets. */
    public static final int MAX_LISTS = 4;

    private final HandlerTable.Builder table = HandlerTable.builder();
    private final BiFunction<Integer, RequestHandler, RequestHandler> forward;

    /** The lanes in which each request counts as one. In the others, the operation knows the cost and admits the request. */
    private final Map<Lane, Admission> lanes = new EnumMap<>(Lane.class);

    /**
     * Creates an empty collection.
     *
     * @param forward wraps the local handler of a code, so that followers forward its requests
     */
    public FeatureHandlers(
            BiFunction<Integer, RequestHandler, RequestHandler> forward,
            Supplier<@Nullable Refusal> notLeading,
            RingRuntime runtime) {
        this.forward = forward;
        for (Lane lane : List.of(Lane.LISTS, Lane.RESETS)) {
            lanes.put(
                    lane,
                    Admission.atLeader(
                            lane, MAX_LISTS, notLeading, runtime.uptimeMs(), runtime.workers(), runtime.timer()));
        }
    }

    /** Registers the handler of a code. */
    public void on(int code, RequestHandler handler) {
        on(code, handler, UnaryOperator.identity());
    }

    /**
     * Registers the handler of a code, with a step that precedes forwarding.
     *
     * @param onArrival wraps the forwarding handler, and so runs on every replica that receives the request
     */
    public void on(int code, RequestHandler handler, UnaryOperator<RequestHandler> onArrival) {
        Admission admission = lanes.get(RequestSpec.of(code).lane());
        RequestHandler local = admission == null ? handler : admitting(admission, handler);
        table.on(code, onArrival.apply(RequestSpec.has(code, Trait.BY_HANDLER) ? local : forward.apply(code, local)));
    }

    private static RequestHandler admitting(Admission admission, RequestHandler handler) {
        return (request, responder) -> {
            RemotingCall call = new RemotingCall(request, responder);
            admission.submit(
                    call,
                    /* isCostly= */ true,
                    call.failures(),
                    permit -> {
                        Responder releasing = new ReleasingResponder(responder, permit.hold(1));
                        new RemotingCall(request, releasing).failures().guard(() -> handler.handle(request, releasing));
                    });
        };
    }

    private record ReleasingResponder(Responder responder, Runnable release) implements Responder.Wrapper {
        @Override
        public void reply(Command response) {
            release.run();
            responder.reply(response);
        }
    }

    /** Registers the refusal of a code that this node's settings disable. It is not forwarded, and needs no worker. */
    public void disabled(int code, RequestHandler refusal) {
        table.on(code, Cost.EVENT_LOOP, refusal);
    }

    public HandlerTable build() {
        return table.build();
    }
}
