package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a connection that sends faster than it is served, and its effect on another client on the same event loop. */
@Tag("slow")
class FloodsTest {
    private static final int ECHO = 1_010;
    private static final int HOLD = 1_011;
    private static final int SLOW = 1_012;
    private static final int CALL_BACK = 1_013;
    private static final int HOLD_ON_WORKER = 1_014;
    private static final int FLOOD = 5_000;
    private static final long TIMEOUT_MS = 60_000;

    private final BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
    private final AtomicInteger slowlyServed = new AtomicInteger();
    private final EventLoops loops = TestLoops.ignoringPauses(1, ProcessLimits.DEFAULT);
    private final EventLoops clientLoops = new EventLoops("test-client", 1);
    private final HandlerTable handlers = HandlerTable.builder()
            .on(ECHO, Cost.EVENT_LOOP, FloodsTest::succeed)
            .on(HOLD, Cost.EVENT_LOOP, (request, responder) -> held.add(() -> succeed(request, responder)))
            .on(HOLD_ON_WORKER, Cost.BOUNDED, (request, responder) -> held.add(() -> succeed(request, responder)))
            .on(
                    RequestCode.SEND_BATCH_MESSAGE,
                    Cost.EVENT_LOOP,
                    (request, responder) -> held.add(() -> succeed(request, responder)))
            .on(
                    RequestCode.COMMIT_STEP,
                    Cost.EVENT_LOOP,
                    (request, responder) -> held.add(() -> succeed(request, responder)))
            .on(RequestCode.SEND_MESSAGE, Cost.EVENT_LOOP, FloodsTest::succeed)
            .on(RequestCode.ACK_MESSAGE, Cost.EVENT_LOOP, FloodsTest::succeed)
            .on(RequestCode.SEND_REPLY_MESSAGE, Cost.EVENT_LOOP, this::serveSlowly)
            .on(RequestCode.GET_TABLE_KEY, Cost.EVENT_LOOP, this::serveSlowly)
            .on(RequestCode.GET_CONSUMER_CONNECTION_LIST, Cost.EVENT_LOOP, this::serveSlowly)
            .on(SLOW, Cost.EVENT_LOOP, this::serveSlowly)
            .on(CALL_BACK, Cost.EVENT_LOOP, FloodsTest::callBack)
            .build();
    private final RemotingServer server = new RemotingServer(
            ServerOptions.defaults("127.0.0.1", 0), handlers.answeringOneway(), ConnectionListener.NONE, loops);
    private final String address = "127.0.0.1:" + server.start();
    private final RemotingClient client = new RemotingClient(ClientOptions.defaults(), handlers, clientLoops);

