package io.ringmq.broker.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import com.google.protobuf.Duration;
import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.TestCall;
import io.ringmq.broker.grpc.transport.Carrier;
import io.ringmq.broker.pop.PopFeature;
import io.ringmq.broker.pop.PopRequest;
import io.ringmq.broker.pop.PopResult;
import io.ringmq.broker.pop.Renewal;
import io.ringmq.broker.ring.ServedRings;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.message.Priorities;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.Origin;
import io.ringmq.remoting.transport.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the release of a batch that has not reached its push consumer. The group is ordered unless a test changes it. */
class OrderedReleaseTest {
    private final TestRing ring = TestRing.upgraded(null);
    private final Workers workers = new Workers("test", 1, 16);
    private final GrpcRuntime runtime = TestRingCalls.runtime(ring, ring.timer::millis);
    private final ReceiveMessageRequest.Builder request = ReceiveMessageRequest.newBuilder()
            .setBatchSize(32)
            .setAutoRenew(true)
            .setAttemptId("first")
            .setLongPollingTimeout(Duration.getDefaultInstance());

    private volatile boolean isClosed;

    private final Carrier connection = new Carrier() {
        @Override
        public boolean isCancelled() {
            return isClosed;
        }

        @Override
        public boolean isLost() {
            return isClosed;
        }
    };

    /** The moment at which the consumer's connection closes. */
    enum Closed {
        DURING_POP,
        DURING_RESPONSE
    }

    OrderedReleaseTest() {
        ring.raiseLevel();
        ring.createTopic("t", 1);
        putGroup(true);
        request.getGroupBuilder().setName("cg");
        request.getMessageQueueBuilder().getTopicBuilder().setName("t");
        request.getMessageQueueBuilder().getBrokerBuilder().setName("ring-0");
        assertEquals("", bodies());
        List.of("a", "b", "c", "d").forEach(body -> ring.send("t", body, ""));
    }

    @AfterEach
    void close() {
        workers.close();
    }

    @ParameterizedTest
    @EnumSource
    void anotherAttemptGetsTheWholeBatch(Closed closed) {
        loseBatch(closed, () -> {});
        request.setAttemptId("second");

        assertEquals("abcd", bodies());
    }

    @ParameterizedTest
    @EnumSource
    void aReplayAfterAFailedReleaseHasNoGap(Closed closed) {
        loseBatch(closed, () -> ring.beforeNextProposal(() -> refuseProposals(Integer.MAX_VALUE)));
        ring.beforeNextProposal(() -> {});

        assertEquals("abc", bodies());
    }

    @ParameterizedTest
    @EnumSource
    void aSlowReleaseStopsOnceTheBatchMayHaveBeenReplayed(Closed closed) {
        loseBatch(closed, () -> ring.timer.advance(3_000));

        request.setAttemptId("second");
        assertEquals("", bodies());
        request.setAttemptId("first");
        assertEquals("abc", bodies());
    }

    @Test
    void refusedReleasesAreRetriedWhileTheBatchIsYoung() {
        loseBatch(Closed.DURING_RESPONSE, () -> refuseProposals(5));
        request.setAttemptId("second");

        assertEquals("abcd", bodies());
    }

    @ParameterizedTest
    @EnumSource
    void aReplayDoesNotOvertakeAProposedRelease(Closed closed) {
        PopRequest repeat = new PopRequest(
                "cg",
                "t",
                0,
                32,
                Renewal.INITIAL_INVISIBLE_MS,
                20_000,
                false,
                null,
                null,
                true,
                true,
                "first",
                call(Carrier.NONE).client().clientId());
        List<RecordingOutcome<PopResult>> replays = new ArrayList<>();

        loseBatch(closed, () -> {
            ring.timer.advance(3_000);
            replays.add(new TestCall().run(ring.ring().feature(PopFeature.class).pop(), repeat));
        });

        PopResult.Popped replay =
                assertInstanceOf(PopResult.Popped.class, replays.get(0).result());
        assertEquals(List.of(0L, 1L, 2L), replay.batches().get(0).offsets());
    }

    @Test
    void anUnorderedBatchIsNotReleasedAfterItsReplay() {
        putGroup(false);
        RingCall call = call(connection);
        tracker(call).track(call.grpc(), request.build(), receive(call));
        ring.ring().feature(PopFeature.class).leaderStarted();
        ring.timer.advance(4_000);
        assertEquals("abcd", bodies());

        isClosed = true;
        ring.timer.advance(3_000);

        assertEquals("", bodies());
    }

    private void putGroup(boolean inOrder) {
        ring.propose(Records.putGroup(
                new GroupConfig(
                        "cg", true, true, true, inOrder, 1, 16, 0, 1, true, 0, 15, null, Priorities.FULL_FACTOR),
                false));
    }

    private void refuseProposals(int count) {
        if (count > 1) {
            ring.beforeNextProposal(() -> refuseProposals(count - 1));
        }
        throw new RefusedException(Refusal.Reason.FAILED, "refused by the test");
    }

    private void loseBatch(Closed closed, Runnable beforeFirstRelease) {
        Runnable closing = () -> {
            isClosed = true;
            ring.beforeNextProposal(beforeFirstRelease);
        };
        RingCall call = call(connection);
        if (closed == Closed.DURING_POP) {
            ring.beforeNextProposal(closing);
            receive(call);
        } else {
            List<ReceiveMessageResponse> responses = receive(call);
            closing.run();
            tracker(call).track(call.grpc(), request.build(), responses);
        }
        ring.timer.advance(3_000);
    }

    private DeliveryTracker tracker(RingCall call) {
        ServedRings served = new ServedRings();
        AutoCloseable unused = served.add(call.ring());
        TaskRouter router =
                new TaskRouter(served, new RelayClient(new RouteResolver(served, runtime), runtime), runtime);
        return new DeliveryTracker(
                new RpcRegistry(router, new GrpcClients(runtime), runtime), served, new InFlightReceives(), runtime);
    }

    private RingCall call(Carrier carrier) {
        return TestRingCalls.admit(ring, workers, runtime, runtime.nowMs() + 10_000, carrier);
    }

    private String bodies() {
        return receive(call(Carrier.NONE)).stream()
                .map(response -> response.getMessage().getBody().toStringUtf8())
                .collect(Collectors.joining());
    }

    /** Also waits for the worker to leave the ring, which is not thread-safe. */
    private List<ReceiveMessageResponse> receive(RingCall call) {
        CompletableFuture<List<ReceiveMessageResponse>> responses = new CompletableFuture<>();
        new ReceiveHandler(new InFlightReceives(), runtime)
                .run(
                        call,
                        request.build(),
                        Statuses.outcome(responses::complete, status -> responses.complete(List.of())));
        List<ReceiveMessageResponse> received = responses.join();
        CompletableFuture<Boolean> idle = new CompletableFuture<>();
        assertTrue(workers.offer(Origin.of(null, "test:1"), Cost.BOUNDED, () -> idle.complete(true)) && idle.join());
        return received;
    }
}