    @AfterEach
    void close() {
        client.close();
        server.close();
        loops.close();
        clientLoops.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverStopsReadingAFloodAndLosesNoRequest(boolean oneway) throws InterruptedException {
        for (int i = 0; i < FLOOD; i++) {
            if (oneway) {
                client.sendOneway(address, request(HOLD));
            } else {
                var _ = client.invoke(address, request(HOLD), TIMEOUT_MS);
            }
        }
        while (held.size() < RequestWindow.MIN_SIZE) {
            callAsBystander();
        }
        IntStream.range(0, 50).forEach(i -> callAsBystander());
        assertTrue(held.size() < FLOOD / 4, held.size() + " requests were read");
        for (int i = 0; i < FLOOD; i++) {
            nextHeld().run();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.GET_TABLE_KEY, RequestCode.GET_CONSUMER_CONNECTION_LIST})
    void aOnewayQueryReachesNoHandler(int code) {
        client.sendOneway(address, request(code));
        assertEquals(
                ResponseCode.SUCCESS,
                client.invoke(address, request(code), TIMEOUT_MS).join().code());
        assertEquals(1, slowlyServed.get());
    }

    @ParameterizedTest
    @ValueSource(ints = {HOLD_ON_WORKER, RequestCode.SEND_BATCH_MESSAGE, RequestCode.COMMIT_STEP})
    void blockedForwardedRequestsDoNotDelayLaterOnes(int code) {
        Command forwarded = switch (code) {
            case HOLD_ON_WORKER -> LeaderFields.redirectable(request(code));
            case RequestCode.COMMIT_STEP ->
                Origin.of(null, "127.0.0.1:1").stamp(LeaderFields.redirectable(request(code)));
            default -> LeaderFields.relayedSend(request(code), "127.0.0.1:1");
        };
        for (int i = 0; i < FLOOD; i++) {
            var _ = client.invoke(address, forwarded, TIMEOUT_MS);
        }
        assertEquals(
                ResponseCode.SUCCESS,
                client.invoke(address, request(ECHO), TIMEOUT_MS / 2).join().code());
    }

    @Test
    void slowRequestsYieldTheEventLoopBetweenThem() {
        callAsBystander();
        List<CompletableFuture<Command>> slow = IntStream.range(0, 400)
                .mapToObj(i -> client.invoke(address, request(SLOW), TIMEOUT_MS))
                .toList();
        int request = 0;
        for (; slowlyServed.get() < slow.size(); request += slowlyServed.get() > 0 ? 1 : 0) {
            callAsBystander();
        }
        assertTrue(request >= 20, "the bystander was served " + request + " times");
        slow.forEach(
                response -> assertEquals(ResponseCode.SUCCESS, response.join().code()));
    }

    @Test
    void manyBusyConnectionsYieldTheEventLoopAfterEachSlice() {
        callAsBystander();
        List<RemotingClient> busy = IntStream.range(0, 30)
                .mapToObj(i -> new RemotingClient(ClientOptions.defaults(), handlers, clientLoops))
                .toList();
        try {
            busy.forEach(busyClient ->
                    busyClient.invoke(address, request(ECHO), TIMEOUT_MS).join());
            List<CompletableFuture<Command>> slow = busy.stream()
                    .flatMap(busyClient ->
                            IntStream.range(0, 30).mapToObj(i -> busyClient.invoke(address, request(SLOW), TIMEOUT_MS)))
                    .toList();
            int request = 0;
            for (; slowlyServed.get() < slow.size(); request += slowlyServed.get() > 0 ? 1 : 0) {
                callAsBystander();
            }
            assertTrue(request >= 15, "the bystander was served " + request + " times");
            slow.forEach(response ->
                    assertEquals(ResponseCode.SUCCESS, response.join().code()));
        } finally {
            busy.forEach(RemotingClient::close);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4 << 10, Inbox.SMALL_FRAME_BYTES})
    void manyConnectionsWithOneSlowRequestEachYieldTheEventLoop(int bodyBytes) {
        List<RemotingClient> crowd = IntStream.range(0, 60)
                .mapToObj(i -> new RemotingClient(ClientOptions.defaults(), handlers, clientLoops))
                .toList();
        try {
            crowd.forEach(
                    each -> each.invoke(address, request(ECHO), TIMEOUT_MS).join());
            callAsBystander();
            Command withBody = request(SLOW).withBody(new byte[bodyBytes]);
            List<CompletableFuture<Command>> slow = crowd.stream()
                    .map(each -> each.invoke(address, withBody, TIMEOUT_MS))
                    .toList();
            int request = 0;
            for (; slowlyServed.get() < slow.size(); request += slowlyServed.get() > 0 ? 1 : 0) {
                callAsBystander();
            }
            assertTrue(request >= 10, "the bystander was served " + request + " times");
            slow.forEach(response ->
                    assertEquals(ResponseCode.SUCCESS, response.join().code()));
        } finally {
            crowd.forEach(RemotingClient::close);
        }
    }

    @Test
    void waitingExpensiveRequestsLeaveMostOfThePoolToOthers() {
        assertEquals(
                Set.of(ResponseCode.SUCCESS, ResponseCode.SYSTEM_BUSY), responseCodesOfACrowd(request(ECHO), SLOW));
    }

    @Test
    void repliesAreNotExpensiveRequests() {
        assertEquals(
                Set.of(ResponseCode.SUCCESS), responseCodesOfACrowd(request(ECHO), RequestCode.SEND_REPLY_MESSAGE));
    }

    @Test
    void expensiveRequestsOfFollowersAreNotRefused() {
        Command forwarded = Origin.of(null, "127.0.0.1:1").stamp(LeaderFields.redirectable(request(ECHO)));
        assertEquals(Set.of(ResponseCode.SUCCESS), responseCodesOfACrowd(forwarded, SLOW));
    }

    /** Greets a server on many connections, and then sends requests that together take half of its pool. */
    private Set<Integer> responseCodesOfACrowd(Command greeting, int code) {
        ServerOptions littleMemory = new ServerOptions("127.0.0.1", 0, 100, 1 << 20, 1 << 20, 120, 1, 1);
        List<RemotingClient> crowd = IntStream.range(0, 44)
                .mapToObj(i -> new RemotingClient(ClientOptions.defaults(), handlers, clientLoops))
                .toList();
        try (RemotingServer small = new RemotingServer(littleMemory, handlers, ConnectionListener.NONE, loops)) {
            String target = "127.0.0.1:" + small.start();
            crowd.forEach(each -> each.invoke(target, greeting, TIMEOUT_MS).join());
            return responseCodes(crowd, target, request(code).withBody(new byte[12 << 10]));
        } finally {
            crowd.forEach(RemotingClient::close);
        }
    }

    /** Sends a request from each client, and lets the server read only when all are written. */
    private Set<Integer> responseCodes(List<RemotingClient> clients, String target, Command request) {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        loops.group().execute(written::join);
        List<CompletableFuture<Command>> responses = clients.stream()
                .map(each -> each.invoke(target, request, TIMEOUT_MS))
                .toList();
        // The flushes are tasks that follow the writes.
        clientLoops.group().execute(() -> clientLoops.group().execute(() -> written.complete(true)));
        return responses.stream().map(response -> response.join().code()).collect(Collectors.toSet());
    }

    @Test
    void cheapLargeRequestsDoNotWaitForARoundOfAllBusyConnections() {
        assertServedDuringAFlood(request(ECHO).withBody(new byte[Inbox.SMALL_FRAME_BYTES]), 40);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowersConnectionDoesNotWaitForARoundOfAllBusyConnections(boolean isSend) {
        Command forwarded = isSend
                ? LeaderFields.relayedSend(request(RequestCode.SEND_MESSAGE), "127.0.0.1:1")
                : Origin.of(null, "127.0.0.1:1").stamp(request(RequestCode.ACK_MESSAGE));
        client.invoke(address, forwarded, TIMEOUT_MS).join();
        assertServedDuringAFlood(request(SLOW), 300);
    }

    private void assertServedDuringAFlood(Command request, int times) {
        List<RemotingClient> busy = IntStream.range(0, 8)
                .mapToObj(i -> new RemotingClient(ClientOptions.defaults(), handlers, clientLoops))
                .toList();
        try {
            client.invoke(address, request(ECHO), TIMEOUT_MS).join();
            List<CompletableFuture<Command>> slow = busy.stream()
                    .flatMap(each ->
                            IntStream.range(0, 150).mapToObj(i -> each.invoke(address, request(SLOW), TIMEOUT_MS)))
                    .toList();
            slow.get(0).join();
            IntStream.range(0, times)
                    .mapToObj(i -> client.invoke(address, request, TIMEOUT_MS))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertTrue(slowlyServed.get() < slow.size(), "the requests waited for most of the flood");
        } finally {
            busy.forEach(RemotingClient::close);
        }
    }

    @Test
    void fullRequestWindowDoesNotBlockIncomingResponses() {
        IntStream.range(0, FLOOD)
                .mapToObj(i -> client.invoke(address, request(CALL_BACK), TIMEOUT_MS))
                .toList()
                .forEach(response ->
                        assertEquals(ResponseCode.SUCCESS, response.join().code()));
    }

    @Test
    void aPendingCallDoesNotRetainItsBody() throws InterruptedException {
        callAsBystander();
        WeakReference<byte[]> body = sendLargeBody();
        Runnable answering = nextHeld();
        for (int i = 0; i < 10 && body.get() != null; i++) {
            System.gc();
        }
        assertNull(body.get());
        answering.run();
    }

    private WeakReference<byte[]> sendLargeBody() {
        byte[] body = new byte[1 << 20];
        var _ = client.invokeApart(address, request(HOLD).withBody(body), TIMEOUT_MS);
        return new WeakReference<>(body);
    }

    private Runnable nextHeld() throws InterruptedException {
        Runnable next = held.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        assertNotNull(next);
        return next;
    }

    private void callAsBystander() {
        assertEquals(
                ResponseCode.SUCCESS,
                client.invokeApart(address, request(ECHO), TIMEOUT_MS).join().code());
    }

    private void serveSlowly(Command request, Responder responder) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(request.body().hasRemaining() ? 40 : 3));
        slowlyServed.incrementAndGet();
        succeed(request, responder);
    }

    private static void callBack(Command request, Responder responder) {
        responder.connection().invoke(request(ECHO), TIMEOUT_MS).thenRun(() -> succeed(request, responder));
    }

    private static void succeed(Command request, Responder responder) {
        responder.reply(request.reply(ResponseCode.SUCCESS, null));
    }

    private static Command request(int code) {
        return Command.request(code, Map.of("padding", "x".repeat(100)));
    }
}
